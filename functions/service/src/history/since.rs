//! What the bucket says about a failure today. Someone may have kept the stack, or destroyed or deployed it with cdkd, which no
//! execution shows.

use ebb_api::history::{Attention, HistoryRun};
use ebb_api::query::Place;
use ebb_model::id::nesting;
use ebb_model::{Refusal, RunResult};
use ebb_store::at_once;

use super::Reach;
use crate::list::Today;
use crate::overview::OverviewDeps;
use crate::overview::site::Site;

/// Whether the state of its stack can say what has become of it. A stack that was never found is not gone, and leftovers have no
/// state.
pub(crate) fn is_about_its_stack(run: &HistoryRun) -> bool {
    use RunResult::{AccessDenied, BucketNotFound, InvalidRequest, StackNotFound};
    let is_first_deployment = run.output.as_ref().is_some_and(|output| output.refusal == Some(Refusal::FirstDeployment));
    run.result.is_some_and(|result| !matches!(result, AccessDenied | BucketNotFound | InvalidRequest | StackNotFound))
        && !is_first_deployment
        && !run.only_leftovers
}

/// Updates the attention of each open failure by what its bucket says today. A failure in a bucket that cannot be read stays
/// open.
pub(super) async fn close_failures(runs: &mut [HistoryRun], reach: Reach, deps: &OverviewDeps) {
    let mut places: Vec<Place> = Vec::new();
    for place in runs.iter().filter(|run| is_about_its_stack(run)).flat_map(open_places) {
        if !places.contains(&place) {
            places.push(place);
        }
    }
    let opens: Vec<_> = places.iter().map(|place| other_site(place, reach, deps)).collect();
    let others = at_once(opens).await;
    let reads: Vec<_> = places.iter().zip(&others).map(|(place, other)| today(place, other.as_ref(), deps)).collect();
    let found = at_once(reads).await;
    for (place, today) in places.iter().zip(&found) {
        let Some(today) = today else { continue };
        for run in runs.iter_mut() {
            if is_about_its_stack(run) {
                close(run, place, today).await;
            }
        }
    }
}

/// Returns the places of the stacks that the run has left and that still need attention.
fn open_places(run: &HistoryRun) -> Vec<Place> {
    let places_of_stacks =
        run.stacks.iter().filter(|left| left.attention == Attention::Open).filter_map(|left| left.place.clone());
    let own = if run.stack.is_some() && run.is_open() { run.place() } else { None };
    places_of_stacks.chain(own).collect()
}

/// Updates the attention of the run, and of the stacks that it has left in `place`, by what that place has `today`.
async fn close(run: &mut HistoryRun, place: &Place, today: &Today<'_>) {
    if run.is_open()
        && run.place().as_ref() == Some(place)
        && let Some(stack) = run.stack.clone()
    {
        run.attention = Some(today.attention(&stack, run).await);
        run.is_other_deployed = run.is_open() && today.is_other_deployed(run).await;
        if run.result == Some(RunResult::LockHeld) && run.is_open() && !is_locked(run, today) {
            run.next_step = Some("the lock is gone: start again".to_owned());
            // Without a holder, the advice names no lock to remove or to watch.
            run.output.iter_mut().for_each(|output| (output.refusal, output.locked) = (None, None));
        }
    }
    for n in 0..run.stacks.len() {
        let left = &run.stacks[n];
        if left.attention == Attention::Open && left.place.as_ref() == Some(place) {
            run.stacks[n].attention = today.attention(&left.stack, run).await;
        }
    }
}

/// Says whether the lock that refused the run may still be there. That of a nested stack always may, because the view does not
/// know the locks of nested stacks.
fn is_locked(run: &HistoryRun, today: &Today<'_>) -> bool {
    let locked = run.output.as_ref().and_then(|output| output.locked.as_deref());
    locked.is_some_and(|locked| nesting::is_nested(&locked.stack))
        || run.stack.as_ref().is_some_and(|stack| today.is_locked(stack))
}

/// Returns the installation's own site if `place` means it and it can be opened.
pub(super) async fn own_site<'a>(place: &Place, deps: &'a OverviewDeps) -> Option<&'a Site> {
    let prefix = place.prefix.as_deref().unwrap_or(&deps.guardrails.default_prefix);
    deps.location().await.ok().filter(|own| own.lists(place.target.as_ref(), place.bucket.as_deref(), prefix))
}

/// Opens the site of `place`, or returns `None` for the installation's own site, and for a place that is out of reach.
pub(super) async fn other_site(place: &Place, reach: Reach, deps: &OverviewDeps) -> Option<Site> {
    match (own_site(place, deps).await, reach) {
        (None, Reach::AllAccounts) => Site::open(place, deps).await.ok(),
        _ => None,
    }
}

/// Reads the stacks of the `other` site, or else of the own one if `place` means that. Returns `None` without a site or after an
/// error.
async fn today<'a>(place: &Place, other: Option<&'a Site>, deps: &'a OverviewDeps) -> Option<Today<'a>> {
    Today::read(other.or(own_site(place, deps).await)?, deps).await.ok()
}
