//! A `BucketDeployment` does not empty a folder that another stack deploys into.

use ebb_engine::plan::EffectKind;
use ebb_engine::{Status, plan};
use ebb_model::{Code, Run};
use serde_json::{Value, json};

use super::bound::{World, dry_run};
use super::scene::{deleted, deploy, fail_after_creating, fail_to_deploy, row, run_of, state, tear_down};
use crate::testing::Fixture;

/// The resources of a stack that deploys into this folder of the bucket `site`.
pub(super) fn deploying(folder: &str) -> Value {
    let mut properties = json!({
        "ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:handler",
        "DestinationBucketName": "site",
        "RetainOnDelete": false,
    });
    if !folder.is_empty() {
        properties["DestinationBucketKeyPrefix"] = folder.into();
    }
    json!({"Files": row("Custom::CDKBucketDeployment", "deployment", properties, &[])})
}

#[tokio::test(start_paused = true)]
async fn a_folder_is_emptied_unless_another_stack_fills_it_and_the_plan_says_which() {
    let changed = |property: &str, value: Value| {
        let mut resources = deploying("assets/");
        resources["Files"]["properties"][property] = value;
        resources
    };
    for (own, other, stays) in [
        ("assets/", deploying("assets/"), true),
        ("assets/", deploying("assets"), true),
        ("assets", deploying("assets/pr-1/img"), true),
        ("", deploying("pr-1"), true),
        ("/", deploying(""), true),
        ("assets/", deploying("***"), true),
        ("assets/", changed("RetainOnDelete", json!(true)), true),
        ("assets/", changed("DestinationBucketName", json!("other")), false),
        ("assets/", changed("DestinationBucketName", json!("***")), true),
        ("pr-1", changed("DestinationBucketName", json!("***")), false),
        ("pr-1", deploying("pr-10"), false),
        ("pr-1", deploying(""), false),
    ] {
        let fixture = Fixture::new();
        deploy(&fixture, "S", deploying(own));
        deploy(&fixture, "Other", other.clone());
        let groups = plan::effects_in_record(&dry_run(&fixture, json!({}), World::default()).await);
        let (kind, words) = match stays {
            true => (EffectKind::Retained, "its files stay, because Files of Other"),
            false => (EffectKind::Emptied, "deletes every file"),
        };
        assert_eq!(Vec::from_iter(groups.iter().map(|group| group.kind)), [kind], "{own} {other}");
        assert!(groups[0].resources[0].why.as_ref().unwrap().contains(words), "{groups:?}");
        let record = tear_down(&fixture, run_of("S"), &[]).await;
        assert_eq!(record.resources["S/Files"].status, if stays { Status::Retained } else { Status::Deleted }, "{own} {other}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_namesake_under_another_prefix_fills_the_folder_and_is_no_twin() {
    let fixture = Fixture::new();
    deploy(&fixture, "S", deploying("assets"));
    fixture.put("team/S/us-east-1/state.json", &state(deploying("assets")));
    let record = tear_down(&fixture, run_of("S"), &[]).await;
    assert!(record.run_error.is_none() && record.resources["S/Files"].has_reason(Code::Shared));
}

#[tokio::test(start_paused = true)]
async fn a_damaged_state_may_fill_the_folder() {
    for (folder, retained, status) in
        [("assets/img", None, Status::Blocked), ("assets/img", Some("Files"), Status::Retained), ("other", None, Status::Deleted)]
    {
        let fixture = Fixture::new();
        deploy(&fixture, "S", deploying("assets"));
        fixture.put("cdkd/Other/us-east-1/state.json", state(deploying(folder)).trim_end_matches('}'));
        let retain_resources = Vec::from_iter(retained.map(str::to_owned));
        let record = tear_down(&fixture, Run { retain_resources, ..run_of("S") }, &[]).await;
        assert_eq!(record.resources["S/Files"].status, status, "{folder} {retained:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_last_stack_empties_the_folder() {
    let fixture = Fixture::new();
    deploy(&fixture, "First", deploying("assets"));
    deploy(&fixture, "Last", deploying("assets"));
    assert!(deleted(&tear_down(&fixture, run_of("First"), &[]).await).is_empty());
    assert_eq!(deleted(&tear_down(&fixture, run_of("Last"), &[]).await), ["Files"]);
}

#[tokio::test(start_paused = true)]
async fn a_hidden_bucket_name_does_not_block_a_stack_that_deletes_its_own_bucket() {
    let fixture = Fixture::new();
    let mut own = deploying("");
    own["Bucket"] = row("AWS::S3::Bucket", "site", json!({}), &[]);
    deploy(&fixture, "S", own);
    let mut other = deploying("");
    other["Files"]["properties"]["DestinationBucketName"] = "***".into();
    deploy(&fixture, "Other", other);
    assert_eq!(deleted(&tear_down(&fixture, run_of("S"), &[]).await), ["Bucket", "Files"]);
}

#[tokio::test(start_paused = true)]
async fn a_deployment_that_only_a_journal_records_fills_its_folder() {
    for (folder, status) in [("assets/img", Status::Retained), ("other", Status::Deleted)] {
        let fixture = Fixture::new();
        deploy(&fixture, "S", deploying("assets"));
        let properties = deploying(folder)["Files"]["properties"].clone();
        fail_to_deploy(&fixture, "cdkd/Other", "Custom::CDKBucketDeployment", "failed", properties.clone());
        assert_eq!(tear_down(&fixture, run_of("S"), &[]).await.resources["S/Files"].status, status, "{folder}");

        deploy(&fixture, "S", deploying("assets"));
        fail_after_creating(&fixture, "Other", "Custom::CDKBucketDeployment", "finished", properties);
        assert_eq!(tear_down(&fixture, run_of("S"), &[]).await.resources["S/Files"].status, status, "{folder}");
    }
}
