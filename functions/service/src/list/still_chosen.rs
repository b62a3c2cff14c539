//! What the running sweeps will still delete in one state bucket.

use ebb_engine::keeps::refuse_kept;
use ebb_engine::sweep::{Chosen, Sweep};
use ebb_model::{Instant, Result, Scope, StackRef};
use ebb_store::{leftovers, try_at_once};

use super::is_spared;
use super::notice::SinceNotice;
use super::stored::StoredStacks;
use crate::list::announced::announced_by;
use crate::overview::OverviewDeps;
use crate::overview::site::Site;
use crate::sweep::announced::Announcement;

/// Returns an announcement for each of the `sweeps` that has chosen something here, with or without a notice. It lacks the stacks
/// that were kept, protected, pushed or deleted since, and those that stay with them.
pub async fn still_chosen(sweeps: Vec<Sweep>, site: &Site, deps: &OverviewDeps) -> Result<Vec<Announcement>> {
    let mut all = announced_by(sweeps, site, deps).await?;
    if all.is_empty() {
        return Ok(all);
    }
    let stored = StoredStacks::read(site, deps).await?;
    for one in &mut all {
        if one.sweep.scope() == Scope::Leftovers {
            let checks: Vec<_> =
                one.stacks.iter().map(|chosen| with_unprotected_leftovers(name(chosen), one.until, site)).collect();
            let going = try_at_once(checks).await?;
            one.stacks.retain(|chosen| going.contains(&Some(name(chosen))));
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

/// Returns the stack, or `None` if it is still kept `at` that time, or if all its leftovers are saved, dismissed or deleted.
async fn with_unprotected_leftovers(stack: StackRef, at: Instant, site: &Site) -> Result<Option<StackRef>> {
    let key = site.key(&stack);
    if site.bucket.get(&key.kept()).await?.is_some_and(|keep| refuse_kept(&key, &keep.body, at).is_err()) {
        return Ok(None);
    }
    let list = leftovers::read(&*site.bucket, &key).await?;
    Ok(list.entries.iter().any(|entry| entry.is_open(at) && entry.never().is_none()).then_some(stack))
}

fn name(chosen: &Chosen) -> StackRef {
    StackRef { stack: chosen.stack.clone(), region: chosen.region.clone() }
}
