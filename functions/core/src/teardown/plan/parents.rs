//! Settings, such as a bucket policy or a DNS record: does the resource stay in which they are set?

use ebb_types::registry;
use serde_json::Value;

use super::kept_with::ATTACHMENT;
use super::shared::names;
use crate::{Graph, ResourceRecord, Status};

/// Whether the node is a setting of something that this run does not delete. Others may have changed the setting there.
pub(super) fn parent_stays(graph: &Graph, rows: &[Option<&ResourceRecord>], node: usize) -> bool {
    let row = &graph.nodes()[node].row;
    let Some(setting) = registry::setting(&row.resource_type) else { return false };
    let values = setting.of.iter().filter_map(|property| row.properties.get(*property));
    let parents: Vec<&Value> =
        values.flat_map(|value| value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)).collect();
    let is_deleted = |parent: &&Value| {
        let is_parent = |&&other: &&usize| graph.nodes()[other].row.physical_id.as_deref() == parent.as_str();
        graph.needs(node).iter().find(is_parent).is_some_and(|&other| rows[other].is_some_and(ends))
    };
    parents.is_empty() || !parents.iter().all(is_deleted)
}

/// Whether `node` is a setting of `parent`, or a custom resource whose handler may change or empty it. What is only in a container,
/// such as a DNS record, does not configure it.
pub(super) fn belongs_to(graph: &Graph, node: usize, parent: usize) -> bool {
    let (row, of) = (&graph.nodes()[node].row, &graph.nodes()[parent].row);
    let Some(id) = of.physical_id.as_deref().filter(|_| node != parent) else { return false };
    let is_named_in = |property: &str| row.properties.get(property).is_some_and(|value| names(value, id));
    if let Some(target) = ebb_types::helpers::target(&row.resource_type) {
        return target.resource_type == of.resource_type && row.properties.get(target.property).is_some_and(|name| name == id);
    }
    let has_edge = graph.needs(node).contains(&parent);
    let is_elsewhere = graph.nodes()[node].stack != graph.nodes()[parent].stack;
    if ebb_types::is_custom_resource(&row.resource_type) {
        // A handler can also know it from its environment, which CDK's own handlers do not.
        let may_know = || !is_elsewhere && !ebb_types::is_cdk_helper(&row.resource_type) && depends_on(graph, node, parent);
        return (has_edge || is_elsewhere) && row.properties.keys().any(|property| is_named_in(property)) || may_know();
    }
    let properties = match registry::setting(&row.resource_type) {
        _ if row.resource_type == ATTACHMENT => vec!["TargetId"],
        Some(setting) if !ebb_types::find(&of.resource_type).contains.contains(&row.resource_type.as_str()) => setting.of,
        _ => return false,
    };
    (has_edge || is_elsewhere) && properties.into_iter().any(is_named_in)
}

/// Whether `node` needs `other`, also through further resources.
fn depends_on(graph: &Graph, node: usize, other: usize) -> bool {
    let (mut seen, mut next) = (vec![false; graph.nodes().len()], vec![node]);
    while let Some(n) = next.pop() {
        if !std::mem::replace(&mut seen[n], true) {
            next.extend(graph.needs(n));
        }
    }
    seen[other]
}

/// Whether the run deletes the resource, as far as is known.
pub(super) fn ends(row: &ResourceRecord) -> bool {
    let is_left = matches!(row.status, Status::Retained | Status::Blocked | Status::Skipped | Status::Failed);
    !is_left && row.shared.is_none()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use serde_json::json;

    use super::*;
    use crate::{Layout, Node, StateDoc};

    /// Whether the bucket stays in which a policy is set, if the bucket has this status.
    fn stays(bucket: &str, status: Status) -> bool {
        let state = json!({"resources": {
            "Bucket": {"resourceType": "AWS::S3::Bucket", "physicalId": "photos", "properties": {}},
            "Policy": {"resourceType": "AWS::S3::BucketPolicy", "physicalId": bucket, "properties": {"Bucket": bucket}, "dependencies": ["Bucket"]},
        }});
        let doc = StateDoc::parse(state.to_string().as_bytes(), Layout::Regional).unwrap();
        let graph = Graph::build(Node::all([("S", &doc)])).unwrap();
        let row = |status| ResourceRecord { status, ..ResourceRecord::default() };
        let records = BTreeMap::from([("S/Bucket".to_owned(), row(status)), ("S/Policy".to_owned(), row(Status::InFlight))]);
        let policy = graph.nodes().iter().position(|node| node.id == "S/Policy").unwrap();
        parent_stays(&graph, &graph.by_node(&records), policy)
    }

    #[test]
    fn a_policy_is_compared_only_if_its_bucket_stays() {
        assert!(!stays("photos", Status::Waiting));
        assert!(stays("photos", Status::Retained));
        assert!(stays("photos", Status::Blocked));
        assert!(stays("of-another-stack", Status::Waiting));
    }
}
