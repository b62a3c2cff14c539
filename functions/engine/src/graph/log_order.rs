//! A resource is deleted before the log groups to which it writes. In the other order it would create a group again, and no state
//! would record that one.
//!
//! That also applies if the group's name refers to the writer, and to a `Custom::LogRetention` that destroys the group. Only if
//! this would make a cycle does Ebb follow the recorded order, with a warning.

use ebb_model::log_groups::{LogContents, deleted_with, written_by};
use foldhash::{HashMap, HashSet};

use super::{Edge, Node};

#[derive(Default)]
pub(super) struct LogOrder {
    /// From each writer to its groups.
    pub(super) edges: Vec<Edge>,
    /// From each group that has its name from its writer to that writer.
    named_after: HashSet<Edge>,
}

impl LogOrder {
    /// Finds the edges from each writer to the resources that delete its log groups.
    pub(super) fn from_nodes(nodes: &[Node]) -> LogOrder {
        let mut groups: HashMap<&str, Vec<usize>> = HashMap::default();
        for (group, name) in nodes.iter().enumerate().filter_map(|(n, node)| Some((n, deleted_with(&node.row)?))) {
            groups.entry(name).or_default().push(group);
        }
        let mut order = LogOrder::default();
        if groups.is_empty() {
            return order;
        }
        for (writer, node) in nodes.iter().enumerate() {
            for log in written_by(&node.row) {
                for &group in groups.get(log.name.as_str()).into_iter().flatten() {
                    order.edges.push((writer, group));
                    order.named_after.extend((log.contents != LogContents::Shared).then_some((group, writer)));
                }
            }
        }
        order
    }

    /// Whether a recorded edge only says that a group has its name from its writer, as the group that CDK makes for a function.
    pub(super) fn is_only_for_name(&self, edge: Edge) -> bool {
        self.named_after.contains(&edge)
    }
}
