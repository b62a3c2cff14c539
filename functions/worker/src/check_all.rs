//! Makes all checks of a wave in one call, in which they share their reads. The plan of a sweep then also takes one function
//! for each stack, and not one for each resource. A new account can run only ten functions at the same time.

use std::time::Duration;

use ebb_api::payload::{CheckAllRequest, DeleteRequest};
use ebb_engine::{Task, TaskResult};
use ebb_model::RunResult;
use ebb_providers::with_shared_reads;
use ebb_runtime::Failure;
use ebb_store::at_once;

use crate::{Deps, handle};

/// No check begins later than this, so that the last one ends within the function's minute.
const LAST_START: Duration = Duration::from_secs(20);

/// Runs the checks of a wave with shared reads, and fails if a task is no check or would begin after `LAST_START`. After an
/// error, a segment runs each check in a call of its own.
pub(crate) async fn check_all(CheckAllRequest { run, tasks }: CheckAllRequest, deps: &Deps) -> Result<Vec<TaskResult>, Failure> {
    if !tasks.iter().all(Task::is_preflight) {
        return Err(Failure::new(RunResult::InvalidRequest.name(), "only checks can be made in one call"));
    }
    let (run, started) = (&run, deps.services.clock.now());
    let check = |task: Task| async move {
        if deps.services.clock.now() - started > LAST_START {
            return Err(Failure::new(RunResult::Error.name(), "the checks take too long for one call"));
        }
        Box::pin(handle(DeleteRequest { run: run.clone(), task, retry: 0 }, deps)).await
    };
    let checks: Vec<_> = tasks.into_iter().map(check).collect();
    with_shared_reads(at_once(checks)).await.into_iter().collect()
}
