//! Adds the needs that no state has to record to the order of a teardown. A failed delete then blocks what its resource needs.
//!
//! For example, a table names its key as `alias/orders`. That is no `Ref`, so cdkd records no dependency. Without an order, Ebb
//! would delete the key at once, even if AWS then refused to delete the table.

use ebb_catalog::{is_kms_key, parts};

use super::{ATTACHMENT, Link, Links, handlers};
use crate::Graph;

/// Adds edges to the graph, so that data also needs its keys and passwords, and each custom resource what its handler works with.
pub fn graph_with_named_needs(mut graph: Graph, region: &str) -> Graph {
    let data_needs = needs_of_data(&graph, region);
    graph.add_needs_of_data(data_needs);
    let handler_needs = handlers::edges(&graph, region);
    graph.add_handler_needs(handler_needs);
    graph
}

/// Returns the edges from each data store to its keys, aliases and secrets. AWS deletes these while data still uses them, so only
/// the order protects them.
fn needs_of_data(graph: &Graph, region: &str) -> Vec<(usize, usize)> {
    let links = Links::from_graph(graph, region);
    let mut edges = Vec::new();
    for (data, node) in graph.nodes().iter().enumerate() {
        if !parts::is_store(&node.row.resource_type) || is_kms_key(&node.row.resource_type) {
            continue;
        }
        for link in [Link::Key, Link::Alias, Link::Password] {
            for needed in links.from(data, link) {
                // An attachment needs its database, and not the other way round.
                if needed != data && links.type_of(needed) != ATTACHMENT {
                    edges.push((data, needed));
                }
            }
        }
    }
    edges
}
