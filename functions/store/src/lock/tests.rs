//! Tests the locks in a memory bucket, with lost requests and lost replies.

use std::collections::VecDeque;
use std::sync::{Arc, Mutex};
use std::time::Duration;

use ebb_engine::lock::{CLOSE_LEASE, LockBody, Shut, TTL};
use ebb_model::{BucketErrorKind, Instant, Run, When};
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket, VirtualClock};

use super::*;

const T: Instant = Instant::from_millis(1_765_000_000_000);

fn run(execution: &str) -> Run {
    Run {
        run_id: "r".into(),
        execution: format!("arn:aws:states:us-east-1:1:execution:m:{execution}"),
        owner: format!("ebb@1:us-east-1/m/{execution}"),
        account: "1".into(),
        ..ebb_testing::run()
    }
}

/// What happens to a request that changes the lock.
#[derive(Clone, Copy, Debug, PartialEq)]
enum Fault {
    Works,
    /// The bucket executes it, but the reply is lost.
    ReplyLost,
    /// The bucket never receives it, and there is no reply.
    RequestLost,
    Refused(BucketErrorKind),
    /// It works, and another process deletes all locks right after it.
    ThenUnlocked,
}

/// The faults of the next writes and deletes. The requests after them succeed.
#[derive(Default)]
struct Faults(Mutex<VecDeque<Fault>>);

impl FaultRules for Faults {
    async fn meet<T: Send>(
        &self,
        memory: &MemoryBucket,
        call: Call<'_>,
        request: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        assert_ne!(call.when, Some(&When::Always), "unconditional: {call}");
        let fault = if call.changes() { self.0.lock().unwrap().pop_front() } else { None };
        match fault.unwrap_or(Fault::Works) {
            Fault::Works => request.await,
            Fault::ReplyLost => request.await.and_then(|_| Err(call.fails(BucketErrorKind::Unknown))),
            Fault::RequestLost => Err(call.fails(BucketErrorKind::Unknown)),
            Fault::Refused(kind) => Err(call.fails(kind)),
            Fault::ThenUnlocked => {
                let answer = request.await;
                memory.snapshot().keys().filter(|key| key.ends_with("lock.json")).for_each(|key| memory.raw_delete(key));
                answer
            }
        }
    }
}

struct Fixture {
    bucket: FaultyBucket<Faults>,
    clock: VirtualClock,
}

impl Fixture {
    fn new() -> Self {
        let clock = VirtualClock::starting_at(T);
        let memory = MemoryBucket::versioned("state", Arc::new(clock)).in_pages_of(2);
        Fixture { bucket: FaultyBucket { memory, rules: Faults::default() }, clock }
    }
    fn faults(&self, faults: &[Fault]) {
        *self.bucket.rules.0.lock().unwrap() = faults.iter().copied().collect();
    }
    fn put(&self, key: &str, body: &str) {
        self.bucket.memory.raw_put(key, body.to_owned());
    }
    fn body(&self, stack: &str) -> Option<String> {
        let body = self.bucket.memory.snapshot().get(&at(stack).lock()).cloned();
        body.map(|body| String::from_utf8(body.to_vec()).unwrap())
    }
    async fn wait(&self, duration: Duration) {
        self.clock.sleep(duration).await;
    }
    async fn acquire(&self, run: &Run) -> Result<Held, RunError> {
        acquire(&self.bucket, &self.clock, &at("S"), run).await
    }
    async fn acquire_all(&self, run: &Run) -> Result<Vec<Held>, RunError> {
        acquire_all(&self.bucket, &self.clock, run).await
    }
}

fn at(stack: &str) -> StackKey {
    StackKey::new("cdkd", stack, "us-west-2")
}

