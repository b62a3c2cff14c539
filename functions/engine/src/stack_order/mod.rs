//! The order of stacks: consumers are torn down before their producers. If `Api` imports the VPC of `Network`, the edge is `(Api,
//! Network)`, and `Api` is torn down first.
//!
//! If two stacks record the same resource, a dry run and the sweep that is bound to it put one after the other, and the later one
//! deletes the resource. A sweep without a plan needs no such order, except for a shared folder.

pub mod advice;
pub(crate) mod cycles;
pub mod group;
pub mod locks;
pub mod named;
pub mod other_stacks;
pub(crate) mod together;

use std::collections::{BTreeMap, BTreeSet};

use petgraph::algo::{has_path_connecting, kosaraju_scc};
use petgraph::graphmap::DiGraphMap;
use petgraph::unionfind::UnionFind;

/// `(consumer, producer)`: the consumer is torn down first.
pub type Edge = (usize, usize);

/// The cycles: sets of two or more nodes that all reach each other. Sorted by their first nodes.
pub(crate) fn cycles(edges: &[Edge]) -> Vec<Vec<usize>> {
    let graph = DiGraphMap::<usize, ()>::from_edges(edges);
    let mut cycles: Vec<Vec<usize>> = kosaraju_scc(&graph).into_iter().filter(|nodes| nodes.len() > 1).collect();
    cycles.iter_mut().for_each(|cycle| cycle.sort_unstable());
    cycles.sort_unstable();
    cycles
}

/// Which nodes lead to which, directly or through others.
pub struct Reach(DiGraphMap<usize, ()>);

impl Reach {
    pub fn from_edges(edges: &[Edge]) -> Reach {
        Reach(DiGraphMap::from_edges(edges))
    }

    /// Says whether a path of edges leads from `from` to `to`. A node without any edge does not even lead to itself.
    pub fn leads(&self, from: usize, to: usize) -> bool {
        self.0.contains_node(from) && has_path_connecting(&self.0, from, to, None)
    }
}

/// The further edges that let one stack of each of these `sets` come after the others, so that its plan can say that it deletes
/// what they share. That is the last one of its set, unless the `edges` say otherwise. They make no new cycle.
pub fn edges_for_sharers(edges: &[Edge], sets: &[Vec<usize>]) -> BTreeSet<Edge> {
    let (mut reach, mut added) = (Reach::from_edges(edges), BTreeSet::new());
    for set in sets {
        let is_before = |one: usize, other: usize| reach.leads(one, other) && !reach.leads(other, one);
        let Some(&last) = set.iter().rfind(|&&one| !set.iter().any(|&other| is_before(one, other))) else { continue };
        for &other in set {
            if other != last && !reach.leads(last, other) {
                reach.0.add_edge(other, last, ());
                added.insert((other, last));
            }
        }
    }
    added
}

/// The nodes in an order that fits every edge. If several nodes can come next, the one with the smallest key does. Nodes of a
/// cycle are left out, so callers must break cycles first.
pub(crate) fn sorted<K: Ord>(nodes: &[usize], edges: &[Edge], key: impl Fn(usize) -> K) -> Vec<usize> {
    let mut before: BTreeMap<usize, usize> = nodes.iter().map(|n| (*n, 0)).collect();
    let graph = DiGraphMap::<usize, ()>::from_edges(edges);
    before.iter_mut().for_each(|(node, count)| *count = graph.neighbors_directed(*node, petgraph::Incoming).count());
    let mut ready: BTreeSet<(K, usize)> = before.iter().filter(|(_, count)| **count == 0).map(|(n, _)| (key(*n), *n)).collect();
    let mut sorted = Vec::with_capacity(nodes.len());
    while let Some((_, node)) = ready.pop_first() {
        sorted.push(node);
        for next in graph.neighbors(node) {
            let Some(count) = before.get_mut(&next) else { continue };
            *count -= 1;
            ready.extend((*count == 0).then(|| (key(next), next)));
        }
    }
    sorted
}

/// The number of each node's group. Edges in any direction connect a group. `after` lists earlier nodes only.
pub fn groups(after: &[Vec<usize>]) -> Vec<usize> {
    let mut sets = UnionFind::new(after.len());
    for (node, consumers) in after.iter().enumerate() {
        for &consumer in consumers {
            sets.union(node, consumer);
        }
    }
    let mut numbers = BTreeMap::new();
    let number = |set| {
        let next = numbers.len();
        *numbers.entry(set).or_insert(next)
    };
    sets.into_labeling().into_iter().map(number).collect()
}

