//! Finds what the handler of a custom resource works with, so that it stays until the handler has answered.
//!
//! For example, a custom resource names its function and a database cluster. Both have to continue working, as for a neighbour,
//! so the cluster's instances wait. So does the rule that lets the function's security group into that of the database.
//!
//! These wait: the handler's functions with the policies on their roles, what they and the custom resource name or need, and the
//! rules that name a security group of any of these. In a VPC, the stack's routes, gateways and endpoints wait, too. Ebb does not
//! know the role or the groups of a handler in another stack, so every policy and rule then waits that names a role or a group
//! outside the stack. A resource that depends on the custom resource is always deleted first.

use std::collections::{BTreeMap, BTreeSet};

use ebb_catalog::holds::is_holder;
use ebb_catalog::{helpers, is_custom_resource};
use ebb_model::cdkd::identity::short;
use ebb_model::cdkd::service_token;
use ebb_model::{Row, is_masked, json};

use super::emptied_elsewhere::is_of_cdk;
use super::{Cause, Link, Links, Survivor, follows};
use crate::Graph;

const FUNCTION: &str = "AWS::Lambda::Function";
const GROUP: &str = "AWS::EC2::SecurityGroup";
const ROLE: &str = "AWS::IAM::Role";

/// Returns an edge from each custom resource that the run deletes to each resource that its handler works with.
pub(super) fn edges(graph: &Graph, region: &str) -> Vec<(usize, usize)> {
    let links = Links::from_graph(graph, region);
    let own = OwnNames::from_graph(graph);
    let mut known_steps = BTreeMap::new();
    let mut edges = Vec::new();
    for (custom, node) in graph.nodes().iter().enumerate() {
        let has_handler = is_custom_resource(&node.row.resource_type) && service_token::read(&node.row.properties).is_ok();
        if !has_handler || node.fate.is_retained() {
            continue;
        }
        let working = working_for(&links, custom, &mut known_steps);
        let access = Access::new(&links, custom, &working, &own);
        for (other, other_node) in graph.nodes().iter().enumerate() {
            if working.contains(&other) || access.may_come_from(&other_node.row, &own) {
                edges.push((custom, other));
            }
        }
    }
    edges
}

/// Names a resource that another one needs to continue working, and the cause for which more is needed with it in turn.
#[derive(Clone, Copy)]
struct Needed {
    node: usize,
    then: Option<Cause>,
}

/// Returns what the custom resource `custom` names, and what that needs to continue working. Other custom resources are not among
/// these, because two of them on one bucket would wait for each other. Many share a handler, so `known_steps` remembers what was
/// found.
fn working_for(links: &Links<'_>, custom: usize, known_steps: &mut BTreeMap<Survivor, Vec<Needed>>) -> BTreeSet<usize> {
    // CDK's own handlers work only on their bucket or repository.
    let takes_all = !is_of_cdk(links.row(custom));
    let target = helpers::target(links.type_of(custom)).map(|target| target.property);
    let named = links.needed(custom, |_, property| takes_all || property == "ServiceToken" || Some(property) == target);
    let mut next: Vec<Needed> = named.into_iter().map(|node| Needed { node, then: Some(Cause::Neighbour) }).collect();
    let mut seen = BTreeSet::new();
    let mut working = BTreeSet::new();
    while let Some(Needed { node, then }) = next.pop() {
        if is_custom_resource(links.type_of(node)) {
            continue;
        }
        working.insert(node);
        let Some(cause) = then else { continue };
        let survivor = Survivor { node, cause };
        if seen.insert(survivor) {
            next.extend_from_slice(known_steps.entry(survivor).or_insert_with(|| needed_by(links, survivor)));
        }
    }
    working
}

/// Returns the resources that stay directly with `survivor`, without looking for handlers.
fn needed_by(links: &Links<'_>, survivor: Survivor) -> Vec<Needed> {
    let mut needed = Vec::new();
    for link in Link::ALL {
        // These lead only to custom resources, and take long to find.
        if matches!(link, Link::MayEmpty | Link::Empties | Link::Handler) {
            continue;
        }
        if let Some(follow) = follows(survivor.cause, link) {
            needed.extend(links.from(survivor.node, link).into_iter().map(|node| Needed { node, then: follow.then }));
        }
    }
    needed
}

