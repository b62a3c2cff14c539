//! What a run changes in the rollback journal of a stack.

use ebb_model::cdkd::id_case::is_same_id;
use ebb_model::cdkd::state::{Journal, KeptBy};
use ebb_model::{Row, text};

use super::RunRecord;

/// The journal of `stack` without the creates whose resources the run has deleted or left to another stack, and with `Retain`
/// for those that it retains. What may be someone else's is marked as that.
pub fn journal_after(journal: &Journal, record: &RunRecord, stack: &str) -> Journal {
    let gone: Vec<&str> = record.deleted_in(stack).collect();
    let gone: Vec<_> = record.in_stack(stack).filter(|(id, _)| gone.contains(id)).collect();
    let is_gone = |row: &Row| {
        if record.resources.contains_key(&format!("{stack}/{}", row.logical_id)) {
            return gone.iter().any(|(id, _)| *id == row.logical_id);
        }
        // The state has recorded the same resource, or a later create has.
        let physical_id = row.physical_id.as_deref().map(text::display).unwrap_or_default();
        gone.iter().any(|(_, other)| {
            other.resource_type == row.resource_type && is_same_id(&row.resource_type, &other.physical_id, &physical_id)
        })
    };
    let kept = |row: &Row| match &row.logical_id {
        name if record.retained_by_request_in(stack).any(|id| id == name) => Some(KeptBy::Request),
        name => record.retained_keys_in(stack).any(|id| id == name).then_some(KeptBy::Data),
    };
    let is_doubtful = |row: &Row| {
        let id = format!("{stack}/{}", row.logical_id);
        record.orphans.contains(&id) && !record.resources.contains_key(&id)
    };
    journal.rewritten(is_gone, kept).doubting(is_doubtful)
}
