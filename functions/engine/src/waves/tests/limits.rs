use std::time::Duration;

use ebb_model::Reason;
use serde_json::json;

use super::super::{EVENT_BUDGET, MAX_TASKS};
use super::{API, Bench, NAT, QUEUE};
use crate::TaskOutcome;
use crate::stored::record::PlanNext;

#[test]
fn a_worker_waits_until_a_rate_limit_lets_the_next_delete_begin() {
    let mut bench = Bench::new(json!([["A", API], ["B", API], ["Nat", NAT]]));
    bench.plan_after_checks();
    let results = [bench.result("A", TaskOutcome::Deleted), bench.result("Nat", TaskOutcome::InProgress)];
    bench.now += Duration::from_secs(10);
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!((bench.wave(), bench.tasks()[0].max_wait), (vec!["Nat".to_owned()], Duration::from_secs(20)));
    let results = bench.all(TaskOutcome::InProgress);
    bench.now += Duration::from_secs(20);
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert!(bench.wave().contains(&"B".to_owned()));
}

#[test]
fn a_wave_has_a_hundred_tasks_at_most() {
    let mut rows: Vec<_> = (0..250).map(|n| json!([format!("Q{n:03}"), QUEUE])).collect();
    rows.push(json!(["Nat", NAT]));
    let mut bench = Bench::new(rows.into());
    let mut seen = Vec::new();
    bench.plan(&[]);
    assert_eq!(bench.wave()[0], "Nat");
    while bench.record.answer.next == PlanNext::Wave {
        assert!(bench.wave().len() <= MAX_TASKS);
        seen.extend(bench.wave());
        let results = bench.all(TaskOutcome::Deleted);
        bench.plan(&results);
    }
    assert_eq!((seen.len(), bench.record.wave), (251, 4));
}

#[test]
fn a_new_segment_begins_before_the_history_is_full() {
    let rows: Vec<_> = (0..3_000).map(|n| json!([format!("Q{n:04}"), QUEUE])).collect();
    let mut bench = Bench::new(rows.into());
    let (mut plans, mut segments) = (0, 1);
    bench.plan(&[]);
    while bench.record.answer.next != PlanNext::Finish {
        plans += 1;
        assert!(plans < 100);
        assert!(bench.record.events <= EVENT_BUDGET);
        let results = bench.all(TaskOutcome::Deleted);
        if bench.record.answer.next == PlanNext::Again {
            assert!(results.is_empty(), "nothing is in flight when a segment ends");
            assert!(bench.record.events > EVENT_BUDGET - 1_000);
            segments += 1;
            bench.segment = segments;
        }
        bench.plan(&results);
    }
    assert_eq!((segments, bench.record.counts().deleted), (2, 3_000));
    assert_eq!(bench.record.segment, 2);
}

// Waits add events to the history, too.
#[test]
fn a_new_segment_begins_even_if_the_run_only_waits() {
    let mut bench = Bench::new(json!([["Broker", "AWS::AmazonMQ::Broker"]]));
    bench.plan(&[]);
    bench.record.events = EVENT_BUDGET - 5;
    let result = bench.result("Broker", TaskOutcome::InProgress).because(Reason::aws("Busy"), "not yet");
    assert_eq!(bench.plan(&[result]), PlanNext::Again);
    bench.segment = 2;
    assert_eq!(bench.plan(&[]), PlanNext::Wait);
    assert!(bench.record.events < 20);
}

// AWS deletes one REST API in 30 seconds for each account. The one with the longest remaining path is the first.
#[test]
fn deletes_wait_for_the_quota_of_their_type() {
    let mut bench = Bench::new(json!([["A", API], ["B", API], ["C", API, null, {}, ["Nat"]], ["Nat", NAT], ["Q", QUEUE]]));
    let began = bench.now;
    assert_eq!(bench.plan_after_checks(), PlanNext::Wave);
    assert_eq!(bench.wave(), ["C", "Q"]);
    let results = [bench.result("C", TaskOutcome::Deleted), bench.result("Q", TaskOutcome::Deleted)];
    bench.now += Duration::from_secs(1);
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!(bench.wave(), ["Nat"], "the quota of one type does not delay other types");
    let results = bench.all(TaskOutcome::Deleted);
    assert_eq!(bench.plan(&results), PlanNext::Wait, "the other APIs are still waiting");
    assert_eq!(bench.seconds(), 29);
    bench.now = began + Duration::from_millis(29_999);
    assert_eq!(bench.plan(&[]), PlanNext::Wait);
    bench.now = began + Duration::from_secs(30);
    assert_eq!(bench.plan(&[]), PlanNext::Wave);
    assert_eq!(bench.wave(), ["A"]);
    let results = bench.all(TaskOutcome::InProgress);
    bench.now += Duration::from_secs(30);
    bench.plan(&results);
    assert!(bench.wave().contains(&"B".to_owned()), "a delete in progress does not count any more: {:?}", bench.wave());
}

// AWS deletes five resources of an API in a second.
#[test]
fn a_quota_can_allow_several_deletes_at_once() {
    let rows: Vec<_> = (0..12).map(|n| json!([format!("R{n:02}"), "AWS::ApiGateway::Resource"])).collect();
    let mut bench = Bench::new(rows.into());
    let mut waves = Vec::new();
    bench.plan(&[]);
    while bench.record.answer.next != PlanNext::Finish {
        waves.push((bench.wave().len(), bench.seconds()));
        let results = bench.all(TaskOutcome::Deleted);
        bench.now += Duration::from_secs(bench.seconds());
        bench.plan(&results);
    }
    assert_eq!(waves, [(5, 0), (0, 1), (5, 0), (0, 1), (2, 0)]);
}
