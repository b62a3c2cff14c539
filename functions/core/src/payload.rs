//! The requests and answers between the state machines and the functions. `docs/architecture.md` describes them.

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::Millis;
pub use crate::record::PlanNext;
use crate::request::ForceUnlockRequest;
use crate::run::{Run, summary};
pub use crate::run_result::FailState;
use crate::run_result::RunError;
use crate::sweep::payload as sweep;
use crate::wave::{Task, TaskResult};

/// The number of the last plan. It makes sure that Ebb uses every plan and every result only once.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct PlanCursor {
    /// The step of the run record at that plan.
    pub step: u64,
}

/// Requests to the planner.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(tag = "action", rename_all = "camelCase")]
pub enum PlannerRequest {
    /// Check whether this execution may tear down its stack.
    Check {
        /// ARN of the teardown's execution.
        execution: String,
    },
    /// Make the next plan.
    Plan(Box<PlanRequest>),
    /// Check whether this execution may sweep, and find its locations.
    Sweep {
        /// ARN of the sweep's execution.
        execution: String,
    },
    /// Choose the stacks of a location.
    Select(Box<sweep::SelectRequest>),
    /// Record a location that could not be read, because `Select` crashed.
    MarkUnreadable(sweep::MarkUnreadableRequest),
    /// Check whether all chosen stacks may be swept.
    Authorize(Box<sweep::AuthorizeRequest>),
    /// Choose the stacks of a group that can be torn down now.
    Wave(Box<sweep::WaveRequest>),
    /// Read how the teardown of a stack ended.
    ReadResult(Box<sweep::ReadResultRequest>),
    /// Summarise the sweep.
    Summarize(Box<sweep::SummarizeRequest>),
}

/// Asks for the next wave.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
#[serde(rename_all = "camelCase")]
pub struct PlanRequest {
    /// The run.
    pub run: Run,
    /// Number of the drive that asks, from 1.
    pub drive: u32,
    /// The step that this drive knows.
    pub step: u64,
    /// `errorsSince` of the last plan.
    #[serde(default)]
    pub errors_since: Option<Millis>,
    /// The results of the wave's tasks.
    #[serde(default)]
    pub results: Vec<TaskResult>,
}

/// Answer of `check`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct CheckAnswer {
    /// `lock`, `dryRun`, `refuse` or `answer`.
    pub next: CheckNext,
    /// The run, unless refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<Run>,
    /// Number of the first drive.
    pub drive: u32,
    /// The step before the first plan.
    pub plan: PlanCursor,
    /// An item for each worker to warm up.
    pub workers: Vec<usize>,
    /// The output of a dry run that was refused.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<Value>,
    /// The error, if the machine has to fail.
    #[serde(flatten)]
    pub fail: FailState,
}

/// What a teardown does after the check.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum CheckNext {
    /// Start the keeper and take the lock.
    Lock,
    /// Plan without a lock and change nothing.
    DryRun,
    /// Fail with the error.
    Refuse,
    /// End a dry run with its output, which says why a teardown would be refused.
    Answer,
}

impl CheckAnswer {
    /// Continue with `run`, and warm up so many workers.
    pub fn go(run: Run, workers: usize) -> Self {
        let next = if run.dry_run { CheckNext::DryRun } else { CheckNext::Lock };
        CheckAnswer {
            next,
            run: Some(run),
            workers: (0..workers).collect(),
            drive: 1,
            plan: PlanCursor::default(),
            output: None,
            fail: FailState::default(),
        }
    }

    /// End the execution: a teardown fails with `run_error`, and a dry run has it as its answer.
    pub fn refuse(run_error: &RunError, run: Option<&Run>, dry_run: bool) -> Self {
        let fail = FailState::new(run_error, summary(run));
        let answers = run_error.run_result.succeeds_in(dry_run);
        let output = fail.cause.as_deref().filter(|_| answers).and_then(|cause| serde_json::from_str(cause).ok());
        let next = if output.is_some() { CheckNext::Answer } else { CheckNext::Refuse };
        CheckAnswer { next, run: None, workers: Vec::new(), drive: 1, plan: PlanCursor::default(), output, fail }
    }
}

/// Answer of `plan`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PlanAnswer {
    /// What the drive does.
    pub next: PlanNext,
    /// The record's step; the next plan request carries it back.
    pub step: u64,
    /// Number of the wave, from 1.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub wave: Option<u64>,
    /// The wave's tasks.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub tasks: Vec<Task>,
    /// How long to wait, in seconds.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seconds: Option<u64>,
    /// When the bucket's errors began, because of which there is no plan. Always written, because the state machine reads it.
    #[serde(default)]
    pub errors_since: Option<Millis>,
    /// The run's output, if it has ended.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub output: Option<Value>,
    /// The error, if the machine has to fail.
    #[serde(flatten)]
    pub fail: FailState,
}

