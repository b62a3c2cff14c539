//! Replaces what sweeps have said about leftovers with what is open today. A call in a bucket that cannot be read stays as it was.

use std::collections::BTreeSet;

use ebb_api::history::HistoryRun;
use ebb_api::query::Place;
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_model::StackRef;
use ebb_store::at_once;

use super::Reach;
use super::since::{other_site, own_site};
use crate::list::calls::{open, open_among};
use crate::overview::OverviewDeps;

struct Called {
    place: Place,
    stacks: BTreeSet<StackRef>,
}

/// Replaces each run's calls about leftovers with those that are open today. `runs` has the latest first. A sweep repeats a call
/// every night, and only its latest run gets it.
pub async fn renew(runs: &mut [HistoryRun], reach: Reach, deps: &OverviewDeps) {
    let prefix = &deps.guardrails.default_prefix;
    let called = by_place(runs, prefix);
    let reads: Vec<_> = called.iter().map(|called| open_today(called, reach, deps)).collect();
    let today = at_once(reads).await;
    let mut shown = BTreeSet::new();
    for run in runs.iter_mut() {
        for call in std::mem::take(&mut run.stuck) {
            let place = run.place_of_call(&call, prefix);
            let number = called.iter().position(|called| Some(&called.place) == place.as_ref());
            let known = number.and_then(|number| today[number].as_deref()).unwrap_or(std::slice::from_ref(&call));
            // The calls of a stack can split or merge, so their IDs do not say which is which.
            for open in known.iter().filter(|open| open.stack_ref() == call.stack_ref()) {
                if shown.insert((run.sweep.clone(), number, open.stack_ref(), open.id.clone())) {
                    run.stuck.push(StuckLeftover { account: call.account.clone(), location: call.location, ..open.clone() });
                }
            }
        }
    }
    add_unlisted(runs, reach, deps).await;
}

/// Adds the calls for which no output has had room. The bucket does not say which sweep has made them, so the latest one that was
/// short of room in their place gets them.
async fn add_unlisted(runs: &mut [HistoryRun], reach: Reach, deps: &OverviewDeps) {
    let key = |call: &StuckLeftover| (call.account.clone(), call.stack_ref(), call.id.clone());
    let mut shown: BTreeSet<_> = runs.iter().flat_map(|run| &run.stuck).map(key).collect();
    let mut read: Vec<Place> = Vec::new();
    for run in runs.iter_mut().filter(|run| run.has_more_stuck) {
        for (number, (place, account)) in run.places(&deps.guardrails.default_prefix).into_iter().enumerate() {
            if read.contains(&place) {
                continue;
            }
            let other = other_site(&place, reach, deps).await;
            let Some(site) = other.as_ref().or(own_site(&place, deps).await) else { continue };
            for call in open(site, deps).await.unwrap_or_default() {
                let call = StuckLeftover { account: account.clone(), location: Some(number), ..call };
                if shown.insert(key(&call)) {
                    run.stuck.push(call);
                }
            }
            read.push(place);
        }
    }
}

/// Groups by place the stacks for whose leftovers the `runs` have called a person.
fn by_place(runs: &[HistoryRun], default_prefix: &str) -> Vec<Called> {
    let mut all: Vec<Called> = Vec::new();
    for run in runs {
        for call in &run.stuck {
            let Some(place) = run.place_of_call(call, default_prefix) else { continue };
            match all.iter_mut().find(|called| called.place == place) {
                Some(called) => called.stacks.extend([call.stack_ref()]),
                None => all.push(Called { place, stacks: BTreeSet::from([call.stack_ref()]) }),
            }
        }
    }
    all
}

/// Returns the calls that are open today for these stacks, or `None` if their place is out of reach or cannot be read.
async fn open_today(Called { place, stacks }: &Called, reach: Reach, deps: &OverviewDeps) -> Option<Vec<StuckLeftover>> {
    let other = other_site(place, reach, deps).await;
    let site = other.as_ref().or(own_site(place, deps).await)?;
    open_among(stacks, site, deps).await.ok()
}
