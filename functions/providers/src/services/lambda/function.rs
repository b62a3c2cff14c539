//! Functions. Ebb first removes a function from its VPC, so that Lambda starts to delete the function's network interfaces.
//! The deletes of subnets and security groups wait for the rest of them, or else `interfaces.rs` does.

use std::time::Duration;

use aws_sdk_lambda::types::{LastUpdateStatus, VpcConfig};
use aws_smithy_types::DateTime;
use aws_smithy_types::date_time::Format;
use ebb_catalog::THROTTLES;
use ebb_model::Instant;

use super::{FunctionName, interfaces, not_deleted};
use crate::prelude::*;

const FIRST_POLL: Duration = Duration::from_secs(2);
const CALLBACK_DELAY: Duration = Duration::from_secs(10);
/// After this time Ebb deletes the function anyway. The worst result is that Lambda's interfaces stay longer.
const MAX_DETACH_TIME: Duration = Duration::from_mins(10);
const DETACHED_AT: &str = "detached";
const DELETING: &str = "Lambda is deleting the function";

/// Deletes a function with all its versions, and then waits for its network interfaces if Lambda needs its role to delete them.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    // With a qualifier, AWS would only delete that version and leave the function.
    let name = FunctionName::parse(&r.physical_id, cx.aws.region())?.function;
    let answer = if interfaces::is_waiting(cx) { Ok(Progress::DELETED) } else { delete_function(name, r, cx).await };
    let is_gone = match &answer {
        Ok(progress) => *progress == Progress::DELETED,
        Err(ProviderError::Call(call)) => call.is(cx.known.gone),
        Err(_) => false,
    };
    if is_gone && let Some(progress) = interfaces::wait(name, r, cx).await {
        return Ok(progress);
    }
    answer
}

/// Removes the function from its VPC, and then deletes it. Only for one on managed instances does Ebb poll until it is gone.
async fn delete_function(name: &str, r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    if cx.is_requested() {
        cx.aws.lambda().get_function().function_name(name).send().await?;
        return Ok(cx.requested(CALLBACK_DELAY, DELETING));
    }
    if is_in_vpc(r) && !is_detached(name, cx).await? {
        let since = callback_context::time(cx, DETACHED_AT);
        let callback_delay = if since.is_none() { FIRST_POLL } else { CALLBACK_DELAY };
        let context = json!({ DETACHED_AT: since.unwrap_or(cx.clock.now()) });
        return Ok(Progress::in_progress_with(callback_delay, "Lambda is removing the function from its VPC", context));
    }
    cx.fence.check().await?;
    cx.aws.lambda().delete_function().function_name(name).send().await.map_err(|error| not_deleted(error, cx))?;
    // A function on managed instances stays for a minute or more, and still uses its capacity provider:
    // https://github.com/go-to-k/cdkd/blob/6b48a1925cde204e980f62d7c1ed5c0e33fb0761/src/provisioning/providers/lambda-function/delete.ts
    let is_slow = r.properties.get("CapacityProviderConfig").is_some_and(|config| !config.is_null());
    Ok(if is_slow { cx.requested(FIRST_POLL, DELETING) } else { Progress::DELETED })
}

/// The token that cdkd's journal has for a function: `{ARN}@{time of its last change}`. A namesake has the same ARN, but another
/// time. No attribute records the token, so a function that was changed since then is only not proven.
/// <https://github.com/go-to-k/cdkd/blob/ad55f2d010078435f85ad061bc165e242c18d03f/src/provisioning/providers/lambda-function/identity.ts>
pub(crate) async fn token(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let name = FunctionName::parse(&r.physical_id, cx.aws.region())?.function;
    let found = cx.aws.lambda().get_function().function_name(name).send().await?;
    let token = found
        .configuration()
        .and_then(|function| Some(format!("{}@{}", function.function_arn()?, time(function.last_modified()?)?.as_millis())));
    Ok(token.map_or_else(Current::default, |token| Current::unique(None, "", &token)))
}

/// Parses a time of Lambda, which writes the offset without a colon: `2026-12-18T16:40:00.123+0000`.
fn time(text: &str) -> Option<Instant> {
    let text = text.strip_suffix("+0000").map_or_else(|| text.to_owned(), |time| format!("{time}Z"));
    instant(&DateTime::from_str(&text, Format::DateTimeWithOffset).ok()?)
}

/// Says whether the record gives the function a subnet.
fn is_in_vpc(r: &Resource) -> bool {
    let subnets = r.properties.get("VpcConfig").and_then(|vpc| vpc.get("SubnetIds")).and_then(Value::as_array);
    subnets.is_some_and(|subnets| !subnets.is_empty())
}

/// Removes the function from its VPC, or polls that update, and says whether Ebb can delete it now. That is also so after ten
/// minutes, or if Lambda refuses the update. A delete during the update would stop the removal from the VPC.
async fn is_detached(name: &str, cx: &Cx<'_>) -> Result<bool> {
    let lambda = cx.aws.lambda();
    let in_progress = |status: Option<&LastUpdateStatus>| status == Some(&LastUpdateStatus::InProgress);
    if let Some(since) = callback_context::time(cx, DETACHED_AT) {
        if cx.clock.now() - since >= MAX_DETACH_TIME {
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
        // To wait for the end of a throttle takes less time than to wait for the interfaces.
        Err(error) if error.is(cx.known.gone) || error.is(THROTTLES) || error.fence_closed => Err(error.into()),
        Err(error) => {
            tracing::warn!(function = name, code = %error.code, "the function could not be removed from its VPC");
            Ok(true)
        }
    }
}
