//! Checks whether the execution may tear down its stack. It saves the data that the request
//! retains, and changes nothing else. It tells the sender of an event that its request was accepted. For a dry run, it also makes the first plan.
//!
//! For example, the input is `{"stack": "Data"}`. The check finds the state bucket and the stack's region, and surveys the stack.
//! If `Api` imports an export of `Data`, the answer is a refusal that names `Api`. Otherwise it is the run, which the state
//! machine passes to every later step.

mod ahead;
mod answer;
mod if_exists;
mod no_leftovers;
mod objection;
mod saving;
pub(crate) mod schedules;
mod short_names;
mod whole_refusal;

use ebb_api::answer::{Answer, AnswerAddress};
use ebb_api::objection::is_objection;
use ebb_engine::{RunOutput, waves};
use ebb_model::cause::warning::{Warning, WarningKind};
use ebb_model::cdkd::owner::owner_of;
use ebb_model::request::refuse_name_of_dry_run;
use ebb_model::request::saving::only_saves;
use ebb_model::{Bucket, Execution, ExecutionArn, Instant, Refusal, Request, Result, Run, RunError, RunResult, Scope};
use ebb_runtime::answers;
use ebb_runtime::runs::{requested_run, with_region};
use ebb_store::bucket::retry::retry_transient;
use ebb_store::resource_names::with_exact_ids;
use ebb_store::{lock, not_found};

pub use self::ahead::region_if_clear;
pub(crate) use self::answer::{CheckAnswer, CheckNext};
use crate::advice;
use crate::buckets::read_once::ReadOnce;
use crate::deps::PlannerDeps;
use crate::first_record::earlier_runs::{EarlierRuns, Life};
use crate::first_record::foresee;
use crate::guardrails::extended_rights;
use crate::stack_order::needed_by;
use crate::waves::{after_plans, first_of_dry_run};

/// Checks the request of a teardown, and returns its run, or the error and cause with which the state machine fails. It also
/// answers an objection, and makes the first plan of a dry run.
pub(crate) async fn check(arn: &ExecutionArn<'_>, execution: &str, described: Execution, deps: &PlannerDeps) -> CheckAnswer {
    let (began, home) = (deps.services.clock.now(), arn.account);
    let Execution { input, started_at, redriven, .. } = described;
    if is_objection(&input) {
        let answer = Box::pin(objection::answer(&input, execution, deps)).await;
        return answer.unwrap_or_else(|run_error| refuse(&run_error, None, false));
    }
    let request = match Request::parse(&input) {
        Ok(request) => request,
        Err(run_error) => return refuse(&run_error, None, false),
    };
    let run = || async {
        refuse_name_of_dry_run(execution, request.dry_run)?;
        deps.guardrails.check_request(&request, home)?;
        schedules::refuse_scheduled_confirmations(&request, &input, execution, deps).await?;
        let run = requested_run(&deps.services, &deps.guardrails, &request, execution, started_at).await?;
        // The first check used the account in the role's ARN. This is the account that STS returned.
        deps.guardrails.check_requester(request.requested_by.as_deref(), &run.account)?;
        Ok(run)
    };
    let refused = whole_refusal::Refused { request: &request, execution, started_at, deps };
    let requested = match retry_transient(&*deps.services.clock, run).await {
        Ok(run) => run,
        Err(run_error) => return refuse(&Box::pin(refused.complete(run_error, home)).await, None, request.dry_run),
    };
    let run = match retry_transient(&*deps.services.clock, || with_region(&deps.services, requested.clone())).await {
        Ok(run) => run,
        Err(none) if none.run_result == RunResult::StackNotFound => {
            return Box::pin(without_region(requested, &request, &none, deps)).await;
        }
        Err(run_error) => return refuse(&run_error, None, request.dry_run),
    };
    let run = match retry_transient(&*deps.services.clock, || Box::pin(resolve_names(&run, deps))).await {
        Ok(run) => Box::pin(saving::with_saving(run, deps)).await,
        Err(run_error) => return refuse(&run_error, Some(&run), run.dry_run),
    };
    let mut judged = if redriven { Err(RunError::redriven()) } else { judge(&run, &request, deps, began).await };
    // This comes last, so that it also finds a saving that someone has made during the survey.
    let check_schedule = || Box::pin(schedules::refuse_saved_nested_stack(&run, &request, &input, deps));
    if judged.is_ok()
        && let Err(refusal) = retry_transient(&*deps.services.clock, check_schedule).await
    {
        judged = Err(refusal);
    }
    if judged.is_ok()
        && let Some(sender) = AnswerAddress::from_input(&input, &deps.guardrails)
    {
        // So that the sender can tell a long teardown from an event that never arrived.
        answers::send(&deps.services, &sender, &run.run_id, &Answer::accepted(&run)).await;
    }
    let mut answer = match judged {
        Ok(answer) => answer,
        Err(run_error) => Box::pin(refuse_with_notes(&Box::pin(refused.complete(run_error, home)).await, &run, deps)).await,
    };
    let added = needed_by::add(answer.output.as_mut(), needed_by::ties(&run, deps)).await;
    added.map_or_else(|run_error| refuse(&run_error, Some(&run), run.dry_run), |()| answer)
}

