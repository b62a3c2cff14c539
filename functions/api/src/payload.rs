//! The requests and answers between the state machines and the functions. `docs/development/architecture.md` describes them.

use std::collections::BTreeMap;

pub use ebb_engine::stored::record::PlanNext;
use ebb_engine::sweep::payload as sweep;
use ebb_engine::{Task, TaskResult};
use ebb_model::request::ForceUnlockRequest;
use ebb_model::{FailState, Instant, Run, RunResult};
use serde::{Deserialize, Serialize};
use serde_json::Value;

#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(tag = "action", rename_all = "camelCase")]
pub enum PlannerRequest {
    /// Check the request of a teardown, start its keeper, take its locks, and plan its first wave.
    Open(OpenRequest),
    /// Try again to take the locks of a teardown that has waited for them.
    Resume(OpenRequest),
    Plan(Box<PlanRequest>),
    /// Check whether this execution may sweep, and find its locations.
    Sweep {
        execution: String,
    },
    Select(Box<sweep::SelectRequest>),
    /// Record a location that could not be read, because `Select` crashed.
    MarkUnreadable(sweep::MarkUnreadableRequest),
    /// Check whether all chosen stacks may be swept.
    Authorize(Box<sweep::SelectedSweep>),
    /// Choose the stacks of a group that can be torn down now.
    Wave(Box<sweep::WaveRequest>),
    /// Check a stack that has waited for a place in its wave.
    Turn(Box<sweep::TurnRequest>),
    ReadResult(Box<sweep::ReadResultRequest>),
    Summarize(Box<sweep::SelectedSweep>),
    /// Say which of today's stacks are protected. `infra/deploy` and `infra/configure` ask this.
    Protected {
        /// The app's parameters before a change, by name. The answer then says which stacks only they protected.
        #[serde(default)]
        before: Option<BTreeMap<String, String>>,
        /// Its parameters after a change that is not made yet. The answer then names the new patterns that just miss a stack.
        #[serde(default)]
        proposed: Option<BTreeMap<String, String>>,
    },
}

#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PlanRequest {
    pub run: Run,
    /// Number of the segment that asks, from 1.
    pub segment: u32,
    /// The step that this segment knows.
    pub step: u64,
    pub errors_since: Option<Instant>,
    #[serde(default)]
    pub results: Vec<TaskResult>,
}

impl PlanRequest {
    /// Asks for the first plan of the run.
    pub fn first(run: Run) -> Self {
        PlanRequest { run, segment: 1, step: 0, errors_since: None, results: Vec::new() }
    }
}

/// It names only the execution. The planner reads the request from Step Functions, so no payload can forge one.
#[derive(Clone, Debug, Default, PartialEq, Deserialize, Serialize)]
pub struct OpenRequest {
    pub execution: String,
    /// `$$.State.RetryCount`: above 0, an earlier try may have got anywhere.
    #[serde(default)]
    pub retry: u32,
    /// `$$.Execution.RedriveCount`. Unlike the answer of DescribeExecution, it is never out of date.
    #[serde(default)]
    pub redrives: u32,
}

/// The data with which a teardown enters its loop of waves.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct OpenAnswer {
    /// `None` if the execution ends without a run.
    pub run: Option<Run>,
    /// The segment that has made `plan`. The teardown's own execution is the first one. It is 0 if nothing is planned yet.
    pub segment: u32,
    pub plan: PlanAnswer,
    /// It is empty, and only there because the state machine reads it.
    pub results: Vec<TaskResult>,
    /// After so many seconds, the teardown tries again to take its locks.
    pub lock_wait: Option<u64>,
}

impl OpenAnswer {
    /// Lets the run continue with its first plan.
    pub fn planned(run: Run, plan: PlanAnswer) -> Self {
        OpenAnswer { run: Some(run), segment: 1, plan, results: Vec::new(), lock_wait: None }
    }

    /// Leaves the first plan to a segment.
    pub fn unplanned(run: Run) -> Self {
        OpenAnswer { segment: 0, ..OpenAnswer::planned(run, PlanAnswer::blank(PlanNext::Again, 0)) }
    }

    /// Lets the run wait for its locks.
    pub fn waiting(run: Run, seconds: u64) -> Self {
        OpenAnswer { lock_wait: Some(seconds), ..OpenAnswer::unplanned(run) }
    }

