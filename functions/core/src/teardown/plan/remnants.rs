//! Remnants that do not block the delete of their stack's state. As in cdkd, a signal receiver that Ebb must not delete, and a
//! request that Cloud Control has forgotten, are only named.

use super::plan_state::PlanState;
use crate::base::text;
use crate::request::short_id;
use crate::{Graph, RequestOption, Run, Status, TaskOutcome, TaskResult, WarningKind};

/// Retains such a remnant if its provider has skipped it. Returns whether it does.
pub(super) fn leave(state: &mut PlanState<'_>, node: usize, result: &TaskResult) -> bool {
    let resource_type = state.graph.nodes()[node].row.resource_type.as_str();
    if result.outcome != TaskOutcome::Skipped || ![ebb_types::SIGNAL_RECEIVER, ebb_types::PENDING_CREATE].contains(&resource_type)
    {
        return false;
    }
    state.set(node, Status::Waiting);
    state.retain_as_noted(node);
    let warning = format!("{} stays: {}", state.id(node), result.message.as_deref().unwrap_or_default());
    state.record.warn(WarningKind::NotDeleted, &warning);
    true
}

/// Names the old copies of which Ebb takes a final snapshot although the request has `skipFinalSnapshot`.
pub(super) fn snapshot_warnings(run: &Run, graph: &Graph) -> impl Iterator<Item = String> {
    let is_owed = |node: &&crate::Node| run.options.skip_final_snapshot && !run.skips_snapshot(&node.stack, &node.row);
    graph.nodes().iter().filter(is_owed).filter(|node| node.fate.is_deleted()).map(|node| {
        let id = short_id(&run.stack, &node.id);
        let offer = run.offer(RequestOption::ConfirmResources.field(), ": to skip it, also name it in confirmResources");
        text::display(&format!("{id} gets the final snapshot that its replacement promised{offer}"))
    })
}
