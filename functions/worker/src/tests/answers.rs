//! Tests the task's result for each answer of a provider.

use std::sync::atomic::Ordering;
use std::time::Duration;

use ebb_engine::{TaskOutcome, TaskResult};
use ebb_model::provider::progress::PassingError;
use ebb_model::time::millis;
use ebb_model::{CallbackContext, Clock, Code, DeleteError, ErrorKind, Progress, Reason};
use serde_json::json;

use super::bench::{T, fixture, row};

const SECRET: &str = "hunter2-the-database";

fn error(kind: ErrorKind, code: &str) -> DeleteError {
    DeleteError { kind, ..DeleteError::fatal(Reason::aws(code), "the service says so") }
}

#[tokio::test(start_paused = true)]
async fn each_answer_of_a_provider_has_its_outcome() {
    let after = Duration::from_secs(30);
    let closed = DeleteError::fence_closed("the lock is closed");
    for (answer, outcome, reason, wait) in [
        (Ok(Progress::DELETED), TaskOutcome::Deleted, None, None),
        (Ok(Progress::in_progress(after, "detaching")), TaskOutcome::InProgress, None, Some(30_000)),
        (Ok(Progress::skipped(Code::MaskedAddress, "masked")), TaskOutcome::Skipped, Some(Code::MaskedAddress.into()), None),
        (Err(closed), TaskOutcome::InProgress, Some(Code::FenceClosed.into()), Some(5_000)),
        (
            Err(error(ErrorKind::Retry { after, give_up: None }, "Busy")),
            TaskOutcome::InProgress,
            Some(Reason::aws("Busy")),
            Some(30_000),
        ),
        (Err(error(ErrorKind::Protected, "Odd")), TaskOutcome::Failed, Some(Code::Protected.into()), None),
        (Err(error(ErrorKind::Denied, "AccessDenied")), TaskOutcome::Failed, Some(Code::Denied.into()), None),
        (Err(error(ErrorKind::Fatal, "Invalid")), TaskOutcome::Failed, Some(Reason::aws("Invalid")), None),
        (Err(error(ErrorKind::AlreadyGone, "NotFound")), TaskOutcome::Deleted, None, None),
    ] {
        let fixture = fixture();
        let already = matches!(&answer, Err(error) if error.kind == ErrorKind::AlreadyGone);
        fixture.will_return(answer.clone());
        let result = fixture.delete().await;
        assert_eq!(result.message.is_some(), outcome != TaskOutcome::Deleted, "{answer:?}");
        assert_eq!((result.outcome, result.reason, result.callback_delay.map(millis)), (outcome, reason, wait), "{answer:?}");
        assert_eq!(result.already, already);
    }
}

#[tokio::test(start_paused = true)]
async fn a_resource_that_was_deleted_before_is_marked_as_already_deleted() {
    let fixture = fixture();
    fixture.will_return(Ok(Progress::AlreadyGone));
    let result = fixture.delete().await;
    assert_eq!((result.outcome, result.already, result.reason), (TaskOutcome::Deleted, true, None));
}

#[tokio::test(start_paused = true)]
async fn the_result_of_a_delete_names_the_final_snapshot() {
    let fixture = fixture();
    fixture.will_return(Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken("orders-final-20251206-054640"))));
    let result = fixture.delete().await;
    assert_eq!((result.outcome, result.already, result.reason), (TaskOutcome::Deleted, false, None));
    assert_eq!(result.message.as_deref(), Some("final snapshot: orders-final-20251206-054640"));
    assert_eq!(result.final_snapshot.unwrap().name, "orders-final-20251206-054640");
}

#[tokio::test(start_paused = true)]
async fn the_callback_context_is_kept_until_the_resource_is_deleted() {
    let mut fixture = fixture();
    let long = Duration::from_secs(60);
    fixture.will_return(Ok(Progress::in_progress_with(long, "deleting", json!({ "token": "new" }))));
    assert_eq!(fixture.delete().await.callback_context, Some(json!({ "token": "new" }).into()));

    let old = CallbackContext::from(json!({ "token": "old" }));
    fixture.request.task.callback_context = old.clone();
    fixture.will_return(Ok(Progress::in_progress(long, "deleting")));
    assert_eq!(fixture.delete().await.callback_context, Some(old.clone()));
    fixture.will_return(Err(error(ErrorKind::Fatal, "Invalid")));
    assert_eq!(fixture.delete().await.callback_context, Some(old), "the report needs it");
    fixture.will_return(Ok(Progress::DELETED));
    assert_eq!(fixture.delete().await.callback_context, None);
}