fn foreign(end: Instant) -> String {
    format!(r#"{{"owner":"jo@host:1","timestamp":5,"expiresAt":{},"operation":"deploy"}}"#, end.as_millis())
}

fn open(run: &Run, end: Instant) -> String {
    LockBody { expires_at: end, ..LockBody::open(&Identity::from_run(run), T) }.to_json()
}

#[tokio::test(start_paused = true)]
async fn takes_renews_closes_and_releases() {
    let (fixture, run) = (Fixture::new(), run("a"));
    let held = fixture.acquire(&run).await.unwrap();
    assert_eq!((held.expires_at, held.acquired_by), (T + TTL, AcquiredBy::Created));
    assert_eq!(fixture.body("S"), Some(open(&run, T + TTL)));

    fixture.wait(Duration::from_mins(2)).await;
    let renewed = renew_all(&fixture.bucket, &fixture.clock, &run).await.unwrap();
    assert_eq!(renewed.locks, [(at("S"), Renewed::Held { expires_at: T + Duration::from_mins(2) + TTL })]);

    assert_eq!(close_all(&fixture.bucket, &fixture.clock, &run).await.unwrap(), [at("S")]);
    let closed = fixture.body("S").unwrap();
    assert!(
        closed.contains("destroy-stopping")
            && closed.contains(&(T + Duration::from_mins(2) + CLOSE_LEASE).as_millis().to_string()),
        "{closed}"
    );
    assert_eq!(renew_all(&fixture.bucket, &fixture.clock, &run).await.unwrap().locks, [(at("S"), Renewed::Closed)]);
    assert_eq!(fixture.body("S").unwrap(), closed, "a closed lock is not renewed");
    assert_eq!(fixture.acquire(&run).await.unwrap_err().run_result, RunResult::LockLost);

    let (released, warnings) = release_all(&fixture.bucket, &fixture.clock, &run).await;
    assert_eq!((released.as_slice(), warnings.len()), ([at("S")].as_slice(), 0));
    assert_eq!(fixture.body("S"), None);
    purge_locks(&fixture.bucket, &released).await;
    // Only the delete marker is left in a versioned bucket.
    let versions = fixture.bucket.versions(&at("S").lock()).await.unwrap();
    assert!(versions.iter().all(|version| version.latest), "{versions:?}");
    assert_eq!(release(&fixture.bucket, &fixture.clock, &at("S"), &run).await, None, "a second release does nothing");
}

#[tokio::test(start_paused = true)]
async fn a_lock_of_another_owner_stays_and_the_error_names_the_owner() {
    let fixture = Fixture::new();
    fixture.put(&at("S").lock(), &foreign(T + Duration::from_millis(1)));
    let run_error = fixture.acquire(&run("a")).await.unwrap_err();
    assert_eq!(run_error.run_result, RunResult::LockHeld);
    assert!(run_error.message.contains("jo@host:1") && run_error.message.contains("force-unlock"), "{}", run_error.message);
    assert_eq!(fixture.body("S"), Some(foreign(T + Duration::from_millis(1))));
    assert!(release(&fixture.bucket, &fixture.clock, &at("S"), &run("a")).await.is_some());
    assert_eq!(close(&fixture.bucket, &fixture.clock, &at("S"), &run("a")).await, Ok(Closed::NotOurs));
    assert_eq!(
        fixture.body("S"),
        Some(foreign(T + Duration::from_millis(1))),
        "the run neither releases nor closes the lock of another owner"
    );
}

#[tokio::test(start_paused = true)]
async fn only_one_of_two_runs_takes_over_an_expired_lock() {
    let fixture = Fixture::new();
    fixture.put(&at("S").lock(), &foreign(T));
    let (a, b) = (run("a"), run("b"));
    let (first, second) = futures::future::join(fixture.acquire(&a), fixture.acquire(&b)).await;
    let won = [&first, &second].iter().filter(|outcome| outcome.is_ok()).count();
    assert_eq!(won, 1, "{first:?} {second:?}");
    let lost = first.err().or(second.err()).unwrap();
    assert_eq!(lost.run_result, RunResult::LockHeld);
}

/// The run recognizes its lock by the body.
#[tokio::test(start_paused = true)]
async fn lost_requests_and_replies_do_not_change_the_result() {
    use Fault::{ReplyLost, RequestLost, Works};
    for faults in [vec![ReplyLost], vec![RequestLost], vec![RequestLost, ReplyLost]] {
        let (fixture, run) = (Fixture::new(), run("a"));
        fixture.faults(&faults);
        let held = fixture.acquire(&run).await.unwrap_or_else(|run_error| panic!("{faults:?}: {run_error}"));
        assert_eq!(fixture.body("S"), Some(open(&run, held.expires_at)), "{faults:?}");

        fixture.wait(Duration::from_mins(2)).await;
        fixture.faults(&faults);
        assert!(renew_all(&fixture.bucket, &fixture.clock, &run).await.is_ok(), "{faults:?}");
        assert_eq!(fixture.body("S"), Some(open(&run, T + Duration::from_mins(2) + TTL)), "{faults:?}");

        fixture.faults(&faults);
        assert_eq!(close_all(&fixture.bucket, &fixture.clock, &run).await.unwrap(), [at("S")], "{faults:?}");
        assert!(fixture.body("S").unwrap().contains("stopping"), "{faults:?}");

        fixture.faults(&faults[..1]);
        assert_eq!(release(&fixture.bucket, &fixture.clock, &at("S"), &run).await, None, "{faults:?}");
        assert_eq!(fixture.body("S"), None, "{faults:?}");
    }
    // A takeover whose create gets no reply.
    let (fixture, run) = (Fixture::new(), run("a"));
    fixture.put(&at("S").lock(), &foreign(T));
    fixture.faults(&[Works, Works, ReplyLost]);
    assert!(matches!(fixture.acquire(&run).await.unwrap().acquired_by, AcquiredBy::TookOver { .. }));
}

#[tokio::test(start_paused = true)]
async fn a_bucket_error_is_not_reported_as_a_held_lock() {
    for (kind, needle) in [
        (BucketErrorKind::Denied, "s3:PutObject"),
        (BucketErrorKind::NotImplemented, "conditional"),
        (BucketErrorKind::NoSuchBucket, "does not exist"),
        (BucketErrorKind::Unavailable, "refused the request for now"),
    ] {
        let fixture = Fixture::new();
        fixture.faults(&[Fault::Refused(kind)]);
        let run_error = fixture.acquire(&run("a")).await.unwrap_err();
        assert_eq!(run_error.run_result, RunResult::LockError);
        assert!(run_error.message.contains(needle) && !run_error.message.contains("held"), "{}", run_error.message);
    }
    let fixture = Fixture::new();
    fixture.put(&at("S").lock(), "{");
    assert_eq!(fixture.acquire(&run("a")).await.unwrap_err().run_result, RunResult::LockError);
    assert_eq!(fixture.body("S").as_deref(), Some("{"), "never overwritten");
}

#[tokio::test(start_paused = true)]
async fn after_a_concurrent_write_acquire_waits_and_tries_again() {
    let fixture = Fixture::new();
    fixture.faults(&[Fault::Refused(BucketErrorKind::Conflict)]);
    assert_eq!(fixture.acquire(&run("a")).await.unwrap().acquired_by, AcquiredBy::Created);
    assert!((200..=500).contains(&(fixture.clock.now() - T).as_millis()));
}

fn with_children(fixture: &Fixture) {
    for key in ["S/us-west-2", "S~A/us-west-2", "S~A~B/us-west-2", "S~C/eu-west-1", "Sx/us-west-2", "S~A/us-west-2/deployments"] {
        fixture.put(&format!("cdkd/{key}/state.json"), "{}");
    }
    fixture.put("cdkd/S~Old/state.json", "{}");
}

#[tokio::test(start_paused = true)]
async fn a_run_locks_its_stack_and_the_nested_stacks_in_its_region() {
    let fixture = Fixture::new();
    with_children(&fixture);
    let run = run("a");
    assert_eq!(tree(&fixture.bucket, &run).await.unwrap(), [at("S"), at("S~A"), at("S~A~B")]);
    let held = fixture.acquire_all(&run).await.unwrap();
    assert_eq!(held.iter().map(|lock| lock.key.stack.as_str()).collect::<Vec<_>>(), ["S", "S~A", "S~A~B"]);
    // The run still renews, closes and releases the lock of a nested stack whose state is deleted.
    fixture.bucket.memory.raw_delete(&at("S~A").state());
    assert_eq!(tree(&fixture.bucket, &run).await.unwrap(), [at("S"), at("S~A~B")]);
    assert_eq!(renew_all(&fixture.bucket, &fixture.clock, &run).await.unwrap().locks.len(), 3);
    assert_eq!(close_all(&fixture.bucket, &fixture.clock, &run).await.unwrap().len(), 3);
    let (released, warnings) = release_all(&fixture.bucket, &fixture.clock, &run).await;
    assert_eq!((released.as_slice(), warnings.len()), ([at("S~A~B"), at("S~A"), at("S")].as_slice(), 0));
    assert_eq!(locks(&fixture.bucket, &run).await.unwrap(), [at("S"), at("S~A~B")]);
}

#[tokio::test(start_paused = true)]
async fn if_a_nested_stack_is_locked_the_run_releases_the_other_locks() {
    let fixture = Fixture::new();
    with_children(&fixture);
    fixture.put(&at("S~A~B").lock(), &foreign(T + TTL));
    let run_error = fixture.acquire_all(&run("a")).await.unwrap_err();
    assert_eq!(run_error.run_result, RunResult::LockHeld);
    assert!(run_error.message.contains("S~A~B") && run_error.message.contains("jo@host:1"), "{}", run_error.message);
    assert_eq!((fixture.body("S"), fixture.body("S~A")), (None, None));
    assert_eq!(fixture.body("S~A~B"), Some(foreign(T + TTL)));
}

/// The keeper renews the locks while the run, which waits for a lock, releases the others again.
#[tokio::test(start_paused = true)]
async fn a_run_that_releases_its_locks_has_not_lost_the_root() {
    let (fixture, run) = (Fixture::new(), run("a"));
    with_children(&fixture);
    fixture.put(&at("S~A").lock(), &open(&run, T + TTL));
    fixture.faults(&[Fault::ThenUnlocked]);
    let renewals = renew_all(&fixture.bucket, &fixture.clock, &run).await.unwrap();
    assert_eq!(renewals.locks[1], (at("S~A"), Renewed::Held { expires_at: T + TTL }));
    assert!(!renewals.root_lost);
}

#[tokio::test(start_paused = true)]
async fn the_fence_is_open_only_while_the_lock_allows_calls() {
    let (fixture, run) = (Fixture::new(), run("a"));
    let read = async || read_fence(&fixture.bucket, &fixture.clock, &at("S"), &run).await.unwrap();
    assert_eq!(read().await, FenceView::Shut(Shut::Missing));
    fixture.acquire(&run).await.unwrap();
    assert_eq!(read().await, FenceView::Open { until: T + Duration::from_secs(10) });
    fixture.wait(TTL - Duration::from_mins(1)).await;
    assert_eq!(read().await, FenceView::Shut(Shut::ShortLease { left: Duration::from_mins(1) }));
    assert_eq!(close(&fixture.bucket, &fixture.clock, &at("S"), &run).await, Ok(Closed::Closed));
    assert_eq!(read().await, FenceView::Shut(Shut::Closed { left: Duration::from_mins(1) }));
    fixture.put(&at("S").lock(), &foreign(T + 2 * TTL));
    assert_eq!(read().await, FenceView::Shut(Shut::Foreign { owner: "jo@host:1".into() }));
}

#[tokio::test(start_paused = true)]
async fn a_nested_stack_waits_while_cdkd_has_the_lock_of_a_stack_around_it() {
    let nested = Run { stack: "S~Data~Files".into(), ..run("a") };
    for (locked, body, is_held) in [
        ("S", foreign(T + Duration::from_mins(1)), true),
        ("S~Data", foreign(T + Duration::from_mins(1)), true),
        ("S", "[]".to_owned(), true),
        ("S", foreign(Instant::EPOCH), false),
        ("S", open(&run("b"), T + Duration::from_mins(1)), false),
        ("S~Web", foreign(T + Duration::from_mins(1)), false),
    ] {
        let fixture = Fixture::new();
        fixture.put(&at(locked).lock(), &body);
        let refusal = fixture.acquire_all(&nested).await.err();
        assert_eq!(refusal.as_ref().map(|error| error.run_result), is_held.then_some(RunResult::LockHeld), "{locked} {body}");
        assert!(refusal.is_none_or(|error| error.message.starts_with(&format!("the lock of {locked} in"))));
        assert_eq!((fixture.body(&nested.stack).is_some(), fixture.body(locked)), (!is_held, Some(body)));
    }
}

#[tokio::test(start_paused = true)]
async fn an_expired_lock_of_a_parent_counts_while_its_holder_still_works() {
    let (fixture, nested) = (Fixture::new(), Run { stack: "S~Data".into(), ..run("a") });
    fixture.put(&at("S").lock(), &foreign(Instant::EPOCH));
    let event =
        serde_json::json!({"timestamp": text::iso(T), "eventType": "RESOURCE_SUCCEEDED", "stackName": "S", "logicalId": "Web"});
    fixture.put(&at("S").events("deployment"), &event.to_string());
    assert_eq!(fixture.acquire_all(&nested).await.unwrap_err().run_result, RunResult::LockHeld);
    fixture.wait(Duration::from_mins(6)).await;
    assert_eq!(fixture.acquire_all(&nested).await.unwrap().len(), 1);
}
