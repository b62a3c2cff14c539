//! A schedule confirms nothing. It repeats its request, so it would delete data that someone saves later.

use ebb_api::schedule::{Stamp, Starts, refuse_confirmations};
use ebb_model::request::is_first_hand;
use ebb_model::{Refusal, Request, Result, Run, Scope, text};
use ebb_store::cdkd::state_file;
use ebb_store::saving::is_saved_stack;

use crate::deps::PlannerDeps;
use crate::survey::detached;
use crate::sweep::origin;

/// Refuses a request whose `confirmResources` come from the input of a schedule.
pub(super) async fn refuse_scheduled_confirmations(
    request: &Request,
    input: &str,
    execution: &str,
    deps: &PlannerDeps,
) -> Result<()> {
    let Err(refusal) = refuse_confirmations(request) else { return Ok(()) };
    if !may_be_scheduled(request, execution) {
        return Ok(());
    }
    // A person can copy the input of a scheduled run in the console, and add a confirmation.
    let schedule = origin::that_started(input, Starts::Teardown, deps).await?;
    let scheduled = schedule.and_then(|schedule| Request::parse(&schedule.definition.input).ok());
    if scheduled.is_some_and(|it| it.confirm_resources == request.confirm_resources) { Err(refusal) } else { Ok(()) }
}

/// Refuses the scheduled teardown of a saved nested stack, or of a stack inside one. Naming such a stack counts as its
/// confirmation.
pub(crate) async fn refuse_saved_nested_stack(run: &Run, request: &Request, input: &str, deps: &PlannerDeps) -> Result<()> {
    let may_confirm = run.options.allow_nested_child && run.scope() == Scope::Stack && !run.dry_run;
    if !may_confirm || !may_be_scheduled(request, &run.execution) {
        return Ok(());
    }
    let bucket = deps.services.accounts.bucket(run).await?;
    let Some(state) = state_file::read_only(&*bucket, &run.key()).await? else { return Ok(()) };
    let as_nested = detached::earlier_key(run, &state).unwrap_or_else(|| run.key());
    if !is_saved_stack(&*bucket, &as_nested).await? {
        return Ok(());
    }
    // A schedule for one start may have deleted itself by now, so its stamp is enough.
    if Stamp::read(input).is_none() && origin::that_started(input, Starts::Teardown, deps).await?.is_none() {
        return Ok(());
    }
    Err(Refusal::RetainedStack.because(format!(
        "someone has saved the nested stack {}, or one around it, and a schedule confirms nothing. Remove the schedule. To delete \
         the data, start this teardown yourself",
        text::brief(&as_nested.stack, 255)
    )))
}

/// The command and other accounts start no schedule's teardown, so Scheduler is not asked for them.
fn may_be_scheduled(request: &Request, execution: &str) -> bool {
    !is_first_hand(execution, &request.stack) && request.requested_by.is_none()
}
