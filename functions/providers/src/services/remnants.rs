//! What cdkd makes in addition to the resources of a template: the signal receiver, and Cloud Control requests that it stopped
//! waiting for.

use aws_sdk_cloudcontrol::types::{HandlerErrorCode, OperationStatus};
use aws_sdk_cloudformation::types::{Stack, StackStatus};

use crate::prelude::*;

const RECEIVER_TAG: &str = "cdkd:signal-receiver";
/// cdkd's description of a receiver begins like this.
const RECEIVER_DESCRIPTION: &str = "cdkd signal receiver: answers cfn-signal / cfn-init for ";
const POLL: Duration = Duration::from_secs(5);

/// Deletes the CloudFormation stack of a signal receiver, or skips it if the role may not.
/// The planner retains a receiver that is skipped, so an older target role does not block the teardown.
pub(crate) async fn signal_receiver(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    match delete_receiver(r, cx).await {
        Err(ProviderError::Call(call)) if call.is(&["AccessDenied", "AccessDeniedException"]) => Ok(Progress::skipped(
            Code::Denied,
            format!("Ebb may not delete this CloudFormation stack, so delete it by hand: {}", call.message),
        )),
        answer => answer,
    }
}

/// Cancels or awaits the receiver's update, deletes its stack, and polls until that is gone. Skips a stack that is no receiver.
async fn delete_receiver(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = unmasked_id(r)?;
    // A name could be that of a later stack.
    if Arn::parse(id).is_none_or(|arn| arn.service != "cloudformation") {
        return Err(ProviderError::malformed_id("the ARN of a CloudFormation stack"));
    }
    same_region(id, cx)?;
    let client = cx.aws.cloudformation();
    let found = client.describe_stacks().stack_name(id).send().await?;
    let stack = found.stacks().first().ok_or_else(|| ProviderError::invalid_response("DescribeStacks returned no stack"))?;
    match stack.stack_status() {
        Some(StackStatus::DeleteComplete) => Ok(Progress::AlreadyGone),
        _ if !is_receiver(stack) => Ok(Progress::skipped(
            Code::Changed,
            "this CloudFormation stack lacks the tag or the description of cdkd's signal receiver",
        )),
        Some(StackStatus::DeleteInProgress) => Ok(cx.requested(POLL, "CloudFormation is deleting it")),
        Some(StackStatus::DeleteFailed) if cx.is_requested() => Err(ProviderError::fatal(
            "DELETE_FAILED",
            stack.stack_status_reason().unwrap_or("CloudFormation could not delete it"),
        )),
        // A deployment that was killed leaves it waiting for signals, for up to twelve hours.
        Some(StackStatus::UpdateInProgress) => {
            cx.fence.check().await?;
            client.cancel_update_stack().stack_name(id).send().await.ignore(&["ValidationError"])?;
            Ok(Progress::in_progress(POLL, "cancelling its update"))
        }
        Some(status) if status.as_str().starts_with("UPDATE_") && status.as_str().ends_with("_IN_PROGRESS") => {
            Ok(Progress::in_progress(POLL, "waiting for the end of its update"))
        }
        _ => {
            cx.fence.check().await?;
            client.delete_stack().stack_name(id).send().await?;
            Ok(cx.requested(Duration::from_secs(1), "CloudFormation is deleting it"))
        }
    }
}

/// Says whether the stack has the tag and the description of cdkd's signal receiver.
fn is_receiver(stack: &Stack) -> bool {
    stack.tags().iter().any(|tag| tag.key() == Some(RECEIVER_TAG) && tag.value() == Some("true"))
        && stack.description().is_some_and(|text| text.starts_with(RECEIVER_DESCRIPTION))
}

/// Reads how a create has ended, and fails if it may have made something.
/// Ebb does not delete that: no guard and no neighbour was checked for that ID.
pub(crate) async fn pending_create(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let status = cx.aws.cloudcontrol().get_resource_request_status().request_token(unmasked_id(r)?).send().await;
    let Some(answer) = status.ignore(&["RequestTokenNotFoundException"])? else {
        let why = "Cloud Control has forgotten this request of a failed deployment. Check whether it has created its resource";
        return Ok(Progress::skipped(Code::MissingAddress, why));
    };
    let event = answer.progress_event().ok_or_else(|| ProviderError::invalid_response("the request has no status"))?;
    // With this error, the identifier is that of someone else's resource.
    let made = event.identifier().filter(|id| !id.is_empty() && event.error_code() != Some(&HandlerErrorCode::AlreadyExists));
    let has_ended = matches!(event.operation_status(), Some(OperationStatus::Failed | OperationStatus::CancelComplete));
    let has_succeeded = event.operation_status() == Some(&OperationStatus::Success);
    match made {
        _ if !has_ended && !has_succeeded => Ok(Progress::in_progress(POLL, "Cloud Control is still creating a resource")),
        None if has_ended => Ok(Progress::AlreadyGone),
        _ => {
            let what = format!("{} {}", event.type_name().unwrap_or("a resource"), made.unwrap_or("without an ID"));
            let verb = if has_succeeded { "has created" } else { "may have left" };
            Err(ProviderError::refuse(Code::MissingAddress, format!("a failed deployment {verb} {what}, which nothing records")))
        }
    }
}

/// When a bucket was created. S3 moves that date forward when some settings change, so it is read only where a delete needs a
/// proof. A role that may not list buckets gets none.
pub(crate) async fn bucket_age(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let name = unmasked_id(r)?;
    let listed = cx.aws.s3().list_buckets().prefix(name).send().await.ignore(&["AccessDenied"])?;
    let Some(listed) = listed else { return Ok(Current::default()) };
    match listed.buckets().iter().find(|bucket| bucket.name() == Some(name)) {
        Some(bucket) => Ok(Current::created(bucket.creation_date().and_then(instant))),
        None if listed.continuation_token().is_some() => Ok(Current::default()),
        None => Err(CallError::inside("NoSuchBucket", "the account has no bucket with this name").into()),
    }
}

#[cfg(test)]
mod tests;
