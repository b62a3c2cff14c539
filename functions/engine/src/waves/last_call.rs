//! A delete that fails because its resource is in use gets one more call, if the run deletes something afterwards: that may have
//! been what used it. So the failure counts only when the run has nothing else to do, and until then it blocks nothing for good.
//!
//! For example, an ECS cluster's capacity provider is in use for longer than Ebb retries, because a service drains slowly. When
//! the run has deleted the service, the capacity provider gets its last call.
//!
//! A delete gets no last call if `resourceTimeout` has shortened its time.

use ebb_model::{Instant, Remedy};

use super::plan_state::PlanState;
use crate::stored::record::LastCall;
use crate::{ResourceRecord, Status};

/// Settles a delete whose row has its failure, or lets it wait for its last call. AWS refused it at `refused_at` or later.
pub(super) fn fail(state: &mut PlanState<'_>, node: usize, refused_at: Instant) {
    let Some(row) = state.row_mut(node) else { return };
    let context = &row.delete.callback_context;
    // Ebb does not switch a protection off twice, or start a cluster twice.
    let has_undone = context.protection.is_some() || context.started_cluster.is_some();
    if row.delete.remedy != Some(Remedy::EndUse) || row.delete.last_call.is_some() || has_undone {
        return state.set(node, Status::Failed);
    }
    row.delete.last_call = Some(LastCall::Waits { since: refused_at });
    if row.status == Status::InFlight {
        state.set(node, Status::InProgress);
    }
}

/// For a run that has nothing else to do: makes the last calls due that may help. If none may, the waiting deletes have failed.
/// Returns whether any was waiting.
pub(super) fn decide(state: &mut PlanState<'_>) -> bool {
    let deleted = state.with_status(Status::Deleted).map(|(_, row)| row.delete.ended_at);
    let (at, last_deleted_at) = (state.record.at, deleted.fold(state.last_deleted_at, Instant::max));
    let may_help =
        |(node, row): (usize, &ResourceRecord)| row.waits_since().filter(|since| *since < last_deleted_at).map(|_| node);
    let due: Vec<usize> = state.rows().filter_map(may_help).collect();
    for &node in &due {
        if let Some(row) = state.row_mut(node) {
            (row.delete.last_call, row.delete.next_poll_at) = (Some(LastCall::Made { at }), at);
            row.delete.callback_context.begins_again = true;
        }
    }
    !due.is_empty() || give_up(state)
}

/// Fails the deletes that wait for their last call. Returns whether there was one.
pub(super) fn give_up(state: &mut PlanState<'_>) -> bool {
    let waiting: Vec<usize> = state.rows().filter(|(_, row)| row.waits_since().is_some()).map(|(node, _)| node).collect();
    for &node in &waiting {
        state.set(node, Status::Failed);
        if let Some(row) = state.row_mut(node) {
            row.delete.last_call = None;
        }
    }
    !waiting.is_empty()
}

impl ResourceRecord {
    /// Returns since when the delete waits for its last call, or `None` if it does not wait.
    fn waits_since(&self) -> Option<Instant> {
        match self.delete.last_call {
            Some(LastCall::Waits { since }) if self.status == Status::InProgress => Some(since),
            _ => None,
        }
    }

    /// Whether its delete is in progress, and Ebb calls it again at `next_poll_at`.
    pub(super) fn is_polled(&self) -> bool {
        self.status == Status::InProgress && self.waits_since().is_none()
    }

    /// When its timeout has begun again: at its last call, unless AWS still says that it is in use.
    pub(super) fn begun_again_at(&self) -> Option<Instant> {
        match self.delete.last_call {
            Some(LastCall::Made { at }) if self.delete.remedy != Some(Remedy::EndUse) => Some(at),
            _ => None,
        }
    }
}
