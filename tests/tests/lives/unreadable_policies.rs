//! A `DeletionPolicy` that Ebb cannot read may be `Retain`, so every rule takes it for that.

use ebb_tests::sim::lives::Story;
use ebb_tests::sim::lives::parts::{bucket, emptier, function, key, table};
use serde_json::json;

use crate::data;

#[test]
fn a_bucket_with_such_a_policy_stays_with_its_objects_and_its_key() {
    for policy in [json!({"Fn::If": ["IsProd", "Retain", "Delete"]}), json!("retain"), json!("Delete")] {
        let (key, handler) = (key("Key"), function("Handler"));
        let uploads = bucket("Uploads").encrypted(&key);
        let emptier = emptier(&uploads, &handler);
        let mut story = Story::default();
        story.deploy("Preview1", &[&key, &handler, &uploads, &emptier, &table("Control")]);
        let mut state = story.state("Preview1");
        state["resources"][&uploads.logical_id]["deletionPolicy"] = policy.clone();
        story.deploy_state(&state);
        story.tear_down("Preview1", data());
        story.check(!story.has_state("Preview1"), "the stack ends");
        story.is_gone(&[&table("Control")]);
        if policy == "Delete" {
            story.is_gone(&[&uploads, &emptier, &key]);
        } else {
            story.stays(&[&uploads, &emptier, &key]);
            story.check(story.lists("Preview1", &uploads), "the bucket is listed");
        }
    }
}
