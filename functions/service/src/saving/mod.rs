//! `retain`: saves data without a teardown. It deletes nothing, so no guardrail of a stack applies to it.

pub(crate) mod restore;
pub(crate) mod undo;

use ebb_api::saving::{RetainAnswer, RetainRequest};
use ebb_engine::saving::Among;
use ebb_model::request::saving::Saving;
use ebb_model::{Result, Run, RunError, RunResult, StackKey, run_id};
use ebb_runtime::places::OpenPlace;
use ebb_store::saving::{self, Wish};

use crate::deps::KeeperDeps;

const SESSION: &str = "retain";

/// Saves the data that the request names. It saves nothing in a dry run, or if a name is wrong, and the answer says so.
pub(crate) async fn retain(request: &RetainRequest, deps: &KeeperDeps) -> Result<RetainAnswer> {
    let region = request.region.as_deref();
    request.place.check_stack(&request.stack, region)?;
    let place = OpenPlace::open(&request.place, region, SESSION, &deps.services, &deps.guardrails).await?;
    let run = Run {
        // It dates the choice.
        run_id: run_id(SESSION, deps.services.clock.now()),
        retain_resources: request.resources.clone(),
        ..Run::for_stack(StackKey::new(&place.prefix, &request.stack, region.unwrap_or_default()))
    };
    let run = match saving::with_region(&*place.bucket, &run).await {
        Ok(run) => run,
        Err(error) => return Ok(RetainAnswer { region: None, saving: answer_to_wrong_name(error)? }),
    };
    let only_looks = request.dry_run || request.resources.is_empty();
    let saving = match Wish::read(&*place.bucket, &run, Among::Both).await {
        Ok(wish) if only_looks || !wish.named.problems.is_empty() => wish.unsaved(),
        Ok(wish) => deps.saver(&*place.bucket).save(&wish).await?,
        Err(error) => answer_to_wrong_name(error)?,
    };
    tracing::info!(stack = %run.stack, region = %run.region, chosen = saving.chosen.len(), risks = saving.risks.len(), "asked to retain");
    Ok(RetainAnswer { region: Some(run.region), saving })
}

/// Turns an error about a wrong name into an answer that saves nothing, and passes any other error on. A typing error is an
/// answer. As an error of the function, it would raise an alarm.
fn answer_to_wrong_name(error: RunError) -> Result<Saving> {
    match error.run_result {
        RunResult::StackNotFound | RunResult::InvalidRequest => Ok(Saving::impossible(&error.message)),
        _ => Err(error),
    }
}