/// 0 for a node that comes after no other, otherwise one more than the highest level before it. `after` lists earlier nodes only.
pub(crate) fn levels(after: &[Vec<usize>]) -> Vec<usize> {
    let mut levels: Vec<usize> = Vec::with_capacity(after.len());
    for consumers in after {
        levels.push(consumers.iter().map(|consumer| levels[*consumer] + 1).max().unwrap_or(0));
    }
    levels
}

/// Returns when the last teardown ends, if each stack takes its `seconds` and starts as soon as its `edges` allow.
pub fn longest_chain(seconds: &[u64], edges: &[Edge]) -> u64 {
    let graph = DiGraphMap::<usize, ()>::from_edges(edges);
    let mut ends = seconds.to_vec();
    for node in sorted(&Vec::from_iter(0..seconds.len()), edges, |node| node) {
        ends[node] += graph.neighbors_directed(node, petgraph::Incoming).map(|before| ends[before]).max().unwrap_or(0);
    }
    ends.into_iter().max().unwrap_or(0)
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn each_cycle_is_found_once_and_a_chain_is_none() {
        assert_eq!(cycles(&[(0, 1), (1, 2)]), Vec::<Vec<usize>>::new());
        assert_eq!(cycles(&[(0, 1), (1, 0), (1, 2), (3, 4), (4, 5), (5, 3)]), [vec![0, 1], vec![3, 4, 5]]);
        // Longer than any call stack.
        let long: Vec<Edge> = (0..200_000).map(|n| (n, (n + 1) % 200_000)).collect();
        assert_eq!(cycles(&long)[0].len(), 200_000);
    }

    #[test]
    fn consumers_come_first_and_then_the_smallest_key() {
        assert_eq!(sorted(&[0, 1, 2, 3], &[(3, 0), (2, 1)], |n| n), [2, 1, 3, 0]);
        assert_eq!(sorted(&[1, 3], &[(3, 0), (2, 1)], |n| n).len(), 1, "an edge from outside counts");
    }

    /// A stack that shares a resource can follow one with a higher number.
    #[test]
    fn the_longest_chain_follows_edges_in_both_directions_of_the_numbers() {
        assert_eq!(longest_chain(&[1, 20, 300, 4], &[]), 300);
        assert_eq!(longest_chain(&[1, 20, 300, 4], &[(1, 2), (2, 0), (3, 0)]), 321);
    }

    #[test]
    fn connected_nodes_are_a_group_and_levels_count_what_comes_before() {
        let after = [vec![], vec![], vec![0, 1], vec![], vec![2], vec![3]];
        assert_eq!(groups(&after), [0, 0, 0, 1, 0, 1]);
        assert_eq!(levels(&after), [0, 0, 1, 0, 2, 1]);
    }

    #[test]
    fn the_last_sharer_follows_the_others_unless_it_has_to_come_first() {
        assert_eq!(edges_for_sharers(&[], &[vec![0, 1, 2]]), [(0, 2), (1, 2)].into());
        assert_eq!(edges_for_sharers(&[(1, 2), (2, 0)], &[vec![0, 1]]), [(1, 0)].into());
        // 0 and 2 start together, so 1 cannot come between them.
        assert_eq!(edges_for_sharers(&[(0, 2), (2, 0)], &[vec![0, 1], vec![1, 2], vec![0, 2]]), [(0, 1), (2, 1)].into());
    }

    proptest! {
        #![proptest_config(ProptestConfig { cases: 256, failure_persistence: None, ..ProptestConfig::default() })]

        #[test]
        fn without_cycles_every_edge_holds_in_the_order(edges in prop::collection::vec((0usize..20, 0usize..20), 0..60)) {
            // All edges lead to smaller numbers, so that there are no cycles.
            let edges: Vec<Edge> = edges.into_iter().filter(|(a, b)| a > b).collect();
            prop_assert!(cycles(&edges).is_empty());
            let order = sorted(&(0..20).collect::<Vec<_>>(), &edges, |n| n);
            prop_assert_eq!(order.len(), 20);
            let at = |n: usize| order.iter().position(|m| *m == n);
            for (a, b) in edges {
                prop_assert!(at(a) < at(b));
            }
        }

        #[test]
        fn every_node_is_sorted_if_there_is_no_cycle(edges in prop::collection::vec((0usize..12, 0usize..12), 0..30)) {
            let edges: Vec<Edge> = edges.into_iter().filter(|(a, b)| a != b).collect();
            let whole = sorted(&(0..12).collect::<Vec<_>>(), &edges, |n| n).len() == 12;
            prop_assert_eq!(whole, cycles(&edges).is_empty());
        }
    }
}
