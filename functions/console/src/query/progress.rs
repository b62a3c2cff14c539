//! The resources of a run, how far each is, and what the run waits for.

use ebb_core::tell::client::{Place, RunProgress, Wait};
use ebb_core::{ExecutionArn, Result, Run, RunResult, StackRef, migrate};
use ebb_runtime::runs::run_in;
use ebb_store::{record_file, state_file};

use super::open;
use crate::Deps;

/// `None` until the teardown has passed its check.
pub(super) async fn run_of(execution: &str, deps: &Deps) -> Result<Option<Run>> {
    let arn = ExecutionArn::parse(execution);
    let arn = arn.ok_or_else(|| RunResult::InvalidRequest.because("`execution` is not the ARN of an execution"))?;
    let keeper = deps.services.executions.describe(&arn.keeper()).await?;
    let Some(run) = keeper.and_then(|keeper| run_in(&keeper)).filter(|run| run.execution == execution) else { return Ok(None) };
    deps.guardrails.check_target(run.target.as_ref())?;
    Ok(Some(*run))
}

pub(super) async fn wait(execution: &str, deps: &Deps) -> Result<Option<Wait>> {
    let Some(run) = run_of(execution, deps).await? else { return Ok(None) };
    crate::progress::wait(&run, deps).await
}

pub(super) async fn of_teardown(execution: &str, deps: &Deps) -> Result<Option<RunProgress>> {
    let Some(run) = run_of(execution, deps).await? else { return Ok(None) };
    let bucket = deps.services.accounts.bucket(&run).await?;
    let Some(recorded) = record_file::read(&*bucket, &run).await? else { return Ok(None) };
    let graph = state_file::graph(&*bucket, &recorded.record).await;
    Ok(Some(RunProgress::of(&recorded.record, graph.as_ref(), deps.services.clock.now())))
}

/// A dry run has no keeper, so the caller says where its record is.
pub(super) async fn of_dry_run(place: &Place, stack: &StackRef, run_id: &str, deps: &Deps) -> Result<Option<RunProgress>> {
    place.check_stack(&stack.stack, Some(&stack.region))?;
    if !run_id.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-') {
        return Err(RunResult::InvalidRequest.because("`runId` is not the ID of a run"));
    }
    let place = open(place, Some(&stack.region), deps).await?;
    let object = place.bucket.get(&place.key(&stack.stack, &stack.region).run_record(run_id)).await?;
    let record = object.and_then(|object| migrate::run_record(&object.body).ok());
    Ok(record.map(|record| RunProgress::of(&record, None, record.at)))
}
