//! Checks whether an execution may tear down its stack. Changes nothing.

use std::sync::atomic::{AtomicBool, Ordering};

use ebb_core::payload::CheckAnswer;
use ebb_core::{Graph, Request, Run, RunError, RunResult, plan};
use ebb_runtime::lambda::Failure;
use ebb_runtime::runs::{EXECUTION_NOT_FOUND, NoRun, RequestedRun, read_run};
use ebb_store::not_found;

use crate::Deps;
use crate::retry::retry_transient;
use crate::survey::survey;

/// The run, or the error and cause with which the state machine fails.
pub(crate) async fn check(execution: &str, deps: &Deps) -> Result<CheckAnswer, Failure> {
    let dry_run = AtomicBool::new(false);
    let check = |request: &Request, home: &str| {
        dry_run.store(request.dry_run, Ordering::Relaxed);
        deps.guardrails.check_request(request, home)
    };
    let requested = match read_run(&deps.services, &deps.guardrails, execution, check).await {
        Ok(requested) => requested,
        Err(NoRun::ExecutionNotFound) => {
            return Err(Failure::new(EXECUTION_NOT_FOUND, "DescribeExecution does not know the execution yet"));
        }
        Err(NoRun::Failed(why)) => return Err(Failure::new(RunResult::Error.name(), &why)),
        Err(NoRun::Refused(run_error)) => return Ok(refuse(&run_error, None, dry_run.into_inner())),
    };
    match judge(&requested, deps).await {
        Ok(graph) => {
            let run = &requested.run;
            tracing::info!(stack = %run.stack, region = %run.region, run = %run.run_id, dry_run = run.dry_run, "check passed");
            Ok(CheckAnswer::go(requested.run, plan::workers_to_warm_up(&graph)))
        }
        Err(run_error) => Ok(refuse(&run_error, Some(&requested.run), requested.run.dry_run)),
    }
}

fn refuse(run_error: &RunError, run: Option<&Run>, dry_run: bool) -> CheckAnswer {
    tracing::warn!(run = run.map(|run| run.run_id.as_str()), error = %run_error.run_result, cause = %run_error.message, "check refused");
    CheckAnswer::refuse(run_error, run, dry_run)
}

async fn judge(requested: &RequestedRun, deps: &Deps) -> Result<Graph, RunError> {
    if requested.redriven {
        return Err(RunError::redriven());
    }
    let run = &requested.run;
    // The first check used the account in the role's ARN. This is the account that STS returned.
    deps.guardrails.check_requester(requested.request.requested_by.as_deref(), &run.account)?;
    let bucket = deps.services.accounts.bucket(run).await?;
    let survey = || survey(deps.neighbourhood(&*bucket, run), &deps.guardrails, requested.request.region.is_some());
    match retry_transient(&*deps.services.clock, survey).await? {
        Some(survey) => Ok(survey.graph),
        None => Err(not_found(&*bucket, run).await),
    }
}
