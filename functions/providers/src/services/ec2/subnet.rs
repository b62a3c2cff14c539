//! Subnets.

use ebb_core::{Progress, Resource};

use super::interfaces::{InterfaceFilter, release_lambda_interfaces};
use crate::Cx;
use crate::call::{CallError, DeleteResult};
use crate::classify::is_in_use;

/// Lambda deletes its interfaces minutes after its functions, and they belong to no resource of the stack, so the delete of
/// the subnet also deletes them.
pub(crate) async fn subnet(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let call = match cx.aws.ec2().delete_subnet().subnet_id(&r.physical_id).send().await.map_err(CallError::from) {
        Ok(_) => return Ok(Progress::DELETED),
        Err(call) if is_in_use(&call, cx.known) => call,
        Err(call) => return Err(call.into()),
    };
    let left = release_lambda_interfaces(cx, &InterfaceFilter::subnet(&r.physical_id)).await?;
    match left.lambda_only(cx) {
        Some(progress) => Ok(progress),
        None => Err(call.in_use_by([left.lambdas, left.others].concat()).into()),
    }
}
