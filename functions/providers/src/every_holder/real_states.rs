//! The states that real deployments wrote, in an AWS that has all their uses. The planner decides what the run deletes.

use std::collections::BTreeMap;
use std::path::Path;

use ebb_engine::waves::{PlanContext, disposition};
use ebb_engine::{CriticalPath, Graph, Node, RunRecord, Status, Task, TaskOutcome, TaskResult, waves};
use ebb_model::provider::blockers::{Action, Course, Identity};
use ebb_model::{Instant, Layout, Preflight, Row, Run, StateDoc};
use serde_json::{Value, json};

use super::cases::items;
use super::files;
use crate::testing::{Bench, REQUIRED_OF_DISTRIBUTION, Script};

fn text<'r>(row: &'r Row, property: &str) -> &'r str {
    row.properties.get(property).and_then(Value::as_str).unwrap_or_default()
}

fn id(row: &Row) -> &str {
    row.physical_id.as_deref().unwrap_or_default()
}

/// What `describe` says about each row of the type, one after the other.
fn each(rows: &[Row], resource_type: &str, describe: impl Fn(&Row) -> String) -> String {
    rows.iter().filter(|row| row.resource_type == resource_type).map(describe).collect()
}

/// The standalone and the inline rules of a group in one direction.
fn rules(rows: &[Row], group: &Row, direction: &str, peer: &str) -> String {
    let standalone = rows.iter().filter(|row| row.resource_type.ends_with(direction) && text(row, "GroupId") == id(group));
    let inline = group.properties.get(direction).and_then(Value::as_array).cloned().unwrap_or_default();
    let describe = |rule: Value| {
        let [protocol, from, to, peer] =
            ["IpProtocol", "FromPort", "ToPort", peer].map(|key| rule[key].to_string().replace('"', ""));
        let ports = if from == "null" { String::new() } else { format!("<fromPort>{from}</fromPort><toPort>{to}</toPort>") };
        format!(
            "<item><ipProtocol>{protocol}</ipProtocol>{ports}{}</item>",
            items("groups", &format!("<groupId>{peer}</groupId>"))
        )
    };
    standalone.map(|row| Value::Object(row.properties.clone())).chain(inline).map(describe).collect()
}

fn aws(rows: &[Row]) -> Script {
    let groups = each(rows, "AWS::EC2::SecurityGroup", |group| {
        let ingress = rules(rows, group, "SecurityGroupIngress", "SourceSecurityGroupId");
        let egress = rules(rows, group, "SecurityGroupEgress", "DestinationSecurityGroupId");
        let rules = format!("<ipPermissions>{ingress}</ipPermissions><ipPermissionsEgress>{egress}</ipPermissionsEgress>");
        format!("<item><groupId>{}</groupId>{rules}</item>", id(group))
    });
    let tables = each(rows, "AWS::EC2::SubnetRouteTableAssociation", |row| {
        let fields = format!(
            "<routeTableAssociationId>{}</routeTableAssociationId><subnetId>{}</subnetId>",
            id(row),
            text(row, "SubnetId")
        );
        format!("<item><routeTableId>{}</routeTableId>{}</item>", text(row, "RouteTableId"), items("associationSet", &fields))
    });
    let gateways = each(rows, "AWS::EC2::VPCGatewayAttachment", |row| {
        let attachment = items("attachmentSet", &format!("<vpcId>{}</vpcId>", text(row, "VpcId")));
        format!("<item><internetGatewayId>{}</internetGatewayId>{attachment}</item>", text(row, "InternetGatewayId"))
    });
    let addresses = each(rows, "AWS::EC2::NatGateway", |row| {
        let user = format!("<associationId>eipassoc-1</associationId><networkInterfaceId>eni-{}</networkInterfaceId>", id(row));
        format!("<item><allocationId>{}</allocationId>{user}</item>", text(row, "AllocationId"))
    });
    let interfaces = each(rows, "AWS::EC2::NatGateway", |row| {
        let vpc = rows.iter().find(|subnet| id(subnet) == text(row, "SubnetId")).map_or("", |subnet| text(subnet, "VpcId"));
        format!(
            "<item><networkInterfaceId>eni-{0}</networkInterfaceId><description>Interface for NAT Gateway {0}</description>\
             <vpcId>{vpc}</vpcId><association><publicIp>52.1.2.3</publicIp></association></item>",
            id(row)
        )
    });
    let instances = each(rows, "AWS::RDS::DBInstance", |row| {
        let cluster = rows.iter().find(|cluster| id(cluster) == text(row, "DBClusterIdentifier"));
        let member =
            cluster.map(|cluster| format!("<DBClusterIdentifier>{}</DBClusterIdentifier>", id(cluster))).unwrap_or_default();
        let group = text(cluster.unwrap_or(row), "DBSubnetGroupName");
        let group = format!("<DBSubnetGroup><DBSubnetGroupName>{group}</DBSubnetGroupName></DBSubnetGroup>");
        format!("<DBInstance><DBInstanceIdentifier>{}</DBInstanceIdentifier>{member}{group}</DBInstance>", id(row).to_lowercase())
    });
    let target_groups = each(rows, "AWS::ElasticLoadBalancingV2::Listener", |row| {
        let group = row.properties["DefaultActions"][0]["TargetGroupArn"].as_str().unwrap_or_default();
        let balancers = format!("<LoadBalancerArns><member>{}</member></LoadBalancerArns>", text(row, "LoadBalancerArn"));
        format!("<member><TargetGroupArn>{group}</TargetGroupArn>{balancers}</member>")
    });
    let distributions = each(rows, "AWS::CloudFront::Distribution", |row| {
        let control = row.properties["DistributionConfig"]["Origins"][0]["OriginAccessControlId"].as_str().unwrap_or_default();
        let origin = format!(
            "<Origin><Id>o</Id><DomainName>d</DomainName><OriginAccessControlId>{control}</OriginAccessControlId></Origin>"
        );
        format!(
            "<DistributionSummary><Id>{}</Id><Enabled>true</Enabled><Origins><Items>{origin}</Items></Origins>{REQUIRED_OF_DISTRIBUTION}</DistributionSummary>",
            id(row)
        )
    });
    Script::answers_nothing()
        .answering("DescribeSecurityGroups", format!("<securityGroupInfo>{groups}</securityGroupInfo>"))
        .answering("DescribeRouteTables", format!("<routeTableSet>{tables}</routeTableSet>"))
        .answering("DescribeInternetGateways", format!("<internetGatewaySet>{gateways}</internetGatewaySet>"))
        .answering("DescribeAddresses", format!("<addressesSet>{addresses}</addressesSet>"))
        .answering("DescribeNetworkInterfaces", format!("<networkInterfaceSet>{interfaces}</networkInterfaceSet>"))
        .answering("DescribeDBInstances", format!("<DBInstances>{instances}</DBInstances>"))
        .answering("DescribeTargetGroups", format!("<TargetGroups>{target_groups}</TargetGroups>"))
        .answering("ListDistributions", format!("<DistributionList><Items>{distributions}</Items></DistributionList>"))
}

