//! VPCs, their subnets and their flow logs. The log group or the bucket of a flow log keeps the data.
use super::dependents::InVpc;
use super::interfaces::{InterfaceFilter, release_lambda_interfaces};
use super::{guard_duty, unsuccessful};
use crate::prelude::*;

/// A VPC may contain resources from outside the stack. The message names them, and Ebb deletes only GuardDuty's.
pub(crate) async fn vpc(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let answer = cx.aws.ec2().delete_vpc().vpc_id(&r.physical_id).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(guard_duty::deleted(cx)) };
    let found = InVpc::find(cx, &r.physical_id).await;
    guard_duty::leave_vpc(&r.physical_id, &found, cx).await?.ok_or_else(|| call.in_use_by(found.names()).into())
}

/// Lambda deletes its interfaces minutes after its functions, and they belong to no resource of the stack, so the delete of
/// the subnet also deletes them.
pub(crate) async fn subnet(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let answer = cx.aws.ec2().delete_subnet().subnet_id(&r.physical_id).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(guard_duty::deleted(cx)) };
    let left = release_lambda_interfaces(cx, InterfaceFilter::Subnet(&r.physical_id)).await?;
    if let Some(progress) = left.lambda_only(cx) {
        return Ok(progress);
    }
    guard_duty::leave_subnet(r, cx).await?.ok_or_else(|| call.in_use_by([left.lambdas, left.others].concat()).into())
}

/// The call also succeeds if an item fails, and its answer contains the error.
pub(crate) async fn flow_log(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let answer = cx.aws.ec2().delete_flow_logs().flow_log_ids(&r.physical_id).send().await?;
    unsuccessful(answer.unsuccessful(), &r.physical_id)?;
    Ok(Progress::DELETED)
}
