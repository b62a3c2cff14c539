use serde_json::json;

use super::super::{DRAIN, EVENT_BUDGET, MAX_TASKS};
use super::{Bench, CLEAR, QUEUE, T, TABLE, TOKEN, crashed};
use crate::payload::PlanNext;
use crate::progress::PassingError;
use crate::{CallbackContext, Code, Reason, Status, TaskOutcome, TaskResult};

const NAT: &str = "AWS::EC2::NatGateway";

#[test]
fn the_planner_waits_until_the_next_poll_is_due() {
    let mut bench = Bench::new(json!([["Nat", NAT], ["Queue", QUEUE]]));
    bench.plan(&[]);
    let mut results = bench.all(TaskOutcome::InProgress);
    results[0].callback_delay_ms = Some(30_000);
    results[1].callback_delay_ms = Some(9_000);
    results = results.into_iter().map(|result| result.because(Reason::aws("Busy"), "not yet")).collect();
    assert_eq!((results[0].id.as_str(), results[1].id.as_str()), ("S/Nat", "S/Queue"), "longest remaining path first");
    assert_eq!(bench.plan(&results), PlanNext::Wait);
    assert!((9..=10).contains(&bench.seconds()), "{}", bench.seconds());
    bench.now += 10_000;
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
    result.callback_delay_ms = Some(20_000);
    assert_eq!(bench.plan(&[result]), PlanNext::Wait);
    assert!((18..=22).contains(&bench.seconds()), "{}", bench.seconds());
}

#[test]
fn a_worker_waits_until_a_rate_limit_lets_the_next_delete_begin() {
    let mut bench = Bench::new(json!([["A", API], ["B", API], ["Nat", NAT]]));
    bench.plan(&[]);
    let results = [bench.result("A", TaskOutcome::Deleted), bench.result("Nat", TaskOutcome::InProgress)];
    bench.now += 10_000;
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!((bench.wave(), bench.tasks()[0].max_wait_ms), (vec!["Nat".to_owned()], 20_000));
    let results = bench.all(TaskOutcome::InProgress);
    bench.now += 20_000;
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert!(bench.wave().contains(&"B".to_owned()));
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
    bench.plan(&[]);
    let waits = |bench: &Bench| bench.tasks().iter().map(|task| task.max_wait_ms).collect::<Vec<_>>();
    assert_eq!((bench.wave(), waits(&bench)), (vec!["Db".to_owned(), "Nat".to_owned(), "A".to_owned()], vec![0, 0, 0]));
    let results = ["Db", "Nat"].map(|id| bench.result(id, TaskOutcome::InProgress));
    let results = [&results[..], &[bench.result("A", TaskOutcome::Deleted)]].concat();
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!((bench.wave(), waits(&bench)), (vec!["B".to_owned()], vec![0]));
    bench.now += 1_000;
    let results = bench.all(TaskOutcome::Deleted);
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!((bench.wave(), waits(&bench)), (vec!["Db".to_owned(), "Nat".to_owned()], vec![30_000, 0]));
}

// All stacks of an account share a rate limit, so AWS may throttle a delete for a long time.
#[test]
fn a_throttled_delete_times_out_only_after_its_first_accepted_call() {
    let mut bench = Bench::new(json!([["Api", API]]));
    bench.plan(&[]);
    let throttled = |bench: &Bench| TaskResult {
        callback_delay_ms: Some(30_000),
        ..bench.result("Api", TaskOutcome::InProgress).because(Reason::aws("TooManyRequestsException"), "slow down")
    };
    for _ in 0..60 {
        let result = throttled(&bench);
        assert_eq!(bench.plan(&[result]), PlanNext::Wait);
        let delay = bench.row("Api").next_poll_at - bench.now;
        assert!((30_000..=240_000).contains(&delay), "{delay}");
        bench.now += delay;
        assert_eq!(bench.plan(&[]), PlanNext::Wave);
    }
    assert!(bench.now > T + 3_600_000);
    for minutes in [0, 29] {
        bench.now += minutes * 60_000;
        let busy = bench.result("Api", TaskOutcome::InProgress).because(Reason::aws("ConflictException"), "busy");
        bench.plan(&[TaskResult { callback_delay_ms: Some(0), ..busy }]);
        assert_eq!(bench.status("Api"), Status::InFlight, "{minutes}");
    }
    bench.now += 60_000;
    let result = throttled(&bench);
    bench.plan(&[result]);
    assert_eq!(bench.code("Api"), Some("ResourceTimeout"), "the timeout counts from the first accepted call");
}