/// Each poll gets the callback context of the one before.
#[tokio::test(start_paused = true)]
async fn a_delete_in_progress_is_polled_until_max_wait_ms_has_passed() {
    let mut fixture = fixture();
    fixture.request.task.max_wait = Duration::from_secs(3);
    fixture.will_return(Ok(Progress::in_progress_with(Duration::from_secs(2), "deleting", json!({ "token": "t" }))));
    fixture.will_return(Ok(Progress::DELETED));
    let result = fixture.delete().await;
    assert_eq!((result.outcome, millis(result.took)), (TaskOutcome::Deleted, 200), "polled before the callback delay has passed");
    assert_eq!(fixture.provider.seen.lock().unwrap()[1].1, json!({ "token": "t" }).into());

    for (max_wait, call_count, ms) in
        [(0, 1, 0), (1_000, 6, 1_000), (3_999, 20, 3_800), (25_000, 92, 25_000), (60_000, 101, 30_000)]
    {
        let mut fixture = self::fixture();
        fixture.request.task.max_wait = Duration::from_millis(max_wait);
        for _ in 0..call_count {
            fixture.will_return(Ok(Progress::in_progress(Duration::from_secs(10), "deleting")));
        }
        let result = fixture.delete().await;
        assert_eq!(
            (result.outcome, result.callback_delay, millis(result.took)),
            (TaskOutcome::InProgress, Some(Duration::from_secs(10)), ms),
            "{max_wait}"
        );
        assert_eq!(fixture.call_count(), call_count, "{max_wait}");
    }
}

#[tokio::test(start_paused = true)]
async fn the_lock_is_read_again_between_the_polls() {
    let mut fixture = fixture();
    fixture.request.task.max_wait = Duration::from_secs(25);
    for _ in 0..92 {
        fixture.will_do(|_, ctx| {
            assert!(ctx.fence.is_open());
            Ok(Progress::in_progress(Duration::from_secs(10), "deleting"))
        });
    }
    fixture.delete().await;
    assert!(fixture.store.rules.lock_reads.load(Ordering::SeqCst) >= 4);
}

/// If the invocation is killed before that, the callback context is lost.
#[tokio::test(start_paused = true)]
async fn a_changed_callback_context_is_returned_within_ten_seconds() {
    let mut fixture = fixture();
    fixture.request.task.max_wait = Duration::from_secs(25);
    for _ in 0..49 {
        fixture.will_return(Ok(Progress::in_progress_with(Duration::from_secs(5), "deleting", json!({ "token": "new" }))));
    }
    let result = fixture.delete().await;
    assert_eq!((result.outcome, millis(result.took), fixture.call_count()), (TaskOutcome::InProgress, 9_870, 49));
}

#[tokio::test(start_paused = true)]
async fn after_an_error_the_worker_waits_for_the_whole_callback_delay() {
    let mut fixture = fixture();
    fixture.request.task.max_wait = Duration::from_secs(25);
    let reason = Reason::aws("DependencyViolation");
    let last = PassingError { reason: reason.clone(), since: T, in_use: true, remedy: None, until: None };
    fixture.request.task.callback_context = CallbackContext { error: Some(last), ..CallbackContext::default() };
    for _ in 0..3 {
        let kind = ErrorKind::InUse { after: Duration::from_secs(10), give_up: None, by: Vec::new() };
        fixture.will_return(Err(error(kind, "DependencyViolation")));
    }
    let result = fixture.delete().await;
    assert_eq!((result.outcome, millis(result.took), fixture.call_count()), (TaskOutcome::InProgress, 20_000, 3));
    assert_eq!((result.reason, result.callback_delay), (Some(reason), Some(Duration::from_secs(10))));
}

#[tokio::test(start_paused = true)]
async fn if_the_delay_after_an_error_is_too_long_the_worker_returns_at_once() {
    let mut fixture = fixture();
    fixture.request.task.max_wait = Duration::from_secs(8);
    let answer = Progress::in_progress_with(Duration::from_secs(10), "asking it again", json!({ "delivery": 1 }));
    fixture.will_return(Ok(answer.after_error(Code::HandlerFailed, T)));
    let result = fixture.delete().await;
    assert_eq!((result.outcome, millis(result.took), fixture.call_count()), (TaskOutcome::InProgress, 0, 1));
    assert_eq!((result.reason, result.callback_delay), (Some(Code::HandlerFailed.into()), Some(Duration::from_secs(10))));
}

