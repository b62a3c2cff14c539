//! Handlers that take longer than Ebb listens for their return value.

use ebb_model::{Code, Progress};
use serde_json::{Value, json};

use super::bench::{Custom, FUNCTION, GET, INVOKE, custom, in_progress, skipped, with_function};
use crate::testing::Script;

fn function(configuration: Value) -> Script {
    Script::new().json(GET, 200, json!({ "Configuration": configuration }))
}

/// The seconds until Ebb stops polling, and its message.
async fn polls(mut custom: Custom, script: Script) -> (u64, String) {
    let (mut answer, mut seconds) = (custom.delete(&script).await, 0.0);
    while let Ok(Progress::InProgress { callback_delay, .. }) = answer {
        custom.bench.clock.advance(callback_delay);
        seconds += callback_delay.as_secs_f64();
        answer = custom.poll().await;
    }
    let (code, message) = skipped(answer);
    assert_eq!(code, Code::HandlerDidNotComplete);
    (seconds.round() as u64, message)
}

#[tokio::test(start_paused = true)]
async fn polling_ends_soon_after_the_timeout_of_the_function() {
    let (seconds, message) = polls(with_function(), function(json!({ "Timeout": 120 })).lost(INVOKE)).await;
    assert_eq!(seconds, 150);
    assert!(message.contains("retainResources"), "{message}");
}

#[tokio::test(start_paused = true)]
async fn an_answer_before_the_timeout_of_the_function_counts() {
    let mut custom = with_function();
    in_progress(custom.delete(&function(json!({ "Timeout": 120 })).lost(INVOKE)).await);
    custom.bench.pass(119);
    in_progress(custom.poll().await);
    custom.answer(0, &json!({ "Status": "SUCCESS" }));
    assert_eq!(custom.poll().await, Ok(Progress::DELETED));
}

#[tokio::test(start_paused = true)]
async fn polling_goes_on_if_something_else_may_answer() {
    let waiter = json!({ "Timeout": 120, "Environment": { "Variables": { "WAITER_STATE_MACHINE_ARN": "arn" } } });
    let unreadable = json!({ "Timeout": 120, "Environment": { "Error": { "ErrorCode": "KMSAccessDeniedException" } } });
    let returned_nothing = function(json!({ "Timeout": 120 })).on(INVOKE, 200, "null");
    for script in [function(waiter).lost(INVOKE), function(unreadable).lost(INVOKE), returned_nothing] {
        assert_eq!(polls(with_function(), script).await.0, 3600);
    }
    let patient = custom(json!({ "ServiceToken": FUNCTION, "ServiceTimeout": "900" }));
    assert_eq!(polls(patient, function(json!({ "Timeout": 120 })).lost(INVOKE)).await.0, 930);
}

#[tokio::test]
async fn the_message_for_a_masked_property_names_the_way_out() {
    let mut custom = custom(json!({ "ServiceToken": FUNCTION, "Password": "{{resolve:ssm:password}}" }));
    let (code, message) = skipped(custom.poll().await);
    assert!(code == Code::MaskedAddress && message.contains("retainResources"), "{message}");
}

#[tokio::test(start_paused = true)]
async fn service_timeout_bounds_every_wait_for_an_answer() {
    let impatient = || custom(json!({ "ServiceToken": FUNCTION, "ServiceTimeout": 10 }));
    let returns_nothing = || function(json!({ "Timeout": 900 })).on(INVOKE, 200, "null");
    let waiter = json!({ "Timeout": 120, "Environment": { "Variables": { "WAITER_STATE_MACHINE_ARN": "arn" } } });
    for script in [returns_nothing(), function(json!({ "Timeout": 900 })).lost(INVOKE), function(waiter).lost(INVOKE)] {
        let (seconds, message) = polls(impatient(), script).await;
        assert!(seconds == 40 && message.contains("ServiceTimeout"), "{seconds}: {message}");
    }
    let mut longer = impatient();
    longer.bench.run.options = serde_json::from_value(json!({"resourceTimeout": ["5m"]})).unwrap();
    assert_eq!(polls(longer, returns_nothing()).await.0, 300);
}
