//! How Ebb reads answers, and the result for the resource.

use ebb_model::{CallbackContext, Code, Progress};
use serde_json::json;

use super::bench::{GET, INVOKE, in_progress, ready, returns, skipped, with_function};
use crate::testing::Script;

const SECRET: &str = "hunter2";

/// An object with `PhysicalResourceId` or `Data` and without `Status` means success.
#[tokio::test]
async fn a_payload_can_contain_the_answer() {
    for payload in [r#"{"Status":"SUCCESS"}"#, r#"{"PhysicalResourceId":"another"}"#, r#"{"Data":{"Secret":"hunter2"}}"#] {
        let script = returns(payload);
        assert_eq!(with_function().delete(&script).await, Ok(Progress::DELETED), "{payload}");
        script.assert_done();
    }
}

/// The handler wrote to the response URL before it returned.
#[tokio::test]
async fn an_answer_in_the_response_object_counts_at_once() {
    let success = json!({ "Status": "SUCCESS", "Data": { "Secret": SECRET } }).to_string();
    for payload in ["null", "", "\"done\"", r#"{"Status":"SUCCESS"}"#] {
        let mut custom = with_function();
        *custom.bucket.rules.answer_after.lock().unwrap() = Some(success.clone());
        assert_eq!(custom.delete(&returns(payload)).await, Ok(Progress::DELETED), "{payload}");
        assert_eq!(custom.bucket.memory.snapshot()[&custom.key(0)], success, "Ebb does not overwrite the handler's answer");
    }
}

