use ebb_core::ports::blockers::{Action, Course};

use super::{BASE_PATH, PRIVATE};
use crate::prelude::*;
use crate::testing::{Bench, Script, in_progress};

const REFUSAL: &str = "Deleting RestApi api1 failed. Please remove all base path mappings related to the RestApi in your domains";
const API_MAPPING: &str = "AWS::ApiGatewayV2::ApiMapping";

fn rest_api() -> Bench {
    Bench::new("AWS::ApiGateway::RestApi", "api1", json!({}))
}

/// `api1` has its stage `prod` at the root of a regional domain, and its stage `test` in an edge-optimized one.
fn domains(script: Script, with_edge: bool) -> Script {
    let domain = |name: &str, kind: &str| json!({"domainName": name, "endpointConfiguration": {"types": [kind]}});
    let regional =
        |id: &str, api: &str, key: &str| json!({"apiMappingId": id, "apiId": api, "apiMappingKey": key, "stage": "prod"});
    let script = script
        .json(&["GET", "/domainnames?"], 200, json!({"item": [domain("a.example", "REGIONAL"), domain("b.example", "EDGE")]}))
        .json(
            &["GET", "/v2/domainnames/a.example/apimappings"],
            200,
            json!({"items": [regional("m2", "api2", "x")], "nextToken": "n"}),
        )
        .json(&["GET", "apimappings?nextToken=n"], 200, json!({"items": [regional("m1", "api1", "")]}));
    let edge = json!({"item": [{"basePath": "shop", "restApiId": "api1", "stage": "test"}]});
    if with_edge { script.json(&["GET", "/domainnames/b.example/basepathmappings"], 200, edge) } else { script }
}

async fn found(bench: &Bench) -> Vec<(String, Action)> {
    let script = domains(Script::new(), bench.resource.resource_type.starts_with("AWS::ApiGateway::"));
    bench.check(&script).await.blockers.listed.into_iter().map(|found| (found.name, found.action)).collect()
}

#[tokio::test]
async fn an_api_is_held_by_all_its_mappings_and_a_stage_by_its_own() {
    let [root, shop] =
        ["a.example/", "b.example/shop"].map(|at| (format!("the mapping of {at}"), Action::Refuse(Code::DataGuard)));
    for (bench, expected) in [
        (rest_api(), vec![root.clone(), shop.clone()]),
        (Bench::new("AWS::ApiGateway::Stage", "test", json!({"RestApiId": "api1"})), vec![shop]),
        (Bench::new("AWS::ApiGatewayV2::Api", "api1", json!({})), vec![root.clone()]),
        (Bench::new("AWS::ApiGatewayV2::Stage", "prod", json!({"ApiId": "api1"})), vec![root]),
        (Bench::new("AWS::ApiGatewayV2::Stage", "test", json!({"ApiId": "api1"})), vec![]),
    ] {
        assert_eq!(found(&bench).await, expected, "{}", bench.resource.resource_type);
    }
}

#[tokio::test]
async fn a_recorded_mapping_is_known_in_each_form_of_its_id() {
    for (kind, id) in
        [(BASE_PATH, "a.example|(none)"), (BASE_PATH, "a.example|"), (API_MAPPING, "m1"), (API_MAPPING, "m1|a.example")]
    {
        let mut bench = rest_api();
        bench.inventory.add(BASE_PATH, "b.example|shop", Course::Goes);
        bench.inventory.add(kind, id, Course::Goes);
        assert_eq!(found(&bench).await, [], "{id}");
    }
    let mut bench = rest_api();
    bench.run.options.delete_data = true;
    bench.inventory.of_other.push("m1|a.example".into());
    assert_eq!(found(&bench).await[0], ("the mapping of a.example/ of the stack Other".into(), Action::Refuse(Code::NotEmpty)));
}

#[tokio::test]
async fn a_custom_resource_may_still_remove_a_mapping() {
    for (kind, course, action) in [
        ("Custom::AWS", Course::Goes, Action::Warn),
        ("Custom::AWS", Course::Deleted, Action::Refuse(Code::DataGuard)),
        ("Custom::LogRetention", Course::Goes, Action::Refuse(Code::DataGuard)),
    ] {
        let mut bench = rest_api();
        bench.inventory.add(kind, "mapper", course);
        assert_eq!(found(&bench).await[0].1, action, "{kind} {course:?}");
    }
}

#[tokio::test]
async fn only_delete_data_removes_the_mappings_after_aws_has_refused() {
    let refused = || domains(Script::new().json_error(&["DELETE", "/restapis/api1"], "BadRequestException", REFUSAL), true);
    let mut bench = rest_api();
    assert_eq!(bench.next(refused()).await.unwrap_err().reason, Code::DataGuard);
    bench.run.options.delete_data = true;
    let script = refused().on(&["DELETE", "/v2/domainnames/a.example/apimappings/m1"], 204, "");
    in_progress(bench.next(script.on(&["DELETE", "/domainnames/b.example/basepathmappings/shop"], 202, "")).await);
}

#[tokio::test]
async fn domains_that_may_not_be_listed_are_a_warning_and_a_throttle_is_no_answer() {
    let checked = rest_api().check(&Script::fails("AccessDeniedException", "no")).await;
    assert_eq!((checked.preflight, checked.blockers.listed[0].action), (Preflight::Clear, Action::Warn));
    let throttled = rest_api().preflight(&Script::fails("TooManyRequestsException", "no")).await;
    assert!(matches!(throttled, Preflight::Unknown { .. }), "{throttled:?}");
}

#[tokio::test]
async fn a_private_domain_is_read_by_its_id() {
    let private = json!({"domainName": "in.example", "domainNameId": "d1e2f3", "endpointConfiguration": {"types": ["PRIVATE"]}});
    let script = || {
        let script = Script::new().json(&["/domainnames?"], 200, json!({"item": [private]}));
        script.json(&["/basepathmappings?", "domainNameId=d1e2f3"], 200, json!({"item": [{"restApiId": "api1"}]}))
    };
    let mut bench = rest_api();
    assert!(matches!(bench.preflight(&script()).await, Preflight::Refuses { reason: Code::DataGuard, .. }));
    let arn = "arn:aws:apigateway:us-east-1:123456789012:/domainnames/in.example+d1e2f3/basepathmappings/";
    bench.inventory.add(PRIVATE, arn, Course::Goes);
    assert_eq!(bench.preflight(&script()).await, Preflight::Clear);
}
