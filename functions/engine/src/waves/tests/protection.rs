//! Deletion protection that a run has switched off is switched on again if the resource stays.
use std::time::Duration;

use ebb_model::provider::progress::{PassingError, Protection};
use ebb_model::{CallbackContext, Code, Reason, RunResult};
use serde_json::json;

use super::{Bench, T, TABLE};
use crate::stored::record::PlanNext;
use crate::{Status, TaskOutcome, TaskResult};

/// The callback context of a resource whose deletion protection the run has switched off.
fn unprotected() -> CallbackContext {
    CallbackContext { protection: Some(Protection::Removed { at: T, was: "on".into() }), ..CallbackContext::default() }
}

// For example, another stack has begun to import from this one.
#[test]
fn a_protection_is_switched_on_again_before_a_run_ends_with_an_error() {
    let mut bench = Bench::with(json!([["Table", TABLE]]), json!({"deleteData": true, "removeProtection": true}));
    bench.plan_after_checks();
    let result = bench.result("Table", TaskOutcome::InProgress).because(Reason::aws("Busy"), "wait");
    bench.record.run_error = Some(RunResult::ActiveImports.because("Billing imports a value"));
    assert_eq!(bench.plan(&[TaskResult { callback_context: Some(unprotected()), ..result }]), PlanNext::Wave);
    assert!(bench.tasks()[0].callback_context.failure.is_some(), "the worker does not delete the table");
    let result = bench.result("Table", TaskOutcome::Failed);
    assert_eq!(bench.plan(&[result]), PlanNext::Finish);
}

// After the timeout, one more call switches it on.
#[test]
fn a_protection_is_switched_on_again_after_a_timeout() {
    let last = PassingError { reason: Reason::aws("Busy"), since: T, in_use: false, remedy: None, until: None };
    let removed = CallbackContext { error: Some(last), ..unprotected() };
    for (requested_at, switched_on) in [(None, true), (Some(T), false)] {
        let mut bench = Bench::with(json!([["Table", TABLE]]), json!({"deleteData": true, "removeProtection": true}));
        bench.plan_after_checks();
        bench.now += Duration::from_mins(31);
        let context = CallbackContext { requested_at, ..removed.clone() };
        let result = bench.result("Table", TaskOutcome::InProgress).because(Reason::aws("Busy"), "wait");
        bench.plan(&[TaskResult { callback_context: Some(context), callback_delay: Some(Duration::ZERO), ..result }]);
        assert_eq!(bench.status("Table") == Status::Failed, !switched_on, "AWS is deleting the table already");
        if !switched_on {
            continue;
        }
        let CallbackContext { failure, error, .. } = bench.tasks()[0].callback_context.clone();
        let failure = failure.unwrap();
        assert_eq!(error, None, "its time limit does not count for that call");
        assert_eq!(
            (&failure.reason, &*failure.message),
            (&Code::ResourceTimeout.into(), "not deleted after 30 min; last: Busy: wait")
        );
        // That call has a time limit, too.
        let result = bench.result("Table", TaskOutcome::InProgress);
        bench.plan(&[TaskResult { callback_delay: Some(Duration::ZERO), ..result }]);
        assert_eq!(bench.status("Table"), Status::InFlight);
        bench.now += Duration::from_mins(5);
        let result = bench.result("Table", TaskOutcome::InProgress);
        bench.plan(&[result]);
        assert_eq!((bench.status("Table"), bench.code("Table")), (Status::Failed, Some("ResourceTimeout")));
    }
}
