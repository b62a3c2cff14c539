//! Parts that AWS deletes with their whole, and what a final snapshot holds.

use ebb_model::Code;
use serde_json::json;

use super::Bench;
use super::defaults::{retaining, succeeds};
use crate::graph::testing::rows;
use crate::{Node, Status, Task, TaskOutcome, TaskResult};

fn function_with_retained_version() -> Vec<Node> {
    let version = "arn:aws:lambda:us-east-1:123456789012:function:api:3";
    let resources = json!([
        ["Function", "AWS::Lambda::Function", "api"],
        ["Version", "AWS::Lambda::Version", version, {"FunctionName": "api"}, ["Function"]],
    ]);
    retaining(rows(resources), &["Version"])
}

#[test]
fn a_retained_version_gets_no_call_and_goes_with_its_function() {
    let bench = Bench::from_nodes(function_with_retained_version(), json!({})).finished(|task: &Task| {
        assert_eq!(task.id, "S/Function");
        succeeds(task)
    });
    assert_eq!(bench.with_status(Status::Deleted), ["Function", "Version"]);
    assert_eq!(bench.message("Version"), "AWS deleted it with S/Function, in spite of its DeletionPolicy");
}

#[test]
fn a_retained_version_stays_if_its_function_does() {
    let fails = |task: &Task| TaskResult::new(&task.id, task.step, TaskOutcome::Failed).because(Code::Denied, "no");
    let bench = Bench::from_nodes(function_with_retained_version(), json!({})).finished(fails);
    assert_eq!((bench.status("Version"), bench.code("Version")), (Status::Retained, Some("Retained")));
}

#[test]
fn a_final_snapshot_keeps_its_option_group() {
    for (options, retained) in [(json!({}), &["Options"][..]), (json!({"skipFinalSnapshot": true}), &[])] {
        let resources = json!([
            ["Db", "AWS::RDS::DBInstance", "db", {"OptionGroupName": "audit"}, ["Options"]],
            ["Options", "AWS::RDS::OptionGroup", "audit"],
        ]);
        let bench = Bench::from_nodes(rows(resources), options).finished(succeeds);
        assert_eq!(bench.with_status(Status::Retained), retained);
        assert!(bench.record.counts().is_clean());
    }
}
