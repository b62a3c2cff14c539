//! Elastic IP addresses. Ebb only removes an address from an instance if this resource put it there. AWS frees the address of
//! a NAT gateway or a load balancer when it deletes that resource.

use std::net::IpAddr;

use aws_sdk_ec2::types::Address;

use crate::prelude::*;

const ALLOCATION: &str = "eipalloc-";

/// The recorded id is `public IP|allocation id` or one of them. Ebb prefers the allocation id.
fn recorded(r: &Resource) -> Result<&str> {
    let parts = || r.physical_id.split('|').chain(r.attributes.get("AllocationId").and_then(Value::as_str));
    let found = parts().find(|part| part.starts_with(ALLOCATION)).or_else(|| parts().find(|part| part.parse::<IpAddr>().is_ok()));
    found.ok_or_else(|| ProviderError::malformed_id("public IP|allocation id"))
}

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
            if let Some(association) = found.association_id().filter(|_| on_instance) {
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
    still_in_use(call, cx, &allocation).await
}

async fn still_in_use(call: CallError, cx: &Cx<'_>, allocation: &str) -> DeleteResult {
    let Some(found) = find(cx, allocation).await? else { return Ok(Progress::AlreadyGone) };
    if found.association_id().is_some() {
        let user = match (found.instance_id().filter(|id| !id.is_empty()), found.network_interface_id()) {
            (Some(instance), _) => instance.to_owned(),
            (None, Some(interface)) => {
                format!("{interface} (owner {})", found.network_interface_owner_id().unwrap_or("unknown"))
            }
            (None, None) => "an association".to_owned(),
        };
        return Err(call.in_use_by(vec![user]).into());
    }
    if call.is(&["AuthFailure"]) {
        return Err(DeleteError { kind: ErrorKind::Denied, ..classify(&call, cx.known) }.into());
    }
    Err(call.into())
}

async fn find(cx: &Cx<'_>, id: &str) -> Result<Option<Address>> {
    let describe = cx.aws.ec2().describe_addresses();
    let describe = if id.starts_with(ALLOCATION) { describe.allocation_ids(id) } else { describe.public_ips(id) };
    let found = describe.send().await.ignore(cx.known.gone)?.and_then(|a| a.addresses).unwrap_or_default();
    Ok(found.into_iter().find(|address| [address.allocation_id(), address.public_ip()].contains(&Some(id))))
}
