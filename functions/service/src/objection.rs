//! Keeps stacks or saves data for another account. The planner's check calls this, because an event can only start a teardown's
//! state machine. It deletes nothing, so only `AllowedTargetRoles` limits it.

use ebb_api::objection::{KeepOfStack, KeepWish, ObjectionAnswer, ObjectionRequest, Trouble};
use ebb_model::{Refusal, Result, Run, RunResult, StackKey, StackRef};
use ebb_render::actions::StackWords;
use ebb_runtime::places::OpenPlace;
use ebb_store::keeps::UnreadKeep;
use ebb_store::saving;

use crate::deps::KeeperDeps;
use crate::keeps;
use crate::saving::retain;

/// Keeps the stacks or saves the data that the objection names. Fails if the role belongs to another account than the sender.
/// `place` is that of the request. Repeating the call does no harm.
pub(crate) async fn object(request: &ObjectionRequest, place: &OpenPlace, deps: &KeeperDeps) -> Result<ObjectionAnswer> {
    if place.account != request.account() {
        return Err(Refusal::WrongAccount.because("STS says that the role belongs to another account than the sender"));
    }
    let mut answer = ObjectionAnswer::default();
    if let Some(wish) = &request.objection.keep {
        answer = keep_all(wish, request, place, deps).await?;
    } else if let Some(request) = request.retain_request() {
        let mut retained = Box::pin(retain(&request, deps)).await?;
        retained.saving = retained.saving.within(ObjectionAnswer::ROOM_OF_SAVING);
        answer.stacks.extend(retained.region.is_some().then_some(request.stack));
        answer.retain = Some(retained);
    }
    Ok(ObjectionAnswer { account: place.account.clone(), ..answer })
}

/// Keeps each stack of the wish, and reports each outcome. If one name is wrong, it keeps none and answers with the wrong names.
async fn keep_all(wish: &KeepWish, request: &ObjectionRequest, place: &OpenPlace, deps: &KeeperDeps) -> Result<ObjectionAnswer> {
    let mut all = ObjectionAnswer::default();
    let mut found = Vec::new();
    for name in &wish.stacks {
        match find(name, request.region.as_deref(), place).await {
            Ok(stack) if found.contains(&stack) => {}
            Ok(stack) => found.push(stack),
            // A typing error is an answer. As a failed execution, it would raise an alarm.
            Err(wrong) if matches!(wrong.run_result, RunResult::StackNotFound | RunResult::InvalidRequest) => {
                all.wrong_names.push(wrong.into());
            }
            Err(error) => return Err(error),
        }
    }
    all.stacks = found.iter().map(|one| one.stack.clone()).collect();
    if !all.wrong_names.is_empty() {
        return Ok(all);
    }
    for one in found {
        // To replace a keep that cannot be read would shorten it.
        let kept = keeps::keep(&wish.request(one.clone(), &request.place()), UnreadKeep::Leave, deps).await;
        let error = kept.clone().err().map(Trouble::from);
        let is_deleted = kept.as_ref().is_ok_and(|reply| reply.is_deleted);
        if is_deleted {
            all.warnings.push(StackWords { stack: &one, account: &place.account }.deleted_for_sender());
        }
        let answer = kept.ok().map(|reply| reply.answer);
        all.keeps.push(KeepOfStack { stack: one.stack, region: one.region, answer, error, notice: None, is_deleted });
    }
    Ok(all)
}

/// Returns the stack with its only region, among its states and locks or else its leftovers. Fails for none or several. A keep
/// also protects the leftovers of a stack, but a deployed stack comes first.
async fn find(stack: &str, region: Option<&str>, place: &OpenPlace) -> Result<StackRef> {
    let mut regions = Vec::from_iter(place.regions_of(stack).await?);
    regions.retain(|found| region.is_none_or(|region| region == found));
    let region = match &regions[..] {
        [only] => only.clone(),
        [] => {
            let run = Run::for_stack(StackKey::new(&place.prefix, stack, region.unwrap_or_default()));
            match saving::with_region(&*place.bucket, &run).await {
                Err(wrong) if wrong.run_result == RunResult::InvalidRequest && !run.region.is_empty() => {
                    return Err(RunResult::StackNotFound.because(format!("there is no stack {stack} in {}", run.region)));
                }
                found => found?.region,
            }
        }
        _ => {
            let regions = regions.join(" and ");
            return Err(RunResult::InvalidRequest.because(format!("{stack} is in {regions}: set `region` to one of them")));
        }
    };
    Ok(StackRef { stack: stack.to_owned(), region })
}
