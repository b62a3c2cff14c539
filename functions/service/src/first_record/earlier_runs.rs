//! What earlier runs and deployments of a stack have left for the first plan of a run. None of it depends on the states, so the
//! planner reads it while it reads those.

use ebb_engine::RunRecord;
use ebb_model::{Bucket, Result, Run, Scope};
use ebb_store::cdkd::stack_history::{Events, Versions, life};

use crate::first_record::foresee::read_plan;
use crate::first_record::last_failure::FailedRuns;

/// An error counts only in the step that needs the part, so that it does not hide a refusal of the stack.
pub(crate) struct EarlierRuns {
    /// The dry run that the request names in `plan`.
    pub(crate) plan: Result<Option<RunRecord>>,
    pub(crate) life: Result<Life>,
}

impl EarlierRuns {
    /// Reads the plan that the run is bound to, and the stack's present life. Each part has its own error.
    pub(crate) async fn read(bucket: &dyn Bucket, run: &Run) -> EarlierRuns {
        let (plan, life) = tokio::join!(read_plan(bucket, run), Life::read(bucket, run));
        EarlierRuns { plan, life }
    }

    /// Returns no plan and an empty life, for a run that is refused.
    pub(crate) fn none() -> EarlierRuns {
        EarlierRuns { plan: Ok(None), life: Ok(Life::default()) }
    }

    /// Returns the size of the states' old versions that the first plan will read, or 0 if they could not be listed.
    pub(crate) fn bytes_to_read(&self) -> u64 {
        self.life.as_ref().map_or(0, |life| life.versions.bytes())
    }
}

/// The events of the stack's present life, and the list of its states' old versions.
#[derive(Default)]
pub(crate) struct Life {
    pub(super) events: Events,
    pub(super) versions: Versions,
    pub(super) failed_runs: FailedRuns,
}

impl Life {
    /// Reads the events of the stack's present life, lists its old versions, and reads its failed teardowns for a dry run. A run
    /// for leftovers gets an empty life.
    pub(crate) async fn read(bucket: &dyn Bucket, run: &Run) -> Result<Life> {
        if run.scope() == Scope::Leftovers {
            return Ok(Life::default());
        }
        let (events, versions) = life::read(bucket, &run.key()).await?;
        let failed_runs = FailedRuns::read(bucket, run, &events.index).await;
        Ok(Life { events, versions, failed_runs })
    }
}
