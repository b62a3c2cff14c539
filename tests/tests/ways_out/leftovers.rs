//! What a run for leftovers says.

use ebb_core::RunResult;
use serde_json::{Value, json};

use crate::app::{App, KEY, row};

/// An installation in which `S` is deleted, and has retained these resources.
async fn having_left(mut resources: Value) -> App {
    for resource in resources.as_object_mut().unwrap().values_mut() {
        resource["deletionPolicy"] = "Retain".into();
    }
    let app = App::with(resources).configured(&[("EBB_ALLOW_DELETE_RETAINED", "*")]);
    assert_eq!(app.tear_down(json!({})).await.result, RunResult::Deleted);
    app
}

#[tokio::test(start_paused = true)]
async fn a_leftover_key_waits_30_days() {
    let app = having_left(json!({"Key": row("AWS::KMS::Key", json!({"physicalId": KEY}))})).await;
    let plan = app.tear_down(json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true, "dryRun": true})).await;
    assert_eq!(plan.effects[0].what, "AWS deletes these keys after 30 days. Then nothing decrypts their data");
}
