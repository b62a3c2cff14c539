//! What a failure blocks: resources that AWS would refuse to delete, and resources that the next delete of the failed one needs.

use ebb_model::cdkd::state::samples::{LATEST, NETWORK, doc};
use ebb_model::{Code, Layout, Reason};
use serde_json::json;

use super::{Bench, QUEUE, TOKEN, run};
use crate::graph::testing::{nodes, rows, rows_in};
use crate::stored::record::PlanNext;
use crate::{Graph, Node, Status, TaskOutcome};

/// Deletes everything except `failed`, which gets `outcome`. Returns the blocked resources.
fn blocked(nodes: Vec<Node>, failed: &str, outcome: TaskOutcome, reason: impl Into<Reason>) -> Vec<String> {
    let reason = reason.into();
    let mut bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({"deleteData": true, "removeProtection": true})));
    bench.plan(&[]);
    while bench.record.answer.next == PlanNext::Wave {
        let mut results = bench.all(TaskOutcome::Deleted);
        for result in &mut results {
            if result.id.ends_with(&format!("/{failed}")) {
                *result = bench.result(&result.id, outcome.clone()).because(reason.clone(), "why");
            }
        }
        bench.plan(&results);
    }
    assert_eq!(bench.record.answer.next, PlanNext::Finish);
    let rows = bench.record.resources.iter().filter(|(_, row)| row.status == Status::Blocked);
    rows.map(|(id, _)| id.split_once('/').unwrap().1.to_owned()).collect()
}

fn fails(nodes: Vec<Node>, failed: &str) -> Vec<String> {
    blocked(nodes, failed, TaskOutcome::Failed, Reason::aws("DependencyViolation"))
}

fn sample(name: &str) -> Vec<Node> {
    nodes("Sample", &doc(name, Layout::Regional))
}

// CDK's `node.addDependency(vpc)` makes a security group depend on every part of the VPC, also on its NAT gateway. That is no
// reason to keep a gateway, which costs money.
#[test]
fn a_failed_security_group_blocks_its_vpc_but_no_nat_gateway() {
    let mut nodes = sample(NETWORK);
    let parts: Vec<String> = nodes
        .iter()
        .filter(|node| node.row.resource_type.starts_with("AWS::EC2::") && !node.row.resource_type.contains("SecurityGroup"))
        .map(|node| node.row.logical_id.clone())
        .collect();
    assert!(parts.len() == 15 && parts.contains(&"Nat14".to_owned()));
    let group = nodes.iter_mut().find(|node| node.row.logical_id == "CacheGroup17").unwrap();
    group.row.dependencies = parts;
    assert_eq!(fails(nodes, "CacheGroup17"), ["Vpc01"]);
}

// The function has network interfaces in the subnets, and needs its role to delete them. It does not need the route to the NAT
// gateway, although CDK makes it depend on that.
#[test]
fn a_failed_function_blocks_its_subnets_groups_and_role() {
    assert_eq!(
        fails(sample(NETWORK), "Worker19"),
        ["PrivateSubnetA05", "PrivateSubnetB06", "Vpc01", "WorkerGroup16", "WorkerLogs22", "WorkerPolicy21", "WorkerRole20"]
    );
}

// Ebb does not know what a handler uses.
#[test]
fn a_failed_custom_resource_blocks_everything_that_it_depends_on() {
    let handler = ["CleanerFn4E", "CleanerPolicy3D", "CleanerRole2C"];
    assert_eq!(fails(sample(LATEST), "SeedTenant60"), handler);
    assert_eq!(blocked(sample(LATEST), "SeedTenant60", TaskOutcome::Skipped, Code::HandlerFailed), handler);

    let stack = || {
        rows(json!([
            ["Seed", "Custom::Seed", "seed", {"ServiceToken": TOKEN}, ["Table"]],
            ["Table", QUEUE, "table", {"Name": "t"}, ["Key"]],
            ["Key", QUEUE, "key", {"Name": "k"}],
        ]))
    };
    assert_eq!(fails(stack(), "Seed"), ["Key", "Table"]);
    assert_eq!(fails(stack(), "Table"), [] as [&str; 0]);
}

