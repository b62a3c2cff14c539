//! A person tears a stack down in part, and a `cdkd destroy` that fails then writes its state without Ebb's metadata.

use ebb_model::{BucketErrorKind, RunResult};
use serde_json::{Value, json};

use super::night::{Night, clean, night, put, stack, topic, with};
use super::request;
use crate::testing::Fixture;
use crate::tests::scene::{fail_to_deploy, row, run_of, tear_down};

const RECORDS: &str = "ebb/runs/cdkd/Shop/us-east-1/";

/// The topic `Own` has the tags. No teardown can delete a resource `Stuck`.
fn shop(days: u64, ids: &[&str], tags: Value) -> Value {
    let resource = |id: &str| match id {
        "Own" => row("AWS::SNS::Topic", &topic("Shop"), json!({"Tags": tags}), &[]),
        _ => row("AWS::SSM::Parameter", &format!("/shop/{id}"), json!({}), &[]),
    };
    with(stack("Shop", days, &[]), "resources", ids.iter().map(|id| (*id, resource(id))).collect())
}

async fn tear_down_shop(fixture: &Fixture, result: RunResult) {
    assert_eq!(tear_down(fixture, run_of("Shop"), &[]).await.ended.unwrap().result, result);
}

async fn half_deleted() -> Fixture {
    let fixture = Fixture::new();
    let tags = json!({"env": "preview", "until": "2020-01-01", "later": "2999-01-01", "ttl": "3d", "long": "30d"});
    put(&fixture, &[shop(9, &["Own", "Stuck"], tags)]);
    tear_down_shop(&fixture, RunResult::Partial).await;
    put(&fixture, &[shop(0, &["Stuck"], json!({}))]);
    fixture
}

async fn previews(fixture: &Fixture, day: u64) -> Night {
    night(fixture, day, request(json!({"tags": {"env": "preview"}})), clean).await
}

#[tokio::test(start_paused = true)]
async fn the_rest_needs_attention_in_the_sweeps_that_the_whole_stack_was_due_for() {
    let attention = ("Partial", json!("NeedsTeardown"));
    let not_meant = ("NothingToDo", Value::Null);
    for (select, expected) in [
        (json!({"tags": {"env": "preview"}}), &attention),
        (json!({"dueTag": "until"}), &attention),
        (json!({"lifetimeTag": "ttl"}), &attention),
        (json!({"tags": {"env": "test"}}), &not_meant),
        (json!({"tags": {"team": "*"}}), &not_meant),
        (json!({"dueTag": "later"}), &not_meant),
        (json!({"lifetimeTag": "long"}), &not_meant),
    ] {
        let night = night(&half_deleted().await, 1, request(select.clone()), clean).await;
        assert_eq!(&(night.result(), night.entry("Shop")["problem"].clone()), expected, "{select}");
        assert!(night.teardowns.is_empty(), "{select}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_later_teardown_that_finds_no_tags_does_not_hide_the_stack() {
    let fixture = half_deleted().await;
    tear_down_shop(&fixture, RunResult::Partial).await;
    assert_eq!(previews(&fixture, 1).await.entry("Shop")["problem"], "NeedsTeardown");
}

#[tokio::test(start_paused = true)]
async fn a_deployment_that_brings_the_resources_back_without_the_tag_ends_the_attention() {
    let fixture = half_deleted().await;
    put(&fixture, &[shop(0, &["Own", "Stuck"], json!({}))]);
    assert_eq!(previews(&fixture, 1).await.result(), "NothingToDo");
}

#[tokio::test(start_paused = true)]
async fn a_new_stack_does_not_inherit_the_tags_of_a_deleted_one() {
    let fixture = half_deleted().await;
    put(&fixture, &[shop(0, &["Repaired"], json!({}))]);
    tear_down_shop(&fixture, RunResult::Deleted).await;
    put(&fixture, &[shop(0, &["New"], json!({}))]);
    assert_eq!(previews(&fixture, 1).await.result(), "NothingToDo");
}

#[tokio::test(start_paused = true)]
async fn a_sweep_warns_if_it_cannot_read_the_run_records() {
    let fixture = half_deleted().await;
    fixture.fail(format!("LIST {RECORDS}"), 1, BucketErrorKind::Denied);
    let warnings = previews(&fixture, 1).await.output["warnings"].to_string();
    assert!(warnings.contains("Ebb cannot read the run records of Shop"), "{warnings}");
}

#[tokio::test(start_paused = true)]
async fn a_stack_with_only_a_journal_needs_attention_if_its_resources_have_the_tag() {
    for (tags, expected) in
        [(json!({"env": "preview"}), ("Partial", json!("NeedsTeardown"))), (json!({}), ("NothingToDo", Value::Null))]
    {
        let fixture = Fixture::new();
        fail_to_deploy(&fixture, "cdkd/Shop", "AWS::SNS::Topic", &topic("Shop"), json!({"Tags": tags}));
        let night = previews(&fixture, 1).await;
        assert_eq!((night.result(), night.entry("Shop")["problem"].clone()), expected);
        assert_eq!(night.output["warnings"].to_string().contains("a failed or cancelled first deployment"), expected.1.is_null());
        assert!(night.teardowns.is_empty());
    }
}
