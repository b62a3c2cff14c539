//! Adds to a finished graph what data and handlers need. The rule for what stays finds these edges, and it needs the graph for that.

use petgraph::acyclic::Acyclic;
use petgraph::graph::{DiGraph, NodeIndex};

use super::{Edge, Graph};

impl Graph {
    /// Adds edges from data to its key or its password, except those that would close a cycle. These count as rules, so a failed
    /// delete blocks what its resource needs, even if the state has only a `DependsOn` for that.
    pub(crate) fn add_needs_of_data(&mut self, edges: Vec<Edge>) {
        self.rules.extend(&edges);
        self.rules.sort_unstable();
        self.rules.dedup();
        self.add_late(edges);
    }

    /// Adds edges from custom resources to what they need. Every other order wins over such an edge, without a warning: what
    /// depends on a custom resource did not exist when its handler created it, either.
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
