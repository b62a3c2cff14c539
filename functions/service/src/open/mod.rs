//! Opens the run of a teardown, in this order: the refusals of the check, the keeper, the locks, and the first plan, which reads
//! everything again under the locks. All of it is one call, because each further one costs a state, and often a cold start.
//!
//! The keeper's input is the only place that has the run before it has a record. So a teardown that has waited for a lock, or
//! whose first call has crashed, continues with the run of its keeper. A second check could build another run: the stack may be
//! gone by then, or its data already saved.

mod admit;
#[cfg(test)]
mod tests;

use ebb_api::payload::{OpenAnswer, OpenRequest, PlanRequest};
use ebb_model::request::is_dry_run_name;
use ebb_model::{Execution, ExecutionArn, FailState, Instant, Run, RunError, RunResult};
use ebb_runtime::Failure;
use ebb_runtime::runs::{parse_arn, run_in, run_of_keeper, started};
use serde_json::json;

use self::admit::Admission;
use crate::check::{self, CheckAnswer, CheckNext};
use crate::deps::PlannerDeps;
use crate::lock::acquire::{Attempt, acquire};
use crate::waves;

/// The error for which the state machine repeats the call for some minutes, because Step Functions may be at one of its limits.
const KEEPER_NOT_STARTED: &str = "KeeperNotStarted";
/// How many seconds a run waits before it asks again whether the installation is paused. Two days of that fit into its history.
const PAUSED_WAIT: u64 = 120;

/// An execution of a teardown, as Step Functions describes it.
struct Teardown<'a> {
    arn: ExecutionArn<'a>,
    id: &'a str,
    execution: Execution,
}

impl<'a> Teardown<'a> {
    /// Describes the execution of the request. Fails if Step Functions does not know it yet.
    async fn describe(request: &'a OpenRequest, deps: &PlannerDeps) -> Result<Self, Failure> {
        let arn = parse_arn(&request.execution)?;
        let mut execution = started(&deps.services, &request.execution).await?;
        execution.redriven |= request.redrives > 0;
        Ok(Teardown { arn, id: &request.execution, execution })
    }
}

/// Answers the first call of a teardown, a dry run or an objection.
pub(crate) async fn open(request: &OpenRequest, deps: &PlannerDeps) -> Result<OpenAnswer, Failure> {
    let began = deps.services.clock.now();
    let teardown = Teardown::describe(request, deps).await?;
    let keeper = teardown.arn.keeper();
    let may_have_keeper = request.retry > 0 && !is_dry_run_name(teardown.arn.name);
    if may_have_keeper && let Some(run) = deps.services.executions.describe(&keeper).await?.as_ref().and_then(run_in) {
        return Box::pin(continue_with(*run, &teardown, deps)).await;
    }
    let checked = match admit::check_execution(&teardown, &deps.guardrails) {
        Ok(()) => Box::pin(check::check(&teardown.arn, teardown.id, teardown.execution.clone(), deps)).await,
        Err(refusal) => check::refuse(&refusal, None, false),
    };
    let CheckAnswer { next, run, workers, output, first_plan, fail } = checked;
    match (next, run) {
        (CheckNext::Lock, Some(run)) => Box::pin(begin(run, workers, began, deps)).await,
        (CheckNext::DryRun, Some(run)) => Ok(match first_plan {
            Some(plan) => OpenAnswer::planned(run, *plan),
            None => OpenAnswer::unplanned(run),
        }),
        _ => {
            // An earlier try may have removed the state, and DescribeExecution can be late in showing its keeper.
            if may_have_keeper && let Some(run) = run_of_keeper(&deps.services, &keeper).await? {
                return Box::pin(continue_with(*run, &teardown, deps)).await;
            }
            Ok(OpenAnswer::ended(output, if next == CheckNext::Answer { FailState::default() } else { fail }))
        }
    }
}

/// Answers a teardown that has waited for its locks.
pub(crate) async fn resume(request: &OpenRequest, deps: &PlannerDeps) -> Result<OpenAnswer, Failure> {
    let teardown = Teardown::describe(request, deps).await?;
    let keeper = started(&deps.services, &teardown.arn.keeper()).await?;
    let run = run_in(&keeper).ok_or_else(|| RunResult::Error.because("the input of the teardown's keeper has no run"))?;
    Box::pin(continue_with(*run, &teardown, deps)).await
}

/// Starts the keeper of a run that has passed its check, takes its locks, and makes its first plan.
async fn begin(run: Run, workers: usize, began: Instant, deps: &PlannerDeps) -> Result<OpenAnswer, Failure> {
    // Before the lock, because only the keeper releases the lock of a teardown that is stopped.
    let input = json!({"execution": run.execution, "run": run, "workers": Vec::from_iter(0..workers)});
    let started = deps.services.executions.start_keeper(&run.execution, &input).await;
    started.map_err(|error| Failure::new(KEEPER_NOT_STARTED, &error.message))?;
    Ok(match acquire(&run, &deps.services).await {
        Attempt::Held => {
            let plan = Box::pin(waves::plan(&PlanRequest::first(run.clone()), began, deps)).await;
            OpenAnswer::planned(run, plan)
        }
        Attempt::Wait { seconds } => OpenAnswer::waiting(run, seconds),
        Attempt::Refused(fail) => OpenAnswer::ended(None, fail),
    })
}

/// Takes the locks for the run of the teardown's keeper. A segment makes its first plan: the waits may have filled the history of
/// the teardown, and a call that has timed out needs a whole minute for the plan.
async fn continue_with(run: Run, teardown: &Teardown<'_>, deps: &PlannerDeps) -> Result<OpenAnswer, Failure> {
    Ok(match admit::admit(&run, teardown, deps).await {
        Ok(Admission::HasBegun) => OpenAnswer::unplanned(run),
        // A teardown that had started before the pause waits, as those with a lock do.
        Ok(Admission::MayLock) if deps.guardrails.paused => OpenAnswer::waiting(run, PAUSED_WAIT),
        Ok(Admission::MayLock) => match acquire(&run, &deps.services).await {
            Attempt::Held => OpenAnswer::unplanned(run),
            Attempt::Wait { seconds } => OpenAnswer::waiting(run, seconds),
            Attempt::Refused(fail) => OpenAnswer::ended(None, fail),
        },
        // The bucket did not answer. The state machine tries again.
        Err(passing @ RunError { run_result: RunResult::Error, .. }) => return Err(passing.into()),
        Err(refusal) => {
            tracing::warn!(run = %run.run_id, stack = %run.stack, region = %run.region, outcome = %refusal, "lock refused");
            OpenAnswer::ended(None, run.fail(&refusal))
        }
    })
}
