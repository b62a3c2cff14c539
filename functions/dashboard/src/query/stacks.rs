//! The stacks of a place, and the regions of one.

use ebb_api::list::{FoundStack, HeldLock, Stacks};
use ebb_api::query::Place;
use ebb_model::{Result, RunError};
use ebb_service::list;
use ebb_service::overview::OverviewDeps;
use ebb_service::overview::site::{NO_BUCKET, Site, unless_hub};
use ebb_store::try_at_once;

use super::open;

/// Lists the stacks of a place, and its leftovers that need attention.
pub(super) async fn all(place: &Place, dates_for: Option<&[String]>, deps: &OverviewDeps) -> Result<Stacks> {
    let Some(site) = unless_hub(Site::open(place, deps).await, place, deps)? else { return Ok(without_bucket(place, deps)) };
    let (stacks, calls) = tokio::join!(list::stacks(&site, dates_for, deps), list::calls::open(&site, deps));
    let mut stacks = stacks?;
    match calls {
        Ok(calls) => stacks.stuck = calls,
        Err(error) => stacks.notes.push(format!("Ebb cannot tell whether leftovers need attention: {}", error.message)),
    }
    Ok(stacks)
}

/// Returns the empty list for an account without a state bucket, with a note that says so.
fn without_bucket(place: &Place, deps: &OverviewDeps) -> Stacks {
    let account = deps.settings.account.clone();
    Stacks {
        bucket: format!("cdkd-state-{account}"),
        account,
        prefix: place.prefix.clone().unwrap_or_else(|| deps.guardrails.default_prefix.clone()),
        stacks: Vec::new(),
        warnings: Vec::new(),
        notes: vec![NO_BUCKET.to_owned()],
        stuck: Vec::new(),
        other_locks: Vec::new(),
        saved_data: Vec::new(),
    }
}

/// Returns the regions in which the stack has state, each with its lock. `region` leaves out the others.
pub(super) async fn one(place: &Place, stack: &str, region: Option<&str>, deps: &OverviewDeps) -> Result<Vec<FoundStack>> {
    place.check_stack(stack, region)?;
    let place = &open(place, region, deps).await?;
    let mut regions = place.regions_of(stack).await?;
    regions.retain(|found| region.is_none_or(|region| region == found));
    let find = async |region: String| {
        let lock = place.bucket.get(&place.key(stack, &region).lock()).await?;
        Ok::<_, RunError>(FoundStack { region, lock: lock.map(|lock| HeldLock::from_object(&lock, deps.services.clock.now())) })
    };
    try_at_once(regions.into_iter().map(find)).await
}
