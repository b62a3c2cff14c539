//! What stays with a resource that a guard keeps: everything that configures it or could empty it, and what configures these in turn.
//! A user pool is of no use without its clients, and a password must not lose its policy.

use std::collections::BTreeMap;

use ebb_types::Guard;
use ebb_types::holds::FREE_TEXT;
use serde_json::Value;

use super::parents::belongs_to;
use super::shared::names;
use crate::base::json;
use crate::{Graph, Row, is_custom_resource};

/// Types that configure a resource of another service, and the property that names it.
const FROM_OUTSIDE: [(&str, &str); 4] = [
    ("AWS::ApplicationAutoScaling::ScalableTarget", "ResourceId"),
    ("AWS::Backup::BackupSelection", "BackupSelection"),
    ("AWS::Shield::Protection", "ResourceArn"),
    ("AWS::WAFv2::WebACLAssociation", "ResourceArn"),
];

/// The parts of the `guarded` nodes, each with the guarded node that it stays with.
pub(super) fn of_guarded(graph: &Graph, guarded: &[usize]) -> BTreeMap<usize, usize> {
    if guarded.is_empty() {
        return BTreeMap::new();
    }
    let row = |node: usize| &graph.nodes()[node].row;
    let (mut parts, mut is_seen) = (BTreeMap::new(), vec![false; graph.nodes().len()]);
    guarded.iter().for_each(|&node| is_seen[node] = true);
    for &root in guarded {
        let mut wholes = vec![root];
        while let Some(whole) = wholes.pop() {
            for (node, is_seen) in is_seen.iter_mut().enumerate() {
                // A handler that only depends on a part, or on a key, has nothing to do with the guarded resource.
                let is_custom = || is_custom_resource(&row(node).resource_type);
                if *is_seen || whole != root && is_custom() {
                    continue;
                }
                if belongs_to(graph, node, whole) || configures(graph, node, whole) {
                    *is_seen = true;
                    parts.insert(node, root);
                    wholes.extend((!is_custom()).then_some(node));
                }
            }
            // Keys and secrets stay because the whole needs them.
            for &used in graph.needs(whole).iter().filter(|&&used| !graph.is_only_depends_on(whole, used)) {
                if ebb_types::find(&row(used).resource_type).needed_while_used && !std::mem::replace(&mut is_seen[used], true) {
                    wholes.push(used);
                }
            }
        }
    }
    parts
}

/// Whether `node` names `whole` and is of the same service. What has data of its own or is only in a container does not count.
fn configures(graph: &Graph, node: usize, whole: usize) -> bool {
    let (part, of) = (&graph.nodes()[node], &graph.nodes()[whole]);
    let (kind, properties) = (part.row.resource_type.as_str(), &part.row.properties);
    let from_outside = FROM_OUTSIDE.iter().find(|(name, _)| *name == kind).map(|&(_, property)| property);
    if from_outside.is_none()
        && (service(&part.row) != service(&of.row) || is_custom_resource(kind) || part.row.is_nested_stack())
    {
        return false;
    }
    let known = ebb_types::find(&of.row.resource_type);
    // A container that is kept for what others have in it does not need the stack's own things.
    let is_separate = known.guard == Some(Guard::Contents) || known.contains.contains(&kind) || ebb_types::can_hold_data(kind);
    let is_linked = part.stack != of.stack || graph.needs(node).contains(&whole);
    let Some(id) = of.row.physical_id.as_deref().filter(|_| is_linked && !is_separate) else { return false };
    let is_address = |name: &str| from_outside.map_or(!FREE_TEXT.contains(&name), |property| property == name);
    properties.iter().any(|(name, value)| is_address(name) && has_id(value, id))
}

fn service(row: &Row) -> Option<&str> {
    row.resource_type.rsplit_once("::").map(|(service, _)| service)
}

/// A short name can be a part of an ARN, or of an id such as `table/orders`.
pub(super) fn has_id(value: &Value, id: &str) -> bool {
    names(value, id) || json::texts(value).into_iter().any(|text| text.split([':', '/']).skip(1).any(|part| part == id))
}
