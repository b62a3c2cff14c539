//! In a delete function, `?` on an SDK call returns a [`CallError`]; `classify` decides afterwards what it means.

use std::error::Error;
use std::time::Duration;

use aws_smithy_runtime_api::client::orchestrator::HttpResponse;
use aws_smithy_runtime_api::client::result::SdkError;
use aws_smithy_types::DateTime;
use aws_smithy_types::error::metadata::ProvideErrorMetadata;
use ebb_model::cdkd::resource::Masked;
use ebb_model::{Code, DeleteError, Instant, Progress, Reason};

use crate::fence_guard::FenceClosed;

/// Converts a time in an answer of AWS.
pub(crate) fn instant(at: &DateTime) -> Option<Instant> {
    at.to_millis().ok()?.try_into().ok().map(Instant::from_millis)
}

pub type DeleteResult = Result<Progress>;

pub(crate) type Result<T, E = ProviderError> = std::result::Result<T, E>;

/// Why a function of a service file returns no result.
#[derive(Clone, Debug, PartialEq, derive_more::From)]
pub enum ProviderError {
    /// An AWS call failed: still to be classified.
    Call(CallError),
    /// An error of Ebb, already classified: the text rules do not apply to it.
    Ours(DeleteError),
    /// No call can address the resource.
    #[from(skip)]
    Skip { reason: Code, message: String },
}

impl ProviderError {
    /// The recorded id cannot be parsed: Ebb makes no call and leaves the record.
    pub(crate) fn malformed_id(expected: &str) -> Self {
        Self::skip(Code::MalformedPhysicalId, format!("malformed physicalId in state (expected {expected})"))
    }

    /// Ebb cannot address the resource, so it stays in the state.
    pub(crate) fn skip(reason: Code, why: impl std::fmt::Display) -> Self {
        ProviderError::Skip { reason, message: format!("{why}: no delete issued") }
    }

    /// Returns a final error with one of Ebb's own codes.
    pub(crate) fn refuse(code: Code, message: impl Into<String>) -> Self {
        ProviderError::Ours(DeleteError::fatal(code, message))
    }

    /// The recorded id cannot be parsed, and its type is one for which cdkd reports a failure.
    pub(crate) fn unreadable_id(expected: &str) -> Self {
        Self::refuse(Code::MalformedPhysicalId, format!("malformed physicalId in state (expected {expected}): no delete issued"))
    }

    /// The service's answer lacks what the next call needs.
    pub(crate) fn invalid_response(what: &str) -> Self {
        ProviderError::refuse(Code::InvalidResponse, what)
    }

    /// Returns the error that skips a resource because its record lacks `property`.
    pub(crate) fn missing(property: &str) -> Self {
        Self::skip(Code::MissingAddress, format!("no {property} in state"))
    }

    /// A final error with the service's own code.
    pub(crate) fn fatal(code: &str, message: impl Into<String>) -> Self {
        DeleteError::fatal(Reason::aws(code), message).into()
    }

    /// Returns the code of a failed AWS call, or `None` for an error of Ebb's own.
    pub(crate) fn aws_code(&self) -> Option<&str> {
        if let ProviderError::Call(call) = self { Some(&call.code) } else { None }
    }

    /// Marks a failed call as one about another resource, so that "not found" does not count as deleted.
    /// Other errors stay the same.
    pub(crate) fn about_another_resource(self) -> Self {
        if let ProviderError::Call(call) = self { call.about_another_resource().into() } else { self }
    }
}

impl From<Masked> for ProviderError {
    fn from(masked: Masked) -> Self {
        ProviderError::Skip {
            reason: Code::MaskedAddress,
            message: format!("the recorded {} is masked or dynamic: never sent to AWS", masked.property),
        }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Default)]
pub struct CallError {
    /// The wire code (`ProvideErrorMetadata::code`), empty when there was no answer.
    pub code: String,
    pub message: String,
    pub status: Option<u16>,
    /// The call was about another resource: a not-found error does not mean that this one is deleted.
    pub is_about_another_resource: bool,
    /// The fence was closed, so the call was not sent.
    pub fence_closed: bool,
    /// The names of the resource's blockers, for people. Only read when the type's rules say that the error means "in use".
    pub in_use_by: Vec<String>,
    /// How long the service asks to wait (`Retry-After`).
    pub retry_after: Option<Duration>,
    /// The name of the service's endpoint has no address.
    pub has_no_endpoint: bool,
    /// The resolver has failed for that or any other cause.
    pub is_unresolved: bool,
}

impl CallError {
    /// Says whether the error has one of these codes.
    pub(crate) fn is(&self, codes: &[&str]) -> bool {
        codes.contains(&self.code.as_str())
    }

    /// Only sets the names. Providers do not call it: they report blockers, so that the check finds the same.
    pub(crate) fn in_use_by(self, dependents: Vec<String>) -> Self {
        CallError { in_use_by: dependents, ..self }
    }

    /// An error inside a successful answer, about one item of it.
    pub(crate) fn inside(code: impl Into<String>, message: impl Into<String>) -> Self {
        CallError { code: code.into(), message: message.into(), status: Some(400), ..CallError::default() }
    }

    /// The same error, about another resource than the one that Ebb deletes.
    pub(crate) fn about_another_resource(self) -> Self {
        CallError { is_about_another_resource: true, ..self }
    }
}

impl<E: ProvideErrorMetadata + Error + 'static> From<SdkError<E, HttpResponse>> for CallError {
    fn from(error: SdkError<E, HttpResponse>) -> Self {
        let status = error.raw_response().map(|r| r.status().as_u16());
        let retry_after = error.raw_response().and_then(|r| r.headers().get("retry-after")).and_then(|s| s.parse().ok());
        let fence_closed = chain(&error).any(|e| e.is::<FenceClosed>());
        let (code, message) = match error.as_service_error() {
            Some(service) => (service.code().unwrap_or_default().to_owned(), service.message().unwrap_or_default().to_owned()),
            None => (String::new(), chain(&error).last().map(ToString::to_string).unwrap_or_default()),
        };
        // The HTTP client has no type for this error, so these are glibc's words for a name that does not exist.
        let is_of_resolver = status.is_none() && chain(&error).any(|e| e.to_string().starts_with("dns error"));
        CallError {
            code,
            has_no_endpoint: is_of_resolver
                && (message.contains("Name or service not known") || message.contains("No address associated")),
            is_unresolved: is_of_resolver,
            message,
            status,
            fence_closed,
            retry_after: retry_after.map(Duration::from_secs),
            ..CallError::default()
        }
    }
}

impl<E: ProvideErrorMetadata + Error + 'static> From<SdkError<E, HttpResponse>> for ProviderError {
    fn from(error: SdkError<E, HttpResponse>) -> Self {
        ProviderError::Call(error.into())
    }
}

/// Returns the error, followed by each of its causes.
fn chain<'a>(error: &'a (dyn Error + 'static)) -> impl Iterator<Item = &'a (dyn Error + 'static)> {
    std::iter::successors(Some(error), |&e| e.source())
}
