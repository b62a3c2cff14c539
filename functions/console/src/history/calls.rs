//! Replaces what sweeps have said about leftovers with what is open today. A call in a bucket that cannot be read stays as it was.

use std::collections::BTreeSet;

use ebb_core::StackRef;
use ebb_core::sweep::stuck::StuckLeftover;
use ebb_core::tell::client::{HistoryRun, Place};
use ebb_store::at_once;

use super::Reach;
use super::since::{other_site, own_site};
use crate::Deps;
use crate::view::calls::open_among;

struct Called {
    place: Place,
    stacks: BTreeSet<StackRef>,
}

/// `runs` has the latest first. A sweep repeats a call every night, and only its latest run gets it.
pub(super) async fn renew(runs: &mut [HistoryRun], reach: Reach, deps: &Deps) {
    let prefix = &deps.guardrails.default_prefix;
    let called = by_place(runs, prefix);
    let reads: Vec<_> = called.iter().map(|called| open_today(called, reach, deps)).collect();
    let today = at_once(reads).await;
    let mut shown = BTreeSet::new();
    for run in runs {
        for mut call in std::mem::take(&mut run.stuck) {
            let place = run.place_of_call(&call, prefix);
            let number = called.iter().position(|called| Some(&called.place) == place.as_ref());
            if let Some(open) = number.and_then(|number| today[number].as_ref()) {
                let Some(rest) = open.iter().find(|open| is_rest_of(open, &call)) else { continue };
                call = StuckLeftover { account: call.account, location: call.location, ..rest.clone() };
            }
            if shown.insert((run.sweep.clone(), number, call.stack_ref(), call.id.clone())) {
                run.stuck.push(call);
            }
        }
    }
}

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

async fn open_today(Called { place, stacks }: &Called, reach: Reach, deps: &Deps) -> Option<Vec<StuckLeftover>> {
    let other = other_site(place, reach, deps).await;
    let site = other.as_ref().or(own_site(place, deps).await)?;
    open_among(stacks, site, deps).await.ok()
}

/// All orphans of a stack share one call. It has the ID of the first, which may be gone by now.
fn is_rest_of(open: &StuckLeftover, call: &StuckLeftover) -> bool {
    let are_of_orphans = open.orphans.is_some() && (call.orphans.is_some() || call.more > 0);
    open.stack_ref() == call.stack_ref() && (open.id == call.id || are_of_orphans)
}
