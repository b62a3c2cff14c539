//! Adds to a finished graph what handlers work with. The rule for what stays finds these edges, and it needs the graph for that.

use petgraph::acyclic::Acyclic;
use petgraph::graph::{DiGraph, NodeIndex};

use super::{Edge, Graph};

impl Graph {
    /// Each edge leads from a custom resource to what it needs. Every other order wins over it, without a warning: what depends on a
    /// custom resource did not exist when its handler created it, either.
    pub(crate) fn add_handler_needs(&mut self, mut edges: Vec<Edge>) {
        edges.retain(|(custom, needed)| !self.needs[*custom].contains(needed));
        if edges.is_empty() {
            return;
        }
        let mut known: DiGraph<(), ()> = DiGraph::new();
        for _ in &self.nodes {
            known.add_node(());
        }
        for earlier in 0..self.nodes.len() {
            for later in self.later(earlier) {
                known.add_edge(NodeIndex::new(earlier), NodeIndex::new(later), ());
            }
        }
        // A graph that was built has no cycle.
        let Ok(mut order) = Acyclic::<DiGraph<(), ()>>::try_from(known) else { return };
        for (custom, needed) in self.sorted(edges) {
            if order.try_add_edge(NodeIndex::new(custom), NodeIndex::new(needed), ()).is_ok() {
                self.needs[custom].push(needed);
                self.needed_by[needed].push(custom);
                self.handler_needs.insert((custom, needed));
            }
        }
        self.in_order = order.nodes_iter().map(NodeIndex::index).collect();
    }

    /// Whether only [`Graph::add_handler_needs`] has added this edge. It is no sign that the handler removes anything from `later`.
    pub(crate) fn is_only_handler_need(&self, earlier: usize, later: usize) -> bool {
        self.handler_needs.contains(&(earlier, later))
    }
}
