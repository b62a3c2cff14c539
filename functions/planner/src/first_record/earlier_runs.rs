//! What earlier runs and deployments of a stack have left for the first plan of a run. None of it depends on the states, so the
//! planner reads it while it reads those.

use ebb_core::cdkd::state::events::runs_that_may_drop;
use ebb_core::{Bucket, Object, Result, Run, RunError, RunRecord, RunResult};
use ebb_store::try_at_once;

use crate::first_record::foresee::read_plan;
use crate::first_record::last_failure::FailedRuns;
use crate::run_scope::Scope;

/// An error counts only in the step that needs the part, so that it does not hide a refusal of the stack.
pub(crate) struct EarlierRuns {
    /// The dry run that the request names in `plan`.
    pub(crate) plan: Result<Option<RunRecord>>,
    pub(crate) events: Result<Events>,
}

impl EarlierRuns {
    pub(crate) async fn read(bucket: &dyn Bucket, run: &Run) -> EarlierRuns {
        let (plan, events) = tokio::join!(read_plan(bucket, run), Events::read(bucket, run));
        EarlierRuns { plan, events }
    }
}

/// What cdkd's deployment events say about the stack.
#[derive(Default)]
pub(crate) struct Events {
    /// The events of each deployment that may have dropped a resource from the state.
    pub(crate) streams: Vec<Object>,
    pub(crate) failed_runs: FailedRuns,
}

impl Events {
    /// Events are not the record of a resource, so those that Ebb may not read name nothing.
    pub(crate) async fn read(bucket: &dyn Bucket, run: &Run) -> Result<Events> {
        if Scope::of(run) == Scope::Leftovers {
            return Ok(Events::default());
        }
        let key = run.key();
        let read = |path: String| async move {
            match bucket.get(&path).await.map_err(RunError::from) {
                Err(passing) if passing.run_result == RunResult::Error => Err(passing),
                found => Ok(found.ok().flatten()),
            }
        };
        let Some(index) = read(key.events_index()).await? else { return Ok(Events::default()) };
        let streams: Vec<_> = runs_that_may_drop(&index.body).iter().map(|id| read(key.events(id))).collect();
        let (streams, failed_runs) = tokio::join!(try_at_once(streams), FailedRuns::read(bucket, run, &index.body));
        Ok(Events { streams: streams?.into_iter().flatten().collect(), failed_runs })
    }
}
