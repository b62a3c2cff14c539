//! Says whether a resource that is not deleted blocks the deletes of the resources that it needs.
//!
//! For example, the delete of an instance fails. That blocks its subnet, which AWS would refuse to delete. It does not block a
//! queue that the instance only names in `DependsOn`. A custom resource that fails blocks everything that it depends on, because
//! its handler may use any of that in the next run.

use ebb_model::Code;

use super::plan_state::PlanState;
use crate::Status;

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum BlockingState {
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
    pub(super) fn blocks(self) -> bool {
        matches!(self, BlockingState::Blocks | BlockingState::BlocksAll)
    }
}

/// The blocking state of every node. A resource that is not in the record does not belong to this run and blocks nothing.
pub(super) fn blocking_states(state: &PlanState<'_>) -> Vec<BlockingState> {
    let mut all = vec![BlockingState::Free; state.graph.nodes().len()];
    for &n in state.graph.in_order() {
        all[n] = blocking_state(state, n, &all);
    }
    all
}

/// The blocking state of a node. `all` has the states of the nodes that need it.
pub(super) fn blocking_state(state: &PlanState<'_>, n: usize, all: &[BlockingState]) -> BlockingState {
    let row = &state.graph.nodes()[n].row;
    let Some(resource) = state.row(n) else { return BlockingState::Free };
    // Its delete runs code that may use every resource that was created before.
    let runs_code = || ebb_catalog::is_custom_resource(&row.resource_type) || ebb_catalog::is_third_party(&row.resource_type);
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
        Status::Skipped => ebb_catalog::is_custom_resource(&row.resource_type) || resource.has_reason(Code::Guarded),
        Status::Deleted | Status::Retained => false,
        Status::Waiting if resource.delete.goes_with_target => false,
        Status::Waiting | Status::InFlight | Status::InProgress => return BlockingState::Open,
    };
    if blocks_all { BlockingState::BlocksAll } else { BlockingState::Free }
}
