use std::time::Duration;

use ebb_model::{CallbackContext, Code, Instant, Reason};
use serde_json::json;

use super::{Bench, CLEAR, NAT, QUEUE, TABLE};
use crate::stored::record::PlanNext;
use crate::{Status, TaskOutcome};

#[test]
fn the_planner_waits_until_the_next_poll_is_due() {
    let mut bench = Bench::new(json!([["Nat", NAT], ["Queue", QUEUE]]));
    bench.plan(&[]);
    let mut results = bench.all(TaskOutcome::InProgress);
    results[0].callback_delay = Some(Duration::from_secs(30));
    results[1].callback_delay = Some(Duration::from_secs(9));
    results = results.into_iter().map(|result| result.because(Reason::aws("Busy"), "not yet")).collect();
    assert_eq!((results[0].id.as_str(), results[1].id.as_str()), ("S/Nat", "S/Queue"), "longest remaining path first");
    assert_eq!(bench.plan(&results), PlanNext::Wait);
    assert!((9..=10).contains(&bench.seconds()), "{}", bench.seconds());
    bench.now += Duration::from_secs(10);
    assert_eq!(bench.plan(&results), PlanNext::Wave, "the old results count once");
    assert_eq!(bench.wave(), ["Queue"]);
    let result = bench.result("Queue", TaskOutcome::Deleted);
    assert_eq!(bench.plan(&[result]), PlanNext::Wait);
    assert!((18..=22).contains(&bench.seconds()), "{}", bench.seconds());
}

#[test]
fn a_slow_delete_delays_only_the_resources_that_it_needs() {
    let mut bench =
        Bench::new(json!([["Nat", NAT, null, {}, ["Base"]], ["Base", QUEUE], ["A", QUEUE, null, {}, ["B"]], ["B", QUEUE]]));
    bench.plan(&[]);
    let results = [bench.result("Nat", TaskOutcome::InProgress), bench.result("A", TaskOutcome::Deleted)];
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!(bench.wave(), ["Nat", "B"]);
    let results = [bench.result("Nat", TaskOutcome::InProgress), bench.result("B", TaskOutcome::Deleted)];
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!(bench.wave(), ["Nat"], "there is nothing else to do, so a worker waits for it");
    assert_eq!(bench.status("Base"), Status::Waiting);
}

#[test]
fn no_worker_waits_for_a_delete_after_an_error() {
    let mut bench = Bench::new(json!([["Nat", NAT]]));
    bench.plan(&[]);
    let mut result = bench.result("Nat", TaskOutcome::InProgress).because(Reason::aws("ServiceInternalError"), "trying again");
    result.callback_delay = Some(Duration::from_secs(20));
    assert_eq!(bench.plan(&[result]), PlanNext::Wait);
    assert!((18..=22).contains(&bench.seconds()), "{}", bench.seconds());
}

// Each delete lets another one begin, and a wave ends with its slowest task. So only one worker waits, and none while deletes begin.
#[test]
fn one_worker_waits_for_the_delete_with_the_longest_remaining_path() {
    let rows = json!([
        ["Db", "AWS::RDS::DBInstance", null, {}, ["Base"]],
        ["Base", QUEUE],
        ["Nat", NAT, null, {}, ["Vpc"]],
        ["Vpc", "AWS::EC2::VPC"],
        ["A", QUEUE, null, {}, ["B"]],
        ["B", QUEUE]
    ]);
    let mut bench = Bench::with(rows, json!({"deleteData": true, "removeProtection": true}));
    bench.plan_after_checks();
    let waits = |bench: &Bench| bench.tasks().iter().map(|task| task.max_wait.as_millis()).collect::<Vec<_>>();
    assert_eq!((bench.wave(), waits(&bench)), (vec!["Db".to_owned(), "Nat".to_owned(), "A".to_owned()], vec![0, 0, 0]));
    let results = ["Db", "Nat"].map(|id| bench.result(id, TaskOutcome::InProgress));
    let results = [&results[..], &[bench.result("A", TaskOutcome::Deleted)]].concat();
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!((bench.wave(), waits(&bench)), (vec!["B".to_owned()], vec![0]));
    bench.now += Duration::from_secs(1);
    let results = bench.all(TaskOutcome::Deleted);
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!((bench.wave(), waits(&bench)), (vec!["Db".to_owned(), "Nat".to_owned()], vec![30_000, 0]));
}

