use ebb_model::provider::blockers::Course;
use ebb_model::{Code, Preflight, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_not_addressed};

const NOT_FOUND: &str = "NotFoundException";
const ROLE: &str = "arn:aws:iam::123456789012:role/ApiLogs";

/// A type, the forms of its id with their properties, and the path of the one call that deletes it.
struct Case {
    resource_type: &'static str,
    ids: Vec<(&'static str, Value)>,
    call: &'static str,
}

fn table() -> Vec<Case> {
    let api = || json!({ "RestApiId": "api1" });
    vec![
        Case {
            resource_type: "AWS::ApiGateway::Authorizer",
            ids: vec![("au1", api()), ("api1|au1", json!({})), ("api1|au1", api()), ("api1|au1", json!({ "RestApiId": "***" }))],
            call: "/restapis/api1/authorizers/au1",
        },
        Case {
            resource_type: "AWS::ApiGateway::Deployment",
            ids: vec![("dep1", api()), ("dep1|api1", json!({})), ("dep1|api1", api())],
            call: "/restapis/api1/deployments/dep1",
        },
        Case {
            resource_type: "AWS::ApiGateway::Method",
            ids: vec![
                ("api1|res1|GET", json!({})),
                ("Method1", json!({ "RestApiId": "api1", "ResourceId": "res1", "HttpMethod": "GET" })),
            ],
            call: "/restapis/api1/resources/res1/methods/GET",
        },
        Case {
            resource_type: "AWS::ApiGateway::Resource",
            ids: vec![("res1", api()), ("api1|res1", json!({}))],
            call: "/restapis/api1/resources/res1",
        },
        Case { resource_type: "AWS::ApiGateway::RestApi", ids: vec![("api1", json!({}))], call: "/restapis/api1" },
        Case {
            resource_type: "AWS::ApiGateway::Stage",
            ids: vec![("prod", api()), ("api1|prod", json!({}))],
            call: "/restapis/api1/stages/prod",
        },
    ]
}

impl Case {
    fn bench(&self) -> Bench {
        let (id, properties) = &self.ids[0];
        Bench::new(self.resource_type, id, properties.clone())
    }

    /// The whole path: a longer one would address another resource.
    fn wants(&self) -> [String; 2] {
        ["DELETE ".to_owned(), format!(".com{} ", self.call)]
    }

    fn script(&self, code: &str, message: &str) -> Script {
        let wants = self.wants();
        Script::new().json_error(&[&wants[0], &wants[1]], code, message)
    }
}

#[tokio::test]
async fn every_form_of_an_id_leads_to_one_delete_call() {
    for case in table() {
        let wants = case.wants();
        for (id, properties) in &case.ids {
            let script = Script::new().on(&[&wants[0], &wants[1]], 202, "");
            let mut bench = Bench::new(case.resource_type, id, properties.clone());
            assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED), "{} {id}", case.resource_type);
            script.assert_done();
        }
    }
}

/// The code is the same whether the part or its API is missing.
#[tokio::test]
async fn a_part_of_a_deleted_api_counts_as_deleted() {
    for case in table() {
        let script = case.script(NOT_FOUND, "Invalid API identifier specified 123456789012:api1");
        assert_eq!(case.bench().delete(&script).await, Ok(Progress::AlreadyGone), "{}", case.resource_type);
    }
}

#[tokio::test]
async fn a_throttled_delete_waits_as_long_as_api_gateway_says() {
    let throttled = |after: &str| {
        let headers = [("x-amzn-errortype", "TooManyRequestsException"), ("Retry-After", after)];
        Script::new().with_headers(&["DELETE"], 429, "{}", &headers)
    };
    for (after, seconds) in [("17", 17), ("1", 4), ("86400", 300), ("soon", 4)] {
        let mut bench = Bench::new("AWS::ApiGateway::Stage", "api1|prod", json!({}));
        let answer = bench.delete(&throttled(after)).await;
        assert!(
            matches!(&answer, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == seconds),
            "{after}: {answer:?}"
        );
    }
}

