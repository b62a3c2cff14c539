//! Checks that a run was really requested, and is still allowed, before it takes its locks.
//!
//! The worker deletes only for a run that holds the lock. So this also stops someone who invokes the planner or starts a keeper by
//! hand. Renewing and releasing a lock need no such check, because a changed parameter must not leave a stack locked.

use ebb_engine::Guardrails;
use ebb_model::{Refusal, Request, Result, Run, RunError, RunResult, Scope};
use ebb_runtime::runs::requested_run;
use ebb_store::cdkd::state_file;
use ebb_store::keeps::check_kept;
use ebb_store::{leftovers, record};

use super::Teardown;
use crate::check::{resolve_names, schedules};
use crate::deps::PlannerDeps;

pub(super) enum Admission {
    MayLock,
    /// The run has a record, so it has had its locks. Its next plan knows whether it still has them, or has ended.
    HasBegun,
}

/// Fails unless the execution is a teardown of this installation that still runs.
pub(super) fn check_execution(Teardown { arn, execution, .. }: &Teardown<'_>, guardrails: &Guardrails) -> Result<()> {
    if arn.machine != format!("{}-teardown", guardrails.app) {
        return Err(no_teardown("the execution is not a teardown of this installation"));
    }
    // DescribeExecution may still show the end from before a redrive, which has a refusal of its own.
    if !execution.running && !execution.redriven {
        return Err(no_teardown("the execution has ended"));
    }
    Ok(())
}

/// Judges the run in the input of the teardown's keeper. The request, the guardrails and the stack must still allow it.
pub(super) async fn admit(run: &Run, teardown: &Teardown<'_>, deps: &PlannerDeps) -> Result<Admission> {
    let guardrails = &deps.guardrails;
    check_execution(teardown, guardrails)?;
    if teardown.execution.redriven {
        return Err(RunError::redriven());
    }
    if !run.is_of(&teardown.arn, teardown.id, teardown.execution.started_at) || run.dry_run {
        return Err(other_run());
    }
    // This comes before the first request to AWS, which assumes the run's role.
    guardrails.check_target(run.target.as_ref())?;
    let bucket = deps.services.accounts.bucket(run).await?;
    if record::read(&*bucket, run).await?.is_some() {
        return Ok(Admission::HasBegun);
    }
    guardrails.check_run(run, &run.stack)?;
    guardrails.check_options(&run.stack, &run.options)?;
    let (request, state) = tokio::join!(Box::pin(check_request(run, teardown, deps)), Box::pin(check_state(run, deps)));
    request.and(state).map(|()| Admission::MayLock)
}

/// Fails unless the execution has asked for exactly this run, and has a requester that the guardrails allow. While a scheduled
/// run has waited for its lock, someone may have saved its nested stack.
async fn check_request(run: &Run, teardown: &Teardown<'_>, deps: &PlannerDeps) -> Result<()> {
    let request = Request::parse(&teardown.execution.input)?;
    if request.target != run.target {
        return Err(other_run());
    }
    deps.guardrails.check_requester(request.requested_by.as_deref(), &run.account)?;
    schedules::refuse_saved_nested_stack(run, &request, &teardown.execution.input, deps).await?;
    let requested = requested_run(&deps.services, &deps.guardrails, &request, teardown.id, teardown.execution.started_at).await?;
    // The check has found these in the bucket and in the parameters, which may have changed since.
    let asked = Run {
        region: request.region.unwrap_or_else(|| run.region.clone()),
        stack_owner: run.stack_owner.clone(),
        saving: run.saving.clone(),
        denied_options: run.denied_options.clone(),
        ..requested
    };
    let ids =
        Run { retain_resources: run.retain_resources.clone(), confirm_resources: run.confirm_resources.clone(), ..asked.clone() };
    let count = |run: &Run| (run.retain_resources.len(), run.confirm_resources.len());
    if ids != *run || count(&asked) != count(run) {
        return Err(other_run());
    }
    if asked == *run || resolve_names(&asked, deps).await? == *run {
        return Ok(());
    }
    Err(RunResult::InvalidRequest.because(
        "the stack has changed, and a name in `retainResources` or `confirmResources` no longer means the same resource: make a new plan",
    ))
}

/// Refuses a stack that a keep or a guardrail protects. A teardown whose stack has no state passes. An execution also runs in the
/// moment before its check refuses it, so that it runs does not prove that the stack is free. The first plan reads the nested
/// stacks.
async fn check_state(run: &Run, deps: &PlannerDeps) -> Result<()> {
    let (bucket, key) = (deps.services.accounts.bucket(run).await?, run.key());
    if run.scope() == Scope::Leftovers {
        return leftovers::check_stack(&*bucket, &*deps.services.clock, run, &deps.guardrails).await.map(drop);
    }
    let state = state_file::read_accepting(&*bucket, &key, deps.guardrails.schemas);
    let (state, kept) = tokio::join!(state, check_kept(&*bucket, &*deps.services.clock, &key));
    let Some(state) = state? else { return Ok(()) };
    kept?;
    deps.guardrails.check_tree(&key.stack_ref(), &[(&run.stack, &state.doc)], run.options.remove_protection)
}

fn other_run() -> RunError {
    no_teardown("the run is not the one that its execution asked for")
}

/// Returns the refusal of a run that no teardown of this installation has asked for.
fn no_teardown(why: &str) -> RunError {
    Refusal::NotAdmitted.because(format!("{why}, so it gets no lock. Start a teardown with Ebb's state machine"))
}
