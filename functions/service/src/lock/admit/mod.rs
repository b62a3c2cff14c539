//! Decides whether a run may take its locks. The worker deletes only under a lock, so whoever invokes the functions directly has
//! to pass here. Renewals and releases are never checked: a changed parameter must not strand a lock.

use ebb_api::payload::AcquireAnswer;
use ebb_engine::Guardrails;
use ebb_model::{Execution, ExecutionArn, Refusal, Request, Result, Run, RunError, RunResult};
use ebb_runtime::Failure;
use ebb_runtime::runs::started;
use ebb_store::cdkd::state_file;
use ebb_store::keeps::check_kept;
use ebb_store::resource_names::with_exact_ids;

use crate::handlers::lock_keeper::KeeperDeps;

/// How many seconds a run waits before it asks again whether the installation is paused. Two days of that fit into its history.
const PAUSED_WAIT: u64 = 120;

/// The answer for a run that gets no lock now. `None` if it may take them.
pub(crate) async fn turn_away(run: &Run, deps: &KeeperDeps) -> Result<Option<AcquireAnswer>, Failure> {
    let guardrails = &deps.guardrails;
    let refuse = |run_error: RunError| {
        tracing::warn!(run = %run.run_id, stack = %run.stack, region = %run.region, outcome = %run_error, "lock refused");
        Some(AcquireAnswer::refuse(&run_error, run))
    };
    let arn = match check_names(run, guardrails) {
        Ok(arn) => arn,
        Err(run_error) => return Ok(refuse(run_error)),
    };
    let (execution, state) = tokio::join!(started(&deps.services, &run.execution), check_state(run, deps));
    match check_execution(run, &arn, &execution?, deps).await.and(state) {
        // The bucket did not answer. The state machine tries again.
        Err(run_error) if run_error.run_result == RunResult::Error => Err(run_error.into()),
        Err(run_error) => Ok(refuse(run_error)),
        // A teardown that had started before the pause waits, as those with a lock do.
        Ok(()) => Ok(guardrails.paused.then_some(AcquireAnswer::Wait { seconds: PAUSED_WAIT })),
    }
}

/// Checks the run against the guardrails that need no request to AWS, and returns the ARN of its execution, which must be a
/// teardown of this installation. It comes first, because the others assume the run's role.
fn check_names<'a>(run: &'a Run, guardrails: &Guardrails) -> Result<ExecutionArn<'a>> {
    guardrails.check_run(run, &run.stack)?;
    guardrails.check_options(&run.stack, &run.options)?;
    guardrails.check_target(run.target.as_ref())?;
    let arn = ExecutionArn::parse(&run.execution).filter(|arn| arn.machine == format!("{}-teardown", guardrails.app));
    arn.ok_or_else(|| no_teardown("the run's execution is not a teardown of this installation"))
}

/// Fails unless the execution still runs, has asked for exactly this run, and has a requester that the guardrails allow.
async fn check_execution(run: &Run, arn: &ExecutionArn<'_>, execution: &Execution, deps: &KeeperDeps) -> Result<()> {
    let guardrails = &deps.guardrails;
    if !execution.running {
        return Err(no_teardown("the run's execution has ended"));
    }
    let request = Request::parse(&execution.input)?;
    if !run.is_of(arn, &run.execution, execution.started_at) || !asks_for(&request, run, guardrails) {
        return Err(no_teardown("the run is not the one that its execution asked for"));
    }
    guardrails.check_requester(request.requested_by.as_deref(), &run.account)?;
    Box::pin(check_named_resources(request, run, deps)).await
}

/// Fails if the names in the request's `retainResources` and `confirmResources` no longer mean the IDs in the run. The check has
/// turned the names of the request into IDs. They must still mean these resources after a wait for the lock.
async fn check_named_resources(request: Request, run: &Run, deps: &KeeperDeps) -> Result<()> {
    let asked = Run { retain_resources: request.retain_resources, confirm_resources: request.confirm_resources, ..run.clone() };
    if asked == *run {
        return Ok(());
    }
    let bucket = deps.services.accounts.bucket(run).await?;
    if with_exact_ids(&*bucket, &asked).await? == *run {
        return Ok(());
    }
    Err(RunResult::InvalidRequest.because(
        "the stack has changed, and a name in `retainResources` or `confirmResources` no longer means the same resource: make a new plan",
    ))
}

/// Says whether the request asks for this teardown. Of the retained and confirmed resources, it compares only the numbers.
fn asks_for(request: &Request, run: &Run, guardrails: &Guardrails) -> bool {
    let bucket = guardrails.bucket(request.bucket.as_deref(), request.target.as_ref());
    !request.dry_run
        && request.stack == run.stack
        && request.region.as_ref().is_none_or(|region| *region == run.region)
        && request.prefix.as_ref().unwrap_or(&guardrails.default_prefix) == &run.prefix
        && bucket.is_none_or(|bucket| bucket == run.bucket)
        && request.target == run.target
        && request.options == run.options
        && request.retain_resources.len() == run.retain_resources.len()
        && request.confirm_resources.len() == run.confirm_resources.len()
        && request.goes_with == run.goes_with
        && request.expected_last_modified == run.expected_last_modified
        && request.plan == run.plan
}

/// Refuses a stack that a keep or a guardrail protects. A teardown whose stack has no state passes. An execution also runs in the
/// moment before its check refuses it, so that it runs does not prove that the stack is free. The first plan reads the nested
/// stacks.
async fn check_state(run: &Run, deps: &KeeperDeps) -> Result<()> {
    let (bucket, key) = (deps.services.accounts.bucket(run).await?, run.key());
    if run.is_of_leftovers() {
        return ebb_store::leftovers::check_stack(&*bucket, &*deps.services.clock, run, &deps.guardrails).await.map(drop);
    }
    let state = state_file::read_accepting(&*bucket, &key, deps.guardrails.schemas);
    let (state, kept) = tokio::join!(state, check_kept(&*bucket, &*deps.services.clock, &key));
    let Some(state) = state? else { return Ok(()) };
    kept?;
    deps.guardrails.check_tree(&key.stack_ref(), &[(&run.stack, &state.doc)], run.options.remove_protection)
}

/// Returns the refusal of a run that no teardown of this installation has asked for.
fn no_teardown(why: &str) -> RunError {
    Refusal::NotAdmitted.because(format!("{why}, so it gets no lock. Start a teardown with Ebb's state machine"))
}

#[cfg(test)]
mod tests;
