//! What the delete of a database must know about the other databases of the run. A worker reads only its own resource.

use ebb_model::provider::progress::StartedCluster;

use crate::graph::final_snapshot;
use crate::{Fate, Graph, Node, ResourceRecord, RunRecord, Status};

/// The cluster of the node, or the node itself, if the run has started it. Often one instance starts the cluster and is deleted,
/// and then the delete of another instance or of the cluster fails.
pub(super) fn started_cluster(record: &RunRecord, node: &Node) -> Option<StartedCluster> {
    let row = &node.row;
    let id = match ebb_catalog::find(&row.resource_type).whole {
        Some(whole) if is_cluster(whole.resource_type) => row.properties.get(whole.property)?.as_str()?,
        _ if is_cluster(&row.resource_type) => row.physical_id.as_deref()?,
        _ => return None,
    };
    let started = record.resources.values().filter_map(|other| other.delete.callback_context.started_cluster.as_ref());
    started.filter(|cluster| cluster.is(id)).max_by_key(|cluster| cluster.stopped_again).cloned()
}

fn is_cluster(resource_type: &str) -> bool {
    resource_type.ends_with("::DBCluster")
}

impl RunRecord {
    /// The clusters that were stopped before the run and that it leaves running.
    pub fn clusters_left_running(&self) -> Vec<&str> {
        let started = || self.resources.values().filter_map(|row| row.delete.callback_context.started_cluster.as_ref());
        let is_running = |row: &ResourceRecord| {
            let own_clusters = || started().filter(|cluster| cluster.is(&row.physical_id));
            own_clusters().next().is_some() && own_clusters().all(|cluster| !cluster.stopped_again)
        };
        let left = self.resources.iter().filter(|(_, row)| is_cluster(&row.resource_type) && row.status != Status::Deleted);
        left.filter(|(_, row)| is_running(row)).map(|(id, _)| id.as_str()).collect()
    }
}

/// How many final snapshots the run takes that count against the same quota as that of `node`. 0 if it takes none of `node`.
pub(super) fn snapshots(graph: &Graph, rows: &[Option<&ResourceRecord>], node: usize) -> usize {
    let quota = |n: usize| {
        let Node { row, fate, .. } = &graph.nodes()[n];
        let goes = rows[n].is_some_and(|row| row.is_open() && row.stay.shared.is_none());
        let has_own_data = final_snapshot::has_own_data(row);
        if *fate == Fate::Snapshot && goes && has_own_data { ebb_catalog::find(&row.resource_type).snapshot_quota } else { None }
    };
    quota(node).map_or(0, |own| (0..rows.len()).filter(|&other| quota(other) == Some(own)).count())
}

#[cfg(test)]
mod tests;