/// Holds the functions, security groups and roles that the run records, each as [`name`] gives it.
#[derive(Default)]
struct OwnNames {
    functions: BTreeSet<String>,
    groups: BTreeSet<String>,
    roles: BTreeSet<String>,
}

impl OwnNames {
    fn from_graph(graph: &Graph) -> OwnNames {
        let mut own = OwnNames::default();
        for node in graph.nodes() {
            let names = match node.row.resource_type.as_str() {
                FUNCTION => &mut own.functions,
                GROUP => &mut own.groups,
                ROLE => &mut own.roles,
                _ => continue,
            };
            names.extend(node.row.physical_id.as_deref().map(name));
        }
        own
    }
}

/// Holds the security groups and roles with which a handler works. They can be another stack's, so no link leads to them.
#[derive(Default)]
struct Access {
    groups: BTreeSet<String>,
    roles: BTreeSet<String>,
    /// Says whether one of the handler's functions is another stack's, or the state hides its role or its groups. The handler may
    /// then have any role or group that the run does not record.
    is_unknown: bool,
}

impl Access {
    fn new(links: &Links<'_>, custom: usize, working: &BTreeSet<usize>, own: &OwnNames) -> Access {
        let is_unknown = links.needed(custom, |_, property| property == "ServiceToken").is_empty();
        let mut access = Access { is_unknown, ..Access::default() };
        for &node in working {
            let row = links.row(node);
            if is_holder(&row.resource_type) {
                let groups = row.properties.values().flat_map(json::texts).filter(|text| text.starts_with("sg-"));
                access.groups.extend(groups.map(name));
            }
            let settings = texts(row, &["Role", "RoleArn", "VpcConfig"]);
            access.is_unknown |= settings.into_iter().any(is_masked);
            access.roles.extend(texts(row, &["Role", "RoleArn"]).into_iter().map(name));
            // CDK's provider framework and the subscription of a topic pass the request on.
            for called in texts(row, &["Environment", "Endpoint"]) {
                access.is_unknown |= called.contains(":function:") && !own.functions.contains(&name(called));
            }
        }
        access
    }

    /// Says whether `row` may be a rule for one of the groups, or a policy on one of the roles.
    fn may_come_from(&self, row: &Row, own: &OwnNames) -> bool {
        match row.resource_type.as_str() {
            "AWS::EC2::SecurityGroupEgress" | "AWS::EC2::SecurityGroupIngress" => {
                let ends = texts(row, &["GroupId", "SourceSecurityGroupId", "DestinationSecurityGroupId"]);
                ends.into_iter().any(|group| self.may_be_among(group, &self.groups, &own.groups))
            }
            "AWS::IAM::ManagedPolicy" | "AWS::IAM::Policy" | "AWS::IAM::RolePolicy" => {
                texts(row, &["Roles", "RoleName"]).into_iter().any(|role| self.may_be_among(role, &self.roles, &own.roles))
            }
            _ => false,
        }
    }

    /// Says whether the handler may use the role or group `id`. It is known to use those in `used`, and the run records those in
    /// `own`.
    fn may_be_among(&self, id: &str, used: &BTreeSet<String>, own: &BTreeSet<String>) -> bool {
        let name = name(id);
        used.contains(&name) || is_masked(id) && !used.is_empty() || self.is_unknown && !own.contains(&name)
    }
}

/// Returns all texts in these `properties` of the resource.
fn texts<'a>(row: &'a Row, properties: &[&str]) -> Vec<&'a str> {
    properties.iter().filter_map(|property| row.properties.get(*property)).flat_map(json::texts).collect()
}

/// Returns the name in an ID or ARN, without the rest of the ARN, such as the alias of a function. The result is in lower case,
/// because the names of roles have no case.
fn name(id: &str) -> String {
    short(id).split(':').next().unwrap_or_default().to_ascii_lowercase()
}
