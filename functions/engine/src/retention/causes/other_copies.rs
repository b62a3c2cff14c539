//! Retains the keys of data that the run deletes or finds gone, if its check has found snapshots or backups of that data. All
//! checks come before the first delete, so a plan shows these keys as retained.

use ebb_model::{Caution, Code, RequestOption, ResourceId};

use super::plan_state::PlanState;
use super::shared::is_shared;
use crate::marks::key_name;
use crate::needs::keys_of_copies;
use crate::stored::record::OtherCopies;
use crate::{Node, Status, TaskResult};

/// Records which snapshots and backups the checks of the wave `asked` have found, and retains their keys. Returns whether it has
/// retained a key.
pub(crate) fn apply(state: &mut PlanState<'_>, asked: u64, results: &[TaskResult]) -> bool {
    let answers = results.iter().filter(|result| result.step == asked);
    state.record.traces.other_copies.extend(answers.filter_map(|result| Some((result.id.clone(), result.other_copies?))));
    let mut has_retained = false;
    for (id, found) in state.record.traces.other_copies.clone() {
        // The run does not delete data that another stack records, too. AWS's answer is stored, in case that record is removed
        // during the run.
        if let Some(data) = state.graph.nodes().iter().position(|node| node.id == id).filter(|&data| !is_shared(state, data)) {
            has_retained |= retain_keys(state, data, found);
        }
    }
    has_retained
}

/// Retains the keys that the copies of `data` need, unless the request confirms them. Returns whether it has retained one.
fn retain_keys(state: &mut PlanState<'_>, data: usize, found: OtherCopies) -> bool {
    let mut has_retained = false;
    let (graph, keys) = (state.graph, keys_of_copies(state.record, &state.links, data));
    let entry = state.record.traces.listed.entries.get(state.id(data));
    let offer = state.record.run.offer(RequestOption::ConfirmResources.field(), ". With confirmResources, Ebb deletes the key");
    let (why, is_leftover) = (found.why(entry.map_or(state.id(data), |entry| &entry.id)), entry.is_some());
    for (key, node @ Node { id, row, .. }) in graph.nodes().iter().enumerate() {
        let is_needed = ebb_catalog::is_kms_key(&row.resource_type) && key_name(row).is_some_and(|name| keys.contains(name));
        if !is_needed || state.status(key) != Some(Status::Waiting) {
            continue;
        }
        if let Some(confirmed) = state.record.confirmation(node) {
            state.record.warn_of_loss(confirmed, &format!("confirmResources deletes {id}, although it {why}"));
            continue;
        }
        // Ebb does not offer a confirmation that the request already has. An orphan has one, because no run would delete it
        // otherwise.
        let why = if state.record.run.confirms_id(ResourceId::new(&node.stack, &row.logical_id)) {
            why.clone()
        } else {
            format!("{why}{offer}")
        };
        state.waited_for(key, is_leftover.then_some(data));
        state.settle(key, Status::Retained, if is_leftover { Code::StillNeeded } else { Code::HoldsRetained }, &why);
        has_retained = true;
        if found == OtherCopies::Unknown {
            state.record.warn(Caution::NotDeleted, &format!("{id} is retained, because it {why}"));
        }
    }
    has_retained
}
