//! The order in which Ebb starts deletes: the longest remaining path first.

use std::collections::HashMap;
use std::time::Duration;

use ebb_catalog::network::LAMBDA_RELEASE_USUAL;
use ebb_catalog::{Times, Type};
use ebb_model::Instant;

use crate::{Graph, Node, ResourceRecord, RunRecord, Status};

/// A run is short if it typically takes fewer seconds than this.
pub(crate) const SHORT_RUN: f64 = 30.0;

/// For each node, the typical seconds from its start until the last resource that waits for it is deleted.
#[derive(Debug)]
pub struct CriticalPath {
    pub(crate) entries: Vec<&'static Type>,
    times: Vec<Times>,
    remaining_path: Vec<f64>,
    /// The place of each node in that order.
    position: Vec<usize>,
}

impl CriticalPath {
    pub fn from_graph(graph: &Graph) -> Self {
        Self::with(graph, known)
    }

    /// Computes the paths with the waits for network interfaces that the first record of a run has noted about the deletes.
    pub fn foreseen(graph: &Graph, record: &RunRecord) -> Self {
        let is_late = |row: &ResourceRecord| row.foreseen.leaves_interfaces && !row.status.is_settled() && row.guard().is_none();
        Self::with_late_interfaces(graph, |node| record.resources.get(&node.id).is_some_and(is_late))
    }

    /// Computes the paths with the time that Lambda needs to release the network interfaces of the functions that are `is_late`.
    pub fn with_late_interfaces(graph: &Graph, is_late: impl Fn(&Node) -> bool) -> Self {
        Self::with(graph, |node| {
            let (entry, times) = known(node);
            (entry, if is_late(node) { Times { p50: LAMBDA_RELEASE_USUAL, ..times } } else { times })
        })
    }

    /// Typical seconds until the end of a run. `graph` has what its states still record, and `elapsed` is as for [`Self::left`].
    pub fn left_of_run(graph: &Graph, record: &RunRecord, now: Instant, elapsed: impl Fn(usize) -> f64) -> f64 {
        let path = Self::foreseen(graph, record);
        // A deleted function is not in the graph any more, but its subnets and security groups still wait for its interfaces.
        let deleted = record.resources.values().filter(|row| row.foreseen.leaves_interfaces && row.status == Status::Deleted);
        let released_at = deleted
            .map(|row| row.delete.started_at + Duration::from_secs(u64::from(LAMBDA_RELEASE_USUAL)))
            .max()
            .unwrap_or(Instant::EPOCH);
        let until_release = (released_at - now).as_secs_f64();
        let is_open = |node: &Node| record.resources.get(&node.id).is_some_and(|row| !row.status.is_settled());
        let places = graph
            .nodes()
            .iter()
            .enumerate()
            .filter(|(_, node)| until_release > 0.0 && node.can_hold_interfaces() && is_open(node));
        places.map(|(place, _)| until_release + path.remaining_path[place]).fold(path.left(elapsed), f64::max)
    }

    /// Computes each node's remaining path and its place in the order, from the types and the times that `known` gives.
    fn with(graph: &Graph, known: impl Fn(&Node) -> (&'static Type, Times)) -> Self {
        let nodes = graph.nodes().len();
        let (entries, times): (Vec<_>, Vec<_>) = graph.nodes().iter().map(known).unzip();
        let mut remaining_path = vec![0.0; nodes];
        for &node in graph.in_order().iter().rev() {
            let behind = graph.later(node).map(|n| remaining_path[n]).fold(0.0, f64::max);
            remaining_path[node] = behind + f64::from(times[node].p50);
        }
        // Equal paths are sorted by id, so that a plan is always the same.
        let mut order = graph.by_id().to_vec();
        order.sort_by(|&a, &b| remaining_path[b].total_cmp(&remaining_path[a]));
        let mut position = vec![0; nodes];
        order.into_iter().enumerate().for_each(|(place, node)| position[node] = place);
        CriticalPath { entries, times, remaining_path, position }
    }

    /// Typical seconds of the whole graph: the longest path, with the waits for rate limits.
    pub fn longest(&self) -> f64 {
        self.left(|_| 0.0)
    }

    /// Returns the typical seconds that are left, with the waits for rate limits, for a graph in which some deletes are in
    /// progress. `elapsed` is the number of seconds that a node has taken so far.
    pub(crate) fn left(&self, elapsed: impl Fn(usize) -> f64) -> f64 {
        let mut nodes: Vec<usize> = (0..self.entries.len()).collect();
        self.sort(&mut nodes);
        let mut begun: HashMap<&str, usize> = HashMap::new();
        let paths = nodes.into_iter().map(|node| {
            let wait = self.entries[node].rate_limit.map_or(0.0, |limit| {
                let before = begun.entry(limit.key).or_default();
                *before += 1;
                ((*before - 1) / limit.deletes) as f64 * f64::from(limit.seconds)
            });
            wait + self.remaining_path[node] - elapsed(node).min(self.times[node].p50.into())
        });
        paths.fold(0.0, f64::max)
    }

    /// Longest remaining path first.
    pub(crate) fn sort(&self, nodes: &mut [usize]) {
        nodes.sort_unstable_by_key(|&node| self.position[node]);
    }

    /// The node with the longest remaining path.
    pub(crate) fn first(&self, nodes: impl Iterator<Item = usize>) -> Option<usize> {
        nodes.min_by_key(|&node| self.position[node])
    }

    /// The timeout of its type, which a request can change.
    pub(crate) fn timeout(&self, node: usize) -> Duration {
        Duration::from_secs(u64::from(self.times[node].timeout))
    }
}

/// Returns the catalog's entry for the node's type, and the typical times of its delete.
fn known(Node { row, fate, .. }: &Node) -> (&'static Type, Times) {
    let entry = ebb_catalog::find(&row.resource_type);
    // A retained resource takes no time, and a nested stack is deleted with its resources.
    let has_no_delete = fate.is_retained() || row.is_nested_stack();
    (entry, if has_no_delete { Times { p50: 0, p90: 0, ..entry.times } } else { entry.times_of(&row.properties) })
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::graph::testing;

    // AWS deletes one REST API every thirty seconds, so the third delete begins after a minute.
    #[test]
    fn a_rate_limit_makes_the_longest_path_longer() {
        let api = "AWS::ApiGateway::RestApi";
        let one = CriticalPath::from_graph(&testing::graph(json!([["A", api]]))).longest();
        let three = CriticalPath::from_graph(&testing::graph(json!([["A", api], ["B", api], ["C", api]]))).longest();
        assert!((three - one - 60.0).abs() < 1e-9, "{one} {three}");
    }

    #[test]
    fn a_delete_in_progress_needs_only_the_rest_of_its_time() {
        let path = CriticalPath::from_graph(&testing::graph(json!([["Nat", "AWS::EC2::NatGateway"]])));
        let typical = path.longest();
        assert!((path.left(|_| 10.0) - (typical - 10.0)).abs() < 1e-9);
        assert!(path.left(|_| 10.0 * typical).abs() < 1e-9, "it is late, not finished before it began");
    }
}
