//! Tests which resource the provider gets, and when it gets none.

use std::sync::atomic::Ordering;
use std::time::Duration;

use ebb_engine::{TaskMode, TaskOutcome};
use ebb_model::{BucketErrorKind, Code, DeleteError, ErrorKind, Preflight, Progress, Reason, RunResult};
use serde_json::json;

use super::bench::{fixture, row};

#[tokio::test(start_paused = true)]
async fn the_provider_gets_the_resource_from_the_state() {
    let mut fixture = fixture();
    fixture.request.task.callback_context = json!({ "token": "t-1" }).into();
    let mut recorded = row("AWS::SQS::Queue", "https://q/orders", json!({ "QueueName": "orders" }));
    recorded["attributes"] = json!({ "Arn": "arn" });
    recorded["provisionedBy"] = json!("cc-api");
    recorded["deletionPolicy"] = json!("Snapshot");
    fixture.state("Orders", json!({ "Queue": recorded }));
    for skip in [false, true] {
        fixture.request.run.options.skip_final_snapshot = skip;
        fixture.will_return(Ok(Progress::DELETED));
        let result = fixture.delete().await;
        assert_eq!((result.outcome, result.already, result.reason), (TaskOutcome::Deleted, false, None));
        let (resource, callback_context) = fixture.provider.seen.lock().unwrap().pop().unwrap();
        assert_eq!((resource.stack.as_str(), resource.region.as_str()), ("Orders", "us-west-2"));
        assert_eq!((resource.logical_id.as_str(), resource.physical_id.as_str()), ("Queue", "https://q/orders"));
        assert_eq!(resource.provisioned_by, ebb_model::cdkd::resource::ProvisionedBy::CloudControl);
        assert_eq!(resource.snapshot, !skip, "skipFinalSnapshot makes Snapshot a Delete");
        assert_eq!(callback_context, json!({ "token": "t-1" }).into());
    }
}

/// As after a task that was called twice.
#[tokio::test(start_paused = true)]
async fn a_resource_that_is_not_in_the_state_any_more_counts_as_deleted() {
    let fixture = fixture();
    fixture.state("Orders", json!({}));
    let result = fixture.delete().await;
    assert_eq!(
        (result.outcome, result.already, result.reason.as_ref().map(|reason| reason.name())),
        (TaskOutcome::Deleted, true, Some("RecordGone"))
    );
    assert_eq!(fixture.call_count(), 0);
}

#[tokio::test(start_paused = true)]
async fn if_the_state_is_missing_or_cannot_be_used_the_resource_does_not_count_as_deleted() {
    let key = fixture().request.run.key().state();
    let missing = fixture();
    missing.store.memory.raw_delete(&key);
    let broken = fixture();
    broken.store.memory.raw_put(&key, "{");
    let elsewhere = fixture();
    let state = json!({ "version": 8, "region": "eu-west-1", "resources": { "Queue": row("AWS::SQS::Queue", "q", json!({})) } });
    elsewhere.store.memory.raw_put(&key, state.to_string());
    let denied = fixture();
    *denied.store.rules.fails.lock().unwrap() = Some(("/state.json", BucketErrorKind::Denied));
    let no_bucket = fixture();
    no_bucket.refuse(RunResult::AccessDenied.because("sts:AssumeRole is denied"));
    for (fixture, code) in [
        (missing, "StateNotFound"),
        (broken, "Unavailable"),
        (elsewhere, "Unavailable"),
        (denied, "Unavailable"),
        (no_bucket, "Unavailable"),
    ] {
        let result = fixture.delete().await;
        assert_eq!((result.outcome, result.reason.as_ref().map(|reason| reason.name())), (TaskOutcome::InProgress, Some(code)));
        assert_eq!(fixture.call_count(), 0);
    }
}

