//! The sweeps that run, and what they have announced.

use ebb_core::sweep::Sweep;
use ebb_planner::{Announcement, running_sweeps};

use crate::prelude::*;
use crate::progress::MAX_RUNNING;
use crate::site::Site;

pub(crate) async fn sweeps(deps: &Deps) -> Result<Vec<Sweep>> {
    let listed = deps.machines.list(Machine::Sweep, true, MAX_RUNNING).await?;
    running_sweeps(listed.into_iter().map(|listed| listed.execution).collect(), &deps.services, &deps.guardrails).await
}

/// The earliest first. A sweep whose notice is over, or that has none, can delete each of its stacks at any moment. So its
/// time is now.
pub(crate) async fn announced(site: &Site, deps: &Deps) -> Result<Vec<Announcement>> {
    announced_by(sweeps(deps).await?, site, deps).await
}

pub(crate) async fn announced_by(mut sweeps: Vec<Sweep>, site: &Site, deps: &Deps) -> Result<Vec<Announcement>> {
    let now = deps.services.clock.now();
    for sweep in &mut sweeps {
        sweep.notice_until = sweep.notice_until.max(Some(now));
    }
    Announcement::all(&sweeps, &site.account, &*site.bucket, &site.prefix).await
}
