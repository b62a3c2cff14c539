//! EC2: networks and the resources in them, instances and volumes; one file per kind of resource. A delete function only
//! changes its own resource, Lambda's detached interfaces (`owners.rs`) and what GuardDuty has put into a VPC that is
//! deleted (`guard_duty.rs`). The message names everything else that uses the resource.

pub(super) mod address;
mod dependents;
pub(super) mod endpoint;
pub(super) mod endpoint_service;
pub(super) mod gateway;
mod group_references;
mod guard_duty;
pub(super) mod holders;
pub(super) mod instance;
pub(super) mod interfaces;
pub(super) mod nat_gateway;
pub(super) mod network;
pub(super) mod network_acl;
mod owners;
pub(super) mod route_propagation;
pub(super) mod route_table;
pub(super) mod security_group;
pub(super) mod security_group_rule;
mod snapshot;
#[cfg(test)]
mod tests;
mod unnamed;
pub(super) mod volume;
pub(super) mod vpc;

use aws_sdk_ec2::types::Filter;

use crate::prelude::*;

/// One filter of a Describe call. An endpoint may ignore it, so the caller must check every returned item again.
fn filter(name: &str, values: impl IntoIterator<Item = impl Into<String>>) -> Filter {
    Filter::builder().name(name).set_values(Some(values.into_iter().map(Into::into).collect())).build()
}

/// The IDs of the security groups that have one of these names.
pub(super) async fn security_groups_named(names: &[String], cx: &Cx<'_>) -> Result<Vec<String>> {
    let call = cx.aws.ec2().describe_security_groups().filters(filter("group-name", names));
    let groups = call.into_paginator().items().send().try_collect().await.about_another_resource()?;
    let named = groups.into_iter().filter(|group| group.group_name.as_ref().is_some_and(|name| names.contains(name)));
    Ok(named.filter_map(|group| group.group_id).collect())
}

/// The first error about `id` in the answer of a batch call. An item without an id counts too, because Ebb sent only one id.
fn unsuccessful(items: &[aws_sdk_ec2::types::UnsuccessfulItem], id: &str) -> Result<(), CallError> {
    let ours = |item: &&aws_sdk_ec2::types::UnsuccessfulItem| item.resource_id().is_none_or(|r| r == id);
    match items.iter().find(ours).and_then(|item| item.error()) {
        Some(error) => Err(CallError::inside(error.code().unwrap_or_default(), error.message().unwrap_or_default())),
        None => Ok(()),
    }
}
