//! Reports the results of a sweep: in a report for each location, and in the execution's output.

use ebb_api::payload::FinishAnswer;
use ebb_engine::migrate;
use ebb_engine::stack_order::group::Group;
use ebb_engine::sweep::payload::{Selected, SelectedSweep};
use ebb_engine::sweep::summary::{LocationOutcome, SweepOutput, SweepReport};
use ebb_engine::sweep::{Selection, Sweep};
use ebb_model::{Bucket, Clock, Put, Result, RunError, RunResult, When};
use ebb_render::report::sweep::sweep_page_with;
use ebb_runtime::Failure;
use ebb_store::bucket::retry::retry_transient;
use ebb_store::record::results;
use ebb_store::try_at_once;
use futures::future::join;
use serde_json::json;

use super::{bucket_of, earlier, patience, read};
use crate::deps::PlannerDeps;

/// Summarizes all locations. One whose objects cannot be read is reported as unreadable.
pub(crate) async fn summarize(request: &SelectedSweep, deps: &PlannerDeps) -> Result<FinishAnswer, Failure> {
    let SelectedSweep { sweep, selected } = request;
    let outcomes = patience::for_each_account(selected.iter().map(|selected| outcome(sweep, selected, deps)).collect()).await;
    let or_unread = |(selected, outcome): (&Selected, Result<LocationOutcome>)| {
        outcome.unwrap_or_else(|RunError { run_result, message, .. }| {
            tracing::warn!(sweep = %sweep.sweep_id, location = selected.location, error = %run_result, cause = %message, "location not read");
            LocationOutcome { selected: selected.clone().not_read(run_result.name(), &message), read: None, reported: false }
        })
    };
    let locations: Vec<LocationOutcome> = selected.iter().zip(outcomes).map(or_unread).collect();
    let output = SweepOutput::from_outcomes(sweep, &locations);
    tracing::info!(sweep = %sweep.sweep_id, name = %sweep.name, outcome = %output.result, counts = ?output.counts, "sweep finished");
    Ok(FinishAnswer::new(output.result, output.result.succeeds(), json!(output)))
}

/// Reads the results of one location, stores its plan or its failures for later sweeps, and writes its reports.
async fn outcome(sweep: &Sweep, selected: &Selected, deps: &PlannerDeps) -> Result<LocationOutcome> {
    let mut outcome = LocationOutcome { selected: selected.clone(), read: None, reported: false };
    if selected.error.is_some() || selected.without_bucket {
        return Ok(outcome);
    }
    let (bucket, clock) = (&*bucket_of(deps, sweep, selected.location).await?, &*deps.services.clock);
    let (records, ()) = join(gathered(sweep, selected.location, bucket, clock), remove_hints(sweep, selected, bucket)).await;
    let (selection, groups) = records?;
    // `totalLimit` may have cut the selection.
    (outcome.selected.chosen, outcome.selected.excluded) = (selection.chosen.len(), selection.excluded.len());
    outcome.read = Some((selection, groups));
    if !sweep.dry_run {
        super::leftovers::renew_stuck(sweep, &mut outcome, bucket).await?;
    }
    let for_later_sweeps = retry_transient(clock, || earlier::write(sweep, &outcome, bucket, clock));
    let (stored, reported) = join(for_later_sweeps, write_reports(sweep, &outcome, bucket, deps)).await;
    // Without its plan, a later sweep that names this one deletes nothing here. Without the failures, it has another order.
    if let Err(run_error) = stored {
        tracing::warn!(sweep = %sweep.sweep_id, location = selected.location, cause = %run_error.message, "plan or failures not written");
    }
    Ok(LocationOutcome { reported, ..outcome })
}

/// Deletes the hints that the sweep's checks have shared in the location, and only logs a failure. Hints that stay are deleted
/// with the old history.
async fn remove_hints(sweep: &Sweep, selected: &Selected, bucket: &dyn Bucket) {
    if selected.chosen == 0 {
        return;
    }
    let Some(location) = sweep.locations.get(selected.location) else { return };
    if let Some(cause) = results::remove_hints(bucket, &location.prefix, &sweep.sweep_id).await {
        tracing::warn!(sweep = %sweep.sweep_id, location = selected.location, cause, "hints not deleted");
    }
}

/// Reads a location's selection, and the records of its groups that have started.
async fn gathered(sweep: &Sweep, location: usize, bucket: &dyn Bucket, clock: &dyn Clock) -> Result<(Selection, Vec<Group>)> {
    let key = sweep.selection_key(location);
    let selection = retry_transient(clock, || read(bucket, sweep, &key, migrate::selection)).await?;
    let (selection, _) = selection.ok_or_else(|| RunResult::RunRecordLost.because(format!("{key} was deleted")))?;
    let one = |group| async move {
        let key = sweep.group_key(location, group);
        retry_transient(clock, || read(bucket, sweep, &key, migrate::group)).await
    };
    // If a group's record cannot be read, the location's result is unknown. A group without a record has not started.
    let groups = try_at_once((0..selection.groups()).map(one)).await?;
    Ok((selection, groups.into_iter().flatten().map(|(group, _)| group).collect()))
}

/// Writes the report as JSON and as a page into the location's bucket. Returns whether both were written.
async fn write_reports(sweep: &Sweep, outcome: &LocationOutcome, bucket: &dyn Bucket, deps: &PlannerDeps) -> bool {
    let location = outcome.selected.location;
    let Some(report) = SweepReport::from_outcome(sweep, outcome) else { return false };
    let page =
        Put { content_type: "text/html; charset=utf-8", ..Put::json(sweep_page_with(&report, deps.services.defaults.as_ref())) };
    let json = json!(report);
    let files = [(sweep.report_key(location), Put::json(json.to_string())), (sweep.report_page_key(location), page)];
    let write = |(key, file): (String, Put)| async move {
        let put = || async { bucket.put(&key, file.clone(), When::Always).await.map_err(RunError::from) };
        retry_transient(&*deps.services.clock, put).await
    };
    let written = try_at_once(files.map(write)).await;
    if let Err(run_error) = &written {
        tracing::warn!(sweep = %sweep.sweep_id, location, error = %run_error.run_result, cause = %run_error.message, "report not written");
    }
    written.is_ok()
}
