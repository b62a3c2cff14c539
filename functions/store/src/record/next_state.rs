//! Says what a state is after a step of its run, and whether that step writes it. The same state and record always give the same
//! bytes, so that a repeated call recognises its own write.

use ebb_engine::stored::record::PlanNext;
use ebb_engine::{Fate, RunRecord};
use ebb_model::text::digest;
use ebb_model::{Layout, StackKey, StateDoc};

use super::reconcile::Files;

/// The state after the record's step: `doc` without the deleted resources, and with `Retain` for what the run retains. If only its
/// unsettled records change, all else stays, because its outputs and imports are still true.
pub fn trimmed(doc: &StateDoc, record: &RunRecord, key: &StackKey) -> Vec<u8> {
    let marked = doc.with_unsettled(&record.unsettled_in(&key.stack, doc), record.at);
    if !has_changes(doc, record, &key.stack) {
        return marked.rewritten(&[], &[]);
    }
    let (deleted, given_up) = (record.deleted_in(&key.stack).collect(), record.given_up_in(&key.stack).collect());
    let marked = marked.retaining_by_request(record.retained_by_request_in(&key.stack));
    marked.retaining(record.retained_keys_in(&key.stack)).trim(&deleted, &given_up, record.at, key)
}

/// Puts the digests of the states after the record's step into the record. `files` are the states before it.
pub fn set_digests(record: &mut RunRecord, files: &Files) {
    let step = if record.answer.next == PlanNext::Finish { Step::Last } else { Step::Other };
    set_digests_for(step, record, files);
}

/// Does what [`set_digests`] does, for a run that ends in the middle of a wave.
pub fn set_last_digests(record: &mut RunRecord, files: &Files) {
    set_digests_for(Step::Last, record, files);
}

#[derive(Clone, Copy, PartialEq, Eq)]
enum Step {
    Last,
    Other,
}

fn set_digests_for(step: Step, record: &mut RunRecord, files: &Files) {
    if record.run.dry_run {
        return;
    }
    let stacks: Vec<String> = record.stacks.keys().cloned().collect();
    for stack in stacks {
        let Some(file) = files.get(&stack) else { continue };
        if !has_changes(&file.doc, record, &stack) && !has_other_unsettled(step, &file.doc, record, &stack) {
            continue;
        }
        let after = digest(&trimmed(&file.doc, record, &file.key));
        if let Some(digests) = record.stacks.get_mut(&stack) {
            digests.after = after;
        }
    }
}

/// Whether the record's step changes which resources the state lists, and which of them are given up or retained.
pub(super) fn has_changes(doc: &StateDoc, record: &RunRecord, stack: &str) -> bool {
    // Before the first delete of the run, every state still shows what the key encrypts, which can be in a nested stack.
    let is_unmarked = |id: &str| doc.row(id).is_some_and(|row| !Fate::recorded(&row).is_retained());
    // What a request retains is written before the first delete, because the run can be stopped at any time.
    let is_new_request = |id: &str| doc.row(id).is_some_and(|row| !Fate::recorded(&row).is_retained_by_request());
    record.deleted_in(stack).any(|id| doc.contains(id))
        || record.counts().deleted > 0 && record.retained_keys_in(stack).any(is_unmarked)
        || record.retained_by_request_in(stack).any(is_new_request) && record.takes_effect()
        || !record.given_up_in(stack).eq(doc.given_up().iter().map(String::as_str))
}

/// Says whether the unsettled records alone are worth a write: at the end of the run, and for a delete that takes long. Most deletes
/// end with their first call, and a run that is stopped before that still has a last step. No cdkd that reads the field writes the
/// legacy layout.
fn has_other_unsettled(step: Step, doc: &StateDoc, record: &RunRecord, stack: &str) -> bool {
    let Some(known) = doc.unsettled() else { return false };
    let unsettled = record.unsettled_in(stack, doc);
    let is_due = step == Step::Last || record.has_slow_delete(stack, &unsettled.difference(&known).collect());
    doc.layout == Layout::Regional && unsettled != known && is_due
}
