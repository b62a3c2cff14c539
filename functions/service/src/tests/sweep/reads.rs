//! What a warm planner reads again, and what it does not.

use std::collections::BTreeSet;

use serde_json::{Value, json};

use super::night::{bucket, clean, night, put, stack};
use super::{key, request};
use crate::testing::Fixture;

/// With CDK's `HttpApi` and a default route, the ID of each preview's stage is a word in the states of all others.
fn preview(name: &str, needs: &[&str]) -> Value {
    let mut state = stack(name, 9, needs);
    let api = format!("api-of-{name}");
    state["resources"]["Stage"] = json!({
        "resourceType": "AWS::ApiGatewayV2::Stage", "physicalId": "$default", "properties": {"ApiId": api, "StageName": "$default"},
    });
    state["resources"]["Route"] = json!({
        "resourceType": "AWS::ApiGatewayV2::Route", "physicalId": format!("route-of-{name}"),
        "properties": {"ApiId": api, "RouteKey": "$default"},
    });
    state
}

async fn calls_of_a_plan(fixture: &Fixture, stack: &str) -> Vec<String> {
    fixture.check(json!({"stack": stack, "region": "us-east-1", "dryRun": true})).await;
    fixture.calls()
}

#[tokio::test(start_paused = true)]
async fn an_unchanged_neighbour_is_read_once() {
    let fixture = bucket(&[preview("A", &[]), preview("B", &[]), preview("Idle", &[])]);
    let calls = [calls_of_a_plan(&fixture, "A").await, calls_of_a_plan(&fixture, "B").await].concat();
    assert_eq!(calls.iter().filter(|call| **call == format!("GET {}", key("Idle"))).count(), 1);
}

#[tokio::test(start_paused = true)]
async fn a_neighbour_that_shares_a_resource_is_read_after_its_lock_each_time() {
    let mut sharing = stack("B", 9, &[]);
    sharing["resources"]["Shared"] = stack("A", 9, &[])["resources"]["Own"].clone();
    let fixture = bucket(&[stack("A", 9, &[]), sharing]);
    calls_of_a_plan(&fixture, "A").await;
    fixture.check(json!({"stack": "A", "region": "us-east-1", "confirm": "A"})).await;
    let neighbour_reads: Vec<String> = fixture.calls().into_iter().filter(|call| call.starts_with("GET cdkd/B/")).collect();
    assert_eq!(neighbour_reads, ["GET cdkd/B/us-east-1/lock.json", "GET cdkd/B/us-east-1/state.json"]);
}

#[tokio::test(start_paused = true)]
async fn a_warm_planner_sees_a_neighbour_that_is_deployed_in_the_middle_of_a_sweep() {
    for (deployed, started) in [(None, &["Pr-Api", "Pr-Base"][..]), (Some("Idle"), &["Pr-Api"]), (Some("New"), &["Pr-Api"])] {
        let fixture = bucket(&[preview("Pr-Api", &["Pr-Base"]), preview("Pr-Base", &[]), preview("Idle", &[])]);
        let deploys_meanwhile = |input: &Value| {
            if let Some(name) = deployed {
                put(&fixture, &[preview(name, &["Pr-Base"])]);
            }
            clean(input)
        };
        let night = night(&fixture, 0, request(json!({"names": ["Pr-*"]})), deploys_meanwhile).await;
        assert_eq!(night.started(), started, "{deployed:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_check_of_a_dry_run_makes_no_request_twice() {
    let mut state = preview("A", &[]);
    // The function has a log group, and the plan tries whether an option would delete the table.
    state["resources"]["Handler"] = json!({"resourceType": "AWS::Lambda::Function", "physicalId": "handler", "properties": {}});
    state["resources"]["Table"] =
        json!({"resourceType": "AWS::DynamoDB::Table", "physicalId": "orders", "properties": {}, "deletionPolicy": "Retain"});
    let calls = calls_of_a_plan(&bucket(&[state, preview("Idle", &[])]), "A").await;
    assert!(calls.last().unwrap().starts_with("PUT ebb/runs/"), "{calls:#?}");
    assert_eq!(calls.iter().collect::<BTreeSet<_>>().len(), calls.len(), "{calls:#?}");
}
