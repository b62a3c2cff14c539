//! Finds the stacks of a group that can be torn down now. If this is called twice for one step, the first call writes the group's
//! record, and the second returns the same stacks. A stack may have changed since it was chosen, so its states and its neighbours
//! are read again.
//!
//! For example, a sweep has chosen `Preview-7` and announced that a day ago. Someone has deployed it again since. Its state has
//! changed, so its teardown does not start.

use std::collections::BTreeMap;

use ebb_engine::migrate;
use ebb_engine::stack_order::group::{Group, GroupRow};
use ebb_engine::sweep::payload::{Item, TurnRequest, WaveAnswer, WaveNext, WaveRequest};
use ebb_engine::sweep::{Location, Sweep};
use ebb_model::{Bucket, Instant, Result, RunError, RunResult, Scope, StackKey};
use ebb_runtime::Failure;
use ebb_store::bucket::if_unchanged;
use ebb_store::bucket::if_unchanged::ChangeError;
use ebb_store::bucket::retry::retry_transient;
use ebb_store::cdkd::state_file;
use ebb_store::cdkd::state_file::tree::is_invalid_state;
use ebb_store::keeps::check_kept;
use ebb_store::{at_once, previews};

use super::patience::{FIRST_CALLS, within};
use super::{bucket_of, location_of, new_neighbours, read};
use crate::deps::PlannerDeps;
use crate::sweep::origin::check_origin;

/// Records the results of a group's last wave, and returns the stacks to tear down next. A repeated call returns the same ones.
pub(crate) async fn wave(request: &WaveRequest, deps: &PlannerDeps) -> Result<WaveAnswer, Failure> {
    let WaveRequest { sweep, group, step, results } = request;
    let bucket = within(FIRST_CALLS, bucket_of(deps, sweep, group.location)).await?;
    let key = sweep.group_key(group.location, group.group);
    let lost = |why: &str| RunResult::RunRecordLost.because(format!("{key} {why}"));
    let selection_key = sweep.selection_key(group.location);
    let selection = async { if *step == 0 { read(&*bucket, sweep, &selection_key, migrate::selection).await } else { Ok(None) } };
    let both = async { Ok(tokio::join!(read(&*bucket, sweep, &key, migrate::group), selection)) };
    let (recorded, selection) = within(FIRST_CALLS, both).await?;
    let (record, etag) = match recorded? {
        Some((record, etag)) => (record, Some(etag)),
        None if *step == 0 => {
            let (selection, _) = selection?.ok_or_else(|| lost("has no selection"))?;
            (Group::begin(&selection, group.group), None)
        }
        None => return Err(lost("does not exist any more").into()),
    };
    let record = match record.step.cmp(step) {
        std::cmp::Ordering::Greater => record,
        std::cmp::Ordering::Less => return Err(lost("is older than the sweep's last step").into()),
        std::cmp::Ordering::Equal => {
            let location = location_of(sweep, group.location)?;
            let mut next =
                Box::pin(start_unchanged(record.advance(results, sweep.dry_run), sweep, location, &*bucket, deps)).await;
            next.queue_rest(sweep, group.location);
            match if_unchanged::write_json(&*bucket, &*deps.services.clock, &key, &next, etag.as_deref()).await {
                Ok(_) => next,
                // Another call has written this step: return its stacks.
                Err(ChangeError::Changed) => match read(&*bucket, sweep, &key, migrate::group).await? {
                    Some((taken, _)) if taken.step > *step => taken,
                    _ => return Err(lost("was changed by someone else").into()),
                },
                Err(ChangeError::Failed(error)) => return Err(error.into()),
            }
        }
    };
    let items = record.items(sweep, group.location);
    tracing::info!(sweep = %sweep.sweep_id, location = group.location, group = group.group, step = record.step, items = items.len(), "stacks to tear down");
    let next = if items.is_empty() { WaveNext::Done } else { WaveNext::Wave };
    Ok(WaveAnswer { next, step: record.step, items })
}

