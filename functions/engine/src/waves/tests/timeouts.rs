use std::time::Duration;

use ebb_model::provider::progress::PassingError;
use ebb_model::{CallbackContext, Code, Reason};
use serde_json::json;

use super::{API, Bench, QUEUE, T, TOKEN, crashed};
use crate::stored::record::PlanNext;
use crate::{Status, TaskOutcome, TaskResult};

// All stacks of an account share a rate limit, so AWS may throttle a delete for a long time.
#[test]
fn a_throttled_delete_times_out_only_after_its_first_accepted_call() {
    let mut bench = Bench::new(json!([["Api", API]]));
    bench.plan_after_checks();
    let throttled = |bench: &Bench| TaskResult {
        callback_delay: Some(Duration::from_secs(30)),
        ..bench.result("Api", TaskOutcome::InProgress).because(Reason::aws("TooManyRequestsException"), "slow down")
    };
    for _ in 0..60 {
        let result = throttled(&bench);
        assert_eq!(bench.plan(&[result]), PlanNext::Wait);
        let delay = bench.row("Api").delete.next_poll_at - bench.now;
        assert!((30_000..=240_000).contains(&delay.as_millis()), "{delay:?}");
        bench.now += delay;
        assert_eq!(bench.plan(&[]), PlanNext::Wave);
    }
    assert!(bench.now > T + Duration::from_hours(1));
    for minutes in [0, 29] {
        bench.now += Duration::from_mins(minutes);
        let busy = bench.result("Api", TaskOutcome::InProgress).because(Reason::aws("ConflictException"), "busy");
        bench.plan(&[TaskResult { callback_delay: Some(Duration::ZERO), ..busy }]);
        assert_eq!(bench.status("Api"), Status::InFlight, "{minutes}");
    }
    bench.now += Duration::from_mins(1);
    let result = throttled(&bench);
    bench.plan(&[result]);
    assert_eq!(bench.code("Api"), Some("ResourceTimeout"), "the timeout counts from the first accepted call");
}

#[test]
fn a_delete_that_aws_never_accepts_ends_after_half_a_day() {
    let mut bench = Bench::new(json!([["Api", API]]));
    bench.plan_after_checks();
    for (hours, status) in [(12, Status::InProgress), (1, Status::Failed)] {
        bench.now += Duration::from_hours(hours);
        bench.plan(&[]);
        let throttled =
            bench.result("Api", TaskOutcome::InProgress).because(Reason::aws("TooManyRequestsException"), "slow down");
        bench.plan(&[throttled]);
        assert_eq!(bench.status("Api"), status);
    }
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
            results.push(crate::TaskResult { callback_delay: Some(Duration::from_secs(10)), ..refused });
        } else {
            bench.now += Duration::from_secs(bench.seconds());
        }
        assert!(bench.now < started + Duration::from_mins(31));
        bench.plan(&results);
    }
    assert!(bench.now >= started + Duration::from_mins(30));
    assert_eq!(bench.code("A"), Some("ResourceTimeout"));
    assert_eq!(bench.message("A"), "not deleted after 30 min; last: DependencyViolation: in use");
    assert_eq!(bench.status("B"), Status::Blocked);
}

