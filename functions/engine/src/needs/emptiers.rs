//! Finds the custom resources whose handlers can delete what is in a retained store.
//!
//! A saving stops every handler that knows the store ([`Link::MayEmpty`]). `Retain` stops only one that has the rights
//! ([`Link::Empties`]), because a handler that is not called is a leftover for a person, and CDK retains most stores by default.
//! For example, a handler that may only put objects into a retained bucket is called, and one with `grantReadWrite` is not.

use ebb_catalog::holds::is_holder;
use ebb_catalog::{Guard, helpers};
use ebb_model::cdkd::bucket_folder::DEPLOYMENT;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::{Row, json};

use super::emptied_elsewhere::is_of_cdk;
use super::statements::allows_delete;
use super::{Link, Links};
use crate::{Graph, Node, RunRecord};

const FUNCTION: &str = "AWS::Lambda::Function";
const MANAGED_POLICY: &str = "AWS::IAM::ManagedPolicy";
/// AWS's policies with such a name delete nothing in a store. CDK attaches the first kind to the role of each function.
const HARMLESS_POLICIES: [&str; 4] = ["/service-role/AWSLambda", "ExecutionRolePolicy", "ReadOnly", "/AWSXRay"];

/// Pairs a custom resource with a retained bucket or repository that its handler can empty.
pub(crate) struct Emptier<'a> {
    pub(crate) handler: &'a Node,
    pub(crate) container: &'a Node,
}

/// Returns the handlers that can empty a retained bucket or repository. The plan shows those that the run calls all the same.
pub(crate) fn emptiers<'a>(record: &RunRecord, graph: &'a Graph) -> Vec<Emptier<'a>> {
    let is_retained = |node: usize| record.resources.get(&graph.nodes()[node].id).is_some_and(|row| row.is_retained());
    emptiers_among(graph, &Links::from_graph(graph, &record.run.region), is_retained)
}

/// Returns the handlers that can empty a retained bucket or repository, for a caller that has the rows of the record by node.
pub(crate) fn emptiers_among<'a>(graph: &'a Graph, links: &Links<'_>, is_retained: impl Fn(usize) -> bool) -> Vec<Emptier<'a>> {
    let nodes = graph.nodes();
    let mut found = Vec::new();
    for (n, container) in nodes.iter().enumerate() {
        if is_retained(n) && ebb_catalog::find(&container.row.resource_type).guard == Some(Guard::Data) {
            let handlers = links.from(n, Link::MayEmpty).into_iter().filter(|&handler| can_empty(links, handler, n));
            found.extend(handlers.map(|handler| Emptier { handler: &nodes[handler], container }));
        }
    }
    found
}

/// Returns the custom resources whose handlers Ebb does not call if a policy retains `store`. See [`Link::Empties`].
pub(super) fn stopped_by_retain(links: &Links<'_>, store: usize) -> Vec<usize> {
    // Each handler depends on the log group of its function, which CDK retains by default.
    if links.type_of(store) == LOG_GROUP {
        return Vec::new();
    }
    let mut handlers = links.from(store, Link::MayEmpty);
    handlers.retain(|&handler| !has_explicit_delete(links.row(handler)) && can_empty(links, handler, store));
    handlers
}

/// Says whether the template itself says what the delete does: `retainOnDelete: false` of a `BucketDeployment`, or `onDelete` of
/// an `AwsCustomResource`. The second can have any type, but always has this property.
fn has_explicit_delete(handler: &Row) -> bool {
    handler.resource_type == DEPLOYMENT || handler.properties.contains_key("InstallLatestAwsSdk")
}

/// Says whether the handler may have the rights to delete what is in `store`. If the records do not show its rights, it may.
fn can_empty(links: &Links<'_>, handler: usize, store: usize) -> bool {
    let row = links.row(handler);
    if is_of_cdk(row) {
        return helpers::emptied_target(&row.resource_type, &row.properties).is_some();
    }
    // A database asks for a password, so no policy shows what the handler may do there.
    if is_holder(links.type_of(store)) {
        return true;
    }
    let Some(roles) = roles(links, handler) else { return true };
    roles.into_iter().any(|role| may_delete_in(links, role, store))
}

/// Returns the roles of the handler's function, and of the functions that this one names, as in CDK's provider framework. Returns
/// `None` if the run does not record the function or one of the roles.
fn roles(links: &Links<'_>, handler: usize) -> Option<Vec<usize>> {
    let mut functions = links.needed(handler, |used, property| used == FUNCTION && property == "ServiceToken");
    if functions.is_empty() {
        return None;
    }
    let mut roles = Vec::new();
    while let Some(&function) = functions.get(roles.len()) {
        roles.push(*links.needed(function, |_, property| property == "Role").first()?);
        for called in links.needed(function, |used, _| used == FUNCTION) {
            if !functions.contains(&called) {
                functions.push(called);
            }
        }
    }
    Some(roles)
}

/// Says whether a policy of `role` or of `store` may let that role delete what is in the store.
fn may_delete_in(links: &Links<'_>, role: usize, store: usize) -> bool {
    let own_managed = links.needed(role, |used, _| used == MANAGED_POLICY);
    for arn in links.row(role).properties.get("ManagedPolicyArns").into_iter().flat_map(json::texts) {
        let is_own = own_managed.iter().any(|&policy| links.row(policy).physical_id.as_deref() == Some(arn));
        let is_harmless = arn.contains(":aws:policy/") && HARMLESS_POLICIES.iter().any(|name| arn.contains(name));
        if !is_own && !is_harmless {
            return true;
        }
    }
    let mut admitting = links.from(store, Link::Setting);
    admitting.retain(|&policy| links.named(policy).iter().any(|named| named.target == role));
    let policies = [vec![role], own_managed, links.from(role, Link::Setting), admitting].concat();
    policies.into_iter().any(|policy| allows_delete(links.row(policy), links.row(store)))
}
