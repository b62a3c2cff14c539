//! What a run for leftovers says.

use ebb_model::{Instant, RunResult};
use serde_json::{Value, json};

use crate::app::{App, KEY, TABLE, row};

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

#[tokio::test(start_paused = true)]
async fn dismissed_leftovers_are_nothing_to_do_and_no_list_is_an_error() {
    let app = having_left(json!({"Orders": row(TABLE, json!({}))})).await;
    let key = ebb_model::StackKey::new("cdkd", "S", "us-east-1");
    let clock = ebb_testing::VirtualClock::starting_at(Instant::from_millis(1_765_000_100_000));
    ebb_store::leftovers::dismiss(&app.bucket, &clock, &key, |_| true).await.unwrap();
    assert_eq!(app.tear_down(json!({"onlyLeftovers": true})).await.result, RunResult::NothingToDo);
    let all =
        |field: &str, value: Value| json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true, field: value});
    let plan = app.tear_down(all("dryRun", json!(true))).await.run_id;
    assert_eq!(app.tear_down(all("plan", json!(plan))).await.exit_code, 0);
    assert_eq!(app.existing(), ["Orders"]);
    app.bucket.raw_delete(&key.leftovers());
    assert_eq!(app.tear_down(json!({"onlyLeftovers": true})).await.result, RunResult::StackNotFound);
}

#[tokio::test(start_paused = true)]
async fn no_option_is_advised_for_a_leftover_that_stays_for_a_second_reason() {
    let arn = format!("arn:aws:dynamodb:us-east-1:{}:table/shop-orders", ebb_testing::ACCOUNT);
    for (cause, expected) in [("none", "1 can be deleted only with deleteRetained"), ("use", "Api"), ("guardrail", "DenyTypes")] {
        let mut app =
            having_left(json!({"Orders": row(TABLE, json!({"physicalId": "shop-orders", "attributes": {"Arn": arn}}))})).await;
        match cause {
            "use" => app.deploy("Api", json!({"Link": row("AWS::SSM::Parameter", json!({"properties": {"Value": arn}}))})),
            "guardrail" => app = app.configured(&[("EBB_ALLOW_DELETE_RETAINED", "*"), ("EBB_DENY_TYPES", TABLE)]),
            _ => {}
        }
        let message = app.tear_down(json!({"onlyLeftovers": true})).await.message;
        assert!(message.contains(expected) && message.contains("deleteRetained") == (cause == "none"), "{message}");
    }
}
