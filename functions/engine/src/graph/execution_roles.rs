//! Lambda deletes the network interfaces of a deleted function with the function's role, and can take most of an hour for that:
//! <https://docs.aws.amazon.com/lambda/latest/dg/configuration-vpc.html#configuration-vpc-enis>. So such a role, and the policies
//! that give it the right, await the subnets and security groups, whose deletes wait for the interfaces. If the stack has none of
//! the function's, the delete of the function waits itself.
//!
//! The function has left the state by then, so the role alone tells: Lambda may assume it, and it may delete interfaces.

use ebb_model::{ResourceId, json};
use foldhash::HashSet;
use serde_json::Value;

use super::computed::Scope;
use super::{Edge, Index, Node, may_name};

const ACTION: &str = "ec2:deletenetworkinterface";
/// CDK attaches it to the role of every function. It only allows to write logs.
const BASIC_POLICY: &str = "/AWSLambdaBasicExecutionRole";

/// The roles and policies with which Lambda may still have to delete interfaces, and the places of these interfaces.
#[derive(Default)]
pub(super) struct ExecutionRoles {
    rights: HashSet<usize>,
    places: Vec<usize>,
}

impl ExecutionRoles {
    /// Finds the subnets and security groups to delete and, if there are any, the roles and policies that have to await them.
    pub(super) fn new(nodes: &[Node], index: &Index) -> Self {
        let places = Vec::from_iter((0..nodes.len()).filter(|&n| nodes[n].can_hold_interfaces() && nodes[n].fate.is_deleted()));
        if places.is_empty() {
            return Self::default();
        }
        let mut rights = HashSet::default();
        for stack in &index.stacks {
            let scope = Scope::new(nodes, stack);
            for &role in stack.rows_with_type("AWS::IAM::Role").iter().filter(|&&role| may_be_of_lambda(&nodes[role])) {
                let policies = Vec::from_iter(scope.policies_of(role));
                let giving = Vec::from_iter(policies.iter().copied().filter(|&policy| has_action(&nodes[policy])));
                if !giving.is_empty() || has_action(&nodes[role]) || has_unread_policy(nodes, role, &policies) {
                    rights.extend(giving.into_iter().chain([role]));
                }
            }
        }
        ExecutionRoles { rights, places }
    }

    /// Whether a recorded edge only comes from CDK, which lets all parts of a function depend on the routes of its subnets. A role
    /// needs no route, and with that edge it would be deleted before the subnet.
    pub(super) fn is_inherited(&self, nodes: &[Node], (earlier, later): Edge) -> bool {
        matches!(&*nodes[later].row.resource_type, "AWS::EC2::Route" | "AWS::EC2::SubnetRouteTableAssociation")
            && self.rights.contains(&earlier)
            && !may_name(&nodes[earlier].row.properties, &nodes[later].row)
    }

    /// Returns an edge from every subnet and security group to every role and policy that awaits them.
    pub(super) fn edges(&self) -> Vec<Edge> {
        self.rights.iter().flat_map(|&right| self.places.iter().map(move |&place| (place, right))).collect()
    }
}

impl Node {
    /// Returns the ID by which a request names the resource.
    pub fn resource_id(&self) -> ResourceId<'_> {
        ResourceId::new(&self.stack, &self.row.logical_id)
    }

    /// Whether AWS refuses its delete while a network interface of a function uses it.
    pub(crate) fn can_hold_interfaces(&self) -> bool {
        matches!(&*self.row.resource_type, "AWS::EC2::SecurityGroup" | "AWS::EC2::Subnet")
    }
}

/// Says whether the role's trust policy names Lambda, or is not recorded.
fn may_be_of_lambda(role: &Node) -> bool {
    let names_lambda = |trust: &Value| json::texts(trust).iter().any(|text| text.contains("lambda.amazonaws.com"));
    role.row.properties.get("AssumeRolePolicyDocument").is_none_or(names_lambda)
}

/// Whether the document of a policy, or a policy inside a role, may allow [`ACTION`].
fn has_action(node: &Node) -> bool {
    let properties = &node.row.properties;
    let inline = properties.get("Policies").into_iter().flat_map(json::items).map(|policy| &policy["PolicyDocument"]);
    let statements = inline.chain(properties.get("PolicyDocument")).flat_map(|document| json::items(&document["Statement"]));
    statements
        .filter(|statement| statement["Effect"] == "Allow")
        .any(|statement| !statement["NotAction"].is_null() || json::texts(&statement["Action"]).into_iter().any(may_match))
}

/// Says whether an IAM action pattern may match `ACTION`. Only the text before its first wildcard is compared, in any case.
fn may_match(pattern: &str) -> bool {
    let pattern = pattern.to_ascii_lowercase();
    pattern.split_once(['*', '?']).map_or(pattern == ACTION, |(start, _)| ACTION.starts_with(start))
}

/// Whether the role has a managed policy whose document the state does not have, such as `AWSLambdaVPCAccessExecutionRole`.
fn has_unread_policy(nodes: &[Node], role: usize, recorded: &[usize]) -> bool {
    let is_recorded = |arn: &str| recorded.iter().any(|&policy| nodes[policy].row.physical_id.as_deref() == Some(arn));
    let mut attached = nodes[role].row.properties.get("ManagedPolicyArns").into_iter().flat_map(json::texts);
    attached.any(|arn| !arn.ends_with(BASIC_POLICY) && !is_recorded(arn))
}