#[tokio::test]
async fn an_unusable_address_makes_no_call() {
    for (resource_type, id, properties, code) in [
        ("AWS::ApiGateway::Authorizer", "au1", json!({}), Code::MissingAddress),
        ("AWS::ApiGateway::Authorizer", "au1", json!({ "RestApiId": "***" }), Code::MaskedAddress),
        ("AWS::ApiGateway::Deployment", "dep1", json!({ "RestApiId": { "Ref": "Api" } }), Code::MissingAddress),
        ("AWS::ApiGateway::Deployment", "dep1|other", json!({ "RestApiId": "api1" }), Code::MalformedPhysicalId),
        ("AWS::ApiGateway::Resource", "api1|", json!({}), Code::MalformedPhysicalId),
        ("AWS::ApiGateway::Stage", "", json!({ "RestApiId": "api1" }), Code::MalformedPhysicalId),
        ("AWS::ApiGateway::Stage", "..", json!({ "RestApiId": "api1" }), Code::MalformedPhysicalId),
        ("AWS::ApiGateway::RestApi", "", json!({}), Code::MalformedPhysicalId),
        ("AWS::ApiGateway::RestApi", "{{resolve:ssm:api}}", json!({}), Code::MaskedAddress),
        ("AWS::ApiGateway::Method", "api1|res1", json!({}), Code::MalformedPhysicalId),
        ("AWS::ApiGateway::Method", "api1||GET", json!({}), Code::MalformedPhysicalId),
        ("AWS::ApiGateway::Method", "api1|res1|GET|x", json!({ "RestApiId": "api1" }), Code::MalformedPhysicalId),
        ("AWS::ApiGateway::Method", "m", json!({ "RestApiId": "***" }), Code::MaskedAddress),
        ("AWS::ApiGateway::Account", "ApiGatewayAccount", json!({ "CloudWatchRoleArn": "***" }), Code::MaskedAddress),
    ] {
        assert_not_addressed(Bench::new(resource_type, id, properties), code).await;
    }
}

fn account() -> Bench {
    Bench::new("AWS::ApiGateway::Account", "ApiGatewayAccount", json!({ "CloudWatchRoleArn": ROLE }))
}

#[tokio::test]
async fn the_accounts_role_is_cleared_if_this_stack_set_it() {
    let clear = ["PATCH", "/account", "\"op\":\"replace\"", "\"path\":\"/cloudwatchRoleArn\"", "\"value\":\"\""];
    let script = Script::new().json(&["GET", "/account"], 200, json!({ "cloudwatchRoleArn": ROLE })).json(&clear, 200, json!({}));
    assert_eq!(account().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

/// Without this role, the APIs of all other stacks would write no logs.
#[tokio::test]
async fn the_role_of_another_stack_is_kept() {
    for live in [json!({ "cloudwatchRoleArn": format!("{ROLE}2") }), json!({ "cloudwatchRoleArn": "" }), json!({})] {
        let script = Script::new().json(&["GET", "/account"], 200, live);
        assert_eq!(account().delete(&script).await, Ok(Progress::AlreadyGone));
        script.assert_done();
    }
    let mut unset = Bench::new("AWS::ApiGateway::Account", "ApiGatewayAccount", json!({}));
    assert_eq!(unset.delete(&Script::new()).await, Ok(Progress::AlreadyGone));
}

fn in_force() -> Script {
    Script::new().json(&["GET", "/account"], 200, json!({ "cloudwatchRoleArn": ROLE }))
}

fn with_apis(rest: Value, others: Value) -> Script {
    in_force().json(&["GET", "/restapis"], 200, json!({ "item": rest })).json(
        &["GET", "/v2/apis"],
        200,
        json!({ "items": others }),
    )
}

#[tokio::test]
async fn the_setting_is_needed_by_each_api_that_outlives_the_run_and_can_use_it() {
    let v2 = |protocol: &str| json!([{ "apiId": "chat", "protocolType": protocol }]);
    for (script, user) in [
        (with_apis(json!([{ "id": "own" }, { "id": "dev" }]), json!([])), Some("the REST API dev")),
        (with_apis(json!([{ "id": "kept" }]), json!([])), Some("the REST API kept")),
        (with_apis(json!([]), v2("WEBSOCKET")), Some("the WebSocket API chat")),
        (in_force().json_error(&["GET", "/restapis"], "AccessDeniedException", "no"), Some("an API that Ebb could not list")),
        (with_apis(json!([{ "id": "own" }]), v2("HTTP")), None),
        (Script::new().json(&["GET", "/account"], 200, json!({})), None),
    ] {
        let mut bench = account();
        bench.inventory.add("AWS::ApiGateway::RestApi", "own", Course::Goes);
        bench.inventory.add("AWS::ApiGateway::RestApi", "kept", Course::Stays);
        let needed =
            |user| Preflight::Refuses { reason: Code::StillNeeded, message: format!("{user} may need it to write its logs") };
        assert_eq!(bench.check(&script.may_end_early()).await.preflight, user.map_or(Preflight::Clear, needed));
    }
}

#[tokio::test]
async fn a_confirmation_deletes_the_setting_that_another_api_needs() {
    let mut bench = account();
    bench.run.confirm_resources = vec![bench.resource.logical_id.clone()];
    assert_eq!(bench.check(&with_apis(json!([{ "id": "dev" }]), json!([])).may_end_early()).await.preflight, Preflight::Clear);
}

#[tokio::test]
async fn a_region_without_account_settings_has_no_role_to_remove() {
    let script = Script::new().json_error(&["GET", "/account"], NOT_FOUND, "no");
    assert_eq!(account().delete(&script).await, Ok(Progress::AlreadyGone));
}
