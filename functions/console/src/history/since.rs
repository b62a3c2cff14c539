//! What the bucket says about a failure today. Someone may have destroyed or deployed the stack with cdkd, which no execution shows.

use ebb_core::sweep::{Tree, trees};
use ebb_core::tell::client::{Attention, HistoryRun, Place, StackAt};
use ebb_core::{Millis, Refusal, Result, RunResult};
use ebb_runtime::places::OpenPlace;
use ebb_store::at_once;
use ebb_store::index::listed_states;

use super::Reach;
use crate::Deps;

/// A stack that a run has left, and that still needs attention.
struct Open<'a> {
    place: Place,
    stack: &'a StackAt,
    /// When the run has ended, if it may have deleted a part of the stack. A refusal holds for the next deployment, too.
    touched_at: Option<Millis>,
    attention: &'a mut Attention,
}

/// A failure in a bucket that cannot be read stays open.
pub(super) async fn close_failures(runs: &mut [HistoryRun], reach: Reach, deps: &Deps) {
    let mut open: Vec<Open<'_>> = runs.iter_mut().flat_map(open_stacks).collect();
    let mut places: Vec<Place> = Vec::new();
    for one in &open {
        if !places.contains(&one.place) {
            places.push(one.place.clone());
        }
    }
    let reads: Vec<_> = places.iter().map(|place| stacks_in(place, reach, deps)).collect();
    let found = at_once(reads).await;
    for (place, found) in places.iter().zip(found) {
        let Ok(Some(trees)) = found else { continue };
        for one in open.iter_mut().filter(|one| one.place == *place) {
            *one.attention = today(one.stack, one.touched_at, &trees);
        }
    }
}

fn open_stacks(run: &mut HistoryRun) -> Vec<Open<'_>> {
    // A stack that was never found is not gone, and leftovers have no state.
    let is_first_deployment = run.output.as_ref().is_some_and(|output| output.refusal == Some(Refusal::FirstDeployment));
    let is_unknown = |result: &RunResult| {
        use RunResult::{AccessDenied, BucketNotFound, InvalidRequest, StackNotFound};
        matches!(result, AccessDenied | BucketNotFound | InvalidRequest | StackNotFound)
    };
    let Some(result) = run.result.filter(|result| !is_unknown(result) && !is_first_deployment && !run.only_leftovers) else {
        return Vec::new();
    };
    let (place, touched_at) = (run.place(), run.ended_at.filter(|_| result.outcome() != "refused"));
    let mut open = Vec::new();
    if let (Some(place), Some(stack), Some(attention)) = (place, &run.stack, &mut run.attention) {
        open.push(Open { place, stack, touched_at, attention });
    }
    for left in &mut run.stacks {
        if let Some(place) = left.place.clone() {
            open.push(Open { place, stack: &left.stack, touched_at: None, attention: &mut left.attention });
        }
    }
    open.retain(|one| *one.attention == Attention::Open);
    open
}

/// `None` if the place is out of reach.
async fn stacks_in(place: &Place, reach: Reach, deps: &Deps) -> Result<Option<Vec<Tree>>> {
    let prefix = place.prefix.as_deref().unwrap_or(&deps.guardrails.default_prefix);
    let own = deps.location().await.ok().filter(|own| own.lists(place.target.as_ref(), place.bucket.as_deref(), prefix));
    let bucket = match (own, reach) {
        (Some(own), _) => own.bucket.clone(),
        (None, Reach::AllAccounts) => OpenPlace::of(place, None, "query", &deps.services, &deps.guardrails).await?.bucket,
        (None, Reach::OwnBucket) => return Ok(None),
    };
    Ok(Some(trees(listed_states(deps.index.stacks(&*bucket, prefix).await?, None))))
}

fn today(stack: &StackAt, touched_at: Option<Millis>, trees: &[Tree]) -> Attention {
    let is_there = |tree: &Tree| tree.region.is_empty() || stack.region.as_ref().is_none_or(|region| *region == tree.region);
    let found = Vec::from_iter(trees.iter().filter(|tree| tree.written.contains_key(&stack.stack) && is_there(tree)));
    let is_deployed_again = |tree: &&Tree| {
        tree.facts.as_ref().is_ok_and(|facts| !facts.is_trimmed && touched_at.is_some() && facts.deployed_at > touched_at)
    };
    if found.is_empty() {
        Attention::Gone
    } else if found.iter().all(is_deployed_again) {
        Attention::DeployedAgain
    } else {
        Attention::Open
    }
}