/// Gives a queued stack the same check as those that start at once. It writes nothing, because several turns can come at the same
/// time: the next wave records why a stack stays.
pub(crate) async fn turn(request: &TurnRequest, deps: &PlannerDeps) -> Result<Item, Failure> {
    let TurnRequest { sweep, at, item } = request;
    let bucket = within(FIRST_CALLS, bucket_of(deps, sweep, at.location)).await?;
    let key = sweep.group_key(at.location, at.group);
    let record = within(FIRST_CALLS, read(&*bucket, sweep, &key, migrate::group)).await?;
    let Some(group) = record.and_then(|(group, _)| group.at_turn_of(item.n, item.step)) else { return Ok(item.clone()) };
    let round = Round { checked: vec![item.n], free: vec![item.n] };
    let group = check_and_start(group, round, sweep, location_of(sweep, at.location)?, &*bucket, deps).await;
    Ok(group.items(sweep, at.location).into_iter().find(|started| started.n == item.n).unwrap_or_else(|| item.clone()))
}

/// Starts the stacks that do not wait for others, have not changed and are not kept. In place of a stack that stays, another one
/// starts.
async fn start_unchanged(mut group: Group, sweep: &Sweep, location: &Location, bucket: &dyn Bucket, deps: &PlannerDeps) -> Group {
    loop {
        let numbers = |rows: Vec<&GroupRow>| rows.iter().map(|row| row.n).collect();
        let round = Round { checked: numbers(group.to_check(sweep.dry_run)), free: numbers(group.free(sweep.dry_run)) };
        if round.checked.is_empty() {
            return group;
        }
        group = check_and_start(group, round, sweep, location, bucket, deps).await;
    }
}

/// The numbers of the stacks that are checked together.
struct Round {
    checked: Vec<usize>,
    /// Those of them that start if they pass.
    free: Vec<usize>,
}

/// Checks the round's stacks again for changes, keeps, a changed schedule, a reopening and new neighbours. Returns the group in which the free
/// ones that pass have started, and the others wait or are refused.
async fn check_and_start(
    mut group: Group,
    round: Round,
    sweep: &Sweep,
    location: &Location,
    bucket: &dyn Bucket,
    deps: &PlannerDeps,
) -> Group {
    let counted_on = group.counted_on_for_grants(if sweep.dry_run { &[] } else { &round.free });
    let rows: Vec<&GroupRow> =
        group.stacks.iter().filter(|row| round.checked.contains(&row.n) || counted_on.contains(&row.n)).collect();
    let checks: Vec<_> = rows.iter().map(|row| check_unchanged(row, sweep, &location.prefix, bucket, deps)).collect();
    let (checks, scheduled, closed) =
        tokio::join!(at_once(checks), check_schedule(sweep, deps), check_answers(&rows, sweep, location, bucket, deps));
    let mut checks: BTreeMap<usize, _> = rows.iter().map(|row| row.n).zip(checks).collect();
    if let Err(objection) = &scheduled {
        // A stack that has begun cannot stay whole.
        checks.extend(rows.iter().filter(|row| !row.is_repeated).map(|row| (row.n, Err(objection.clone()))));
    }
    checks.extend(closed.into_iter().map(|(n, refusal)| (n, Err(refusal))));
    // Leftovers wait for no stack, and a stack that has begun cannot stay whole.
    let may_wait =
        |row: &&GroupRow| !sweep.dry_run && sweep.scope() == Scope::Stack && !row.is_repeated && checks[&row.n].is_ok();
    let asked: Vec<&GroupRow> = rows.into_iter().filter(may_wait).collect();
    let answers = new_neighbours::ask(&group, &asked, &round.checked, sweep, location, bucket, deps).await;
    let answers: Vec<_> = asked.iter().map(|row| row.n).zip(answers).collect();
    for (n, answer) in answers {
        match answer {
            Ok(None) => {}
            Ok(Some(why)) => group.let_wait(n, &why),
            Err(run_error) => drop(checks.insert(n, Err(run_error))),
        }
    }
    checks.retain(|n, check| check.is_err() || round.free.contains(n));
    for (n, run_error) in checks.iter().filter_map(|(n, check)| Some((n, check.as_ref().err()?))) {
        tracing::warn!(sweep = %sweep.sweep_id, n, error = %run_error.run_result, cause = %run_error.message, "stack not started");
    }
    let mut passed = Vec::with_capacity(checks.len());
    for (n, check) in checks {
        let row = group.stacks.iter_mut().find(|row| row.n == n);
        passed.push((n, check.map(|trimmed| row.into_iter().for_each(|row| row.written.extend(trimmed.clone())))));
    }
    group.start(passed, sweep.dry_run)
}

