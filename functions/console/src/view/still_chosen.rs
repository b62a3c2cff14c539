//! What the running sweeps will still delete in one state bucket.

use ebb_core::sweep::{Chosen, Sweep};
use ebb_planner::Announcement;

use super::notice::SinceNotice;
use super::stored::Stored;
use super::{is_spared, spared_since};
use crate::announced::announced_by;
use crate::prelude::*;
use crate::site::Site;

/// One for each of the `sweeps` that has chosen something here, with or without a notice. It lacks the stacks that were kept,
/// protected, pushed or deleted since, and those that stay with them.
pub(crate) async fn still_chosen(mut sweeps: Vec<Sweep>, site: &Site, deps: &Deps) -> Result<Vec<Announcement>> {
    let now = deps.services.clock.now();
    for sweep in &mut sweeps {
        sweep.notice_until.get_or_insert(now);
    }
    let mut all = announced_by(sweeps, site, deps).await?;
    if all.is_empty() {
        return Ok(all);
    }
    let stored = Stored::read(site, deps).await?;
    for one in &mut all {
        if one.sweep.is_of_leftovers() {
            let spared = Box::pin(spared_since(&one.sweep, &one.stacks, site, deps)).await?;
            one.stacks.retain(|chosen| !spared.contains_key(&name(chosen)));
            continue;
        }
        let mut going = SinceNotice::read(&one.sweep, &one.stacks, &stored, site, deps).await.still_going(one, &stored);
        // The sweep's own teardown changes a state, too.
        for stack in one.stacks.iter().map(name) {
            if stored.lock(&stack).is_some_and(|lock| lock.is_of_ebb) && !is_spared(&stack, &stored, one.until) {
                going.push(stack);
            }
        }
        one.stacks.retain(|chosen| going.contains(&name(chosen)));
    }
    Ok(all)
}

fn name(chosen: &Chosen) -> StackRef {
    StackRef { stack: chosen.stack.clone(), region: chosen.region.clone() }
}
