//! The requests and answers between the state machines and the functions. `docs/development/architecture.md` describes them.

use std::collections::BTreeMap;

pub use ebb_engine::record::PlanNext;
use ebb_engine::sweep::payload as sweep;
use ebb_engine::{RunOutput, Task, TaskResult};
use ebb_model::request::ForceUnlockRequest;
use ebb_model::{FailState, Millis, Run, RunError, RunResult};
use serde::{Deserialize, Serialize};
use serde_json::Value;

/// The number of the last plan. It makes sure that Ebb uses every plan and every result only once.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlanCursor {
    pub step: u64,
}

#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(tag = "action", rename_all = "camelCase")]
pub enum PlannerRequest {
    Check {
        execution: String,
    },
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
    pub errors_since: Option<Millis>,
    #[serde(default)]
    pub results: Vec<TaskResult>,
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CheckAnswer {
    pub next: CheckNext,
    pub run: Option<Run>,
    pub segment: u32,
    pub plan: PlanCursor,
    /// An item for each worker to warm up.
    pub workers: Vec<usize>,
    /// The output of a dry run that was refused, or of a request for a stack that is gone.
    pub output: Option<Value>,
    /// The first wave of a dry run, if the check has planned it. A segment that asks with `plan` gets the same one.
    #[serde(rename = "firstWave")]
    pub first_wave: Option<Box<PlanAnswer>>,
    #[serde(flatten)]
    pub fail: FailState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum CheckNext {
    Lock,
    /// Plan without a lock and change nothing.
    DryRun,
    Refuse,
    /// Succeed with the output: why a teardown would be refused, or that the stack is gone.
    Answer,
}

impl CheckAnswer {
    /// Returns the answer that lets the run go on: to its lock, or to its plan if it is a dry run. It warms up so many `workers`.
    pub fn go(run: Run, workers: usize) -> Self {
        let next = if run.dry_run { CheckNext::DryRun } else { CheckNext::Lock };
        let (workers, fail) = ((0..workers).collect(), FailState::default());
        CheckAnswer {
            next,
            run: Some(run),
            workers,
            segment: 1,
            plan: PlanCursor::default(),
            output: None,
            first_wave: None,
            fail,
        }
    }

    /// End the execution with success, without a lock.
    pub fn succeed(output: &RunOutput) -> Self {
        CheckAnswer::succeed_with(serde_json::json!(output))
    }

    /// Returns the answer that ends the execution with success and this JSON output, without a lock.
    pub fn succeed_with(output: Value) -> Self {
        let (output, fail) = (Some(output), FailState::default());
        CheckAnswer {
            next: CheckNext::Answer,
            run: None,
            workers: Vec::new(),
            segment: 1,
            plan: PlanCursor::default(),
            output,
            first_wave: None,
            fail,
        }
    }

    /// The answer for a dry run whose first plan is made. Whatever is neither a small wave nor a plain end is left to a segment.
    pub fn planned(self, plan: PlanAnswer) -> Self {
        match plan.next {
            PlanNext::Wave if plan.tasks.len() <= MAX_CHECKS => CheckAnswer { first_wave: Some(Box::new(plan)), ..self },
            PlanNext::Finish if plan.fail.error.is_none() => CheckAnswer { next: CheckNext::Answer, output: plan.output, ..self },
            _ => self,
        }
    }

    /// End the execution: a teardown fails with this output as its Cause, and a dry run has it as its answer.
    pub fn refuse(refusal: &RunOutput, dry_run: bool) -> Self {
        let cause = serde_json::json!(refusal);
        let fail = FailState { error: Some(refusal.result.name().into()), cause: Some(cause.to_string()) };
        let output = refusal.result.succeeds_in(dry_run).then_some(cause);
        let next = if output.is_some() { CheckNext::Answer } else { CheckNext::Refuse };
        CheckAnswer {
            next,
            run: None,
            workers: Vec::new(),
            segment: 1,
            plan: PlanCursor::default(),
            output,
            first_wave: None,
            fail,
        }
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
    pub errors_since: Option<Millis>,
    pub output: Option<Value>,
    #[serde(flatten)]
    pub fail: FailState,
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

/// The most tasks that one call of the worker checks. A larger wave is faster with a call for each.
const MAX_CHECKS: usize = 40;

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
#[allow(clippy::large_enum_variant, reason = "a call has one request")]
pub enum KeeperRequest {
    /// Take the locks of the stack and of all its nested stacks, or none.
    Acquire {
        run: Run,
        #[serde(default)]
        execution: ExecutionContext,
    },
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
}

/// `$$.Execution` of a state machine. Unlike the answer of DescribeExecution, it is never out of date.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct ExecutionContext {
    pub redrive_count: u32,
}

/// What a teardown does after an attempt to take the locks.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(tag = "next", rename_all = "camelCase")]
pub enum AcquireAnswer {
    /// The run holds every lock.
    Segment,
    /// Another holder has a lock, and the request allows to wait for it.
    Wait {
        seconds: u64,
    },
    Refuse(FailState),
}

impl AcquireAnswer {
    /// Returns the answer that fails the execution with this error, without the choices that the installation forbids.
    pub fn refuse(run_error: &RunError, run: &Run) -> Self {
        AcquireAnswer::Refuse(run.fail(run_error))
    }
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
