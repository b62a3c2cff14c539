//! Which KMS keys stay: without its key, no one can read a final snapshot, a backup or retained data.

use std::collections::{BTreeMap, BTreeSet};

use ebb_types::is_kms_key;
use serde_json::Value;

use super::links::ALIAS;
use super::{Cause, Effect, Links, Survivor, walk};
use crate::graph::final_snapshot;
use crate::record::mark::{Holder, HolderKind};
use crate::{Code, Fate, Graph, Node, ResourceRecord, Row, Run, RunRecord, StateDoc, Status};

/// The keys of the run's stacks, once with the ID and once with each alias.
pub fn own_keys(graph: &Graph) -> Vec<(&Node, &str)> {
    let nodes = graph.nodes();
    let keys = (0..nodes.len()).filter(|&key| is_kms_key(&nodes[key].row.resource_type));
    let named = |key: usize, by: usize| Some((&nodes[key], key_id(nodes[by].row.physical_id.as_deref()?)?));
    keys.flat_map(|key| with_aliases(graph, key).into_iter().filter_map(move |by| named(key, by))).collect()
}

/// The IDs and aliases of the keys that data needs after this run, when no state shows that any more. Each has its reason.
pub fn needed_keys(record: &RunRecord, graph: &Graph) -> BTreeMap<String, String> {
    key_holders(record, graph).into_iter().filter_map(|(id, mut holders)| Some((id, holders.pop()?.why))).collect()
}

/// The same with everything that needs each key.
pub fn key_holders(record: &RunRecord, graph: &Graph) -> BTreeMap<String, Vec<Holder>> {
    let status = |node: &Node| record.resources.get(&node.id).map(|row| row.status);
    let stays_in_state = |node: &Node| matches!(status(node), Some(Status::Skipped | Status::Blocked | Status::Failed));
    let mut needed: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
    let aliases = aliases(graph);
    // A policy names keys, but has no data.
    for node in graph.nodes().iter().filter(|node| !node.row.resource_type.starts_with("AWS::IAM::")) {
        let cause = match record.resources.get(&node.id).is_some_and(|row| uses_its_keys(node, row)) {
            true => Cause::Policy,
            false => Cause::Copy,
        };
        let Some(holder) = holder(&record.run, node, cause).filter(|_| !stays_in_state(node)) else { continue };
        for id in keys_named_by(&node.row, &aliases) {
            needed.entry(id.to_owned()).or_default().push(holder.clone());
        }
    }
    // A key that this run retains counts, because another stack may record it, too.
    for (_, id) in own_keys(graph).into_iter().filter(|(key, _)| stays_in_state(key)) {
        needed.remove(id);
    }
    needed
}

/// The aliases that the run records, each with the ID of its key. That key can be another stack's.
pub fn aliases(graph: &Graph) -> BTreeMap<&str, &str> {
    let aliases = graph.nodes().iter().map(|node| &node.row).filter(|row| row.resource_type == ALIAS);
    aliases
        .filter_map(|row| Some((key_id(row.physical_id.as_deref()?)?, key_id(row.properties.get("TargetKeyId")?.as_str()?)?)))
        .collect()
}

/// The IDs and aliases of the keys that a resource names, and the keys behind these `aliases`.
pub(crate) fn keys_named_by<'a>(row: &'a Row, aliases: &BTreeMap<&str, &'a str>) -> BTreeSet<&'a str> {
    let named = row.properties.iter().flat_map(|(name, value)| key_ids(name, value));
    named.flat_map(|name| std::iter::once(name).chain(aliases.get(name).copied())).collect()
}

/// The databases that the run itself has deleted, each with the ID or an alias of a key that it named. No later run can ask AWS about
/// such a database, because whoever deleted it may have taken a snapshot.
#[doc(hidden)]
pub fn keys_of_deleted_databases<'a>(record: &RunRecord, graph: &'a Graph) -> Vec<(&'a Node, &'a str)> {
    let is_deleted =
        |node: &&Node| record.resources.get(&node.id).is_some_and(|row| row.status == Status::Deleted && !row.already);
    let databases =
        graph.nodes().iter().filter(is_deleted).filter(|node| ebb_types::find(&node.row.resource_type).snapshot.is_some());
    databases.flat_map(|node| keys_named_by(&node.row, &aliases(graph)).into_iter().map(move |key| (node, key))).collect()
}

/// The keys that the orphans of these states name, by ID or alias. An orphan stays in AWS whatever the request says.
pub fn orphan_key_holders<'a>(run: &Run, states: impl Iterator<Item = (&'a str, &'a StateDoc)>) -> BTreeMap<String, Vec<Holder>> {
    let mut needed: BTreeMap<String, Vec<Holder>> = BTreeMap::new();
    let orphans = states.flat_map(|(stack, state)| state.orphaned_data().into_iter().map(move |row| Node::new(stack, row)));
    for orphan in orphans {
        let holder = Holder::of(HolderKind::Resource, run, &orphan, &format!("is used by the orphan {}", orphan.id));
        for id in keys_named_by(&orphan.row, &BTreeMap::new()) {
            needed.entry(id.to_owned()).or_default().push(holder.clone());
        }
    }
    needed
}

