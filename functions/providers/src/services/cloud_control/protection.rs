//! Deletion protections that only Cloud Control can switch. `UpdateResource` starts a request, like the delete: Ebb stores
//! its token and polls it.

use aws_sdk_cloudcontrol::types::{OperationStatus, ProgressEvent};
use ebb_catalog::registry;
use ebb_catalog::registry::Protection;

use super::request_state::{Patch, RequestState};
use super::{answered, identifier, poll_delay};
use crate::prelude::*;

/// Says whether the resource's properties in `model` have this protection switched on.
fn is_on(protection: &Protection, model: &Value) -> bool {
    let value = &model[protection.property];
    match &protection.on {
        Value::Object(on) => on.iter().all(|(key, on)| value[key] == *on),
        on => value == on || value == "true",
    }
}

/// The resource's deletion protection. `None` if it is off or the type has none that Cloud Control can switch.
pub(crate) async fn read(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let Some(protection) = registry::find(&r.resource_type).and_then(|found| found.protection) else { return Ok(None) };
    Ok(on(is_on(&protection, &super::current::model(r, cx).await?)))
}

/// Sends the change or polls its request. `None` when the change is complete.
pub(crate) async fn set(r: &Resource, cx: &Cx<'_>, to: bool) -> Result<Option<Progress>> {
    let Some(protection) = registry::find(&r.resource_type).and_then(|found| found.protection) else { return Ok(None) };
    let state = RequestState::from_context(cx);
    let (event, polls) = match state.patch.as_ref().filter(|patch| patch.on == to) {
        Some(patch) => {
            let status = cx.aws.cloudcontrol().get_resource_request_status().request_token(&patch.token).send().await;
            (status.about_another_resource()?.progress_event, state.polls + 1)
        }
        None => {
            let value = if to { &protection.on } else { &protection.off };
            (update(r, protection.property, value, &format!("protection {to} {}", state.generation), cx).await?, 0)
        }
    };
    let event = answered(event, "a progress event")?;
    match &event.operation_status {
        Some(OperationStatus::Success) => Ok(None),
        Some(OperationStatus::Failed | OperationStatus::CancelComplete) => Err(failed(&event)),
        _ => {
            let patch = Some(Patch { token: answered(event.request_token, "a request token")?, on: to });
            let state = RequestState { patch, polls, token: None, asked_at: None, failing: None, ..state };
            Ok(Some(state.in_progress(poll_delay(polls), "Cloud Control is changing the deletion protection")))
        }
    }
}

/// Starts the request that sets a property. The same `purpose` gives the same request.
pub(super) async fn update(
    r: &Resource,
    property: &str,
    value: &Value,
    purpose: &str,
    cx: &Cx<'_>,
) -> Result<Option<ProgressEvent>> {
    let update =
        cx.aws.cloudcontrol().update_resource().type_name(&r.resource_type).identifier(identifier::from_resource(r)?.sent());
    let update = update.patch_document(json!([{ "op": "add", "path": format!("/{property}"), "value": value }]).to_string());
    let update = update.client_token(cx.token(r, purpose));
    let answer = cx.with_delete_role(&r.resource_type, |role| update.clone().set_role_arn(role).send()).await;
    Ok(answer.about_another_resource()?.progress_event)
}

/// Returns the final error for a request that has failed or was cancelled.
fn failed(event: &ProgressEvent) -> ProviderError {
    let code = event.error_code.as_ref().map_or("CancelComplete", |code| code.as_str());
    ProviderError::fatal(code, event.status_message().unwrap_or("the request was cancelled"))
}
