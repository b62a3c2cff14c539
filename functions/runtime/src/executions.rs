//! Reads executions of Step Functions, and starts the keeper of a teardown.

use async_trait::async_trait;
use aws_sdk_sfn::Client;
use aws_sdk_sfn::error::ProvideErrorMetadata;
use aws_sdk_sfn::types::ExecutionStatus;
use aws_smithy_types::DateTime;
use aws_types::SdkConfig;
use ebb_model::{End, Execution, ExecutionArn, Executions, Instant, RunError, RunResult};
use ebb_store::bucket::s3::code_and_message;
use serde_json::Value;

use crate::runs::parse_arn;

/// Each of them then takes a call of DescribeExecution.
const MAX_RUNNING: i32 = 50;

#[derive(Clone)]
pub(crate) struct SfnExecutions {
    client: Client,
}

impl SfnExecutions {
    /// `config` must have the installation's region.
    pub(crate) fn new(config: &SdkConfig) -> Self {
        SfnExecutions { client: Client::new(config) }
    }
}

#[async_trait]
impl Executions for SfnExecutions {
    async fn describe(&self, execution_arn: &str) -> Result<Option<Execution>, RunError> {
        let failed = |why: String| RunResult::Error.because(format!("DescribeExecution: {why}"));
        let answer = match self.client.describe_execution().execution_arn(execution_arn).send().await {
            Ok(answer) => answer,
            // DescribeExecution is eventually consistent: it may not know an execution that has just started.
            Err(error) if error.code() == Some("ExecutionDoesNotExist") => return Ok(None),
            Err(error) => return Err(failed(code_and_message(&error))),
        };
        let missing = |what: &str| failed(format!("the answer has no {what}"));
        let end = |status: &ExecutionStatus| End {
            status: status.as_str().to_owned(),
            output: answer.output().map(str::to_owned),
            error: answer.error().map(str::to_owned),
            cause: answer.cause().map(str::to_owned),
        };
        let is_over = |status: &&ExecutionStatus| !matches!(status, ExecutionStatus::Running | ExecutionStatus::PendingRedrive);
        Ok(Some(Execution {
            end: Some(answer.status()).filter(is_over).map(end),
            input: answer.input().ok_or_else(|| missing("input"))?.to_owned(),
            started_at: instant(answer.start_date()).ok_or_else(|| missing("start"))?,
            running: answer.status() == &ExecutionStatus::Running,
            redriven: answer.redrive_count().unwrap_or(0) > 0,
        }))
    }

    async fn running_in_same_machine(&self, execution_arn: &str) -> Result<Vec<String>, RunError> {
        let machine = machine_of(execution_arn)?;
        let call = self.client.list_executions().state_machine_arn(machine).status_filter(ExecutionStatus::Running);
        let answer = call.max_results(MAX_RUNNING).send().await;
        let answer = answer.map_err(|error| RunResult::Error.because(format!("ListExecutions: {}", code_and_message(&error))))?;
        Ok(answer.executions().iter().map(|one| one.execution_arn().to_owned()).collect())
    }

    async fn start_keeper(&self, teardown_arn: &str, input: &Value) -> Result<(), RunError> {
        let teardown = parse_arn(teardown_arn)?;
        let call = self.client.start_execution().state_machine_arn(machine_of(&teardown.keeper())?);
        let answer = call.name(teardown.name).input(input.to_string()).send().await;
        answer.map(drop).map_err(|error| RunResult::Error.because(format!("StartExecution: {}", code_and_message(&error))))
    }
}

/// Returns the ARN of the state machine that an execution belongs to.
fn machine_of(execution_arn: &str) -> Result<String, RunError> {
    let ExecutionArn { partition, region, account, machine, .. } = parse_arn(execution_arn)?;
    Ok(format!("arn:{partition}:states:{region}:{account}:stateMachine:{machine}"))
}

/// Converts a time of an AWS client, or returns `None` if it is out of range.
pub fn instant(at: &DateTime) -> Option<Instant> {
    Instant::nearest_to_nanos(at.as_nanos())
}

