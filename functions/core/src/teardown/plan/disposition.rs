//! Decides the fate of each resource before the first plan, with what the other resources and earlier teardowns say.

use std::collections::BTreeMap;

use serde_json::Value;

use super::shared::names;
use crate::graph::fate::{Fate, Retention, spared_by_type};
use crate::graph::may_name;
use crate::{Code, Node, Row, Run, RunRecord, Status};

/// The resources (`stack/LogicalId`) that earlier teardowns have retained for good, each with the reason.
pub type Marks = BTreeMap<String, String>;

/// Gives each node its fate, before the first plan. `marks` has to cover the nodes that [`released`] returns.
pub fn decide(nodes: &mut [Node], run: &Run, marks: &Marks) {
    for node in nodes.iter_mut() {
        node.fate = Fate::of(run, &node.stack, &node.row);
    }
    let mut released = released(nodes, run);
    released.retain(|&n| {
        let marked = || marks.get(&nodes[n].id).cloned().map(Retention::Spared);
        let Some(spared) = spared_by_type(&nodes[n].row).or_else(marked) else { return true };
        nodes[n].fate = Fate::Retain(spared);
        false
    });
    spare_what_is_needed(nodes, released);
    retain_emptiers(nodes);
}

/// Gives each node the fate that [`decide`] gave it at the beginning of the run.
pub fn restore(nodes: &mut [Node], record: &RunRecord) {
    for node in nodes {
        let retained = record.resources.get(&node.id).filter(|row| row.status == Status::Retained);
        node.fate = match retained.and_then(|row| row.reason.as_ref()?.code()) {
            Some(Code::Retained) => Fate::Retain(Retention::Policy),
            Some(Code::RetainedByRequest) => Fate::Retain(Retention::Request),
            _ => Fate::of(&record.run, &node.stack, &node.row),
        };
    }
}

/// The nodes that only `deleteRetained` lets a run delete: their policy retains them, or that of a stack around them does.
pub fn released(nodes: &[Node], run: &Run) -> Vec<usize> {
    if !run.options.delete_retained {
        return Vec::new();
    }
    let by_policy = |node: &Node| Fate::recorded(&node.row).is_retained();
    let retained_stacks: Vec<&Node> = nodes.iter().filter(|node| node.row.is_nested_stack() && by_policy(node)).collect();
    let is_released = |node: &Node| {
        (by_policy(node) || retained_stacks.iter().any(|stack| stack.encloses(&node.stack)))
            && Fate::of(run, &node.stack, &node.row).is_deleted()
    };
    (0..nodes.len()).filter(|&n| is_released(&nodes[n])).collect()
}

/// Retains those of the `released` nodes that a retained resource needs, such as the role of `AWS::ApiGateway::Account`.
fn spare_what_is_needed(nodes: &mut [Node], mut released: Vec<usize>) {
    // The resources of a nested stack decide for themselves.
    released.retain(|&n| !nodes[n].row.is_nested_stack());
    let mut holders: Vec<usize> = (0..nodes.len()).filter(|&n| nodes[n].holds()).collect();
    while let Some(holder) = holders.pop() {
        released.retain(|&n| {
            let (by, node) = (&nodes[holder], &nodes[n]);
            // A role does not work without its policies.
            let is_needed = uses(by, node) || ebb_types::part_of(&node.row.resource_type).is_some() && uses(node, by);
            if is_needed {
                nodes[n].fate = Fate::Retain(Retention::Spared(format!("{} stays and needs it", by.id)));
                holders.push(n);
            }
            !is_needed
        });
    }
}

/// Whether the properties of `by` name the other resource, or may do so.
fn uses(by: &Node, other: &Node) -> bool {
    let arn = other.row.attributes.get("Arn").and_then(Value::as_str);
    let mut ids = other.row.physical_id.as_deref().into_iter().chain(arn);
    let depends = by.stack == other.stack && by.row.dependencies.contains(&other.row.logical_id);
    depends && may_name(&by.row.properties, &other.row) || ids.any(|id| by.row.properties.values().any(|value| names(value, id)))
}

/// A request that retains a bucket, a table or a database wants its contents, too.
fn retain_emptiers(nodes: &mut [Node]) {
    let is_container = |row: &Row| ebb_types::has_contents(&row.resource_type);
    let is_retained = |&n: &usize| nodes[n].fate.is_retained_by_request() && is_container(&nodes[n].row);
    let retained: Vec<usize> = (0..nodes.len()).filter(is_retained).collect();
    for n in 0..nodes.len() {
        let is_emptied = |of: &&Node| nodes[n].fate.is_deleted() && may_empty(&nodes[n].row, &of.row);
        if let Some(emptied) = retained.iter().map(|&of| &nodes[of]).find(is_emptied) {
            nodes[n].fate = Fate::Retain(Retention::Emptier(emptied.id.clone()));
        }
    }
}

/// Ebb knows what CDK's handlers do. Any other handler may empty a container that its properties name.
fn may_empty(row: &Row, container: &Row) -> bool {
    let Some(id) = container.physical_id.as_deref() else { return false };
    match ebb_types::helpers::target(&row.resource_type) {
        _ if row.resource_type == "Custom::S3BucketNotifications" => false,
        Some(target) => row.properties.get(target.property).is_some_and(|name| name == id),
        None => ebb_types::is_custom_resource(&row.resource_type) && row.properties.values().any(|value| names(value, id)),
    }
}
