//! Tests several checks in one call.

use ebb_api::payload::{CheckAllRequest, DeleteRequest};
use ebb_engine::{Task, TaskMode, TaskOutcome};
use ebb_model::Preflight;

use super::bench::fixture;
use crate::check_all::check_all;

#[tokio::test(start_paused = true)]
async fn one_call_takes_only_checks() {
    for (dry_run, mode, is_taken) in [
        (true, TaskMode::Check, true),
        (false, TaskMode::Check, true),
        (true, TaskMode::CheckAndDelete, false),
        (false, TaskMode::CheckAndDelete, false),
        (false, TaskMode::Delete, false),
    ] {
        let fixture = fixture();
        *fixture.provider.preflight.lock().unwrap() = Some(Ok(Preflight::Clear));
        let DeleteRequest { mut run, task, .. } = fixture.request.clone();
        run.dry_run = dry_run;
        let answer = check_all(CheckAllRequest { run, tasks: vec![Task { mode: mode.clone(), ..task }] }, &fixture.deps).await;
        let outcomes = answer.ok().map(|results| Vec::from_iter(results.into_iter().map(|result| result.outcome)));
        assert_eq!(outcomes, is_taken.then(|| vec![TaskOutcome::Checked(Preflight::Clear)]), "{dry_run} {mode:?}");
        assert_eq!(fixture.call_count(), usize::from(is_taken));
    }
}