/// Requests to the worker.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(tag = "action", rename_all = "camelCase")]
pub enum WorkerRequest {
    /// Make the next call that the deletion of one resource needs.
    Delete(Box<DeleteRequest>),
    /// Do nothing. Lambda starts a container for this request, and a task can then use it.
    WarmUp,
}

/// A request for one task.
#[derive(Clone, Debug, PartialEq, Deserialize, Serialize)]
pub struct DeleteRequest {
    /// The run.
    pub run: Run,
    /// The resource to work on.
    pub task: Task,
    /// `$$.State.RetryCount`: above 0, the worker may get the same task a second time.
    #[serde(default)]
    pub retry: u32,
}

/// Requests to the lock-keeper.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(tag = "action", rename_all = "kebab-case")]
pub enum KeeperRequest {
    /// Take the locks of the stack and of all its nested stacks, or none.
    Acquire {
        /// The run.
        run: Run,
        /// The execution that asks.
        #[serde(default)]
        execution: ExecutionContext,
    },
    /// Renew the locks of a run that has not ended.
    Renew {
        /// ARN of the teardown's execution.
        execution: String,
        /// The run, if the teardown itself has started the keeper.
        run: Option<Box<Run>>,
    },
    /// Remove a stack's lock, even if another holder has it. Only an operator requests this.
    ForceUnlock(ForceUnlockRequest),
}

/// `$$.Execution` of a state machine. Unlike the answer of DescribeExecution, it is never out of date.
#[derive(Clone, Copy, Debug, Default, Deserialize, Serialize)]
#[serde(rename_all = "PascalCase", default)]
pub struct ExecutionContext {
    /// How often the execution was redriven.
    pub redrive_count: u32,
}

/// Answer of `acquire`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct AcquireAnswer {
    /// `drive`, `wait` or `refuse`.
    pub next: AcquireNext,
    /// How long to wait before trying again.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub seconds: Option<u64>,
    /// The error, if the machine has to fail.
    #[serde(flatten)]
    pub fail: FailState,
}

/// What a teardown does after an attempt to take the locks.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum AcquireNext {
    /// The run holds every lock.
    Drive,
    /// Another holder has a lock, and the request allows to wait for it.
    Wait,
    /// Fail with the error.
    Refuse,
}

impl AcquireAnswer {
    /// The run holds the locks.
    pub fn drive() -> Self {
        AcquireAnswer { next: AcquireNext::Drive, seconds: None, fail: FailState::default() }
    }
    /// Try again later.
    pub fn wait(seconds: u64) -> Self {
        AcquireAnswer { next: AcquireNext::Wait, seconds: Some(seconds), fail: FailState::default() }
    }
    /// Fail the execution.
    pub fn refuse(run_error: &RunError, run: &Run) -> Self {
        let fail = FailState::new(run_error, summary(Some(run)));
        AcquireAnswer { next: AcquireNext::Refuse, seconds: None, fail }
    }
}

/// Answer of `renew`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct RenewAnswer {
    /// `held`, `over` or `end`.
    pub next: RenewNext,
    /// The run to settle, when it is over.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub run: Option<Run>,
}

/// What the keeper does next.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RenewNext {
    /// The run has not ended: renew again.
    Held,
    /// The run has ended: close, drain, finish.
    Over,
    /// The execution never started a run: there is nothing to settle.
    End,
}

/// Requests to the finalizer.
#[derive(Clone, Debug, Deserialize, Serialize)]
#[serde(tag = "action", rename_all = "camelCase")]
pub enum FinalizerRequest {
    /// Close the locks, so that no call starts and the locks are not renewed.
    Close {
        /// The run.
        run: Run,
    },
    /// Settle the run: update the state, write the report, release the locks.
    Finish {
        /// The run.
        run: Run,
        /// Why the drive failed, if it did.
        #[serde(default)]
        error: Option<String>,
        /// The Cause of that error, JSON text.
        #[serde(default)]
        cause: Option<String>,
        /// Whether this is the last attempt: then a lock that stays is an error, so that the keeper tries again.
        #[serde(default)]
        last: bool,
    },
    /// Send the notification about the end of an execution.
    Notify {
        /// ARN of the teardown's or sweep's execution.
        execution: String,
    },
}

/// Answer of `close`.
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
pub struct CloseAnswer {
    /// Stacks whose locks were ours and are closed now.
    pub closed: Vec<String>,
    /// The deletes that have begun and not ended, if the run was stopped.
    pub looks: Vec<Task>,
}

/// Answer of `finish`.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub struct FinishAnswer {
    /// `succeed` or `fail`.
    pub next: FinishNext,
    /// The run's output.
    pub output: Value,
    /// The error, if the machine has to fail.
    #[serde(flatten)]
    pub fail: FailState,
}

/// How the execution ends.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum FinishNext {
    /// With its output.
    Succeed,
    /// With an error name.
    Fail,
}