/// The record of a dry run during its checks, and these checks. Every retained resource exists.
fn checks(run: &Run, graph: &Graph) -> (RunRecord, Vec<Task>) {
    let (path, context) =
        (CriticalPath::from_graph(graph), PlanContext { now: Instant::from_millis(1), segment: 1, paused: false });
    let (mut record, mut results) =
        (waves::begin(run.clone(), graph, BTreeMap::new(), Vec::new(), Instant::from_millis(1)), Vec::new());
    loop {
        record = waves::advance(record, graph, &path, &results, context);
        let tasks = waves::tasks(&record, graph, &path);
        if tasks.first().is_none_or(|task| task.retained_check().is_none()) {
            return (record, tasks);
        }
        results = tasks.iter().map(|task| TaskResult::new(&task.id, task.step, TaskOutcome::Checked(Preflight::Clear))).collect();
    }
}

/// Checks the resources that can have holders, and returns how many these were.
async fn assert_free(doc: &StateDoc, retain_resources: Vec<String>, situation: &str) -> usize {
    let mut bench = Bench::new("AWS::SQS::Queue", "unused", json!({}));
    bench.run = Run { account: "000000000000".into(), dry_run: true, retain_resources, ..bench.run.clone() };
    let mut nodes = Node::all([("Stack", doc)]);
    nodes.retain(|node| !node.row.is_nested_stack());
    disposition::decide(&mut nodes, &bench.run, &Default::default(), &Default::default());
    let graph = Graph::build(nodes).unwrap();
    let (record, tasks) = checks(&bench.run, &graph);
    for Node { id: node, row, .. } in graph.nodes() {
        let goes = matches!(record.resources[node].status, Status::Waiting | Status::InFlight);
        if record.resources[node].status == Status::Blocked {
            bench.inventory.blocked.push(Identity { resource_type: row.resource_type.clone(), physical_id: id(row).to_owned() });
        }
        let course = if goes { Course::Goes } else { Course::Stays };
        bench.inventory.add_row(&row.resource_type, id(row), &Value::Object(row.properties.clone()), course);
    }
    let (aws, mut checked) = (aws(&doc.rows().collect::<Vec<_>>()), 0);
    for task in tasks.iter().filter(|task| ebb_catalog::find(&task.resource_type).has_holders) {
        let node = graph.nodes().iter().find(|node| node.id == task.id).unwrap();
        bench.resource = node.row.to_resource(&bench.run.key(), true).unwrap();
        let answer = bench.check(&aws).await;
        let is_free =
            answer.preflight == Preflight::Clear && answer.blockers.listed.iter().all(|found| found.action != Action::Warn);
        assert!(is_free, "{situation} {}: {answer:?}", task.id);
        checked += 1;
    }
    checked
}

#[tokio::test]
async fn no_real_stack_is_refused_or_warned_of_its_own_resources() {
    let mut checked = 0;
    for path in files(&Path::new(env!("CARGO_MANIFEST_DIR")).join("../../tests/states/real")) {
        let Ok(doc) = StateDoc::parse(&std::fs::read(&path).unwrap(), Layout::Regional) else { continue };
        checked += assert_free(&doc, Vec::new(), &path.display().to_string()).await;
        // To retain a resource is the way out of its blockers, and must not lead to the next refusal.
        let kinds = ["::DBCluster", "::DBInstance", "::Distribution", "::LoadBalancer", "::NatGateway", "::SecurityGroup"];
        for row in doc.rows().filter(|row| kinds.iter().any(|kind| row.resource_type.ends_with(kind))) {
            let situation = format!("{} without {}", path.display(), row.logical_id);
            assert_free(&doc, vec![row.logical_id.clone()], &situation).await;
        }
    }
    assert!(checked > 120, "{checked}");
}
