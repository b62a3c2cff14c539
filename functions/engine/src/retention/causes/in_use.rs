//! Finds the leftovers that a stack uses, or has adopted. One that is adopted stays in AWS, and leaves the list with its parts.

use ebb_model::Code;
use ebb_model::aws::S3_ROUNDING;

use super::Answers;
use crate::RunRecord;
use crate::neighbours::{Need, NeighbourVerdict};
use crate::retention::finding::{Finding, Note, Rank};
use crate::retention::indexed_run::IndexedRun;

/// Returns the leftovers that the states of the bucket record or need.
pub(super) fn by_states(state: &IndexedRun<'_>, verdict: &NeighbourVerdict) -> Vec<Finding> {
    let listed = &state.record.traces.listed;
    let mut findings = Vec::new();
    for (id, need) in &verdict.needed {
        let (Need::Retain(why), Some(node), Some(entry)) = (need, state.graph.position(id), listed.entries.get(id)) else {
            continue;
        };
        let recorded_at = verdict.recorded_at.get(id).copied().unwrap_or_default();
        let is_adopted = recorded_at.is_set() && recorded_at + S3_ROUNDING > entry.left_at;
        let mut adopted = Vec::new();
        for part in if is_adopted { listed.with_parts(id) } else { Default::default() } {
            if !verdict.needed.contains_key(part) {
                let why = format!("it belongs to a resource that is in use again: {why}");
                findings.push(
                    Finding::new(part, Code::StillNeeded, why).ranked(Rank::Always).noting(Note::InUse { adopted: Vec::new() }),
                );
            }
            // A deployment that adopts a user pool does not adopt its groups. They stay in the list, because they still need an
            // import.
            let is_item = listed.entries.get(part).is_some_and(|entry| ebb_catalog::parts::is_item_of_pool(&entry.resource_type));
            if part == id || !is_item {
                adopted.extend(state.graph.position(part));
            }
        }
        // If the leftover stays because a stack used it lately, and one still does, the present use is the more helpful reason.
        let is_young_by_use =
            entry.was_used_lately(&state.record.run) && state.row(node).is_some_and(|row| row.has_reason(Code::Retained));
        let rank = if verdict.shared.contains_key(id) || is_young_by_use { Rank::Always } else { Rank::First };
        findings.push(Finding::new(id, Code::StillNeeded, why).ranked(rank).noting(Note::InUse { adopted }));
    }
    findings
}

/// Returns the leftovers that a check has found in a CloudFormation stack, with their parts.
pub(super) fn by_cloudformation(state: &IndexedRun<'_>, answers: &Answers<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for result in answers.results.iter().filter(|result| result.is_adopted) {
        for part in state.record.traces.listed.with_parts(&result.id) {
            let finding = Finding::new(part, Code::Shared, "it belongs to a resource that CloudFormation has");
            findings.push(finding.noting(Note::InUse { adopted: Vec::from_iter(state.graph.position(part)) }));
        }
    }
    findings
}

/// Notes in the run record which stacks use each leftover.
pub(super) fn note_users(record: &mut RunRecord, verdict: &NeighbourVerdict) {
    let (Some(users), listed) = (&verdict.users, &mut record.traces.listed) else { return };
    for (id, entry) in &listed.entries {
        // A use that an earlier look of this run has seen counts, even if it has ended since.
        let seen = listed.users.remove(id).unwrap_or_default();
        let now = &users.current_users(id, &entry.notes.used_by) | &seen;
        if !now.is_empty() || !entry.notes.used_by.is_empty() {
            listed.users.insert(id.clone(), now);
        }
    }
}
