//! Step Functions: state machines and activities. A state machine is DELETING until its executions end, and needs its role
//! until then, so Ebb polls until it does not exist.

pub(super) mod executions;

use aws_sdk_sfn::operation::describe_state_machine::builders::DescribeStateMachineFluentBuilder;
use aws_sdk_sfn::types::{IncludedData, StateMachineStatus};

use crate::prelude::*;

/// Reads a state machine without its definition, which can be encrypted with a key that Ebb may not use.
fn describe(arn: &str, cx: &Cx<'_>) -> DescribeStateMachineFluentBuilder {
    cx.aws.sfn().describe_state_machine().state_machine_arn(arn).included_data(IncludedData::MetadataOnly)
}

/// Deletes a state machine, and polls until it is gone.
/// It reads the machine first, because `DeleteStateMachine` also succeeds for a missing one. "Not found" ends the poll.
pub(crate) async fn state_machine(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let arn = r.physical_id.as_str();
    same_region(arn, cx)?;
    let found = describe(arn, cx).send().await?;
    // AWS often deletes a state machine without executions within a moment, but it can take minutes.
    let callback_delay = Duration::from_secs(if cx.is_requested() { 5 } else { 1 });
    let poll = || cx.requested(callback_delay, "the state machine is DELETING: its executions end first");
    if found.status() == Some(&StateMachineStatus::Deleting) {
        return executions::while_deleting(poll(), r, cx).await;
    }
    cx.fence.check().await?;
    cx.aws.sfn().delete_state_machine().state_machine_arn(arn).send().await?;
    Ok(poll())
}

/// Reads when the state machine was created, which also tells it from another one with the same name.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = describe(&r.physical_id, cx).send().await?;
    Ok(Current::identified_by_time(r, instant(found.creation_date())))
}

/// Reads when the activity was created, for the comparison with its record.
pub(crate) async fn current_activity(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = cx.aws.sfn().describe_activity().activity_arn(&r.physical_id).send().await?;
    Ok(Current::created(instant(found.creation_date())))
}

/// Deletes an activity.
pub(crate) async fn activity(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    same_region(&r.physical_id, cx)?;
    cx.aws.sfn().delete_activity().activity_arn(&r.physical_id).send().await.deleted()
}

#[cfg(test)]
mod tests {
    use ebb_model::{Code, Instant, Progress};
    use serde_json::{Value, json};

    use crate::testing::{Bench, Script};

    const ARN: &str = "arn:aws:states:us-east-1:123456789012:stateMachine:orders";
    const TYPE: &str = "AWS::StepFunctions::StateMachine";

    fn machine(status: &str) -> Value {
        json!({
            "stateMachineArn": ARN, "name": "orders", "status": status, "definition": "{}", "roleArn": "arn:aws:iam::123456789012:role/r",
            "type": "STANDARD", "creationDate": 1_765_000_000.0
        })
    }

    #[tokio::test]
    async fn a_machine_is_deleted_once_and_polled_until_it_does_not_exist() {
        let script = Script::new()
            .json(&["DescribeStateMachine", ARN], 200, machine("ACTIVE"))
            .json(&["DeleteStateMachine", ARN], 200, json!({}))
            .json(&["DescribeStateMachine"], 200, machine("DELETING"))
            .json_error(&["DescribeStateMachine"], "StateMachineDoesNotExist", "no");
        let mut bench = Bench::new(TYPE, ARN, json!({}));
        assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
        bench.pass(5);
        assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
        bench.pass(5);
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }

    /// AWS refuses to return the definition of an encrypted machine without `kms:Decrypt`.
    #[tokio::test]
    async fn the_definition_of_a_machine_is_never_read() {
        let describe: &[&str] = &["DescribeStateMachine", "\"includedData\":\"METADATA_ONLY\""];
        let script = Script::new().json(describe, 200, machine("ACTIVE")).json(describe, 200, machine("ACTIVE"));
        let mut bench = Bench::new(TYPE, ARN, json!({}));
        // The first read compares the machine with its record.
        bench.deployed_at = Instant::from_millis(1_765_000_000_000);
        let answer = bench.next(script.json(&["DeleteStateMachine", ARN], 200, json!({}))).await;
        assert!(matches!(answer, Ok(Progress::InProgress { .. })), "{answer:?}");
    }

    #[tokio::test]
    async fn a_missing_machine_needs_no_delete_call() {
        let script = Script::new().json_error(&["DescribeStateMachine"], "StateMachineDoesNotExist", "no");
        assert_eq!(Bench::new(TYPE, ARN, json!({})).delete(&script).await, Ok(Progress::AlreadyGone));
        script.assert_done();
    }

    // The executions are still running.
    #[tokio::test]
    async fn a_machine_with_running_executions_is_in_progress() {
        let script = Script::new().json(&["DescribeStateMachine"], 200, machine("DELETING")).json(
            &["DescribeStateMachine"],
            200,
            machine("DELETING"),
        );
        let mut bench = Bench::new(TYPE, ARN, json!({}));
        assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
        bench.pass(1799);
        assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    }

    #[tokio::test]
    async fn a_throttle_is_retried_and_keeps_the_callback_context() {
        let script = Script::new()
            .json(&["DescribeStateMachine"], 200, machine("ACTIVE"))
            .json(&["DeleteStateMachine"], 200, json!({}))
            .json_error(&["DescribeStateMachine"], "ThrottlingException", "slow down")
            .json_error(&["DescribeStateMachine"], "StateMachineDoesNotExist", "no");
        let mut bench = Bench::new(TYPE, ARN, json!({}));
        for _ in 0..2 {
            assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
        }
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    }

    #[tokio::test]
    async fn denials_are_final() {
        let script = Script::new().json(&["DescribeStateMachine"], 200, machine("ACTIVE")).json_error(
            &["DeleteStateMachine"],
            "AccessDeniedException",
            "no",
        );
        assert_eq!(
            Bench::new(TYPE, ARN, json!({})).delete(&script).await.map_err(|e| e.reason.to_string()),
            Err("Denied".into())
        );
    }

    #[tokio::test]
    async fn a_closed_fence_allows_reads_but_no_delete() {
        let script = Script::new().json(&["DescribeStateMachine"], 200, machine("ACTIVE"));
        let mut bench = Bench::new(TYPE, ARN, json!({}));
        bench.fence(false);
        assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err(Code::FenceClosed.to_string()));
        script.assert_done();
    }

    #[tokio::test]
    async fn another_region_is_refused_before_any_call() {
        let script = Script::new();
        for (name, arn) in [
            (TYPE, "arn:aws:states:eu-west-1:1:stateMachine:o"),
            ("AWS::StepFunctions::Activity", "arn:aws:states:eu-west-1:1:activity:a"),
        ] {
            assert_eq!(
                Bench::new(name, arn, json!({})).delete(&script).await.map_err(|e| e.reason.to_string()),
                Err(Code::WrongRegion.to_string())
            );
        }
        assert_eq!(script.seen(), Vec::<String>::new());
    }

    #[tokio::test]
    async fn one_call_deletes_an_activity() {
        let arn = "arn:aws:states:us-east-1:123456789012:activity:manual";
        let script = Script::new().json(&["DeleteActivity", arn], 200, json!({})).json_error(
            &["DeleteActivity"],
            "ActivityDoesNotExist",
            "no",
        );
        let mut bench = Bench::new("AWS::StepFunctions::Activity", arn, json!({}));
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
        script.assert_done();
    }
}
