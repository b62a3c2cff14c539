//! Cloud Control deletes every type without a provider, and a resource that it created if the provider cannot read its record.
//! DeleteResource returns a request token; later calls poll the status of that request.

mod change;
pub(crate) mod current;
mod failure;
pub(crate) mod forced;
mod guard;
mod identifier;
mod not_found;
pub(crate) mod protection;
mod request_state;

use aws_sdk_cloudcontrol::types::{HandlerErrorCode, Operation, OperationStatus, ProgressEvent, ResourceRequestStatusFilter};
use ebb_catalog::{MINUTE, Type};

use self::failure::decide;
use self::identifier::Identifier;
use self::request_state::RequestState;
use crate::prelude::*;

/// Exceptions of the calls themselves (API reference, DeleteResource). `failure.rs` has the error codes of a failed request.
pub(crate) const ERRORS: Type = Type::new("")
    .gone(&["ResourceNotFoundException"])
    .retry(&[
        ("ConcurrentOperationException", 5, 30 * MINUTE),
        ("ConcurrentModificationException", 5, 5 * MINUTE),
        ("ResourceConflictException", 5, 10 * MINUTE),
        ("ServiceInternalErrorException", 5, 25),
        ("NetworkFailureException", 5, 25),
        ("HandlerInternalFailureException", 5, 15),
        ("HandlerFailureException", 5, 5),
        // Cloud Control cannot assume a new delete role at once. aws/aws-emulator-evaluation-suite waits as long for these two, in
        // behavioral/cloudcontrol/check_create_resource_missing_permission_denied_rejected.py.
        ("InvalidCredentialsException", 5, 2 * MINUTE),
        ("AccessDeniedException~Unable to assume role", 5, 2 * MINUTE),
    ])
    .ways_out(&[("ResourceConflictException", ebb_catalog::WayOut::EndUse)])
    .fatal(&["ServiceLimitExceededException", "TypeNotFoundException", "UnsupportedActionException"]);

/// Exceptions that Ebb treats like a failed request: their message decides, or they need a new client token.
const TREATED_AS_FAILURES: &[&str] =
    &["ClientTokenConflictException", "GeneralServiceException", "InvalidRequestException", "NotStabilizedException"];

/// The time until the next poll after `polls` polls: one second, then half as long again each time, at most ten seconds.
fn poll_delay(polls: u32) -> Duration {
    let millis = (0..polls.min(6)).fold(1000, |millis, _| millis * 3 / 2);
    Duration::from_millis(millis.min(10_000))
}

/// Sends the delete request and stores its token, or polls the request of the stored token.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let state = RequestState::from_context(cx);
    // A poll of the failed request would only repeat its failure.
    let state = if cx.callback_context.begins_again { state.without_request() } else { state };
    let id = &identifier::from_resource(r)?;
    if let Some(token) = state.token.clone() {
        return poll(r, id, &token, state, cx).await;
    }
    if let Some(progress) = change::make(r, &state, cx).await? {
        return Ok(progress);
    }
    guard::region(r, &id.joined(), cx)?;
    if let Some(progress) = guard::data(r, cx).await? {
        return Ok(progress);
    }
    cx.fence.check().await?;
    let client_token = cx.ctx.token(r, &format!("delete {}", state.generation));
    let delete = cx.aws.cloudcontrol().delete_resource().type_name(&r.resource_type).identifier(id.sent());
    let delete = delete.client_token(client_token);
    match cx.with_delete_role(&r.resource_type, |role| delete.clone().set_role_arn(role).send()).await.map_err(CallError::from) {
        Ok(answer) => {
            let event = answered(answer.progress_event, "a progress event")?;
            read(r, id, &event, state.running(answered(event.request_token(), "a request token")?, cx), cx).await
        }
        Err(call) if call.is(&["ConcurrentOperationException"]) => match running_delete(r, id, cx).await? {
            Some(token) => Ok(state
                .running(&token, cx)
                .in_progress(poll_delay(0), "another request is already deleting the resource: Ebb waits for it")),
            None => Err(call.into()),
        },
        Err(call) if call.is(TREATED_AS_FAILURES) => decide(&call.code, &call.message, r, id, state, cx),
        Err(call) => Err(call.into()),
    }
}

/// Whether an earlier call has sent a request for this resource.
pub(crate) fn has_begun(cx: &Cx<'_>) -> bool {
    let state = RequestState::from_context(cx);
    state.token.is_some() || state.generation > 0
}

