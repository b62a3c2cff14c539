use std::collections::BTreeMap;
use std::time::Duration;

use ebb_engine::graph::testing::graph;
use ebb_engine::waves::PlanContext;
use ebb_engine::{CriticalPath, Status, TaskOutcome, TaskResult, waves};
use ebb_model::provider::progress::PassingError;
use ebb_model::{CallbackContext, Code, Instant, Preflight, Reason, Run};
use serde_json::json;

use super::{Awaited, ResourceWait, RunProgress};

const START: Instant = Instant::from_millis(1_000_000);

/// The wait of a resource of this type after its first task has answered `result`.
fn wait_after(resource_type: &str, result: TaskResult) -> (Option<ResourceWait>, Option<String>) {
    let graph = graph(json!([["A", resource_type]]));
    let (path, context) = (CriticalPath::from_graph(&graph), PlanContext { now: START, segment: 1, paused: false });
    let record = waves::begin(Run { stack: "S".into(), ..Run::default() }, &graph, BTreeMap::new(), Vec::new(), START);
    let record = waves::advance(record, &graph, &path, &[], context);
    let checked = TaskResult::new("S/A", record.step, TaskOutcome::Checked(Preflight::Clear));
    let is_for_queue = resource_type == "AWS::SQS::Queue";
    let record = if is_for_queue { waves::advance(record, &graph, &path, &[checked], context) } else { record };
    let result = TaskResult { id: "S/A".into(), step: record.step, message: Some("why".into()), ..result };
    let resource =
        RunProgress::from_record(&waves::advance(record, &graph, &path, &[result], context), None, START).resources.remove(0);
    (resource.wait, resource.why)
}

fn after_error(reason: Reason, in_use: bool, until: Option<Instant>) -> TaskResult {
    let error = Some(PassingError { reason: reason.clone(), since: START, in_use, remedy: None, until });
    let callback_context = Some(CallbackContext { error, ..CallbackContext::default() });
    TaskResult { reason: Some(reason), callback_context, ..TaskResult::default() }
}

/// The delete of a queue times out after 30 minutes.
#[test]
fn a_wait_ends_with_the_limit_of_its_error_or_else_with_the_timeout() {
    for (result, awaited, minutes) in [
        (after_error(Reason::aws("DependencyViolation"), true, Some(START + Duration::from_mins(10))), Awaited::EndOfUse, 10),
        (after_error(Reason::aws("DependencyViolation"), true, Some(START + Duration::from_mins(99))), Awaited::EndOfUse, 30),
        (after_error(Code::NotReleased.into(), false, Some(START + Duration::from_mins(5))), Awaited::Release, 5),
        (after_error(Reason::aws("InternalError"), false, None), Awaited::EndOfError, 30),
        (TaskResult::default(), Awaited::Delete, 30),
    ] {
        let expected = ResourceWait { awaited, until: Some(START + Duration::from_mins(minutes)) };
        assert_eq!(wait_after("AWS::SQS::Queue", result), (Some(expected), Some("why".to_owned())));
    }
    assert_eq!(
        wait_after("AWS::SQS::Queue", TaskResult { outcome: TaskOutcome::Deleted, ..TaskResult::default() }),
        (None, None)
    );
}

#[test]
fn a_throttled_check_has_its_reason_and_its_end() {
    let unknown = Preflight::Unknown { reason: Reason::aws("ThrottlingException"), message: "Rate exceeded".into() };
    let found =
        wait_after("AWS::DynamoDB::Table", TaskResult { outcome: TaskOutcome::Checked(unknown), ..TaskResult::default() });
    let expected = ResourceWait { awaited: Awaited::Check, until: Some(START + Duration::from_mins(15)) };
    assert_eq!(found, (Some(expected), Some("Rate exceeded".to_owned())));
}

#[test]
fn the_interfaces_of_a_deleted_function_count_until_their_twenty_minutes_are_over() {
    let subnet = json!(["Subnet", "AWS::EC2::Subnet", "subnet-1"]);
    let whole = graph(json!([["Fn", "AWS::Lambda::Function", "api", {}, ["Subnet"]], subnet]));
    let mut record = waves::begin(Run::default(), &whole, BTreeMap::new(), Vec::new(), START);
    let function = record.resources.get_mut("S/Fn").unwrap();
    (function.foreseen.leaves_interfaces, function.status, function.delete.started_at) = (true, Status::Deleted, START);
    let rest = graph(json!([subnet]));
    let minutes_left = |after: u64| {
        RunProgress::from_record(&record, Some(&rest), START + Duration::from_mins(after)).time_left.unwrap().as_secs() / 60
    };
    assert_eq!([0, 15, 25].map(minutes_left), [20, 5, 0]);
}

#[test]
fn nothing_is_called_retained_while_the_first_wave_can_still_change_that() {
    let graph = graph(json!([["Key", "AWS::KMS::Key"], ["Queue", "AWS::SQS::Queue"]]));
    let mut record = waves::begin(Run::default(), &graph, BTreeMap::new(), Vec::new(), START);
    record.resources.get_mut("S/Key").unwrap().status = Status::Retained;
    assert_eq!(RunProgress::from_record(&record, None, START).resources[0].status, Status::Waiting);
    record.resources.get_mut("S/Queue").unwrap().status = Status::Deleted;
    assert_eq!(RunProgress::from_record(&record, None, START).resources[0].status, Status::Retained);
}
