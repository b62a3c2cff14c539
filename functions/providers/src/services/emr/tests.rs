use ebb_model::{Code, ErrorKind, Preflight, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_not_addressed, assert_protection};

const DESCRIBE: &[&str] = &[".DescribeCluster", "\"ClusterId\":\"j-ABC1\""];
const TERMINATE: &[&str] = &[".TerminateJobFlows", "\"JobFlowIds\":[\"j-ABC1\"]"];
const OFF: &[&str] = &[".SetTerminationProtection", "[\"j-ABC1\"]", "\"TerminationProtected\":false"];
const ON: &[&str] = &[".SetTerminationProtection", "[\"j-ABC1\"]", "\"TerminationProtected\":true"];
const PROTECTED: &str = "Could not shut down one or more job flows since they are termination protected.";

fn cluster() -> Bench {
    Bench::new("AWS::EMR::Cluster", "j-ABC1", json!({}))
}

fn described(state: &str, protected: bool) -> Value {
    json!({ "Cluster": { "Id": "j-ABC1", "Status": { "State": state }, "TerminationProtected": protected } })
}

fn waits(progress: &Result<Progress, ebb_model::DeleteError>) -> Option<u64> {
    match progress {
        Ok(Progress::InProgress { callback_delay, .. }) => Some(callback_delay.as_secs()),
        _ => None,
    }
}

// A running cluster costs money every hour, so an accepted delete is not enough.
#[tokio::test]
async fn a_cluster_is_polled_until_it_is_terminated() {
    for end in ["TERMINATED", "TERMINATED_WITH_ERRORS"] {
        let script = Script::new()
            .json(DESCRIBE, 200, described("WAITING", false))
            .json(TERMINATE, 200, json!({}))
            .json(DESCRIBE, 200, described("TERMINATING", false))
            .json(DESCRIBE, 200, described(end, false));
        let mut bench = cluster();
        assert_eq!(waits(&bench.delete(&script).await), Some(30));
        bench.pass(1800);
        assert_eq!(waits(&bench.delete(&script).await), Some(30));
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
}

#[tokio::test]
async fn a_terminated_or_missing_cluster_counts_as_deleted() {
    for end in ["TERMINATED", "TERMINATED_WITH_ERRORS"] {
        let script = Script::new().json(DESCRIBE, 200, described(end, true));
        assert_eq!(cluster().delete(&script).await, Ok(Progress::AlreadyGone));
        script.assert_done();
    }
    let script = Script::new().json_error(DESCRIBE, "InvalidRequestException", "Cluster id 'j-ABC1' is not valid.");
    assert_eq!(cluster().delete(&script).await, Ok(Progress::AlreadyGone));
}

// EMR returns the same message for a malformed id as for an unknown one.
#[tokio::test]
async fn a_malformed_id_makes_no_call() {
    for id in ["", "ABC1", "j-", "j-***", "j-{{resolve:ssm:id}}", "arn:aws:elasticmapreduce:us-east-1:1:cluster/j-ABC1"] {
        assert_not_addressed(Bench::new("AWS::EMR::Cluster", id, json!({})), Code::MalformedPhysicalId).await;
    }
}

#[tokio::test]
async fn a_termination_without_effect_is_sent_again() {
    let script = Script::new()
        .json(DESCRIBE, 200, described("RUNNING", false))
        .json(TERMINATE, 200, json!({}))
        .json(DESCRIBE, 200, described("RUNNING", false))
        .json(TERMINATE, 200, json!({}))
        .json_error(DESCRIBE, "InvalidRequestException", "no");
    let mut bench = cluster();
    assert_eq!(waits(&bench.delete(&script).await), Some(30));
    assert_eq!(waits(&bench.delete(&script).await), Some(30));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn other_errors_are_final() {
    for (code, kind) in [("ValidationException", ErrorKind::Fatal), ("AccessDeniedException", ErrorKind::Denied)] {
        let script = Script::new().json(DESCRIBE, 200, described("WAITING", false)).json_error(TERMINATE, code, "no");
        assert_eq!(cluster().delete(&script).await.map_err(|e| e.kind), Err(kind), "{code}");
    }
}

#[tokio::test]
async fn a_protected_cluster_is_kept_without_remove_protection() {
    let script =
        Script::new().json(DESCRIBE, 200, described("WAITING", true)).json_error(TERMINATE, "ValidationException", PROTECTED);
    let error = cluster().delete(&script).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Protected, Code::Protected.to_string()));
    assert!(error.message.starts_with("deletion protection is on") && error.message.contains(PROTECTED), "{}", error.message);
    script.assert_done();
}

