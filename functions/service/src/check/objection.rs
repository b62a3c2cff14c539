//! Answers an event that keeps stacks or saves data, with the lock-keeper's code. Its execution ends with the check, and takes no lock.

use ebb_api::objection::{KeepOfStack, Notice, ObjectionRequest};
use ebb_model::{Result, Scope};
use ebb_runtime::places::OpenPlace;
use ebb_store::bucket::retry::retry_transient;

use crate::check::CheckAnswer;
use crate::deps::PlannerDeps;
use crate::sweep::announced::{Announcement, running_sweeps};

/// Carries out the objection in `input`, and returns the answer that ends its execution.
pub(super) async fn answer(input: &str, execution: &str, deps: &PlannerDeps) -> Result<CheckAnswer> {
    let request = ObjectionRequest::parse(input)?;
    let PlannerDeps { services, guardrails, .. } = deps;
    let named = request.place();
    let open = || OpenPlace::open(&named, request.region.as_deref(), "objection", services, guardrails);
    let place = retry_transient(&*services.clock, open).await?;
    let keeper = crate::deps::KeeperDeps { services: services.clone(), guardrails: guardrails.clone(), home_region: None };
    let mut answer = retry_transient(&*services.clock, || Box::pin(crate::objection::object(&request, &place, &keeper))).await?;
    if !answer.keeps.is_empty()
        && let Err(error) = add_notices(&mut answer.keeps, &place, execution, deps).await
    {
        answer.warnings.push(format!("Ebb cannot tell whether the keep outlasts the notice of a sweep: {}", error.message));
    }
    Ok(CheckAnswer::succeed_with(answer.output()))
}

/// Adds to each keep the announcement of a running sweep that names its stack, if the keep expires before that notice ends. A
/// sweep looks for a keep only when its notice ends, and a sender has no `ebb list` that would show that.
async fn add_notices(keeps: &mut [KeepOfStack], place: &OpenPlace, execution: &str, deps: &PlannerDeps) -> Result<()> {
    let running = deps.services.executions.running_in_same_machine(&execution.replacen("-teardown:", "-sweep:", 1)).await?;
    let sweeps = running_sweeps(running, &deps.services, &deps.guardrails).await?;
    for one in Announcement::all(&sweeps, &place.account, &*place.bucket, &place.prefix).await? {
        for keep in keeps.iter_mut().filter(|keep| keep.notice.is_none()) {
            let is_named = one.stacks.iter().any(|chosen| chosen.stack == keep.stack && chosen.region == keep.region);
            if is_named && keep.answer.as_ref().is_some_and(|answer| !answer.keeping.kept().holds(one.until)) {
                keep.notice = Some(Notice {
                    sweep: one.name.clone(),
                    until: one.until,
                    only_leftovers: one.sweep.scope() == Scope::Leftovers,
                });
            }
        }
    }
    Ok(())
}
