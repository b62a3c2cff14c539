//! Internet gateways, and attachments of internet gateways and VPN gateways to a VPC.

use aws_sdk_ec2::types::AttachmentStatus;

use super::dependents;
use crate::ids::parts;
use crate::prelude::*;

const NOT_ATTACHED: &[&str] = &[
    "Gateway.NotAttached",
    "InvalidInternetGatewayID.NotFound",
    "InvalidVpcID.NotFound",
    "InvalidVpnGatewayAttachment.NotFound",
    "InvalidVpnGatewayID.NotFound",
];

pub(crate) async fn internet_gateway(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let deleted = cx.aws.ec2().delete_internet_gateway().internet_gateway_id(&r.physical_id).send().await;
    let Some(call) = deleted.in_use(cx)? else { return Ok(Progress::DELETED) };
    Err(call.in_use_by(named("attachments", attached_to(cx, &r.physical_id).await)).into())
}

async fn attached_to(cx: &Cx<'_>, gateway: &str) -> Result<Vec<String>> {
    let answer = cx.aws.ec2().describe_internet_gateways().internet_gateway_ids(gateway).send().await?;
    let ours = answer.internet_gateways().iter().filter(|g| g.internet_gateway_id() == Some(gateway));
    Ok(ours.flat_map(|g| g.attachments()).filter_map(|a| Some(format!("{} (attached)", a.vpc_id()?))).collect())
}

/// The internet gateway, the VPN gateway and their VPC. In cdkd's form, the id starts with the gateway's id. In Cloud Control's form
/// it starts with the kind of gateway.
fn address(r: &Resource) -> Result<(Option<&str>, Option<&str>, &str)> {
    match parts(&r.physical_id) {
        Some(["IGW", vpc]) => Ok((Some(required(r, "InternetGatewayId")?), None, vpc)),
        Some(["VGW", vpc]) => Ok((None, Some(required(r, "VpnGatewayId")?), vpc)),
        Some([id, vpc]) if id.starts_with("igw-") => Ok((Some(id), optional(r, "VpnGatewayId")?, vpc)),
        Some([id, vpc]) if id.starts_with("vgw-") => Ok((None, Some(id), vpc)),
        _ => Err(ProviderError::unreadable_id("gateway id|VPC id")),
    }
}

/// AWS refuses to detach the gateway while the VPC has public addresses, such as that of a NAT gateway that is being deleted.
pub(crate) async fn attachment(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (internet, vpn, vpc) = address(r)?;
    let mut found = false;
    if let Some(gateway) = internet.filter(|_| !cx.is_requested()) {
        cx.fence.check().await?;
        let detached = cx.aws.ec2().detach_internet_gateway().internet_gateway_id(gateway).vpc_id(vpc).send().await;
        found |= match detached.map_err(CallError::from) {
            Ok(_) => true,
            Err(call) if call.is(NOT_ATTACHED) => false,
            Err(call) if is_in_use(&call, cx.known) => {
                let by = named("interfaces", dependents::public_interfaces_in(cx, vpc).await);
                return Err(call.in_use_by(by).into());
            }
            Err(call) => return Err(call.into()),
        };
    }
    let Some(gateway) = vpn else { return Ok(Progress::gone(!found)) };
    let detach = async { Ok(detach_vpn(cx, gateway, vpc).await? || found) };
    let detached = delete_and_poll(detach, delete_state(cx, gateway, vpc), cx).await?;
    Ok(detached.unwrap_or(cx.deleting("the VPN gateway is being detached")))
}

async fn detach_vpn(cx: &Cx<'_>, gateway: &str, vpc: &str) -> Result<bool> {
    cx.fence.check().await?;
    let detached = cx.aws.ec2().detach_vpn_gateway().vpn_gateway_id(gateway).vpc_id(vpc).send().await;
    Ok(detached.ignore(NOT_ATTACHED)?.is_some())
}

async fn delete_state(cx: &Cx<'_>, gateway: &str, vpc: &str) -> Result<DeleteState> {
    let answer = cx.aws.ec2().describe_vpn_gateways().vpn_gateway_ids(gateway).send().await.ignore(NOT_ATTACHED)?;
    let gateways = answer.and_then(|a| a.vpn_gateways).unwrap_or_default();
    let ours = gateways.iter().filter(|g| g.vpn_gateway_id() == Some(gateway)).flat_map(|g| g.vpc_attachments());
    let states = ours.filter(|a| a.vpc_id() == Some(vpc)).map(|a| match a.state() {
        Some(AttachmentStatus::Detached) => DeleteState::Deleted,
        Some(AttachmentStatus::Detaching) => DeleteState::Deleting,
        _ => DeleteState::Exists,
    });
    Ok(states.max_by_key(|seen| *seen as u8).unwrap_or(DeleteState::Deleted))
}
