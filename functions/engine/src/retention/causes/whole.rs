//! Retains data for a cause that the planner has found, so that nothing of it is lost.
//!
//! For example, a cause retains a bucket. Then its key stays, too, and no one calls the handler that would empty it.

use ebb_model::Code;
use ebb_model::log_groups::LOG_GROUP;

use super::blocking_survivors;
use crate::graph::Reasons;
use crate::needs::{Ending, Link, Links, retain_with_survivors};
use crate::{Graph, Node, RunRecord};

/// Retains the `found` resources, what they need, and the custom resources whose handlers could empty them. They count as
/// retained by a `DeletionPolicy`, so as leftovers they need `deleteRetained`. `clause` ends the reason of a handler: "its
/// handler could empty Shop/Uploads, which …".
pub(super) fn retain(record: &mut RunRecord, graph: &Graph, found: &Reasons, clause: &str) {
    if found.is_empty() {
        return;
    }
    let links = Links::from_graph(graph, &record.run.region);
    for (n, Node { id, .. }) in graph.nodes().iter().enumerate() {
        let Some(why) = found.get(id) else { continue };
        Ending::BY_POLICY.give(record, id, why);
        let Some(row) = record.resources.get_mut(id).filter(|row| row.is_retained()) else { continue };
        if row.has_reason(Code::Retained) {
            row.message = Some(why.clone());
        }
        let is_log_group = row.resource_type == LOG_GROUP;
        // Each handler depends on the log group of its function, but only CDK's own helper deletes one.
        for handler in links.from(n, Link::MayEmpty).into_iter().filter(|&handler| !is_log_group || is_helper(graph, handler)) {
            let why = format!("its handler could empty {id}, which {clause}");
            Ending::BY_POLICY.give(record, &graph.nodes()[handler].id, &why);
        }
    }
    retain_with_survivors(record, &links);
    // Only the first wave of a run asks whether retained resources still exist.
    if record.step == 0 {
        blocking_survivors::mark(graph, &links, &mut record.resources);
    }
}

fn is_helper(graph: &Graph, node: usize) -> bool {
    ebb_catalog::is_cdk_helper(&graph.nodes()[node].row.resource_type)
}
