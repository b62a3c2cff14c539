//! Cloud Control gives a delete handler only the identifier. So a type whose delete has an option, such as "with its contents",
//! has a `force` function that calls the service itself.

use ebb_types::Guard;

use crate::prelude::*;
use crate::services;

/// What handlers say about a container that still has contents.
const NOT_EMPTY: &[&str] = &["is not empty", "still contains images"];

/// Calls the type's `force` function, if it has one, and Cloud Control unless that has deleted the resource.
pub(crate) async fn delete(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    if !cx.is_requested()
        && let Some(force) = services::force(r, cx)
    {
        match force.await {
            Ok(None) => {}
            Ok(Some(progress)) => return Ok(progress),
            Err(ProviderError::Call(call)) => return Err(classify(&call, cx.known).into()),
            Err(error) => return Err(error),
        }
    }
    super::delete(r, cx).await.map_err(|error| match error {
        ProviderError::Ours(error) => explained(error, cx).into(),
        error => error,
    })
}

/// Gives a handler's failure for contents the code whose advice helps.
fn explained(error: DeleteError, cx: &Cx<'_>) -> DeleteError {
    let is_of_handler = error.kind == ErrorKind::Fatal && error.reason.code().is_none();
    let reason = match cx.known.guard {
        _ if !is_of_handler || !NOT_EMPTY.iter().any(|text| error.message.contains(text)) => return error,
        Some(Guard::Data) if !cx.run.options.delete_data => Code::DataGuard,
        Some(Guard::Data | Guard::Contents) => Code::NotEmpty,
        _ => return error,
    };
    DeleteError { reason: reason.into(), ..error }
}
