//! A change and a retry: some deletes fail until a property of the resource has another value. The type's entry names it.

use aws_sdk_cloudcontrol::types::OperationStatus;
use ebb_model::Remedy;

use super::request_state::{Changing, RequestState};
use super::{answered, poll_delay, protection};
use crate::classify::matches;
use crate::prelude::*;

/// What follows from a failed delete. `None` if it is not the error for which the type has a change.
pub(super) fn after_failure(code: &str, message: &str, state: &RequestState, cx: &Cx<'_>) -> Option<DeleteResult> {
    let change = cx.known.change.filter(|change| matches(&CallError::inside(code, message), change.error))?;
    if state.change.is_some() {
        return Some(Err(by_hand(code, format!("with {} set to {}: {message}", change.property, change.value))));
    }
    let state = RequestState { change: Some(Changing::Due), ..state.clone() }.without_request();
    Some(Ok(state.in_progress(Duration::ZERO, format!("Ebb sets {} to {}, because: {message}", change.property, change.value))))
}

/// Sends the change or polls its request. `None` if none is under way.
pub(super) async fn make(r: &Resource, state: &RequestState, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let Some(change) = cx.known.change else { return Ok(None) };
    let event = match &state.change {
        None | Some(Changing::Done) => return Ok(None),
        Some(Changing::Due) => {
            cx.fence.check().await?;
            protection::update(r, change.property, &change.value.into(), "change", cx).await?
        }
        Some(Changing::Requested(token)) => {
            let status = cx.aws.cloudcontrol().get_resource_request_status().request_token(token);
            status.send().await.about_another_resource()?.progress_event
        }
    };
    let event = answered(event, "a progress event")?;
    let (next, delay) = match &event.operation_status {
        Some(OperationStatus::Success) => (Changing::Done, Duration::ZERO),
        Some(OperationStatus::Failed | OperationStatus::CancelComplete) => {
            let (property, value, why) = (change.property, change.value, event.status_message().unwrap_or("it was cancelled"));
            let message = format!("AWS deletes it only with {property} set to {value}. Set that by hand, Ebb could not: {why}");
            return Err(by_hand(event.error_code.as_ref().map_or("CancelComplete", |code| code.as_str()), message));
        }
        _ => (Changing::Requested(answered(event.request_token, "a request token")?), poll_delay(1)),
    };
    let state = RequestState { change: Some(next), ..state.clone() };
    Ok(Some(state.in_progress(delay, format!("Cloud Control is setting {} to {}", change.property, change.value))))
}

/// Returns a final error with the remedy `Change`: the same request fails in the same way until a person has changed something.
fn by_hand(code: &str, message: String) -> ProviderError {
    DeleteError { remedy: Some(Remedy::Change), ..DeleteError::fatal(Reason::aws(code), message) }.into()
}

/// The result of a delete that has succeeded. The report says what the change leaves.
pub(super) fn deleted(state: &RequestState, cx: &Cx<'_>) -> Progress {
    match cx.known.change {
        Some(change) if state.change.is_some() => Progress::deleted_with(change.note),
        _ => Progress::DELETED,
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Bench, Script, in_progress};

    const UNREACHABLE: &str = "Unable to delete data from vector store for data source with ID DS1. Check your vector store \
                               configurations and permissions and retry your request.";

    fn answers(operation: &[&str], status: &str, code: &str, message: &str) -> Script {
        let event = json!({"RequestToken": "t", "OperationStatus": status, "ErrorCode": code, "StatusMessage": message});
        Script::new().json(operation, 200, json!({"ProgressEvent": event}))
    }

    /// A data source whose first delete has failed with this code.
    async fn failed(code: &str) -> Bench {
        let mut bench = Bench::new("AWS::Bedrock::DataSource", "KB1|DS1", json!({}));
        in_progress(bench.next(answers(&[".DeleteResource "], "FAILED", code, UNREACHABLE)).await);
        bench
    }

    const UPDATE: &[&str] = &[".UpdateResource ", "/DataDeletionPolicy", "RETAIN"];

    #[tokio::test]
    async fn a_data_source_without_its_vector_store_is_deleted_without_its_vectors() {
        for code in ["NotStabilized", "GeneralServiceException"] {
            let mut bench = failed(code).await;
            in_progress(bench.next(answers(UPDATE, "IN_PROGRESS", "", "")).await);
            in_progress(bench.next(answers(&["GetResourceRequestStatus"], "SUCCESS", "", "")).await);
            let deleted = bench.next(Script::new().cloud_control_deletes()).await;
            assert!(
                matches!(&deleted, Ok(Progress::Deleted { note: Some(note), .. }) if note.contains("vectors")),
                "{deleted:?}"
            );
        }
    }

    #[tokio::test]
    async fn the_change_is_made_once_and_only_for_its_error() {
        let mut bench = failed("NotStabilized").await;
        in_progress(bench.next(answers(UPDATE, "SUCCESS", "", "")).await);
        let error = bench.next(answers(&[".DeleteResource "], "FAILED", "NotStabilized", UNREACHABLE)).await.unwrap_err();
        assert!(error.is_final() && error.message.contains("vector store"), "{error}");

        let error = failed("NotStabilized").await.next(answers(UPDATE, "FAILED", "AccessDenied", "no")).await.unwrap_err();
        assert!(error.is_final() && error.message.contains("DataDeletionPolicy set to RETAIN"), "{error}");
        assert_eq!(error.remedy, Some(Remedy::Change));

        let mut bench = Bench::new("AWS::Bedrock::DataSource", "KB1|DS1", json!({}));
        in_progress(bench.next(answers(&[".DeleteResource "], "FAILED", "NotStabilized", "too slow")).await);
        assert_eq!(bench.next(Script::new().cloud_control_deletes()).await, Ok(Progress::DELETED));
    }
}
