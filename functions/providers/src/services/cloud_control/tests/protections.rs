//! Deletion protections that Cloud Control switches: only if the request asks for it and they are on, and on again after a
//! final failure.

use ebb_model::provider::progress::Protection;
use ebb_model::{ErrorKind, Progress};
use serde_json::{Value, json};

use super::event;
use crate::testing::{Bench, Script, assert_protection};

const GET: &[&str] = &["CloudApiService.GetResource ", "\"Identifier\":\"main\""];
const DELETE: &[&str] = &["CloudApiService.DeleteResource ", "\"Identifier\":\"main\""];

/// Each type with its property and the values for on and off.
fn types() -> [(&'static str, &'static str, Value, Value); 7] {
    let mode = |mode: &str| json!({ "Mode": mode });
    [
        ("AWS::DSQL::Cluster", "DeletionProtectionEnabled", json!(true), json!(false)),
        ("AWS::DocDB::GlobalCluster", "DeletionProtection", json!(true), json!(false)),
        ("AWS::EKS::Cluster", "DeletionProtection", json!(true), json!(false)),
        ("AWS::NeptuneGraph::Graph", "DeletionProtection", json!(true), json!(false)),
        ("AWS::RDS::GlobalCluster", "DeletionProtection", json!(true), json!(false)),
        ("AWS::SMSVOICE::ProtectConfiguration", "DeletionProtectionEnabled", json!(true), json!(false)),
        ("AWS::VerifiedPermissions::PolicyStore", "DeletionProtection", mode("ENABLED"), mode("DISABLED")),
    ]
}

fn bench(name: &str) -> Bench {
    let mut bench = Bench::new(name, "main", json!({}));
    bench.run.options.remove_protection = true;
    bench
}

fn cluster() -> Bench {
    Bench::new("AWS::EKS::Cluster", "main", json!({}))
}

fn model(property: &str, value: &Value) -> Value {
    json!({ "ResourceDescription": { "Identifier": "main", "Properties": json!({ property: value }).to_string() } })
}

fn request(token: &str, status: &str) -> Value {
    json!({ "ProgressEvent": { "RequestToken": token, "OperationStatus": status, "ErrorCode": "NotUpdatable" } })
}

/// The change in the form of a JSON patch.
fn patch(property: &str, value: &Value) -> String {
    let document = json!([{ "op": "add", "path": format!("/{property}"), "value": value }]).to_string();
    format!("\"PatchDocument\":{}", Value::from(document))
}

/// AWS refuses the delete, and the message says how to remove the protection.
#[tokio::test]
async fn without_remove_protection_nothing_is_changed() {
    let refused = json!({ "ProgressEvent": {
        "RequestToken": "d", "OperationStatus": "FAILED", "ErrorCode": "InvalidRequest", "StatusMessage": "Deletion protection is on"
    } });
    let script = Script::new().json(DELETE, 200, refused);
    let error = cluster().next(script).await.unwrap_err();
    assert_eq!(error.kind, ErrorKind::Protected);
    assert!(error.message.starts_with("deletion protection is on"), "{}", error.message);
}

#[tokio::test]
async fn the_protection_of_each_type_is_switched() {
    for (name, property, on, off) in types() {
        let reads = |script: Script, is_on: bool| script.json(GET, 200, model(property, if is_on { &on } else { &off }));
        let sets = |script: Script, to: bool| {
            let patch = patch(property, if to { &on } else { &off });
            script.json(&["CloudApiService.UpdateResource ", name, &patch], 200, request("u", "SUCCESS"))
        };
        let fails = |script: Script| script.json_error(DELETE, "AccessDeniedException", "no");
        assert_protection(|| Bench::new(name, "main", json!({})), &reads, &sets, &fails).await;
    }
}

/// A change is a request like the delete. The callback context stays within its limit.
#[tokio::test]
async fn a_slow_change_of_the_protection_is_polled() {
    let on = || model("DeletionProtection", &json!(true));
    let polled =
        |token: &str, status: &str| Script::new().json(&["GetResourceRequestStatus", token], 200, request(token, status));
    let (first, second) = ("7d3f9a52-1c1e-4c55-9b0e-2f6f1f0b9f10", "8e4f9a52-1c1e-4c55-9b0e-2f6f1f0b9f11");
    let mut bench = bench("AWS::EKS::Cluster");
    let failure = json!({ "ProgressEvent": {
        "RequestToken": "d", "OperationStatus": "FAILED", "ErrorCode": "UnauthorizedTaggingOperation", "StatusMessage": "\"".repeat(600)
    } });
    for script in [
        Script::new().json(GET, 200, on()),
        Script::new().json(GET, 200, on()).json(&["UpdateResource "], 200, request(first, "IN_PROGRESS")),
        Script::new().json(GET, 200, on()).json(&["GetResourceRequestStatus", first], 200, request(first, "IN_PROGRESS")),
        Script::new().json(GET, 200, on()).json(&["GetResourceRequestStatus", first], 200, request(first, "SUCCESS")).json(
            DELETE,
            200,
            request("d", "IN_PROGRESS"),
        ),
        Script::new().json(&["GetResourceRequestStatus", "\"d\""], 200, failure).json(
            &["UpdateResource "],
            200,
            request(second, "IN_PROGRESS"),
        ),
        polled(second, "IN_PROGRESS"),
    ] {
        let answer = bench.next(script).await;
        assert!(matches!(answer, Ok(Progress::InProgress { .. })), "{answer:?}");
        let size = json!(bench.callback_context).to_string().len();
        assert!(size <= ebb_engine::TaskResult::MAX_CONTEXT_BYTES, "{size}: {:?}", bench.callback_context);
    }
    let error = bench.next(polled(second, "SUCCESS")).await.unwrap_err();
    assert_eq!(error.reason.to_string(), "UnauthorizedTaggingOperation");
    assert_eq!(bench.callback_context.protection, Some(Protection::Restored));
}

#[tokio::test]
async fn the_mutation_protection_of_a_dns_firewall_counts_as_deletion_protection() {
    let bench = || Bench::new("AWS::Route53Resolver::FirewallRuleGroupAssociation", "rslvr-frgassoc-1", json!({}));
    let word = |on| if on { "ENABLED" } else { "DISABLED" };
    let reads = |script: Script, on| {
        let model = json!({ "MutationProtection": word(on) }).to_string();
        script.json(&["GetResource "], 200, json!({ "ResourceDescription": { "Properties": model } }))
    };
    let sets = |script: Script, on| script.json(&["UpdateResource", "/MutationProtection", word(on)], 200, event("SUCCESS"));
    let fails = |script: Script| script.json_error(&["DeleteResource"], "AccessDeniedException", "no");
    assert_protection(bench, &reads, &sets, &fails).await;
}
