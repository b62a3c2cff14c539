//! An execution that has ended, as Step Functions describes it, and the output that it stands for.

pub mod one_mail;

use ebb_engine::RunOutput;
use ebb_engine::sweep::summary::SweepOutput;
use ebb_model::{Execution, Instant, RunResult, run_id, text};
use serde::de::DeserializeOwned;
use serde_json::Value;

/// The version of the detail. Members may be added under the same version; none is renamed or removed.
pub const DETAIL_VERSION: u64 = 1;

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Finished {
    pub execution: String,
    /// `SUCCEEDED`, `FAILED`, `TIMED_OUT` or `ABORTED`.
    pub status: String,
    /// Its input, JSON text.
    pub input: String,
    /// The output of one that succeeded, JSON text.
    pub output: Option<String>,
    pub error: Option<String>,
    pub cause: Option<String>,
    pub started_at: Instant,
}

impl Finished {
    /// Returns the end of an execution, or `None` if Step Functions does not know the end yet.
    pub fn from_execution(execution_arn: &str, execution: Execution) -> Option<Self> {
        let Execution { input, started_at, end, .. } = execution;
        let ebb_model::End { status, output, error, cause } = end?;
        Some(Finished { execution: execution_arn.to_owned(), status, input, output, error, cause, started_at })
    }
}

/// The output of a successful execution, or the Cause of a failed one. A stopped execution has none: its Cause comes from the
/// person who stopped it.
pub fn output<T: DeserializeOwned>(finished: &Finished) -> Option<T> {
    let output = match finished.status.as_str() {
        "SUCCEEDED" => finished.output.as_deref(),
        "ABORTED" | "TIMED_OUT" => None,
        _ => finished.cause.as_deref(),
    };
    serde_json::from_str(output?).ok()
}

/// How an execution without an output was interrupted. If it failed, the error is a message about that.
pub fn interrupted(finished: &Finished) -> Result<&'static str, String> {
    match finished.status.as_str() {
        "ABORTED" => Ok("was stopped"),
        "TIMED_OUT" => Ok("took longer than its state machine allows"),
        _ => Err(format!("the execution failed with {}", text::display(finished.error.as_deref().unwrap_or("no error name")))),
    }
}

/// The request. An event has it in another object, next to the account that sent it.
pub fn request(input: &Value) -> &Value {
    input.get("request").unwrap_or(input)
}

/// How a teardown ended, also if its execution has no output.
pub fn teardown_output(finished: &Finished) -> RunOutput {
    output(finished).unwrap_or_else(|| without_output(finished, &serde_json::from_str(&finished.input).unwrap_or_default()))
}

/// Makes up the output of a teardown that has none: `Interrupted` if it was stopped or timed out, and otherwise `Error`.
/// A stopped execution has no output, so its run id is derived the same way as in Check.
fn without_output(finished: &Finished, input: &Value) -> RunOutput {
    let how = match interrupted(finished) {
        Err(message) => return RunOutput::new(RunResult::Error, message),
        Ok(how) => how,
    };
    let message = match request(input)["dryRun"] == true {
        true => format!("the dry run {how}; nothing was changed"),
        false => {
            format!("the execution {how}; it starts no more deletes. Ebb updates the state and releases the lock within minutes")
        }
    };
    let run_id = Some(run_id(&finished.execution, finished.started_at));
    RunOutput { run_id, ..RunOutput::new(RunResult::Interrupted, message) }
}

impl Finished {
    /// For a sweep: whether it can have stacks whose owners its output does not name.
    pub fn may_lack_owners(&self) -> bool {
        output::<SweepOutput>(self).is_none_or(|output| output.crash.is_some() || output.more.contains_key("owners"))
    }
}
