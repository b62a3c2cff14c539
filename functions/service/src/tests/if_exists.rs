use ebb_engine::stored::record::Ended;
use ebb_engine::{Graph, waves};
use ebb_model::time::days;
use ebb_model::{BucketErrorKind, Instant, Run, RunResult};
use serde_json::{Value, json};

use crate::check::{CheckAnswer, CheckNext};
use crate::testing::*;

fn request(more: Value) -> Value {
    let mut request = json!({"stack": "Preview-101", "confirm": "Preview-101", "ifExists": true});
    request.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    request
}

/// The result and the message of a check that ends the execution.
fn end(answer: &CheckAnswer) -> (String, String) {
    let end: Value = answer.output.clone().unwrap_or_else(|| serde_json::from_str(answer.fail.cause.as_ref().unwrap()).unwrap());
    (end["result"].as_str().unwrap().to_owned(), end["message"].as_str().unwrap().to_owned())
}

fn put_record(fixture: &Fixture, run_id: &str, result: RunResult) {
    let run = Run { run_id: run_id.into(), dry_run: result == RunResult::DryRun, ..run("Preview-101", "us-east-1", json!({})) };
    let key = run.key().run_record(run_id);
    let mut record = waves::begin(run, &Graph::build(Vec::new()).unwrap(), Default::default(), Vec::new(), T);
    record.ended = Some(Ended { result, at: T, message: None });
    fixture.put(&key, &json!(record).to_string());
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_is_gone_is_a_success_only_with_if_exists() {
    let fixture = Fixture::new();
    fixture.put("cdkd/Preview-102/us-east-1/state.json", NETWORK);
    for more in [json!({}), json!({"region": "us-east-1"}), json!({"dryRun": true})] {
        let answer = fixture.check(request(more)).await;
        assert_eq!((answer.next, end(&answer).0.as_str(), &answer.fail.error), (CheckNext::Answer, "NothingToDo", &None));
        assert_eq!(answer.output.unwrap()["exitCode"], 0);
    }
    let answer = fixture.check(request(json!({"ifExists": false}))).await;
    assert_eq!((answer.next, end(&answer).0.as_str()), (CheckNext::Refuse, "StackNotFound"));
    assert!(end(&answer).1.ends_with(BUCKET), "no other stack is proposed: {answer:?}");
}

#[tokio::test(start_paused = true)]
async fn the_answer_says_when_ebb_deleted_the_stack() {
    let fixture = Fixture::new();
    fixture.put("cdkd/Previews-101/us-east-1/state.json", NETWORK);
    put_record(&fixture, "20251201T000000000Z-0a", RunResult::Deleted);
    put_record(&fixture, "20251202T000000000Z-0b", RunResult::DryRun);
    let when = "Ebb deleted the stack in us-east-1 on Sat, 6 Dec 2025 at 05:46 UTC, in the run 20251201T000000000Z-0a";
    let hint = ". With ifExists, it is no error if no region has the stack";
    for (more, rest) in [(json!({}), ""), (json!({"region": "us-east-1"}), ""), (json!({"ifExists": false}), hint)] {
        let (_, message) = end(&fixture.check(request(more)).await);
        assert!(message.ends_with(&format!("{when}{rest}")), "{message}");
    }
    put_record(&fixture, "20251203T000000000Z-0c", RunResult::Partial);
    assert!(end(&fixture.check(request(json!({}))).await).1.ends_with("Ebb has no record of deleting it"));
}

#[tokio::test(start_paused = true)]
async fn a_stack_in_another_region_is_not_gone() {
    let fixture = Fixture::new();
    fixture.put("cdkd/Preview-101/us-east-1/state.json", NETWORK);
    let answer = fixture.check(request(json!({"region": "eu-west-1"}))).await;
    assert_eq!((answer.next, end(&answer).0.as_str()), (CheckNext::Refuse, "StackNotFound"));
    assert!(end(&answer).1.contains("has a state in us-east-1"), "{answer:?}");
    assert_eq!(fixture.check(request(json!({"region": "us-east-1"}))).await.next, CheckNext::Lock);
}

#[tokio::test(start_paused = true)]
async fn the_step_for_a_region_in_which_ebb_has_deleted_the_stack_can_be_repeated() {
    let fixture = Fixture::new();
    let lock = json!({"owner": "jo@host:1", "timestamp": 5, "expiresAt": T + days(20_000), "operation": "deploy"}).to_string();
    fixture.put("cdkd/Preview-101/eu-west-1/state.json", NETWORK);
    fixture.put("cdkd/Preview-101/eu-west-1/lock.json", &lock);
    fixture.put("cdkd/Preview-101~Child/eu-west-1/state.json", NETWORK);
    put_record(&fixture, "20251201T000000000Z-0a", RunResult::Deleted);
    let step = |region: &str| fixture.check(request(json!({"region": region, "dryRun": true})));
    let again = step("us-east-1").await;
    assert_eq!(end(&again).0, "NothingToDo");
    assert_eq!(again.output.unwrap()["warnings"], json!(["the stack still has a state in eu-west-1"]));
    assert_eq!(end(&step("us-west-2").await).0, "StackNotFound");

    // What is in its own region still counts.
    fixture.put("cdkd/Preview-101~Child/us-east-1/state.json", NETWORK);
    assert_eq!(end(&step("us-east-1").await).0, "StackNotFound");
    fixture.put("cdkd/Preview-101/us-east-1/lock.json", &lock);
    assert_eq!(end(&step("us-east-1").await).0, "LockHeld");
}

#[tokio::test(start_paused = true)]
async fn a_stack_whose_first_deployment_runs_is_not_gone() {
    let fixture = Fixture::new();
    let lock = |owner: &str, end: Instant| {
        let lock = json!({"owner": owner, "timestamp": 5, "expiresAt": end, "operation": "deploy"});
        fixture.put("cdkd/Preview-101/us-east-1/lock.json", &lock.to_string())
    };
    lock("jo@host:1", T + days(20_000));
    assert_eq!(fixture.check(request(json!({}))).await.next, CheckNext::Lock);
    for more in [json!({"region": "eu-west-1"}), json!({"dryRun": true})] {
        assert_eq!(end(&fixture.check(request(more)).await).0, "LockHeld");
    }
    for (owner, until) in [("jo@host:1", Instant::from_millis(5)), ("ebb@1:us-east-1/ebb-teardown/first", T + days(20_000))] {
        lock(owner, until);
        assert_eq!(end(&fixture.check(request(json!({}))).await).0, "NothingToDo", "{owner}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_bucket_that_is_missing_or_cannot_be_listed_is_no_success() {
    let fixture = Fixture::new();
    fixture.fail("LIST cdkd/Preview-101/".into(), 9, BucketErrorKind::Denied);
    assert_eq!(end(&fixture.check(request(json!({"region": "us-east-1"}))).await).0, "AccessDenied");
    fixture.refuses(Some(RunResult::BucketNotFound.because("no such bucket")));
    assert_eq!(end(&fixture.check(request(json!({}))).await).0, "BucketNotFound");
}

#[tokio::test(start_paused = true)]
async fn a_stack_whose_nested_stack_remains_is_not_gone() {
    let fixture = Fixture::new();
    fixture.put("cdkd/Preview-101~Db/us-east-1/retained.json", "[]");
    fixture.put("cdkd/Preview-1012~Db/us-east-1/state.json", NETWORK);
    assert_eq!(end(&fixture.check(request(json!({}))).await).0, "NothingToDo");
    fixture.put("cdkd/Preview-101~Db/us-east-1/state.json", NETWORK);
    for more in [json!({}), json!({"region": "us-east-1"})] {
        let (result, message) = end(&fixture.check(request(more)).await);
        assert!(
            result == "StackNotFound" && message.contains("Preview-101~Db in us-east-1. Tear that down with allowNestedChild")
        );
    }
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_the_marker_puts_under_another_prefix_is_gone_only_for_a_request_with_a_prefix() {
    for (marked, more, result) in [
        ("team", json!({}), "StackNotFound"),
        ("team", json!({"region": "us-east-1"}), "StackNotFound"),
        ("team", json!({"prefix": "cdkd"}), "NothingToDo"),
        ("cdkd", json!({}), "NothingToDo"),
    ] {
        let fixture = Fixture::new();
        fixture.put("_cdkd-registry/us-east-1/Old-Preview-101.json", r#"{"prefix": "other"}"#);
        fixture.put("_cdkd-registry/us-east-1/Preview-101.json", &json!({"prefix": marked}).to_string());
        let (found, message) = end(&fixture.check(request(more)).await);
        assert_eq!((found.as_str(), message.contains("deployed under team/")), (result, result == "StackNotFound"), "{message}");
    }
    let fixture = Fixture::new();
    fixture.fail("LIST _cdkd-registry/".into(), 9, BucketErrorKind::Denied);
    let output = fixture.check(request(json!({}))).await.output.unwrap();
    assert!(
        output["result"] == "NothingToDo" && output["warnings"][0].as_str().unwrap().contains("may not read _cdkd-registry/")
    );
}
