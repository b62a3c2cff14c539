//! NAT gateways. A NAT gateway that is being deleted still uses its subnet, its address and the internet gateway, so Ebb
//! polls until it is deleted.

use aws_sdk_ec2::types::NatGatewayState;

use crate::prelude::*;

/// Deletes a NAT gateway, and polls until it is deleted.
pub(crate) async fn nat_gateway(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    // AWS may answer "not found" for a gateway that is being deleted, so `delete_state` decides.
    let delete = cx.remove(cx.aws.ec2().delete_nat_gateway().nat_gateway_id(&r.physical_id).send());
    Ok(delete_and_poll(delete, delete_state(r, cx), cx).await?.unwrap_or(cx.deleting("the NAT gateway is being deleted")))
}

/// Reads how far the gateway's delete is, and counts a failed gateway as deleted.
/// AWS still lists a deleted gateway for about an hour. A failed gateway never worked, and AWS deletes it by itself.
async fn delete_state(r: &Resource, cx: &Cx<'_>) -> Result<DeleteState> {
    let answer = cx.aws.ec2().describe_nat_gateways().nat_gateway_ids(&r.physical_id).send().await.ignore(cx.known.gone)?;
    let gateways = answer.and_then(|a| a.nat_gateways).unwrap_or_default();
    let ours = gateways.iter().find(|g| g.nat_gateway_id() == Some(&r.physical_id));
    Ok(match ours.map(|g| g.state()) {
        None | Some(Some(NatGatewayState::Deleted | NatGatewayState::Failed)) => DeleteState::Deleted,
        Some(Some(NatGatewayState::Deleting)) => DeleteState::Deleting,
        Some(_) => DeleteState::Exists,
    })
}