#[tokio::test(start_paused = true)]
async fn resources_that_ebb_needs_to_run_are_not_deleted() {
    for recorded in [
        row("AWS::Lambda::Function", "ebb-worker", json!({})),
        row("AWS::S3::Bucket", "state", json!({})),
        row("AWS::IAM::Role", "ebb-us-east-1-planner", json!({})),
    ] {
        let fixture = fixture();
        fixture.state("Orders", json!({ "Queue": recorded }));
        let result = fixture.delete().await;
        assert_eq!((result.outcome, result.reason), (TaskOutcome::Failed, Some(Code::OwnResource.into())));
        assert_eq!(fixture.call_count(), 0);
    }
}

/// The policy may have changed since the plan.
#[tokio::test(start_paused = true)]
async fn a_resource_that_is_retained_or_has_an_unknown_policy_is_not_deleted() {
    for (policy, code) in [("Retain", "Retained"), ("RetainExceptOnCreate", "Retained"), ("Keep", "Retained")] {
        let fixture = fixture();
        let mut recorded = row("AWS::SQS::Queue", "https://q/orders", json!({}));
        recorded["deletionPolicy"] = json!(policy);
        fixture.state("Orders", json!({ "Queue": recorded }));
        let result = fixture.delete().await;
        assert_eq!((result.outcome, result.reason.as_ref().map(|reason| reason.name())), (TaskOutcome::Failed, Some(code)));
        assert_eq!(fixture.call_count(), 0);
    }
}

#[tokio::test(start_paused = true)]
async fn without_a_usable_physical_id_the_provider_is_not_called() {
    for (id, outcome, code) in
        [("", TaskOutcome::Failed, Code::MalformedPhysicalId), ("***", TaskOutcome::Skipped, Code::MaskedAddress)]
    {
        let fixture = fixture();
        fixture.state("Orders", json!({ "Queue": row("AWS::SQS::Queue", id, json!({})) }));
        let result = fixture.delete().await;
        assert_eq!((result.outcome, result.reason), (outcome, Some(code.into())));
        assert_eq!(fixture.call_count(), 0);
    }
}

/// Preflight checks are read-only and need no lock: a dry run has none.
#[tokio::test(start_paused = true)]
async fn a_preflight_needs_no_lock_and_changes_nothing() {
    let guard = Preflight::Refuses { reason: Code::DataGuard, message: "the bucket holds objects".into() };
    let denied = DeleteError::fatal(Reason::aws("AccessDenied"), "no right to read");
    let message = "it could not be checked: AccessDenied: no right to read".into();
    let unchecked = Preflight::Refuses { reason: Code::NotChecked, message };
    for (answer, found) in [(Ok(Preflight::Clear), Preflight::Clear), (Ok(guard.clone()), guard), (Err(denied), unchecked)] {
        let mut fixture = fixture();
        fixture.store.memory.raw_delete(&fixture.request.run.key().lock());
        fixture.request.task.mode = TaskMode::Check;
        fixture.request.run.dry_run = true;
        *fixture.provider.preflight.lock().unwrap() = Some(answer);
        assert_eq!(fixture.delete().await.outcome, TaskOutcome::Checked(found));
        assert_eq!((fixture.call_count(), fixture.store.rules.lock_reads.load(Ordering::SeqCst)), (1, 0));
    }
}

/// After a stop, the lock is closed.
#[tokio::test(start_paused = true)]
async fn an_existence_check_changes_nothing_and_keeps_its_result() {
    for (answer, is_deleted) in [(Ok(Progress::AlreadyGone), true), (Err(DeleteError::fence_closed("read only")), false)] {
        let mut fixture = fixture();
        fixture.store.memory.raw_delete(&fixture.request.run.key().lock());
        fixture.request.task.mode = TaskMode::CheckExists;
        fixture.will_do(move |_, ctx| {
            assert!(!ctx.fence.is_open());
            answer.clone()
        });
        assert_eq!(fixture.delete().await.outcome == TaskOutcome::Deleted, is_deleted);
        let results = fixture.store.memory.snapshot().into_keys().filter(|key| key.starts_with("ebb/results/"));
        assert_eq!(results.count(), usize::from(is_deleted));
    }
}

