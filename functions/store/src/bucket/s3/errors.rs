//! Translates S3's errors by code and status. Ebb sends no HEAD requests for objects, because their errors have no code.

use aws_sdk_s3::error::{ProvideErrorMetadata, SdkError};
use aws_smithy_runtime_api::client::orchestrator::HttpResponse;
use ebb_model::{BucketError, BucketErrorKind, text};

/// Converts an error of the SDK. Without a readable answer, its kind is `Unknown`, because S3 may have executed the request.
pub fn error_of<E>(operation: &'static str, key: &str, error: &SdkError<E, HttpResponse>) -> BucketError
where
    E: ProvideErrorMetadata + std::error::Error + 'static,
{
    let (kind, code, message) = match error {
        SdkError::ConstructionFailure(_) => (BucketErrorKind::Other, "ConstructionFailure".to_owned(), text_of(error)),
        // S3 may have received and executed the request.
        SdkError::TimeoutError(_) => (BucketErrorKind::Unknown, "Timeout".to_owned(), text_of(error)),
        SdkError::DispatchFailure(_) => (BucketErrorKind::Unknown, "DispatchFailure".to_owned(), text_of(error)),
        SdkError::ResponseError(_) => (BucketErrorKind::Unknown, "ResponseError".to_owned(), text_of(error)),
        other => {
            let status = other.raw_response().map_or(0, |response| response.status().as_u16());
            let code = other.code().unwrap_or_default();
            let shown = if code.is_empty() { format!("HTTP {status}") } else { code.to_owned() };
            (kind_of(status, code), shown, other.message().unwrap_or_default().to_owned())
        }
    };
    BucketError { kind, operation, key: key.to_owned(), code: text::display(&code), message: text::display(&message) }
}

/// The texts of an error and its causes, without repetitions. The SDK's own long form would show whole responses.
pub fn text_of(error: &dyn std::error::Error) -> String {
    let mut message = error.to_string();
    for next in std::iter::successors(error.source(), |cause| cause.source()).map(ToString::to_string) {
        if !message.contains(&next) {
            message = format!("{message}: {next}");
        }
    }
    text::display(&message)
}

/// What an AWS service has answered, or why it has not.
pub fn code_and_message(error: &(impl ProvideErrorMetadata + std::error::Error)) -> String {
    error.code().map_or_else(|| text_of(error), |code| text::display(&format!("{code} {}", error.message().unwrap_or_default())))
}

/// Whether the error of one key in the answer of DeleteObjects is a fault of S3. Such an error has no status of its own.
pub(super) fn may_pass(code: &str) -> bool {
    ["InternalError", "ServiceUnavailable", "SlowDown"].contains(&code)
}

/// The kind of an error. A 404 without a code is `Other`: it does not say whether the key or the bucket is missing.
fn kind_of(status: u16, code: &str) -> BucketErrorKind {
    match (status, code) {
        (_, "NoSuchKey") => BucketErrorKind::NotFound,
        (_, "NoSuchBucket") => BucketErrorKind::NoSuchBucket,
        (412, _) | (_, "PreconditionFailed") => BucketErrorKind::Precondition,
        (409, "ConditionalRequestConflict" | "OperationAborted") => BucketErrorKind::Conflict,
        (403, _) | (_, "AccessDenied") => BucketErrorKind::Denied,
        // The KMS key of an object is disabled, deleted or pending deletion.
        (400, code) if code.starts_with("KMS.") => BucketErrorKind::Denied,
        (501, _) => BucketErrorKind::NotImplemented,
        (429 | 500 | 503, _) | (_, "SlowDown" | "RequestTimeout") => BucketErrorKind::Unavailable,
        // After a gateway's error, S3 may still have executed the request.
        (502 | 504, _) => BucketErrorKind::Unknown,
        _ => BucketErrorKind::Other,
    }
}

#[cfg(test)]
mod tests {
    use BucketErrorKind::*;

    use super::*;

    #[test]
    fn errors_are_translated_by_status_and_code() {
        for (status, code, kind) in [
            (404, "NoSuchKey", NotFound),
            (404, "NoSuchBucket", NoSuchBucket),
            (404, "", Other),
            (412, "PreconditionFailed", Precondition),
            (412, "", Precondition),
            (409, "ConditionalRequestConflict", Conflict),
            (409, "BucketNotEmpty", Other),
            (403, "AccessDenied", Denied),
            (403, "", Denied),
            (400, "KMS.DisabledException", Denied),
            (501, "NotImplemented", NotImplemented),
            (503, "SlowDown", Unavailable),
            (500, "InternalError", Unavailable),
            (429, "TooManyRequests", Unavailable),
            (400, "RequestTimeout", Unavailable),
            (502, "", Unknown),
            (504, "", Unknown),
            (301, "PermanentRedirect", Other),
            (400, "ExpiredToken", Other),
        ] {
            assert_eq!(kind_of(status, code), kind, "{status} {code}");
        }
    }
}
