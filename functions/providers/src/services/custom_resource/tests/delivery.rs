//! Ebb invokes the handler only once: a call that finds a mark polls, and the mark of a handler that was not invoked is
//! deleted.

use std::sync::atomic::Ordering;

use ebb_model::{BucketErrorKind, CallbackContext, Code, ErrorKind, Progress, Put};
use serde_json::json;

use super::super::send::{self, Sent};
use super::bench::{FUNCTION, GET, INVOKE, custom, in_progress, ready, returns, skipped, with_function};
use crate::testing::Script;

const SUCCESS: &str = r#"{"Status":"SUCCESS"}"#;

/// The repeated call has no callback context of the first one.
#[tokio::test]
async fn a_repeated_call_only_polls() {
    let mut custom = with_function();
    in_progress(custom.delete(&returns("null")).await);
    custom.bench.callback_context = CallbackContext::default();
    assert_eq!(in_progress(custom.poll().await).as_secs(), 2);
    custom.answer(0, &json!({ "Status": "SUCCESS" }));
    for _ in 0..2 {
        custom.bench.callback_context = CallbackContext::default();
        assert_eq!(custom.poll().await, Ok(Progress::DELETED), "every repeated call finds the same answer");
    }
}

#[tokio::test]
async fn a_repeated_call_finds_the_answer_from_the_payload() {
    let failed = r#"{"Status":"FAILED","Reason":"bucket not empty"}"#;
    let mut custom = with_function();
    assert_eq!(custom.delete(&returns(SUCCESS)).await, Ok(Progress::DELETED));
    assert_eq!(custom.poll().await, Ok(Progress::DELETED));

    let mut custom = with_function();
    let first = skipped(custom.delete(&returns(failed)).await);
    assert_eq!(skipped(custom.poll().await), first);
    let stored: Vec<_> = custom.bucket.memory.snapshot().into_values().collect();
    assert!(stored.iter().all(|body| body.is_empty()), "the handler's reason is not stored");

    let mut custom = with_function();
    let script = ready().with_headers(INVOKE, 200, r#"{"errorMessage":"x"}"#, &[("x-amz-function-error", "Unhandled")]);
    let first = skipped(custom.delete(&script).await);
    assert_eq!(first.0, Code::HandlerDidNotComplete);
    assert_eq!(skipped(custom.poll().await), first);
}

/// If the mark is from this call, Ebb invokes the handler; if it is from another call, Ebb only polls.
#[tokio::test]
async fn a_mark_is_recognized_after_a_lost_reply() {
    let mut custom = with_function();
    custom.bucket.rules.lose_put_reply.store(true, Ordering::SeqCst);
    let script = returns(SUCCESS);
    assert_eq!(custom.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn the_mark_of_another_call_is_only_polled() {
    let mut custom = with_function();
    *custom.bucket.rules.put_first.lock().unwrap() = Some(Put::json(""));
    let script = ready();
    assert_eq!(in_progress(custom.delete(&script).await).as_secs(), 2);
    script.assert_done();
    assert!(custom.bench.callback_context.provider.as_ref().unwrap()["delivered"].is_u64());
    custom.answer(0, &json!({ "Status": "SUCCESS" }));
    assert_eq!(custom.poll().await, Ok(Progress::DELETED));
}

/// The other call has deleted its mark again, because it did not invoke the handler.
#[tokio::test]
async fn a_deleted_mark_allows_a_new_invocation() {
    let mut custom = with_function();
    *custom.bucket.rules.fail_put.lock().unwrap() = Some(BucketErrorKind::Precondition);
    assert_eq!(in_progress(custom.delete(&ready()).await).as_secs(), 2);
    assert!(custom.bench.callback_context.provider.as_ref().unwrap().get("delivered").is_none());
    assert_eq!(custom.delete(&returns(SUCCESS)).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn without_a_mark_the_handler_is_not_invoked() {
    for (failure, kind) in [(BucketErrorKind::Denied, ErrorKind::Denied), (BucketErrorKind::Other, ErrorKind::Fatal)] {
        let mut custom = with_function();
        *custom.bucket.rules.fail_put.lock().unwrap() = Some(failure);
        assert_eq!(custom.delete(&ready()).await.unwrap_err().kind, kind);
    }
    for kind in [BucketErrorKind::Unknown, BucketErrorKind::Conflict, BucketErrorKind::Unavailable] {
        let mut custom = with_function();
        *custom.bucket.rules.fail_put.lock().unwrap() = Some(kind);
        in_progress(custom.delete(&ready()).await);
        assert_eq!(custom.delete(&returns(SUCCESS)).await, Ok(Progress::DELETED), "{kind:?}");
    }
}

/// The handler was invoked, so Ebb never invokes it again.
#[tokio::test]
async fn a_deleted_response_object_is_polled_until_the_time_limit() {
    let mut custom = with_function();
    in_progress(custom.delete(&returns("null")).await);
    custom.bucket.memory.raw_delete(&custom.key(0));
    in_progress(custom.poll().await);
    custom.bucket.rules.deny_get.store(true, Ordering::SeqCst);
    in_progress(custom.poll().await);
    custom.bench.pass(3600);
    assert_eq!(skipped(custom.poll().await).0, Code::HandlerDidNotComplete);
}

#[tokio::test]
async fn an_unreadable_bucket_is_an_error_before_the_invocation() {
    let mut custom = with_function();
    custom.bucket.rules.deny_get.store(true, Ordering::SeqCst);
    assert_eq!(custom.poll().await.unwrap_err().kind, ErrorKind::Denied);
}

/// After 45 seconds without an answer, or after an unclear error, Ebb treats the handler as invoked.
#[tokio::test(start_paused = true)]
async fn an_invocation_without_an_answer_is_not_repeated() {
    let broken = || ready().with_headers(INVOKE, 500, r#"{"message":"x"}"#, &[("x-amzn-errortype", "ServiceException")]);
    for (script, listened) in [(ready().lost(INVOKE), 45), (broken(), 0)] {
        let mut custom = with_function();
        let before = tokio::time::Instant::now();
        in_progress(custom.delete(&script).await);
        assert_eq!(before.elapsed().as_secs(), listened, "the time limit of an invocation");
        script.assert_done();
        assert_eq!(script.seen().len(), 2, "one read, one invocation: {:?}", script.seen());
        custom.bench.callback_context = CallbackContext::default();
        in_progress(custom.poll().await);
        custom.answer(0, &json!({ "Status": "SUCCESS" }));
        assert_eq!(custom.poll().await, Ok(Progress::DELETED));
    }
}

/// For 40 seconds; then Ebb skips the resource.
#[tokio::test]
async fn a_refused_invocation_is_retried() {
    for (code, status) in [("AccessDeniedException", 403), ("KMSAccessDeniedException", 502)] {
        let refused = || ready().with_headers(INVOKE, status, r#"{"message":"x"}"#, &[("x-amzn-errortype", code)]);
        let mut custom = with_function();
        assert_eq!(in_progress(custom.delete(&refused()).await).as_secs(), 5, "{code}");
        assert!(custom.bucket.memory.snapshot().is_empty(), "the mark is deleted");
        custom.bench.pass(20);
        in_progress(custom.delete(&refused()).await);
        let callback_context = custom.bench.callback_context.clone();
        assert_eq!(custom.delete(&returns(SUCCESS)).await, Ok(Progress::DELETED), "{code}");

        let mut custom = with_function();
        custom.bench.callback_context = callback_context;
        custom.bench.pass(40);
        let (outcome, reason) = skipped(custom.delete(&refused()).await);
        assert_eq!(outcome, Code::HandlerDidNotComplete);
        assert_eq!(
            reason,
            format!(
                "Delete request to the handler did not complete — resource unproven ({code}). Its log group is /aws/lambda/handler"
            )
        );
    }
}

/// The planner ends the wait, as for every throttled delete. It knows a throttle by its code.
#[tokio::test]
async fn a_throttled_invocation_waits() {
    for (code, status) in [("TooManyRequestsException", 429), ("EC2ThrottledException", 502)] {
        let throttled = || ready().with_headers(INVOKE, status, r#"{"message":"Rate Exceeded."}"#, &[("x-amzn-errortype", code)]);
        let mut custom = with_function();
        for _ in 0..3 {
            in_progress(custom.delete(&throttled()).await);
            assert_eq!(custom.bench.callback_context.error.as_ref().unwrap().reason.name(), code);
            assert!(custom.bucket.memory.snapshot().is_empty(), "the mark is deleted");
            custom.bench.pass(3600);
        }
        assert_eq!(custom.delete(&returns(SUCCESS)).await, Ok(Progress::DELETED), "{code}");
    }
}

#[tokio::test]
async fn a_handler_that_is_always_throttled_is_not_waited_for() {
    let reserving = |places: u32| Script::new().json(GET, 200, json!({"Concurrency": {"ReservedConcurrentExecutions": places}}));
    let (code, reason) = skipped(with_function().delete(&reserving(0)).await);
    assert!(code == Code::HandlerDidNotComplete && reason.contains("reserved concurrency of its handler is 0"), "{reason}");
    assert_eq!(with_function().delete(&reserving(1).on(INVOKE, 200, SUCCESS)).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_function_has_ten_minutes_to_become_ready() {
    for (code, status) in [
        ("ResourceConflictException", 409),
        ("ResourceNotReadyException", 502),
        ("CodeArtifactUserPendingException", 409),
        ("ENINotReadyException", 502),
    ] {
        let not_ready = || ready().with_headers(INVOKE, status, r#"{"message":"x"}"#, &[("x-amzn-errortype", code)]);
        let mut custom = with_function();
        assert_eq!(in_progress(custom.delete(&not_ready()).await).as_secs(), 5, "{code}");
        custom.bench.pass(599);
        in_progress(custom.delete(&not_ready()).await);
        custom.bench.pass(1);
        assert_eq!(skipped(custom.delete(&not_ready()).await).0, Code::HandlerDidNotComplete);
    }
}

/// Ebb publishes in the topic's own region.
#[tokio::test]
async fn a_topic_gets_one_message_and_is_polled() {
    let topic = "arn:aws:sns:eu-west-1:123456789012:topic";
    let published = "<PublishResponse><PublishResult><MessageId>m</MessageId></PublishResult></PublishResponse>";
    let script = Script::new().on(&["POST https://sns.eu-west-1.", "Action=Publish", "RequestType"], 200, published);
    let mut custom = custom(json!({ "ServiceToken": topic }));
    assert_eq!(in_progress(custom.delete(&script).await).as_secs(), 2);
    script.assert_done();
    custom.bench.pass(3000);
    in_progress(custom.poll().await);
    custom.answer(0, &json!({ "Status": "SUCCESS" }));
    assert_eq!(custom.poll().await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn the_mark_is_deleted_if_the_topic_refuses_the_message() {
    let topic = "arn:aws:sns:us-east-1:123456789012:topic";
    let script = Script::new().query_error(&["Action=Publish"], "NotFound", "Topic does not exist");
    let mut custom = custom(json!({ "ServiceToken": topic }));
    in_progress(custom.delete(&script).await);
    assert!(custom.bucket.memory.snapshot().is_empty());
}

/// The fence closes between the mark and the invocation.
#[tokio::test]
async fn the_mark_is_deleted_if_the_fence_closes() {
    let mut custom = with_function();
    custom.bench.close_after(1);
    assert_eq!(custom.delete(&ready()).await.unwrap_err().kind, ErrorKind::FenceClosed);
    assert!(custom.bucket.memory.snapshot().is_empty());
    custom.bench.fence(true);
    custom.bench.close_after(u64::MAX);
    assert_eq!(custom.delete(&returns(SUCCESS)).await, Ok(Progress::DELETED));
}

/// These calls have their own retries and timeouts, but they use the same fence as all others. This test has no fence at all.
#[tokio::test]
async fn no_handler_is_invoked_without_a_fence() {
    let script = Script::new();
    let (function, topic) = (FUNCTION, "arn:aws:sns:us-east-1:123456789012:topic");
    let asked = [
        send::invoke(&script.clients(), function, "{}".into()).await,
        send::publish(&script.clients(), topic, "{}".into()).await,
    ];
    for sent in asked {
        assert!(matches!(sent, Sent::Refused(error) if error.fence_closed));
    }
    assert_eq!(script.seen(), Vec::<String>::new());
}
