//! CDK's helpers of a bucket or a repository that the run deletes. If the handler of such a helper fails, the helper blocks nothing:
//! the preflight check has found that its target is empty, or that Ebb may empty it. The helper waits, and is deleted when its
//! target is. If the target stays after all, the helper is skipped like any custom resource.

use std::collections::BTreeMap;

use super::plan_state::PlanState;
use crate::base::text;
use crate::{Code, Graph, Millis, ResourceRecord, Status, TaskOutcome, TaskResult};

/// How long the run waits for a handler whose work Ebb can do itself.
const PATIENCE: Millis = 5 * 60_000;

/// The bucket or repository of a helper, if the same stack records it. A nested stack could not wait for a bucket of its parent.
fn target(graph: &Graph, helper: usize) -> Option<usize> {
    let of = &graph.nodes()[helper];
    let target = ebb_types::helpers::target(&of.row.resource_type)?;
    let name = of.row.properties.get(target.property)?.as_str()?;
    graph.nodes().iter().position(|node| {
        node.stack == of.stack && node.row.resource_type == target.resource_type && node.row.physical_id.as_deref() == Some(name)
    })
}

fn goes(row: &ResourceRecord) -> bool {
    !row.status.is_settled() && row.shared.is_none()
}

/// In the first record: lets the helpers wait whose handlers Ebb does not call, because a property is masked.
pub(super) fn defer_masked(graph: &Graph, resources: &mut BTreeMap<String, ResourceRecord>) {
    for (helper, node) in graph.nodes().iter().enumerate() {
        let Some(target) = target(graph, helper) else { continue };
        if resources.get(&graph.nodes()[target].id).is_some_and(goes)
            && let Some(row) = resources.get_mut(&node.id).filter(|row| row.has_reason(Code::MaskedAddress))
        {
            (row.status, row.ended_at, row.goes_with_target) = (Status::Waiting, 0, true);
        }
    }
}

/// Lets a helper wait for its target, if `result` says that its handler has failed or takes too long. Returns whether it does.
pub(super) fn defer(state: &mut PlanState<'_>, helper: usize, result: &TaskResult) -> bool {
    let is_late = state.row(helper).is_some_and(|row| state.record.at.saturating_sub(row.started_at) >= PATIENCE);
    let has_failed = match result.outcome {
        TaskOutcome::Skipped | TaskOutcome::Failed => true,
        TaskOutcome::InProgress => is_late,
        TaskOutcome::Deleted | TaskOutcome::Checked(_) => false,
    };
    if !has_failed || !target(state.graph, helper).and_then(|target| state.row(target)).is_some_and(goes) {
        return false;
    }
    state.set(helper, Status::Waiting);
    if let Some(row) = state.row_mut(helper) {
        row.goes_with_target = true;
        if result.outcome == TaskOutcome::InProgress {
            (row.reason, row.message) = (Some(Code::HandlerDidNotComplete.into()), Some("no answer for 5 minutes".into()));
        }
    }
    true
}

/// Settles the helpers whose targets are settled. Returns whether there was one.
pub(super) fn settle(state: &mut PlanState<'_>) -> bool {
    let waiting: Vec<usize> =
        state.with_status(Status::Waiting).filter(|(_, row)| row.goes_with_target).map(|(n, _)| n).collect();
    let mut has_settled = false;
    for helper in waiting {
        let target = target(state.graph, helper);
        match target.and_then(|target| Some((target, state.status(target)?))) {
            Some((_, status)) if !status.is_settled() => continue,
            Some((target, Status::Deleted)) => {
                let note = text::display(&format!(
                    "its handler did not delete it, but nothing is left of it without {}",
                    state.id(target)
                ));
                state.set(helper, Status::Deleted);
                if let Some(row) = state.row_mut(helper) {
                    (row.reason, row.message) = (None, Some(note));
                }
            }
            _ => state.set(helper, Status::Skipped),
        }
        has_settled = true;
    }
    has_settled
}
