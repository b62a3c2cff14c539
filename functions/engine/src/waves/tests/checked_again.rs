use std::time::Duration;

use ebb_model::{Code, Instant, Preflight, Reason, RunResult};
use serde_json::{Value, json};

use super::{Bench, CLEAR, CriticalPath, QUEUE, TABLE};
use crate::graph::testing;
use crate::stored::record::PlanNext;
use crate::{Status, TaskMode, TaskOutcome, TaskResult};

const DENIED: &str = "not authorized to perform: dynamodb:DescribeTable";

fn unknown(bench: &Bench, id: &str) -> TaskResult {
    let (reason, message) = (Reason::aws("AccessDeniedException"), DENIED.into());
    bench.result(id, TaskOutcome::Checked(Preflight::Unknown { reason, message }))
}

/// A table, and a queue that is deleted after it.
fn rows() -> Value {
    json!([["Table", TABLE, null, {}, ["Queue"]], ["Queue", QUEUE], ["Other", QUEUE]])
}

/// Answers every check of the table with an error, until something else is planned. Returns how long that took.
fn without_answer(bench: &mut Bench) -> Duration {
    let begun = bench.now;
    while bench.record.answer.next == PlanNext::Wave && bench.tasks()[0].is_preflight() {
        assert_eq!(bench.wave(), ["Table"], "nothing is deleted meanwhile");
        let result = unknown(bench, "Table");
        while bench.plan(std::slice::from_ref(&result)) == PlanNext::Wait {
            assert!((1..=15).contains(&bench.seconds()));
            bench.now += Duration::from_secs(bench.seconds());
        }
    }
    bench.now - begun
}

// Ebb repeats the check for two minutes.
#[test]
fn a_run_is_refused_if_a_preflight_check_has_no_result() {
    let mut bench = Bench::new(rows());
    bench.plan(&[]);
    assert_eq!(without_answer(&mut bench), Duration::from_mins(2));
    assert_eq!(bench.record.answer.next, PlanNext::Finish);
    let run_error = bench.record.run_error.clone().unwrap();
    assert_eq!(run_error.run_result, RunResult::Refused);
    for text in [
        "Table: ",
        " (NotChecked). Nothing was deleted. ",
        "AccessDeniedException",
        DENIED,
        "Set skipGuarded to leave these resources",
    ] {
        assert!(run_error.message.contains(text), "{text}: {run_error}");
    }
    assert!(bench.record.resources.values().all(|row| row.status == Status::Waiting), "nothing was changed");
}

const API: &str = "AWS::ApiGatewayV2::Api";
const THROTTLE: &str = "TooManyRequestsException";

fn api_with_stage() -> Bench {
    let mut bench = Bench::new(json!([["Api", API], ["Stage", "AWS::ApiGatewayV2::Stage", null, {}, ["Api"]]]));
    bench.plan(&[]);
    bench
}

/// Answers all checks of the wave with an error, and waits for the next wave or the end. Returns the seconds of that wait.
fn interrupt(bench: &mut Bench, code: &str, bookmark: Option<Value>) -> u64 {
    let unknown = TaskOutcome::Checked(Preflight::Unknown { reason: Reason::aws(code), message: "no".into() });
    let with_bookmark = |result| TaskResult { callback_context: bookmark.clone().map(Into::into), ..result };
    let results: Vec<TaskResult> = bench.all(unknown).into_iter().map(with_bookmark).collect();
    let begun = bench.now;
    while bench.plan(&results) == PlanNext::Wait {
        bench.now += Duration::from_secs(bench.seconds());
    }
    (bench.now - begun).as_secs()
}

#[test]
fn a_throttled_check_is_repeated_for_fifteen_minutes_also_after_one_fault() {
    let mut bench = api_with_stage();
    let begun = bench.now;
    while bench.now - begun < Duration::from_mins(5) {
        interrupt(&mut bench, THROTTLE, Some(json!("stuck")));
        assert!(bench.record.run_error.is_none());
    }
    interrupt(&mut bench, "InternalError", None);
    while bench.record.answer.next == PlanNext::Wave {
        interrupt(&mut bench, THROTTLE, Some(json!("stuck")));
    }
    assert!((15..19).contains(&((bench.now - begun).as_secs() / 60)), "{:?}", bench.now - begun);
    let run_error = bench.record.run_error.clone().unwrap();
    assert!(["Api: ", "(NotChecked)", THROTTLE].iter().all(|text| run_error.message.contains(text)), "{run_error}");
}

