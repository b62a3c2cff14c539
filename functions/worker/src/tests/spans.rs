//! Tests that only the task's resource is read from a large state, unless the state has changed since the plan.

use std::sync::atomic::Ordering;

use ebb_engine::TaskOutcome;
use ebb_model::{BucketErrorKind, Code, Progress, Resource, Span};
use ebb_store::cdkd::state_file;
use serde_json::{Value, json};

use super::bench::{Fixture, fixture, row};

const LARGE: usize = 300_000;

/// A large state with two queues, and a task with the position of the first one.
async fn large() -> Fixture {
    let mut fixture = fixture();
    written(&fixture, json!({ "Queue": queue("https://q/orders"), "Other": queue("https://q/others") }));
    fixture.request.task.span = Some(span(&fixture, "Queue").await);
    fixture
}

fn queue(id: &str) -> Value {
    row("AWS::SQS::Queue", id, json!({ "QueueName": "orders", "Note": "ü \" {}" }))
}

/// Writes the state with these resources between two large ones.
fn written(fixture: &Fixture, rows: Value) {
    let note = |id: &str| row("AWS::SSM::Parameter", id, json!({ "Value": "x".repeat(LARGE) }));
    let mut all = json!({ "Before": note("before") });
    let members = all.as_object_mut().unwrap();
    members.extend(rows.as_object().unwrap().clone());
    members.insert("Behind".into(), note("behind"));
    fixture.state("Orders", all);
}

async fn span(fixture: &Fixture, logical_id: &str) -> Span {
    let file = state_file::read(&fixture.store.memory, &fixture.request.run.key()).await.unwrap().unwrap();
    file.span(logical_id).unwrap()
}

/// Runs the task. Returns the resource that the provider got, and how many bytes of states were read.
async fn run_task(fixture: &Fixture) -> (Resource, u64) {
    fixture.will_return(Ok(Progress::DELETED));
    let result = fixture.delete().await;
    assert_eq!((result.outcome, result.already, result.reason), (TaskOutcome::Deleted, false, None));
    (fixture.provider.seen.lock().unwrap().pop().unwrap().0, fixture.store.rules.state_bytes.swap(0, Ordering::SeqCst))
}

#[tokio::test(start_paused = true)]
async fn a_resource_read_by_its_position_is_the_same_as_in_the_whole_state() {
    let mut fixture = large().await;
    let (by_position, read) = run_task(&fixture).await;
    let span = fixture.request.task.span.take().unwrap();
    assert_eq!(read, span.last - span.first + 1);
    let (in_whole_state, read) = run_task(&fixture).await;
    assert!(read > 2 * LARGE as u64, "{read}");
    assert_eq!(by_position, in_whole_state);
    assert_eq!(by_position.properties["QueueName"], json!("orders"));
}

#[tokio::test(start_paused = true)]
async fn a_state_that_has_changed_is_read_whole() {
    let fixture = large().await;
    // The other queue is now at the position, which has the same length.
    written(&fixture, json!({ "Queue": queue("https://q/others"), "Other": queue("https://q/orders") }));
    let (resource, read) = run_task(&fixture).await;
    assert_eq!(resource.physical_id, "https://q/others");
    assert!(read > 2 * LARGE as u64);

    let mut kept = queue("https://q/orders");
    kept["deletionPolicy"] = json!("Retain");
    written(&fixture, json!({ "Queue": kept }));
    let result = fixture.delete().await;
    assert_eq!((result.outcome, result.reason.as_ref().map(|reason| reason.name())), (TaskOutcome::Failed, Some("Retained")));

    written(&fixture, json!({}));
    let result = fixture.delete().await;
    assert_eq!((result.outcome, result.already, result.reason), (TaskOutcome::Deleted, true, Some(Code::RecordGone.into())));

    fixture.store.memory.raw_delete(&fixture.request.run.key().state());
    let result = fixture.delete().await;
    assert_eq!(
        (result.outcome, result.reason.as_ref().map(|reason| reason.name())),
        (TaskOutcome::InProgress, Some("StateNotFound"))
    );
}

#[tokio::test(start_paused = true)]
async fn with_a_wrong_position_the_state_is_read_whole() {
    let mut fixture = large().await;
    let (right, other, behind) =
        (fixture.request.task.span.clone().unwrap(), span(&fixture, "Other").await, span(&fixture, "Behind").await);
    let moved = |first: i64, last: i64| Span {
        first: right.first.checked_add_signed(first).unwrap(),
        last: right.last.checked_add_signed(last).unwrap(),
        ..right.clone()
    };
    let far = Span { first: 10_000_000, last: 10_000_050, ..right.clone() };
    let backwards = Span { first: right.last, last: right.first, ..right.clone() };
    for wrong in [moved(1, 0), moved(0, -1), moved(-1, 0), moved(0, 1), moved(1, 1), other, behind, far, backwards] {
        fixture.request.task.span = Some(wrong.clone());
        let (resource, read) = run_task(&fixture).await;
        assert_eq!((resource.logical_id.as_str(), resource.physical_id.as_str()), ("Queue", "https://q/orders"), "{wrong:?}");
        assert!(read > 2 * LARGE as u64, "{wrong:?}");
    }
    // The position is right, but the type differs from the task's.
    fixture.request.task.span = Some(right);
    fixture.request.task.resource_type = "AWS::SNS::Topic".into();
    let (resource, read) = run_task(&fixture).await;
    assert_eq!(resource.resource_type, "AWS::SQS::Queue");
    assert!(read > 2 * LARGE as u64);
}

/// The state is not read a second time.
#[tokio::test(start_paused = true)]
async fn if_the_position_cannot_be_read_the_resource_does_not_count_as_deleted() {
    for (kind, code) in [(BucketErrorKind::Denied, "Unavailable"), (BucketErrorKind::Unavailable, "Unavailable")] {
        let fixture = large().await;
        *fixture.store.rules.fails.lock().unwrap() = Some(("/state.json", kind));
        let result = fixture.delete().await;
        assert_eq!((result.outcome, result.reason.as_ref().map(|reason| reason.name())), (TaskOutcome::InProgress, Some(code)));
        assert_eq!((fixture.call_count(), fixture.store.rules.state_reads.load(Ordering::SeqCst)), (0, 1));
    }
}
