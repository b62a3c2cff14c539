//! Applies what the checks of [keys](crate::retention::key_use) have found. All checks come before the first delete, so a plan
//! shows which keys stay.

use std::collections::BTreeSet;

use ebb_model::cdkd::kms::alias_and_key;
use ebb_model::{Caution, Code, Preflight, RequestOption};

use super::plan_state::PlanState;
use super::shared::is_shared;
use crate::marks::{key_name, reaches};
use crate::needs::why_copy_stays;
use crate::stored::list::Entry;
use crate::stored::record::KeyUse;
use crate::{Node, RunRecord, Status, TaskResult};

/// Orders the delete of each key after the resources whose data its check has found it to encrypt. The template may not show that
/// dependency, so call this before the graph is built.
pub fn order_keys(record: &mut RunRecord, results: &[TaskResult]) {
    for result in results.iter().filter(|result| result.step == record.step) {
        for position in result.key_use.iter().flat_map(|found| &found.after) {
            if let Some(data) = record.resources.keys().nth(*position) {
                record.traces.listed.holds.entry(data.clone()).or_default().insert(result.id.clone());
            }
        }
    }
}

/// Records what the checks of the wave `asked` have found, and retains the keys that still encrypt data, with the aliases that
/// they need. Returns whether it has retained a key or an alias.
pub(crate) fn apply(state: &mut PlanState<'_>, asked: u64, results: &[TaskResult]) -> bool {
    for result in results.iter().filter(|result| result.step == asked) {
        if let Some((found, key)) = result.key_use.as_deref().zip(position(state, &result.id)) {
            let outliving = if found.after.is_empty() { None } else { outliving_data(state, key) };
            let found = match outliving {
                Some(outliving) => KeyUse { needs_aliases: found.needs_aliases, ..outliving },
                None => KeyUse { after: BTreeSet::new(), ..found.clone() },
            };
            state.record.traces.key_uses.insert(result.id.clone(), found);
        }
    }
    let mut has_retained = false;
    for (id, found) in state.record.traces.key_uses.clone() {
        // The run does not delete a key that another stack records, too. AWS's answer is stored, in case that record is removed
        // during the run.
        let Some(key) = position(state, &id).filter(|&key| !is_shared(state, key)) else { continue };
        if state.status(key) == Some(Status::Waiting) {
            has_retained |= retain(state, key, &found);
        }
        // In a run for leftovers, `leftovers::staying_with` retains the aliases.
        if state.status(key) == Some(Status::Retained) && !state.record.run.is_of_leftovers() {
            for alias in needed_aliases(state, key) {
                let why = format!("stays with {id}, whose data may name it by an alias");
                state.settle(alias, Status::Retained, Code::HoldsRetained, why);
                has_retained = true;
            }
        }
    }
    has_retained
}

fn position(state: &PlanState<'_>, id: &str) -> Option<usize> {
    state.graph.nodes().iter().position(|node| node.id == id)
}

/// Returns why a key must stay although all its data belongs to resources of this run. That happens if one of them leaves a
/// snapshot or backups, or if Ebb cannot be sure to delete it before the key.
fn outliving_data(state: &PlanState<'_>, key: usize) -> Option<KeyUse> {
    let holds = &state.record.traces.listed.holds;
    for (n, data) in state.graph.nodes().iter().enumerate() {
        // A run for leftovers skips data that already stays or is gone: `leftovers::settle` decides about its key.
        let is_decided = state.record.run.is_of_leftovers() && state.status(n) != Some(Status::Waiting);
        if is_decided || !holds.get(&data.id).is_some_and(|held| held.contains(state.id(key))) {
            continue;
        }
        let goes_first = state.status(n) != Some(Status::Retained) && !is_shared(state, n) && reaches(state.graph, n, key);
        let why = if goes_first {
            why_copy_stays(&state.record.run, data).or_else(|| why_backup_of_volume_stays(state, data))
        } else {
            Some(format!("encrypts data of {}", data.id))
        };
        if why.is_some() {
            let service = ebb_catalog::copies::service_of(&data.row.resource_type).unwrap_or(&data.row.resource_type);
            return Some(KeyUse { why, data_in: BTreeSet::from([service.to_owned()]), ..KeyUse::default() });
        }
    }
    None
}

/// Returns why the key of the FSx file system `data` must stay, if the run has an ONTAP volume. FSx can take a final backup of
/// such a volume, with the key of its file system. A later run sees whether there is one.
/// <https://docs.aws.amazon.com/fsx/latest/APIReference/API_DeleteVolumeOntapConfiguration.html>
fn why_backup_of_volume_stays(state: &PlanState<'_>, data: &Node) -> Option<String> {
    if data.row.resource_type != "AWS::FSx::FileSystem" {
        return None;
    }
    let mut volumes = state.graph.nodes().iter().filter(|node| node.row.resource_type == "AWS::FSx::Volume");
    let volume = volumes.find(|volume| volume.row.properties.contains_key("OntapConfiguration"))?;
    Some(format!("may encrypt a final backup of {}", volume.id))
}

/// Retains `key` if its check has `found` a reason, unless the request confirms the key. Returns whether it has retained it.
fn retain(state: &mut PlanState<'_>, key: usize, found: &KeyUse) -> bool {
    let Some(why) = &found.why else { return false };
    let id = state.id(key);
    if let Some(confirmed) = state.record.confirmation(&state.graph.nodes()[key]) {
        state.record.warn_of_loss(confirmed, &format!("confirmResources deletes {id}, although it {why}"));
        return false;
    }
    let mut message = why.clone();
    if state.record.traces.listed.entries.get(id).is_none_or(Entry::can_override_needs) {
        message +=
            state.record.run.offer(RequestOption::ConfirmResources.field(), ". With confirmResources, Ebb deletes the key");
    }
    let is_leftover = state.record.run.is_of_leftovers();
    let mut code = Code::HoldsRetained;
    if found.is_unanswered() {
        state.record.warn(Caution::NotDeleted, &format!("{id} is retained, because it {message}"));
        if is_leftover {
            state.record.traces.listed.unasked.insert(id.to_owned());
            code = Code::StillNeeded;
        }
    } else if is_leftover && let Some(row) = state.row_mut(key) {
        // Its list remembers this like any other answer of AWS, so that a sweep does not start a run for it every night.
        row.check.result = Some(Preflight::Refuses { reason: code, message: message.clone() });
    }
    state.settle(key, Status::Retained, code, message);
    true
}

/// Returns the aliases that have to stay if `key` does. A run that has not asked about the key goes by what an earlier one has
/// noted.
pub(crate) fn needed_aliases(state: &PlanState<'_>, key: usize) -> Vec<usize> {
    let traces = &state.record.traces;
    let are_needed = match traces.key_uses.get(state.id(key)) {
        Some(found) => found.needs_aliases,
        None => traces.listed.entries.get(state.id(key)).is_some_and(|entry| entry.notes.needs_aliases),
    };
    if !are_needed {
        return Vec::new();
    }
    let nodes = state.graph.nodes();
    let mut aliases = Vec::new();
    for (n, alias) in nodes.iter().enumerate() {
        let is_its_alias = alias_and_key(&alias.row).is_some_and(|(_, id)| Some(id) == key_name(&nodes[key].row));
        if is_its_alias && state.status(n) == Some(Status::Waiting) && !state.record.overrides_needs_of(alias) {
            aliases.push(n);
        }
    }
    aliases
}
