use ebb_model::{Code, DeleteError, Progress};
use serde_json::{Value, json};

use super::{RuleAddress, address};
use crate::testing::{Bench, Script};

const RULE: &str = "AWS::Events::Rule";
const BUS: &str = "AWS::Events::EventBus";
const ARN: &str = "arn:aws:events:us-east-1:123456789012:rule/shop/nightly";

fn targets(ids: &[&str], next: Option<&str>) -> Value {
    let targets: Vec<Value> =
        ids.iter().map(|id| json!({ "Id": id, "Arn": "arn:aws:lambda:us-east-1:123456789012:function:f" })).collect();
    json!({ "Targets": targets, "NextToken": next })
}

async fn answer(resource_type: &str, id: &str, script: &Script) -> Result<Progress, String> {
    let mut bench = Bench::new(resource_type, id, json!({}));
    bench.run.options.delete_data = true;
    bench.delete(script).await.map_err(|e| e.reason.to_string())
}

// The ARN contains the bus. Without it, Ebb would search the rule on the default bus and leave it behind.
#[test]
fn a_rule_is_found_on_its_bus() {
    let addresses: &[(&str, Value, Option<RuleAddress<'_>>)] = &[
        (ARN, json!({}), Some(RuleAddress { rule: "nightly", bus: Some("shop") })),
        ("arn:aws:events:us-east-1:1:rule/nightly", json!({}), Some(RuleAddress { rule: "nightly", bus: None })),
        (
            "arn:aws:events:us-east-1:1:rule/aws.partner/x.com/a/nightly",
            json!({}),
            Some(RuleAddress { rule: "nightly", bus: Some("aws.partner/x.com/a") }),
        ),
        ("shop|nightly", json!({}), Some(RuleAddress { rule: "nightly", bus: Some("shop") })),
        ("nightly", json!({ "EventBusName": "shop" }), Some(RuleAddress { rule: "nightly", bus: Some("shop") })),
        (
            "nightly",
            json!({ "EventBusName": "arn:aws:events:us-east-1:1:event-bus/shop" }),
            Some(RuleAddress { rule: "nightly", bus: Some("shop") }),
        ),
        ("nightly", json!({ "EventBusName": "default" }), Some(RuleAddress { rule: "nightly", bus: None })),
        ("nightly", json!({}), Some(RuleAddress { rule: "nightly", bus: None })),
        ("nightly", json!({ "EventBusName": "***" }), None),
        ("arn:aws:events:us-east-1:1:event-bus/shop", json!({}), None),
        ("shop|", json!({}), None),
    ];
    for (id, properties, expected) in addresses {
        let bench = Bench::new(RULE, id, properties.clone());
        assert_eq!(address(&bench.resource).ok(), *expected, "{id}");
    }
}

#[tokio::test]
async fn a_rule_is_deleted_after_all_its_targets() {
    let first: Vec<String> = (0..100).map(|n| format!("t{n:03}")).collect();
    let first: Vec<&str> = first.iter().map(String::as_str).collect();
    let bus = "\"EventBusName\":\"shop\"";
    let script = Script::new()
        .json(&["ListTargetsByRule", "\"Rule\":\"nightly\"", bus], 200, targets(&first, Some("more")))
        .json(&["ListTargetsByRule", "\"NextToken\":\"more\""], 200, targets(&["last"], None))
        .json(&["RemoveTargets", bus, "t000", "t099"], 200, json!({ "FailedEntryCount": 0, "FailedEntries": [] }))
        .json(&["RemoveTargets", bus, "[\"last\"]"], 200, json!({ "FailedEntryCount": 0, "FailedEntries": [] }))
        .json(&["DeleteRule", bus, "\"Name\":\"nightly\""], 200, json!({}));
    assert_eq!(answer(RULE, ARN, &script).await, Ok(Progress::DELETED));
    script.assert_done();
    assert!(!script.seen()[2].contains("\"last\""));
}

// DeleteRule succeeds for a missing rule, so the list of its targets tells.
#[tokio::test]
async fn a_missing_rule_needs_no_delete_call() {
    let script = Script::new().json_error(&["ListTargetsByRule"], "ResourceNotFoundException", "no");
    assert_eq!(answer(RULE, ARN, &script).await, Ok(Progress::AlreadyGone));
    script.assert_done();
}

#[tokio::test]
async fn a_target_that_cannot_be_removed_keeps_the_rule() {
    let failed = |code: &str| json!({ "FailedEntryCount": 1, "FailedEntries": [{ "TargetId": "a", "ErrorCode": code, "ErrorMessage": "why" }] });
    for code in ["ConcurrentModificationException", "InternalException"] {
        let script =
            Script::new().json(&["ListTargetsByRule"], 200, targets(&["a"], None)).json(&["RemoveTargets"], 200, failed(code));
        assert!(matches!(answer(RULE, ARN, &script).await, Ok(Progress::InProgress { .. })), "{code}");
        script.assert_done();
    }
    let script =
        Script::new().json(&["ListTargetsByRule"], 200, targets(&["a"], None)).json(&["RemoveTargets"], 200, failed("Odd"));
    assert_eq!(answer(RULE, ARN, &script).await, Err("Odd".into()));
    let script = Script::new()
        .json(&["ListTargetsByRule"], 200, targets(&["a"], None))
        .json(&["RemoveTargets"], 200, failed("ResourceNotFoundException"))
        .json(&["DeleteRule"], 200, json!({}));
    assert_eq!(answer(RULE, ARN, &script).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn passing_errors_of_a_rule_are_retried_and_managed_rules_are_kept() {
    for (code, text) in [
        ("ConcurrentModificationException", ""),
        ("InternalException", ""),
        ("ValidationException", "Rule can't be deleted since it has targets."),
    ] {
        let script = Script::new().json(&["ListTargetsByRule"], 200, targets(&[], None)).json_error(&["DeleteRule"], code, text);
        assert!(matches!(answer(RULE, ARN, &script).await, Ok(Progress::InProgress { .. })), "{code}");
    }
    let script = Script::new().json(&["ListTargetsByRule"], 200, targets(&[], None)).json_error(
        &["DeleteRule"],
        "ManagedRuleException",
        "managed by x",
    );
    assert_eq!(answer(RULE, ARN, &script).await, Err("ManagedRuleException".into()));
}

#[tokio::test]
async fn a_closed_fence_or_another_region_changes_nothing() {
    let script = Script::new().json(&["ListTargetsByRule"], 200, targets(&["a"], None));
    let mut bench = Bench::new(RULE, ARN, json!({}));
    bench.fence(false);
    assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err(Code::FenceClosed.to_string()));
    script.assert_done();
    assert_eq!(answer(RULE, &ARN.replace("us-east-1", "eu-west-1"), &Script::new()).await, Err(Code::WrongRegion.to_string()));
}

fn rule(name: &str, bus: &str) -> Value {
    json!({ "Name": name, "EventBusName": bus })
}

#[tokio::test]
async fn a_bus_is_deleted_after_its_own_rules_only() {
    let script = Script::new()
        .json(
            &["ListRules", "\"EventBusName\":\"shop\""],
            200,
            json!({ "Rules": [rule("a", "shop"), rule("neighbour", "default")], "NextToken": "n" }),
        )
        .json(
            &["ListRules", "\"NextToken\":\"n\""],
            200,
            json!({ "Rules": [rule("foreign", "shop-2"), json!({ "Name": "of-no-bus" }), rule("b", "shop")] }),
        )
        .json(&["ListTargetsByRule", "\"Rule\":\"a\""], 200, targets(&["t"], None))
        .json(&["RemoveTargets", "\"Rule\":\"a\"", "shop"], 200, json!({}))
        .json(&["DeleteRule", "\"Name\":\"a\"", "shop"], 200, json!({}))
        .json_error(&["ListTargetsByRule", "\"Rule\":\"b\""], "ResourceNotFoundException", "gone meanwhile")
        .json(&["DeleteEventBus", "\"Name\":\"shop\""], 200, json!({}));
    assert_eq!(answer(BUS, "arn:aws:events:us-east-1:123456789012:event-bus/shop", &script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_managed_rule_prevents_every_change_of_the_bus() {
    let managed = json!({ "Name": "Schemas-1", "EventBusName": "shop", "ManagedBy": "schemas.amazonaws.com" });
    let list = || Script::new().json(&["ListRules"], 200, json!({ "Rules": [rule("a", "shop"), managed] }));
    let mut bench = Bench::new(BUS, "shop", json!({}));
    // AWS may have deleted it a moment ago, with the archive or the discoverer that it belonged to.
    assert!(matches!(bench.next(list()).await, Ok(Progress::InProgress { .. })));
    bench.pass(60);
    let message = "the rule Schemas-1 on the bus is managed by schemas.amazonaws.com: remove it there (for 60 s)";
    assert_eq!(bench.next(list()).await, Err(DeleteError::fatal(Code::NotEmpty, message)));
}

/// They can belong to another stack.
#[tokio::test]
async fn rules_that_the_stack_does_not_record_keep_the_bus() {
    let list = |script: Script| script.json(&["ListRules"], 200, json!({ "Rules": [rule("theirs", "shop")] }));
    let script = list(list(Script::new()));
    let mut bench = Bench::new(BUS, "shop", json!({}));
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    bench.pass(60);
    assert_eq!(bench.delete(&script).await.unwrap_err().reason, Code::DataGuard);
    script.assert_done();
}

#[tokio::test]
async fn a_missing_bus_counts_as_deleted_and_the_default_bus_is_kept() {
    let script = Script::new().json_error(&["ListRules"], "ResourceNotFoundException", "no");
    assert_eq!(answer(BUS, "shop", &script).await, Ok(Progress::AlreadyGone));
    assert_eq!(answer(BUS, "default", &Script::new()).await, Err(Code::Guarded.to_string()));
}

#[tokio::test]
async fn passing_errors_of_a_bus_are_retried() {
    for (code, text) in
        [("ConcurrentModificationException", ""), ("InternalException", ""), ("ValidationException", "bus has rules")]
    {
        let script = Script::new().json(&["ListRules"], 200, json!({ "Rules": [] })).json_error(&["DeleteEventBus"], code, text);
        assert!(matches!(answer(BUS, "shop", &script).await, Ok(Progress::InProgress { .. })), "{code}");
    }
}

#[tokio::test]
async fn many_rules_are_deleted_in_several_calls() {
    let script = Script::new()
        .json(&["ListRules"], 200, json!({ "Rules": [rule("a", "shop"), rule("b", "shop")] }))
        .json(&["ListTargetsByRule"], 200, targets(&[], None))
        .json(&["DeleteRule", "\"a\""], 200, json!({}))
        .json(&["ListRules"], 200, json!({ "Rules": [rule("b", "shop")] }))
        .json(&["ListTargetsByRule"], 200, targets(&[], None))
        .json(&["DeleteRule", "\"b\""], 200, json!({}));
    let mut bench = Bench::new(BUS, "shop", json!({}));
    bench.run.options.delete_data = true;
    bench.soft_budget = 0;
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    script.assert_done();
}

/// The default bus may have a rule with the same name.
#[tokio::test]
async fn an_unresolved_bus_is_not_the_default_bus() {
    let bench = Bench::new("AWS::Events::Rule", "nightly", json!({ "EventBusName": { "Ref": "BusParameter" } }));
    crate::testing::assert_not_addressed(bench, ebb_model::Code::MissingAddress).await;
}
