//! What a retained resource holds gets no call, and goes once AWS says that the resource is gone.

use ebb_model::{Code, Preflight};
use serde_json::{Value, json};

use super::defaults::{AURORA, DATABASE, retaining, sample, succeeds};
use super::{Bench, QUEUE, T};
use crate::graph::testing::{rows, rows_in};
use crate::stored::record::PlanNext;
use crate::{Node, Status, Task, TaskOutcome, TaskResult};

const DB: &str = "Db5D02A0A9";
const NESTED: &str = "AWS::CloudFormation::Stack";
const NETWORK: [&str; 5] = [
    "DbSecurityGroupC34ABFAB",
    "DbSubnetGroup6F6C177A",
    "Vpc8378EB38",
    "VpcIsolatedSubnet1SubnetE48C5737",
    "VpcIsolatedSubnet2Subnet16364B91",
];

/// A worker for which the retained resources do not exist any more.
fn finds_nothing(task: &Task) -> TaskResult {
    TaskResult { already: task.retained_check().is_some(), ..succeeds(task) }
}

fn blocked(nodes: Vec<Node>) -> Vec<String> {
    let bench = Bench::from_nodes(nodes, json!({})).finished(succeeds);
    bench.with_status(Status::Blocked).into_iter().map(str::to_owned).collect()
}

/// A VPC with a public subnet, and a retained resource.
fn in_network(resource_type: &str, properties: Value) -> Vec<Node> {
    let nodes = rows(json!([
        ["Kept", resource_type, "kept", properties, ["Subnet"]],
        ["Subnet", "AWS::EC2::Subnet", "subnet-1", {"VpcId": "vpc-1", "MapPublicIpOnLaunch": true}, ["Vpc"]],
        ["Attachment", "AWS::EC2::VPCGatewayAttachment", "igw-1|vpc-1", {"VpcId": "vpc-1", "InternetGatewayId": "igw-1"}, ["Vpc", "Igw"]],
        ["Address", "AWS::EC2::EIP", "52.1.2.3|eipalloc-1", {"Domain": "vpc"}],
        ["Igw", "AWS::EC2::InternetGateway", "igw-1"],
        ["Vpc", "AWS::EC2::VPC", "vpc-1"],
    ]));
    retaining(nodes, &["Kept"])
}

#[test]
fn a_retained_database_holds_its_network_at_once_and_in_the_dry_run() {
    for options in [json!({}), json!({"dryRun": true})] {
        let bench = Bench::from_nodes(retaining(sample(DATABASE), &[DB]), options).finished(|task| {
            assert!(!NETWORK.iter().any(|id| task.id.ends_with(id)), "{task:?}");
            assert!(!task.id.ends_with(DB) || task.retained_check().is_some(), "{task:?}");
            succeeds(task)
        });
        assert_eq!(bench.with_status(Status::Blocked), NETWORK);
        assert!(NETWORK.iter().all(|id| bench.code(id) == Some("HoldsRetained")));
        assert_eq!(bench.message(NETWORK[0]), "needed by S/Db5D02A0A9, which stays");
        assert_eq!(bench.now, T, "the run did not wait");
    }
}

#[test]
fn the_network_goes_when_the_retained_database_is_gone() {
    let bench = Bench::from_nodes(retaining(sample(DATABASE), &[DB]), json!({})).finished(finds_nothing);
    assert!(NETWORK.iter().all(|id| bench.status(id) == Status::Deleted) && bench.record.counts().is_clean());
    assert_eq!((bench.status(DB), bench.message(DB)), (Status::Retained, "it does not exist any more"));
}

// That is what CDK's `RemovalPolicy.RETAIN` does. The subnet group alone holds nothing.
#[test]
fn a_cluster_holds_the_subnets_of_its_retained_subnet_group() {
    let nodes = || retaining(sample(AURORA), &[DB, "DbWFE070B6B", "DbSubnets93851898"]);
    assert_eq!(blocked(nodes()), [NETWORK[0], NETWORK[2], NETWORK[3], NETWORK[4]]);
    assert!(Bench::from_nodes(nodes(), json!({})).finished(finds_nothing).record.counts().is_clean());
    assert_eq!(blocked(retaining(sample(AURORA), &["DbSubnets93851898"])), [] as [&str; 0]);
    assert!(blocked(retaining(sample(AURORA), &["DbWFE070B6B"])).contains(&DB.to_owned()), "a member holds its cluster");
}