// The planner reads the lock after each wait.
#[test]
fn a_single_wait_lasts_two_minutes_at_most() {
    let mut bench = Bench::new(json!([["Nat", NAT]]));
    bench.plan(&[]);
    let mut result = bench.result("Nat", TaskOutcome::InProgress).because(Reason::aws("Busy"), "not yet");
    result.callback_delay = Some(Duration::from_hours(1));
    bench.plan(&[result]);
    assert_eq!(bench.seconds(), 120);
    bench.now += Duration::from_mins(2);
    assert_eq!(bench.plan(&[]), PlanNext::Wait, "the poll is not due yet");
    assert_eq!(bench.status("Nat"), Status::InProgress);
}

// For example, a bucket has more pages of objects to delete.
#[test]
fn a_call_with_more_work_is_repeated_at_once() {
    let mut bench = Bench::with(json!([["B", "AWS::S3::Bucket"]]), json!({"deleteData": true, "removeProtection": true}));
    bench.plan_after_checks();
    let mut result = bench.result("B", TaskOutcome::InProgress);
    result.callback_delay = Some(Duration::ZERO);
    let context = CallbackContext::from(json!({"page": 2}));
    result.callback_context = Some(context.clone());
    assert_eq!(bench.plan(&[result]), PlanNext::Wave);
    assert_eq!(bench.tasks()[0].callback_context, context);
    // An answer without a callback context keeps the one before.
    let mut result = bench.result("B", TaskOutcome::InProgress);
    result.callback_delay = Some(Duration::ZERO);
    bench.plan(&[result]);
    assert_eq!(bench.tasks()[0].callback_context, context);
}

#[test]
fn a_call_is_repeated_if_the_fence_was_closed() {
    let mut bench = Bench::new(json!([["A", "AWS::OpenSearchService::Domain"]]));
    bench.plan_after_checks();
    for _ in 0..6 {
        let shut = bench.result("A", TaskOutcome::InProgress).because(Code::FenceClosed, "the lock is closed");
        assert_eq!(bench.plan(&[shut]), PlanNext::Wait);
        assert!(bench.seconds() <= 3, "nothing was begun: {}", bench.seconds());
        bench.now += Duration::from_secs(3);
        assert_eq!(bench.plan(&[]), PlanNext::Wave);
    }
    assert_eq!((bench.row("A").delete.crashes, bench.record.drain_until), (0, Instant::EPOCH));
}

#[test]
fn a_paused_run_waits_and_starts_nothing() {
    let mut bench = Bench::new(json!([["Table", TABLE], ["A", QUEUE]]));
    bench.paused = true;
    for _ in 0..3 {
        assert_eq!(bench.plan(&[]), PlanNext::Wait);
        assert_eq!(bench.seconds(), 60);
        assert!(bench.wave().is_empty());
    }
    bench.paused = false;
    assert_eq!(bench.plan(&[]), PlanNext::Wave);
    // Results that arrive during a pause count.
    bench.paused = true;
    let results = bench.all(CLEAR);
    assert_eq!(bench.plan(&results), PlanNext::Wait);
    assert!(bench.row("Table").check.result.is_some());
    bench.paused = false;
    bench.plan(&[]);
    bench.paused = true;
    let results = bench.all(TaskOutcome::Deleted);
    assert_eq!(bench.plan(&results), PlanNext::Finish, "with nothing left to delete the run may end");
}

#[test]
fn the_time_of_a_plan_never_goes_back() {
    let mut bench = Bench::new(json!([["A", QUEUE]]));
    bench.now += Duration::from_secs(5);
    bench.plan(&[]);
    let at = bench.record.at;
    bench.now -= Duration::from_mins(1);
    let result = bench.result("A", TaskOutcome::Deleted);
    bench.plan(&[result]);
    assert_eq!((bench.record.at, bench.row("A").delete.ended_at), (at, at));
}

#[test]
fn a_retry_does_not_come_earlier_because_of_other_polls() {
    let mut bench = Bench::new(json!([["A", QUEUE], ["B", QUEUE]]));
    bench.plan(&[]);
    let mut results = bench.all(TaskOutcome::InProgress);
    results[1] = results[1].clone().because(Reason::aws("Throttling"), "too fast");
    results[1].callback_delay = Some(Duration::from_secs(4));
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!(bench.wave(), ["A"]);
}