// There is no delete call: AWS deletes both with their cluster. Only TASK groups and fleets can be reduced to zero before.
#[tokio::test]
async fn only_a_task_group_or_fleet_is_reduced_to_zero() {
    let group = |properties: Value| Bench::new("AWS::EMR::InstanceGroupConfig", "ig-1", properties);
    let fleet = |properties: Value| Bench::new("AWS::EMR::InstanceFleetConfig", "if-1", properties);
    let shrink_group =
        &[".ModifyInstanceGroups", "\"ClusterId\":\"j-ABC1\"", "\"InstanceGroupId\":\"ig-1\"", "\"InstanceCount\":0"];
    let shrink_fleet = &[
        ".ModifyInstanceFleet",
        "\"ClusterId\":\"j-ABC1\"",
        "\"InstanceFleetId\":\"if-1\"",
        "\"TargetOnDemandCapacity\":0",
        "\"TargetSpotCapacity\":0",
    ];
    let script = Script::new()
        .json(shrink_group, 200, json!({}))
        .json(shrink_fleet, 200, json!({}))
        .json_error(shrink_group, "InvalidRequestException", "Cluster is not valid")
        .json_error(shrink_fleet, "AccessDeniedException", "no");
    for _ in 0..2 {
        assert_eq!(group(json!({ "InstanceRole": "TASK", "JobFlowId": "j-ABC1" })).delete(&script).await, Ok(Progress::DELETED));
        assert_eq!(
            fleet(json!({ "InstanceFleetType": "TASK", "ClusterId": "j-ABC1" })).delete(&script).await,
            Ok(Progress::DELETED)
        );
    }
    script.assert_done();

    let script = Script::new();
    for role in ["MASTER", "CORE"] {
        assert_eq!(group(json!({ "InstanceRole": role, "JobFlowId": "j-ABC1" })).delete(&script).await, Ok(Progress::DELETED));
        assert_eq!(
            fleet(json!({ "InstanceFleetType": role, "ClusterId": "j-ABC1" })).delete(&script).await,
            Ok(Progress::DELETED)
        );
    }
    assert_eq!(group(json!({})).delete(&script).await, Ok(Progress::DELETED));
    assert_eq!(fleet(json!({ "InstanceFleetType": "TASK" })).delete(&script).await, Ok(Progress::DELETED));
    assert_eq!(group(json!({ "InstanceRole": "TASK", "JobFlowId": "***" })).delete(&script).await, Ok(Progress::DELETED));
    assert_eq!(fleet(json!({ "InstanceFleetType": "TASK", "ClusterId": "***" })).delete(&script).await, Ok(Progress::DELETED));
    assert_eq!(script.seen(), Vec::<String>::new());
}

#[tokio::test]
async fn the_protection_of_a_running_cluster_is_switched() {
    let reads = |script: Script, on| script.json(DESCRIBE, 200, described("WAITING", on));
    let sets = |script: Script, on| script.json(if on { ON } else { OFF }, 200, json!({}));
    let fails = |script| reads(script, false).json_error(TERMINATE, "AccessDeniedException", "no");
    assert_protection(cluster, &reads, &sets, &fails).await;
    for state in ["TERMINATING", "TERMINATED"] {
        let script = Script::new().answering("DescribeCluster", described(state, true));
        assert_eq!(cluster().preflight(&script).await, Preflight::Clear, "{state}");
    }
}
