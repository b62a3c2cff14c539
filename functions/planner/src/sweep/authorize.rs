//! Checks the request of a sweep, and later the number of chosen stacks.

use ebb_core::notification::announcement;
use ebb_core::sweep::payload::{AuthorizeAnswer, GroupRef, Notice, Selected, SelectedSweep, SweepAnswer, SweepNext};
use ebb_core::sweep::request::{MAX_STACKS, refuse_overlap};
use ebb_core::sweep::{Sweep, SweepRequest};
use ebb_core::{Execution, FailState, Millis, Result, RunError, RunResult, compat, text};
use ebb_runtime::Failure;
use ebb_runtime::runs::{parse_arn, started};
use serde_json::{Value, json};

use super::{bucket_of, read};
use crate::Deps;

/// How many selections the execution's `Cause` names. Its limit is 32 KiB.
const MOST_SELECTIONS: usize = 20;

/// The sweep of an execution, or the error and cause with which the state machine fails.
pub(crate) async fn check(execution_arn: &str, deps: &Deps) -> Result<SweepAnswer, Failure> {
    if let Err(run_error) = parse_arn(execution_arn) {
        return Ok(refuse(&run_error));
    }
    let Execution { input, started_at, .. } = started(&deps.services, execution_arn).await?;
    match authorized(&input, execution_arn, started_at, deps) {
        Err(run_error) => Ok(refuse(&run_error)),
        Ok(sweep) => {
            tracing::info!(sweep = %sweep.sweep_id, name = %sweep.name, locations = sweep.locations.len(), dry_run = sweep.dry_run, "sweep accepted");
            let locations = (0..sweep.locations.len()).collect();
            Ok(SweepAnswer { next: SweepNext::Select, sweep: Some(sweep), locations, fail: FailState::default() })
        }
    }
}

fn authorized(input: &str, execution_arn: &str, started_at: Millis, deps: &Deps) -> Result<Sweep> {
    let sweep = Sweep::begin(SweepRequest::parse(input)?, execution_arn, started_at, &deps.guardrails.default_prefix)?;
    check_sweep(&sweep, deps)?;
    Ok(sweep)
}

/// The guardrails that need no state.
pub(super) fn check_sweep(sweep: &Sweep, deps: &Deps) -> Result<()> {
    deps.guardrails.check_start()?;
    for location in &sweep.locations {
        deps.guardrails.check_target(location.target.as_ref())?;
        location.select.regions.iter().try_for_each(|region| deps.guardrails.check_region(region))?;
    }
    Ok(())
}

fn refuse(run_error: &RunError) -> SweepAnswer {
    tracing::warn!(error = %run_error.run_result, cause = %run_error.message, "sweep refused");
    SweepAnswer { next: SweepNext::Refuse, sweep: None, locations: Vec::new(), fail: FailState::new(run_error, Value::Null) }
}

/// Checks the chosen stacks against the guardrails. The returned sweep contains the buckets that were found.
pub(crate) async fn authorize(request: &SelectedSweep, deps: &Deps) -> Result<AuthorizeAnswer, Failure> {
    let mut sweep = request.sweep.clone();
    let mut groups = Vec::new();
    for selected in &request.selected {
        if let Some(location) = sweep.locations.get_mut(selected.location) {
            location.bucket_location.clone_from(&selected.bucket_location);
            groups.extend((0..selected.groups).map(|group| GroupRef { location: selected.location, group }));
        }
    }
    let chosen = request.selected.iter().map(|selected| selected.chosen).sum();
    let allowed = match deps.guardrails.check_sweep(chosen) {
        // A person needs the report of a dry run most when it chooses too much.
        Err(_) if sweep.dry_run => {
            sweep.over_max_stacks = Some(deps.guardrails.max_stacks);
            // The state machine has no room for more results. The report still lists every stack.
            if chosen > MAX_STACKS {
                groups.clear();
            }
            Ok(())
        }
        allowed => allowed,
    };
    // Two entries of the request may have found the same bucket.
    if let Err(run_error) = refuse_overlap(&sweep.locations).and(allowed) {
        tracing::warn!(sweep = %sweep.sweep_id, cause = %run_error.message, "sweep refused");
        let fail = FailState::new(&run_error, with_selections(&sweep));
        return Ok(AuthorizeAnswer { next: SweepNext::Refuse, sweep, groups: Vec::new(), notice: None, fail });
    }
    let (next, notice) = match sweep.notice_until.filter(|_| chosen > 0) {
        None => (SweepNext::Sweep, None),
        Some(until) => (SweepNext::Announce, Some(announce(&sweep, until, &request.selected, deps).await?)),
    };
    Ok(AuthorizeAnswer { next, sweep, groups, notice, fail: FailState::default() })
}

async fn announce(sweep: &Sweep, until: Millis, selected: &[Selected], deps: &Deps) -> Result<Notice> {
    let mut stacks = Vec::new();
    for selected in selected.iter().filter(|selected| selected.chosen > 0) {
        let bucket = bucket_of(deps, sweep, selected.location).await?;
        let key = sweep.selection_key(selected.location);
        let selection = read(&*bucket, sweep, &key, compat::selection).await?;
        let (selection, _) = selection.ok_or_else(|| RunResult::RunRecordLost.because(format!("{key} was deleted")))?;
        stacks.extend(selection.chosen.into_iter().map(|chosen| (sweep.account(selected.location), chosen)));
    }
    let notification = announcement(sweep, &deps.guardrails.app, until, &stacks);
    Ok(Notice { until: text::iso(until), notification })
}

/// The summary of the sweep for the `Cause`, with the S3 URIs of the selections.
fn with_selections(sweep: &Sweep) -> Value {
    let keys = sweep.locations.iter().enumerate().filter_map(|(n, location)| {
        let bucket_location = location.bucket_location.as_ref()?;
        Some(Value::from(format!("s3://{}/{}", bucket_location.bucket, sweep.selection_key(n))))
    });
    let mut keys: Vec<Value> = keys.collect();
    let mut summary = sweep.summary();
    if let Some(more) = keys.len().checked_sub(MOST_SELECTIONS).filter(|more| *more > 0) {
        summary["more"] = json!({"selections": more});
        keys.truncate(MOST_SELECTIONS);
    }
    summary["selections"] = keys.into();
    summary
}