/// In the sweep of closed previews, returns the refusal for each stack of which GitHub has not just said that it may go. A dry run
/// has no stored answers, and a stack that has begun cannot stay whole.
async fn check_answers(
    rows: &[&GroupRow],
    sweep: &Sweep,
    location: &Location,
    bucket: &dyn Bucket,
    deps: &PlannerDeps,
) -> Vec<(usize, RunError)> {
    let mut refusals = Vec::new();
    let Some(closed) = &location.select.closed else { return refusals };
    if sweep.dry_run {
        return refusals;
    }
    let clock = &*deps.services.clock;
    let records = retry_transient(clock, || previews::read_all(bucket, &location.prefix)).await;
    for row in rows.iter().filter(|row| !row.is_repeated) {
        let checked = match &records {
            Ok(records) => closed.check_answer(&row.stack, &row.region, records, clock.now()),
            Err(error) => Err(error.clone()),
        };
        refusals.extend(checked.err().map(|refusal| (row.n, refusal)));
    }
    refusals
}

/// Fails if the schedule that has started the sweep is disabled, removed or changed. A sweep without an `origin` passes.
async fn check_schedule(sweep: &Sweep, deps: &PlannerDeps) -> Result<()> {
    let (Some(origin), Some(scheduler)) = (&sweep.origin, &deps.scheduler) else { return Ok(()) };
    retry_transient(&*deps.services.clock, || check_origin(origin, &**scheduler)).await
}

/// Checks that a stack is not kept, and that its states have not changed since it was chosen. A missing state is no error, and
/// neither is a nested one that could not be used before: the teardown handles both. Returns the times of the states that the sweep
/// itself has trimmed.
async fn check_unchanged(
    row: &GroupRow,
    sweep: &Sweep,
    prefix: &str,
    bucket: &dyn Bucket,
    deps: &PlannerDeps,
) -> Result<BTreeMap<String, Option<Instant>>> {
    let clock = &*deps.services.clock;
    let mut trimmed = BTreeMap::new();
    let root = StackKey::new(prefix, &row.stack, &row.region);
    let unchanged = async {
        for (state, then) in &row.written {
            let key = StackKey::new(prefix, state, &row.region);
            match retry_transient(clock, || state_file::read_accepting(bucket, &key, deps.guardrails.schemas)).await {
                Ok(None) => {}
                Ok(Some(file)) if row.is_trimmed_by(sweep, file.before_teardown.as_ref().map(|deployment| deployment.at)) => {
                    trimmed.insert(state.clone(), file.doc.last_modified());
                }
                Ok(Some(file)) => row.unchanged(state, file.doc.last_modified())?,
                Err(run_error) if *state != row.stack && then.is_none() && is_invalid_state(run_error.run_result) => {}
                Err(run_error) => return Err(run_error),
            }
        }
        Ok(trimmed)
    };
    let (kept, unchanged) = tokio::join!(retry_transient(clock, || check_kept(bucket, clock, &root)), unchanged);
    kept.and(unchanged)
}
