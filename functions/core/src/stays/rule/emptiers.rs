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
    let is_retained = |node: usize| record.resources.get(&graph.nodes()[node].id).is_some_and(|row| row.is_retained());
    emptiers_among(graph, &Links::of(graph, &record.run.region), is_retained)
}

/// The same for a caller that has the rows of the record by node.
pub(crate) fn emptiers_among<'a>(graph: &'a Graph, links: &Links<'_>, is_retained: impl Fn(usize) -> bool) -> Vec<Emptier<'a>> {
    let nodes = graph.nodes();
    let mut found = Vec::new();
    for (n, container) in nodes.iter().enumerate() {
        if is_retained(n) && ebb_types::find(&container.row.resource_type).guard == Some(Guard::Data) {
            let handlers = links.from(n, Link::MayEmpty).into_iter().map(|handler| &nodes[handler]);
            found.extend(handlers.filter(|handler| !leaves_objects(handler)).map(|handler| Emptier { handler, container }));
        }
    }
    found
}

/// CDK's `BucketDeployment` deletes its objects only with `retainOnDelete: false`.
/// https://github.com/aws/aws-cdk/commit/567d64d70f92adbba9ff9981184d88b46fb95652
fn leaves_objects(Node { row, .. }: &Node) -> bool {
    let retains = row.properties.get("RetainOnDelete").is_none_or(|value| *value == true || *value == "true");
    row.resource_type == "Custom::CDKBucketDeployment" && retains
}
