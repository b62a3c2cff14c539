//! Finds what a run has to store before a state forgets it: the rows of what may become a leftover.

use std::collections::BTreeMap;

use ebb_model::cdkd::kms::key_id;
use ebb_model::{StateDoc, text};
use serde_json::Value;

use crate::leftovers::orphan_key;
use crate::needs::{aliases, keys_named_by, why_copy_stays};
use crate::stored::mark::{Holder, HolderKind};
use crate::stored::saved_rows::Life;
use crate::{Graph, Node, RunRecord};

/// Returns the rows that the run has not saved yet: of what it retains, of what leaves a snapshot or backups, and of the orphans.
/// `states` are by stack.
pub fn rows_to_save(record: &RunRecord, graph: &Graph, states: &BTreeMap<&str, &StateDoc>) -> Life {
    let (mut life, aliases) = (Life::default(), aliases(graph));
    let is_new = |name: &String| !record.traces.saved_rows.contains_key(name);
    for node in graph.nodes().iter().filter(|node| is_new(&node.id)) {
        let Some(row) = record.resources.get(&node.id) else { continue };
        let state = states.get(node.stack.as_str());
        // A resource without a state is a leftover, whose row is saved already.
        let is_retained = row.is_retained() && row.stay.shared.is_none() && state.is_some();
        if is_retained || leaves_copy(record, node) {
            let mut saved = state.map_or_else(|| node.row.to_record(), |state| state.record_of(&node.row));
            if !is_retained {
                resolve_aliases(&mut saved["properties"], &aliases);
            }
            life.add(node.id.clone(), &saved);
        }
    }
    for (stack, state) in states {
        for orphan in state.recorded_orphans() {
            let id = text::display(&format!("{stack}/{}", orphan.logical_id));
            let name = orphan_key(&id);
            if is_new(&name) && record.traces.other_orphans().any(|other| other.id == id) {
                life.add(name, &orphan.to_record());
            }
        }
    }
    life.note_schema(states.values().filter_map(|state| Some(state.newer_schema()?.version)).max());
    life
}

/// Says whether the run does not retain `node`, and its delete leaves a snapshot or backups.
fn leaves_copy(record: &RunRecord, node: &Node) -> bool {
    let goes = record.resources.get(&node.id).is_some_and(|row| row.status != crate::Status::Retained);
    goes && why_copy_stays(&record.run, node).is_some()
}

/// Replaces each of the `aliases` in `value` with the ID of its key. A snapshot has the key itself, and the run may delete the
/// alias.
fn resolve_aliases(value: &mut Value, aliases: &BTreeMap<&str, &str>) {
    match value {
        Value::String(text) => {
            if let Some(key) = key_id(text).and_then(|alias| aliases.get(alias)) {
                *text = (*key).to_owned();
            }
        }
        Value::Array(items) => items.iter_mut().for_each(|item| resolve_aliases(item, aliases)),
        Value::Object(members) => members.values_mut().for_each(|member| resolve_aliases(member, aliases)),
        Value::Null | Value::Bool(_) | Value::Number(_) => {}
    }
}

/// Maps each key, by ID or alias, to the entries for the final snapshots and backups that will need it after the deletes of a run
/// with `onlyLeftovers`.
pub fn copy_holders(record: &RunRecord, graph: &Graph) -> BTreeMap<String, Vec<Holder>> {
    let (mut needed, aliases) = (BTreeMap::<String, Vec<Holder>>::new(), aliases(graph));
    for node in graph.nodes().iter().filter(|node| leaves_copy(record, node)) {
        let listed = record.traces.listed.node_in_list(node);
        let why = why_copy_stays(&record.run, &listed).unwrap_or_default();
        let holder = Holder::new(HolderKind::Lasting, &record.run, &listed, &why);
        for key in keys_named_by(&node.row, &aliases) {
            needed.entry(key.to_owned()).or_default().push(holder.clone());
        }
    }
    needed
}