/// What the run retains for data (`stack/LogicalId`), with all survivors of the run that need it. A key that stays only for a mark has
/// none.
pub fn data_holders(record: &RunRecord, graph: &Graph) -> BTreeMap<String, Vec<Holder>> {
    let (nodes, links) = (graph.nodes(), Links::of(graph, &record.run.region));
    let retained = |node: usize| record.resources.get(&nodes[node].id).filter(|row| row.is_retained());
    let is_for_data = |node: usize| retained(node).is_some_and(|row| row.has_reason(Code::HoldsRetained));
    let mut held: BTreeMap<String, Vec<Holder>> =
        (0..nodes.len()).filter(|&node| is_for_data(node)).map(|node| (nodes[node].id.clone(), Vec::new())).collect();
    for node in (0..nodes.len()).filter(|&node| !is_for_data(node)) {
        let cause = retained(node).and_then(Cause::of_retained).unwrap_or(Cause::Copy);
        let Some(holder) = holder(&record.run, &nodes[node], cause) else { continue };
        for stay in walk(&links, &[Survivor { node, cause }], Effect::Retained, |node| retained(node).is_some()) {
            // A snapshot leaves the state with this run, so its key needs a mark also if it has `Retain` anyway.
            if cause == Cause::Copy || is_for_data(stay.node) {
                held.entry(nodes[stay.node].id.clone()).or_default().push(holder.clone());
            }
        }
    }
    held
}

/// `None` for the copy of a resource that leaves none.
fn holder(run: &Run, node: &Node, cause: Cause) -> Option<Holder> {
    Some(match cause {
        Cause::Copy => Holder::of(HolderKind::Lasting, run, node, &why_copy_stays(run, node)?),
        _ => Holder::of(HolderKind::Resource, run, node, &format!("is used by {}, which is retained", node.id)),
    })
}

fn uses_its_keys(node: &Node, row: &ResourceRecord) -> bool {
    Cause::of_retained(row).is_some_and(|cause| cause != Cause::Shared) && !ebb_types::is_custom_resource(&node.row.resource_type)
}

/// A key and its aliases. A resource that names an alias uses the key, too.
fn with_aliases(graph: &Graph, key: usize) -> Vec<usize> {
    let aliases = graph.needed_by(key).iter().copied().filter(|&by| graph.nodes()[by].row.resource_type == ALIAS);
    std::iter::once(key).chain(aliases).collect()
}

/// Why data of a resource stays although the resource is deleted.
pub(crate) fn why_copy_stays(run: &Run, node: &Node) -> Option<String> {
    let Node { id, row, fate, .. } = node;
    let is_asked = *fate == Fate::Snapshot && ebb_types::find(&row.resource_type).snapshot.is_some();
    if !run.skips_snapshot(&node.stack, row) && (is_asked || final_snapshot::is_taken_anyway(node)) {
        Some(format!("encrypts the final snapshot of {id}"))
    } else {
        final_snapshot::keeps_backups(&row.properties).then(|| format!("encrypts the automated backups of {id}"))
    }
}

/// The IDs and aliases of the keys in a property, at any depth.
pub(crate) fn key_ids<'a>(name: &str, value: &'a Value) -> Vec<&'a str> {
    match value {
        // Another property can have a secret that looks like an ID.
        Value::String(text) if text.contains(":kms:") || name.to_lowercase().contains("kms") => Vec::from_iter(key_id(text)),
        Value::Array(items) => items.iter().flat_map(|item| key_ids(name, item)).collect(),
        Value::Object(members) => members.iter().flat_map(|(name, value)| key_ids(name, value)).collect(),
        _ => Vec::new(),
    }
}

/// The ID or the alias of a customer's key, also from an ARN. An ID is a UUID, or `mrk-` and 32 hexadecimal digits.
pub(crate) fn key_id(text: &str) -> Option<&str> {
    let id = text.rsplit(':').next()?.trim_start_matches("key/");
    let is_valid = match id.strip_prefix("alias/") {
        Some(name) => {
            !name.starts_with("aws/") && id.len() <= 256 && name.chars().all(|c| c.is_ascii_alphanumeric() || "/_-".contains(c))
        }
        None => id.len() == 36 && id.trim_start_matches("mrk-").chars().all(|c| c.is_ascii_hexdigit() || c == '-'),
    };
    is_valid.then_some(id)
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn only_ids_and_arns_of_keys_are_found() {
        let (single, multi) = ("0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f", "mrk-0a1b2c3d0a1b0a1b0a1b0a1b2c3d4e5f");
        let properties = json!({
            "Rules": [{"KMSMasterKeyID": single}], "EncryptionKey": format!("arn:aws:kms:eu-west-1:1:key/{multi}"),
            "Password": single, "KmsKeyId": "alias/aws/rds", "KmsKeyArn": "***",
        });
        assert_eq!(key_ids("", &properties), [single, multi]);
    }
}
