//! Settings, such as a bucket policy or a DNS record: does the resource stay in which they are set?

use ebb_catalog::registry;
use ebb_model::cdkd::id_case::is_same_id;
use serde_json::Value;

use crate::{Graph, ResourceRecord, Status};

/// Whether the node is a setting of something that this run does not delete. Others may have changed the setting there.
pub(super) fn parent_stays(graph: &Graph, rows: &[Option<&ResourceRecord>], node: usize) -> bool {
    let row = &graph.nodes()[node].row;
    let Some(setting) = registry::setting(&row.resource_type) else { return false };
    let values = setting.of.iter().filter_map(|property| row.properties.get(*property));
    let parents: Vec<&Value> =
        values.flat_map(|value| value.as_array().map_or(std::slice::from_ref(value), Vec::as_slice)).collect();
    let is_deleted = |parent: &&Value| {
        let is_parent = |&&other: &&usize| {
            let other = &graph.nodes()[other].row;
            other
                .physical_id
                .as_deref()
                .zip(parent.as_str())
                .is_some_and(|(id, named)| is_same_id(&other.resource_type, id, named))
        };
        graph.needs(node).iter().find(is_parent).is_some_and(|&other| rows[other].is_some_and(ends))
    };
    parents.is_empty() || !parents.iter().all(is_deleted)
}

/// Whether the run deletes the resource, as far as is known.
pub(super) fn ends(row: &ResourceRecord) -> bool {
    let is_left = matches!(row.status, Status::Retained | Status::Blocked | Status::Skipped | Status::Failed);
    !is_left && row.stay.shared.is_none()
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeMap;

    use ebb_model::{Layout, StateDoc};
    use serde_json::json;

    use super::*;
    use crate::Node;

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
