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

/// Of the sweeps that still wait, the earliest first.
pub(crate) async fn announced(site: &Site, deps: &Deps) -> Result<Vec<Announcement>> {
    let (mut sweeps, now) = (sweeps(deps).await?, deps.services.clock.now());
    sweeps.retain(|sweep| sweep.notice_until.is_some_and(|until| until > now));
    Announcement::all(&sweeps, &site.account, &*site.bucket, &site.prefix).await
}
