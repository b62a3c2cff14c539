//! VPCs, their subnets and their flow logs. The data of a flow log stays in its log group or bucket.

use super::unsuccessful;
use crate::blockers;
use crate::prelude::*;

/// Deletes a VPC. If it is in use, Ebb removes, awaits or names what is in it.
pub(crate) async fn vpc(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let answer = cx.aws.ec2().delete_vpc().vpc_id(&r.physical_id).send().await;
    let Some(refusal) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    blockers::after_refusal(refusal, r, cx).await
}

/// Deletes a subnet. If it is in use, Ebb removes, awaits or names what has interfaces in it.
pub(crate) async fn subnet(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let answer = cx.aws.ec2().delete_subnet().subnet_id(&r.physical_id).send().await;
    let Some(refusal) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    blockers::after_refusal(refusal, r, cx).await
}

/// Deletes a flow log. The call also succeeds if an item fails, and its answer contains the error.
pub(crate) async fn flow_log(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let answer = cx.aws.ec2().delete_flow_logs().flow_log_ids(&r.physical_id).send().await?;
    unsuccessful(answer.unsuccessful(), &r.physical_id)?;
    Ok(Progress::DELETED)
}
