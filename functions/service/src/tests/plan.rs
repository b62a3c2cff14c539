use std::time::Duration;

use ebb_api::payload::{PlanAnswer, PlanNext};
use ebb_engine::lock::{Identity, LockBody};
use ebb_engine::{Status, TaskOutcome};
use ebb_model::{BucketErrorKind, Instant, Preflight, Run, RunResult};
use serde_json::{Value, json};

use crate::testing::*;

const FAST: fn() -> Value = || json!({"deleteData": true, "removeProtection": true});

/// A fixture with the state and the lock of the stack EdgeNetwork.
fn network() -> (Fixture, Run) {
    let fixture = Fixture::new();
    let run = run("EdgeNetwork", "us-east-1", FAST());
    fixture.put(&run.key().state(), NETWORK);
    fixture.put_lock(&run.key(), &run, None);
    (fixture, run)
}

#[track_caller]
fn stopped(answer: &PlanAnswer, run_result: RunResult) -> String {
    assert_eq!((answer.next, answer.fail.error.as_deref()), (PlanNext::Stop, Some(run_result.name())), "{answer:?}");
    let cause: Value = serde_json::from_str(answer.fail.cause.as_deref().unwrap()).unwrap();
    assert_eq!(cause["result"], json!(run_result.name()));
    cause["message"].as_str().unwrap().to_owned()
}

// The state's `lastModified` is the time in the record.
#[tokio::test(start_paused = true)]
async fn the_run_record_is_written_before_the_state() {
    let (fixture, run) = network();
    let mut segment = Segment::new(&fixture, run.clone());
    let first = segment.plan_after_checks().await;
    assert_eq!((first.next, first.step, first.wave, first.tasks.len()), (PlanNext::Wave, 2, Some(2), 3));
    let (record, state) = (run.key().run_record(&run.run_id), run.key().state());
    assert!(fixture.calls().contains(&format!("PUT {record}")));
    assert_eq!(fixture.object(&state).as_deref(), Some(NETWORK), "the state is not written before the first delete");

    fixture.wait(Duration::from_millis(1_500)).await;
    segment.all(TaskOutcome::Deleted, &[("PagingAlarm26", TaskOutcome::Failed)]);
    segment.plan().await;
    let calls = fixture.calls();
    let at = |call: &str| calls.iter().position(|c| c == call).unwrap_or_else(|| panic!("{call} in {calls:?}"));
    assert!(at(&format!("PUT {record}")) < at(&format!("PUT {state}")));
    let written: Value = serde_json::from_str(&fixture.object(&state).unwrap()).unwrap();
    let rows = written["resources"].as_object().unwrap();
    assert!(!rows.contains_key("CacheFromWorker18") && !rows.contains_key("TickPermission24"));
    assert!(rows.contains_key("PagingAlarm26"), "a resource whose delete failed stays in the state");
    assert_eq!(written["lastModified"], json!(fixture.record(&run).at));
}

// In a warm container and in a new one.
#[tokio::test(start_paused = true)]
async fn a_repeated_call_returns_the_same_bytes_and_changes_nothing() {
    let (mut fixture, run) = network();
    let mut requests = Vec::new();
    {
        let mut segment = Segment::new(&fixture, run.clone());
        for _ in 0..4 {
            requests.push(segment.request.clone());
            segment.plan().await;
            segment.all(TaskOutcome::Deleted, &[]);
        }
    }
    // The request of the last plan is repeated: the record is already one step ahead of it.
    let last = requests.pop().unwrap();
    let before = fixture.everything();
    let first = fixture.plan_value(&last).await;
    fixture.wait(Duration::from_mins(1)).await;
    assert_eq!(serde_json::to_string(&fixture.plan_value(&last).await).unwrap(), serde_json::to_string(&first).unwrap());
    fixture.cold();
    assert_eq!(serde_json::to_string(&fixture.plan_value(&last).await).unwrap(), serde_json::to_string(&first).unwrap());
    assert_eq!(fixture.everything(), before);
    assert_eq!(first["next"], json!("wave"));
}

