//! Finds the custom resources that a run deletes although their handlers could empty a retained bucket or repository. Only
//! `retainResources` prevents the call of such a handler, so the plan has to show it.

use ebb_types::Guard;

use super::{Link, Links};
use crate::{Graph, Node, RunRecord};

pub(crate) struct Emptier<'a> {
    pub(crate) handler: &'a Node,
    pub(crate) container: &'a Node,
}

pub(crate) fn emptiers<'a>(record: &RunRecord, graph: &'a Graph) -> Vec<Emptier<'a>> {
    let (nodes, links) = (graph.nodes(), Links::of(graph, &record.run.region));
    let is_retained_container = |&node: &usize| {
        ebb_types::find(&nodes[node].row.resource_type).guard == Some(Guard::Data)
            && record.resources.get(&nodes[node].id).is_some_and(|row| row.is_retained())
    };
    let of = |container: usize| {
        let handlers = links.from(container, Link::MayEmpty).into_iter().map(move |handler| &nodes[handler]);
        let handlers = handlers.filter(|handler| !leaves_objects(handler));
        handlers.map(move |handler| Emptier { handler, container: &nodes[container] })
    };
    (0..nodes.len()).filter(is_retained_container).flat_map(of).collect()
}

/// CDK's `BucketDeployment` deletes its objects only with `retainOnDelete: false`.
/// https://github.com/aws/aws-cdk/commit/567d64d70f92adbba9ff9981184d88b46fb95652
fn leaves_objects(Node { row, .. }: &Node) -> bool {
    let retains = row.properties.get("RetainOnDelete").is_none_or(|value| *value == true || *value == "true");
    row.resource_type == "Custom::CDKBucketDeployment" && retains
}
