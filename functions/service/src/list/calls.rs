//! The leftovers for which sweeps have called a person. A call is open while its list says so, no state records the resource
//! again, and neither a keep nor a guardrail holds its stack.

use std::collections::BTreeSet;
use std::sync::Arc;

use ebb_engine::sweep::failures::Failures;
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_model::{Result, Scope, StackKey, StackRef};
use ebb_store::leftovers::{self, StackList};
use ebb_store::try_at_once;

use crate::forecast::Forecaster;
use crate::overview::OverviewDeps;
use crate::overview::site::Site;

/// The open calls of all sweeps.
pub async fn open(site: &Site, deps: &OverviewDeps) -> Result<Vec<StuckLeftover>> {
    let (stack_calls, leftover_calls) = tokio::try_join!(called(site, false), called(site, true))?;
    open_among(&(&stack_calls | &leftover_calls), site, deps).await
}

/// Returns the open calls about the leftovers of these stacks.
pub(crate) async fn open_among(stacks: &BTreeSet<StackRef>, site: &Site, deps: &OverviewDeps) -> Result<Vec<StuckLeftover>> {
    let reads: Vec<_> = stacks.iter().map(|stack| calling_list(stack, site, deps)).collect();
    let lists: Vec<StackList> = try_at_once(reads).await?.into_iter().flatten().collect();
    let left = deps.still_left(&*site.bucket, &site.prefix).among(&lists, deps.services.clock.now()).await?;
    let mut calls = Vec::new();
    for StackList { stack, .. } in &lists {
        calls.extend(StuckLeftover::all_in_list(stack, left.iter().filter(|(of, _)| of == stack).map(|(_, entry)| entry)));
    }
    Ok(calls)
}

/// Returns the stacks for whose leftovers the sweeps of one kind have called a person.
async fn called(site: &Site, by_sweep_of_leftovers: bool) -> Result<BTreeSet<StackRef>> {
    let object = site
        .bucket
        .get(&Failures::key_in(&site.prefix, if by_sweep_of_leftovers { Scope::Leftovers } else { Scope::Stack }))
        .await?;
    Ok(object.and_then(|object| Failures::parse(&object.body)).unwrap_or_default().called)
}

/// Reads the stack's list of leftovers, or returns `None` if it calls no one, or a keep or a guardrail holds the stack.
async fn calling_list(stack: &StackRef, site: &Site, deps: &OverviewDeps) -> Result<Option<StackList>> {
    let key = StackKey::new(&site.prefix, &stack.stack, &stack.region);
    let forecaster = Forecaster { services: &deps.services, guardrails: &deps.guardrails, index: &deps.index };
    let (held, list) =
        tokio::join!(forecaster.why_held(&*site.bucket, &site.prefix, stack), leftovers::read(&*site.bucket, &key));
    if held.is_some() {
        return Ok(None);
    }
    let list = list?;
    Ok(list.may_call().then(|| StackList { stack: stack.clone(), list: Ok(Arc::new(list)) }))
}