/// Even if each call takes some time.
#[tokio::test(start_paused = true)]
async fn the_last_poll_comes_when_max_wait_ms_has_passed() {
    for (max_wait, call_count, ms) in [(500, 2, 600), (1_000, 3, 1_000), (350, 1, 200)] {
        let mut fixture = fixture();
        fixture.request.task.max_wait = Duration::from_millis(max_wait);
        fixture.provider.takes_ms.store(200, std::sync::atomic::Ordering::SeqCst);
        for _ in 0..call_count {
            fixture.will_return(Ok(Progress::in_progress(Duration::from_secs(10), "deleting")));
        }
        let result = fixture.delete().await;
        assert_eq!(
            (result.outcome, millis(result.took), fixture.call_count()),
            (TaskOutcome::InProgress, ms, call_count),
            "{max_wait}"
        );
    }
}

/// The planner must store it before the next call, because the invocation may be killed.
#[tokio::test(start_paused = true)]
async fn a_changed_callback_context_without_a_delay_is_returned_at_once() {
    let mut fixture = fixture();
    fixture.will_return(Ok(Progress::in_progress_with(Duration::ZERO, "switching it off", json!({ "protectionOnAt": 1 }))));
    let result = fixture.delete().await;
    assert_eq!(
        (result.outcome, result.callback_context.clone(), fixture.call_count()),
        (TaskOutcome::InProgress, Some(json!({ "protectionOnAt": 1 }).into()), 1)
    );

    fixture.request.task.callback_context = result.callback_context.unwrap();
    fixture.will_return(Ok(Progress::in_progress_with(Duration::ZERO, "more", json!({ "protectionOnAt": 1 }))));
    fixture.will_return(Ok(Progress::DELETED));
    assert_eq!((fixture.delete().await.outcome, fixture.call_count()), (TaskOutcome::Deleted, 3));
}

/// For example, to delete the next page of a bucket's objects.
#[tokio::test(start_paused = true)]
async fn without_a_delay_the_provider_is_called_again_until_ten_seconds_have_passed() {
    let fixture = fixture();
    fixture.provider.takes_ms.store(3_000, Ordering::SeqCst);
    for _ in 0..10 {
        fixture.will_do(|_, ctx| {
            assert_eq!(ctx.soft_deadline, T + Duration::from_secs(10));
            assert!(ctx.fence.is_open(), "the lock is read again between the calls");
            Ok(Progress::in_progress(Duration::ZERO, "more objects"))
        });
    }
    let result = fixture.delete().await;
    assert_eq!((result.outcome, result.callback_delay), (TaskOutcome::InProgress, Some(Duration::ZERO)));
    assert_eq!((fixture.call_count(), fixture.clock.now()), (4, T + Duration::from_secs(12)));
    assert!(fixture.store.rules.lock_reads.load(Ordering::SeqCst) >= 2);
}

/// If it is not 0, an earlier invocation may still be running.
#[tokio::test(start_paused = true)]
async fn the_result_contains_the_retry_count_of_the_request() {
    let mut fixture = fixture();
    fixture.request.retry = 2;
    fixture.will_return(Ok(Progress::DELETED));
    assert_eq!(fixture.delete().await.retry, 2);
}

/// A result is at most 1 KiB long.
#[tokio::test(start_paused = true)]
async fn results_are_small_and_printable() {
    let fixture = fixture();
    let message = format!("\u{1b}[31m{}\u{202e}", "long ".repeat(2_000));
    fixture.will_return(Err(DeleteError { message, ..error(ErrorKind::Fatal, "A\u{0}B") }));
    let result = fixture.delete().await;
    let message = result.message.unwrap();
    assert!(message.starts_with("[31mlong") && message.chars().all(|c| !c.is_control()), "{message}");

    let long = "x".repeat(400);
    fixture.will_return(Ok(Progress::in_progress_with(Duration::from_secs(60), "y".repeat(2_000), json!({ "token": long }))));
    assert_eq!(
        fixture.delete().await.callback_context,
        Some(json!({ "token": long }).into()),
        "the message is cut before the callback context"
    );

    fixture.will_return(Ok(Progress::in_progress_with(Duration::from_secs(60), "", json!({ "token": "x".repeat(600) }))));
    let result: TaskResult = fixture.delete().await;
    assert_eq!(
        (result.outcome, result.reason.as_ref().map(|reason| reason.name())),
        (TaskOutcome::Failed, Some("CallbackContextTooLarge"))
    );
}

