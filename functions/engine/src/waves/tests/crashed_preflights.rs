use std::time::Duration;

use ebb_model::{Code, Instant, RunResult};
use serde_json::json;

use super::{Bench, QUEUE, TABLE, crashed};
use crate::stored::record::PlanNext;
use crate::{Status, TaskOutcome};

// No delete has begun, so the record has no start time.
#[test]
fn after_four_crashes_of_its_preflight_check_a_resource_has_failed() {
    let mut bench = Bench::new(json!([["Table", TABLE, null, {}, ["Base"]], ["Base", QUEUE]]));
    bench.plan(&[]);
    let (mut preflights, mut plans) = (0, 0);
    while bench.status("Table") != Status::Failed {
        plans += 1;
        assert!(plans < 20, "it ends");
        let crash = bench.tasks().first().map(|task| {
            assert!(task.is_preflight() && task.id == "S/Table");
            crashed(&bench, "Table")
        });
        preflights += usize::from(crash.is_some());
        bench.now += Duration::from_secs(bench.seconds());
        bench.plan(crash.as_slice());
    }
    let row = bench.row("Table");
    assert_eq!(
        (preflights, row.reason.clone(), row.delete.started_at, row.delete.wave),
        (4, Some(Code::WorkerCrashed.into()), Instant::EPOCH, 0)
    );
    assert_eq!(bench.status("Base"), Status::Blocked);
}

// In a new account, only ten functions run at the same time.
#[test]
fn a_preflight_check_is_repeated_until_its_worker_starts() {
    let mut bench = Bench::new(json!([["Table", TABLE], ["Queue", QUEUE]]));
    bench.plan(&[]);
    for _ in 0..20 {
        let result = bench.result("Table", TaskOutcome::InProgress).because(Code::WorkerNotStarted, "the account's limit");
        assert_eq!((bench.plan(&[result]), bench.seconds()), (PlanNext::Wait, 15));
        bench.now += Duration::from_secs(15);
        assert_eq!(bench.plan(&[]), PlanNext::Wave);
        assert!(bench.wave() == ["Table"] && bench.tasks()[0].is_preflight(), "nothing is deleted meanwhile");
    }
    let protected = bench.refuses("Table", Code::Protected, "deletion protection is on");
    assert_eq!((bench.plan(&[protected]), bench.status("Queue")), (PlanNext::Finish, Status::Waiting));
}

// For example, someone has set the reserved concurrency of the worker to zero. The run holds its lock meanwhile.
#[test]
fn a_run_is_refused_if_no_worker_starts_for_an_hour() {
    let mut bench = Bench::new(json!([["Table", TABLE]]));
    let begun = bench.now;
    while bench.plan(&[]) == PlanNext::Wave {
        let result = bench.result("Table", TaskOutcome::InProgress).because(Code::WorkerNotStarted, "the account's limit");
        if bench.plan(&[result]) == PlanNext::Wait {
            bench.now += Duration::from_secs(15);
        }
    }
    assert_eq!(bench.now - begun, Duration::from_hours(1));
    let run_error = bench.record.run_error.clone().unwrap();
    assert!(run_error.run_result == RunResult::Refused && run_error.message.contains("WorkerNotStarted"), "{run_error}");
}
