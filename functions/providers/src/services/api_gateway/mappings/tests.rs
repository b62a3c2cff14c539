mod in_sweep;

use ebb_model::provider::blockers::{Action, Course};

use super::{BASE_PATH, PRIVATE};
use crate::prelude::*;
use crate::testing::{Bench, Script, in_progress};
use crate::with_shared_reads;

const REFUSAL: &str = "Deleting RestApi api1 failed. Please remove all base path mappings related to the RestApi in your domains";
const API_MAPPING: &str = "AWS::ApiGatewayV2::ApiMapping";

fn rest_api() -> Bench {
    Bench::new("AWS::ApiGateway::RestApi", "api1", json!({}))
}

fn in_no_stack(script: Script) -> Script {
    script.refusing("DescribeStackResources", 400, "ValidationError", "Stack for it does not exist")
}

/// `api1` has its stage `prod` at the root of a regional domain, and its stage `test` in an edge-optimized one.
fn domains(script: Script, with_edge: bool) -> Script {
    let domain = |name: &str, kind: &str| json!({"domainName": name, "endpointConfiguration": {"types": [kind]}});
    let regional =
        |id: &str, api: &str, key: &str| json!({"apiMappingId": id, "apiId": api, "apiMappingKey": key, "stage": "prod"});
    let script = in_no_stack(script)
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
async fn an_api_is_blocked_by_all_its_mappings_and_a_stage_by_its_own() {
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
    bench.inventory.other_stack_ids.push("m1|a.example".into());
    assert_eq!(found(&bench).await[0], ("the mapping of a.example/ of the stack Other".into(), Action::Refuse(Code::NotEmpty)));
}

/// The IDs are what `Ref` returns for the two types.
#[tokio::test]
async fn delete_data_removes_no_mapping_that_cloudformation_has() {
    for (kind, id, status, action) in [
        (API_MAPPING, "m1", "CREATE_COMPLETE", Action::Refuse(Code::NotEmpty)),
        (BASE_PATH, "a.example|(none)", "UPDATE_COMPLETE", Action::Refuse(Code::NotEmpty)),
        (API_MAPPING, "m1", "DELETE_SKIPPED", Action::Remove { data: true }),
        ("AWS::ApiGatewayV2::Route", "m1", "CREATE_COMPLETE", Action::Remove { data: true }),
    ] {
        let answer = format!(
            "<StackResources><member><StackName>Edge</StackName><ResourceType>{kind}</ResourceType>\
             <PhysicalResourceId>{id}</PhysicalResourceId><ResourceStatus>{status}</ResourceStatus></member></StackResources>"
        );
        let mut bench = http_api();
        bench.run.options.delete_data = true;
        let checked = bench.check(&domains(Script::new(), false).answering("DescribeStackResources", answer)).await;
        assert_eq!(checked.blockers.listed[0].action, action, "{kind} {status}");
    }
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
        let script = in_no_stack(Script::new()).json(&["/domainnames?"], 200, json!({"item": [private]}));
        script.json(&["/basepathmappings?", "domainNameId=d1e2f3"], 200, json!({"item": [{"restApiId": "api1"}]}))
    };
    let mut bench = rest_api();
    assert!(matches!(bench.preflight(&script()).await, Preflight::Refuses { reason: Code::DataGuard, .. }));
    let arn = "arn:aws:apigateway:us-east-1:123456789012:/domainnames/in.example+d1e2f3/basepathmappings/";
    bench.inventory.add(PRIVATE, arn, Course::Goes);
    assert_eq!(bench.preflight(&script()).await, Preflight::Clear);
}

fn http_api() -> Bench {
    Bench::new("AWS::ApiGatewayV2::Api", "api1", json!({}))
}

fn listed(script: Script, names: &[&str]) -> Script {
    let domain = |name: &&str| json!({"domainName": name, "endpointConfiguration": {"types": ["REGIONAL"]}});
    script.json(&["GET", "/domainnames?"], 200, json!({"item": Vec::from_iter(names.iter().map(domain))}))
}

/// The domain has one mapping, to this API.
fn read(script: Script, domain: &str, api: &str) -> Script {
    let mapping = json!({"apiMappingId": "m1", "apiId": api, "stage": "prod"});
    in_no_stack(script).json(&["GET", &format!("/{domain}/apimappings")], 200, json!({"items": [mapping]}))
}

