use ebb_model::Options;
use serde_json::{Value, json};

use super::*;
use crate::lock::testing::{EXECUTION, Fixture, T, request, run};

const STATE: &str = "cdkd/S/us-west-2/state.json";

fn state(tag: &str, termination_protection: bool) -> String {
    let queue = json!({"resourceType": "AWS::SQS::Queue", "physicalId": "q", "properties": {"Tags": {tag: "true"}}});
    json!({"resources": {"Queue": queue}, "terminationProtection": termination_protection}).to_string()
}

fn fixture() -> Fixture {
    let fixture = Fixture::new();
    fixture.executes(true, Some(run()));
    fixture.put(STATE, &state("team", false));
    fixture
}

async fn call(fixture: &Fixture, payload: Value) -> Result<Value, Failure> {
    crate::handlers::lock_keeper::answer(ebb_api::protocol::signed(payload), &fixture.deps).await
}

async fn acquire(fixture: &Fixture, run: &Run) -> Result<Value, Failure> {
    call(fixture, json!({"action": "acquire", "run": run})).await
}

/// Asserts that the run is refused and leaves no lock.
async fn refused(fixture: &Fixture, run: &Run, why: &str) {
    let answer = acquire(fixture, run).await.unwrap();
    assert!(answer["error"] == "Refused" && answer["cause"].as_str().unwrap().contains(why), "{why}: {answer}");
    assert!(!fixture.bucket.memory.snapshot().keys().any(|key| key.ends_with("lock.json")), "{why}");
}

#[tokio::test(start_paused = true)]
async fn a_guardrail_refuses_the_lock() {
    for (variable, value, parameter) in [
        ("EBB_DENY_STACKS", "s", "DenyStacks"),
        ("EBB_ALLOW_STACKS", "Dev*", "AllowStacks"),
        ("EBB_ALLOWED_REGIONS", "eu-west-1", "AllowedRegions"),
        ("EBB_DENY_TYPES", "AWS::SQS::*", "DenyTypes"),
        ("EBB_PROTECT_TAG", "team", "ProtectTag"),
    ] {
        let mut fixture = fixture();
        fixture.configure(variable, value);
        refused(&fixture, &run(), parameter).await;
    }
    let fixture = fixture();
    fixture.put(STATE, &state("team", true));
    refused(&fixture, &run(), "terminationProtection").await;
    fixture.put(STATE, &state("team", false));
    fixture.put(&run().key().kept(), r#"{"until": "2099-01-31"}"#);
    refused(&fixture, &run(), "is kept").await;
}

#[tokio::test(start_paused = true)]
async fn only_the_run_that_a_running_teardown_asked_for_gets_the_lock() {
    let fixture = fixture();
    for other in [
        Run { stack: "Other".into(), ..run() },
        Run { region: "eu-west-1".into(), ..run() },
        Run { prefix: "other".into(), ..run() },
        Run { options: Options { delete_data: true, ..Options::default() }, ..run() },
        Run { confirm_resources: vec!["Queue".into()], ..run() },
        Run { goes_with: vec!["Neighbour".into()], ..run() },
        Run { expected_last_modified: Some(1), ..run() },
        Run { timestamp: T + 1, ..run() },
    ] {
        refused(&fixture, &other, "not the one that its execution asked for").await;
    }
    refused(
        &fixture,
        &Run { execution: EXECUTION.replace("teardown", "keeper"), ..run() },
        "not a teardown of this installation",
    )
    .await;
    fixture.executes(false, None);
    refused(&fixture, &run(), "has ended").await;
    let mut dry_run = request();
    dry_run["dryRun"] = true.into();
    fixture.executes_with(&dry_run, true);
    refused(&fixture, &run(), "not the one that its execution asked for").await;
    fixture.executes(true, None);
    assert_eq!(acquire(&fixture, &run()).await.unwrap(), json!({"next": "segment"}));
}

/// The state machine tries again.
#[tokio::test(start_paused = true)]
async fn an_execution_that_is_not_known_gets_no_lock() {
    let fixture = Fixture::new();
    assert_eq!(acquire(&fixture, &run()).await.unwrap_err().name, "ExecutionNotFound");
    fixture.lose_executions();
    assert_eq!(acquire(&fixture, &run()).await.unwrap_err().name, "Error");
    assert_eq!(fixture.lock("S"), None);
}

#[tokio::test(start_paused = true)]
async fn a_run_waits_without_a_lock_while_the_app_is_paused() {
    let mut fixture = fixture();
    fixture.configure("EBB_PAUSED", "true");
    assert_eq!((&acquire(&fixture, &run()).await.unwrap()["next"], fixture.lock("S")), (&json!("wait"), None));
    fixture.configure("EBB_PAUSED", "false");
    assert_eq!(acquire(&fixture, &run()).await.unwrap()["next"], "segment");
}

#[tokio::test(start_paused = true)]
async fn a_lock_is_renewed_whatever_the_guardrails_say() {
    let mut fixture = fixture();
    acquire(&fixture, &run()).await.unwrap();
    let before = fixture.lock("S").unwrap();
    fixture.configure("EBB_DENY_STACKS", "*");
    fixture.put(STATE, &state("ebb:protect", true));
    fixture.wait(1_000).await;
    let renewed = call(&fixture, json!({"action": "renew", "execution": EXECUTION, "run": run()})).await.unwrap();
    assert_eq!(renewed["next"], "held");
    assert_ne!(fixture.lock("S").unwrap(), before);
}

#[tokio::test(start_paused = true)]
async fn a_name_must_still_mean_the_id_that_the_run_has() {
    let queue =
        |path: &str| json!({"resourceType": "AWS::SQS::Queue", "physicalId": path, "properties": {}, "constructPath": path});
    let (fixture, mut request) = (fixture(), request());
    fixture.put(STATE, &json!({"resources": {"Jobs1": queue("S/Old/Resource"), "Jobs2": queue("S/Jobs/Resource")}}).to_string());
    request["retainResources"] = json!(["Jobs"]);
    fixture.executes_with(&request, true);
    let retaining = |id: &str| Run { retain_resources: vec![id.into()], ..run() };
    assert_eq!(acquire(&fixture, &retaining("Jobs1")).await.unwrap()["error"], "InvalidRequest");
    assert_eq!(fixture.lock("S"), None);
    assert_eq!(acquire(&fixture, &retaining("Jobs2")).await.unwrap()["next"], "segment");

    fixture.put(STATE, "no state");
    let renewed = call(&fixture, json!({"action": "renew", "execution": EXECUTION, "run": retaining("Jobs2")})).await;
    assert_eq!(renewed.unwrap()["next"], "held", "the name does not matter any more");
}
