//! The sweeps that run, and what they have announced.

use ebb_engine::sweep::Sweep;
use ebb_engine::sweep::origin::Origin;
use ebb_model::{Refusal, Result};
use ebb_runtime::machines::Machine;

use crate::overview::OverviewDeps;
use crate::overview::site::Site;
use crate::progress::MAX_RUNNING;
use crate::sweep::announced::{Announcement, running_sweeps};
use crate::sweep::origin::check_origin;

/// Returns the sweeps that run now, at most `MAX_RUNNING`, without dry runs.
pub async fn sweeps(deps: &OverviewDeps) -> Result<Vec<Sweep>> {
    let listed = deps.machines.list(Machine::Sweep, true, MAX_RUNNING).await?;
    running_sweeps(listed.into_iter().map(|listed| listed.execution).collect(), &deps.services, &deps.guardrails).await
}

/// Returns what the running sweeps have announced in the site, the earliest first. A sweep whose notice is over, or that has
/// none, can delete each of its stacks at any moment. So its time is now.
pub(crate) async fn announced(site: &Site, deps: &OverviewDeps) -> Result<Vec<Announcement>> {
    announced_by(sweeps(deps).await?, site, deps).await
}

/// Returns what these sweeps have announced in the site, except those whose schedule has called them off. A notice that is over,
/// or missing, ends now.
pub(crate) async fn announced_by(mut sweeps: Vec<Sweep>, site: &Site, deps: &OverviewDeps) -> Result<Vec<Announcement>> {
    let now = deps.services.clock.now();
    for sweep in &mut sweeps {
        sweep.notice_until = sweep.notice_until.max(Some(now));
    }
    let mut standing = Vec::new();
    for one in Announcement::all(&sweeps, &site.account, &*site.bucket, &site.prefix).await? {
        if !is_called_off(one.sweep.origin.as_ref(), deps).await {
            standing.push(one);
        }
    }
    Ok(standing)
}

/// Whether the sweep of this schedule is known to start no more teardowns.
pub(crate) async fn is_called_off(origin: Option<&Origin>, deps: &OverviewDeps) -> bool {
    let (Some(origin), Some(scheduler)) = (origin, &deps.scheduler) else { return false };
    check_origin(origin, &**scheduler).await.is_err_and(|error| error.is(Refusal::ScheduleChanged))
}
