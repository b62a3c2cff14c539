//! A part that AWS refuses to delete because it is in use. The error is that of
//! <https://github.com/hashicorp/terraform-provider-aws/issues/19805>.

use std::time::Duration;

use ebb_model::provider::progress::PassingError;
use ebb_model::{CallbackContext, Reason, Remedy};
use serde_json::{Value, json};

use super::{API, Bench, run};
use crate::graph::testing::rows_in;
use crate::leftovers::Update;
use crate::stored::record::PlanNext;
use crate::{CriticalPath, Graph, Status, TaskOutcome, TaskResult};

fn deployment() -> Value {
    json!(["Deployment", "AWS::ApiGateway::Deployment", "d3pl0y", {"RestApiId": "a1b2c3d4e5"}])
}

fn with_api() -> Bench {
    let mut part = deployment();
    part.as_array_mut().unwrap().push(json!(["Api"]));
    Bench::new(json!([["Api", API, "a1b2c3d4e5"], part]))
}

fn refuse(bench: &mut Bench, remedy: Remedy) -> PlanNext {
    bench.plan_after_checks();
    assert_eq!(bench.wave(), ["Deployment"]);
    let message = "Active stages pointing to this deployment must be moved or deleted";
    let result = bench.result("Deployment", TaskOutcome::Failed).because(Reason::aws("BadRequestException"), message);
    bench.plan(&[TaskResult { remedy: Some(remedy), ..result }])
}

#[test]
fn it_counts_as_deleted_only_when_its_whole_is_gone() {
    for (outcome, expected) in [(TaskOutcome::Deleted, Status::Deleted), (TaskOutcome::Failed, Status::Failed)] {
        let mut bench = with_api();
        refuse(&mut bench, Remedy::EndUse);
        assert_eq!((bench.wave(), bench.status("Deployment")), (vec!["Api".to_owned()], Status::Waiting));
        assert_eq!(bench.plan(&bench.all(outcome)), PlanNext::Finish);
        assert_eq!(bench.status("Deployment"), expected);
    }
}

#[test]
fn a_denial_still_holds_the_whole() {
    let mut bench = with_api();
    assert_eq!(refuse(&mut bench, Remedy::Allow(ebb_model::cause::remedy::Policy::RoleDenies)), PlanNext::Finish);
    assert_eq!((bench.status("Deployment"), bench.status("Api")), (Status::Failed, Status::Blocked));
}

#[test]
fn a_deployment_stays_with_a_warning_on_an_api_that_outlives_the_stack() {
    for mut bench in [with_api(), Bench::new(json!([deployment()]))] {
        if bench.record.resources.contains_key("S/Api") {
            bench.record.settle("S/Api", Status::Retained, ebb_model::Code::Retained, "its DeletionPolicy is Retain");
        }
        assert_eq!(refuse(&mut bench, Remedy::EndUse), PlanNext::Finish);
        assert_eq!((bench.status("Deployment"), bench.record.counts().left()), (Status::Retained, 0));
        assert!(json!(bench.record.warnings.texts()).to_string().contains("a stage of its API still serves it"));
    }
}

#[test]
fn a_deployment_in_a_nested_stack_ends_with_the_api_of_the_parent_and_is_no_leftover() {
    for (outcome, expected) in [(TaskOutcome::Deleted, Status::Deleted), (TaskOutcome::Failed, Status::Retained)] {
        let parent = json!([["Api", API, "a1b2c3d4e5"], ["Child", "AWS::CloudFormation::Stack", null, {}, ["Api"]]]);
        let nodes = [rows_in("S", parent.clone()), rows_in("S~Child", json!([deployment()]))].concat();
        let mut bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({})));
        bench.plan_after_checks();
        let refused = bench.result("S~Child/Deployment", TaskOutcome::Failed);
        bench.plan(&[TaskResult { remedy: Some(Remedy::EndUse), ..refused }]);
        assert_eq!((bench.wave(), bench.record.stacks["S~Child"].removed), (vec!["Api".to_owned()], true));
        assert_eq!(Update::from_record(&bench.record).left, []);
        // The state of the nested stack is deleted, so the next graph lacks the deployment.
        bench.graph = Graph::build(rows_in("S", json!([parent[0]]))).unwrap();
        bench.critical_path = CriticalPath::from_graph(&bench.graph);
        assert_eq!(bench.plan(&bench.all(outcome)), PlanNext::Finish);
        assert_eq!((bench.status("S~Child/Deployment"), Update::from_record(&bench.record).left), (expected, Vec::new()));
    }
}

