//! VPC endpoints. A gateway endpoint is deleted at once; an interface endpoint first deletes its network interfaces.

use aws_sdk_ec2::types::{State, VpcEndpoint};

use super::unsuccessful;
use crate::prelude::*;

/// Deletes a VPC endpoint, and polls until it is gone.
pub(crate) async fn endpoint(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    Ok(delete_and_poll(delete(r, cx), delete_state(r, cx), cx).await?.unwrap_or(cx.deleting("the endpoint is being deleted")))
}

/// Sends the delete, and says whether the endpoint existed.
/// The call succeeds for a missing endpoint too, and its answer contains the error.
async fn delete(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    cx.fence.check().await?;
    let answer = cx.aws.ec2().delete_vpc_endpoints().vpc_endpoint_ids(&r.physical_id).send().await;
    match answer.map_err(CallError::from).and_then(|a| unsuccessful(a.unsuccessful(), &r.physical_id)) {
        Ok(()) => Ok(true),
        Err(call) if call.is(cx.known.gone) => Ok(false),
        Err(call) => Err(call.into()),
    }
}

/// Reads whether the endpoint is deleted, is being deleted or still exists.
async fn delete_state(r: &Resource, cx: &Cx<'_>) -> Result<DeleteState> {
    let answer = cx.aws.ec2().describe_vpc_endpoints().vpc_endpoint_ids(&r.physical_id).send().await.ignore(cx.known.gone)?;
    let endpoints = answer.and_then(|a| a.vpc_endpoints).unwrap_or_default();
    let ours = endpoints.iter().find(|e| e.vpc_endpoint_id() == Some(&r.physical_id));
    Ok(match ours.map(state).as_deref() {
        None | Some("deleted") => DeleteState::Deleted,
        Some("deleting") => DeleteState::Deleting,
        Some(_) => DeleteState::Exists,
    })
}

/// Returns the endpoint's state in lower case: EC2 returns `deleted`, but the API model and other endpoints say `Deleted`.
pub(super) fn state(endpoint: &VpcEndpoint) -> String {
    endpoint.state().map(State::as_str).unwrap_or_default().to_lowercase()
}
