//! What a worker must know about other resources of the run before it removes something that no state records, such as
//! GuardDuty's endpoint in a subnet or a task in a cluster. A worker reads only its own resource.

use ebb_model::Row;
use ebb_model::cdkd::id_case::is_same_id;
use ebb_model::provider::fingerprint;

use super::MAX_TASKS;
use super::contents::is_needed_by_custom_resource;
use super::parents::ends;
use crate::{Graph, ResourceRecord, RunRecord};

const CLUSTER: &str = "AWS::ECS::Cluster";
const SERVICES: [&str; 2] = ["AWS::ECS::ExpressGatewayService", "AWS::ECS::Service"];
/// The longest `stack/LogicalId`. A wave of such ids just fits into a payload, so only shorter ones leave room for fingerprints.
const LONGEST_ID: usize = 768;
/// With quotes and a comma.
const FINGERPRINT_BYTES: usize = 19;

/// Whether the run deletes what the node is a part of: the VPC of a subnet, or the cluster of a database instance.
pub(super) fn whole_goes(graph: &Graph, rows: &[Option<&ResourceRecord>], node: usize) -> bool {
    let nodes = graph.nodes();
    let Some(whole) = ebb_catalog::find(&nodes[node].row.resource_type).whole else { return false };
    let Some(id) = nodes[node].row.properties.get(whole.property).and_then(|id| id.as_str()) else { return false };
    // The id of a database cluster can be an ARN.
    let is_id = |other: &str| other.rsplit(':').next().is_some_and(|name| is_same_id(whole.resource_type, name, id));
    let is_whole = |row: &Row| row.resource_type == whole.resource_type && row.physical_id.as_deref().is_some_and(is_id);
    // AWS does not delete the whole as long as one of its parts stays.
    let is_part = |row: &Row| {
        service(&row.resource_type) == service(whole.resource_type)
            && row.properties.get(whole.property).and_then(|id| id.as_str()).is_some_and(is_id)
    };
    let mut concerned = nodes.iter().zip(rows).filter(|(other, _)| is_whole(&other.row) || is_part(&other.row));
    nodes.iter().any(|other| is_whole(&other.row)) && concerned.all(|(_, row)| row.is_some_and(ends))
}

fn service(resource_type: &str) -> Option<&str> {
    resource_type.split("::").nth(1)
}

/// For an ECS cluster: the fingerprints of the run's task definitions and services. The record still has those that are deleted.
/// `None` for other types, and if Ebb cannot tell what is the run's own.
pub(super) fn own_workloads(record: &RunRecord, graph: &Graph, wave: &[usize], node: usize) -> Option<Vec<String>> {
    let is_cluster = |&n: &usize| graph.nodes()[n].row.resource_type == CLUSTER;
    if !is_cluster(&node) {
        return None;
    }
    let is_check = record.resources.get(&graph.nodes()[node].id)?.check.is_in_flight;
    // The delete of a daemon or of a custom resource may end tasks that no record names.
    let has_daemon = || record.resources.values().any(|row| row.resource_type == "AWS::ECS::Daemon");
    if is_check && (has_daemon() || is_needed_by_custom_resource(graph, node)) {
        return None;
    }
    let is_own = |row: &&ResourceRecord| match row.resource_type.as_str() {
        "AWS::ECS::TaskDefinition" => row.stay.shared.is_none(),
        // A service that the stack retains is no reason to refuse the stack, but the cluster does not wait for it.
        name => SERVICES.contains(&name) && (is_check || ends(row)),
    };
    let own: Vec<String> =
        record.resources.values().filter(is_own).map(|row| fingerprint(without_cluster(&row.physical_id))).collect();
    let room = (MAX_TASKS * LONGEST_ID).saturating_sub(wave.iter().map(|&n| graph.nodes()[n].id.len()).sum());
    (FINGERPRINT_BYTES * own.len() * wave.iter().filter(|n| is_cluster(n)).count() <= room).then_some(own)
}

/// Returns the service's own part of a physical ID, or the whole ID if it has no parts.
/// Cloud Control records a service together with its cluster.
fn without_cluster(id: &str) -> &str {
    let parts = || id.split('|');
    parts().find(|part| part.contains(":service/")).or_else(|| parts().find(|part| !part.contains(":cluster/"))).unwrap_or(id)
}

#[cfg(test)]
mod tests;
