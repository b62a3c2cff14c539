use std::time::Duration;

use serde_json::json;

use super::super::DRAIN;
use super::{Bench, QUEUE, crashed};
use crate::stored::record::PlanNext;
use crate::{Status, TaskOutcome};

#[test]
fn a_resource_has_failed_after_four_crashes_of_its_worker() {
    let mut bench = Bench::new(json!([["A", QUEUE, null, {}, ["B"]], ["B", QUEUE]]));
    bench.plan(&[]);
    for crash in 1..=3 {
        let result = crashed(&bench, "A");
        assert_eq!(bench.plan(&[result]), PlanNext::Wait, "crash {crash}");
        assert!(bench.seconds() <= 3, "a call that may not have begun is repeated soon: {}", bench.seconds());
        bench.now += Duration::from_secs(3);
        assert_eq!(bench.plan(&[]), PlanNext::Wave, "crash {crash}");
    }
    let result = crashed(&bench, "A");
    bench.plan(&[result]);
    assert_eq!((bench.status("A"), bench.code("A")), (Status::Failed, Some("WorkerCrashed")));
    assert_eq!(bench.status("B"), Status::Blocked);
}

// It is unknown what the worker did.
#[test]
fn a_missing_result_counts_as_a_crash() {
    let mut bench = Bench::new(json!([["A", QUEUE], ["B", QUEUE]]));
    bench.plan(&[]);
    let only = [bench.result("A", TaskOutcome::Deleted)];
    assert_eq!(bench.plan(&only), PlanNext::Wait);
    assert_eq!((bench.status("B"), bench.row("B").delete.crashes), (Status::InProgress, 1));
    assert_eq!(bench.code("B"), Some("WorkerCrashed"));
}

// It ends 75 s after the last call that crashed or was retried.
#[test]
fn a_run_ends_when_no_crashed_call_can_be_running() {
    for retry in [false, true] {
        let mut bench = Bench::new(json!([["A", QUEUE]]));
        bench.plan(&[]);
        let at = bench.now;
        if retry {
            let mut result = bench.result("A", TaskOutcome::Deleted);
            result.retry = 1;
            assert_eq!(bench.plan(&[result]), PlanNext::Wait);
        } else {
            let result = crashed(&bench, "A");
            assert_eq!(bench.plan(&[result]), PlanNext::Wait);
            bench.now += Duration::from_secs(2);
            assert_eq!(bench.plan(&[]), PlanNext::Wave);
            let result = bench.result("A", TaskOutcome::Deleted);
            assert_eq!(bench.plan(&[result]), PlanNext::Wait);
        }
        assert_eq!(bench.status("A"), Status::Deleted);
        assert_eq!(Duration::from_secs(bench.seconds()), at + DRAIN - bench.now);
        bench.now = at + DRAIN - Duration::from_millis(1);
        assert_eq!(bench.plan(&[]), PlanNext::Wait);
        assert_eq!(bench.seconds(), 1, "a wait has whole seconds and at least one");
        bench.now += Duration::from_millis(1);
        assert_eq!(bench.plan(&[]), PlanNext::Finish);
    }
}

#[test]
fn a_run_with_an_error_also_waits_for_crashed_calls() {
    let mut bench = Bench::new(json!([["A", QUEUE], ["B", QUEUE]]));
    bench.plan(&[]);
    let results = [crashed(&bench, "A"), bench.result("B", TaskOutcome::Deleted)];
    bench.plan(&results);
    bench.record.run_error = Some(ebb_model::RunResult::Error.because("an illegal change"));
    assert_eq!(bench.plan(&[]), PlanNext::Wait);
    bench.now += DRAIN;
    assert_eq!(bench.plan(&[]), PlanNext::Finish);
}