// The name can be a property, a part of an ARN, an attribute or an intrinsic. A masked value may contain it.
#[test]
fn a_failed_resource_blocks_what_its_properties_may_name() {
    for (properties, is_blocked) in [
        (json!({"Text": "other"}), false),
        (json!({"Target": "base-id"}), true),
        (json!({"Targets": [{"Arn": "arn:aws:x:us-east-1:1:thing/base-id"}]}), true),
        (json!({"Target": "base.example.com"}), true),
        (json!({"Target": {"Ref": "Base"}}), true),
        (json!({"Target": {"Fn::Sub": "${Base}"}}), true),
        (json!({"Password": "***"}), true),
        (json!({}), true),
    ] {
        let mut nodes =
            rows(json!([["Failed", QUEUE, "failed", properties, ["Base"]], ["Base", QUEUE, "base-id", {"Name": "x"}]]));
        let base = nodes.iter_mut().find(|node| node.row.logical_id == "Base").unwrap();
        base.row.attributes = json!({"Endpoint": "base.example.com"}).as_object().cloned().unwrap();
        assert_eq!(fails(nodes, "Failed"), if is_blocked { vec!["Base"] } else { vec![] }, "{properties}");
    }
}

// AWS would delete the rule, the record and the policy with them.
#[test]
fn a_retained_resource_keeps_its_container() {
    for (kept, holder, properties) in [
        ("AWS::Events::Rule", "AWS::Events::EventBus", json!({"EventBusName": "holder"})),
        ("AWS::Route53::RecordSet", "AWS::Route53::HostedZone", json!({"HostedZoneId": "holder"})),
        ("AWS::Glue::Schema", "AWS::Glue::Registry", json!({"Registry": {"Arn": "holder"}})),
        ("AWS::IAM::Policy", "AWS::IAM::Role", json!({"Roles": ["holder"]})),
        ("AWS::IAM::RolePolicy", "AWS::IAM::Role", json!({"RoleName": "holder"})),
        ("AWS::IAM::Policy", "AWS::IAM::Group", json!({"Groups": ["holder"]})),
        ("AWS::IAM::GroupPolicy", "AWS::IAM::Group", json!({"GroupName": "holder"})),
        ("AWS::IAM::Policy", "AWS::IAM::User", json!({"Users": ["holder"]})),
        ("AWS::IAM::UserPolicy", "AWS::IAM::User", json!({"UserName": "holder"})),
        ("AWS::IAM::AccessKey", "AWS::IAM::User", json!({"UserName": "holder"})),
        ("AWS::S3::Bucket", "AWS::SQS::Queue", json!({"Queue": "holder"})),
    ] {
        let mut nodes =
            rows(json!([["Kept", kept, "kept", properties, ["Holder"]], ["Holder", holder, "holder", {"Name": "x"}]]));
        let row = nodes.iter_mut().find(|node| node.row.logical_id == "Kept").unwrap();
        row.set_policy("Retain");
        let expected = if holder == "AWS::SQS::Queue" { vec![] } else { vec!["Holder"] };
        assert_eq!(fails(nodes, "None"), expected, "{holder}");
    }
}

// Without the key, no one could restore the snapshot.
#[test]
fn a_final_snapshot_keeps_its_key() {
    for (options, expected) in [(json!({}), Status::Retained), (json!({"skipFinalSnapshot": true}), Status::Waiting)] {
        let nodes = rows(json!([
            ["Db", "AWS::RDS::DBCluster", "db", {"KmsKeyId": "key-1"}, ["Key"]],
            ["Key", "AWS::KMS::Key", "key-1", {"Description": "x"}],
        ]));
        let bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(options));
        assert_eq!(bench.status("Key"), expected, "{}", bench.message("Key"));
    }
}

// Without the key, no one could restore the backups. The request can only skip the final snapshot.
#[test]
fn automated_backups_that_stay_keep_their_key() {
    for (delete_backups, expected) in
        [(json!(false), Status::Retained), (json!("false"), Status::Retained), (json!(true), Status::Waiting)]
    {
        let nodes = rows(json!([
            ["Db", "AWS::RDS::DBInstance", "db", {"KmsKeyId": "key-1", "DeleteAutomatedBackups": delete_backups}, ["Key"]],
            ["Key", "AWS::KMS::Key", "key-1", {"Description": "x"}],
        ]));
        let bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({"skipFinalSnapshot": true})));
        assert_eq!(bench.status("Key"), expected, "{}", bench.message("Key"));
    }
}

