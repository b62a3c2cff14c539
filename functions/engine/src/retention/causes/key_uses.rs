//! Finds the keys that stay for what their [checks](crate::retention::key_use) have found.

use std::collections::BTreeSet;

use ebb_model::cdkd::kms::alias_and_key;
use ebb_model::{Code, RequestOption, Scope};

use super::Answers;
use crate::marks::{key_name, reaches};
use crate::needs::why_copy_stays;
use crate::retention::finding::{Finding, Note};
use crate::retention::indexed_run::IndexedRun;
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

/// Records what the checks of keys have found.
pub(super) fn note(state: &mut IndexedRun<'_>, answers: &Answers<'_>) {
    for result in &answers.results {
        if let Some((found, key)) = result.key_use.as_deref().zip(state.graph.position(&result.id)) {
            let outliving = if found.after.is_empty() { None } else { outliving_data(state, key) };
            let found = match outliving {
                Some(outliving) => KeyUse { needs_aliases: found.needs_aliases, ..outliving },
                None => KeyUse { after: BTreeSet::new(), ..found.clone() },
            };
            state.record.traces.key_uses.insert(result.id.clone(), found);
        }
    }
}

/// Returns the keys that still encrypt data, or may.
pub(super) fn in_stack(state: &IndexedRun<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (key, found) in asked_keys(state) {
        let (id, Some(why)) = (state.id(key), &found.why) else { continue };
        let mut message = why.clone();
        if state.record.traces.listed.entries.get(id).is_none_or(Entry::can_override_needs) {
            message +=
                state.record.run.offer(RequestOption::ConfirmResources.field(), ". With confirmResources, Ebb deletes the key");
        }
        let finding = Finding::new(id, Code::HoldsRetained, message).unless_confirmed(format!("it {why}"));
        findings.push(Finding { is_unanswered: found.is_unanswered(), ..finding });
    }
    findings
}

/// Returns the same keys as for a stack. Their list also learns whether AWS has answered.
pub(super) fn among_leftovers(state: &IndexedRun<'_>) -> Vec<Finding> {
    let noted = |key: Finding| match key.is_unanswered {
        true => Finding { code: Code::StillNeeded, ..key }.noting(Note::Unasked),
        false => key.noting(Note::RefusedByAws),
    };
    in_stack(state).into_iter().map(noted).collect()
}

/// Returns the aliases by which the data of a retained key may name it.
pub(super) fn aliases(state: &IndexedRun<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (key, _) in asked_keys(state).filter(|&(key, _)| state.status(key) == Some(Status::Retained)) {
        let why = format!("stays with {}, whose data may name it by an alias", state.id(key));
        findings
            .extend(needed_aliases(state, key).into_iter().map(|alias| Finding::new(state.id(alias), Code::HoldsRetained, &why)));
    }
    findings
}

/// Returns the keys about which AWS has said something. The run does not delete one that another stack records, too. AWS's answer
/// is stored, in case that record is removed during the run.
fn asked_keys<'a>(state: &'a IndexedRun<'_>) -> impl Iterator<Item = (usize, &'a KeyUse)> {
    let keys = state.record.traces.key_uses.iter().filter_map(|(id, found)| Some((state.graph.position(id)?, found)));
    keys.filter(|&(key, _)| !state.is_shared(key))
}

/// Returns why a key must stay although all its data belongs to resources of this run. That happens if one of them leaves a
/// snapshot or backups, or if Ebb cannot be sure to delete it before the key.
fn outliving_data(state: &IndexedRun<'_>, key: usize) -> Option<KeyUse> {
    let holds = &state.record.traces.listed.holds;
    for (n, data) in state.graph.nodes().iter().enumerate() {
        // A run for leftovers skips data that already stays or is gone: `among_leftovers::settle` decides about its key.
        let is_decided = state.scope == Scope::Leftovers && state.status(n) != Some(Status::Waiting);
        if is_decided || !holds.get(&data.id).is_some_and(|held| held.contains(state.id(key))) {
            continue;
        }
        let goes_first = state.status(n) != Some(Status::Retained) && !state.is_shared(n) && reaches(state.graph, n, key);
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
fn why_backup_of_volume_stays(state: &IndexedRun<'_>, data: &Node) -> Option<String> {
    if data.row.resource_type != "AWS::FSx::FileSystem" {
        return None;
    }
    let mut volumes = state.graph.nodes().iter().filter(|node| node.row.resource_type == "AWS::FSx::Volume");
    let volume = volumes.find(|volume| volume.row.properties.contains_key("OntapConfiguration"))?;
    Some(format!("may encrypt a final backup of {}", volume.id))
}

/// Returns the aliases that have to stay if `key` does. A run that has not asked about the key goes by what an earlier one has
/// noted.
pub(crate) fn needed_aliases(state: &IndexedRun<'_>, key: usize) -> Vec<usize> {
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
