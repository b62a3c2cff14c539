//! Functions. Ebb first removes a function from its VPC, so that Lambda starts to delete the function's network interfaces.
//! The deletes of subnets and security groups wait for the rest of them.

use aws_sdk_lambda::types::{LastUpdateStatus, VpcConfig};

use super::{FunctionName, not_deleted};
use crate::prelude::*;

const FIRST_POLL: Duration = Duration::from_secs(2);
const CALLBACK_DELAY: Duration = Duration::from_secs(10);
/// After this time Ebb deletes the function anyway. The worst result is that Lambda's interfaces stay longer.
const MAX_DETACH_TIME: Millis = 600_000;
const DETACHED_AT: &str = "detached";

pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    // With a qualifier, AWS would only delete that version and keep the function.
    let name = FunctionName::parse(&r.physical_id, cx.aws.region())?.function;
    if is_in_vpc(r) && !is_detached(name, cx).await? {
        let since = callback_context::number(cx, DETACHED_AT);
        let callback_delay = if since.is_none() { FIRST_POLL } else { CALLBACK_DELAY };
        let context = json!({ DETACHED_AT: since.unwrap_or(cx.clock.now()) });
        return Ok(Progress::in_progress_with(callback_delay, "Lambda is removing the function from its VPC", context));
    }
    cx.fence.check().await?;
    cx.aws.lambda().delete_function().function_name(name).send().await.map_err(|error| not_deleted(error, cx))?;
    Ok(Progress::DELETED)
}

fn is_in_vpc(r: &Resource) -> bool {
    let subnets = r.properties.get("VpcConfig").and_then(|vpc| vpc.get("SubnetIds")).and_then(Value::as_array);
    subnets.is_some_and(|subnets| !subnets.is_empty())
}

/// Whether Ebb can delete the function now. A delete during the update would stop the removal from the VPC.
async fn is_detached(name: &str, cx: &Cx<'_>) -> Result<bool> {
    let lambda = cx.aws.lambda();
    let in_progress = |status: Option<&LastUpdateStatus>| status == Some(&LastUpdateStatus::InProgress);
    if let Some(since) = callback_context::number(cx, DETACHED_AT) {
        if cx.clock.now().saturating_sub(since) >= MAX_DETACH_TIME {
            return Ok(true);
        }
        return match lambda.get_function().function_name(name).send().await.map_err(CallError::from) {
            Ok(found) => Ok(!in_progress(found.configuration().and_then(|c| c.last_update_status()))),
            Err(error) if error.is(cx.known.gone) => Err(error.into()),
            Err(_) => Ok(false),
        };
    }
    cx.fence.check().await?;
    let no_vpc = VpcConfig::builder().set_subnet_ids(Some(Vec::new())).set_security_group_ids(Some(Vec::new())).build();
    match lambda.update_function_configuration().function_name(name).vpc_config(no_vpc).send().await.map_err(CallError::from) {
        Ok(updated) => Ok(!in_progress(updated.last_update_status())),
        Err(error) if error.is(cx.known.gone) || error.fence_closed => Err(error.into()),
        Err(error) => {
            tracing::warn!(function = name, code = %error.code, "the function could not be removed from its VPC");
            Ok(true)
        }
    }
}
