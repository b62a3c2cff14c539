//! Finds the KMS keys that stay: without its key, no one can read a final snapshot, a backup or retained data.

use std::collections::{BTreeMap, BTreeSet};

use ebb_catalog::is_kms_key;
use ebb_model::cdkd::kms::{is_data, key_id, key_texts};
use ebb_model::provider::snapshot;
use ebb_model::{Row, Run};

use super::links::{ALIAS, SECRET};
use crate::graph::final_snapshot;
use crate::{Fate, Graph, Node, ResourceRecord, RunRecord, Status};

/// Returns the keys of the run's stacks, once with the ID and once with each alias.
pub fn own_keys(graph: &Graph) -> Vec<(&Node, &str)> {
    let nodes = graph.nodes();
    let keys = (0..nodes.len()).filter(|&key| is_kms_key(&nodes[key].row.resource_type));
    let named = |key: usize, by: usize| Some((&nodes[key], key_id(nodes[by].row.physical_id.as_deref()?)?));
    keys.flat_map(|key| with_aliases(graph, key).into_iter().filter_map(move |by| named(key, by))).collect()
}

/// Returns the aliases that the run records, each with the ID of its key. That key can be another stack's.
pub fn aliases(graph: &Graph) -> BTreeMap<&str, &str> {
    graph.nodes().iter().filter_map(|node| ebb_model::cdkd::kms::alias_and_key(&node.row)).collect()
}

/// Returns the IDs and aliases of the keys that a resource names, and the keys behind these `aliases`.
pub(crate) fn keys_named_by<'a>(row: &'a Row, aliases: &BTreeMap<&str, &'a str>) -> BTreeSet<&'a str> {
    let named = texts_of_keys(row).filter_map(key_id);
    named.flat_map(|name| std::iter::once(name).chain(aliases.get(name).copied())).collect()
}

/// Returns the texts that may name a key, from the resource's properties and from what cdkd has observed of it.
pub(crate) fn texts_of_keys(row: &Row) -> impl Iterator<Item = &str> {
    let named = row.properties.iter().flat_map(|(name, value)| key_texts(name, value));
    named.chain(row.observed_keys.iter().map(String::as_str))
}

/// Returns the data stores that the run has deleted. A database counts only if the run itself has deleted it. If someone else
/// deleted it before, they may have taken a snapshot that needs its key.
fn deleted_stores<'a>(record: &RunRecord, graph: &'a Graph) -> Vec<&'a Node> {
    let is_deleted = |node: &&Node| {
        let leaves_copies = ebb_catalog::find(&node.row.resource_type).snapshot.is_some();
        record.resources.get(&node.id).is_some_and(|row| row.status == Status::Deleted && !(row.delete.already && leaves_copies))
    };
    graph.nodes().iter().filter(is_deleted).filter(|node| is_data(&node.row.resource_type)).collect()
}

/// Returns the data stores that the run has deleted, each with the ID or an alias of a key that it named.
pub fn keys_of_deleted_databases<'a>(record: &RunRecord, graph: &'a Graph) -> Vec<(&'a Node, &'a str)> {
    let stores = deleted_stores(record, graph).into_iter();
    stores.flat_map(|node| keys_named_by(&node.row, &aliases(graph)).into_iter().map(move |key| (node, key))).collect()
}

/// Returns the databases that the run has deleted, each with every secret that it has retained. Any of these may have been the
/// password when an earlier run retained the database.
pub(crate) fn secrets_of_deleted_databases<'a>(record: &RunRecord, graph: &'a Graph) -> Vec<(&'a Node, &'a Node)> {
    let mut databases = deleted_stores(record, graph);
    databases.retain(|node| ebb_catalog::find(&node.row.resource_type).snapshot.is_some());
    let mut pairs = Vec::new();
    for node in graph.nodes() {
        if node.row.resource_type == SECRET && record.resources.get(&node.id).is_some_and(ResourceRecord::is_retained) {
            pairs.extend(databases.iter().map(|database| (*database, node)));
        }
    }
    pairs
}

/// Returns a key and its aliases. A resource that names an alias uses the key, too.
fn with_aliases(graph: &Graph, key: usize) -> Vec<usize> {
    let aliases = graph.needed_by(key).iter().copied().filter(|&by| graph.nodes()[by].row.resource_type == ALIAS);
    std::iter::once(key).chain(aliases).collect()
}

/// Returns why the key of a deleted resource is still needed: for its final snapshot or its automated backups. Returns `None` if
/// the delete leaves neither.
pub(crate) fn why_copy_stays(run: &Run, node: &Node) -> Option<String> {
    let Node { id, row, fate, .. } = node;
    let is_asked = *fate == Fate::Snapshot && ebb_catalog::find(&row.resource_type).snapshot.is_some();
    if !run.skips_snapshot(&node.stack, row) && (is_asked || final_snapshot::is_taken_anyway(node)) {
        Some(format!("encrypts the final snapshot of {id}"))
    } else {
        snapshot::keeps_backups(&row.properties).then(|| format!("encrypts the automated backups of {id}"))
    }
}
