//! What happens next to each leftover. The dashboard and `ebb leftovers` only render it.

use std::collections::{BTreeMap, BTreeSet};

use ebb_api::list::Next;
use ebb_api::query::{Dates, Leftover};
use ebb_engine::marks::paths::MarkPaths;
use ebb_engine::stored::list::Entry;
use ebb_engine::sweep::Sweep;
use ebb_model::{Instant, Result, RunError, Scope, StackRef, text};
use ebb_store::{at_once, listed_under, marks, try_at_once};

use super::not_announced;
use crate::forecast::Subject;
use crate::list::announced::{announced_by, sweeps};
use crate::overview::OverviewDeps;
use crate::overview::site::Site;
use crate::schedule::{self, Subjects, Timeline};

/// In bytes. Each entry of a stack repeats it.
const MAX_REFUSAL: usize = 250;

/// Sets `next` and `refusal` of each leftover. Returns notes about the schedules.
pub async fn forecast_leftovers(
    leftovers: &mut [Leftover],
    dates: Dates,
    began: Instant,
    site: &Site,
    deps: &OverviewDeps,
) -> Result<Vec<String>> {
    if leftovers.is_empty() || dates == Dates::Omitted {
        return Ok(Vec::new());
    }
    let folder = format!("{}/", site.prefix);
    let (objects, schedules, running) = tokio::join!(listed_under(&*site.bucket, &folder), schedule::find(deps), sweeps(deps));
    let stacks: BTreeSet<StackRef> = leftovers.iter().map(|left| left.stack.clone()).collect();
    let mut timeline = Timeline::new(&objects?, (dates == Dates::Earliest).then_some(&stacks), began, site, deps);
    let checks: Vec<_> = stacks.iter().map(|stack| timeline.rehearsal.why_held(stack)).collect();
    let refusals = at_once(checks).await;
    let held: BTreeMap<&StackRef, String> = stacks.iter().zip(refusals).filter_map(|(stack, why)| Some((stack, why?))).collect();
    if let Err(error) = announce(running, &mut timeline, site, deps).await {
        timeline.fates.doubt(not_announced(&error));
    }
    Box::pin(timeline.follow(&schedules, Subjects::Leftovers, None)).await;
    if timeline.rehearsal.needs_hidden_lists() {
        return Box::pin(forecast_leftovers(leftovers, Dates::Exact, began, site, deps)).await;
    }
    let fates = timeline.fates;
    for left in leftovers {
        let mut next = fates.next_for(&Subject { stack: left.stack.clone(), entry: Some(left.entry.key()) });
        let is_chosen = left.entry.is_saved() || left.entry.dismissed;
        if !is_chosen && left.entry.nested_stack().is_some_and(|stack| fates.reaches_into(&stack)) {
            next = Next::Unknown;
        }
        if let Some(why) = held.get(&left.stack) {
            left.refusal = Some(text::brief(why, MAX_REFUSAL));
            left.entry.notes.stuck = None;
        }
        left.next = Some(next);
    }
    Ok(fates.notes)
}

/// Shows each of these leftovers as saved whose mark says so, although its entry does not.
pub async fn note_savings(left: &mut [(StackRef, Entry)], site: &Site) -> Result<()> {
    let data = left.iter_mut().filter(|(_, entry)| entry.is_data_for_choices() && entry.needs_mark() && !entry.is_saved());
    let reads = data.map(async |(stack, entry)| {
        let holders = marks::holders(&*site.bucket, &MarkPaths::in_stack(&site.key(stack)).leftover(entry)).await?;
        entry.note_saving_among(&holders, &stack.region);
        Ok::<_, RunError>(())
    });
    try_at_once(Vec::from_iter(reads)).await.map(drop)
}

/// Adds to the timeline what the running sweeps of leftovers have announced in the site.
async fn announce(running: Result<Vec<Sweep>>, timeline: &mut Timeline<'_>, site: &Site, deps: &OverviewDeps) -> Result<()> {
    for sweep in running?.into_iter().filter(|sweep| sweep.scope() == Scope::Leftovers) {
        for announced in announced_by(vec![sweep.clone()], site, deps).await? {
            timeline.announce_leftovers(&sweep, &announced).await?;
        }
    }
    Ok(())
}