fn throttled(script: Script, domain: &str) -> Script {
    script.json_error(&["GET", &format!("/{domain}/apimappings")], "TooManyRequestsException", "Too Many Requests")
}

/// In the order of their digests, in which Ebb reads them.
const THREE: [&str; 3] = ["c.example", "a.example", "b.example"];

/// The first domain has a mapping to the API, and the read of the third one is throttled.
fn up_to_throttle(script: Script) -> Script {
    throttled(read(read(listed(script, &THREE), THREE[0], "api1"), THREE[1], "api2"), THREE[2])
}

/// The list has lost the domain at which the bookmark is.
fn after_throttle(script: Script) -> Script {
    read(read(listed(script, &[THREE[2], THREE[0]]), THREE[2], "api2"), THREE[0], "api1")
}

fn refuses(preflight: &Preflight) -> bool {
    matches!(preflight, Preflight::Refuses { reason: Code::DataGuard, message } if message.contains("c.example/"))
}

#[tokio::test]
async fn checks_share_their_reads_and_a_delete_asks_afresh() {
    let all = |script| read(listed(script, &THREE[..1]), THREE[0], "api1");
    let stage = |name: &str| Bench::new("AWS::ApiGatewayV2::Stage", name, json!({"ApiId": "api1"}));
    Box::pin(with_shared_reads(async {
        assert!(refuses(&http_api().preflight(&all(Script::new())).await));
        assert!(refuses(&stage("prod").preflight(&in_no_stack(Script::new())).await));
        assert_eq!(stage("test").preflight(&Script::new()).await, Preflight::Clear);
        let refused = Script::new().json_error(&["DELETE", "/v2/apis/api1"], "BadRequestException", REFUSAL);
        assert_eq!(http_api().next(all(refused)).await.unwrap_err().reason, Code::DataGuard);
    }))
    .await;
}

#[tokio::test]
async fn a_throttled_check_continues_at_its_bookmark_and_forgets_no_mapping() {
    let mut bench = http_api();
    let checked = bench.check(&up_to_throttle(Script::new())).await;
    assert!(matches!(checked.preflight, Preflight::Unknown { .. }), "{checked:?}");
    bench.callback_context = checked.bookmark.unwrap().into();
    assert!(refuses(&bench.preflight(&after_throttle(Script::new())).await));
    // After five minutes, it begins again.
    bench.pass(300);
    bench.check(&up_to_throttle(Script::new())).await;
}

#[tokio::test]
async fn a_throttled_delete_continues_at_its_bookmark() {
    let refused = || Script::new().json_error(&["DELETE", "/v2/apis/api1"], "BadRequestException", REFUSAL);
    let mut bench = http_api();
    bench.run.options.delete_data = true;
    in_progress(bench.next(up_to_throttle(refused())).await);
    in_progress(bench.next(after_throttle(refused()).on(&["DELETE", "/c.example/apimappings/m1"], 204, "")).await);
}

#[tokio::test]
async fn domains_that_a_check_had_no_time_for_are_no_answer() {
    let mut bench = http_api();
    bench.soft_budget = 0;
    let checked = bench.check(&listed(Script::new(), &THREE)).await;
    assert!(matches!(checked.preflight, Preflight::Unknown { .. }) && checked.bookmark.is_some(), "{checked:?}");
}

#[tokio::test]
async fn the_bookmark_of_an_api_with_many_domains_fits_into_a_callback_context() {
    let names = Vec::from_iter((0..120).map(|number| format!("{}{number}.example", "long.".repeat(45))));
    let mapped = json!({"items": [{"apiMappingId": "m1", "apiId": "api1"}]});
    let mut script = listed(Script::new(), &Vec::from_iter(names.iter().map(String::as_str)));
    for _ in 1..names.len() {
        script = script.json(&["apimappings"], 200, mapped.clone());
    }
    let script = script.json_error(&["apimappings"], "TooManyRequestsException", "Too Many Requests");
    let bookmark = http_api().check(&script).await.bookmark.unwrap();
    assert!(bookmark.to_string().len() < 320, "{bookmark}");
}