#[test]
fn checks_that_advance_continue_together_and_the_delete_gets_no_bookmark() {
    let mut bench = api_with_stage();
    // These take more than fifteen minutes.
    for position in 0..200 {
        assert!((5..=10).contains(&interrupt(&mut bench, THROTTLE, Some(json!(position)))));
        let tasks = bench.tasks();
        assert!(crate::waves::share_reads(&tasks));
        assert_eq!(Vec::from_iter(tasks.into_iter().map(|task| task.callback_context.provider)), vec![Some(json!(position)); 2]);
    }
    bench.plan(&bench.all(CLEAR));
    assert_eq!((bench.tasks()[0].mode.clone(), bench.row("Api").delete.callback_context.is_empty()), (TaskMode::Delete, true));
    assert!(bench.tasks()[0].callback_context.is_empty());
}

#[test]
fn only_checks_that_read_the_same_list_are_made_in_one_call() {
    let is_one_call = |bench: &Bench| crate::waves::share_reads(&bench.tasks());
    let mut one = Bench::new(json!([["Api", API], ["Table", TABLE]]));
    one.plan(&[]);
    assert!(!is_one_call(&one));
    let mut two = Bench::new(json!([["Api", API], ["Other", API]]));
    two.plan(&[]);
    assert!(is_one_call(&two));
    two.plan(&two.all(CLEAR));
    assert!(two.tasks().len() == 2 && !is_one_call(&two), "these are deletes");
}

#[test]
fn with_skip_guarded_a_resource_that_could_not_be_checked_is_skipped() {
    let mut bench = Bench::with(rows(), json!({"skipGuarded": true}));
    bench.plan(&[]);
    without_answer(&mut bench);
    assert_eq!((bench.status("Table"), bench.code("Table")), (Status::Skipped, Some("Guarded")));
    assert_eq!((bench.status("Queue"), bench.wave()), (Status::Blocked, vec!["Other".to_owned()]));
}

#[test]
fn a_preflight_check_can_succeed_later() {
    let mut bench = Bench::new(rows());
    bench.plan(&[]);
    let result = unknown(&bench, "Table");
    assert_eq!((bench.plan(&[result]), bench.seconds()), (PlanNext::Wait, 15));
    bench.now += Duration::from_secs(15);
    assert_eq!((bench.plan(&[]), bench.tasks()[0].is_preflight()), (PlanNext::Wave, true));
    let results = bench.all(CLEAR);
    assert_eq!((bench.plan(&results), bench.wave().len()), (PlanNext::Wave, 2));
    assert!(bench.tasks().iter().all(|task| task.mode == TaskMode::Delete));
}

// The check was minutes ago, and the delete has its first error.
#[test]
fn an_error_of_the_preflight_check_does_not_count_for_the_delete() {
    let mut bench = Bench::new(json!([["Table", TABLE]]));
    bench.plan(&[]);
    let result = unknown(&bench, "Table");
    bench.plan(&[result]);
    bench.now += Duration::from_secs(15);
    bench.plan(&[]);
    let results = bench.all(CLEAR);
    bench.plan(&results);
    bench.now += Duration::from_mins(10);
    let result = bench.result("Table", TaskOutcome::InProgress).because(Code::Unavailable, "SlowDown");
    bench.plan(&[result]);
    assert_eq!(bench.status("Table"), Status::InProgress);
}

// A person may have paused the run to protect a resource.
#[test]
fn after_a_pause_the_guards_are_checked_again() {
    let mut bench = Bench::new(rows());
    bench.plan(&[]);
    let results = bench.all(CLEAR);
    bench.paused = true;
    assert_eq!(bench.plan(&results), PlanNext::Wait);
    for _ in 0..3 {
        bench.now += Duration::from_mins(1);
        assert_eq!(bench.plan(&[]), PlanNext::Wait);
    }
    (bench.paused, bench.now) = (false, bench.now + Duration::from_mins(1));
    assert_eq!((bench.plan(&[]), bench.wave()), (PlanNext::Wave, vec!["Table".to_owned()]));
    assert!(bench.tasks()[0].is_preflight());
    let protected = bench.refuses("Table", Code::Protected, "deletion protection is on");
    assert_eq!(bench.plan(&[protected]), PlanNext::Finish);
    assert_eq!(bench.record.run_error.unwrap().run_result, RunResult::Refused);
}

