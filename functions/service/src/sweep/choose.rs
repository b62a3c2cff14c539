//! Chooses the stacks of a location. Reads all states once, and once more those of the candidates and of the stacks that
//! may need them. A stack whose state cannot be read is left for another sweep.

use std::collections::{BTreeMap, BTreeSet};
use std::sync::{Mutex, PoisonError};

use ebb_engine::migrate;
use ebb_engine::sweep::payload::{SelectRequest, Selected};
use ebb_engine::sweep::select::{Judged, pick, settle_claims, stray};
use ebb_engine::sweep::{BucketLocation, Location, Selection, Sweep, Tree};
use ebb_engine::waves::LeftoverFates;
use ebb_model::{Bucket, Caller, Instant, Result, RunResult, Scope, StackRef, WarningKind};
use ebb_runtime::Failure;
use ebb_store::bucket::if_unchanged;
use ebb_store::bucket::if_unchanged::ChangeError;
use ebb_store::bucket::retry::retry_transient;
use ebb_store::cdkd::prefixes::locked_among;
use ebb_store::cdkd::stack_history::RunFiles;
use ebb_store::index::trees_of;
use ebb_store::{Content, IndexedState, listed_under};

use super::claims::{Candidates, Compared, Inside};
use super::patience::{FIRST_CALLS, within};
use super::previews::PreviewReader;
use super::problems::Problems;
use super::{earlier, location_of, open, read, run_of};
use crate::buckets::read_once::ReadOnce;
use crate::deps::PlannerDeps;
use crate::pushes::PushReader;

/// Chooses the stacks and returns their number. If the location cannot be read, the answer says why. If the bucket does not
/// respond, the state machine tries again.
pub(crate) async fn choose(request: &SelectRequest, deps: &PlannerDeps) -> Result<Selected, Failure> {
    let SelectRequest { sweep, location } = request;
    match chosen(sweep, *location, deps).await {
        Ok((bucket_location, selection)) => {
            let (chosen, excluded) = (selection.chosen.len(), selection.excluded.len());
            tracing::info!(sweep = %sweep.sweep_id, location, account = %bucket_location.account, chosen, excluded, "stacks chosen");
            let (location, bucket_location, groups) = (*location, Some(bucket_location), selection.groups());
            Ok(Selected {
                location,
                bucket_location,
                chosen,
                idle: sweep.demand(&selection).idle,
                excluded,
                groups,
                near_miss: selection.check_exclusions().err().map(|refusal| refusal.message),
                ..Selected::default()
            })
        }
        Err(run_error) if run_error.run_result == RunResult::Error => Err(run_error.into()),
        Err(run_error) if sweep.has_nothing_to_do(location_of(sweep, *location)?, &run_error) => {
            tracing::info!(sweep = %sweep.sweep_id, location, "cdkd is not used in this account");
            Ok(Selected { location: *location, without_bucket: true, ..Selected::default() })
        }
        Err(run_error) => {
            tracing::warn!(sweep = %sweep.sweep_id, location, error = %run_error.run_result, cause = %run_error.message, "location not read");
            Ok(Selected::failed(*location, &run_error))
        }
    }
}

/// Returns the bucket and the selection of location `n`. It chooses and stores the selection, unless an earlier call has.
async fn chosen(sweep: &Sweep, n: usize, deps: &PlannerDeps) -> Result<(BucketLocation, Selection)> {
    let location = location_of(sweep, n)?;
    let began = deps.services.clock.now();
    let bucket_location = within(FIRST_CALLS, find(sweep, location, deps)).await?;
    let bucket = within(FIRST_CALLS, open(deps, sweep, location, &bucket_location)).await?;
    let key = sweep.selection_key(n);
    if let Some((selection, _)) = within(FIRST_CALLS, read(&*bucket, sweep, &key, migrate::selection)).await? {
        return Ok((bucket_location, selection));
    }
    let choice = Box::pin(examine(sweep, n, &bucket_location, &*bucket, Purpose::Sweep, deps));
    let spent = deps.services.clock.now() - began;
    let selection = super::leftovers::in_time(sweep, spent, choice).await?.selection;
    match if_unchanged::write_json(&*bucket, &*deps.services.clock, &key, &selection, None).await {
        Ok(_) => Ok((bucket_location, selection)),
        // Another call has written its selection first. Use that one, because the stacks may have changed in between.
        Err(ChangeError::Changed) => match read(&*bucket, sweep, &key, migrate::selection).await? {
            Some((selection, _)) => Ok((bucket_location, selection)),
            None => Err(RunResult::Error.because(format!("{key} was deleted"))),
        },
        Err(ChangeError::Failed(error)) => Err(error.into()),
    }
}

