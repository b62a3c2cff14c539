//! Cloud Control gives a delete handler only the identifier. So a type whose delete has an option, such as "with its contents",
//! has a `force` function that calls the service itself.

use crate::prelude::*;

/// Calls the type's `force` function, if it has one, and Cloud Control unless that has deleted the resource.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    if (r.snapshot || !cx.is_requested())
        && let Some(force) = crate::services::force(r, cx)
    {
        match force.await {
            Ok(None) => {}
            Ok(Some(progress)) => return Ok(progress),
            Err(ProviderError::Call(call)) => return Err(classify(&call, cx.known).into()),
            Err(error) => return Err(error),
        }
    }
    // Cloud Control's delete has no parameter for a final snapshot.
    if r.snapshot {
        return Err(ProviderError::refuse(
            Code::FinalSnapshotUnsupported,
            ebb_model::provider::snapshot::cannot_be_taken(&r.resource_type),
        ));
    }
    super::delete(r, cx).await.map_err(|error| match error {
        // The role could not empty it. The advice for `DataGuard` is an option that the request has already.
        ProviderError::Ours(error) if error.reason == Code::DataGuard && cx.run.options.delete_data => {
            DeleteError { reason: Code::NotEmpty.into(), ..error }.into()
        }
        error => error,
    })
}
