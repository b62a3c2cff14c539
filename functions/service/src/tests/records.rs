//! Tests that a teardown loses no record, and that the next run knows what this one knew.

use ebb_model::Bucket;
use serde_json::{Value, json};

use super::scene::{TABLE, deleted, deploy, row, run_of, state, tear_down};
use crate::testing::{Fixture, edit};

fn journal_with(logical_id: &str) -> String {
    let create = json!({"logicalId": logical_id, "changeType": "CREATE", "resourceType": TABLE, "physicalId": "first", "physicalIdRecoveredFromError": true});
    json!({"journalVersion": 1, "segments": [{"failedOperations": [create]}]}).to_string()
}

fn with_stuck_queue() -> Value {
    json!({"Orders": row(TABLE, "orders", json!({}), &[]), "Stuck": row("AWS::SQS::Queue", "q", json!({}), &[])})
}

#[tokio::test(start_paused = true)]
async fn a_journal_that_cannot_be_read_is_moved_aside_and_keeps_its_versions() {
    for (body, is_unread) in [("{", true), (r#"{"journalVersion": 3, "segments": []}"#, true), (r#"{"segments": []}"#, false)] {
        let (fixture, key) = (Fixture::new(), run_of("S").key());
        deploy(&fixture, "S", json!({}));
        fixture.put(&key.rollback_journal(), body);
        tear_down(&fixture, run_of("S"), &[]).await;
        ebb_store::cdkd::state_file::delete_journal(&*fixture.bucket, &*fixture.deps.services.clock, &key).await;
        let versions = fixture.bucket.versions(&key.rollback_journal()).await.unwrap();
        assert_eq!(fixture.object(&key.rollback_journal()), None);
        assert_eq!(versions.iter().any(|version| !version.latest), is_unread, "{body}");
        assert_eq!(fixture.everything().iter().any(|(_, found)| found == body), is_unread, "{body}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_create_that_may_be_someone_elses_stays_in_later_runs() {
    for (logical_id, expected) in [("Orders", 1), ("Other", 2)] {
        let fixture = Fixture::new();
        deploy(&fixture, "S", with_stuck_queue());
        fixture.put(&run_of("S").key().rollback_journal(), &journal_with(logical_id));
        assert_eq!(deleted(&tear_down(&fixture, run_of("S"), &[]).await).len(), expected);
        assert_eq!(deleted(&tear_down(&fixture, run_of("S"), &[]).await), [""; 0]);
    }
}

#[tokio::test(start_paused = true)]
async fn an_old_copy_that_may_be_someone_elses_stays_in_later_runs() {
    let fixture = Fixture::new();
    let old = json!([{"logicalId": "Old", "state": row("AWS::Kinesis::Stream", "orders", json!({}), &[])}]);
    fixture.put(&run_of("S").key().state(), &edit(&state(with_stuck_queue()), |state| state["supersededResources"] = old));
    assert_eq!(deleted(&tear_down(&fixture, run_of("S"), &[]).await), ["Orders"]);
    let again = tear_down(&fixture, run_of("S"), &[]).await;
    assert!(deleted(&again).is_empty() && again.warnings[0].text.starts_with("Ebb does not delete"), "{:?}", again.warnings);
}

#[tokio::test(start_paused = true)]
async fn a_bucket_that_stays_for_a_neighbour_can_be_adopted() {
    let fixture = Fixture::new();
    let bucket = |name: &str| row("AWS::S3::Bucket", name, json!({}), &[]);
    deploy(&fixture, "S", json!({"Photos": bucket("s-photos-1a2b3c4d5e"), "Other": bucket("s-other-1a2b3c4d5e")}));
    deploy(
        &fixture,
        "App",
        json!({"Link": row("AWS::SSM::Parameter", "l", json!({"Value": "s3://s-photos-1a2b3c4d5e/a"}), &[])}),
    );
    tear_down(&fixture, run_of("S"), &[]).await;
    let file = fixture.object(&run_of("S").key().retained()).unwrap();
    assert!(file.contains("s-photos") && !file.contains("s-other"), "{file}");
}
