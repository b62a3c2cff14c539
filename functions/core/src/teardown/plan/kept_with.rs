//! What is retained together with data that stays: its KMS key, and its password. AWS deletes both while the data needs them.

use std::collections::{BTreeMap, BTreeSet};

use ebb_types::is_kms_key;

use super::kms_keys::{keep_key, why_copy_stays};
use super::secret_parts::{SECRET, stays_with};
use super::shared::names;
use crate::cdkd::resource::holds_mask;
use crate::{Code, Graph, Millis, Node, ResourceRecord, Run, Status};

const ALIAS: &str = "AWS::KMS::Alias";
/// It ties a secret to its database. A reference to it is the secret's ARN.
pub(super) const ATTACHMENT: &str = "AWS::SecretsManager::SecretTargetAttachment";

/// Retains the keys, aliases and secrets that retained resources use, and the keys of final snapshots and of automated backups.
/// A secret that stays keeps its own key, its policy and its rotation, and an alias the key that it names. Repeating it is harmless.
pub fn keep_needed(run: &Run, graph: &Graph, resources: &mut BTreeMap<String, ResourceRecord>, now: Millis) {
    let nodes = graph.nodes();
    let is_needed_while_used = |&node: &usize| ebb_types::find(type_of(graph, node)).needed_while_used;
    let candidates: Vec<usize> = graph.by_id().iter().copied().filter(is_needed_while_used).collect();
    if candidates.is_empty() {
        return;
    }
    let status = |resources: &BTreeMap<String, ResourceRecord>, node: usize| resources.get(&nodes[node].id).map(|row| row.status);
    let mut staying: Vec<usize> = graph.by_id().to_vec();
    staying.retain(|&node| resources.get(&nodes[node].id).is_some_and(|row| keeps_its_keys(&nodes[node], row)));
    let (mut next, mut with_secret) = (0, BTreeSet::new());
    while let Some(&by) = staying.get(next) {
        next += 1;
        for &node in &candidates {
            if status(resources, node) == Some(Status::Waiting) && needs(graph, by, node) {
                keep_key(resources, &nodes[node].id, &format!("is used by {}, which is retained", nodes[by].id), now);
                staying.push(node);
            }
        }
        if type_of(graph, by) == SECRET || with_secret.contains(&by) {
            for &node in graph.by_id().iter().filter(|&&node| stays_with(&nodes[by].row, &nodes[node].row)) {
                if status(resources, node) == Some(Status::Waiting) {
                    keep_key(resources, &nodes[node].id, &format!("stays with {}, which is retained", nodes[by].id), now);
                    with_secret.insert(node);
                    staying.push(node);
                }
            }
        }
    }
    // A snapshot needs only the key: it does not know the alias, and a restored database can get a new password.
    for (by, why) in graph.by_id().iter().filter_map(|&by| Some((by, why_copy_stays(run, &nodes[by])?))) {
        for &key in candidates.iter().filter(|&&node| is_kms_key(type_of(graph, node))) {
            if with_aliases(graph, key).into_iter().any(|name| uses(graph, by, name)) {
                keep_key(resources, &nodes[key].id, &why, now);
            }
        }
    }
}

/// Whether the resource is retained and goes on using its keys, also if it is only retained for another one.
pub(super) fn keeps_its_keys(node: &Node, row: &ResourceRecord) -> bool {
    let is_needed = row.has_reason(Code::StillNeeded) && !ebb_types::is_custom_resource(&node.row.resource_type);
    node.holds() || row.status == Status::Retained && (row.has_reason(Code::HoldsRetained) || is_needed)
}

/// A key and its aliases. A resource that names an alias uses the key, too.
pub(super) fn with_aliases(graph: &Graph, key: usize) -> Vec<usize> {
    let aliases = graph.needed_by(key).iter().copied().filter(|&by| type_of(graph, by) == ALIAS);
    std::iter::once(key).chain(aliases).collect()
}

/// Whether the retained resource `by` needs `node`. A database does not have to name a secret that is attached to it.
fn needs(graph: &Graph, by: usize, node: usize) -> bool {
    let (user, used) = (&graph.nodes()[by].row, &graph.nodes()[node].row);
    if used.resource_type != ATTACHMENT {
        return uses(graph, by, node);
    }
    let target = used.properties.get("TargetId").and_then(|target| target.as_str());
    target.is_some()
        && target == user.physical_id.as_deref()
        && used.properties.get("TargetType").is_none_or(|of| *of == *user.resource_type)
}

/// Whether `by` may use `node`. Between nested stacks there is often no edge, or an edge to every resource, so the properties decide.
fn uses(graph: &Graph, by: usize, node: usize) -> bool {
    let (user, used) = (&graph.nodes()[by], &graph.nodes()[node]);
    let has_edge = graph.needs(by).contains(&node) && !graph.is_only_depends_on(by, node);
    let edge_counts = || user.stack == used.stack || user.row.is_nested_stack() || holds_mask(&user.row.properties);
    has_edge && edge_counts() || by != node && is_named(user, used)
}

fn is_named(user: &Node, used: &Node) -> bool {
    // A dynamic reference can have the name of a secret instead of its ARN.
    let name = used.row.properties.get("Name").and_then(|name| name.as_str()).filter(|_| used.row.resource_type == SECRET);
    let references = name.into_iter().flat_map(|name| [":", "}}"].map(|end| format!("{{{{resolve:secretsmanager:{name}{end}")));
    let mut ids = used.row.physical_id.iter().cloned().chain(references);
    ids.any(|id| user.row.properties.values().any(|value| names(value, &id)))
}

fn type_of(graph: &Graph, node: usize) -> &str {
    &graph.nodes()[node].row.resource_type
}
