//! The stacks of a place, and the regions of one.

use ebb_core::tell::client::{FoundStack, HeldLock, Place, Stacks};
use ebb_core::{Result, RunError};
use ebb_store::try_at_once;

use super::open;
use crate::site::Site;
use crate::{Deps, view};

pub(super) async fn all(place: &Place, dates_for: Option<&[String]>, deps: &Deps) -> Result<Stacks> {
    let site = Site::open(place, deps).await?;
    let (stacks, calls) = tokio::join!(view::stacks(&site, dates_for, deps), view::calls::open(&site, deps));
    let mut stacks = stacks?;
    match calls {
        Ok(calls) => stacks.stuck = calls,
        Err(error) => stacks.notes.push(format!("Ebb cannot tell whether leftovers need attention: {}", error.message)),
    }
    Ok(stacks)
}

pub(super) async fn one(place: &Place, stack: &str, region: Option<&str>, deps: &Deps) -> Result<Vec<FoundStack>> {
    place.check_stack(stack, region)?;
    let place = &open(place, region, deps).await?;
    let mut regions = place.regions_of(stack).await?;
    regions.retain(|found| region.is_none_or(|region| region == found));
    let find = async |region: String| {
        let lock = place.bucket.get(&place.key(stack, &region).lock()).await?;
        Ok::<_, RunError>(FoundStack { region, lock: lock.map(|lock| HeldLock::of(&lock, deps.services.clock.now())) })
    };
    try_at_once(regions.into_iter().map(find)).await
}