    /// Ends the execution without a run: with the error in `fail` if there is one, and otherwise with `output`.
    pub fn ended(output: Option<Value>, fail: FailState) -> Self {
        let plan = PlanAnswer { output, fail, ..PlanAnswer::blank(PlanNext::Finish, 0) };
        OpenAnswer { run: None, segment: 0, plan, results: Vec::new(), lock_wait: None }
    }
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PlanAnswer {
    pub next: PlanNext,
    /// The record's step; the next plan request carries it back.
    pub step: u64,
    /// Number of the wave, from 1.
    pub wave: Option<u64>,
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tasks: Vec<Task>,
    /// One call of the worker makes all checks of the wave, so that they share their reads. Only written if it is true.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub in_one_call: bool,
    /// How long to wait, in seconds.
    pub seconds: Option<u64>,
    /// When the bucket's errors began, because of which there is no plan. Always written, because the state machine reads it.
    #[serde(default)]
    #[serialize_always]
    pub errors_since: Option<Instant>,
    pub output: Option<Value>,
    #[serde(flatten)]
    pub fail: FailState,
}

impl PlanAnswer {
    /// Returns an answer that has only `next` and `step`.
    pub fn blank(next: PlanNext, step: u64) -> Self {
        PlanAnswer {
            next,
            step,
            wave: None,
            tasks: Vec::new(),
            in_one_call: false,
            seconds: None,
            errors_since: None,
            output: None,
            fail: FailState::default(),
        }
    }
}

#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(tag = "action", rename_all = "camelCase")]
pub enum WorkerRequest {
    Delete(Box<DeleteRequest>),
    /// Make all checks of a wave.
    CheckAll(Box<CheckAllRequest>),
    /// Do nothing. Lambda starts a container for this request, and a task can then use it.
    WarmUp,
}

#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
pub struct CheckAllRequest {
    pub run: Run,
    pub tasks: Vec<Task>,
}

#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
pub struct DeleteRequest {
    pub run: Run,
    pub task: Task,
    /// `$$.State.RetryCount`: above 0, the worker may get the same task a second time.
    #[serde(default)]
    pub retry: u32,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(tag = "action", rename_all = "kebab-case")]
pub enum KeeperRequest {
    Renew {
        execution: String,
        /// The run, if the teardown itself has started the keeper.
        run: Option<Box<Run>>,
    },
    /// Remove a stack's lock, even if another holder has it. Only an operator requests this.
    ForceUnlock(ForceUnlockRequest),
    /// Keep a stack for a time. Only an operator requests this and `Release`.
    Keep(crate::keeps::KeepRequest),
    Release(crate::keeps::ReleaseRequest),
    /// Dismiss leftovers. Only an operator requests this.
    Dismiss(crate::leftovers::dismiss::DismissRequest),
    /// Save data without a teardown. Only an operator requests this.
    Retain(crate::saving::RetainRequest),
    /// End such a choice.
    UndoRetain(crate::saving::UndoRequest),
    /// Save the data that a restore script imports. Only an operator requests this and `EndRestore`.
    SaveForRestore(crate::saving::RestoreRequest),
    /// End that saving for the data that is imported and deployed.
    EndRestore(crate::saving::RestoreRequest),
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "next", rename_all = "camelCase")]
pub enum RenewAnswer {
    /// The run has not ended: renew again.
    Held,
    /// The run has ended: close, drain, finish.
    Over { run: Box<Run> },
    /// The execution never started a run: there is nothing to settle.
    End,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(tag = "action", rename_all = "camelCase")]
pub enum FinalizerRequest {
    /// Close the locks, so that no call starts and the locks are not renewed.
    Close { run: Run },
    /// Settle the run: update the state, write the report, release the locks.
    Finish {
        run: Run,
        error: Option<String>,
        /// The Cause of that error, JSON text.
        cause: Option<String>,
        /// Whether this is the last attempt: then a lock that stays is an error, so that the keeper tries again.
        #[serde(default)]
        last: bool,
    },
    Notify {
        execution: String,
        #[serde(default, rename = "sweepMails")]
        sweep_mails: crate::finished::one_mail::SweepMails,
    },
}

#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct CloseAnswer {
    /// Stacks whose locks were ours and are closed now.
    pub closed: Vec<String>,
    /// The deletes that have begun and not ended, if the run was stopped.
    pub checks: Vec<Task>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FinishAnswer {
    pub next: FinishNext,
    pub output: Value,
    #[serde(flatten)]
    pub fail: FailState,
}

impl FinishAnswer {
    /// Ends the execution with `output`, which is also the Cause if it fails.
    pub fn new(result: RunResult, succeeds: bool, output: Value) -> Self {
        let failed = FailState { error: Some(result.name().into()), cause: Some(output.to_string()) };
        let (next, fail) = if succeeds { (FinishNext::Succeed, FailState::default()) } else { (FinishNext::Fail, failed) };
        FinishAnswer { next, output, fail }
    }
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum FinishNext {
    Succeed,
    Fail,
}
