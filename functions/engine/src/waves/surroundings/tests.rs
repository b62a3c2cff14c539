use ebb_model::{Layout, StateDoc};
use serde_json::{Value, json};

use super::*;
use crate::stored::record::Shared;
use crate::{Node, Status};

const ECS: &str = "arn:aws:ecs:us-east-1:123456789012";

struct Stack {
    graph: Graph,
    record: RunRecord,
}

impl Stack {
    fn with_resources(resources: &Value) -> Self {
        let doc = StateDoc::parse(json!({"resources": resources}).to_string().as_bytes(), Layout::Regional).unwrap();
        let graph = Graph::build(Node::all([("S", &doc)])).unwrap();
        let row = |row: &Row| ResourceRecord {
            resource_type: row.resource_type.clone(),
            physical_id: row.physical_id.clone().unwrap(),
            ..ResourceRecord::default()
        };
        let resources = graph.nodes().iter().map(|node| (node.id.clone(), row(&node.row))).collect();
        Stack { graph, record: RunRecord { resources, ..RunRecord::default() } }
    }

    fn with(mut self, id: &str, change: impl FnOnce(&mut ResourceRecord)) -> Self {
        change(self.record.resources.get_mut(&format!("S/{id}")).unwrap());
        self
    }

    fn node(&self, id: &str) -> usize {
        self.graph.nodes().iter().position(|node| node.row.logical_id == id).unwrap()
    }

    fn whole_goes(&self, id: &str) -> bool {
        whole_goes(&self.graph, &self.graph.by_node(&self.record.resources), self.node(id))
    }

    fn own(&self, clusters_in_wave: usize) -> Option<Vec<String>> {
        let cluster = self.node("Cluster");
        own_workloads(&self.record, &self.graph, &vec![cluster; clusters_in_wave], cluster)
    }
}

fn resource(resource_type: &str, id: &str, properties: &Value) -> Value {
    json!({"resourceType": resource_type, "physicalId": id, "properties": properties})
}

fn share(row: &mut ResourceRecord) {
    row.stay.shared = Some(Shared { with: "Other/Thing".into(), stage: Default::default(), part_of: None });
}

fn network() -> Stack {
    let in_vpc = |vpc: &str| json!({"VpcId": vpc});
    Stack::with_resources(&json!({
        "Vpc": resource("AWS::EC2::VPC", "vpc-1", &json!({})),
        "Subnet": resource("AWS::EC2::Subnet", "subnet-1", &in_vpc("vpc-1")),
        "Group": resource("AWS::EC2::SecurityGroup", "sg-1", &in_vpc("vpc-1")),
        "Targets": resource("AWS::ElasticLoadBalancingV2::TargetGroup", "targets", &in_vpc("vpc-1")),
        "Guest": resource("AWS::EC2::Subnet", "subnet-2", &in_vpc("vpc-of-another-stack")),
    }))
}

#[test]
fn the_vpc_of_a_subnet_goes_only_if_this_run_deletes_it_with_all_its_parts() {
    assert!(network().whole_goes("Subnet"));
    assert!(!network().whole_goes("Guest"));
    for stays in ["Vpc", "Group"] {
        for status in [Status::Retained, Status::Blocked, Status::Skipped, Status::Failed] {
            assert!(!network().with(stays, |row| row.status = status).whole_goes("Subnet"), "{stays} {status:?}");
        }
        assert!(!network().with(stays, share).whole_goes("Subnet"), "{stays}");
    }
    for unrelated in ["Guest", "Targets"] {
        assert!(network().with(unrelated, |row| row.status = Status::Retained).whole_goes("Subnet"), "{unrelated}");
    }
}

#[test]
fn the_cluster_of_an_instance_is_found_by_name_or_arn() {
    for service in ["RDS", "DocDB", "Neptune"] {
        for id in ["orders", "arn:aws:rds:us-east-1:123456789012:cluster:orders"] {
            let stack = Stack::with_resources(&json!({
                "Cluster": resource(&format!("AWS::{service}::DBCluster"), id, &json!({})),
                "Writer": resource(&format!("AWS::{service}::DBInstance"), "w", &json!({"DBClusterIdentifier": "Orders"})),
                "Alone": resource(&format!("AWS::{service}::DBInstance"), "a", &json!({})),
            }));
            assert_eq!((stack.whole_goes("Writer"), stack.whole_goes("Alone")), (true, false), "{service} {id}");
            assert!(!stack.with("Cluster", |row| row.status = Status::Retained).whole_goes("Writer"));
        }
    }
}

fn workloads(more: Option<&str>) -> Stack {
    let mut resources = json!({
        "Cluster": resource(CLUSTER, "shop", &json!({})),
        "Job": resource("AWS::ECS::TaskDefinition", &format!("{ECS}:task-definition/job:7"), &json!({})),
        "Web": resource("AWS::ECS::Service", &format!("{ECS}:service/shop/web|shop"), &json!({})),
    });
    if let Some(resource_type) = more {
        resources["More"] =
            json!({"resourceType": resource_type, "physicalId": "more", "properties": {}, "dependencies": ["Cluster"]});
    }
    Stack::with_resources(&resources)
}

#[test]
fn a_cluster_learns_the_task_definitions_and_services_of_the_run() {
    let (job, web) = (fingerprint("job:7"), fingerprint("web"));
    let both = Some(vec![job.clone(), web.clone()]);
    assert_eq!(workloads(None).with("Job", |row| row.status = Status::Deleted).own(1), both);
    assert_eq!(workloads(None).with("Job", share).own(1), Some(vec![web]));
    let keeps_web = || workloads(None).with("Web", |row| row.status = Status::Retained);
    assert_eq!(keeps_web().own(1), Some(vec![job]));
    assert_eq!(keeps_web().with("Cluster", |row| row.check.is_in_flight = true).own(1), both);
}

#[test]
fn a_wave_gets_no_more_fingerprints_than_fit_into_its_payload() {
    let mut stack = workloads(None);
    assert!(stack.own(MAX_TASKS).is_some());
    let job = stack.record.resources["S/Job"].clone();
    stack.record.resources.extend((0..500).map(|n| (format!("S/Job{n}"), job.clone())));
    assert!(stack.own(1).is_some() && stack.own(MAX_TASKS).is_none());
}

#[test]
fn the_check_cannot_tell_what_a_custom_resource_or_a_daemon_runs() {
    for more in ["Custom::Migration", "AWS::ECS::Daemon"] {
        assert_eq!(workloads(Some(more)).with("Cluster", |row| row.check.is_in_flight = true).own(1), None, "{more}");
        assert_eq!(workloads(Some(more)).own(1).map(|own| own.len()), Some(2), "{more}");
    }
}
