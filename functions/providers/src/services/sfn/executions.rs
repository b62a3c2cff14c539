//! Running executions. AWS deletes a state machine only when they have ended, and ends each at its next state transition (API
//! reference, DeleteStateMachine). So most end by themselves, but one that waits can block its machine for a year.

use aws_sdk_sfn::types::ExecutionStatus;

use crate::prelude::*;
use crate::unrecorded;

/// AWS can take minutes to delete even an idle machine. In most regions, it allows an account only two lists of executions a
/// second (Step Functions guide, service quotas), and `ebb stop` and the dashboards need them, too.
const LIST_AGAIN: Duration = Duration::from_secs(60);
/// The key in the callback context for the time of the last list that left nothing to do.
const LISTED_AT: &str = "listedAt";

/// Returns the newest running executions as blockers that Ebb can stop, and none for an express machine.
/// The delete asks again until there are none.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    // An express execution ends within five minutes, and no call lists or stops it.
    if r.properties.get("StateMachineType").is_some_and(|kind| kind == "EXPRESS") {
        return Ok(Vec::new());
    }
    let machine = r.physical_id.as_str();
    same_region(machine, cx)?;
    let list = cx.aws.sfn().list_executions().state_machine_arn(machine).status_filter(ExecutionStatus::Running);
    let running = list.send().await.ignore(&["StateMachineTypeNotSupported"])?.map(|page| page.executions).unwrap_or_default();
    let own = running.into_iter().filter(|one| one.state_machine_arn == machine && one.status == ExecutionStatus::Running);
    let found = own.map(|execution| {
        let name = format!("the running execution {}", execution.name);
        unrecorded::ending(name, cx.known.times.timeout, r, cx).removed_by(stop(execution.execution_arn, cx))
    });
    Ok(found.collect())
}

/// Stops an execution, if it still exists.
/// Without an error and a cause, AWS needs no access to the machine's KMS key (API reference, StopExecution).
async fn stop(execution: String, cx: &Cx<'_>) -> Result<()> {
    cx.aws.sfn().stop_execution().execution_arn(execution).send().await.ignore(&["ExecutionDoesNotExist"])?;
    Ok(())
}

/// For a machine that is DELETING: stops its executions, or ends the wait for them. Otherwise the result is `poll`.
pub(super) async fn while_deleting(mut poll: Progress, r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let can_act = cx.run.options.delete_data || unrecorded::has_waited(cx.known.times.timeout, r, cx);
    // No execution starts on a machine that is DELETING. Only one that the last list was too early for can still appear.
    if !can_act || cx.is_recent(LISTED_AT, LIST_AGAIN) {
        return Ok(poll);
    }
    if let Some(progress) = crate::blockers::clear(r, cx).await? {
        return Ok(progress);
    }
    if let Progress::InProgress { context, .. } = &mut poll {
        context.provider = Some(callback_context::with(cx, [(LISTED_AT, serde_json::json!(cx.clock.now()))]));
    }
    Ok(poll)
}

#[cfg(test)]
mod tests {
    use ebb_model::provider::blockers::Action;

    use super::*;
    use crate::testing::{Bench, Script, in_progress};

    const ARN: &str = "arn:aws:states:us-east-1:123456789012:stateMachine:orders";

    fn machine(delete_data: bool) -> Bench {
        let mut bench = Bench::new("AWS::StepFunctions::StateMachine", ARN, json!({}));
        bench.run.options.delete_data = delete_data;
        bench
    }

    fn running(script: Script) -> Script {
        let execution = |name: &str, machine: &str| json!({"executionArn": format!("arn:{name}"), "stateMachineArn": machine, "name": name, "status": "RUNNING", "startDate": 1});
        let executions = [execution("order-17", ARN), execution("other", &format!("{ARN}-2"))];
        script.json(&["ListExecutions", ARN, "RUNNING"], 200, json!({"executions": executions}))
    }

    fn deleting() -> Script {
        Script::new().json(&["DescribeStateMachine"], 200, json!({"status": "DELETING"}))
    }

    #[tokio::test]
    async fn the_check_names_an_execution_and_does_not_refuse() {
        for (delete_data, action) in [(false, Action::Warn), (true, Action::Remove { data: true })] {
            let checked = machine(delete_data).check(&running(Script::new())).await;
            let found = Vec::from_iter(checked.blockers.listed.iter().map(|found| (found.name.as_str(), found.action)));
            assert_eq!((&checked.preflight, found), (&Preflight::Clear, vec![("the running execution order-17", action)]));
        }
        let express = Bench::new("AWS::StepFunctions::StateMachine", ARN, json!({"StateMachineType": "EXPRESS"}));
        assert!(express.check(&Script::new()).await.blockers.is_empty());
    }

    #[tokio::test]
    async fn only_delete_data_stops_an_execution() {
        let script = running(deleting()).json(&["StopExecution", "arn:order-17"], 200, json!({"stopDate": 2}));
        assert!(in_progress(machine(true).next(script).await).1.contains("order-17"));

        let mut bench = machine(false);
        bench.pass(1799);
        in_progress(bench.next(deleting()).await);
        bench.pass(1);
        let error = bench.next(running(deleting())).await.unwrap_err();
        assert!(error.reason == Code::DataGuard && error.message.contains("order-17"), "{error}");
    }

    #[tokio::test]
    async fn after_an_empty_list_the_polls_list_once_a_minute() {
        let mut bench = machine(true);
        in_progress(bench.next(deleting().json(&["ListExecutions"], 200, json!({"executions": []}))).await);
        for _ in 0..11 {
            bench.pass(5);
            in_progress(bench.next(deleting()).await);
        }
        bench.pass(5);
        // As long as a list has executions, each poll asks afresh.
        for _ in 0..2 {
            in_progress(bench.next(running(deleting()).json(&["StopExecution"], 200, json!({"stopDate": 2}))).await);
        }
    }

    #[tokio::test]
    async fn a_role_that_may_not_list_executions_gets_a_warning_and_waits() {
        let denied = |script: Script| script.json_error(&["ListExecutions"], "AccessDeniedException", "no");
        let checked = machine(true).check(&denied(Script::new())).await;
        assert_eq!((checked.preflight, checked.blockers.listed[0].action), (Preflight::Clear, Action::Warn));
        in_progress(machine(true).next(denied(deleting())).await);
    }
}
