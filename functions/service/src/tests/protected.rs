use ebb_model::Refusal;
use serde_json::{Value, json};

use crate::check::CheckNext;
use crate::handlers::planner::handle;
use crate::testing::{Fixture, run};

fn state(resource_type: &str, tags: Value, termination_protection: bool) -> String {
    let row = json!({"resourceType": resource_type, "physicalId": "it", "properties": {"Tags": tags}});
    json!({"version": 16, "resources": {"It": row}, "terminationProtection": termination_protection}).to_string()
}

#[tokio::test(start_paused = true)]
async fn the_answer_names_what_protects_each_stack_and_what_no_longer_does() {
    let fixture = Fixture::with(&[("EBB_DENY_STACKS", "Staging*,Prd*"), ("EBB_DENY_TYPES", "RDS")]);
    let queue = |tags| state("AWS::SQS::Queue", tags, false);
    for (stack, state) in [
        ("Broken", "{".to_owned()),
        ("Database", state("AWS::RDS::DBCluster", json!({}), false)),
        ("Free", queue(json!({"ebb:protect": "false"}))),
        ("Kept", queue(json!({}))),
        ("Live", queue(json!({"env": "prod"}))),
        ("Marked", state("AWS::SQS::Queue", json!({}), true)),
        ("Parent", queue(json!({}))),
        ("Parent~Child", queue(json!({"Ebb:Protect": "true"}))),
        ("ProdDb", queue(json!({}))),
        ("Staging", queue(json!({}))),
    ] {
        fixture.put(&format!("cdkd/{stack}/us-east-1/state.json"), &state);
    }
    fixture.put("ebb/kept/cdkd/Kept/us-east-1.json", r#"{"until": "2099-01-31"}"#);
    let before = json!({"DenyStacks": "Prod*,Staging*", "ProtectTag": "env=prod", "AllowStacks": "*", "StateBucket": ""});
    let request = serde_json::from_value(json!({"action": "protected", "before": before})).unwrap();
    let answer = handle(request, &fixture.deps).await.unwrap();
    let stacks = answer["stacks"]
        .as_array()
        .unwrap()
        .iter()
        .map(|row| json!([row["stack"], row["protectedBy"], row["noLongerProtectedBy"]]));
    let expected = json!([
        ["Broken", "a state that Ebb cannot read", null],
        ["Database", "DenyTypes (AWS::RDS::DBCluster)", null],
        ["Free", null, null],
        ["Kept", "a keep, until its date", null],
        ["Live", null, "the tag env=prod"],
        ["Marked", "terminationProtection", null],
        ["Parent", "the tag Ebb:Protect", null],
        ["ProdDb", null, "DenyStacks"],
        ["Staging", "DenyStacks", null],
    ]);
    assert_eq!(Value::from_iter(stacks), expected);
    let warnings = json!([
        "DenyStacks: Prd* matches none of today's stacks",
        "DenyTypes: RDS matches no resource type that Ebb knows. Ebb reads it as AWS::RDS::*: write that",
    ]);
    assert_eq!(answer["warnings"], warnings);
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_records_a_topic_of_ebb_counts_as_protected() {
    const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:team";
    let fixture = Fixture::with(&[("EBB_RESULT_TOPIC_ARN", TOPIC)]);
    for (stack, topic) in [("Mail", TOPIC), ("News", "arn:aws:sns:us-east-1:123456789012:news")] {
        super::scene::deploy(&fixture, stack, json!({"Topic": super::bound::plain("AWS::SNS::Topic", topic)}));
    }
    let answer = handle(serde_json::from_value(json!({"action": "protected"})).unwrap(), &fixture.deps).await.unwrap();
    assert!(answer["stacks"][0]["protectedBy"].as_str().is_some_and(|why| why.contains("Topic")), "{answer}");
    assert_eq!(answer["stacks"][1]["protectedBy"], Value::Null);
}

/// How the root is tied to its nested stack `Shop~Vault`, in which `Shop~Vault~Inner` is nested.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Nesting {
    Deleted,
    RetainedByPolicy,
    RetainedByRequest,
    Unlisted,
}

const TREE: [&str; 3] = ["Shop", "Shop~Vault", "Shop~Vault~Inner"];
const GUARDRAILS: [Refusal; 5] =
    [Refusal::DenyStacks, Refusal::ProtectTag, Refusal::TerminationProtection, Refusal::DenyTypes, Refusal::MaxResources];

/// A tree in which only the state `marked` meets the `guardrail`.
fn tree(nesting: Nesting, guardrail: Option<Refusal>, marked: &'static str, is_readable: bool) -> Fixture {
    let denied = if guardrail == Some(Refusal::DenyStacks) { marked } else { "Prod" };
    let fixture =
        Fixture::with(&[("EBB_DENY_STACKS", denied), ("EBB_DENY_TYPES", "AWS::DynamoDB::*"), ("EBB_MAX_RESOURCES", "9")]);
    for stack in TREE {
        let has = |one| guardrail == Some(one) && stack == marked;
        let resource_type = if has(Refusal::DenyTypes) { "AWS::DynamoDB::Table" } else { "AWS::SQS::Queue" };
        let tags = json!({"ebb:protect": has(Refusal::ProtectTag).to_string()});
        let mut state: Value = serde_json::from_str(&state(resource_type, tags, has(Refusal::TerminationProtection))).unwrap();
        state["region"] = "us-east-1".into();
        if has(Refusal::MaxResources) {
            for n in 0..9 {
                state["resources"][format!("Copy{n}")] = state["resources"]["It"].clone();
            }
        }
        let policy = if stack == "Shop" && nesting == Nesting::RetainedByPolicy { "Retain" } else { "Delete" };
        let nested = json!({"resourceType": "AWS::CloudFormation::Stack", "physicalId": stack, "deletionPolicy": policy, "properties": {}});
        match stack {
            "Shop" if nesting != Nesting::Unlisted => state["resources"]["Vault"] = nested,
            "Shop~Vault" => state["resources"]["Inner"] = nested,
            _ => {}
        }
        let body = state.to_string();
        fixture.put(&format!("cdkd/{stack}/us-east-1/state.json"), &body[usize::from(stack == marked && !is_readable)..]);
    }
    fixture
}

async fn listed(fixture: &Fixture) -> Option<Refusal> {
    let answer = handle(serde_json::from_value(json!({"action": "protected"})).unwrap(), &fixture.deps).await.unwrap();
    Some(match answer["stacks"][0]["protectedBy"].as_str()? {
        "DenyStacks" => Refusal::DenyStacks,
        "the tag ebb:protect" => Refusal::ProtectTag,
        "terminationProtection" => Refusal::TerminationProtection,
        "DenyTypes (AWS::DynamoDB::Table)" => Refusal::DenyTypes,
        "MaxResources" => Refusal::MaxResources,
        other => panic!("{other}"),
    })
}

/// `None` if the teardown may start.
async fn refused(fixture: &Fixture, mut request: Value) -> Option<Refusal> {
    request["confirm"] = request["stack"].clone();
    let answer = fixture.check(request).await;
    if answer.next == CheckNext::Lock {
        return None;
    }
    let cause: Value = serde_json::from_str(&answer.fail.cause.unwrap()).unwrap();
    Some(serde_json::from_value(cause["refusal"].clone()).unwrap_or_else(|_| panic!("{cause}")))
}

#[tokio::test(start_paused = true)]
async fn a_stack_is_listed_as_protected_exactly_if_its_teardown_is_refused() {
    for nesting in [Nesting::Deleted, Nesting::RetainedByPolicy, Nesting::RetainedByRequest, Nesting::Unlisted] {
        for guardrail in GUARDRAILS.map(Some).into_iter().chain([None]) {
            let unreadable = TREE[1..].iter().map(|stack| (*stack, false));
            for (marked, is_readable) in TREE.map(|stack| (stack, true)).into_iter().chain(unreadable) {
                let fixture = tree(nesting, guardrail, marked, is_readable);
                let mut request = json!({"stack": "Shop"});
                if nesting == Nesting::RetainedByRequest {
                    request["retainResources"] = json!(["Vault"]);
                }
                // The pattern also names the stack that is nested in the unreadable one.
                let is_denied_inside = guardrail == Some(Refusal::DenyStacks) && marked == "Shop~Vault";
                let expected = if is_readable || is_denied_inside { guardrail } else { None };
                let answers = [listed(&fixture).await, refused(&fixture, request).await];
                assert_eq!(answers, [expected; 2], "{nesting:?}, {guardrail:?} in {marked}, readable: {is_readable}");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn remove_protection_lifts_only_termination_protection() {
    for guardrail in GUARDRAILS {
        let fixture = tree(Nesting::RetainedByPolicy, Some(guardrail), "Shop~Vault", true);
        let expected = if guardrail == Refusal::TerminationProtection { None } else { Some(guardrail) };
        assert_eq!(refused(&fixture, json!({"stack": "Shop", "removeProtection": true})).await, expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_nested_stack_has_the_protection_of_its_tree_but_its_own_size() {
    for guardrail in GUARDRAILS {
        let fixture = tree(Nesting::Deleted, Some(guardrail), "Shop~Vault", true);
        let expected = if guardrail == Refusal::MaxResources { None } else { Some(guardrail) };
        assert_eq!(refused(&fixture, json!({"stack": "Shop~Vault~Inner", "allowNestedChild": true})).await, expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_mark_in_any_state_of_the_next_life_protects_the_leftovers() {
    for guardrail in GUARDRAILS {
        for marked in TREE {
            let fixture = tree(Nesting::Deleted, Some(guardrail), marked, true);
            let (run, deps) = (run("Shop", "us-east-1", json!({"onlyLeftovers": true})), &fixture.deps);
            let checked =
                ebb_store::leftovers::check_stack(&*fixture.bucket, &*deps.services.clock, &run, &deps.guardrails).await;
            let expected = if [Refusal::DenyTypes, Refusal::MaxResources].contains(&guardrail) { None } else { Some(guardrail) };
            assert_eq!(checked.err().map(|error| error.refusal.unwrap()), expected, "{marked}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_new_pattern_is_a_near_miss_only_if_it_resembles_a_stack_that_would_be_unprotected() {
    let fixture = Fixture::with(&[("EBB_DENY_STACKS", "Shpo*")]);
    fixture.put("cdkd/Shop-live/us-east-1/state.json", &state("AWS::SQS::Queue", json!({}), false));
    for (allowed, denied, misses) in
        [("*", "live", 1), ("*", "*-lvie", 1), ("*", "*-live,Shpo*,*prod*", 0), ("*", "Shpo*", 0), ("Dev-*", "live", 0)]
    {
        let request = json!({"action": "protected", "proposed": {"AllowStacks": allowed, "DenyStacks": denied}});
        let answer = handle(serde_json::from_value(request).unwrap(), &fixture.deps).await.unwrap();
        assert_eq!(answer["nearMisses"].as_array().unwrap().len(), misses, "{denied}");
    }
}
