//! Finds the retained resources about which the first wave asks AWS, because others stay only for as long as these exist.

use ebb_model::Code;

use crate::needs::Link;
use crate::retention::indexed_run::IndexedRun;
use crate::stored::record::Existence;
use crate::{ResourceRecord, Status};

/// Lets the first wave ask whether a retained resource still exists, if it uses a network that the run would delete, can lie in a
/// container that the run would delete, or [may have blockers](may_be_held). This changes only the run record, and writes no
/// mark.
pub(crate) fn mark(state: &mut IndexedRun<'_>) {
    let mut retained = Vec::from_iter(state.with_status(Status::Retained).map(|(node, _)| node));
    // Only the first wave of a run asks.
    if retained.is_empty() || state.record.step > 0 {
        return;
    }
    let type_of = |node: usize| state.graph.nodes()[node].row.resource_type.as_str();
    let waiting = state.with_status(Status::Waiting);
    let contents: Vec<&str> = waiting.flat_map(|(node, _)| ebb_catalog::find(type_of(node)).contains).copied().collect();
    let holds =
        |node: usize| state.links.from(node, Link::Network).into_iter().any(|held| state.status(held) == Some(Status::Waiting));
    retained.retain(|&node| holds(node) || contents.contains(&type_of(node)) || state.row(node).is_some_and(may_be_held));
    for node in retained {
        if let Some(row) = state.row_mut(node) {
            row.stay.existence = Some(Existence::NotAsked);
        }
    }
}

/// Says whether the request retains a resource of a type that can have blockers, which are things in AWS that prevent its delete.
/// A person may have retained it to get past these. They then stay with it, so Ebb asks for them to list them as leftovers.
pub(crate) fn may_be_held(row: &ResourceRecord) -> bool {
    row.has_reason(Code::RetainedByRequest) && ebb_catalog::find(&row.resource_type).has_blockers
}