/// Finds the account, the state bucket and the bucket's region of a location.
pub(crate) async fn find(sweep: &Sweep, location: &Location, deps: &PlannerDeps) -> Result<BucketLocation> {
    let (accounts, target) = (&deps.services.accounts, location.target.as_ref());
    let account = accounts.account(target, &sweep.sweep_id).await?;
    let name = deps.guardrails.bucket(location.bucket.as_deref(), target);
    let region = location.select.regions.first().map(String::as_str);
    let bucket = accounts.find_bucket(Caller { target, run_id: &sweep.sweep_id, account: &account }, name, region).await?;
    Ok(BucketLocation { account, bucket: bucket.name, bucket_region: bucket.region })
}

/// For what the stacks are chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Purpose {
    Sweep,
    /// To show what a later sweep would choose. That changes nothing.
    Preview,
    /// The same for one of several later starts, on a copy of the bucket that takes its notes.
    Rehearsal,
}

pub(crate) struct Examined {
    pub(crate) selection: Selection,
    /// In a sweep of leftovers: what the run for each list would do, also if the list is not chosen.
    pub(crate) leftovers: BTreeMap<StackRef, LeftoverFates>,
    /// The due lists that came after the limits were reached, in their order.
    pub(crate) waiting: Vec<super::leftovers::Turn>,
}

/// Chooses the stacks of location `n`, or its lists in a sweep of leftovers, and says why the others stay. It does not store the
/// selection.
pub(crate) async fn examine(
    sweep: &Sweep,
    n: usize,
    found: &BucketLocation,
    bucket: &dyn Bucket,
    purpose: Purpose,
    deps: &PlannerDeps,
) -> Result<Examined> {
    let location = location_of(sweep, n)?;
    let earlier = earlier::read(sweep, n, bucket, &*deps.services.clock);
    if sweep.scope() == Scope::Leftovers {
        return Box::pin(super::leftovers::select(sweep, n, found, &earlier.await?, bucket, purpose, deps)).await;
    }
    let (earlier, listed) = tokio::join!(earlier, listing(bucket, &location.prefix, deps));
    let (earlier, LocationListing { keys, runs, states, mut locked }) = (earlier?, listed?);
    let mut trees = trees_of(states, location.select.due_tag.as_deref(), deps.guardrails.schemas);
    let place = run_of(sweep, location, found, "", "");
    let pushes = PushReader { at: deps.neighbourhood(bucket, &place), select: &location.select, files: &runs };
    pushes.note_all(&mut trees).await?;
    let (picked, mut excluded) = pick(&trees, &location.select, sweep.timestamp);
    let candidates = Candidates { sweep, location, found, trees: &trees, bucket, deps };
    let warnings = candidates.report_lost_tags(&keys, &earlier.failures, &mut excluded).await;
    if purpose != Purpose::Sweep {
        // A deployment that runs now has ended before a later start.
        locked.clear();
    }
    let (clock, prefix, select) = (&*deps.services.clock, &location.prefix, &location.select);
    let parameter = &deps.guardrails.previews;
    let reader = PreviewReader { bucket, clock, prefix, select, parameter, began: sweep.timestamp, locked: &locked };
    let due = Vec::from_iter(picked.iter().map(|&n| trees[n].stack_ref()));
    let (states, previews) = tokio::join!(candidates.neighbours(&picked), reader.read(&trees, &due));
    let (states, previews) = (states?, previews?);
    let bucket = &ReadOnce::new(bucket);
    let Compared { verdicts, claims, mut insides } = Candidates { bucket, ..candidates }.compare(&picked, &states).await;
    let mut selection = settle_claims(sweep, &location.select, &trees, Judged { verdicts, excluded, previews }, claims, &earlier);
    for warning in warnings {
        selection.warn(WarningKind::NotDeleted, warning);
    }
    if purpose == Purpose::Preview {
        for n in pick(&trees, &location.select, Instant::MAX).0 {
            let is_too_old = trees[n].facts.as_ref().is_ok_and(|facts| facts.may_hide_protection && facts.resources > 0);
            if is_too_old && deps.guardrails.check_stack(&trees[n].stack).is_ok() {
                selection.may_hide_protection.push(trees[n].stack.clone());
            }
        }
    }
    let has_plan = sweep.dry_run || earlier.plan.is_some();
    let turns = turns(&insides, has_plan);
    if has_plan || !turns.is_empty() {
        selection.order_sharers(&turns);
    }
    for chosen in &mut selection.chosen {
        let inside = insides.remove(&(chosen.stack.clone(), chosen.region.clone())).unwrap_or_default();
        chosen.lost_data = inside.lost_data;
        chosen.losses = inside.losses.in_words;
        chosen.to_save = inside.losses.to_save;
        for tree in inside.strays.iter().map(|stack| Tree::named(stack, &chosen.region)) {
            selection.excluded.extend(stray(&tree, &location.select));
            trees.push(tree);
        }
    }
    // What is left are the stacks that were not chosen. A stack in another region can have the same name, and other resources.
    for ((stack, _), inside) in insides.into_iter().filter(|(_, inside)| !inside.short_names.is_empty()) {
        if selection.excluded.iter().filter(|one| one.stack == stack).count() == 1 {
            selection.short_names.insert(stack, inside.short_names);
        }
    }
    Problems { sweep, prefix: &location.prefix, bucket, deps }.drop_held(&mut selection.excluded, &trees).await;
    Ok(Examined { selection, leftovers: BTreeMap::new(), waiting: Vec::new() })
}