#[test]
fn without_an_answer_of_aws_the_retained_resource_counts_as_existing() {
    let unknown = TaskOutcome::Checked(Preflight::Unknown { reason: Code::Denied.into(), message: "no".into() });
    type Answer<'a> = &'a dyn Fn(&Bench) -> Vec<TaskResult>;
    let answers: [Answer<'_>; 4] = [
        &|bench| vec![TaskResult { already: true, ..bench.result("Kept", unknown.clone()) }],
        &|bench| vec![super::crashed(bench, "Kept")],
        &|bench| vec![TaskResult { step: 0, ..finds_nothing(&bench.tasks()[0]) }],
        &|_| Vec::new(),
    ];
    for answer in answers {
        let mut bench = Bench::from_nodes(in_network("AWS::EFS::MountTarget", json!({"SubnetId": "subnet-1"})), json!({}));
        assert_eq!((bench.plan(&[]), bench.wave()), (PlanNext::Wave, vec!["Kept".to_owned()]));
        bench.plan(&answer(&bench));
        assert_eq!(bench.with_status(Status::Blocked), ["Subnet", "Vpc"]);
        assert_eq!(bench.message("Subnet"), "needed by S/Kept, which stays; AWS did not say whether S/Kept still exists");
    }
}

#[test]
fn only_what_lives_in_a_network_holds_it_and_only_a_public_address_holds_the_gateway() {
    let (private, public) = (&["Subnet", "Vpc"][..], &["Attachment", "Igw", "Subnet", "Vpc"][..]);
    let balancer = "AWS::ElasticLoadBalancingV2::LoadBalancer";
    for (resource_type, properties, expected) in [
        ("AWS::Lambda::Function", json!({"VpcConfig": {"SubnetIds": ["subnet-1"]}}), private),
        ("AWS::Lambda::Function", json!({"Environment": {"Variables": {"SUBNET": "subnet-1"}}}), &[]),
        ("AWS::SSM::Parameter", json!({"Value": "subnet-1"}), &[]),
        ("AWS::Route53::HostedZone", json!({"VPCs": [{"VPCId": "vpc-1"}]}), &[]),
        (balancer, json!({"Subnets": ["subnet-1"], "Scheme": "internal"}), private),
        (balancer, json!({"Subnets": ["subnet-1"]}), public),
        (balancer, json!({"Subnets": ["subnet-of-another-stack"]}), &[]),
        ("AWS::EC2::Instance", json!({"SubnetId": "subnet-1"}), public),
        ("AWS::EC2::NatGateway", json!({"SubnetId": "subnet-1", "AllocationId": "eipalloc-1"}), &[&["Address"], public].concat()),
    ] {
        assert_eq!(blocked(in_network(resource_type, properties.clone())), expected, "{resource_type} {properties}");
    }
}

#[test]
fn a_name_holds_a_group_only_in_the_property_for_it() {
    for (properties, expected) in
        [(json!({"DBParameterGroupName": "Orders"}), &["Group"][..]), (json!({"DBName": "orders"}), &[])]
    {
        let nodes =
            rows(json!([["Db", "AWS::RDS::DBInstance", "db", properties], ["Group", "AWS::RDS::DBParameterGroup", "orders"]]));
        assert_eq!(blocked(retaining(nodes, &["Db"])), expected);
    }
}

