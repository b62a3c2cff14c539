//! Finds what stays for a mark. In a teardown, the marked resource stays unless the run deletes what needs it, and leaves no
//! snapshot or backups of that.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::{Code, Run};

use crate::leftovers::ONLY_IF_CONFIRMED;
use crate::marks::holder::Gone;
use crate::marks::{Marked, MarkedNeed, OwnHolders, is_needed_by_copies, reaches};
use crate::needs::why_copy_stays;
use crate::retention::chosen::ChosenLeftovers;
use crate::retention::finding::{Finding, Note};
use crate::retention::indexed_run::IndexedRun;
use crate::same::Sameness;
use crate::stored::list::Kind;
use crate::stored::mark::Holder;

/// Returns the resources that the `needs` name. One whose holder the run deletes only waits for that delete.
pub(super) fn for_data(state: &IndexedRun<'_>, needs: &[MarkedNeed]) -> Vec<Finding> {
    let (graph, nodes, run) = (state.graph, state.graph.nodes(), &state.record.run);
    let own = OwnHolders::among(nodes, &run.region);
    let mut findings = Vec::new();
    let mut staying: BTreeMap<usize, Vec<&MarkedNeed>> = BTreeMap::new();
    for need in needs {
        let Some(marked) = graph.position(&need.id) else { continue };
        let goes_first = |&holder: &usize| {
            let leaves_copy = is_needed_by_copies(&nodes[marked]) && why_copy_stays(run, &nodes[holder]).is_some();
            let has_order =
                nodes[holder].stack == nodes[marked].stack || reaches(graph, holder, marked) || reaches(graph, marked, holder);
            !stays(state, holder) && !leaves_copy && has_order
        };
        match own.find(&need.holder).filter(goes_first) {
            Some(holder) => {
                findings.push(Finding::new(&need.id, Code::HoldsRetained, "").noting(Note::Until(nodes[holder].id.clone())))
            }
            None => staying.entry(marked).or_default().push(need),
        }
    }
    for (marked, needs) in staying {
        let MarkedNeed { id, path, holder } = needs[0];
        let all: BTreeSet<&str> = needs.iter().map(|need| need.holder.id.as_str()).collect();
        let more = if all.len() > 1 { format!(", and {} more need it", all.len() - 1) } else { String::new() };
        let may_end = nodes[marked].fate.is_deleted() && needs.iter().any(|need| need.holder.may_end_in(run));
        let finding = Finding::new(id, Code::HoldsRetained, holder.reason(path, run) + &more);
        findings.push(finding.noting(if may_end { Note::MayEnd } else { Note::None }));
    }
    findings
}

/// Returns what a resource needs by a mark, if that resource stays after all, for example for a neighbour.
pub(super) fn for_survivors(state: &IndexedRun<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (holder, needed) in &state.record.traces.listed.holds {
        if state.graph.position(holder).is_some_and(|holder| stays(state, holder)) {
            let why = format!("is used by {holder}, which is retained");
            let open = state.rows().filter(|(node, row)| row.is_open() && needed.contains(state.id(*node)));
            for (node, _) in open {
                // The run has already warned that the confirmation deletes it.
                if !state.record.overrides_needs_of(&state.graph.nodes()[node]) {
                    findings.push(Finding::new(state.id(node), Code::HoldsRetained, &why));
                }
            }
        }
    }
    findings
}

/// Says whether the run retains the resource, or shares it with another stack.
fn stays(state: &IndexedRun<'_>, node: usize) -> bool {
    state.is_retained(node) || state.is_shared(node)
}

impl ChosenLeftovers {
    /// Applies the mark `path` of the entry `id`. If the mark lists another entry of this list, `id` stays only if that one
    /// stays.
    pub fn add_mark(&mut self, run: &Run, id: &str, path: &str, holders: &[Holder], gone: &Gone) {
        let Some(entry) = self.listed.entries.get(id).cloned() else { return };
        let why = |holder: &Holder| holder.reason(path, run);
        if !holders.is_empty() {
            self.listed.marks.insert(path.to_owned());
        }
        for choice in holders.iter().filter(|holder| holder.kind.is_choice() && holder.may_mean(&entry, &run.region)) {
            if entry.is_confirmed_by(run) {
                self.overridden.insert(id.to_owned());
            } else {
                self.marked.push(Finding::new(id, Code::RetainedByRequest, format!("{ONLY_IF_CONFIRMED}: {}", why(choice))));
            }
        }
        for holder in Marked::from_entry(run, &entry).needs(holders, gone) {
            let (list, mut is_listed) = (run.key(), false);
            for (other_id, other) in &self.listed.entries {
                let sameness = holder.compare_entry(other, &list);
                is_listed |= sameness == Sameness::Same;
                if sameness != Sameness::Different && other_id != id {
                    self.listed.holds.entry(other_id.clone()).or_default().insert(id.to_owned());
                }
            }
            if !is_listed {
                self.needed_outside.insert(id.to_owned());
                self.listed.stay_anyway.extend((entry.kind == Kind::Orphan).then(|| id.to_owned()));
                self.marked.push(Finding::new(id, Code::StillNeeded, format!("it stays for other data: {}", why(holder))));
                self.listed.unasked.extend((!holder.may_end_in(run) || holder.is_for_unknown_copies()).then(|| id.to_owned()));
            }
        }
    }
}
