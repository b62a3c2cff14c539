//! When a run gives up the resources that another stack [records, too](crate::retention::write::shared).

use super::blocking::BlockingState;
use super::plan_state::PlanState;
use crate::Status;
use crate::stored::record::SharedStage;

/// Gives up every shared resource that nothing else has to be deleted before. Returns whether there was one: then the
/// neighbours must be read again after the state is written.
pub(super) fn give_up(state: &mut PlanState<'_>, blocking_states: &[BlockingState]) -> bool {
    let is_free = |&node: &usize| state.graph.needed_by(node).iter().all(|&by| blocking_states[by] != BlockingState::Open);
    let waiting = state.with_status(Status::Waiting).map(|(node, _)| node);
    let given_up: Vec<usize> = waiting.filter(|&node| state.is_shared(node)).filter(is_free).collect();
    for &node in &given_up {
        if let Some(shared) = state.row_mut(node).and_then(|resource| resource.stay.shared.as_mut()) {
            shared.stage = SharedStage::GivenUp;
        }
    }
    !given_up.is_empty()
}
