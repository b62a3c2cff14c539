//! Adds to a finished graph what data and handlers need. The rule for what stays finds these edges, and it needs the graph for that.

use petgraph::acyclic::Acyclic;
use petgraph::graph::{DiGraph, NodeIndex};

use super::{Edge, Graph};

impl Graph {
    /// Each edge leads from data to its key or its password. These count as rules, so a failed delete blocks what its resource
    /// needs, even if the state has only a `DependsOn` for that.
    pub(crate) fn add_needs_of_data(&mut self, edges: Vec<Edge>) {
        self.rules.extend(&edges);
        self.rules.sort_unstable();
        self.rules.dedup();
        self.add_late(edges);
    }

    /// Each edge leads from a custom resource to what it needs. Every other order wins over it, without a warning: what depends on a
    /// custom resource did not exist when its handler created it, either.
    pub(crate) fn add_handler_needs(&mut self, edges: Vec<Edge>) {
        let added = self.add_late(edges);
        self.handler_needs.extend(added);
    }

    /// Adds the edges that are new and close no cycle, and returns them.
    fn add_late(&mut self, mut edges: Vec<Edge>) -> Vec<Edge> {
        let mut added = Vec::new();
        edges.retain(|(user, needed)| !self.needs[*user].contains(needed));
        if edges.is_empty() {
            return added;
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
        let Ok(mut order) = Acyclic::<DiGraph<(), ()>>::try_from(known) else { return added };
        for (user, needed) in self.sorted(edges) {
            if order.try_add_edge(NodeIndex::new(user), NodeIndex::new(needed), ()).is_ok() {
                self.needs[user].push(needed);
                self.needed_by[needed].push(user);
                added.push((user, needed));
            }
        }
        self.in_order = order.nodes_iter().map(NodeIndex::index).collect();
        added
    }

    /// Whether only [`Graph::add_handler_needs`] has added this edge. It is no sign that the handler removes anything from `later`.
    pub(crate) fn is_only_handler_need(&self, earlier: usize, later: usize) -> bool {
        self.handler_needs.contains(&(earlier, later))
    }
}
