//! Containers, such as a hosted zone: the preflight check compares what is in them with what the run deletes.

use crate::cdkd::state::record_set_group::GROUP;
use crate::{Graph, Node};

/// How many of the things in the container can be the run's own, at most. `None` if `node` is no container, or if a custom
/// resource needs it: what the handler has put into the container, it may also remove.
pub(super) fn own_contents(graph: &Graph, node: usize) -> Option<usize> {
    let nodes = graph.nodes();
    let contains = ebb_types::find(&nodes[node].row.resource_type).contains;
    if contains.is_empty() || is_needed_by_custom_resource(graph, node) {
        return None;
    }
    // A namespace in a table bucket is a container itself. The check counts only the tables.
    let is_counted = |name: &str| contains.contains(&name) && ebb_types::find(name).contains.is_empty();
    let things = |other: &Node| if other.row.resource_type == GROUP { other.row.records_of_group().len() } else { 1 };
    Some(nodes.iter().filter(|other| is_counted(&other.row.resource_type)).map(things).sum())
}

pub(super) fn is_needed_by_custom_resource(graph: &Graph, node: usize) -> bool {
    let (mut seen, mut next) = (vec![false; graph.nodes().len()], vec![node]);
    while let Some(n) = next.pop() {
        if !std::mem::replace(&mut seen[n], true) {
            // The handler of a retained one is not called.
            if ebb_types::is_custom_resource(&graph.nodes()[n].row.resource_type) && !graph.nodes()[n].fate.is_retained() {
                return true;
            }
            next.extend(graph.needed_by(n));
        }
    }
    false
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::{Layout, Node, StateDoc};

    /// What counts as the run's own in a container with these other resources. Each has a type and the resource that it needs.
    fn within(container: &str, others: &[(&str, &str)]) -> Option<usize> {
        let resource = |resource_type: &str, needs: &[&str]| {
            let properties = json!({"ServiceToken": "arn:aws:lambda:us-east-1:123456789012:function:f"});
            json!({"resourceType": resource_type, "physicalId": "r", "properties": properties, "dependencies": needs})
        };
        let mut resources = json!({"Container": resource(container, &[])});
        for (n, (resource_type, needs)) in others.iter().enumerate() {
            resources[format!("R{n}")] = resource(resource_type, &[needs]);
        }
        let doc = StateDoc::parse(json!({"resources": resources}).to_string().as_bytes(), Layout::Regional).unwrap();
        let graph = Graph::build(Node::all([("S", &doc)])).unwrap();
        own_contents(&graph, graph.nodes().iter().position(|node| node.id == "S/Container").unwrap())
    }

    #[test]
    fn the_recorded_resources_count_unless_a_custom_resource_can_have_added_some() {
        let in_zone = |resource_type: &str, needs: &str| {
            within("AWS::Route53::HostedZone", &[("AWS::Route53::RecordSet", "Container"), (resource_type, needs)])
        };
        assert_eq!(in_zone("AWS::SQS::Queue", "Container"), Some(1));
        assert_eq!(in_zone("AWS::Route53::RecordSet", "Container"), Some(2));
        assert_eq!(in_zone("AWS::Route53::TrafficPolicyInstance", "Container"), Some(2));
        assert_eq!(in_zone("Custom::Records", "Gone"), Some(1));
        assert_eq!(in_zone("Custom::Records", "Container"), None);
        assert_eq!(in_zone("Custom::Records", "R0"), None);
    }

    #[test]
    fn containers_in_a_container_do_not_count() {
        let others = [("AWS::S3Tables::Namespace", "Container"), ("AWS::S3Tables::Table", "R0")];
        assert_eq!(within("AWS::S3Tables::TableBucket", &others), Some(1));
    }
}
