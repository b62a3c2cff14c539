//! The networks of the states that real deployments wrote, with the interfaces that AWS creates for their resources.

use std::path::{Path, PathBuf};

use ebb_model::provider::blockers::{Action, Course};
use ebb_model::{Layout, Preflight, Row, StateDoc};
use serde_json::json;

use super::{Interface, LAMBDAS, interfaces, wait};
use crate::testing::{Bench, Script};

fn files(folder: &Path) -> Vec<PathBuf> {
    let entries = std::fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path());
    entries.flat_map(|path| if path.is_dir() { files(&path) } else { vec![path] }).collect()
}

/// The description of a resource's interfaces.
fn description(row: &Row) -> Option<String> {
    let id = row.physical_id.as_deref()?;
    Some(match row.resource_type.as_str() {
        "AWS::EC2::NatGateway" => format!("Interface for NAT Gateway {id}"),
        "AWS::EC2::VPCEndpoint" => format!("VPC Endpoint Interface {id}"),
        "AWS::ECS::Service" => "arn:aws:ecs:us-east-1:123456789012:attachment/737ff408".into(),
        "AWS::EFS::MountTarget" => format!("EFS mount target for fs-0a1b2c3d ({id})"),
        "AWS::ElasticLoadBalancingV2::LoadBalancer" => format!("ELB {}", id.split_once("loadbalancer/")?.1),
        "AWS::Lambda::Function" if row.properties.contains_key("VpcConfig") => format!("AWS Lambda VPC ENI-{id}"),
        "AWS::RDS::DBInstance" => "RDSNetworkInterface".into(),
        _ => return None,
    })
}

#[test]
fn no_real_stack_is_refused_or_warned_of_its_own_interfaces() {
    let mut seen = 0;
    for path in files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/states/real")) {
        let Ok(doc) = StateDoc::parse(&std::fs::read(&path).unwrap(), Layout::Regional) else { continue };
        let descriptions: Vec<String> = doc.rows().filter_map(|row| description(&row)).collect();
        let found: Vec<Interface<'_>> =
            descriptions.iter().map(|description| Interface { description, status: "in-use", ..LAMBDAS }).collect();
        let mut bench = Bench::new("AWS::EC2::Subnet", "subnet-1", json!({}));
        for row in doc.rows() {
            bench.inventory.add(&row.resource_type, row.physical_id.as_deref().unwrap_or_default(), Course::Goes);
        }
        let checked = wait(bench.check(&Script::new().on(&["DescribeNetworkInterfaces"], 200, interfaces(&found))));
        let only_waits = checked.blockers.listed.iter().all(|found| matches!(found.action, Action::Wait { .. }));
        assert!(checked.preflight == Preflight::Clear && only_waits, "{}: {checked:?}", path.display());
        seen += found.len();
    }
    assert!(seen >= 8, "{seen}");
}
