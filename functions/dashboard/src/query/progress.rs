//! The resources of a run, how far each is, and what the run waits for.

use ebb_api::progress::RunProgress;
use ebb_api::progress::waits::Wait;
use ebb_api::query::Place;
use ebb_engine::migrate;
use ebb_model::{ExecutionArn, Result, Run, RunResult, StackRef};
use ebb_runtime::runs::run_in;
use ebb_service::overview::OverviewDeps;
use ebb_store::cdkd::state_file;
use ebb_store::record;

use super::open;

/// Returns the run of a teardown from the execution of its keeper, or `None` until the teardown has passed its check.
pub(super) async fn run_of(execution: &str, deps: &OverviewDeps) -> Result<Option<Run>> {
    let arn = ExecutionArn::parse(execution);
    let arn = arn.ok_or_else(|| RunResult::InvalidRequest.because("`execution` is not the ARN of an execution"))?;
    let keeper = deps.services.executions.describe(&arn.keeper()).await?;
    let Some(run) = keeper.and_then(|keeper| run_in(&keeper)).filter(|run| run.execution == execution) else { return Ok(None) };
    deps.guardrails.check_target(run.target.as_ref())?;
    Ok(Some(*run))
}

/// Returns what the teardown waits for, or `None` if it does not wait or has not passed its check.
pub(super) async fn wait(execution: &str, deps: &OverviewDeps) -> Result<Option<Wait>> {
    let Some(run) = run_of(execution, deps).await? else { return Ok(None) };
    ebb_service::progress::wait(&run, deps).await
}

/// Returns the progress of a teardown, or `None` until it has a run record.
pub(super) async fn for_teardown(execution: &str, with_plan: bool, deps: &OverviewDeps) -> Result<Option<RunProgress>> {
    let Some(run) = run_of(execution, deps).await? else { return Ok(None) };
    let bucket = deps.services.accounts.bucket(&run).await?;
    let Some(recorded) = record::read(&*bucket, &run).await? else { return Ok(None) };
    let graph = state_file::graph(&*bucket, &recorded.record).await;
    let plan = if with_plan { RunProgress::plan_of_teardown(&recorded.record, graph.as_ref()) } else { None };
    Ok(Some(RunProgress { plan, ..RunProgress::from_record(&recorded.record, graph.as_ref(), deps.services.clock.now()) }))
}

/// Returns the resources and effects of a dry run, or `None` if its record is missing or cannot be parsed. A dry run has no
/// keeper, so the caller says where its record is.
pub(super) async fn for_dry_run(
    place: &Place,
    stack: &StackRef,
    run_id: &str,
    deps: &OverviewDeps,
) -> Result<Option<RunProgress>> {
    place.check_stack(&stack.stack, Some(&stack.region))?;
    if !run_id.bytes().all(|byte| byte.is_ascii_alphanumeric() || byte == b'-') {
        return Err(RunResult::InvalidRequest.because("`runId` is not the ID of a run"));
    }
    let place = open(place, Some(&stack.region), deps).await?;
    let object = place.bucket.get(&place.key(&stack.stack, &stack.region).run_record(run_id)).await?;
    let record = object.and_then(|object| migrate::run_record(&object.body).ok());
    Ok(record.map(|record| RunProgress::from_record(&record, None, record.at)))
}
