//! `undo-retain`: lets the template decide about saved data again. It deletes nothing.

use ebb_api::saving::{UndoAnswer, UndoRequest};
use ebb_model::{Bucket, Result, Run, RunResult, StackKey};
use ebb_runtime::places::OpenPlace;
use ebb_store::saving;

use crate::deps::KeeperDeps;

/// Ends the saving of the data that the request names, unless a guardrail forbids that or a name is wrong.
pub(crate) async fn undo(request: &UndoRequest, deps: &KeeperDeps) -> Result<UndoAnswer> {
    let region = request.region.as_deref();
    request.place.check_stack(&request.stack, region)?;
    // A refusal and a typing error are answers. As errors of the function, they would raise an alarm.
    if let Err(denied) = deps.guardrails.check_ending_choice("an undo") {
        return Ok(UndoAnswer::impossible(&denied.message));
    }
    let place = OpenPlace::open(&request.place, region, "undo-retain", &deps.services, &deps.guardrails).await?;
    let run = Run {
        retain_resources: request.resources.clone(),
        ..Run::for_stack(StackKey::new(&place.prefix, &request.stack, region.unwrap_or_default()))
    };
    match undo_in(&*place.bucket, &run, request.agreed.as_deref(), deps).await {
        Err(wrong) if matches!(wrong.run_result, RunResult::StackNotFound | RunResult::InvalidRequest) => {
            Ok(UndoAnswer::impossible(&wrong.message))
        }
        answer => answer,
    }
}

/// Finds the stack's region, asks the saver to undo the choices for the run's `retain_resources`, and logs those that end.
async fn undo_in(bucket: &dyn Bucket, run: &Run, agreed: Option<&str>, deps: &KeeperDeps) -> Result<UndoAnswer> {
    let run = saving::with_region(bucket, run).await?;
    let answer = deps.saver(bucket).undo(&run, agreed).await?;
    if answer.is_undone {
        for data in &answer.data {
            tracing::info!(stack = %run.stack, region = %run.region, id = %data.id, "choice undone");
        }
    }
    Ok(UndoAnswer { region: Some(run.region), ..answer })
}
