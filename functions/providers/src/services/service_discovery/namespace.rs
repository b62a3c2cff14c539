//! Namespaces of all three kinds: one call starts an operation, which Ebb polls.

use aws_sdk_servicediscovery::operation::delete_namespace::DeleteNamespaceError;
use aws_sdk_servicediscovery::types::{Operation, OperationStatus, OperationType};

use crate::prelude::*;

const OPERATION: &str = "operation";

/// Starts the delete of a namespace, and polls its operation. If it is in use, Ebb deals with its services.
pub(crate) async fn namespace(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = name_of(r, "namespace/", cx)?;
    if let Some(operation) = callback_context::text(cx, OPERATION)
        && let Some(found) = operation_of(operation, cx).await?
    {
        match (&found.status, &found.r#type) {
            (Some(OperationStatus::Submitted | OperationStatus::Pending), _) => return Ok(in_progress(r, operation)),
            (Some(OperationStatus::Success), Some(OperationType::DeleteNamespace)) => return Ok(Progress::DELETED),
            (Some(OperationStatus::Fail), Some(OperationType::DeleteNamespace)) => return Err(failed(found)),
            // The operation was another change of the namespace, for which the delete had to wait.
            _ => {}
        }
    }
    cx.fence.check().await?;
    let answer = cx.aws.servicediscovery().delete_namespace().id(id).send().await;
    let running = match answer.as_ref().map_err(|error| error.as_service_error()) {
        Ok(answer) => answer.operation_id(),
        Err(Some(DeleteNamespaceError::DuplicateRequest(duplicate))) => duplicate.duplicate_operation_id(),
        Err(_) => None,
    };
    if let Some(operation) = running {
        return Ok(in_progress(r, operation));
    }
    match answer.in_use(cx)? {
        Some(call) => crate::blockers::after_refusal(call, r, cx).await,
        None => {
            Ok(Progress::in_progress(Duration::from_secs(5), "AWS answered without an operation: Ebb sends the delete again"))
        }
    }
}

/// Reads when the namespace was created. A namespace that is created again under its name has the same ID. The role of an older
/// version may not ask, and then proves nothing.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = cx.aws.servicediscovery().get_namespace().id(name_of(r, "namespace/", cx)?).send().await;
    let namespace = contents::unless_denied(found.map_err(Into::into), cx)?.and_then(|found| found.namespace);
    Ok(Current::created(namespace.and_then(|namespace| instant(&namespace.create_date?))))
}

/// The operation; `None` if AWS does not know it any more.
async fn operation_of(operation: &str, cx: &Cx<'_>) -> Result<Option<Operation>> {
    let answer = cx.aws.servicediscovery().get_operation().operation_id(operation).send().await;
    Ok(answer.ignore(&["OperationNotFound"])?.and_then(|answer| answer.operation))
}

/// Returns the progress that stores the operation for the next poll.
/// With a DNS namespace, AWS also deletes a hosted zone, which takes longer.
fn in_progress(r: &Resource, operation: &str) -> Progress {
    let seconds = if r.resource_type == "AWS::ServiceDiscovery::HttpNamespace" { 5 } else { 15 };
    Progress::in_progress_with(Duration::from_secs(seconds), "the namespace is being deleted", json!({ OPERATION: operation }))
}

/// Returns the final error of a failed operation, with its code and message.
fn failed(operation: Operation) -> ProviderError {
    let message = operation.error_message.unwrap_or_else(|| "the operation that deletes the namespace failed".into());
    ProviderError::fatal(operation.error_code.as_deref().unwrap_or("OperationFailed"), message)
}