#[cfg(test)]
mod tests {
    use ebb_testing::{Answer, Replay, answer};

    use super::*;

    const ARN: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:nightly-7";

    async fn describe(answers: impl IntoIterator<Item = Answer>) -> Result<Option<Execution>, RunError> {
        SfnExecutions::new(&Replay::new(answers).config()).describe(ARN).await
    }

    const RUNNING: &str = r#"{"executionArn": "arn", "stateMachineArn": "m", "status": "RUNNING", "startDate": 1786786212.123,
        "input": "{\"stack\": \"OrdersApi\"}", "redriveCount": 0}"#;

    #[tokio::test(start_paused = true)]
    async fn a_running_execution_has_input_and_start_in_milliseconds() {
        let execution = describe([answer(200, RUNNING)]).await.unwrap().unwrap();
        assert_eq!(execution.input, r#"{"stack": "OrdersApi"}"#);
        assert_eq!(execution.started_at, Instant::from_millis(1_786_786_212_123));
        assert!(execution.running && !execution.redriven && execution.end.is_none());
    }

    #[test]
    fn seconds_are_rounded_to_the_right_millisecond() {
        for ms in (1_786_786_212_000..1_786_786_213_000).chain(0..2) {
            let seconds: f64 = format!("{}.{:03}", ms / 1000, ms % 1000).parse().unwrap();
            assert_eq!(instant(&DateTime::from_secs_f64(seconds)), Some(Instant::from_millis(ms)));
        }
        assert_eq!(instant(&DateTime::from_secs(-1)), None);
    }

    #[tokio::test(start_paused = true)]
    async fn every_status_but_running_means_that_the_execution_does_not_run() {
        for status in ["SUCCEEDED", "FAILED", "TIMED_OUT", "ABORTED", "PENDING_REDRIVE", "SOMETHING_NEW"] {
            let body = RUNNING.replace("RUNNING", status).replace("\"redriveCount\": 0", "\"redriveCount\": 2");
            let execution = describe([answer(200, body.leak())]).await.unwrap().unwrap();
            assert!(!execution.running && execution.redriven, "{status}");
        }
    }

    #[tokio::test(start_paused = true)]
    async fn an_execution_that_has_ended_has_status_error_and_cause() {
        let body = RUNNING
            .replace("RUNNING", "FAILED")
            .replace("\"redriveCount\"", "\"error\": \"Partial\", \"cause\": \"{}\", \"redriveCount\"");
        let end = describe([answer(200, body.leak())]).await.unwrap().unwrap().end.unwrap();
        assert_eq!((end.status.as_str(), end.error.as_deref(), end.cause.as_deref()), ("FAILED", Some("Partial"), Some("{}")));
        assert_eq!(end.output, None);
        let redriven = RUNNING.replace("RUNNING", "PENDING_REDRIVE");
        assert!(describe([answer(200, redriven.leak())]).await.unwrap().unwrap().end.is_none());
    }

    #[tokio::test(start_paused = true)]
    async fn an_execution_that_is_not_known_yet_is_not_an_error() {
        let unknown = answer(400, r#"{"__type": "ExecutionDoesNotExist", "message": "Execution Does Not Exist"}"#);
        assert!(describe([unknown]).await.unwrap().is_none());
    }

    // It is then unknown whether the execution is running.
    #[tokio::test(start_paused = true)]
    async fn any_other_failure_is_an_error() {
        let denied = answer(400, r#"{"__type": "AccessDeniedException", "message": "not authorized"}"#);
        let error = describe([denied]).await.err().unwrap();
        assert!(error.to_string().contains("AccessDeniedException"), "{error}");
        let throttled = || answer(400, r#"{"__type": "ThrottlingException", "message": "Rate exceeded"}"#);
        assert!(describe([throttled(), throttled(), throttled()]).await.is_err());
        assert!(describe([Answer::Lost, Answer::TimedOut, Answer::Lost]).await.is_err());
        assert!(
            describe([answer(200, r#"{"executionArn": "arn", "stateMachineArn": "m", "status": "RUNNING", "startDate": 1}"#)])
                .await
                .is_err()
        );
    }
}