#[tokio::test(start_paused = true)]
async fn every_plan_of_a_run_can_be_repeated_in_a_new_container() {
    for sample in [(NETWORK, "EdgeNetwork"), (REST_API, "OrdersApi")] {
        let mut fixture = Fixture::new();
        let run = run(sample.1, serde_json::from_str::<Value>(sample.0).unwrap()["region"].as_str().unwrap(), FAST());
        fixture.put(&run.key().state(), sample.0);
        fixture.put_lock(&run.key(), &run, None);
        let mut request = ebb_api::payload::PlanRequest { run, segment: 1, step: 0, errors_since: None, results: Vec::new() };
        loop {
            let first = fixture.plan_value(&request).await;
            fixture.cold();
            let again = fixture.plan_value(&request).await;
            assert_eq!(serde_json::to_string(&again).unwrap(), serde_json::to_string(&first).unwrap());
            let answer: PlanAnswer = serde_json::from_value(first).unwrap();
            if answer.next == PlanNext::Finish {
                break;
            }
            request.step = answer.step;
            request.results =
                answer.tasks.iter().map(|task| ebb_engine::TaskResult::new(&task.id, task.step, TaskOutcome::Deleted)).collect();
        }
    }
}

#[tokio::test(start_paused = true)]
async fn without_an_open_lock_the_segment_ends_and_nothing_is_written() {
    for first in [true, false] {
        for case in ["closed", "foreign", "deleted", "short", "unreadable"] {
            let (fixture, run) = network();
            let mut segment = Segment::new(&fixture, run.clone());
            if !first {
                segment.plan().await;
                segment.all(TaskOutcome::Deleted, &[]);
            }
            let me = Identity::from_run(&run);
            let now = T;
            match case {
                "closed" => fixture.put_lock(&run.key(), &run, Some(LockBody::closed(&me, None, now))),
                "foreign" => {
                    fixture.put_lock(&run.key(), &run, Some(LockBody { owner: "jo@host:1".into(), ..LockBody::open(&me, now) }))
                }
                "short" => fixture.put_lock(
                    &run.key(),
                    &run,
                    Some(LockBody { expires_at: now + Duration::from_secs(59), ..LockBody::open(&me, now) }),
                ),
                "unreadable" => drop(fixture.put(&run.key().lock(), "{")),
                _ => fixture.bucket.memory.raw_delete(&run.key().lock()),
            }
            let before = fixture.everything();
            let answer = segment.plan().await;
            stopped(&answer, RunResult::LockLost);
            assert!(answer.tasks.is_empty());
            assert_eq!(fixture.everything(), before, "{case}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn without_the_lock_of_a_nested_stack_the_segment_ends() {
    let fixture = Fixture::new();
    let run = run("Storefront", "us-east-1", FAST());
    let child = run.key().sibling("Storefront~SearchNested1B");
    fixture.put(&run.key().state(), PARENT);
    fixture.put(&child.state(), CHILD);
    fixture.put_lock(&run.key(), &run, None);
    let message = stopped(&Segment::new(&fixture, run.clone()).plan().await, RunResult::LockLost);
    assert!(message.contains("SearchNested1B"), "{message}");
    fixture.put_lock(&child, &run, None);
    let mut segment = Segment::new(&fixture, run.clone());
    assert_eq!(segment.plan().await.next, PlanNext::Wave);
    fixture.bucket.memory.raw_delete(&child.lock());
    segment.all(TaskOutcome::Deleted, &[]);
    stopped(&segment.plan().await, RunResult::LockLost);
}

// The run must not start again from the beginning.
#[tokio::test(start_paused = true)]
async fn a_missing_or_invalid_run_record_ends_the_run() {
    let (fixture, run) = network();
    let mut segment = Segment::new(&fixture, run.clone());
    segment.plan().await;
    let key = run.key().run_record(&run.run_id);
    let record = fixture.object(&key).unwrap();
    for body in
        [record.replace("nightly-7", "nightly-8"), "{".into(), record.replacen("\"recordVersion\":", "\"recordVersion\":9", 1)]
    {
        fixture.put(&key, &body);
        stopped(&fixture.plan(&segment.request).await, RunResult::RunRecordLost);
    }
    let before = fixture.object(&run.key().state());
    fixture.bucket.memory.raw_delete(&key);
    segment.all(TaskOutcome::Deleted, &[]);
    stopped(&fixture.plan(&segment.request).await, RunResult::RunRecordLost);
    // A new segment does not start over either.
    let next = ebb_api::payload::PlanRequest { segment: 2, step: 0, errors_since: None, results: Vec::new(), run: run.clone() };
    stopped(&fixture.plan(&next).await, RunResult::RunRecordLost);
    // Someone has restored an older record.
    fixture.put(&key, &record);
    let ahead = ebb_api::payload::PlanRequest { segment: 1, step: 7, errors_since: None, results: Vec::new(), run: run.clone() };
    stopped(&fixture.plan(&ahead).await, RunResult::RunRecordLost);
    assert_eq!(fixture.object(&run.key().state()), before);
}

#[tokio::test(start_paused = true)]
async fn if_someone_without_the_lock_changes_the_state_the_run_stops() {
    for cold in [false, true] {
        for gone in [false, true] {
            let (mut fixture, run) = network();
            let mut request = {
                let mut segment = Segment::new(&fixture, run.clone());
                segment.plan_after_checks().await;
                segment.all(TaskOutcome::Deleted, &[]);
                segment.request
            };
            match gone {
                true => fixture.bucket.memory.raw_delete(&run.key().state()),
                false => drop(fixture.put(&run.key().state(), &edit(NETWORK, |state| state["lastModified"] = json!(1)))),
            }
            if cold {
                fixture.cold();
            }
            let foreign = fixture.object(&run.key().state());
            stopped(&fixture.plan(&request).await, RunResult::StateConflict);
            // A repeated call in a new container returns the same.
            request.step = fixture.record(&run).step;
            fixture.cold();
            stopped(&fixture.plan(&request).await, RunResult::StateConflict);
            assert_eq!(fixture.object(&run.key().state()), foreign, "cold {cold}, gone {gone}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn the_first_plan_repeats_the_checks_and_records_a_refusal() {
    for (state, run_result) in [
        (edit(NETWORK, |state| state["version"] = json!(20)), RunResult::UnsupportedVersion),
        (edit(NETWORK, |state| state["resources"] = json!([])), RunResult::MalformedState),
        (edit(NETWORK, |state| state["region"] = json!("us-east-2")), RunResult::RegionMismatch),
        (
            edit(NETWORK, |state| state["resources"]["WorkerGroup16"]["dependencies"] = json!(["Worker19"])),
            RunResult::CircularDependency,
        ),
    ] {
        let (fixture, run) = network();
        fixture.put(&run.key().state(), &state);
        let answer = Segment::new(&fixture, run.clone()).plan().await;
        assert_eq!((answer.next, answer.fail.error.as_deref()), (PlanNext::Finish, Some(run_result.name())));
        assert_eq!(fixture.record(&run).run_error.unwrap().run_result, run_result);
        assert_eq!(fixture.object(&run.key().state()), Some(state));
    }
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_was_deployed_while_the_run_waited_for_the_lock_is_refused() {
    let written: Value = serde_json::from_str(NETWORK).unwrap();
    let written = Instant::from_json(&written["lastModified"]);
    for (fresh, dry_run) in [(true, false), (true, true), (false, false)] {
        let (fixture, mut run) = network();
        run.dry_run = dry_run;
        run.expected_last_modified = written;
        let state = if fresh { edit(NETWORK, |state| state["lastModified"] = T.as_millis().into()) } else { NETWORK.to_owned() };
        fixture.put(&run.key().state(), &state);
        let mut segment = Segment::new(&fixture, run.clone());
        let answer = segment.plan_after_checks().await;
        if fresh {
            // A dry run succeeds and says why a teardown would be refused.
            assert_eq!((answer.next, answer.fail.error.as_deref()), (PlanNext::Finish, (!dry_run).then_some("Refused")));
            assert_eq!(fixture.record(&run).run_error, Some(ebb_model::request::run::deployed_again(Some(T))));
            assert!(fixture.record(&run).resources.is_empty());
            assert_eq!(fixture.object(&run.key().state()), Some(state));
            continue;
        }
        // The run's own writes do not count as a deployment.
        fixture.wait(Duration::from_millis(1_500)).await;
        segment.all(TaskOutcome::Deleted, &[]);
        assert_eq!(segment.plan().await.next, PlanNext::Wave);
        let trimmed: Value = serde_json::from_str(&fixture.object(&run.key().state()).unwrap()).unwrap();
        assert_ne!(Instant::from_json(&trimmed["lastModified"]), written);
        segment.all(TaskOutcome::Deleted, &[]);
        assert_eq!(segment.plan().await.next, PlanNext::Wave);
    }
}

#[tokio::test(start_paused = true)]
async fn if_a_neighbours_state_is_busy_the_plan_is_retried_and_if_it_is_denied_the_run_is_refused() {
    let billing = "cdkd/Billing/us-east-1/state.json";
    let fixture = Fixture::new();
    let run = run("SharedBus", "us-east-1", FAST());
    fixture.put(&run.key().state(), EXPORTER);
    fixture.put(billing, "{}");
    fixture.put_lock(&run.key(), &run, None);
    let mut segment = Segment::new(&fixture, run.clone());
    fixture.fail(format!("GET {billing}"), 1, BucketErrorKind::Unavailable);
    let answer = segment.plan().await;
    assert_eq!((answer.next, answer.step, answer.seconds), (PlanNext::Wait, 0, Some(15)));
    fixture.fail(format!("GET {billing}"), 1, BucketErrorKind::Denied);
    let answer = segment.plan().await;
    assert_eq!((answer.next, answer.fail.error.as_deref()), (PlanNext::Finish, Some("AccessDenied")));
    assert!(fixture.record(&run).run_error.unwrap().message.contains(billing));
    assert_eq!(fixture.object(&run.key().state()).as_deref(), Some(EXPORTER));
}

/// Otherwise the segment would try again until its history is full.
#[tokio::test(start_paused = true)]
async fn an_error_of_the_bucket_that_does_not_pass_ends_the_run() {
    let (fixture, run) = network();
    let mut segment = Segment::new(&fixture, run.clone());
    fixture.fail(format!("GET {}", run.key().state()), 1_000, BucketErrorKind::Unavailable);
    let mut tries = 0;
    let end = loop {
        let answer = segment.plan().await;
        if answer.next != PlanNext::Wait {
            break answer;
        }
        (tries, segment.request.errors_since) = (tries + 1, answer.errors_since);
        fixture.wait(Duration::from_secs(answer.seconds.unwrap())).await;
    };
    assert_eq!((tries, end.next, end.fail.error.as_deref()), (40, PlanNext::Stop, Some("Error")));
    assert!(end.fail.cause.unwrap().contains("state.json"));
}

// cdkd ignores such a state, too.
#[tokio::test(start_paused = true)]
async fn a_neighbours_state_that_cannot_be_parsed_is_the_first_warning() {
    let fixture = Fixture::new();
    let run = run("SharedBus", "us-east-1", FAST());
    let state = edit(EXPORTER, |state| {
        let rows = state["resources"].as_object_mut().unwrap();
        rows.values_mut().next().unwrap()["dependencies"] = json!(["NotThere"]);
    });
    fixture.put(&run.key().state(), &state);
    fixture.put("cdkd/Billing/us-east-1/state.json", "{");
    fixture.put_lock(&run.key(), &run, None);
    assert_eq!(Segment::new(&fixture, run.clone()).plan().await.next, PlanNext::Wave);
    let warnings = fixture.record(&run).warnings.texts();
    let expected = "Ebb could not parse cdkd/Billing/us-east-1/state.json, so it only searched the text for shared resources: \
                    it is no JSON object";
    assert_eq!((warnings.len(), warnings[0].as_str()), (1, expected), "{warnings:?}");
}

#[tokio::test(start_paused = true)]
async fn if_the_state_was_deleted_before_the_lock_there_is_nothing_to_do() {
    let (fixture, run) = network();
    fixture.bucket.memory.raw_delete(&run.key().state());
    let answer = Segment::new(&fixture, run.clone()).plan().await;
    assert_eq!((answer.next, answer.fail.error), (PlanNext::Finish, None));
    assert!(fixture.record(&run).absent);
}

// An error that a person has to fix stops the run.
#[tokio::test(start_paused = true)]
async fn after_a_temporary_error_the_same_step_is_tried_again() {
    let (fixture, run) = network();
    let key = run.key();
    let record = key.run_record(&run.run_id);
    let mut segment = Segment::new(&fixture, run.clone());
    for call in [
        format!("GET {record}"),
        format!("GET {}", key.lock()),
        format!("GET {}", key.state()),
        "LIST cdkd/EdgeNetwork~".into(),
        format!("PUT {record}"),
    ] {
        fixture.fail(call.clone(), 1, BucketErrorKind::Unavailable);
        let answer = segment.plan().await;
        assert_eq!((answer.next, answer.step, answer.seconds), (PlanNext::Wait, 0, Some(15)), "{call}");
        assert!(fixture.object(&record).is_none());
    }
    fixture.refuses(Some(RunResult::Error.because("the role could not be assumed")));
    assert_eq!(segment.plan().await.next, PlanNext::Wait);
    fixture.refuses(None);
    assert_eq!(segment.plan().await.next, PlanNext::Wave);
    segment.all(TaskOutcome::Deleted, &[]);
    fixture.fail(format!("GET {}", key.lock()), 1, BucketErrorKind::Unknown);
    let answer = segment.plan().await;
    assert_eq!((answer.next, answer.step), (PlanNext::Wait, 1));
    let answer = segment.plan().await;
    assert_eq!((answer.next, answer.step), (PlanNext::Wave, 2), "the results were not lost");

    for call in [format!("PUT {record}"), format!("GET {record}"), format!("PUT {}", key.state())] {
        segment.all(TaskOutcome::Deleted, &[]);
        fixture.fail(call.clone(), 1, BucketErrorKind::Denied);
        stopped(&fixture.plan(&segment.request).await, RunResult::AccessDenied);
    }
}

#[tokio::test(start_paused = true)]
async fn while_the_app_is_paused_a_run_waits() {
    let (mut fixture, run) = network();
    fixture.restart(&[("EBB_PAUSED", "true")]);
    let answer = Segment::new(&fixture, run.clone()).plan().await;
    assert_eq!((answer.next, answer.seconds, answer.step), (PlanNext::Wait, Some(60), 1));
    fixture.restart(&[("EBB_PAUSED", "false")]);
    let mut segment = Segment::new(&fixture, run.clone());
    segment.request.step = 1;
    assert_eq!(segment.plan().await.next, PlanNext::Wave);
}

#[tokio::test(start_paused = true)]
async fn a_run_that_has_ended_cannot_continue() {
    let (fixture, run) = network();
    let mut segment = Segment::new(&fixture, run.clone());
    segment.plan().await;
    let mut record = fixture.record(&run);
    record.ended = Some(ebb_engine::stored::record::Ended { result: RunResult::Interrupted, at: T, message: None });
    fixture.put(&run.key().run_record(&run.run_id), &serde_json::to_string(&record).unwrap());
    stopped(&segment.plan().await, RunResult::LockLost);
}

// It has no lock, and writes only its run record.
#[tokio::test(start_paused = true)]
async fn a_dry_run_changes_no_state() {
    let fixture = Fixture::new();
    let run = ebb_model::Run {
        confirm_resources: vec!["CatalogTable0A".into()],
        ..run("Storefront", "us-east-1", json!({"dryRun": true}))
    };
    fixture.put(&run.key().state(), PARENT);
    fixture.put("cdkd/Storefront~SearchNested1B/us-east-1/state.json", &edit(CHILD, |state| state["resources"] = json!({})));
    let states = fixture.everything();
    let mut segment = Segment::new(&fixture, run.clone());
    let answer = segment.plan().await;
    assert!(answer.next == PlanNext::Wave && answer.tasks.iter().all(|task| task.is_preflight()));
    segment.all(TaskOutcome::Checked(Preflight::Clear), &[]);
    assert_eq!(segment.plan().await.next, PlanNext::Finish);
    let mut after = fixture.everything();
    after.retain(|(key, _)| !key.starts_with("ebb/"));
    assert_eq!(after, states);
    assert!(fixture.record(&run).resources.values().all(|row| row.status == Status::Waiting));
}