/// A run in which the table is deleted after a queue that took `minutes`, or after a pause.
fn after(minutes: u64, paused: bool) -> Bench {
    let mut bench =
        Bench::new(json!([["First", QUEUE, null, {}, ["Table"]], ["Table", TABLE, null, {}, ["Key"]], ["Key", QUEUE]]));
    bench.plan(&[]);
    let results = bench.all(CLEAR);
    bench.plan(&results);
    assert_eq!(bench.wave(), ["First"]);
    let mut results =
        vec![TaskResult { callback_delay: Some(Duration::from_mins(1)), ..bench.result("First", TaskOutcome::InProgress) }];
    for _ in 0..minutes {
        bench.now += Duration::from_mins(1);
        bench.plan(&results);
        results = if bench.record.answer.next == PlanNext::Wave {
            vec![bench.result("First", TaskOutcome::InProgress)]
        } else {
            vec![]
        };
    }
    while bench.wave() != ["First"] {
        bench.now += Duration::from_secs(10);
        bench.plan(&[]);
    }
    let deleted = bench.all(TaskOutcome::Deleted);
    if paused {
        bench.paused = true;
        assert_eq!(bench.plan(&deleted), PlanNext::Wait);
        (bench.paused, bench.now) = (false, bench.now + Duration::from_mins(1));
        bench.plan(&[]);
    } else {
        bench.plan(&deleted);
    }
    assert_eq!(bench.wave(), ["Table"]);
    bench
}

#[test]
fn a_delete_repeats_a_preflight_check_that_is_too_old() {
    let check = TaskMode::CheckAndDelete;
    for (minutes, paused, mode) in [(1, false, TaskMode::Delete), (7, false, check.clone()), (1, true, check)] {
        let bench = after(minutes, paused);
        let task = &bench.tasks()[0];
        assert_eq!(task.mode, mode, "{minutes} {paused}");
    }
}

// Another resource may have got its name since the check.
#[test]
fn a_checked_resource_is_compared_again_before_its_delete() {
    let mut bench = after(1, false);
    bench.record.deployed_at = Instant::from_millis(5);
    assert_eq!(bench.tasks()[0].deployed_at, Instant::from_millis(5));
}

// After the first delete, the run is not refused any more.
#[test]
fn a_resource_that_was_protected_during_the_run_is_skipped() {
    let mut bench = after(7, false);
    // The state does not record the first queue any more, so it is not in the graph.
    bench.graph = testing::graph(json!([["Table", TABLE, null, {}, ["Key"]], ["Key", QUEUE]]));
    bench.critical_path = CriticalPath::from_graph(&bench.graph);
    let protected = bench.refuses("Table", Code::Protected, "deletion protection is on");
    assert_eq!(bench.plan(&[protected]), PlanNext::Finish);
    assert!(bench.record.run_error.is_none());
    assert_eq!((bench.status("Table"), bench.code("Table")), (Status::Skipped, Some("Guarded")));
    assert_eq!(bench.message("Table"), "deletion protection is on (Protected)");
    assert_eq!(bench.status("Key"), Status::Blocked);
}

#[test]
fn a_delete_whose_check_has_no_result_waits_and_is_skipped() {
    let mut bench = after(7, false);
    let begun = bench.now;
    while bench.status("Table") != Status::Skipped {
        assert!(bench.tasks()[0].mode == TaskMode::CheckAndDelete && bench.row("Table").delete.started_at == bench.now);
        let result = unknown(&bench, "Table");
        bench.plan(&[result]);
        while bench.record.answer.next == PlanNext::Wait {
            bench.now += Duration::from_secs(bench.seconds());
            bench.plan(&[]);
        }
    }
    assert_eq!((bench.now - begun, bench.code("Table")), (Duration::from_mins(2), Some("Guarded")));
    assert!(bench.message("Table").contains(DENIED), "{}", bench.message("Table"));
}

/// Later, the graph lacks the rules that were deleted, and AWS may still list them for some seconds.
#[test]
fn only_the_first_check_compares_a_container_with_the_stack() {
    let rows =
        json!([["Bus", "AWS::Events::EventBus", "shop"], ["Rule", "AWS::Events::Rule", null, {"EventBusName": "shop"}, ["Bus"]]]);
    let mut bench = Bench::new(rows);
    bench.plan(&[]);
    assert_eq!((bench.wave(), bench.tasks()[0].own_contents), (vec!["Bus".to_owned()], Some(1)));
    let results = bench.all(CLEAR);
    bench.plan(&results);
    assert_eq!(bench.wave(), ["Rule"]);
    bench.now += Duration::from_mins(10);
    let results = bench.all(TaskOutcome::Deleted);
    bench.plan(&results);
    let bus = &bench.tasks()[0];
    assert_eq!((bench.wave(), bus.mode.clone(), bus.own_contents), (vec!["Bus".to_owned()], TaskMode::CheckAndDelete, None));
}