// CDK takes an alias wherever it takes a key. A snapshot needs only the key.
#[test]
fn data_that_names_an_alias_keeps_its_key() {
    for (name, policy, expected) in [
        ("AWS::S3::Bucket", "Retain", (Status::Retained, Status::Retained)),
        ("AWS::RDS::DBCluster", "Snapshot", (Status::Waiting, Status::Retained)),
    ] {
        let mut nodes = rows(json!([
            ["Data", name, "data", {"KmsKeyId": "arn:aws:kms:us-east-1:123456789012:alias/orders"}, ["Alias"]],
            ["Alias", "AWS::KMS::Alias", "alias/orders", {"AliasName": "alias/orders", "TargetKeyId": "key-1"}, ["Key"]],
            ["Key", "AWS::KMS::Key", "key-1", {"Description": "x"}],
        ]));
        nodes[0].set_policy(policy);
        let mut bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({})));
        bench.plan(&[]);
        assert_eq!((bench.status("Alias"), bench.status("Key")), expected, "{policy}");
    }
}

// The parent passes its key to the nested stack.
#[test]
fn data_in_a_nested_stack_keeps_its_key() {
    let id = "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
    let encrypted = json!({"KmsKeyId": format!("arn:aws:kms:us-east-1:123456789012:key/{id}")});
    for (name, policy, expected) in [
        ("AWS::RDS::DBCluster", "Snapshot", Status::Retained),
        ("AWS::RDS::DBCluster", "Retain", Status::Retained),
        ("AWS::RDS::DBCluster", "Delete", Status::Waiting),
    ] {
        let mut nodes = rows(json!([["N", "AWS::CloudFormation::Stack", null, {}, ["Key"]], ["Key", "AWS::KMS::Key", id]]));
        nodes.extend(rows_in("S~N", json!([["Db", name, "db", encrypted]])));
        nodes.last_mut().unwrap().set_policy(policy);
        let bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({})));
        assert_eq!(bench.status("Key"), expected, "{policy}");
    }
}

// The parent can also pass an alias.
#[test]
fn data_in_a_nested_stack_that_names_an_alias_keeps_its_key() {
    let encrypted = json!({"KmsKeyId": "arn:aws:kms:us-east-1:123456789012:alias/orders"});
    let mut nodes = rows(json!([
        ["N", "AWS::CloudFormation::Stack", null, {}, ["Alias"]],
        ["Alias", "AWS::KMS::Alias", "alias/orders", {"TargetKeyId": "key-1"}, ["Key"]],
        ["Key", "AWS::KMS::Key", "key-1"],
    ]));
    nodes.extend(rows_in("S~N", json!([["Db", "AWS::RDS::DBCluster", "db", encrypted]])));
    let bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({})));
    assert_eq!(bench.status("Key"), Status::Retained);
}

// A guarded resource must continue to work.
#[test]
fn a_guarded_resource_blocks_everything_that_it_depends_on() {
    let nodes = rows(json!([["Db", QUEUE, "db", {"Name": "x"}, ["Nat"]], ["Nat", QUEUE, "nat", {"Name": "x"}]]));
    assert_eq!(blocked(nodes, "Db", TaskOutcome::Skipped, Code::Guarded), ["Nat"]);
}

// AWS takes a final backup of some file systems, although no policy asks for one.
#[test]
fn a_final_backup_keeps_its_key() {
    for (kind, expected) in [("OPENZFS", Status::Retained), ("WINDOWS", Status::Retained), ("LUSTRE", Status::Waiting)] {
        let nodes = rows(json!([
            ["Files", "AWS::FSx::FileSystem", "fs-1", {"FileSystemType": kind, "KmsKeyId": "key-1"}, ["Key"]],
            ["Key", "AWS::KMS::Key", "key-1", {"Description": "x"}],
        ]));
        let bench = Bench::from_graph(Graph::build(nodes).unwrap(), run(json!({})));
        assert_eq!(bench.status("Key"), expected, "{kind}");
    }
}
