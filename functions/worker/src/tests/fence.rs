//! Tests that no provider is called while the fence is closed.

use std::sync::atomic::Ordering;
use std::time::Duration;

use ebb_engine::TaskOutcome;
use ebb_engine::lock::{FENCE_MARGIN, LockBody};
use ebb_model::{BucketErrorKind, Clock, Code, Fence, Progress};

use super::bench::{Fixture, T, fixture};
use crate::fence::LockFence;

#[track_caller]
fn assert_closed(fixture: &Fixture, result: &ebb_engine::TaskResult) {
    assert_eq!(
        (result.outcome.clone(), result.reason.as_ref().map(|reason| reason.name())),
        (TaskOutcome::InProgress, Some("FenceClosed")),
        "{result:?}"
    );
    assert!(result.callback_delay.is_some() && result.message.is_some());
    assert_eq!(fixture.call_count(), 0, "no provider was called");
}

/// The run must hold it for `destroy`, and it must last more than 60 seconds.
#[tokio::test(start_paused = true)]
async fn without_a_valid_lock_no_provider_is_called() {
    let lease = |fixture: &Fixture, end| LockBody { expires_at: end, ..LockBody::open(&fixture.identity(), T) }.to_json();
    let closed = |fixture: &Fixture| LockBody::closed(&fixture.identity(), None, T).to_json();
    let foreign = |fixture: &Fixture| LockBody::open(&fixture.identity(), T).to_json().replace("teardown/t", "teardown/other");
    let deploy = |fixture: &Fixture| LockBody::open(&fixture.identity(), T).to_json().replace("\"destroy\"", "\"deploy\"");
    let earlier = |fixture: &Fixture| {
        let mut other = fixture.identity();
        other.timestamp -= Duration::from_millis(1);
        LockBody::open(&other, T).to_json()
    };
    let bodies: [&dyn Fn(&Fixture) -> String; 6] =
        [&|b| lease(b, T + FENCE_MARGIN), &closed, &foreign, &deploy, &earlier, &|_| "not json".to_owned()];
    for body in bodies {
        let fixture = fixture();
        fixture.lock("Orders", &body(&fixture));
        assert_closed(&fixture, &fixture.delete().await);
    }
    let fixture = fixture();
    fixture.store.memory.raw_delete(&fixture.request.run.key().lock());
    assert_closed(&fixture, &fixture.delete().await);
}

#[tokio::test(start_paused = true)]
async fn a_lock_that_cannot_be_read_closes_the_fence() {
    let fixture = fixture();
    *fixture.store.rules.fails.lock().unwrap() = Some(("/lock.json", BucketErrorKind::Denied));
    assert_closed(&fixture, &fixture.delete().await);
}

#[tokio::test(start_paused = true)]
async fn a_nested_stacks_resource_needs_the_nested_stacks_lock() {
    let mut fixture = fixture();
    fixture.request.task.id = "Orders~Search/Queue".into();
    fixture.state(
        "Orders~Search",
        serde_json::json!({ "Queue": super::bench::row("AWS::SQS::Queue", "https://q/s", serde_json::json!({})) }),
    );
    assert_closed(&fixture, &fixture.delete().await);
    fixture.lock("Orders~Search", &LockBody::open(&fixture.identity(), T).to_json());
    fixture.will_return(Ok(Progress::DELETED));
    assert_eq!(fixture.delete().await.outcome, TaskOutcome::Deleted);
    assert_eq!(fixture.provider.seen.lock().unwrap()[0].0.stack, "Orders~Search");
}

/// The lock may expire during the read.
#[tokio::test(start_paused = true)]
async fn after_a_slow_read_of_the_state_the_lock_is_read_again() {
    let fixture = fixture();
    fixture.store.rules.state_takes_ms.store(8_000, Ordering::SeqCst);
    fixture.lock(
        "Orders",
        &LockBody { expires_at: T + FENCE_MARGIN + Duration::from_secs(6), ..LockBody::open(&fixture.identity(), T) }.to_json(),
    );
    assert_closed(&fixture, &fixture.delete().await);

    let fixture = self::fixture();
    fixture.store.rules.state_takes_ms.store(8_000, Ordering::SeqCst);
    fixture.will_return(Ok(Progress::DELETED));
    assert_eq!(fixture.delete().await.outcome, TaskOutcome::Deleted);
    assert_eq!(fixture.store.rules.lock_reads.load(Ordering::SeqCst), 2);
}

#[tokio::test(start_paused = true)]
async fn if_the_lock_is_closed_during_a_call_the_provider_is_not_called_again() {
    let mut fixture = fixture();
    fixture.request.task.max_wait = Duration::from_secs(10);
    let (store, body) = (fixture.store.clone(), LockBody::closed(&fixture.identity(), None, T).to_json());
    let key = fixture.request.run.key().lock();
    fixture.will_do(move |_, ctx| {
        assert!(ctx.fence.is_open());
        store.memory.raw_put(&key, body.clone());
        Ok(Progress::in_progress(Duration::from_millis(2_900), "a page"))
    });
    fixture.provider.takes_ms.store(5_500, Ordering::SeqCst);
    let result = fixture.delete().await;
    assert_eq!(
        (result.reason.as_ref().map(|reason| reason.name()), fixture.call_count()),
        (Some("FenceClosed"), 1),
        "{result:?}"
    );
}

/// `check` reads the lock again after five seconds.
#[tokio::test(start_paused = true)]
async fn a_reading_of_the_lock_is_valid_for_ten_seconds() {
    let fixture = fixture();
    let fence = LockFence::new(
        fixture.store.clone(),
        std::sync::Arc::new(fixture.clock),
        fixture.request.run.key(),
        fixture.request.run.clone(),
    );
    let reads = || fixture.store.rules.lock_reads.load(Ordering::SeqCst);
    assert!(!fence.is_open(), "never read");
    assert!(fence.check().await.is_ok() && fence.is_open());
    fixture.clock.sleep(Duration::from_millis(5_000)).await;
    assert!(fence.check().await.is_ok());
    assert_eq!(reads(), 1, "five seconds old is fresh");
    fixture.clock.sleep(Duration::from_millis(4_999)).await;
    assert!(fence.is_open());
    fixture.clock.sleep(Duration::from_millis(1)).await;
    assert!(!fence.is_open(), "ten seconds old is too old");
    assert!(fence.check().await.is_ok() && fence.is_open());
    assert_eq!(reads(), 2);

    fixture.store.memory.raw_delete(&fixture.request.run.key().lock());
    fixture.clock.sleep(Duration::from_millis(5_001)).await;
    assert!(fence.is_open(), "because of the last reading");
    assert_eq!(fence.check().await.unwrap_err().reason, Code::FenceClosed);
    assert!(!fence.is_open());

    *fixture.store.rules.fails.lock().unwrap() = Some(("/lock.json", BucketErrorKind::Unavailable));
    assert!(fence.check().await.is_err());
}