#[test]
fn a_delete_that_aws_never_accepts_ends_after_half_a_day() {
    let mut bench = Bench::new(json!([["Api", API]]));
    bench.plan(&[]);
    for (hours, status) in [(12, Status::InProgress), (1, Status::Failed)] {
        bench.now += hours * 3_600_000;
        bench.plan(&[]);
        let throttled =
            bench.result("Api", TaskOutcome::InProgress).because(Reason::aws("TooManyRequestsException"), "slow down");
        bench.plan(&[throttled]);
        assert_eq!(bench.status("Api"), status);
    }
}

// The planner reads the lock after each wait.
#[test]
fn a_single_wait_lasts_two_minutes_at_most() {
    let mut bench = Bench::new(json!([["Nat", NAT]]));
    bench.plan(&[]);
    let mut result = bench.result("Nat", TaskOutcome::InProgress).because(Reason::aws("Busy"), "not yet");
    result.callback_delay_ms = Some(3_600_000);
    bench.plan(&[result]);
    assert_eq!(bench.seconds(), 120);
    bench.now += 120_000;
    assert_eq!(bench.plan(&[]), PlanNext::Wait, "the poll is not due yet");
    assert_eq!(bench.status("Nat"), Status::InProgress);
}

// For example, a bucket has more pages of objects to delete.
#[test]
fn a_call_with_more_work_is_repeated_at_once() {
    let mut bench = Bench::with(json!([["B", "AWS::S3::Bucket"]]), json!({"deleteData": true, "removeProtection": true}));
    bench.plan(&[]);
    let mut result = bench.result("B", TaskOutcome::InProgress);
    result.callback_delay_ms = Some(0);
    let context = CallbackContext::from(json!({"page": 2}));
    result.callback_context = Some(context.clone());
    assert_eq!(bench.plan(&[result]), PlanNext::Wave);
    assert_eq!(bench.tasks()[0].callback_context, context);
    // An answer without a callback context keeps the one before.
    let mut result = bench.result("B", TaskOutcome::InProgress);
    result.callback_delay_ms = Some(0);
    bench.plan(&[result]);
    assert_eq!(bench.tasks()[0].callback_context, context);
}

#[test]
fn a_resource_has_failed_after_four_crashes_of_its_worker() {
    let mut bench = Bench::new(json!([["A", QUEUE, null, {}, ["B"]], ["B", QUEUE]]));
    bench.plan(&[]);
    for crash in 1..=3 {
        let result = crashed(&bench, "A");
        assert_eq!(bench.plan(&[result]), PlanNext::Wait, "crash {crash}");
        assert!(bench.seconds() <= 3, "a call that may not have begun is repeated soon: {}", bench.seconds());
        bench.now += 3_000;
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
    assert_eq!((bench.status("B"), bench.row("B").crashes), (Status::InProgress, 1));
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
            bench.now += 2_000;
            assert_eq!(bench.plan(&[]), PlanNext::Wave);
            let result = bench.result("A", TaskOutcome::Deleted);
            assert_eq!(bench.plan(&[result]), PlanNext::Wait);
        }
        assert_eq!(bench.status("A"), Status::Deleted);
        assert_eq!(bench.seconds() * 1000, at + DRAIN.as_millis() as u64 - bench.now);
        bench.now = at + DRAIN.as_millis() as u64 - 1;
        assert_eq!(bench.plan(&[]), PlanNext::Wait);
        assert_eq!(bench.seconds(), 1, "a wait has whole seconds and at least one");
        bench.now += 1;
        assert_eq!(bench.plan(&[]), PlanNext::Finish);
    }
}

#[test]
fn a_run_with_an_error_also_waits_for_crashed_calls() {
    let mut bench = Bench::new(json!([["A", QUEUE], ["B", QUEUE]]));
    bench.plan(&[]);
    let results = [crashed(&bench, "A"), bench.result("B", TaskOutcome::Deleted)];
    bench.plan(&results);
    bench.record.run_error = Some(crate::RunResult::Error.because("an illegal change"));
    assert_eq!(bench.plan(&[]), PlanNext::Wait);
    bench.now += DRAIN.as_millis() as u64;
    assert_eq!(bench.plan(&[]), PlanNext::Finish);
}

#[test]
fn a_delete_that_times_out_reports_its_last_error() {
    let mut bench = Bench::new(json!([["A", QUEUE, null, {}, ["B"]], ["B", QUEUE]]));
    bench.plan(&[]);
    let started = bench.now;
    let mut plans = 0;
    while bench.status("A") != Status::Failed {
        plans += 1;
        assert!(plans < 200, "it ends");
        let mut results = Vec::new();
        if bench.record.answer.next == PlanNext::Wave {
            let refused = bench.result("A", TaskOutcome::InProgress).because(Reason::aws("DependencyViolation"), "in use");
            results.push(crate::TaskResult { callback_delay_ms: Some(10_000), ..refused });
        } else {
            bench.now += bench.seconds() * 1000;
        }
        assert!(bench.now < started + 31 * 60_000);
        bench.plan(&results);
    }
    assert!(bench.now >= started + 30 * 60_000);
    assert_eq!(bench.code("A"), Some("ResourceTimeout"));
    assert_eq!(bench.message("A"), "not deleted after 30 min; last: DependencyViolation: in use");
    assert_eq!(bench.status("B"), Status::Blocked);
}

