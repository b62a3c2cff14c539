//! What retained resources hold: the network of a database, for example. AWS would refuse these deletes for as long as Ebb tried.

use std::collections::{BTreeMap, HashMap, VecDeque};

use ebb_types::holds::{FREE_TEXT, Named, held, is_holder};
use serde_json::Value;

use crate::base::json;
use crate::cdkd::resource::is_true;
use crate::{Graph, Row};

/// Why a resource is held.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) struct Hold {
    /// The retained resource.
    pub(super) holder: usize,
    /// The resource whose properties name the held one: the holder, or something that it holds, such as a subnet group.
    pub(super) named_by: usize,
}

/// Everything that the nodes `retained` hold, in any stack of the run.
pub(super) fn holds(graph: &Graph, retained: impl Iterator<Item = usize>) -> BTreeMap<usize, Hold> {
    let nodes = graph.nodes();
    let holders: Vec<usize> = retained.filter(|&node| is_holder(&nodes[node].row.resource_type)).collect();
    let mut all = BTreeMap::new();
    if holders.is_empty() {
        return all;
    }
    let index = Index::of(graph);
    for holder in holders {
        for (node, named_by) in index.held_by(holder) {
            all.entry(node).or_insert(Hold { holder, named_by });
        }
    }
    all
}

/// Those of the nodes `retained` that hold a node for which `is_deleted` is true.
pub(super) fn holders(graph: &Graph, mut retained: Vec<usize>, is_deleted: impl Fn(usize) -> bool) -> Vec<usize> {
    retained.retain(|&node| is_holder(&graph.nodes()[node].row.resource_type));
    if !retained.is_empty() {
        let index = Index::of(graph);
        retained.retain(|&holder| index.held_by(holder).into_keys().any(&is_deleted));
    }
    retained
}

/// The nodes that can be held, by their IDs in lower case: RDS writes names so.
struct Index<'a> {
    graph: &'a Graph,
    by_id: HashMap<String, Vec<(usize, Named)>>,
}

impl<'a> Index<'a> {
    fn of(graph: &'a Graph) -> Self {
        let mut by_id: HashMap<String, Vec<(usize, Named)>> = HashMap::new();
        for (node, row) in graph.nodes().iter().map(|node| &node.row).enumerate() {
            let Some(named) = held(&row.resource_type) else { continue };
            let attributes = ["AllocationId", "Arn", "GroupId"].iter().filter_map(|name| row.attributes.get(*name)?.as_str());
            for id in row.physical_id.iter().flat_map(|id| id.split('|')).chain(attributes).filter(|id| !id.is_empty()) {
                by_id.entry(id.to_lowercase()).or_default().push((node, named));
            }
        }
        Index { graph, by_id }
    }

    /// The nodes that `holder` holds, each with the node that names it.
    fn held_by(&self, holder: usize) -> BTreeMap<usize, usize> {
        let (mut found, mut next) = (BTreeMap::new(), VecDeque::from([holder]));
        while let Some(by) = next.pop_front() {
            for node in self.named_by(self.row(by)) {
                if node != holder && !found.contains_key(&node) {
                    found.insert(node, by);
                    next.push_back(node);
                }
            }
        }
        if has_public_address(self.row(holder), found.keys().map(|&node| self.row(node))) {
            let attachments = self.gateway_attachments(&Vec::from_iter(found.keys().copied()));
            found.extend(attachments.into_iter().map(|attachment| (attachment, holder)));
        }
        found
    }

    fn named_by(&self, row: &Row) -> Vec<usize> {
        let mut found = Vec::new();
        for (property, value) in row.properties.iter().filter(|(property, _)| !FREE_TEXT.contains(&property.as_str())) {
            let means = |named: &Named| match named {
                Named::Anywhere => true,
                Named::In(properties) => properties.contains(&property.as_str()),
            };
            let nodes = json::texts(value).into_iter().filter_map(|text| self.by_id.get(&text.to_lowercase())).flatten();
            found.extend(nodes.filter(|(_, named)| means(named)).map(|&(node, _)| node));
        }
        found
    }

    /// The attachments of internet gateways to the VPCs of the `held` nodes.
    fn gateway_attachments(&self, held: &[usize]) -> Vec<usize> {
        let vpcs: Vec<&Value> = held.iter().filter_map(|&node| self.row(node).properties.get("VpcId")).collect();
        let is_attachment = |row: &Row| {
            row.resource_type == "AWS::EC2::VPCGatewayAttachment"
                && row.properties.contains_key("InternetGatewayId")
                && row.properties.get("VpcId").is_some_and(|vpc| vpcs.contains(&vpc))
        };
        (0..self.graph.nodes().len()).filter(|&node| is_attachment(self.row(node))).collect()
    }

    fn row(&self, node: usize) -> &'a Row {
        &self.graph.nodes()[node].row
    }
}

/// AWS does not detach an internet gateway from a VPC that has a public address.
fn has_public_address<'a>(holder: &Row, mut held: impl Iterator<Item = &'a Row>) -> bool {
    let property = |name: &str| holder.properties.get(name);
    match holder.resource_type.as_str() {
        "AWS::EC2::NatGateway" => property("ConnectivityType").is_none_or(|kind| kind == "public"),
        "AWS::ElasticLoadBalancing::LoadBalancer" | "AWS::ElasticLoadBalancingV2::LoadBalancer" => {
            property("Scheme").is_none_or(|scheme| scheme == "internet-facing")
                && property("Type").is_none_or(|of| of != "gateway")
        }
        "AWS::AutoScaling::AutoScalingGroup" | "AWS::EC2::Instance" => {
            held.any(|subnet| is_true(subnet.properties.get("MapPublicIpOnLaunch")))
        }
        _ => is_true(property("PubliclyAccessible")),
    }
}
