//! Executions of the state machines.

use async_trait::async_trait;
use serde_json::Value;

use crate::{Instant, RunError, RunResult};

#[derive(Clone, PartialEq, Eq)]
pub struct Execution {
    /// The input, JSON text: the request.
    pub input: String,
    /// `startDate` in milliseconds: the `timestamp` of the run's locks.
    pub started_at: Instant,
    /// Whether it is running. `PENDING_REDRIVE` does not count.
    pub running: bool,
    /// Whether it was redriven. It would continue in the middle, without its lock.
    pub redriven: bool,
    pub end: Option<End>,
}

#[derive(Clone, PartialEq, Eq)]
pub struct End {
    /// `SUCCEEDED`, `FAILED`, `TIMED_OUT`, `ABORTED`.
    pub status: String,
    /// The output of one that succeeded, JSON text.
    pub output: Option<String>,
    pub error: Option<String>,
    pub cause: Option<String>,
}

#[async_trait]
pub trait Executions: Send + Sync {
    /// The execution. `None` when Step Functions does not know it yet. After an error, it may still be running.
    /// The quota of DescribeExecution is low, and it is eventually consistent, so Ebb calls it only where nothing else helps.
    async fn describe(&self, execution_arn: &str) -> Result<Option<Execution>, RunError>;

    /// The ARNs of the latest running executions of the state machine that `execution_arn` belongs to.
    async fn running_in_same_machine(&self, _execution_arn: &str) -> Result<Vec<String>, RunError> {
        Ok(Vec::new())
    }

    /// Starts the keeper of the teardown with this ARN. It succeeds, too, if that keeper already runs with the same input.
    async fn start_keeper(&self, _teardown_arn: &str, _input: &Value) -> Result<(), RunError> {
        Err(RunResult::Error.because("this function starts no keeper"))
    }
}
