//! `keep`, `release` and `dismiss`, for the command `ebb`. The dashboard's function cannot do them for another account, because no target role
//! trusts it.

use ebb_core::tell::client::{DismissRequest, Dismissed, KeepAnswer, KeepRequest, Place, ReleaseRequest, Released};
use ebb_core::{Result, StackRef};
use ebb_runtime::places::OpenPlace;
use ebb_store::kept_file::{self, UnreadKeep};

use crate::Deps;

pub(crate) async fn keep(request: &KeepRequest, unread: UnreadKeep, deps: &Deps) -> Result<KeepAnswer> {
    request.check()?;
    let KeepRequest { place, stack, .. } = request;
    let (place, clock) = (open(place, stack, "keep", deps).await?, &*deps.services.clock);
    kept_file::write(&*place.bucket, clock, &place.key(&stack.stack, &stack.region), request.kept(clock.now())?, unread).await
}

pub(crate) async fn release(ReleaseRequest { place, stack }: &ReleaseRequest, deps: &Deps) -> Result<Released> {
    let place = open(place, stack, "release", deps).await?;
    kept_file::release(&*place.bucket, &*deps.services.clock, &place.key(&stack.stack, &stack.region)).await
}

pub(crate) async fn dismiss(DismissRequest { place, stack, entries }: &DismissRequest, deps: &Deps) -> Result<Dismissed> {
    let place = open(place, stack, "dismiss", deps).await?;
    let key = place.key(&stack.stack, &stack.region);
    let answer = Box::pin(deps.saver(&*place.bucket).dismiss(&key, |entry| entries.contains(&entry.key()))).await?;
    tracing::info!(stack = %stack.stack, region = %stack.region, dismissed = answer.dismissed, "leftovers dismissed");
    Ok(answer)
}

async fn open(place: &Place, stack: &StackRef, session: &str, deps: &Deps) -> Result<OpenPlace> {
    place.check_stack(&stack.stack, Some(&stack.region))?;
    OpenPlace::of(place, Some(&stack.region), session, &deps.services, &deps.guardrails).await
}
