//! Retains a resource whose own check has found that something in AWS relies on it. The rest of the stack is still deleted.
//!
//! For example, a preview has set the role with which API Gateway writes logs, and the region has another API. The setting is
//! retained, and so are its role and that role's policies.

use super::plan_state::PlanState;
use crate::stays::rule::{Cause, Effect, Survivor, walk};
use crate::{Code, ResourceRecord, Status};

/// Returns whether it has retained anything. For leftovers, [`super::leftovers`] does the same with the answer of any check.
pub(super) fn apply(state: &mut PlanState<'_>) -> bool {
    if state.record.run.is_of_leftovers() {
        return false;
    }
    let mut has_retained = false;
    for node in 0..state.graph.nodes().len() {
        let Some((Code::StillNeeded, why)) = state.row(node).and_then(ResourceRecord::guard) else { continue };
        let why = why.to_owned();
        state.settle(node, Status::Retained, Code::StillNeeded, &why);
        let is_waiting = |other: usize| state.row(other).is_some_and(|row| row.status == Status::Waiting && row.shared.is_none());
        let with_it = walk(&state.links, &[Survivor { node, cause: Cause::Neighbour }], Effect::Retained, is_waiting);
        let why = format!("{} needs it and stays: {why}", state.id(node));
        for stay in with_it {
            if state.status(stay.node) == Some(Status::Waiting) {
                state.settle(stay.node, Status::Retained, Code::StillNeeded, &why);
            }
        }
        has_retained = true;
    }
    has_retained
}
