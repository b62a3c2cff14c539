//! Network interfaces, which block the delete of a subnet, a security group or a VPC.

use aws_sdk_ec2::types::{NetworkInterface, NetworkInterfaceStatus, OperatorResponse};

use super::filter;
use crate::prelude::*;

/// How the description of an interface of Lambda begins.
pub(crate) const LAMBDA_DESCRIPTION: &str = "AWS Lambda VPC ENI-";

#[derive(Clone, Copy, Debug)]
pub(crate) enum InterfaceFilter<'a> {
    Subnet(&'a str),
    Group(&'a str),
    Vpc(&'a str),
}

/// The interfaces that match a filter. Ebb checks each of them again, because an endpoint may ignore the filter.
pub(crate) async fn find(cx: &Cx<'_>, wanted: InterfaceFilter<'_>) -> Result<Vec<NetworkInterface>> {
    // A list can hide the interfaces of workloads that a service manages, although they block deletes like any other:
    // https://docs.aws.amazon.com/AWSEC2/latest/UserGuide/amazon-ec2-managed-instances.html#managed-resource-visibility-settings
    let call = cx.aws.ec2().describe_network_interfaces().include_managed_resources(true).filters(match wanted {
        InterfaceFilter::Subnet(id) => filter("subnet-id", [id]),
        InterfaceFilter::Group(id) => filter("group-id", [id]),
        InterfaceFilter::Vpc(id) => filter("vpc-id", [id]),
    });
    let mut found = call.into_paginator().items().send().try_collect().await.about_another_resource()?;
    found.retain(|interface| match wanted {
        InterfaceFilter::Subnet(id) => interface.subnet_id() == Some(id),
        InterfaceFilter::Group(id) => interface.groups().iter().any(|group| group.group_id() == Some(id)),
        InterfaceFilter::Vpc(id) => interface.vpc_id() == Some(id),
    });
    Ok(found)
}

/// Reads the network interface with this ID, or returns `None` if the answer lacks it. AWS's "not found" is an error.
pub(super) async fn with_id(id: &str, cx: &Cx<'_>) -> Result<Option<NetworkInterface>> {
    let answer = cx.aws.ec2().describe_network_interfaces().network_interface_ids(id).send().await?;
    Ok(answer.network_interfaces.into_iter().flatten().find(|interface| interface.network_interface_id() == Some(id)))
}

/// Whether a service, such as EKS in Auto Mode, creates and deletes the interface or instance that has this operator.
pub(super) fn is_managed(operator: Option<&OperatorResponse>) -> bool {
    operator.is_some_and(|operator| operator.managed() == Some(true))
}

/// The interface with its purpose, its requester and its status, for people.
pub(super) fn name(interface: &NetworkInterface) -> String {
    let instance = interface.attachment().and_then(|a| a.instance_id());
    let owner = instance.or(interface.requester_id()).or(interface.owner_id()).unwrap_or("unknown");
    let what = interface.description().filter(|d| !d.is_empty()).unwrap_or("no description");
    let status = interface.status().map_or("unknown", NetworkInterfaceStatus::as_str);
    format!("{} ({what}; owner {owner}; {status})", interface.network_interface_id().unwrap_or("an interface"))
}
