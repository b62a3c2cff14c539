//! A function that is deleted inside its VPC leaves its network interfaces there for a while. Its subnets and security groups wait
//! for them. In the network of another stack, its role does. The plan says for how long, and what is faster.

use std::collections::HashSet;
use std::time::Duration;

use ebb_catalog::network::{LAMBDA_RELEASE_LONGEST, LAMBDA_RELEASE_USUAL};
use ebb_model::provider::blockers::LONGEST_WAIT;
use ebb_model::time::words::duration;
use ebb_model::{Run, json};
use serde_json::Value;

use crate::{Graph, Node, ResourceRecord, RunRecord};

/// The IDs of the functions for whose network interfaces the run would wait, unless it takes them out of their VPC.
pub fn functions_in_network(record: &RunRecord, graph: &Graph) -> Vec<String> {
    functions_with_interfaces(graph, |node| record.resources.get(&node.id).is_some_and(ResourceRecord::would_be_deleted))
}

/// The same for a run that deletes what `goes` says: the functions that it deletes together with their role, or with a subnet or a
/// security group of theirs.
pub fn functions_with_interfaces(graph: &Graph, goes: impl Fn(&Node) -> bool) -> Vec<String> {
    let deleted = || graph.nodes().iter().filter(|node| goes(node));
    let ids = |is_meant: fn(&Node) -> bool| -> HashSet<&str> {
        deleted().filter(|node| is_meant(node)).filter_map(|node| node.row.physical_id.as_deref()).map(last_part).collect()
    };
    let (places, roles) = (ids(Node::can_hold_interfaces), ids(|node| node.row.resource_type == "AWS::IAM::Role"));
    let is_awaited = |function: &&Node| {
        let property = |name: &str| function.row.properties.get(name).unwrap_or(&Value::Null);
        let is_in_vpc = !json::texts(&property("VpcConfig")["SubnetIds"]).is_empty();
        json::texts(property("VpcConfig")).iter().any(|id| places.contains(id))
            || is_in_vpc && property("Role").as_str().is_some_and(|role| roles.contains(last_part(role)))
    };
    let functions = deleted().filter(|node| node.row.resource_type == "AWS::Lambda::Function");
    functions.filter(is_awaited).map(|node| node.id.clone()).collect()
}

/// The name in the ARN of a role. Any other ID stays as it is.
fn last_part(id: &str) -> &str {
    id.rsplit('/').next().unwrap_or(id)
}

/// Returns the text of a plan that says how long the wait for a function's network interfaces takes, and what is faster.
pub(super) fn why(run: &Run) -> String {
    let [usual, longest] =
        [LAMBDA_RELEASE_USUAL, LAMBDA_RELEASE_LONGEST].map(|seconds| duration(Duration::from_secs(u64::from(seconds))));
    let limit = duration(run.options.resource_timeout.for_type("AWS::EC2::Subnet", LONGEST_WAIT));
    let owner = if run.target.is_some() { "the target role's" } else { "the installation's" };
    format!(
        "that takes about {usual}, and can take {longest}. Their subnets and security groups wait up to {limit}. In the network of \
         another stack their roles wait, unless other functions still use the interfaces. It is faster with {owner} parameter \
         ExtendedRights=true: Ebb then takes a function out of its VPC first"
    )
}