/// CloudFormation reads nothing else.
#[tokio::test]
async fn the_response_object_counts_more_than_the_payload() {
    let mut custom = with_function();
    *custom.bucket.rules.answer_after.lock().unwrap() = Some(json!({ "Status": "FAILED" }).to_string());
    let answer = custom.delete(&returns(r#"{"PhysicalResourceId":"thing-1"}"#)).await;
    assert_eq!(skipped(answer).0, Code::HandlerFailed);

    let mut custom = with_function();
    *custom.bucket.rules.answer_after.lock().unwrap() = Some(json!({ "Status": "SUCCESS" }).to_string());
    let script = ready().with_headers(INVOKE, 200, r#"{"errorMessage":"x"}"#, &[("x-amz-function-error", "Unhandled")]);
    assert_eq!(custom.delete(&script).await, Ok(Progress::DELETED));
}

/// Ebb skips the resource with a fixed message that contains no text of the handler.
#[tokio::test]
async fn a_failed_handler_skips_the_resource() {
    let expected = (
        Code::HandlerFailed,
        "Delete handler reported FAILED — resource unproven. Its log group is /aws/lambda/handler".to_owned(),
    );
    let mut by_payload = with_function();
    let payload = json!({ "Status": "FAILED", "Reason": SECRET }).to_string();
    assert_eq!(skipped(by_payload.delete(&returns(&payload)).await), expected);

    let mut by_object = with_function();
    in_progress(by_object.delete(&returns("null")).await);
    by_object.answer(0, &json!({ "Status": "FAILED", "Reason": SECRET }));
    assert_eq!(skipped(by_object.poll().await), expected);
}

#[tokio::test]
async fn a_failure_names_the_log_group_that_the_function_is_configured_with() {
    let mut custom = with_function();
    let function = json!({"Configuration": {"State": "Active", "LoggingConfig": {"LogGroup": "Shop-SeedLogs-1"}}});
    in_progress(custom.delete(&Script::new().json(GET, 200, function).on(INVOKE, 200, "null")).await);
    in_progress(custom.poll().await);
    custom.answer(0, &json!({ "Status": "FAILED" }));
    assert!(skipped(custom.poll().await).1.ends_with("Its log group is Shop-SeedLogs-1"));
}

#[tokio::test]
async fn resource_timeout_lengthens_the_wait_for_an_answer() {
    let mut custom = with_function();
    custom.bench.run.options.resource_timeout = serde_json::from_value(json!("2h")).unwrap();
    in_progress(custom.delete(&returns("null")).await);
    custom.bench.clock.advance(std::time::Duration::from_secs(7199));
    in_progress(custom.poll().await);
    custom.bench.clock.advance(std::time::Duration::from_secs(1));
    assert_eq!(skipped(custom.poll().await).0, Code::HandlerDidNotComplete);
}

/// After an empty payload, Ebb polls the response object for an hour, at most every 30 seconds.
#[tokio::test]
async fn an_asynchronous_handler_may_take_an_hour() {
    let mut custom = with_function();
    let mut waits = Vec::new();
    let mut answer = custom.delete(&returns("null")).await;
    let mut passed = 0;
    while let Ok(Progress::InProgress { callback_delay, .. }) = answer {
        waits.push(callback_delay.as_millis());
        passed += callback_delay.as_millis();
        custom.bench.clock.advance(callback_delay);
        answer = custom.poll().await;
    }
    assert_eq!(waits[..6], [2000, 3000, 4500, 6750, 10125, 15187]);
    assert!(waits[8..].iter().all(|&wait| wait <= 30_000));
    assert_eq!(passed, 3_600_000, "the last poll is when the URL expires");
    assert_eq!(
        skipped(answer),
        (
            Code::HandlerDidNotComplete,
            "Delete request to the handler did not complete — resource unproven. Its log group is /aws/lambda/handler".into()
        )
    );
}

#[tokio::test]
async fn an_answer_at_the_time_limit_counts() {
    let mut custom = with_function();
    in_progress(custom.delete(&returns("null")).await);
    custom.bench.pass(3600);
    custom.answer(0, &json!({ "Status": "SUCCESS" }));
    assert_eq!(custom.poll().await, Ok(Progress::DELETED));
}

/// After any other object, Ebb polls the response object every 2 seconds.
#[tokio::test]
async fn after_another_payload_the_handler_has_thirty_seconds() {
    let mut custom = with_function();
    assert_eq!(in_progress(custom.delete(&returns(r#"{"started":true}"#)).await).as_secs(), 2);
    custom.bench.pass(28);
    assert_eq!(in_progress(custom.poll().await).as_secs(), 2);
    custom.bench.pass(2);
    assert_eq!(skipped(custom.poll().await).0, Code::HandlerDidNotComplete);
}

#[tokio::test]
async fn a_response_object_without_a_known_status_is_not_an_answer() {
    let mut custom = with_function();
    in_progress(custom.delete(&returns("null")).await);
    for body in ["", "  ", "<html>", "{}", r#"{"Status":"DONE"}"#] {
        custom.bucket.memory.raw_put(&custom.key(0), body);
        in_progress(custom.poll().await);
    }
}

/// https://github.com/aws/aws-cdk/issues/35931
#[tokio::test]
async fn a_handler_whose_function_is_waking_is_called_again() {
    let failed =
        r#"{"Status":"FAILED","Reason":"ERROR: Lambda is initializing your function. It will be ready to invoke shortly."}"#;
    let mut custom = with_function();
    for wait in [30, 240] {
        assert_eq!(in_progress(custom.delete(&returns(failed)).await).as_secs(), wait);
    }
    assert_eq!(custom.delete(&returns(r#"{"Status":"SUCCESS"}"#)).await, Ok(Progress::DELETED));
}

/// Each retry has a new request id and a new response object.
#[tokio::test]
async fn missing_permissions_are_retried_twice() {
    let failed = r#"{"Status":"FAILED","Reason":"User is not authorized to perform s3:DeleteObject"}"#;
    let mut custom = with_function();
    let mut bodies = Vec::new();
    for wait in [10, 20] {
        let script = returns(failed);
        let answer = custom.delete(&script).await;
        assert!(
            custom.bench.callback_context.error.as_ref().is_some_and(|error| error.reason == Code::HandlerFailed),
            "not sooner"
        );
        assert_eq!(in_progress(answer).as_secs(), wait);
        bodies.extend(script.seen().pop());
    }
    let script = returns(failed);
    assert_eq!(skipped(custom.delete(&script).await).0, Code::HandlerFailed);
    bodies.extend(script.seen().pop());
    for (delivery, body) in bodies.iter().enumerate() {
        let key = custom.key(u32::try_from(delivery).unwrap());
        assert!(body.contains(&key), "{body}");
        assert!(custom.bucket.memory.snapshot().contains_key(&key), "the finalizer deletes the object");
    }
    // A repeated first call finds the first answer.
    custom.bench.callback_context = CallbackContext::default();
    assert_eq!(in_progress(custom.poll().await).as_secs(), 10);
}

#[tokio::test]
async fn the_callback_context_stays_small() {
    let mut custom = with_function();
    in_progress(custom.delete(&returns("{}")).await);
    let callback_context = json!(custom.bench.callback_context).to_string();
    assert!(callback_context.len() < 200 && !callback_context.contains("http"), "{callback_context}");
}
