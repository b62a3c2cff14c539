//! Finds the retained resources about which the first wave asks AWS, because others stay only for as long as these exist.

use std::collections::BTreeMap;

use ebb_model::Code;

use crate::needs::{Link, Links};
use crate::stored::record::Existence;
use crate::{Graph, ResourceRecord, Status};

/// Lets the first wave ask whether a retained resource still exists, if it uses a network that the run would delete, can lie in a
/// container that the run would delete, or [may have blockers](may_be_held). This changes only the run record, and writes no
/// mark.
pub(crate) fn mark(graph: &Graph, links: &Links<'_>, resources: &mut BTreeMap<String, ResourceRecord>) {
    let nodes = graph.nodes();
    let has_status = |node: usize, status| resources.get(&nodes[node].id).is_some_and(|row| row.status == status);
    let retained: Vec<usize> = (0..nodes.len()).filter(|&node| has_status(node, Status::Retained)).collect();
    if retained.is_empty() {
        return;
    }
    let waiting = (0..nodes.len()).filter(|&node| has_status(node, Status::Waiting));
    let contents: Vec<&str> =
        waiting.flat_map(|node| ebb_catalog::find(&nodes[node].row.resource_type).contains).copied().collect();
    let holds = |node: usize| links.from(node, Link::Network).into_iter().any(|held| has_status(held, Status::Waiting));
    let is_content = |node: usize| contents.contains(&nodes[node].row.resource_type.as_str());
    let is_held = |node: usize| resources.get(&nodes[node].id).is_some_and(may_be_held);
    let marked: Vec<usize> = retained.into_iter().filter(|&node| holds(node) || is_content(node) || is_held(node)).collect();
    for node in marked {
        if let Some(row) = resources.get_mut(&nodes[node].id) {
            row.stay.existence = Some(Existence::NotAsked);
        }
    }
}

/// Says whether the request retains a resource of a type that can have blockers, which are things in AWS that prevent its delete.
/// A person may have retained it to get past these. They then stay with it, so Ebb asks for them to list them as leftovers.
pub(crate) fn may_be_held(row: &ResourceRecord) -> bool {
    row.has_reason(Code::RetainedByRequest) && ebb_catalog::find(&row.resource_type).has_blockers
}
