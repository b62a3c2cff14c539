//! Makes the plan of a run: takes the results of a wave and returns the next wave. The planner's function, the simulation and
//! the benchmarks use the same code, which does no I/O.
//!
//! A plan depends only on the record, the graph, the results and the time. It starts no delete before everything that needs
//! the resource is settled, checks guards before the first delete, and blocks only the resources that a failed one needs.

mod begin;
mod blocked;
mod contents;
mod critical_path;
mod frontier;
mod kms_keys;
mod known;
mod looks;
mod parents;
mod plan_state;
mod polling;
mod rate_limit;
mod results;
mod shared;
mod waiting;
mod warm_up;

#[cfg(test)]
mod tests;

pub use begin::begin;
pub use critical_path::CriticalPath;
pub use frontier::MAX_TASKS;
pub use kms_keys::{keep_key, needed_keys, own_keys};
pub use looks::looks;
pub use shared::{Neighbour, share};
pub use warm_up::workers_to_warm_up;

use std::time::Duration;

use plan_state::PlanState;

use crate::graph::Graph;
use crate::record::{PlanNext, RunRecord};
use crate::status::Status;
use crate::wave::{Task, TaskMode, TaskResult};
use crate::{Code, Millis};

/// A Lambda function's timeout plus a margin: how long a call that crashed or was retried may still be running.
pub const DRAIN: Duration = Duration::from_secs(75);
/// After this many events (estimated), a new drive continues. Step Functions allows 25,000 in the history of an execution.
pub const EVENT_BUDGET: u64 = 15_000;

/// The circumstances of a plan.
#[derive(Clone, Copy, Debug)]
pub struct PlanContext {
    /// Local clock.
    pub now: Millis,
    /// The drive that asks.
    pub drive: u32,
    /// Whether the app is paused: the run starts nothing, waits, and keeps its lock.
    pub paused: bool,
}

/// Makes the next plan of the run. `results` are those of the wave that is in flight.
pub fn advance(
    mut record: RunRecord,
    graph: &Graph,
    critical_path: &CriticalPath,
    results: &[TaskResult],
    context: PlanContext,
) -> RunRecord {
    let asked = record.step;
    record.step += 1;
    let stood_still = context.now.saturating_sub(record.at) > frontier::FRESH;
    record.at = context.now.max(record.at);
    if stood_still || (context.paused && !record.run.dry_run) {
        record.checks_from = record.at;
    }
    for digests in record.stacks.values_mut() {
        digests.before.clone_from(&digests.after);
    }
    if context.drive != record.drive {
        record.drive = context.drive;
        record.events = 0;
    }
    let mut resources = std::mem::take(&mut record.resources);
    let mut state = PlanState::of(&mut record, &mut resources, graph, critical_path);
    let in_progress = results::apply(&mut state, asked, results);
    blocked::deadlines(&mut state, in_progress);
    blocked::blocked_rows(&mut state);
    let answer = match state.record.run_error {
        Some(_) => frontier::end(&mut state, context),
        None => frontier::choose(&mut state, context),
    };
    (record.answer, record.resources) = (answer, resources);
    if record.answer.next == PlanNext::Finish && record.drain_until > record.at {
        record.answer = frontier::wait_until(&record, record.drain_until);
    }
    record.events += frontier::events_of(&record);
    record
}

/// The tasks of the wave that is in flight, the longest remaining path first. A repeated request gets the same ones.
pub fn tasks(record: &RunRecord, graph: &Graph, critical_path: &CriticalPath) -> Vec<Task> {
    let rows = graph.by_node(&record.resources);
    let in_flight = |&n: &usize| rows[n].is_some_and(|row| row.status == Status::InFlight);
    let mut wave: Vec<usize> = (0..rows.len()).filter(in_flight).collect();
    critical_path.sort(&mut wave);
    let tasks = wave.into_iter().filter_map(|n| {
        let row = rows[n]?;
        Some(Task {
            id: graph.nodes()[n].id.clone(),
            resource_type: row.resource_type.clone(),
            step: record.step,
            started_at: row.started_at,
            deployed_at: record.deployed_at,
            parent_stays: parents::parent_stays(graph, &rows, n),
            mode: match row.preflight {
                true => TaskMode::Check,
                false if frontier::needs_check(record, row) => TaskMode::CheckAndDelete,
                false => TaskMode::Delete,
            },
            // Later, the graph lacks what is deleted, and the delete itself finds what others have put into the container.
            own_contents: if row.preflight { contents::own_contents(graph, n) } else { None },
            callback_context: row.callback_context.clone(),
            max_wait_ms: row.max_wait_ms,
            span: None,
        })
    });
    tasks.collect()
}

/// Whether a resource blocks the deletes of the resources that it needs.
#[derive(Clone, Copy, PartialEq, Eq)]
enum BlockingState {
    /// It is not settled: they have to wait.
    Open,
    /// It is settled and blocks nothing.
    Free,
    /// It still exists and blocks what it uses: AWS would refuse to delete that, or the next delete needs it.
    Blocks,
    /// It still exists, and Ebb does not know what it uses: it blocks everything that it needs in the graph.
    BlocksAll,
}

impl BlockingState {
    /// Whether it may block something.
    fn blocks(self) -> bool {
        matches!(self, BlockingState::Blocks | BlockingState::BlocksAll)
    }
}

/// The blocking state of every node. A resource that is not in the record does not belong to this run and blocks nothing.
fn blocking_states(state: &PlanState<'_>) -> Vec<BlockingState> {
    let mut all = vec![BlockingState::Free; state.graph.nodes().len()];
    for &n in state.graph.in_order() {
        all[n] = blocking_state(state, n, &all);
    }
    all
}

/// The blocking state of a node. `all` has the states of the nodes that need it.
fn blocking_state(state: &PlanState<'_>, n: usize, all: &[BlockingState]) -> BlockingState {
    let row = &state.graph.nodes()[n].row;
    let Some(resource) = state.row(n) else { return BlockingState::Free };
    // Its delete runs code that may use every resource that was created before.
    let runs_code = || ebb_types::is_custom_resource(&row.resource_type) || ebb_types::is_third_party(&row.resource_type);
    let needed_by = |state_of: fn(BlockingState) -> bool| state.graph.needed_by(n).iter().any(|&by| state_of(all[by]));
    let blocks_all = match resource.status {
        Status::Failed | Status::Blocked if row.is_nested_stack() || runs_code() => true,
        Status::Failed => return BlockingState::Blocks,
        // A resource that needs this one may also need what this one needs. The graph leaves such edges out.
        Status::Blocked if needed_by(|by| by == BlockingState::Open) => return BlockingState::Open,
        // These must continue to work: a custom resource's handler, what a guarded resource needs, and what another stack uses.
        Status::Blocked if needed_by(|by| by == BlockingState::BlocksAll) || resource.has_reason(Code::Shared) => true,
        Status::Blocked => return BlockingState::Blocks,
        // A nested stack blocks if one of its resources does.
        Status::Skipped if row.is_nested_stack() => needed_by(BlockingState::blocks),
        // A custom resource needs its handler in the next run, if there still is one. A guarded resource must continue to work.
        // Other skipped resources may not exist any more.
        Status::Skipped if resource.has_reason(Code::HandlerGone) => false,
        Status::Skipped => ebb_types::is_custom_resource(&row.resource_type) || resource.has_reason(Code::Guarded),
        Status::Deleted | Status::Retained => false,
        Status::Waiting | Status::InFlight | Status::InProgress => return BlockingState::Open,
    };
    if blocks_all { BlockingState::BlocksAll } else { BlockingState::Free }
}
