//! The leftovers for which the last sweeps have called a person, unless someone has dealt with them since.

use std::collections::BTreeSet;
use std::sync::Arc;

use ebb_core::sweep::failures::Failures;
use ebb_core::sweep::stuck::StuckLeftover;
use ebb_core::{Refusal, Result, StackKey, StackRef};
use ebb_store::kept_file::check_kept;
use ebb_store::leftovers::{self, StackList};
use ebb_store::try_at_once;

use crate::Deps;
use crate::site::Site;

pub(super) async fn open(site: &Site, deps: &Deps) -> Result<Vec<StuckLeftover>> {
    let (of_stacks, of_leftovers) = tokio::try_join!(called(site, false), called(site, true))?;
    let reads: Vec<_> = of_stacks.union(&of_leftovers).map(|stack| list_unless_kept(stack, site, deps)).collect();
    let lists: Vec<StackList> = try_at_once(reads).await?.into_iter().flatten().collect();
    if lists.is_empty() {
        return Ok(Vec::new());
    }
    let left = deps.still_left(&*site.bucket, &site.prefix).among(&lists, deps.services.clock.now()).await?;
    let mut calls = Vec::new();
    for StackList { stack, .. } in &lists {
        calls.extend(StuckLeftover::of_stack(stack, left.iter().filter(|(of, _)| of == stack).map(|(_, entry)| entry)));
    }
    Ok(calls)
}

async fn called(site: &Site, by_sweep_of_leftovers: bool) -> Result<BTreeSet<StackRef>> {
    let object = site.bucket.get(&Failures::key_in(&site.prefix, by_sweep_of_leftovers)).await?;
    Ok(object.and_then(|object| Failures::parse(&object.body)).unwrap_or_default().called)
}

async fn list_unless_kept(stack: &StackRef, site: &Site, deps: &Deps) -> Result<Option<StackList>> {
    let key = StackKey::new(&site.prefix, &stack.stack, &stack.region);
    let (kept, list) = tokio::join!(check_kept(&*site.bucket, &*deps.services.clock, &key), leftovers::read(&*site.bucket, &key));
    if kept.is_err_and(|refusal| refusal.is(Refusal::Kept)) {
        return Ok(None);
    }
    Ok(Some(StackList { stack: stack.clone(), list: Ok(Arc::new(list?)) }))
}