/// An error that Ebb retries, and the callback context after it.
fn refused_by(reason: Reason, in_use: bool) -> (Reason, CallbackContext) {
    let error = PassingError { reason: reason.clone(), since: T, in_use, remedy: None, until: None };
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
        bench.plan(&[]);
        assert_eq!((bench.plan(&bench.all(super::CLEAR)), bench.wave()), (PlanNext::Wave, vec!["Vpc".to_owned()]));
        bench.now += Duration::from_mins(31);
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
        bench.plan(&[]);
        assert_eq!((bench.plan(&bench.all(super::CLEAR)), bench.wave()), (PlanNext::Wave, vec!["Vpc".to_owned()]));
        bench.now += Duration::from_mins(31);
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
    bench.now += Duration::from_mins(239);
    assert_eq!(bench.plan(&[result]), PlanNext::Wait);
    assert_eq!((bench.status("C"), bench.seconds()), (Status::InProgress, 60));
    bench.now += Duration::from_mins(1);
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
        bench.plan_after_checks();
        let result = bench.result("A", TaskOutcome::InProgress);
        bench.paused = true;
        assert_eq!(bench.plan(&[result]), PlanNext::Wait);
        bench.now += Duration::from_hours(1);
        assert_eq!((bench.plan(&[]), bench.status("A")), (PlanNext::Wait, Status::InProgress));
        bench.paused = false;
        assert_eq!(bench.plan(&[]), PlanNext::Wave);
        for _ in 0..crashes {
            let result = crashed(&bench, "A");
            assert_eq!((bench.plan(&[result]), bench.status("A")), (PlanNext::Wait, Status::InProgress));
            bench.now += Duration::from_secs(400);
            assert_eq!(bench.plan(&[]), PlanNext::Wave);
        }
        let result = bench.result("A", outcome.clone());
        bench.plan(&[result]);
        assert_eq!(bench.status("A"), status, "{crashes} {outcome:?}");
    }
}

#[test]
fn the_request_sets_the_timeout() {
    for (value, timeout, shown) in
        [(json!("90s"), 90_000, "1 min 30 s"), (json!(["1m", format!("{QUEUE}=2h")]), 7_200_000, "2 h")]
    {
        let mut bench = Bench::with(json!([["A", QUEUE]]), json!({"resourceTimeout": value}));
        bench.plan(&[]);
        for (after, status) in [(0, Status::InFlight), (timeout - 1, Status::InFlight), (timeout, Status::Failed)] {
            bench.now = T + Duration::from_millis(after);
            let busy = TaskResult { callback_delay: Some(Duration::ZERO), ..bench.result("A", TaskOutcome::InProgress) };
            bench.plan(&[busy]);
            assert_eq!(bench.status("A"), status, "{value} after {after}");
        }
        assert_eq!(bench.message("A"), format!("not deleted after {shown}"));
    }
}

// The worker ends the wait after an hour, with the time to try again. The type's timeout must not come first.
#[test]
fn a_wait_for_blockers_does_not_count_for_the_timeout() {
    for (waited, minutes, status) in [(false, 30, Status::Failed), (true, 89, Status::InProgress), (true, 90, Status::Failed)] {
        let mut bench = Bench::new(json!([["Subnet", "AWS::EC2::Subnet"]]));
        bench.plan(&[]);
        bench.plan(&bench.all(super::CLEAR));
        bench.now += Duration::from_mins(minutes);
        let blockers = Some(ebb_model::provider::blockers::Cleared { removed: None, waited });
        let callback_context = Some(CallbackContext { blockers, ..CallbackContext::default() });
        bench.plan(&[TaskResult { callback_context, ..bench.result("Subnet", TaskOutcome::InProgress) }]);
        assert_eq!(bench.status("Subnet").outcome(), status, "{minutes}");
    }
}

#[test]
fn only_a_timeout_for_its_type_shortens_the_wait_for_the_replicas_of_a_function() {
    let (function, version) = ("AWS::Lambda::Function", "AWS::Lambda::Version");
    for (resource_type, value, in_use, minutes) in [
        (function, "10m", true, 720),
        (version, "10m", true, 720),
        (function, "10m", false, 10),
        (function, "AWS::Lambda::Function=1h", true, 60),
        (QUEUE, "10m", true, 10),
    ] {
        let mut bench = Bench::with(json!([["A", resource_type]]), json!({"resourceTimeout": value}));
        bench.plan_after_checks();
        let error = PassingError { in_use, reason: Reason::aws("Refused"), since: T, remedy: None, until: None };
        for (after, status) in [(minutes - 1, Status::InFlight), (minutes, Status::Failed)] {
            bench.now = T + Duration::from_mins(after);
            let callback_context = Some(CallbackContext { error: Some(error.clone()), ..CallbackContext::default() });
            bench.plan(&[TaskResult {
                callback_context,
                callback_delay: Some(Duration::ZERO),
                ..bench.result("A", TaskOutcome::InProgress)
            }]);
            assert_eq!(bench.status("A"), status, "{resource_type} with {value} after {after} minutes");
        }
    }
}
