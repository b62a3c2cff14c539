//! Writes into the run record what a [cause](super::causes) has found. No cause changes the status of a resource itself.

pub(crate) mod along;
pub(crate) mod blocking_survivors;
pub(crate) mod needed;
pub(crate) mod shared;
#[cfg(test)]
mod tests;

use std::borrow::Cow;
use std::collections::BTreeMap;

use along::Along;
use ebb_model::{Caution, Code, Preflight, Reason, text};

use super::among_leftovers;
use super::finding::{Finding, Note, Rank};
use super::indexed_run::IndexedRun;
use crate::neighbours::{Need, Neighbour};
use crate::stored::record::Existence;
use crate::{ResourceRecord, Status};

/// Holds what one cause has found.
pub(super) enum Stays<'a> {
    Nothing,
    /// These resources are retained, with what [`Along`] says.
    Retained(Vec<Finding>, Along),
    /// The run may not delete these leftovers, whatever else would happen to them. Its first wave asks whether they exist.
    Barred(Cow<'a, [Finding]>),
    /// Each leftover stays that its check has refused.
    Refused,
    /// Something outside the run needs these resources, so they must continue to work.
    Needed(Cow<'a, BTreeMap<String, Need>>),
    /// Other stacks record these resources, too, and take them over.
    Shared(&'a BTreeMap<String, Neighbour>),
}

#[derive(Default)]
pub(super) struct Written {
    /// Says whether a [`Stays::Retained`] has retained a resource.
    pub(super) has_retained: bool,
    /// The retained resources whose marks may end if Ebb asks AWS.
    pub(super) to_ask_about: Vec<String>,
}

pub(super) fn write(state: &mut IndexedRun<'_>, stays: Stays<'_>, written: &mut Written) {
    match stays {
        Stays::Nothing => {}
        Stays::Retained(findings, along) => retain(state, findings, along, written),
        Stays::Barred(findings) => findings.iter().for_each(|finding| bar(state, finding)),
        Stays::Refused => among_leftovers::settle_guarded(state),
        Stays::Needed(needs) => needed::retain_for_others(state, &needs),
        Stays::Shared(neighbours) => shared::share(state, neighbours),
    }
}

fn retain(state: &mut IndexedRun<'_>, findings: Vec<Finding>, along: Along, written: &mut Written) {
    let mut in_doubt = Vec::new();
    if along == Along::Doubt {
        in_doubt.extend(state.rows().filter(|(_, row)| row.is_open()).map(|(node, _)| node));
    }
    let mut staying = Vec::new();
    for finding in findings {
        let Some(node) = state.graph.position(&finding.id) else { continue };
        if let Note::Until(holder) = finding.note {
            state.record.traces.listed.holds.entry(holder).or_default().insert(finding.id);
            continue;
        }
        if is_confirmed(state, node, &finding) {
            continue;
        }
        let is_new = state.is_open(node) && !(along.leaves_shared() && state.is_shared(node));
        if is_new {
            state.settle_open(node, Status::Retained, finding.code, &finding.why);
            along.after_one(state, node, finding.code);
            written.has_retained = true;
        } else if let Some(row) = state.row_mut(node).filter(|row| row.is_retained() && is_replaced(row, finding.rank)) {
            row.reason = Some(finding.code.into());
            row.message = Some(text::display(&finding.why));
        }
        along.spare_contents(state, node);
        if is_new && finding.is_unanswered {
            state.record.warn(Caution::NotDeleted, &format!("{} is retained, because it {}", finding.id, finding.why));
        }
        note(state, node, finding, is_new, written);
        staying.push(node);
    }
    if !staying.is_empty() {
        along.after_all(state);
    }
    if along == Along::Doubt {
        for node in in_doubt.into_iter().chain(staying) {
            if let Some(row) = state.row_mut(node) {
                row.stay.is_in_doubt = row.is_retained();
            }
        }
    }
}

/// Says whether the request overrides the finding, and warns of that.
fn is_confirmed(state: &mut IndexedRun<'_>, node: usize, finding: &Finding) -> bool {
    let Some(although) = finding.although.as_ref().filter(|_| state.is_open(node)) else { return false };
    let Some(confirmed) = state.record.confirmation(&state.graph.nodes()[node]) else { return false };
    state.record.warn_of_loss(confirmed, &format!("confirmResources deletes {}, although {although}", finding.id));
    true
}

fn is_replaced(row: &ResourceRecord, rank: Rank) -> bool {
    row.reason.as_ref().and_then(Reason::code).is_some_and(|known| rank.replaces(known))
}

/// Writes the finding's note. `is_new` says whether the finding has retained the resource.
fn note(
    state: &mut IndexedRun<'_>,
    node: usize,
    Finding { id, code, why, note, .. }: Finding,
    is_new: bool,
    written: &mut Written,
) {
    match note {
        Note::MayEnd => written.to_ask_about.push(id),
        Note::ForCopiesOf(data) if is_new => state.waited_for(node, Some(data)),
        Note::Unasked if is_new => _ = state.record.traces.listed.unasked.insert(id),
        Note::RefusedByAws if is_new => {
            if let Some(row) = state.row_mut(node) {
                row.check.result = Some(Preflight::Refuses { reason: code, message: why });
            }
        }
        Note::InUse { adopted } => {
            for used in adopted.iter().copied().chain([node]) {
                let Some(row) = state.row_mut(used).filter(|row| row.is_retained()) else { continue };
                row.stay.needs_outside = true;
                if adopted.contains(&used) {
                    let id = state.id(used).to_owned();
                    state.record.traces.listed.adopted.insert(id);
                }
            }
        }
        Note::None | Note::Until(_) | Note::LeftAgain | Note::ForCopiesOf(_) | Note::Unasked | Note::RefusedByAws => {}
    }
}

/// Retains a leftover in the first record of a run.
fn bar(state: &mut IndexedRun<'_>, finding: &Finding) {
    let Some(node) = state.graph.position(&finding.id) else { return };
    let is_barred = state.status(node) == Some(Status::Retained);
    if finding.rank == Rank::OnlyWords {
        if let Some(row) = state.row_mut(node).filter(|_| is_barred) {
            row.message = Some(text::display(&finding.why));
        }
        return;
    }
    if is_barred && !state.row(node).is_some_and(|row| is_replaced(row, finding.rank)) {
        return;
    }
    if finding.note == Note::LeftAgain {
        state.record.traces.listed.left_again.insert(finding.id.clone());
    }
    // What `begin` has found about its delete does not count, such as a missing ID.
    state.reopen(node);
    state.settle_open(node, Status::Retained, finding.code, &finding.why);
    let Some(entry) = state.record.traces.listed.entries.get(&finding.id) else { return };
    let (can_be_asked, physical_id) = (entry.can_be_asked() || entry.probe().is_some(), entry.physical_id.clone());
    let Some(row) = state.row_mut(node) else { return };
    row.stay.existence = can_be_asked.then_some(Existence::NotAsked);
    if finding.code == Code::RecordGone {
        row.stay.existence = Some(Existence::Gone);
        row.delete.already = true;
    }
    if row.physical_id.is_empty() {
        row.physical_id = physical_id;
    }
}