#[test]
fn another_part_of_a_foreign_whole_still_fails() {
    let mut bench = Bench::new(json!([["Deployment", "AWS::AppSync::DataSource", "orders", {"ApiId": "a1b2c3d4e5"}]]));
    assert_eq!(refuse(&mut bench, Remedy::EndUse), PlanNext::Finish);
    assert_eq!(bench.status("Deployment"), Status::Failed);
}

/// A function with a version that an alias outside the state points to. Lambda answers the version's delete as in
/// <https://github.com/karl-cardenas-coding/go-lambda-cleanup/issues/45>.
fn with_version() -> Bench {
    let version = "arn:aws:lambda:us-east-1:123456789012:function:orders:1";
    let mut bench = Bench::new(json!([
        ["Function", "AWS::Lambda::Function", "orders"],
        ["Version", "AWS::Lambda::Version", version, {"FunctionName": "orders"}, ["Function"]],
    ]));
    bench.plan_after_checks();
    assert_eq!(bench.wave(), ["Version"]);
    bench
}

fn conflict(bench: &Bench, outcome: TaskOutcome) -> TaskResult {
    let message = "Unable to delete version because the following aliases reference it: [build-17]";
    bench.result("Version", outcome).because(Reason::aws("ResourceConflictException"), message)
}

/// The result of a worker that has had this error for `seconds`, and would go on retrying.
fn retried(bench: &Bench, seconds: u64, remedy: Remedy) -> TaskResult {
    let (reason, since) = (Reason::aws("ResourceConflictException"), bench.record.at - Duration::from_secs(seconds));
    let error = PassingError { reason, since, in_use: false, remedy: Some(remedy), until: None };
    let context = CallbackContext { error: Some(error), ..CallbackContext::default() };
    TaskResult { callback_context: Some(context), ..conflict(bench, TaskOutcome::InProgress) }
}

#[test]
fn any_conflict_that_has_lasted_lets_the_whole_go() {
    for (outcome, expected) in [(TaskOutcome::Deleted, Status::Deleted), (TaskOutcome::Failed, Status::Failed)] {
        for has_given_up in [true, false] {
            let mut bench = with_version();
            let given_up = TaskResult { remedy: Some(Remedy::Lasted), ..conflict(&bench, TaskOutcome::Failed) };
            bench.plan(&[if has_given_up { given_up } else { retried(&bench, 30, Remedy::Lasted) }]);
            assert_eq!(bench.wave(), ["Function"]);
            assert_eq!(bench.plan(&bench.all(outcome.clone())), PlanNext::Finish);
            assert_eq!(bench.status("Version"), expected);
            assert_eq!(bench.code("Version"), (expected == Status::Failed).then_some("ResourceConflictException"));
        }
    }
}

#[test]
fn a_short_conflict_and_an_error_that_passes_are_retried() {
    for (seconds, remedy) in [(5, Remedy::Lasted), (300, Remedy::Wait(3_600_000))] {
        let mut bench = with_version();
        bench.plan(&[retried(&bench, seconds, remedy)]);
        assert_ne!(bench.wave(), ["Function"]);
        assert!(!bench.row("Version").delete.goes_with_target);
    }
}

/// A stage holds the VPC link of its methods: <https://github.com/hashicorp/terraform-provider-aws/issues/12195>
#[test]
fn what_it_has_used_is_deleted_after_its_whole() {
    let mut part = deployment();
    part.as_array_mut().unwrap().push(json!(["Api", "Method"]));
    let mut bench = Bench::new(json!([
        ["Api", API, "a1b2c3d4e5"],
        ["Link", "AWS::ApiGateway::VpcLink", "l1nk00"],
        ["Method", "AWS::ApiGateway::Method", "a1b2c3d4e5|r00t00|GET", {"RestApiId": "a1b2c3d4e5"}, ["Api", "Link"]],
        part,
    ]));
    refuse(&mut bench, Remedy::EndUse);
    let mut order = Vec::new();
    while !bench.wave().is_empty() {
        order.push(bench.wave());
        bench.plan(&bench.all(TaskOutcome::Deleted));
    }
    assert_eq!(order[order.len() - 2..], [["Api"], ["Link"]]);
    assert_eq!(bench.record.counts().left(), 0);
}