/// Otherwise the next call could not switch the deletion protection on again.
#[test]
fn a_long_failure_is_cut_before_the_callback_context_is_too_large() {
    let failure = DeleteError::fatal(Reason::aws("GeneralServiceException"), "x".repeat(100));
    let context = CallbackContext { failure: Some(failure), ..json!({ "token": "t".repeat(350) }).into() };
    let result = TaskResult { callback_context: Some(context), ..TaskResult::new("Orders/Queue", 4, TaskOutcome::InProgress) };
    let result = result.fit();
    assert_eq!(result.outcome, TaskOutcome::InProgress);
    let context = result.callback_context.unwrap();
    assert!(serde_json::to_vec(&context).unwrap().len() <= TaskResult::MAX_CONTEXT_BYTES);
    assert!(context.provider.is_some() && context.failure.unwrap().message.starts_with("xxxx"));
}

#[tokio::test(start_paused = true)]
async fn results_contain_no_secrets_from_the_properties() {
    for properties in [
        json!({ "MasterUserPassword": SECRET }),
        json!({ "Environment": { "DB_PASSWORD": SECRET } }),
        json!({ "Environment": { "DATABASE_URL": format!("jdbc:postgresql://app:{SECRET}@db.example.com:5432/shop") } }),
        json!({ "AuthTokens": [{ "Value": SECRET }] }),
        json!({ "SecretString": SECRET, "ClientSecret": &SECRET[..7] }),
    ] {
        for answer in [
            Err(DeleteError { message: format!("bad value {SECRET}!"), ..error(ErrorKind::Fatal, "Invalid") }),
            Ok(Progress::in_progress(Duration::from_secs(60), format!("waiting for {SECRET}"))),
            Ok(Progress::skipped(Code::MaskedAddress, format!("cannot use {SECRET}"))),
        ] {
            let fixture = fixture();
            fixture.properties(properties.clone());
            fixture.will_return(answer);
            let text = serde_json::to_string(&fixture.delete().await).unwrap();
            assert!(!text.contains(SECRET) && text.contains("***"), "{text}");
        }
    }
    let fixture = fixture();
    fixture.properties(json!({ "QueueName": "orders", "ServiceToken": "orders" }));
    fixture.will_return(Err(DeleteError { message: "orders is busy".into(), ..error(ErrorKind::Fatal, "Busy") }));
    assert_eq!(fixture.delete().await.message.as_deref(), Some("orders is busy"), "names are not secret");
}

#[tokio::test(start_paused = true)]
async fn one_rule_masks_properties_attributes_and_observed_properties_but_no_id_or_arn() {
    const ARN: &str = "arn:aws:secretsmanager:us-west-2:123456789012:secret:db-a1b2c3";
    for field in ["properties", "attributes", "observedProperties"] {
        for (values, said, shown) in [
            (json!({ "Token": SECRET }), SECRET, "***"),
            (json!({ "Variables": { "API_KEY": SECRET } }), SECRET, "***"),
            (json!({ "Variables": { "VAULT_SECRET_ID": SECRET } }), SECRET, "***"),
            (json!({ "Password": "https://q/orders-42" }), "https://q/orders-42", "***"),
            (json!({ "Environment": [{ "Name": "DB_PASSWORD", "Value": SECRET }] }), SECRET, "***"),
            (json!({ "Environment": [{ "Name": "STAGE", "Value": "preview" }] }), "preview", "preview"),
            (json!({ "Password": "orders" }), "https://q/orders has orders", "https://q/orders has ***"),
            (json!({ "MasterUserSecret.SecretArn": ARN }), ARN, ARN),
            (json!({ "MasterUserSecret": { "KmsKeyId": "1234abcd" } }), "1234abcd", "1234abcd"),
        ] {
            let fixture = fixture();
            let mut queue = row("AWS::SQS::Queue", "https://q/orders", json!({}));
            queue[field] = values;
            fixture.state("Orders", json!({ "Queue": queue }));
            fixture.will_return(Err(DeleteError { message: said.into(), ..error(ErrorKind::Fatal, "Invalid") }));
            assert_eq!(fixture.delete().await.message.as_deref(), Some(shown), "{field}");
        }
    }
}
