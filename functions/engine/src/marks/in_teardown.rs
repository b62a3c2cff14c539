//! Applies the marks of needs to a teardown: the marked resource stays, unless the run deletes what needs it and leaves no
//! snapshot or backups.

use std::cell::OnceCell;
use std::collections::{BTreeMap, BTreeSet};

use ebb_model::Result;

use crate::needs::{Cause, Ending, HowItStays, Links, Survivor, walk, why_copy_stays};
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

/// Retains the resources that the `needs` name, in the run's first record. If the run deletes the holder, it notes instead that
/// the resource waits for that delete. Returns the retained resources whose marks may end if Ebb asks AWS.
pub(crate) fn retain_for_marks(record: &mut RunRecord, graph: &Graph, needs: &[MarkedNeed]) -> Vec<String> {
    let (nodes, run) = (graph.nodes(), &record.run);
    let own = OwnHolders::among(nodes, &run.region);
    let mut staying: BTreeMap<usize, Vec<&MarkedNeed>> = BTreeMap::new();
    for need in needs {
        let Some(marked) = nodes.iter().position(|node| node.id == need.id) else { continue };
        let goes_first = |&holder: &usize| {
            let leaves_copy = is_needed_by_copies(&nodes[marked]) && why_copy_stays(run, &nodes[holder]).is_some();
            let has_order =
                nodes[holder].stack == nodes[marked].stack || reaches(graph, holder, marked) || reaches(graph, marked, holder);
            !stays(record, &nodes[holder].id) && !leaves_copy && has_order
        };
        match own.find(&need.holder).filter(goes_first) {
            Some(holder) => _ = record.traces.listed.holds.entry(nodes[holder].id.clone()).or_default().insert(need.id.clone()),
            None => staying.entry(marked).or_default().push(need),
        }
    }
    let mut askable = Vec::new();
    for (marked, needs) in staying {
        let MarkedNeed { id, path, holder } = needs[0];
        let all: BTreeSet<&str> = needs.iter().map(|need| need.holder.id.as_str()).collect();
        let more = if all.len() > 1 { format!(", and {} more need it", all.len() - 1) } else { String::new() };
        let why = holder.reason(path, &record.run) + &more;
        retain(record, graph, marked, &why);
        if nodes[marked].fate.is_deleted() && needs.iter().any(|need| need.holder.may_end_in(&record.run)) {
            askable.push(id.clone());
        }
    }
    askable
}

/// Retains what a resource needs by a mark, if that resource stays after all, for example for a neighbour.
pub(crate) fn retain_for_holders(record: &mut RunRecord, graph: &Graph) {
    for (holder, needed) in record.traces.listed.holds.clone() {
        if stays(record, &holder) {
            for marked in (0..graph.nodes().len()).filter(|&node| needed.contains(&graph.nodes()[node].id)) {
                retain(record, graph, marked, &format!("is used by {holder}, which is retained"));
            }
        }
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

/// Says whether the run retains the resource `id`, or shares it with another stack.
fn stays(record: &RunRecord, id: &str) -> bool {
    record.resources.get(id).is_some_and(|row| row.is_retained() || row.stay.shared.is_some())
}

/// Says whether snapshots and backups can need this resource: a key or an option group. The table of what stays says the same for
/// [`Cause::Copy`].
pub(super) fn is_needed_by_copies(Node { row, .. }: &Node) -> bool {
    ebb_catalog::is_kms_key(&row.resource_type) || row.resource_type == "AWS::RDS::OptionGroup"
}

/// Retains a resource, and what stays with it.
pub(crate) fn retain(record: &mut RunRecord, graph: &Graph, node: usize, why: &str) {
    let (nodes, links) = (graph.nodes(), Links::from_graph(graph, &record.run.region));
    let can_stay = |node: usize| record.resources.get(&nodes[node].id).is_some_and(|row| row.is_open() || row.is_retained());
    if !record.resources.get(&nodes[node].id).is_some_and(|row| row.is_open()) {
        return;
    }
    let with_it = walk(&links, &[Survivor { node, cause: Cause::Policy }], HowItStays::Retained, can_stay);
    Ending::FOR_DATA.give(record, &nodes[node].id, why);
    for stay in with_it {
        let why = format!("stays with {}, which is retained", nodes[stay.with].id);
        Ending::FOR_DATA.give(record, &nodes[stay.node].id, &why);
    }
}

/// Says whether the graph deletes `from` before `to`.
pub(crate) fn reaches(graph: &Graph, from: usize, to: usize) -> bool {
    crate::graph::reached(vec![from], |node| graph.needs(node).iter().copied()).contains(&to)
}
