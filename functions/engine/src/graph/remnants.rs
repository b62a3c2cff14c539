//! The place of remnants in the order. No state records an edge that leads to one of them.

use ebb_model::cdkd::state::Origin;

use super::{Edge, Index, Node, may_name};

/// Returns the edges of old copies and of what failed deployments have created.
/// An old copy goes after its replacement and after all that depends on their logical ID, which may still use the old one. What a
/// failed deployment created goes first, because the journal does not say what it needs.
pub(super) fn edges(nodes: &[Node], index: &Index) -> Vec<Edge> {
    let mut edges = Vec::new();
    for (n, node) in nodes.iter().enumerate().filter(|(_, node)| node.row.remnant.is_some()) {
        let others = index.stacks[index.stack_of[n]].members.iter().copied().filter(|&other| other != n);
        let name = node.row.template_id();
        match node.row.origin() {
            Some(Origin::Superseded) => {
                let is_earlier =
                    |other: &Node| other.row.logical_id == name || other.row.dependencies.iter().any(|id| id == name);
                edges.extend(others.filter(|&other| is_earlier(&nodes[other])).map(|other| (other, n)));
            }
            Some(Origin::Journal) => {
                // The rows of a journal are in its order, the newest first.
                let is_later = |&other: &usize| nodes[other].row.origin() != Some(Origin::Journal) || other > n;
                // A retained resource has no delete to wait for. It only keeps what it names.
                let is_needed = |&other: &usize| node.fate.is_deleted() || may_name(&node.row.properties, &nodes[other].row);
                let later = others.filter(|&other| !nodes[other].row.is_nested_stack()).filter(is_later).filter(is_needed);
                edges.extend(later.map(|other| (n, other)));
            }
            Some(Origin::SignalReceiver | Origin::Leftover) | None => {}
        }
    }
    edges
}

/// Returns edges to each signal receiver from all other resources of its stack. The receiver goes last, and stays with any
/// resource that fails: an instance reads its configuration from it.
pub(super) fn receiver_edges(nodes: &[Node], index: &Index) -> Vec<Edge> {
    let receivers = (0..nodes.len()).filter(|&n| nodes[n].row.origin() == Some(Origin::SignalReceiver));
    let others =
        |n: usize| index.stacks[index.stack_of[n]].members.iter().filter(move |&&other| other != n).map(move |&other| (other, n));
    receivers.flat_map(others).collect()
}

/// Returns edges from all other leftovers to each leftover KMS key. Keys go last: AWS cannot tell what a key encrypts.
pub(super) fn keys_last(nodes: &[Node]) -> Vec<Edge> {
    let leftovers = (0..nodes.len()).filter(|&n| nodes[n].row.origin() == Some(Origin::Leftover));
    let (keys, others): (Vec<usize>, Vec<usize>) = leftovers.partition(|&n| ebb_catalog::is_kms_key(&nodes[n].row.resource_type));
    keys.iter().flat_map(|&key| others.iter().map(move |&other| (other, key))).collect()
}
