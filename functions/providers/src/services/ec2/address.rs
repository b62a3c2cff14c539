//! Elastic IP addresses. Ebb only removes an address from an instance if this resource put it there. AWS frees the address of
//! a NAT gateway or a load balancer when it deletes that resource.

use std::net::IpAddr;

use aws_sdk_ec2::types::Address;

use super::holders::{class_of_instance, class_of_interface};
use super::{filter, interfaces};
use crate::blockers;
use crate::blockers::holders::{Fit, deletes_one, holder};
use crate::blockers::shared_reads::Batch;
use crate::prelude::*;

const ALLOCATION: &str = "eipalloc-";

/// Returns the address's allocation id, or else its public IP. The recorded id is `public IP|allocation id` or one of them.
fn recorded(r: &Resource) -> Result<&str> {
    let parts = || r.physical_id.split('|').chain(r.attributes.get("AllocationId").and_then(Value::as_str));
    let found = parts().find(|part| part.starts_with(ALLOCATION)).or_else(|| parts().find(|part| part.parse::<IpAddr>().is_ok()));
    found.ok_or_else(|| ProviderError::malformed_id("public IP|allocation id"))
}

pub(crate) async fn exists(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    Ok(find(cx, recorded(r)?).await?.is_some())
}

/// Releases an Elastic IP address, after taking it from the instance that its record names.
pub(crate) async fn eip(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let recorded = recorded(r)?;
    // Without the group, AWS does not find an address of a Local Zone or a Wavelength Zone, and Ebb would take it for deleted.
    let border_group = optional(r, "NetworkBorderGroup")?.map(str::to_owned);
    // If the instance is masked, the id still identifies the address.
    let instance = r.address("InstanceId").ok().flatten();
    let allocation = match instance {
        None if recorded.starts_with(ALLOCATION) => recorded.to_owned(),
        _ => {
            let Some(found) = find(cx, recorded).await? else { return Ok(Progress::AlreadyGone) };
            let on_instance = instance.is_some() && found.instance_id() == instance;
            if on_instance && let Some(association) = found.association_id() {
                cx.fence.check().await?;
                let disassociate = cx.aws.ec2().disassociate_address().association_id(association);
                disassociate.send().await.ignore(&["InvalidAssociationID.NotFound"])?;
            }
            found.allocation_id.ok_or_else(|| ProviderError::missing("allocation id"))?
        }
    };
    cx.fence.check().await?;
    let release = cx.aws.ec2().release_address().allocation_id(&allocation).set_network_border_group(border_group);
    let Some(call) = release.send().await.in_use(cx)? else { return Ok(Progress::DELETED) };
    still_in_use(call, &allocation, r, cx).await
}

/// Explains a refused release: the address is gone, or the error names what it is on.
/// Without an association, `AuthFailure` is a denial.
async fn still_in_use(call: CallError, allocation: &str, r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let Some(found) = find(cx, allocation).await? else { return Ok(Progress::AlreadyGone) };
    if found.association_id().is_some() {
        return Err(blockers::in_use(call, &user(&found, r, cx).await?).into());
    }
    if call.is(&["AuthFailure"]) {
        return Err(DeleteError { kind: ErrorKind::Denied, ..classify(&call, cx.known) }.into());
    }
    Err(call.into())
}

/// Returns the instance or the interface that the address is associated with, if there is one.
pub(crate) async fn blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let id = recorded(r)?;
    let found = if id.starts_with(ALLOCATION) {
        let batch = Batch::with(id, ALLOCATION, Batch::EC2, cx).await?;
        let call = cx.aws.ec2().describe_addresses().filters(filter("allocation-id", &batch.ids));
        let all = batch.read("addresses", async { Ok(call.send().await?.addresses.unwrap_or_default()) }).await?;
        all.iter().find(|address| address.allocation_id() == Some(id)).cloned()
    } else {
        find(cx, id).await?
    };
    match found.filter(|address| address.association_id().is_some()) {
        Some(address) => user(&address, r, cx).await,
        None => Ok(Vec::new()),
    }
}

/// What an associated address is on.
async fn user<'a>(address: &Address, r: &Resource, cx: &Cx<'_>) -> Blockers<'a> {
    let (instance, interface) = (address.instance_id().filter(|id| !id.is_empty()), address.network_interface_id());
    let name = match (instance, interface) {
        (Some(instance), _) => instance.to_owned(),
        (None, Some(interface)) => format!("{interface} (owner {})", address.network_interface_owner_id().unwrap_or("unknown")),
        (None, None) => "an association".to_owned(),
    };
    let class = async {
        let is_it = |text: &str| [address.allocation_id(), address.public_ip()].contains(&Some(text));
        let fit = |properties: &Map<String, Value>| {
            Fit::from_value(properties.get("AllocationId"), &is_it).max(Fit::from_value(properties.get("EIP"), &is_it))
        };
        let by_association = deletes_one(|recorded| recorded.resource_type == "AWS::EC2::EIPAssociation", fit, cx).await?;
        match (instance, interface) {
            _ if by_association != Fit::No => Ok(by_association.class()),
            // The delete takes the address from the instance that it was deployed for.
            (Some(_), _) if instance == r.address("InstanceId").ok().flatten() => Ok(Class::Own),
            (Some(instance), _) => class_of_instance(instance, cx).await,
            (None, Some(interface)) => match interfaces::with_id(interface, cx).await? {
                Some(interface) => class_of_interface(&interface, cx).await,
                None => Ok(Class::Uncertain),
            },
            (None, None) => Ok(Class::Uncertain),
        }
    };
    Ok(vec![holder(name, class, cx).await?])
}

/// Reads the address with this allocation id or public IP, or returns `None` if it does not exist.
async fn find(cx: &Cx<'_>, id: &str) -> Result<Option<Address>> {
    let describe = cx.aws.ec2().describe_addresses();
    let describe = if id.starts_with(ALLOCATION) { describe.allocation_ids(id) } else { describe.public_ips(id) };
    let found = describe.send().await.ignore(cx.known.gone)?.and_then(|a| a.addresses).unwrap_or_default();
    Ok(found.into_iter().find(|address| [address.allocation_id(), address.public_ip()].contains(&Some(id))))
}
