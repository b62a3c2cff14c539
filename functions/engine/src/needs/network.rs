//! Finds what AWS refuses to delete while a resource exists: its network, its groups and its container. For example, a retained
//! database blocks its subnet group, the subnets of that group, and their VPC. Ebb does not try these deletes, because AWS would
//! refuse them until they time out.

use std::collections::{BTreeMap, VecDeque};

use ebb_catalog::holds::{FREE_TEXT, Named, held};
use ebb_model::Row;
use ebb_model::cdkd::resource::is_true;
use serde_json::Value;

use super::Links;
use crate::Graph;

/// Says whether a resource that lives in a network blocks the delete of a resource of `resource_type` that it names in
/// `property`.
pub(super) fn is_held(resource_type: &str, property: &str) -> bool {
    match held(resource_type) {
        Some(Named::Anywhere) => !FREE_TEXT.contains(&property),
        Some(Named::In(properties)) => properties.contains(&property),
        None => false,
    }
}

/// Returns the nodes whose deletes `blocker` blocks, each with the node that names it.
pub(super) fn held_by(links: &Links<'_>, blocker: usize) -> BTreeMap<usize, usize> {
    let (mut found, mut next) = (BTreeMap::new(), VecDeque::from([blocker]));
    while let Some(by) = next.pop_front() {
        for node in links.needed(by, is_held) {
            if node != blocker && !found.contains_key(&node) {
                found.insert(node, by);
                next.push_back(node);
            }
        }
    }
    if has_public_address(links.row(blocker), found.keys().map(|&node| links.row(node))) {
        let vpcs: Vec<&Value> = found.keys().filter_map(|&node| links.row(node).properties.get("VpcId")).collect();
        let is_attachment = |row: &Row| {
            row.resource_type == "AWS::EC2::VPCGatewayAttachment"
                && row.properties.contains_key("InternetGatewayId")
                && row.properties.get("VpcId").is_some_and(|vpc| vpcs.contains(&vpc))
        };
        found.extend((0..links.nodes().len()).filter(|&node| is_attachment(links.row(node))).map(|node| (node, blocker)));
    }
    found
}

/// Says whether the graph deletes `node` before `container`. Either can be in a nested stack, whose row then has the edge.
pub(super) fn may_be_in(graph: &Graph, node: usize, container: usize) -> bool {
    let nodes = graph.nodes();
    let with_stacks_around = |inner: usize| {
        let stack_of =
            |&nested: &usize| graph.needs(nested).iter().copied().find(|&row| nodes[row].encloses(&nodes[nested].stack));
        std::iter::successors(Some(inner), stack_of)
    };
    let has_edge = |from: usize, to: usize| {
        let is_around = nodes[to].encloses(&nodes[from].stack);
        graph.needs(from).contains(&to) && (to == container || !is_around && nodes[from].stack == nodes[to].stack)
    };
    with_stacks_around(node).any(|from| with_stacks_around(container).any(|to| has_edge(from, to)))
}

/// Says whether `blocker` has a public address. `held` has the resources that it blocks, such as its subnets. AWS does not detach
/// an internet gateway from a VPC that has a public address.
fn has_public_address<'a>(blocker: &Row, mut held: impl Iterator<Item = &'a Row>) -> bool {
    let property = |name: &str| blocker.properties.get(name);
    match blocker.resource_type.as_str() {
        "AWS::EC2::NatGateway" => property("ConnectivityType").is_none_or(|kind| kind == "public"),
        "AWS::ElasticLoadBalancing::LoadBalancer" | "AWS::ElasticLoadBalancingV2::LoadBalancer" => {
            property("Scheme").is_none_or(|scheme| scheme == "internet-facing")
                && property("Type").is_none_or(|kind| kind != "gateway")
        }
        "AWS::AutoScaling::AutoScalingGroup" | "AWS::EC2::Instance" => {
            held.any(|subnet| is_true(subnet.properties.get("MapPublicIpOnLaunch")))
        }
        _ => is_true(property("PubliclyAccessible")),
    }
}
