//! Common ways in which a delete function handles the result of a call.

use std::error::Error;

use aws_smithy_runtime_api::client::orchestrator::HttpResponse;
use aws_smithy_runtime_api::client::result::SdkError;
use aws_smithy_types::error::metadata::ProvideErrorMetadata;
use ebb_model::Progress;

use crate::Cx;
use crate::call::{CallError, DeleteResult, ProviderError, Result};
use crate::classify::is_in_use;

/// Turns an error with one of the type's `gone` codes into `None`, and marks any other as one about another resource.
pub(crate) fn unless_gone<T>(answer: Result<T>, cx: &Cx<'_>) -> Result<Option<T>> {
    match answer {
        Ok(found) => Ok(Some(found)),
        Err(error) if error.aws_code().is_some_and(|code| cx.known.gone.contains(&code)) => Ok(None),
        Err(error) => Err(error.about_another_resource()),
    }
}

impl Cx<'_> {
    /// Checks the fence, then sends a call that removes something. Returns whether that existed.
    pub(crate) async fn remove<T>(&self, call: impl Future<Output = impl CallResult<T>>) -> Result<bool> {
        self.fence.check().await?;
        Ok(call.await.ignore(self.known.gone).map_err(ProviderError::about_another_resource)?.is_some())
    }
}

/// Shorter than `map_err` in a delete function.
pub(crate) trait CallResult<T> {
    /// `Ok(None)` when the call failed with one of `codes`, which mean success for this call.
    fn ignore(self, codes: &[&str]) -> Result<Option<T>>;

    /// Marks an error as one about another resource, so that "not found" does not mean that the one that Ebb deletes is gone.
    /// It means that an earlier answer is out of date, so Ebb repeats the check or the delete.
    fn about_another_resource(self) -> Result<T>;

    /// `Ok(None)` when the call failed: the delete continues without it. A closed fence is still an error.
    fn best_effort(self, purpose: &str) -> Result<Option<T>>;

    /// `Ok(None)` when the call succeeded, and `Ok(Some(error))` when it failed because other resources use this one.
    fn in_use(self, cx: &Cx<'_>) -> Result<Option<CallError>>;

    /// Turns the success of the call that deletes the resource into `Progress::DELETED`.
    fn deleted(self) -> DeleteResult;
}

impl<T, E: ProvideErrorMetadata + Error + 'static> CallResult<T> for Result<T, SdkError<E, HttpResponse>> {
    fn ignore(self, codes: &[&str]) -> Result<Option<T>> {
        match self.map_err(CallError::from) {
            Ok(answer) => Ok(Some(answer)),
            Err(error) if error.is(codes) => Ok(None),
            Err(error) => Err(ProviderError::Call(error)),
        }
    }

    fn about_another_resource(self) -> Result<T> {
        self.map_err(|error| ProviderError::from(error).about_another_resource())
    }

    fn best_effort(self, purpose: &str) -> Result<Option<T>> {
        match self.map_err(CallError::from) {
            Ok(answer) => Ok(Some(answer)),
            Err(call) if call.fence_closed => Err(call.into()),
            Err(call) => {
                tracing::warn!(code = call.code, purpose, "a call before the delete failed: the delete continues without it");
                Ok(None)
            }
        }
    }

    fn in_use(self, cx: &Cx<'_>) -> Result<Option<CallError>> {
        match self.map_err(CallError::from) {
            Err(call) if !is_in_use(&call, cx.known) => Err(call.into()),
            answer => Ok(answer.err()),
        }
    }

    fn deleted(self) -> DeleteResult {
        Ok(self.map(|_| Progress::DELETED)?)
    }
}