/// The sets of stacks of which the last one should follow the others. Teardowns at the same time would all leave a shared folder.
/// They do settle a resource that all record, so only a plan needs an order for that.
fn turns(insides: &BTreeMap<(String, String), Inside>, has_plan: bool) -> Vec<Vec<StackRef>> {
    let mut known: BTreeSet<BTreeSet<StackRef>> = BTreeSet::new();
    let mut turns: Vec<Vec<StackRef>> = Vec::new();
    for ((stack, region), inside) in insides {
        for others in &inside.fillers {
            let mut turn: Vec<StackRef> = others.iter().cloned().collect();
            turn.push(StackRef { stack: stack.clone(), region: region.clone() });
            if known.insert(turn.iter().cloned().collect()) {
                turns.push(turn);
            }
        }
    }
    if has_plan {
        let sharers: BTreeSet<&BTreeSet<StackRef>> = insides.values().flat_map(|inside| &inside.sharers).collect();
        for set in sharers {
            turns.push(set.iter().cloned().collect());
        }
    }
    turns
}

/// What lies under the prefix of a location.
struct LocationListing {
    keys: BTreeSet<String>,
    runs: RunFiles,
    states: Vec<IndexedState>,
    locked: Vec<StackRef>,
}

/// Lists the objects under the prefix, and reads the states among them. Tries again if the bucket cannot return some of the
/// states for the moment.
async fn listing(bucket: &dyn Bucket, prefix: &str, deps: &PlannerDeps) -> Result<LocationListing> {
    let last = Mutex::new(None);
    let list = || async {
        let objects = listed_under(bucket, &format!("{prefix}/")).await?;
        let keys = objects.iter().map(|object| object.key.clone()).collect();
        let (runs, locked) = (RunFiles::among(&objects, prefix), locked_among(&objects, prefix));
        let states = deps.index.stacks_among(objects, bucket, prefix).await;
        let busy = states.iter().find_map(|state| match &state.content {
            Content::Withheld(why) if why.run_result == RunResult::Error => Some(why.clone()),
            _ => None,
        });
        *last.lock().unwrap_or_else(PoisonError::into_inner) = Some(LocationListing { keys, runs, states, locked });
        busy.map_or(Ok(()), Err)
    };
    let result = retry_transient(&*deps.services.clock, list).await;
    // A stack whose state still cannot be read is left for another sweep.
    last.into_inner()
        .unwrap_or_else(PoisonError::into_inner)
        .ok_or_else(|| result.err().unwrap_or_else(|| RunResult::Error.because("nothing was listed")))
}
