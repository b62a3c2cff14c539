//! The role with which Lambda deletes network interfaces goes after the subnets and security groups.

use ebb_model::Code;
use serde_json::{Value, json};

use super::defaults::{retaining, sample, succeeds};
use super::{Bench, TABLE};
use crate::graph::testing;
use crate::{Graph, Node, Status, Task, TaskOutcome, TaskResult};

const REAL: &str = include_str!("../../../../../tests/states/real/own-vpcfn/OwnVpcfn.json");
const FUNCTION: &str = "Fn9270CBC0";
const ROLE: &str = "FnServiceRoleB9001A96";
const GROUP: &str = "FnSecurityGroupB675AC26";
const SUBNETS: [&str; 2] = ["VpcIsolatedSubnet1SubnetE48C5737", "VpcIsolatedSubnet2Subnet16364B91"];

fn finished(nodes: Vec<Node>) -> Bench {
    Bench::from_nodes(nodes, json!({})).finished(succeeds)
}

fn is_after(bench: &Bench, later: &str, earlier: &str) -> bool {
    bench.row(later).delete.wave > bench.row(earlier).delete.wave
}

/// The planner builds the graph from the state, which loses the function while its interfaces are still there.
#[test]
fn the_role_of_cdks_function_goes_after_its_network() {
    for has_function in [true, false] {
        let mut nodes = sample(REAL);
        nodes.retain(|node| has_function || node.row.logical_id != FUNCTION);
        let bench = finished(nodes);
        for place in SUBNETS.into_iter().chain([GROUP]) {
            assert!(is_after(&bench, ROLE, place), "{place}, {has_function}");
        }
        assert_eq!(bench.status(ROLE), Status::Deleted);
    }
}

#[test]
fn a_network_that_stays_does_not_keep_the_role() {
    let retained = finished(retaining(sample(REAL), &SUBNETS));
    assert_eq!([retained.status(SUBNETS[0]), retained.status(ROLE)], [Status::Retained, Status::Deleted]);

    let failed = Bench::from_nodes(sample(REAL), json!({})).finished(|task: &Task| match task.id.ends_with(GROUP) {
        true if !task.is_preflight() => {
            TaskResult::new(&task.id, task.step, TaskOutcome::Failed).because(Code::NotReleased, "still held")
        }
        _ => succeeds(task),
    });
    assert_eq!([failed.status(GROUP), failed.status(ROLE)], [Status::Failed, Status::Deleted]);
    assert!(is_after(&failed, ROLE, GROUP));
}

fn trust(service: &str) -> Value {
    json!({"Statement": [{"Effect": "Allow", "Principal": {"Service": service}, "Action": "sts:AssumeRole"}]})
}

fn document(effect: &str, action: &str) -> Value {
    json!({"Statement": [{"Effect": effect, "Action": ["logs:PutLogEvents", action], "Resource": "*"}]})
}

/// Two resources go before the subnet, so what does not await it goes earlier.
fn with_subnet(more: Value) -> Bench {
    let mut rows = vec![
        json!(["First", "AWS::SQS::Queue", null, {}, ["Second"]]),
        json!(["Second", "AWS::SQS::Queue", null, {}, ["Subnet"]]),
        json!(["Subnet", "AWS::EC2::Subnet", "subnet-1"]),
    ];
    rows.extend(more.as_array().unwrap().iter().cloned());
    finished(testing::rows(rows.into()))
}

#[test]
fn only_the_policies_with_the_right_await_the_network() {
    for (effect, action, awaits) in [
        ("Allow", "ec2:DeleteNetworkInterface", true),
        ("Allow", "EC2:Delete*", true),
        ("Allow", "*", true),
        ("Allow", "ec2:DeleteNetworkInterfacePermission", false),
        ("Allow", "ec2:Describe*", false),
        ("Deny", "ec2:*", false),
    ] {
        let bench = with_subnet(json!([
            ["Role", "AWS::IAM::Role", null, {"AssumeRolePolicyDocument": trust("lambda.amazonaws.com")}],
            ["Policy", "AWS::IAM::Policy", null, {"Roles": ["Role"], "PolicyDocument": document(effect, action)}, ["Role"]],
            ["Grants", "AWS::IAM::Policy", null, {"Roles": ["Role"], "PolicyDocument": document("Allow", "s3:*")}, ["Role"]],
        ]));
        let after = ["Role", "Policy", "Grants"].map(|id| is_after(&bench, id, "Subnet"));
        assert_eq!(after, [awaits, awaits, false], "{effect} {action}");
    }
}

#[test]
fn only_a_role_of_lambda_that_may_delete_interfaces_awaits_the_network() {
    let managed = |name: &str| json!([format!("arn:aws:iam::aws:policy/service-role/{name}")]);
    for (service, property, value, awaits) in [
        ("lambda", "ManagedPolicyArns", managed("AWSLambdaVPCAccessExecutionRole"), true),
        ("lambda", "Policies", json!([{"PolicyDocument": document("Allow", "ec2:*")}]), true),
        ("lambda", "ManagedPolicyArns", managed("AWSLambdaBasicExecutionRole"), false),
        ("ecs-tasks", "Policies", json!([{"PolicyDocument": document("Allow", "ec2:*")}]), false),
    ] {
        let properties = json!({"AssumeRolePolicyDocument": trust(&format!("{service}.amazonaws.com")), property: value});
        let bench = with_subnet(json!([["Role", "AWS::IAM::Role", null, properties]]));
        assert_eq!(is_after(&bench, "Role", "Subnet"), awaits, "{properties}");
    }
}

/// The role names something in the subnet, so it has to go before the subnet.
#[test]
fn a_recorded_dependency_wins() {
    let policies = json!([{"PolicyDocument": document("Allow", "ec2:*")}]);
    let rows = json!([
        ["Role", "AWS::IAM::Role", null, {"Policies": policies}, ["Data"]],
        ["Data", TABLE, null, {}, ["Subnet"]],
        ["Subnet", "AWS::EC2::Subnet", "subnet-1"],
    ]);
    assert_eq!(Graph::build(testing::rows(rows.clone())).unwrap().warnings, Vec::<String>::new());
    let bench = finished(testing::rows(rows));
    assert!(is_after(&bench, "Subnet", "Role"));
    assert_eq!(bench.with_status(Status::Deleted).len(), 3);
}