/// An error that Ebb retries, and the callback context after it.
fn refused_by(reason: Reason, in_use: bool) -> (Reason, CallbackContext) {
    let error = PassingError { reason: reason.clone(), since: T, in_use };
    (reason, CallbackContext { error: Some(error), ..CallbackContext::default() })
}

// AWS never deletes it, so another run would not help.
#[test]
fn a_timeout_names_the_retained_resource_that_needs_this_one() {
    for (status, code, end) in
        [(Status::Retained, "HoldsRetained", "; S/Subnet is retained and needs it"), (Status::Deleted, "ResourceTimeout", "")]
    {
        let mut bench = Bench::new(json!([["Subnet", "AWS::EC2::Subnet", null, {}, ["Vpc"]], ["Vpc", "AWS::EC2::VPC"]]));
        bench.record.resources.get_mut("S/Subnet").unwrap().status = status;
        assert_eq!((bench.plan(&[]), bench.wave()), (PlanNext::Wave, vec!["Vpc".to_owned()]));
        bench.now += 31 * 60_000;
        let (reason, context) = refused_by(Reason::aws("DependencyViolation"), true);
        let result = bench.result("Vpc", TaskOutcome::InProgress).because(reason, "in use");
        assert_eq!(bench.plan(&[TaskResult { callback_context: Some(context), ..result }]), PlanNext::Finish);
        assert_eq!((bench.status("Vpc"), bench.code("Vpc")), (Status::Failed, Some(code)));
        assert_eq!(bench.message("Vpc"), format!("not deleted after 30 min; last: DependencyViolation: in use{end}"));
    }
}

// Otherwise the report would ask people to delete retained data without need.
#[test]
fn a_timeout_names_a_retained_resource_only_if_the_last_error_was_in_use() {
    let in_use = Reason::aws("InvalidDBSubnetGroupStateFault");
    for (last, code) in [
        (refused_by(Reason::aws("InternalFailure"), false), "ResourceTimeout"),
        (refused_by(Code::NoAnswer.into(), false), "ResourceTimeout"),
        (refused_by(in_use.clone(), true), "HoldsRetained"),
        // Only the last error counts.
        ((Code::FenceClosed.into(), refused_by(in_use, true).1), "ResourceTimeout"),
    ] {
        let mut bench = Bench::new(json!([["Kept", QUEUE, null, {}, ["Vpc"]], ["Vpc", "AWS::EC2::VPC"]]));
        bench.record.resources.get_mut("S/Kept").unwrap().status = Status::Retained;
        assert_eq!((bench.plan(&[]), bench.wave()), (PlanNext::Wave, vec!["Vpc".to_owned()]));
        bench.now += 31 * 60_000;
        let result = bench.result("Vpc", TaskOutcome::InProgress).because(last.0.clone(), "why");
        bench.plan(&[TaskResult { callback_context: Some(last.1), ..result }]);
        assert_eq!((bench.status("Vpc"), bench.code("Vpc")), (Status::Failed, Some(code)), "{}", last.0);
        assert_eq!(bench.message("Vpc").contains("is retained"), code == "HoldsRetained", "{}", bench.message("Vpc"));
    }
}

#[test]
fn a_custom_resource_times_out_after_four_hours() {
    let mut bench = Bench::new(json!([["C", "Custom::Thing", null, {"ServiceToken": TOKEN}]]));
    bench.plan(&[]);
    let result = bench.result("C", TaskOutcome::InProgress);
    bench.now += 239 * 60_000;
    assert_eq!(bench.plan(&[result]), PlanNext::Wait);
    assert_eq!((bench.status("C"), bench.seconds()), (Status::InProgress, 60));
    bench.now += 60_000;
    assert_eq!(bench.plan(&[]), PlanNext::Wave);
    let result = bench.result("C", TaskOutcome::InProgress);
    bench.plan(&[result]);
    assert_eq!(bench.code("C"), Some("ResourceTimeout"));
}

