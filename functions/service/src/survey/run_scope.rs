//! What a run deletes: the resources in the states of its stack, or those in its list of leftovers. Both become
//! a graph, so the waves are the same for them.

use std::collections::BTreeMap;

use ebb_engine::leftovers::graph;
use ebb_engine::marks::graph_with_holders;
use ebb_engine::needs::graph_with_named_needs;
use ebb_engine::waves::disposition;
use ebb_engine::{Graph, Node, RunRecord};
use ebb_model::{Result, Scope, StateDoc};
use ebb_store::record::reconcile::Files;

/// The states of a run, by stack.
pub(crate) fn states(files: &Files) -> BTreeMap<&str, &StateDoc> {
    files.all().map(|file| (file.key.stack.as_str(), &file.doc)).collect()
}

/// Adds what data needs by a mark, and then what data and handlers name, which gives way to every other order.
pub(crate) fn with_all_needs(graph: Graph, record: &RunRecord) -> Result<Graph> {
    Ok(graph_with_named_needs(graph_with_holders(graph, record)?, &record.run.region))
}

/// The graph of the resources that the run has not deleted yet. `files` must match the record.
pub(crate) fn graph(record: &RunRecord, files: &Files) -> Result<Graph> {
    if record.run.scope() == Scope::Leftovers {
        return graph::graph(&record.traces.listed, &files.lives, &record.run);
    }
    let mut nodes = Node::all(states(files));
    disposition::restore(&mut nodes, record);
    with_all_needs(Graph::build(nodes)?, record)
}