/// Starts the delete of a resource whose provider cannot read its record. A provider without a `current` function compares a
/// setting in its delete, so for a setting of something that stays, that comparison comes first.
pub(crate) async fn take_over(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    if cx.parent_stays && crate::services::current(r, cx).is_none() {
        current::current(r, cx).await?.check(r, cx.ctx)?;
    }
    delete(r, cx).await
}

/// The token of a running delete request for this resource that Ebb did not send.
async fn running_delete(r: &Resource, id: &Identifier, cx: &Cx<'_>) -> Result<Option<String>> {
    let filter = ResourceRequestStatusFilter::builder()
        .operations(Operation::Delete)
        .operation_statuses(OperationStatus::Pending)
        .operation_statuses(OperationStatus::InProgress)
        .build();
    let mut pages =
        cx.aws.cloudcontrol().list_resource_requests().resource_request_status_filter(filter).into_paginator().items().send();
    while let Some(event) = pages.next().await {
        let event = event.about_another_resource()?;
        let ours = event.type_name() == Some(&r.resource_type)
            && event.operation == Some(Operation::Delete)
            && event.identifier().is_some_and(|i| i == id.joined() || i == id.sent());
        if ours && let Some(token) = event.request_token {
            return Ok(Some(token));
        }
    }
    Ok(None)
}

/// Reads the status of the delete request `token`. If Cloud Control no longer knows it, the next call sends a new one.
async fn poll(r: &Resource, id: &Identifier, token: &str, state: RequestState, cx: &Cx<'_>) -> DeleteResult {
    let status = cx.aws.cloudcontrol().get_resource_request_status().request_token(token).send().await;
    // AWS knows a token for about a week. After that, Ebb sends a new request.
    match status.ignore(&["RequestTokenNotFoundException"])?.and_then(|answer| answer.progress_event) {
        Some(event) => read(r, id, &event, RequestState { polls: state.polls + 1, ..state }, cx).await,
        None => Ok(state
            .without_request()
            .in_progress(poll_delay(0), "Cloud Control no longer knows the delete request: Ebb sends a new one")),
    }
}

/// Turns the progress event of a delete request into the result of the delete.
async fn read(r: &Resource, id: &Identifier, event: &ProgressEvent, state: RequestState, cx: &Cx<'_>) -> DeleteResult {
    match event.operation_status {
        Some(OperationStatus::Success) => Ok(change::deleted(&state, cx)),
        Some(OperationStatus::CancelComplete) => Err(ProviderError::fatal("CancelComplete", "the delete request was cancelled")),
        Some(OperationStatus::Failed) if event.error_code == Some(HandlerErrorCode::NotFound) => {
            not_found::confirm(r, state, cx).await
        }
        Some(OperationStatus::Failed) => {
            let code = event.error_code.as_ref().map_or("GeneralServiceException", HandlerErrorCode::as_str);
            decide(code, event.status_message().unwrap_or_default(), r, id, state, cx)
        }
        _ => Ok(running(event, &state, cx)),
    }
}

/// The next poll of a running request: later if Cloud Control asks for it.
fn running(event: &ProgressEvent, state: &RequestState, cx: &Cx<'_>) -> Progress {
    let now = cx.clock.now();
    // After half of the type's timeout, Ebb polls once a minute. It never cancels a request: the timeout decides when the
    // delete has failed.
    let usual = Duration::from_secs(u64::from(cx.known.times.timeout) / 2);
    let taken = now - state.asked_at.unwrap_or(now);
    if taken >= usual {
        let note = format!("Cloud Control is still deleting the resource after {} minutes", taken.as_secs() / 60);
        return state.in_progress(Duration::from_secs(60), note);
    }
    let asked_for = event.retry_after().and_then(instant);
    let asked_for = (asked_for.unwrap_or_default() - now).min(Duration::from_secs(300));
    state.in_progress(poll_delay(state.polls).max(asked_for), "Cloud Control is deleting the resource")
}

/// Returns a part of Cloud Control's answer, or fails with `InvalidResponse` if it is missing. `what` names it in the message.
fn answered<T>(part: Option<T>, what: &str) -> Result<T> {
    part.ok_or_else(|| ProviderError::invalid_response(&format!("Cloud Control answered without {what}")))
}

#[cfg(test)]
mod tests;
