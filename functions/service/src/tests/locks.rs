//! A dry run warns of every lock that would stop its teardown. `ebb destroy A B --lock-wait` starts nothing while one of them does.

use std::time::Duration;

use ebb_engine::RunOutput;
use ebb_model::request::saving::plan_that_only_saves;
use ebb_model::{BucketErrorKind, Instant, WarningKind};
use serde_json::{Value, json};

use super::scene::{REGION, deploy, row};
use crate::testing::{Fixture, Segment, T, run};

const ROOT: &str = "cdkd/Shop/us-east-1/lock.json";
const NESTED: &str = "cdkd/Shop~Data/us-east-1/lock.json";

fn shop() -> Fixture {
    let fixture = Fixture::new();
    let nested =
        row("AWS::CloudFormation::Stack", "arn:cdkd-local:us-east-1:123456789012:nested-stack/Shop/Data", json!({}), &[]);
    deploy(&fixture, "Shop", json!({"Data": nested}));
    deploy(&fixture, "Shop~Data", json!({}));
    fixture
}

fn lock_until(expires_at: Instant) -> String {
    json!({"owner": "maria@build-7:1", "operation": "deploy", "timestamp": expires_at - Duration::from_mins(30), "expiresAt": expires_at})
        .to_string()
}

async fn dry_run(fixture: &Fixture) -> RunOutput {
    let answer = Segment::new(fixture, run("Shop", REGION, json!({"dryRun": true}))).plan_after_checks().await;
    serde_json::from_value(answer.output.unwrap()).unwrap()
}

async fn warning(fixture: &Fixture) -> Option<String> {
    dry_run(fixture).await.warning_kinds.remove(&WarningKind::Locked)
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_says_which_nested_stack_to_unlock() {
    let fixture = shop();
    fixture.put(NESTED, &lock_until(T + Duration::from_mins(1)));
    assert_eq!(dry_run(&fixture).await.locked.unwrap().stack, "Shop~Data");
    assert!(warning(&fixture).await.unwrap().ends_with("the lock of Shop~Data"));
}

#[tokio::test(start_paused = true)]
async fn a_lock_of_the_stack_or_of_a_nested_one_counts_in_any_form() {
    assert_eq!(warning(&shop()).await, None);
    for path in [ROOT, NESTED] {
        for (body, named) in
            [(lock_until(T + Duration::from_mins(1)), "maria@build-7:1"), ("[]".to_owned(), path), ("{".to_owned(), path)]
        {
            let fixture = shop();
            fixture.put(path, &body);
            assert!(warning(&fixture).await.unwrap().contains(named), "{path} {body}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_expired_lock_counts_only_while_its_holder_works() {
    for (written_minutes_ago, is_locked) in [(1, true), (10, false)] {
        let fixture = shop();
        fixture.put(ROOT, &lock_until(T - Duration::from_mins(1)));
        fixture.bucket.memory.written_at(T - Duration::from_mins(written_minutes_ago));
        assert_eq!(warning(&fixture).await.is_some(), is_locked, "{written_minutes_ago}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_lock_that_cannot_be_read_counts() {
    for (kind, words) in
        [(BucketErrorKind::Unavailable, "could not read its locks"), (BucketErrorKind::Denied, "grant s3:GetObject")]
    {
        let fixture = shop();
        fixture.fail(format!("GET {ROOT}"), 99, kind);
        assert!(warning(&fixture).await.unwrap().contains(words));
    }
}

#[tokio::test(start_paused = true)]
async fn a_request_that_only_saves_is_refused_for_the_lock_and_also_without_one() {
    let fixture = Fixture::new();
    let tags = json!({"Tags": [{"Key": "owner", "Value": "orders-team"}]});
    deploy(&fixture, "Shop", json!({"Orders": row("AWS::DynamoDB::Table", "orders", tags, &[])}));
    let request = json!({"stack": "Shop", "region": REGION, "confirm": "Shop", "plan": plan_that_only_saves()});
    let refusal = async || -> Value {
        let answer = Box::pin(fixture.check(request.clone())).await;
        serde_json::from_str(&answer.fail.cause.expect("a refusal")).unwrap()
    };
    let unlocked = refusal().await;
    assert_eq!(unlocked["refusal"], "PlanNotValid");
    assert!(unlocked["message"].as_str().unwrap().contains("Repeat that command, with all its stacks"), "{unlocked}");

    fixture.put(ROOT, &lock_until(T + Duration::from_mins(10)));
    let locked = refusal().await;
    assert_eq!((&locked["refusal"], &locked["owner"]), (&json!("LockedByOther"), &json!("orders-team")), "{locked}");
}