#[tokio::test(start_paused = true)]
async fn after_an_old_check_the_delete_starts_only_after_a_clear_preflight_check() {
    let guard = Preflight::Refuses { reason: Code::DataGuard, message: "the bucket holds objects".into() };
    let unknown = Preflight::Unknown { reason: Reason::aws("Throttling"), message: "slow down".into() };
    let kind = ErrorKind::Retry { after: Duration::from_secs(4), give_up: None };
    let throttled = DeleteError { kind, ..DeleteError::fatal(Reason::aws("Throttling"), "slow down") };
    for (answer, outcome, calls) in [
        (Ok(Preflight::Clear), TaskOutcome::Deleted, 2),
        (Ok(guard.clone()), TaskOutcome::Checked(guard), 1),
        (Err(throttled), TaskOutcome::Checked(unknown), 1),
    ] {
        let mut fixture = fixture();
        fixture.will_return(Ok(Progress::DELETED));
        fixture.request.task.mode = TaskMode::CheckAndDelete;
        *fixture.provider.preflight.lock().unwrap() = Some(answer);
        assert_eq!((fixture.delete().await.outcome, fixture.call_count()), (outcome, calls));
    }
}

#[tokio::test(start_paused = true)]
async fn a_bound_run_tells_the_planner_of_a_protection_before_it_switches_that_off() {
    let mut fixture = fixture();
    fixture.state("Orders", json!({ "Queue": row("AWS::DynamoDB::Table", "orders", json!({})) }));
    fixture.request.task.mode = TaskMode::CheckAndDelete;
    fixture.request.run.options.remove_protection = true;
    fixture.request.run.plan = Some("20260815T093012123Z-1a2b3c4d".into());
    *fixture.provider.preflight.lock().unwrap() = Some(Ok(Preflight::Clear));
    *fixture.provider.protection.lock().unwrap() = Some("on".into());
    let result = fixture.delete().await;
    assert_eq!((result.outcome, result.reason), (TaskOutcome::Checked(Preflight::Clear), Some(Code::Protected.into())));
}

/// Without a state the result is unknown. Without a usable ID there will be no delete, so nothing can refuse it.
#[tokio::test(start_paused = true)]
async fn a_preflight_check_without_a_resource_has_a_result() {
    let mut unreadable = fixture();
    *unreadable.store.rules.fails.lock().unwrap() = Some(("/state.json", BucketErrorKind::Denied));
    let mut masked = fixture();
    masked.state("Orders", json!({ "Queue": row("AWS::SQS::Queue", "***", json!({})) }));
    for fixture in [&mut unreadable, &mut masked] {
        fixture.request.task.mode = TaskMode::Check;
    }
    let answer = unreadable.delete().await.outcome;
    assert!(
        matches!(&answer, TaskOutcome::Checked(Preflight::Unknown { reason, .. }) if *reason == Code::Unavailable),
        "{answer:?}"
    );
    assert_eq!(masked.delete().await.outcome, TaskOutcome::Checked(Preflight::Clear));
}

#[tokio::test(start_paused = true)]
async fn an_invalid_request_is_an_error() {
    for id in ["Queue", "Orders/", "/Queue", "Other/Queue", "Orders2/Queue", "OrdersX~Y/Queue"] {
        let mut fixture = fixture();
        fixture.request.task.id = id.into();
        let failure = fixture.handle().await.unwrap_err();
        assert_eq!(failure.name, "InvalidRequest", "{id}");
    }
    let mut fixture = fixture();
    fixture.request.run.dry_run = true;
    assert_eq!(fixture.handle().await.unwrap_err().name, "InvalidRequest", "a dry run deletes nothing");
    assert_eq!(fixture.call_count(), 0);
}
