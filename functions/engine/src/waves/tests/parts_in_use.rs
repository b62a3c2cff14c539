//! A part that AWS refuses to delete because it is in use. The error is that of
//! <https://github.com/hashicorp/terraform-provider-aws/issues/19805>.

use ebb_model::{Reason, Remedy};
use serde_json::{Value, json};

use super::{API, Bench};
use crate::record::PlanNext;
use crate::{Status, TaskOutcome, TaskResult};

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
        assert!(json!(bench.record.warnings).to_string().contains("a stage of its API still serves it"));
    }
}

#[test]
fn another_part_of_a_foreign_whole_still_fails() {
    let mut bench = Bench::new(json!([["Deployment", "AWS::AppSync::DataSource", "orders", {"ApiId": "a1b2c3d4e5"}]]));
    assert_eq!(refuse(&mut bench, Remedy::EndUse), PlanNext::Finish);
    assert_eq!(bench.status("Deployment"), Status::Failed);
}
