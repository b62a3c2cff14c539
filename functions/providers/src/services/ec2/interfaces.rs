//! Network interfaces, which keep a subnet, a security group or a VPC from being deleted. Lambda deletes its own interfaces
//! only some minutes after the last function that used them. Ebb deletes Lambda's detached interfaces and no others.

use aws_sdk_ec2::types::{NetworkInterface, NetworkInterfaceStatus};

use super::filter;
use crate::prelude::*;

/// The beginning of the description of every interface that Lambda created.
const LAMBDAS: &str = "AWS Lambda VPC ENI-";

#[derive(Clone, Copy, Debug)]
pub(crate) enum InterfaceFilter<'a> {
    Subnet(&'a str),
    Group(&'a str),
    Vpc(&'a str),
}

/// The interfaces that are left after [`release_lambda_interfaces`].
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Leftover {
    /// The number of Lambda's interfaces that this call deleted.
    pub(crate) released: usize,
    /// Lambda's interfaces that are still attached or could not be deleted.
    pub(crate) lambdas: Vec<String>,
    /// Other interfaces: Ebb never changes them.
    pub(crate) others: Vec<String>,
}

impl Leftover {
    /// The progress if only Lambda's interfaces are left. `None` if something else uses the resource.
    pub(crate) fn lambda_only(&self, cx: &Cx<'_>) -> Option<Progress> {
        if self.released > 0 {
            let note = format!("Ebb deleted {} detached network interfaces of Lambda", self.released);
            return Some(Progress::in_progress(Duration::from_secs(1), note));
        }
        if self.others.is_empty() && !self.lambdas.is_empty() {
            let note = format!("Lambda still uses {}", self.lambdas.join(", "));
            // As an error, because each poll is another delete call, and EC2 allows only a few of them.
            let progress = Progress::in_progress(Duration::from_secs(15), note);
            return Some(progress.after_error(Reason::aws("DependencyViolation"), cx.clock.now()));
        }
        None
    }
}

/// Deletes Lambda's detached interfaces (`available`) that match `filter`, and names all that are left. An interface that
/// cannot be deleted is no error: the next call tries again.
pub(crate) async fn release_lambda_interfaces(cx: &Cx<'_>, filter: InterfaceFilter<'_>) -> Result<Leftover> {
    let mut left = Leftover::default();
    for interface in find(cx, filter).await? {
        let Some(id) = interface.network_interface_id() else { continue };
        if !interface.description().is_some_and(|d| d.starts_with(LAMBDAS)) {
            left.others.push(name(&interface));
            continue;
        }
        if interface.status() != Some(&NetworkInterfaceStatus::Available) || !cx.has_time() {
            left.lambdas.push(name(&interface));
            continue;
        }
        cx.fence.check().await?;
        match cx.aws.ec2().delete_network_interface().network_interface_id(id).send().await.map_err(CallError::from) {
            Ok(_) => left.released += 1,
            Err(call) if call.is(&["InvalidNetworkInterfaceID.NotFound"]) => left.released += 1,
            Err(call) if call.fence_closed => return Err(call.into()),
            Err(call) => left.lambdas.push(format!("{}: {}", name(&interface), call.code)),
        }
    }
    Ok(left)
}

/// The interfaces that match a filter. Ebb checks each of them again, because an endpoint may ignore the filter.
pub(super) async fn find(cx: &Cx<'_>, wanted: InterfaceFilter<'_>) -> Result<Vec<NetworkInterface>> {
    let call = cx.aws.ec2().describe_network_interfaces().filters(match wanted {
        InterfaceFilter::Subnet(id) => filter("subnet-id", [id]),
        InterfaceFilter::Group(id) => filter("group-id", [id]),
        InterfaceFilter::Vpc(id) => filter("vpc-id", [id]),
    });
    let mut found = call.into_paginator().items().send().try_collect().await.of_another_resource()?;
    found.retain(|interface| match wanted {
        InterfaceFilter::Subnet(id) => interface.subnet_id() == Some(id),
        InterfaceFilter::Group(id) => interface.groups().iter().any(|group| group.group_id() == Some(id)),
        InterfaceFilter::Vpc(id) => interface.vpc_id() == Some(id),
    });
    Ok(found)
}

/// The interface with its purpose, its owner and its status, for people.
pub(super) fn name(interface: &NetworkInterface) -> String {
    let instance = interface.attachment().and_then(|a| a.instance_id());
    let owner = instance.or(interface.requester_id()).or(interface.owner_id()).unwrap_or("unknown");
    let what = interface.description().filter(|d| !d.is_empty()).unwrap_or("no description");
    let status = interface.status().map_or("unknown", NetworkInterfaceStatus::as_str);
    format!("{} ({what}; owner {owner}; {status})", interface.network_interface_id().unwrap_or("an interface"))
}
