//! Finds the keys of data that the run deletes or finds gone, if its check has found snapshots or backups of that data.

use ebb_model::{Code, RequestOption};

use crate::marks::key_name;
use crate::needs::keys_of_copies;
use crate::retention::finding::{Finding, Note};
use crate::retention::indexed_run::IndexedRun;
use crate::stored::record::OtherCopies;

pub(super) fn in_stack(state: &IndexedRun<'_>) -> Vec<Finding> {
    keys(state, Code::HoldsRetained).into_iter().map(|(key, _)| key).collect()
}

pub(super) fn among_leftovers(state: &IndexedRun<'_>) -> Vec<Finding> {
    keys(state, Code::StillNeeded).into_iter().map(|(key, data)| key.noting(Note::ForCopiesOf(data))).collect()
}

/// Returns each key that such copies need, with the data of which they are.
fn keys(state: &IndexedRun<'_>, code: Code) -> Vec<(Finding, usize)> {
    let (run, traces) = (&state.record.run, &state.record.traces);
    let mut findings = Vec::new();
    for (id, &found) in &traces.other_copies {
        // The run does not delete data that another stack records, too. AWS's answer is stored, in case that record is removed
        // during the run.
        let Some(data) = state.graph.position(id).filter(|&data| !state.is_shared(data)) else { continue };
        let names = keys_of_copies(state.record, &state.links, data);
        let why = found.why(traces.listed.entries.get(id).map_or(id, |entry| &entry.id));
        for key in state.graph.nodes().iter().filter(|node| ebb_catalog::is_kms_key(&node.row.resource_type)) {
            if key_name(&key.row).is_some_and(|name| names.contains(name)) {
                // Ebb does not offer a confirmation that the request already has. An orphan has one, because no run would delete it
                // otherwise.
                let offer = run.offer(RequestOption::ConfirmResources.field(), ". With confirmResources, Ebb deletes the key");
                let offer = if run.confirms_id(key.resource_id()) { "" } else { offer };
                let finding = Finding::new(&key.id, code, format!("{why}{offer}")).unless_confirmed(format!("it {why}"));
                findings.push((Finding { is_unanswered: found == OtherCopies::Unknown, ..finding }, data));
            }
        }
    }
    findings
}
