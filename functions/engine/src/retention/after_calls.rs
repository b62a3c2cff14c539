//! Applies the causes that show only when a delete has been tried, or when a write to the state bucket has been denied.

use ebb_model::{Caution, Code};

use crate::retention::indexed_run::IndexedRun;
use crate::stored::record::WhyLogsStay;
use crate::{ResourceRecord, RunRecord, Status, TaskOutcome, TaskResult};

/// Retains two kinds of remnants if their provider skips them: cdkd's stack for `cfn-signal`, and a create request that Cloud
/// Control has forgotten. Like cdkd, Ebb warns, and still deletes the state. Returns whether the node is such a remnant.
pub(crate) fn retain_skipped_remnant(state: &mut IndexedRun<'_>, node: usize, result: &TaskResult) -> bool {
    let resource_type = state.graph.nodes()[node].row.resource_type.as_str();
    if result.outcome != TaskOutcome::Skipped
        || ![ebb_catalog::SIGNAL_RECEIVER, ebb_catalog::PENDING_CREATE].contains(&resource_type)
    {
        return false;
    }
    state.set(node, Status::Waiting);
    retain_as_noted(state, node);
    let warning = format!("{} stays: {}", state.id(node), result.message.as_deref().unwrap_or_default());
    state.record.warn(Caution::NotDeleted, &warning);
    true
}

/// Retains a resource whose record has the reason already. For example, AWS deletes the version of a function with the function,
/// in spite of its policy `Retain`. So the version is retained only once it is clear that the function stays.
pub(crate) fn retain_as_noted(state: &mut IndexedRun<'_>, node: usize) {
    let Some(ResourceRecord { reason, message, .. }) = state.row(node).cloned() else { return };
    state.settle(node, Status::Retained, reason.unwrap_or(Code::Retained.into()), message.unwrap_or_default());
}

impl RunRecord {
    /// Leaves each `Custom::LogRetention` that retains a log group in the state until the state is deleted. A run that may not
    /// write the list calls this, because only that row then tells a later run to retain the group. Skipping the handler is
    /// harmless, since it deletes nothing.
    pub fn retain_log_retentions(&mut self) {
        for group in self.traces.log_groups.clone().values() {
            if let Some(WhyLogsStay::LogRetention(id)) = &group.kept
                && self.resources.get(id).is_some_and(|row| row.status == Status::Waiting)
            {
                let why = "left in the state, because Ebb may not note elsewhere that it retains its log group";
                self.settle(id, Status::Retained, Code::Retained, why);
            }
        }
    }

    /// Blocks a retained key whose mark Ebb may not write. The key then stays in its state instead of becoming a leftover, so
    /// that a later teardown writes the mark.
    pub fn block_unmarked(&mut self, id: &str, why: &str) {
        if self.resources.get(id).is_some_and(|row| row.status == Status::Retained) {
            self.reopen(id);
            self.settle(id, Status::Blocked, Code::Shared, why);
        }
    }
}
