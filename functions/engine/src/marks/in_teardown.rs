//! Relates the marks of needs to the resources of a teardown: which of them an entry stands for, and in which order they are deleted.

use std::cell::OnceCell;

use ebb_model::Result;

use crate::same::{Known, Sameness};
use crate::stored::mark::{Holder, HolderKind};
use crate::{Graph, Node, RunRecord};

/// Says that `holder` needs the resource `id` (`stack/LogicalId`), according to the mark `path`.
#[derive(Clone, Debug)]
pub struct MarkedNeed {
    pub id: String,
    pub path: String,
    pub holder: Holder,
}

/// Finds the resources of a run that entries of marks stand for.
pub(crate) struct OwnHolders<'a> {
    nodes: &'a [Node],
    region: &'a str,
    known: OnceCell<Vec<Known<'a>>>,
}

impl<'a> OwnHolders<'a> {
    pub(crate) fn among(nodes: &'a [Node], region: &'a str) -> OwnHolders<'a> {
        OwnHolders { nodes, region, known: OnceCell::new() }
    }

    /// Returns the position of the resource with whose delete the need of `holder` would end, if the run has that resource.
    pub(crate) fn find(&self, holder: &Holder) -> Option<usize> {
        if !matches!(holder.kind, HolderKind::Resource | HolderKind::Dependent) {
            return None;
        }
        let known = self.known.get_or_init(|| self.nodes.iter().map(|node| Known::from_row(&node.row, self.region)).collect());
        known.iter().position(|known| holder.compare(known) == Sameness::Same)
    }
}

/// Returns the graph in which each resource also depends on what it needs by a mark, so that a failed delete blocks that, too.
pub fn graph_with_holders(mut graph: Graph, record: &RunRecord) -> Result<Graph> {
    for (holder, needed) in &record.traces.listed.holds {
        for marked in needed {
            let position = |id: &String| graph.nodes().iter().position(|node| node.id == *id);
            let Some((holder, marked)) = position(holder).zip(position(marked)) else { continue };
            let is_in_its_stack = graph.nodes()[holder].stack == graph.nodes()[marked].stack;
            if is_in_its_stack && !graph.needs(holder).contains(&marked) && !reaches(&graph, marked, holder) {
                let mut nodes = graph.nodes().to_vec();
                let logical_id = nodes[marked].row.logical_id.clone();
                nodes[holder].row.dependencies.push(logical_id);
                graph = Graph::build(nodes)?;
            }
        }
    }
    Ok(graph)
}

/// Says whether snapshots and backups can need this resource: a key or an option group. The table of what stays says the same for
/// [`Cause::Copy`](crate::needs::Cause::Copy).
pub(crate) fn is_needed_by_copies(Node { row, .. }: &Node) -> bool {
    ebb_catalog::is_kms_key(&row.resource_type) || row.resource_type == "AWS::RDS::OptionGroup"
}

/// Says whether the graph deletes `from` before `to`.
pub(crate) fn reaches(graph: &Graph, from: usize, to: usize) -> bool {
    crate::graph::reached(vec![from], |node| graph.needs(node).iter().copied()).contains(&to)
}