/// The answer if no region has what the request would delete. The stack can still have the data that it retains.
async fn without_region(run: Run, request: &Request, not_found: &RunError, deps: &PlannerDeps) -> CheckAnswer {
    let run = saving::with_saving(run, deps).await;
    let answer = if request.if_exists { nothing_to_delete(&run, request, deps).await } else { Err(not_found.clone()) };
    answer.unwrap_or_else(|run_error| {
        refuse_with(&RunOutput { saving: run.saving, ..RunOutput::default().with_error(run_error) }, run.dry_run)
    })
}

/// Returns the answer that refuses `run`, with the short names of its resources and, for some dry runs, a warning of a lock.
async fn refuse_with_notes(run_error: &RunError, run: &Run, deps: &PlannerDeps) -> CheckAnswer {
    let mut output = RunOutput::refusal(run, run_error);
    let names = short_names::for_refusal(run_error, run, deps).await.unwrap_or_default();
    output.short_names = names.for_output(&serde_json::json!(output).to_string());
    // Such a dry run warns of a lock as a plan does, because the command orders stacks only when none of them is locked. The advice
    // for `ActiveImports` must wait for the lock, too: otherwise it would delete the importers, and then be refused for this stack.
    if (run_error.run_result == RunResult::ActiveImports || run.options.lock_wait > 0 || !run.goes_with.is_empty())
        && output.result.succeeds_in(run.dry_run)
        && let Ok(bucket) = deps.services.accounts.bucket(run).await
        && let Some(warning) = crate::finish::forecast::lock_warning(&*bucket, &*deps.services.clock, run).await
    {
        output.locked = output.locked.or(warning.other_stack.map(Box::new));
        output.warnings.push(Warning::new(WarningKind::Locked, &warning.text));
        output.warning_kinds.insert(WarningKind::Locked, warning.text);
    }
    refuse_with(&output, run.dry_run)
}

/// Returns the run with exact IDs in place of the names in `retainResources` and `confirmResources`. The state machines carry the
/// run from here on, so nothing that renews or releases its lock depends on a name.
pub(crate) async fn resolve_names(run: &Run, deps: &PlannerDeps) -> Result<Run> {
    if run.retain_resources.is_empty() && run.confirm_resources.is_empty() {
        return Ok(run.clone());
    }
    let bucket = deps.services.accounts.bucket(run).await?;
    with_exact_ids(&*bucket, run).await
}

/// Logs the error and returns the answer that refuses the request. `run` is `None` if the check has not got that far.
pub(crate) fn refuse(run_error: &RunError, run: Option<&Run>, dry_run: bool) -> CheckAnswer {
    let output = match run {
        Some(run) => RunOutput::refusal(run, run_error),
        None => RunOutput::default().with_error(run_error.clone()),
    };
    refuse_with(&output, dry_run)
}

/// Logs the refusal in `output`, and returns it as the answer of the check.
fn refuse_with(output: &RunOutput, dry_run: bool) -> CheckAnswer {
    tracing::warn!(run = output.run_id, error = %output.result, cause = %output.message, "check refused");
    CheckAnswer::refuse(output, dry_run)
}

