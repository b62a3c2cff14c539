//! `save-for-restore` and `end-restore`: the two steps of a restore script that change what is saved. Neither deletes anything or
//! ends a person's saving, so no guardrail of a stack or an option applies to them.

use ebb_api::saving::{EndRestoreAnswer, RestoreRequest};
use ebb_model::request::saving::Saving;
use ebb_model::{Result, Run, StackKey, run_id};
use ebb_runtime::places::OpenPlace;
use ebb_store::saving::Wish;

use crate::deps::KeeperDeps;

const SESSION: &str = "restore";

/// Saves the data of the request's imports, until [`end`] finds it deployed.
pub(crate) async fn save(request: &RestoreRequest, deps: &KeeperDeps) -> Result<Saving> {
    let (place, run) = open(request, deps).await?;
    let wish = Wish::for_restore(&*place.bucket, &run, &request.imports).await?;
    let saving = deps.saver(&*place.bucket).save(&wish).await?;
    tracing::info!(stack = %run.stack, region = %run.region, chosen = saving.chosen.len(), risks = saving.risks.len(), "saved for a restore");
    Ok(saving)
}

/// Ends what restores have saved of the data that the stack has imported and deployed.
pub(crate) async fn end(request: &RestoreRequest, deps: &KeeperDeps) -> Result<EndRestoreAnswer> {
    let (place, run) = open(request, deps).await?;
    let problem = deps.saver(&*place.bucket).end_restore(&run).await?;
    tracing::info!(stack = %run.stack, region = %run.region, has_ended = problem.is_none(), "asked to end a restore");
    Ok(EndRestoreAnswer { problem })
}

/// Opens the state bucket of the request. The ID of the run dates a saving.
async fn open(RestoreRequest { place, stack, region, .. }: &RestoreRequest, deps: &KeeperDeps) -> Result<(OpenPlace, Run)> {
    place.check_stack(stack, Some(region))?;
    let place = OpenPlace::open(place, Some(region), SESSION, &deps.services, &deps.guardrails).await?;
    let key = StackKey::new(&place.prefix, stack, region);
    Ok((place, Run { run_id: run_id(SESSION, deps.services.clock.now()), ..Run::for_stack(key) }))
}
