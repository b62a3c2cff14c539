//! Internet gateways, and attachments of internet gateways and VPN gateways to a VPC.

use aws_sdk_ec2::types::AttachmentStatus;

use super::filter;
use super::holders::class_of_interface;
use super::interfaces::{self, InterfaceFilter};
use crate::blockers;
use crate::blockers::holders::{Fit, class_of_existing, deletes_one_naming, departs, holder};
use crate::blockers::shared_reads::Batch;
use crate::ids::parts;
use crate::prelude::*;

const ATTACHMENT: &str = "AWS::EC2::VPCGatewayAttachment";
const NOT_ATTACHED: &[&str] = &[
    "Gateway.NotAttached",
    "InvalidInternetGatewayID.NotFound",
    "InvalidVpcID.NotFound",
    "InvalidVpnGatewayAttachment.NotFound",
    "InvalidVpnGatewayID.NotFound",
];

/// Deletes an internet gateway. If it is in use, the error names the VPC to which it is attached.
pub(crate) async fn internet_gateway(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let deleted = cx.aws.ec2().delete_internet_gateway().internet_gateway_id(&r.physical_id).send().await;
    let Some(call) = deleted.in_use(cx)? else { return Ok(Progress::DELETED) };
    blockers::after_refusal(call, r, cx).await
}

/// The VPC to which an internet gateway is attached.
pub(crate) async fn attachments<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let batch = Batch::with(&r.physical_id, "igw-", Batch::EC2, cx).await?;
    let call = cx.aws.ec2().describe_internet_gateways().filters(filter("internet-gateway-id", &batch.ids));
    let all = batch.read("gateways", async { Ok(call.send().await?.internet_gateways.unwrap_or_default()) }).await?;
    let mut found = Vec::new();
    let Some(gateway) = all.iter().find(|gateway| gateway.internet_gateway_id() == Some(&r.physical_id)) else {
        return Ok(found);
    };
    for attachment in gateway.attachments() {
        let Some(vpc) = attachment.vpc_id() else { continue };
        let is_ending = matches!(attachment.state(), Some(AttachmentStatus::Detaching | AttachmentStatus::Detached));
        let class = async {
            // Cloud Control's ID has the kind of the gateway in place of its ID.
            if departs(ATTACHMENT, &format!("IGW|{vpc}"), cx).await? {
                return Ok(Class::Own);
            }
            class_of_existing(ATTACHMENT, &format!("{}|{vpc}", r.physical_id), is_ending, cx).await
        };
        found.push(holder(format!("{vpc} (attached)"), class, cx).await?);
    }
    Ok(found)
}

/// The interfaces with a public address in the VPC of an attachment: AWS does not detach an internet gateway while there is one.
pub(crate) async fn public_addresses<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let mut found = Vec::new();
    let (Some(_), _, vpc) = address(r)? else { return Ok(found) };
    for interface in interfaces::find(cx, InterfaceFilter::Vpc(vpc)).await? {
        if interface.association().is_some_and(|association| association.public_ip().is_some()) {
            let class = async {
                // The delete of an address of the run, or of its association, takes it from the interface.
                let address = interface.association().and_then(|association| association.allocation_id());
                match address {
                    Some(address) if departs("AWS::EC2::EIP", address, cx).await? => Ok(Class::Own),
                    Some(address) => match deletes_one_naming(&["AWS::EC2::EIPAssociation"], address, cx).await? {
                        Fit::No => class_of_interface(&interface, cx).await,
                        fit => Ok(fit.class()),
                    },
                    None => class_of_interface(&interface, cx).await,
                }
            };
            found.push(holder(interfaces::name(&interface), class, cx).await?);
        }
    }
    Ok(found)
}

/// The internet gateway, the VPN gateway and their VPC. In cdkd's form, the id starts with the gateway's id. In Cloud Control's form
/// it starts with the kind of gateway.
fn address(r: &Resource) -> Result<(Option<&str>, Option<&str>, &str)> {
    match parts(&r.physical_id) {
        Some(["IGW" | "InternetGateway", vpc]) => Ok((Some(required(r, "InternetGatewayId")?), None, vpc)),
        Some(["VGW" | "VPN", vpc]) => Ok((None, Some(required(r, "VpnGatewayId")?), vpc)),
        Some([id, vpc]) if id.starts_with("igw-") => Ok((Some(id), optional(r, "VpnGatewayId")?, vpc)),
        Some([id, vpc]) if id.starts_with("vgw-") => Ok((None, Some(id), vpc)),
        _ => Err(ProviderError::unreadable_id("gateway id|VPC id")),
    }
}

/// Detaches the recorded internet gateway, VPN gateway or both from the VPC, and polls until a VPN gateway is detached.
/// AWS refuses to detach the gateway while the VPC has public addresses, such as that of a NAT gateway that is being deleted.
pub(crate) async fn attachment(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (internet, vpn, vpc) = address(r)?;
    let mut found = false;
    if !cx.is_requested()
        && let Some(gateway) = internet
    {
        cx.fence.check().await?;
        let detached = cx.aws.ec2().detach_internet_gateway().internet_gateway_id(gateway).vpc_id(vpc).send().await;
        found |= match detached.map_err(CallError::from) {
            Ok(_) => true,
            Err(call) if call.is(NOT_ATTACHED) => false,
            Err(call) if is_in_use(&call, cx.known) => return blockers::after_refusal(call, r, cx).await,
            Err(call) => return Err(call.into()),
        };
    }
    let Some(gateway) = vpn else { return Ok(Progress::gone(!found)) };
    let detach = async { Ok(detach_vpn(cx, gateway, vpc).await? || found) };
    let detached = delete_and_poll(detach, delete_state(cx, gateway, vpc), cx).await?;
    Ok(detached.unwrap_or(cx.deleting("the VPN gateway is being detached")))
}

/// Detaches a VPN gateway from the VPC, and says whether it was attached.
async fn detach_vpn(cx: &Cx<'_>, gateway: &str, vpc: &str) -> Result<bool> {
    cx.fence.check().await?;
    let detached = cx.aws.ec2().detach_vpn_gateway().vpn_gateway_id(gateway).vpc_id(vpc).send().await;
    Ok(detached.ignore(NOT_ATTACHED)?.is_some())
}

/// Reads whether the VPN gateway is detached from the VPC, is being detached or is still attached.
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
