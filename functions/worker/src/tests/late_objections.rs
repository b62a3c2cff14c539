//! A saving, a keep, a label and a reopening count until the delete of each store begins.

use std::time::Duration;

use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::previews::records;
use ebb_engine::stored::mark::Holder;
use ebb_engine::{Node, TaskOutcome};
use ebb_model::cdkd::state::bare_row;
use ebb_model::provider::progress::Protection;
use ebb_model::request::ForPullRequest;
use ebb_model::{Code, Layout, Progress, Run, StateDoc, run_id};
use ebb_store::marks;
use serde_json::json;

use super::bench::{Fixture, T, fixture, row};

const BUCKET: &str = "AWS::S3::Bucket";

#[tokio::test(start_paused = true)]
async fn a_bucket_that_is_saved_during_the_run_is_neither_emptied_nor_deleted() {
    let token = "arn:aws:lambda:us-west-2:123456789012:function:empty";
    let emptier = row("Custom::S3AutoDeleteObjects", "handler", json!({"ServiceToken": token, "BucketName": "uploads"}));
    for resource in [row(BUCKET, "uploads", json!({})), emptier] {
        // The plan has judged an earlier saving, for example as that of an older bucket.
        for (saved, is_later, is_stopped) in [("uploads", true, true), ("uploads", false, false), ("other", true, false)] {
            let mut fixture = fixture();
            let (run, id) = (fixture.request.run.clone(), fixture.request.task.id.clone());
            let (stack, logical_id) = id.split_once('/').unwrap();
            fixture.request.task.resource_type = resource["resourceType"].as_str().unwrap().to_owned();
            fixture.state(stack, json!({logical_id: resource}));
            fixture.will_return(Ok(Progress::DELETED));

            let at = if is_later { run.timestamp + Duration::from_millis(1) } else { run.timestamp - Duration::from_millis(1) };
            let state = json!({"version": 9, "resources": {"Uploads": row(BUCKET, saved, json!({}))}}).to_string();
            let state = StateDoc::parse(state.as_bytes(), Layout::Regional).unwrap();
            let (saving, node) = (Run { run_id: run_id("saving", at), ..run }, Node::new(stack, state.row("Uploads").unwrap()));
            let (path, holder) = (MarkPaths::in_run(&saving).resource(&node), Holder::request(&saving, &node));
            marks::add(&fixture.store.memory, &*fixture.deps.services.clock, &path, &[holder]).await.unwrap();

            let result = fixture.delete().await;
            let expected = match is_stopped {
                true => (TaskOutcome::Failed, Some(Code::RetainedByRequest.into()), 0),
                false => (TaskOutcome::Deleted, None, 1),
            };
            assert_eq!((result.outcome, result.reason, fixture.call_count()), expected, "{resource}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_user_of_a_pool_that_is_saved_during_the_run_stays() {
    for (saved, is_stopped) in [("us-west-2_Shop", true), ("us-west-2_Other", false)] {
        let mut fixture = fixture();
        let user =
            row("AWS::Cognito::UserPoolUser", "us-west-2_Shop|ana", json!({"UserPoolId": "us-west-2_Shop", "Username": "ana"}));
        fixture.request.task.resource_type = "AWS::Cognito::UserPoolUser".to_owned();
        fixture.state("Orders", json!({"Queue": user}));
        fixture.will_return(Ok(Progress::DELETED));
        let run = fixture.request.run.clone();
        let saving = Run { run_id: run_id("saving", run.timestamp + Duration::from_secs(1)), ..run };
        let pool = Node::new("Orders", bare_row("Users", "AWS::Cognito::UserPool", saved));
        let (path, holder) = (MarkPaths::in_run(&saving).resource(&pool), Holder::request(&saving, &pool));
        marks::add(&fixture.store.memory, &*fixture.deps.services.clock, &path, &[holder]).await.unwrap();
        assert_eq!(fixture.delete().await.reason, is_stopped.then(|| Code::RetainedByRequest.into()));
    }
}

/// The delete of a resource in the preview of pull request 42, which also has the stack `Web`. `record` changes its record.
fn in_preview(resource_type: &str, record: &serde_json::Value) -> Fixture {
    let mut fixture = fixture();
    fixture.request.task.resource_type = resource_type.to_owned();
    fixture.request.run.options.pull_request = Some(ForPullRequest { repository: 7, number: 42, removes_any_protection: false });
    fixture.state("Orders", json!({"Queue": row(resource_type, "uploads", json!({}))}));
    fixture.will_return(Ok(Progress::DELETED));
    let stacks = ["Orders", "Web"].map(|stack| json!({"stack": stack, "region": "us-west-2"}));
    let mut closed = json!({"scope": "s", "number": 42, "stacks": stacks, "state": {"is": "merged", "at": T}, "isLabelled": false, "seenAt": T});
    closed.as_object_mut().unwrap().extend(record.as_object().unwrap().clone());
    let all = json!({"version": 1, "repository": {"id": 7, "name": "acme/shop"}, "nights": {}, "previews": [closed]});
    fixture.store.memory.raw_put(&records::key("cdkd", 7), all.to_string());
    fixture
}

fn keep(fixture: &Fixture, stack: &str) {
    let kept = json!({"version": 1, "until": T + Duration::from_hours(1), "who": "ana", "why": "demo", "at": T});
    fixture.store.memory.raw_put(&fixture.request.run.key().sibling(stack).kept(), kept.to_string());
}

#[tokio::test(start_paused = true)]
async fn a_keep_a_label_and_a_reopening_stop_the_delete_of_data_and_of_nothing_else() {
    for (record, kept, is_objection) in [
        (json!({}), "Other", false),
        (json!({}), "Orders", true),
        (json!({}), "Web", true),
        (json!({"isLabelled": true}), "Other", true),
        (json!({"state": {"is": "open"}}), "Other", true),
    ] {
        for resource_type in [BUCKET, "AWS::SQS::Queue"] {
            let fixture = in_preview(resource_type, &record);
            keep(&fixture, kept);
            let result = fixture.delete().await;
            let expected = if is_objection && resource_type == BUCKET { (Some(Code::Objected.into()), 0) } else { (None, 1) };
            assert_eq!((result.reason, fixture.call_count()), expected, "{record} {kept} {resource_type}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_objection_counts_until_aws_has_the_delete_and_the_protection_comes_back() {
    let mut unprotected = in_preview("AWS::DynamoDB::Table", &json!({"isLabelled": true}));
    unprotected.request.task.callback_context.protection = Some(Protection::Removed { at: T, was: "on".to_owned() });
    let result = unprotected.delete().await;
    assert_eq!((result.outcome, result.callback_context.unwrap().protection), (TaskOutcome::Failed, Some(Protection::Restored)));

    let mut requested = in_preview("AWS::DynamoDB::Table", &json!({"isLabelled": true}));
    requested.request.task.callback_context.requested_at = Some(T);
    assert_eq!(requested.delete().await.outcome, TaskOutcome::Deleted);
}
