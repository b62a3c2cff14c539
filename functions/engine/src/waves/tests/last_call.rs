//! A delete that has failed because its resource is in use.

use std::time::Duration;

use ebb_model::{Reason, Remedy};
use serde_json::json;

use super::{Bench, QUEUE};
use crate::stored::record::PlanNext;
use crate::{Status, TaskOutcome, TaskResult};

fn in_use(bench: &Bench, outcome: TaskOutcome) -> TaskResult {
    let result = bench.result("Association", outcome).because(Reason::aws("ResourceInUse"), "in use");
    TaskResult { remedy: Some(Remedy::EndUse), ..result }
}

/// Lets ten minutes pass, and ends the service's delete in the wave that polls it.
fn service_ends(bench: &mut Bench, outcome: TaskOutcome) -> PlanNext {
    bench.now += Duration::from_mins(10);
    if bench.wave().is_empty() {
        bench.plan(&[]);
    }
    assert_eq!(bench.wave(), ["Service"]);
    bench.plan(&bench.all(outcome))
}

/// The association gets this result after `minutes`, while the service is still being deleted.
fn with_a_slow_service(minutes: u64, result: impl Fn(&Bench) -> TaskResult) -> Bench {
    let rows =
        json!([["Association", QUEUE, null, {}, ["Group"]], ["Group", QUEUE], ["Service", "AWS::CloudFront::Distribution"]]);
    let mut bench = Bench::with(rows, json!({"resourceTimeout": "AWS::CloudFront::Distribution=2h"}));
    bench.plan_after_checks();
    bench.now += Duration::from_mins(minutes);
    bench.plan(&[result(&bench), bench.result("Service", TaskOutcome::InProgress)]);
    bench
}

#[test]
fn it_gets_one_more_call_after_another_delete_and_what_it_needs_goes_on() {
    // It gives up by its own time limit for the error, or by its timeout.
    for (minutes, outcome) in [(10, TaskOutcome::Failed), (31, TaskOutcome::InProgress)] {
        let mut bench = with_a_slow_service(minutes, |bench| in_use(bench, outcome.clone()));
        assert_eq!(bench.status("Group"), Status::Waiting);
        assert_eq!((service_ends(&mut bench, TaskOutcome::Deleted), bench.wave()), (PlanNext::Wave, vec!["Association".into()]));
        assert!(bench.tasks()[0].callback_context.begins_again);
        // AWS accepts the delete, which has its whole time again.
        bench
            .plan(&[TaskResult { callback_delay: Some(Duration::ZERO), ..bench.result("Association", TaskOutcome::InProgress) }]);
        assert_eq!(bench.delete_all(), PlanNext::Finish);
        assert_eq!((bench.record.counts().deleted, bench.code("Association")), (3, None));
    }
}

#[test]
fn it_fails_if_it_is_still_in_use() {
    for (minutes, outcome, code) in [(10, TaskOutcome::Failed, "ResourceInUse"), (31, TaskOutcome::InProgress, "ResourceTimeout")]
    {
        let mut bench = with_a_slow_service(minutes, |bench| in_use(bench, outcome.clone()));
        service_ends(&mut bench, TaskOutcome::Deleted);
        assert_eq!(bench.plan(&[in_use(&bench, outcome)]), PlanNext::Finish);
        assert_eq!((bench.status("Association"), bench.status("Group")), (Status::Failed, Status::Blocked));
        assert_eq!((bench.code("Association"), bench.row("Association").remedy()), (Some(code), Some(Remedy::EndUse)));
    }
}

#[test]
fn it_gets_no_call_if_nothing_was_deleted_since() {
    let mut bench = with_a_slow_service(10, |bench| in_use(bench, TaskOutcome::Failed));
    assert_eq!(service_ends(&mut bench, TaskOutcome::Failed), PlanNext::Finish);
    assert_eq!((bench.status("Association"), bench.status("Group")), (Status::Failed, Status::Blocked));
    assert_eq!((bench.code("Association"), bench.message("Association")), (Some("ResourceInUse"), "in use"));
}

#[test]
fn another_failure_counts_at_once() {
    let bench =
        with_a_slow_service(10, |bench| TaskResult { remedy: Some(Remedy::Change), ..in_use(bench, TaskOutcome::Failed) });
    assert_eq!((bench.status("Association"), bench.status("Group")), (Status::Failed, Status::Blocked));
}
