//! A saving counts until the delete begins.

use std::time::Duration;

use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::stored::mark::Holder;
use ebb_engine::{Node, TaskOutcome};
use ebb_model::{Code, Layout, Progress, Run, StateDoc, run_id};
use ebb_store::marks;
use serde_json::json;

use super::bench::{fixture, row};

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