// Without the state of the nested stack, the next run would not know what holds the subnet.
#[test]
fn a_nested_stack_keeps_its_state_while_its_resource_holds_the_network_of_the_parent() {
    let nodes = || {
        let mut nodes = rows(json!([
            ["N", NESTED, null, {}, ["Subnet", "Jobs"]],
            ["Subnet", "AWS::EC2::Subnet", "subnet-1"],
            ["Jobs", QUEUE]
        ]));
        nodes.extend(rows_in("S~N", json!([["Kept", "AWS::EFS::MountTarget", "fsmt-1", {"SubnetId": "subnet-1"}]])));
        retaining(nodes, &["Kept"])
    };
    let held = Bench::from_nodes(nodes(), json!({})).finished(succeeds);
    assert_eq!(["Subnet", "N", "Jobs"].map(|id| held.status(id)), [Status::Blocked, Status::Skipped, Status::Deleted]);
    assert!(!held.record.stacks["S~N"].removed);
    let gone = Bench::from_nodes(nodes(), json!({})).finished(finds_nothing);
    assert!(gone.record.counts().is_clean() && gone.record.stacks["S~N"].removed);
}

#[test]
fn a_container_goes_when_the_retained_resource_in_it_is_gone() {
    let nodes = || {
        let nodes = rows(
            json!([["Kept", "AWS::Glue::Table", "db|t", {"DatabaseName": "db"}, ["Db"]], ["Db", "AWS::Glue::Database", "db"]]),
        );
        retaining(nodes, &["Kept"])
    };
    assert_eq!(blocked(nodes()), ["Db"]);
    assert_eq!(Bench::from_nodes(nodes(), json!({})).finished(finds_nothing).status("Db"), Status::Deleted);
}

#[test]
fn a_retained_resource_that_holds_nothing_gets_no_call_and_a_paused_run_asks_later() {
    let nodes = rows(json!([["Db", "AWS::RDS::DBInstance", "db", {"DBSubnetGroupName": "of-another-stack"}], ["Jobs", QUEUE]]));
    let mut bench = Bench::from_nodes(retaining(nodes, &["Db"]), json!({}));
    assert_eq!((bench.plan(&[]), bench.wave()), (PlanNext::Wave, vec!["Jobs".to_owned()]));

    let mut bench = Bench::from_nodes(retaining(sample(DATABASE), &[DB]), json!({}));
    bench.paused = true;
    assert_eq!((bench.plan(&[]), bench.wave()), (PlanNext::Wait, Vec::new()));
    bench.paused = false;
    assert_eq!((bench.plan(&[]), bench.wave()), (PlanNext::Wave, vec![DB.to_owned()]));
}

#[test]
fn a_retained_distribution_holds_what_cloudfront_does_not_let_go_until_it_is_gone() {
    let (policy, identity) = ("658327ea-f89d-4fab-a63d-7e88639e58f7", "E74FTE3AJFJ256");
    let function = "arn:aws:cloudfront::123456789012:function/rewrite";
    let certificate = "arn:aws:acm:us-east-1:123456789012:certificate/0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
    let config = json!({"DistributionConfig": {
        "Origins": [
            {"OriginAccessControlId": "E2QWRUHAPOMQZL"},
            {"S3OriginConfig": {"OriginAccessIdentity": format!("origin-access-identity/cloudfront/{identity}")}},
        ],
        "DefaultCacheBehavior": {"CachePolicyId": policy, "FunctionAssociations": [{"FunctionARN": function}]},
        "ViewerCertificate": {"AcmCertificateArn": certificate},
    }});
    let held = ["Certificate", "Control", "Function", "Identity", "Policy"];
    let nodes = rows(json!([
        ["Site", "AWS::CloudFront::Distribution", "EDFDVBD6EXAMPL", config, held],
        ["Certificate", "AWS::CertificateManager::Certificate", certificate],
        ["Control", "AWS::CloudFront::OriginAccessControl", "E2QWRUHAPOMQZL"],
        ["Function", "AWS::CloudFront::Function", function],
        ["Identity", "AWS::CloudFront::CloudFrontOriginAccessIdentity", identity],
        ["Policy", "AWS::CloudFront::CachePolicy", policy],
        ["Unused", "AWS::CloudFront::OriginAccessControl", "E3UNUSED1OMQZL"],
    ]));
    let nodes = retaining(nodes, &["Site"]);
    assert_eq!(blocked(nodes.clone()), held);
    assert_eq!(Bench::from_nodes(nodes, json!({})).finished(finds_nothing).with_status(Status::Deleted).len(), 6);
}