/// Surveys the run's stack, and returns the answer that lets the run start, or why it is refused. For a dry run, the answer has
/// the first plan, too, if that could be made.
async fn judge(run: &Run, request: &Request, deps: &PlannerDeps, began: Instant) -> Result<CheckAnswer> {
    let clock = &*deps.services.clock;
    let stored = deps.services.accounts.bucket(run).await?;
    let bucket = retry_transient(clock, || Box::pin(after_plans::bucket(stored.clone(), run, deps))).await?;
    // A dry run takes no lock, so a second reading would prove nothing.
    let read_once = ReadOnce::new(&*bucket);
    let reads: &dyn Bucket = if run.dry_run { &read_once } else { &*bucket };
    let survey = || advice::survey(deps.neighbourhood(reads, run), &deps.guardrails, request.region.is_some());
    // A teardown reads the history under its lock.
    let life = async { if run.dry_run { Some(read_ahead(&read_once, run).await) } else { None } };
    let (survey, plan, life) =
        tokio::join!(Box::pin(retry_transient(clock, survey)), retry_transient(clock, || foresee::read_plan(reads, run)), life);
    // The run waits for the lock as `lockWait` says, and then reads the state again.
    if !run.dry_run && survey.as_ref().is_err_and(|refusal| refusal.is(Refusal::FirstDeployment)) {
        return Ok(CheckAnswer::go(run.clone(), 0));
    }
    let Some(survey) = survey? else { return without_resources(run, request, &*bucket, deps).await };
    let mut run = run.clone();
    if run.scope() == Scope::Stack {
        run.stack_owner = owner_of(survey.files.values().map(|file| &file.doc));
    }
    // Such a request is always refused. If a lock is why the command has sent it, that is the reason to record.
    if only_saves(run.plan.as_deref())
        && let Ok(Some((key, contention))) = lock::in_the_way(&*bucket, clock, &run).await
    {
        let locked = contention.error(&run, &key, clock.now());
        return Ok(Box::pin(refuse_with_notes(&locked, &run, deps)).await);
    }
    let plan = plan?;
    // A leftover for which a right is missing stays, and refuses nothing.
    if run.scope() == Scope::Stack {
        extended_rights::check(survey.graph.nodes(), &run, deps).await?;
    }
    tracing::info!(stack = %run.stack, region = %run.region, run = %run.run_id, dry_run = run.dry_run, "check passed");
    let answer = CheckAnswer::go(run.clone(), waves::workers_to_warm_up(&survey.graph));
    let Some(life) = life else { return Ok(answer) };
    let earlier_runs = EarlierRuns { plan: Ok(plan), life };
    match Box::pin(first_of_dry_run(deps.neighbourhood(reads, &run), survey, earlier_runs, &*stored, deps, began)).await {
        Ok(first) => Ok(answer.planned(first)),
        Err(run_error) => {
            tracing::warn!(run = %run.run_id, cause = %run_error.message, "not planned by the check");
            Ok(answer)
        }
    }
}

/// Reads what the plan of a dry run needs in addition to the states. The bucket remembers the list of leftovers for the step that
/// asks for it.
async fn read_ahead(bucket: &ReadOnce<'_>, run: &Run) -> Result<Life> {
    let list = run.key().leftovers();
    let (life, _) = tokio::join!(Life::read(bucket, run), bucket.get(&list));
    life
}

/// The answer for a stack that has no state, or no leftovers.
async fn without_resources(run: &Run, request: &Request, bucket: &dyn Bucket, deps: &PlannerDeps) -> Result<CheckAnswer> {
    if request.if_exists {
        nothing_to_delete(run, request, deps).await
    } else if run.scope() == Scope::Leftovers {
        no_leftovers::without_open_entries(run, bucket).await
    } else {
        Err(not_found(bucket, run).await)
    }
}

/// Answers a request with `ifExists` whose stack has no state, or no leftovers.
async fn nothing_to_delete(run: &Run, request: &Request, deps: &PlannerDeps) -> Result<CheckAnswer> {
    if run.scope() == Scope::Leftovers {
        Ok(no_leftovers::nothing_to_do(run))
    } else {
        if_exists::without_state(run, request, deps).await
    }
}
