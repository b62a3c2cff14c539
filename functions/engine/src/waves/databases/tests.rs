use ebb_model::{Instant, Layout, StateDoc};
use serde_json::{Value, json};

use super::*;

fn resource(kind: &str, id: &str, properties: &Value, policy: &str) -> Value {
    json!({"resourceType": format!("AWS::{kind}"), "physicalId": id, "properties": properties, "deletionPolicy": policy})
}

fn databases() -> (Graph, RunRecord) {
    let (none, member) = (json!({}), json!({"DBClusterIdentifier": "Shop"}));
    let resources = json!({
        "Aurora": resource("RDS::DBCluster", "arn:aws:rds:us-east-1:123456789012:cluster:shop", &none, "Snapshot"),
        "Writer": resource("RDS::DBInstance", "shop-1", &member, "Snapshot"),
        "Reader": resource("RDS::DBInstance", "shop-2", &member, "Delete"),
        "Documents": resource("DocDB::DBCluster", "documents", &none, "Snapshot"),
        "Graph": resource("Neptune::DBCluster", "graph", &none, "Delete"),
        "Orders": resource("RDS::DBInstance", "orders", &none, "Snapshot"),
        "Users": resource("RDS::DBInstance", "shop", &none, "Snapshot"),
        "Replica": resource("RDS::DBInstance", "orders-2", &json!({"SourceDBInstanceIdentifier": "orders"}), "Snapshot"),
        "Volume": resource("EC2::Volume", "vol-1", &none, "Snapshot"),
    });
    let doc = StateDoc::parse(json!({"resources": resources}).to_string().as_bytes(), Layout::Regional).unwrap();
    let graph = Graph::build(Node::all([("S", &doc)])).unwrap();
    let row = |node: &Node| ResourceRecord {
        resource_type: node.row.resource_type.clone(),
        physical_id: node.row.physical_id.clone().unwrap(),
        ..ResourceRecord::default()
    };
    let resources = graph.nodes().iter().map(|node| (node.id.clone(), row(node))).collect();
    (graph, RunRecord { resources, ..RunRecord::default() })
}

fn node(graph: &Graph, id: &str) -> usize {
    graph.nodes().iter().position(|node| node.row.logical_id == id).unwrap()
}

#[test]
fn instances_and_clusters_have_separate_quotas_and_only_real_snapshots_count() {
    let (graph, mut record) = databases();
    let count = |record: &RunRecord, id| snapshots(&graph, &graph.by_node(&record.resources), node(&graph, id));
    let ids = ["Aurora", "Documents", "Orders", "Users", "Writer", "Reader", "Graph", "Replica", "Volume"];
    assert_eq!(ids.map(|id| count(&record, id)), [2, 2, 2, 2, 0, 0, 0, 0, 0]);
    record.resources.get_mut("S/Users").unwrap().status = Status::Retained;
    assert_eq!(count(&record, "Orders"), 1);
}

#[test]
fn a_cluster_and_its_instances_know_that_a_deleted_instance_has_started_it() {
    let (graph, mut record) = databases();
    let started = StartedCluster { name: "shop".into(), stopped_again: false };
    let writer = record.resources.get_mut("S/Writer").unwrap();
    writer.delete.callback_context.started_cluster = Some(started.clone());
    for status in [Status::InFlight, Status::Deleted] {
        writer.change(status, Instant::from_millis(1)).unwrap();
    }
    let cluster_of = |record: &RunRecord, id| started_cluster(record, &graph.nodes()[node(&graph, id)]);
    assert_eq!(["Aurora", "Reader"].map(|id| cluster_of(&record, id)), [Some(started.clone()), Some(started.clone())]);
    assert_eq!(["Documents", "Orders", "Users"].map(|id| cluster_of(&record, id)), [None, None, None]);
    assert_eq!(record.clusters_left_running(), ["S/Aurora"]);

    let mut deleted = record.clone();
    deleted.resources.get_mut("S/Aurora").unwrap().status = Status::Deleted;
    assert_eq!(deleted.clusters_left_running(), [""; 0]);

    let stopped = StartedCluster { stopped_again: true, ..started };
    record.resources.get_mut("S/Reader").unwrap().delete.callback_context.started_cluster = Some(stopped.clone());
    assert_eq!((cluster_of(&record, "Aurora"), record.clusters_left_running()), (Some(stopped), vec![]));
}