// AWS may have deleted it during a pause, or while its worker crashed.
#[test]
fn a_resource_is_polled_again_before_it_can_time_out() {
    for (crashes, outcome, status) in [
        (0, TaskOutcome::Deleted, Status::Deleted),
        (1, TaskOutcome::Deleted, Status::Deleted),
        (1, TaskOutcome::InProgress, Status::Failed),
    ] {
        let mut bench = Bench::new(json!([["A", "AWS::OpenSearchService::Domain"]]));
        bench.plan(&[]);
        let result = bench.result("A", TaskOutcome::InProgress);
        bench.paused = true;
        assert_eq!(bench.plan(&[result]), PlanNext::Wait);
        bench.now += 3_600_000;
        assert_eq!((bench.plan(&[]), bench.status("A")), (PlanNext::Wait, Status::InProgress));
        bench.paused = false;
        assert_eq!(bench.plan(&[]), PlanNext::Wave);
        for _ in 0..crashes {
            let result = crashed(&bench, "A");
            assert_eq!((bench.plan(&[result]), bench.status("A")), (PlanNext::Wait, Status::InProgress));
            bench.now += 400_000;
            assert_eq!(bench.plan(&[]), PlanNext::Wave);
        }
        let result = bench.result("A", outcome.clone());
        bench.plan(&[result]);
        assert_eq!(bench.status("A"), status, "{crashes} {outcome:?}");
    }
}

#[test]
fn a_call_is_repeated_if_the_fence_was_closed() {
    let mut bench = Bench::new(json!([["A", "AWS::OpenSearchService::Domain"]]));
    bench.plan(&[]);
    for _ in 0..6 {
        let shut = bench.result("A", TaskOutcome::InProgress).because(Code::FenceClosed, "the lock is closed");
        assert_eq!(bench.plan(&[shut]), PlanNext::Wait);
        assert!(bench.seconds() <= 3, "nothing was begun: {}", bench.seconds());
        bench.now += 3_000;
        assert_eq!(bench.plan(&[]), PlanNext::Wave);
    }
    assert_eq!((bench.row("A").crashes, bench.record.drain_until), (0, 0));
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
    assert_eq!((seen.len(), bench.record.wave), (251, 3));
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
    assert!(bench.row("Table").preflight_result.is_some());
    bench.paused = false;
    bench.plan(&[]);
    bench.paused = true;
    let results = bench.all(TaskOutcome::Deleted);
    assert_eq!(bench.plan(&results), PlanNext::Finish, "with nothing left to delete the run may end");
}

#[test]
fn the_time_of_a_plan_never_goes_back() {
    let mut bench = Bench::new(json!([["A", QUEUE]]));
    bench.now += 5_000;
    bench.plan(&[]);
    let at = bench.record.at;
    bench.now -= 60_000;
    let result = bench.result("A", TaskOutcome::Deleted);
    bench.plan(&[result]);
    assert_eq!((bench.record.at, bench.row("A").ended_at), (at, at));
}

#[test]
fn a_retry_does_not_come_earlier_because_of_other_polls() {
    let mut bench = Bench::new(json!([["A", QUEUE], ["B", QUEUE]]));
    bench.plan(&[]);
    let mut results = bench.all(TaskOutcome::InProgress);
    results[1] = results[1].clone().because(Reason::aws("Throttling"), "too fast");
    results[1].callback_delay_ms = Some(4_000);
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!(bench.wave(), ["A"]);
}

const API: &str = "AWS::ApiGateway::RestApi";

// AWS deletes one REST API in 30 seconds for each account. The one with the longest remaining path is the first.
#[test]
fn deletes_wait_for_the_quota_of_their_type() {
    let mut bench = Bench::new(json!([["A", API], ["B", API], ["C", API, null, {}, ["Nat"]], ["Nat", NAT], ["Q", QUEUE]]));
    let began = bench.now;
    assert_eq!(bench.plan(&[]), PlanNext::Wave);
    assert_eq!(bench.wave(), ["C", "Q"]);
    let results = [bench.result("C", TaskOutcome::Deleted), bench.result("Q", TaskOutcome::Deleted)];
    bench.now += 1_000;
    assert_eq!(bench.plan(&results), PlanNext::Wave);
    assert_eq!(bench.wave(), ["Nat"], "the quota of one type does not delay other types");
    let results = bench.all(TaskOutcome::Deleted);
    assert_eq!(bench.plan(&results), PlanNext::Wait, "the other APIs are still waiting");
    assert_eq!(bench.seconds(), 29);
    bench.now = began + 29_999;
    assert_eq!(bench.plan(&[]), PlanNext::Wait);
    bench.now = began + 30_000;
    assert_eq!(bench.plan(&[]), PlanNext::Wave);
    assert_eq!(bench.wave(), ["A"]);
    let results = bench.all(TaskOutcome::InProgress);
    bench.now += 30_000;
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
        bench.now += bench.seconds() * 1000;
        bench.plan(&results);
    }
    assert_eq!(waves, [(5, 0), (0, 1), (5, 0), (0, 1), (2, 0)]);
}
