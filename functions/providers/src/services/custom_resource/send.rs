//! The one call that invokes a handler. The SDK must not retry it: the handler may have run although its answer was lost.

use aws_sdk_lambda::config::StalledStreamProtectionConfig;
use aws_sdk_lambda::types::InvocationType;
use aws_smithy_runtime_api::client::orchestrator::HttpResponse;
use aws_smithy_runtime_api::client::result::SdkError;
use aws_smithy_types::error::metadata::ProvideErrorMetadata;
use aws_smithy_types::retry::RetryConfig;
use aws_smithy_types::timeout::TimeoutConfig;

use super::answer::{HandlerAnswer, Payload};
use crate::prelude::*;

/// How long Ebb waits for an invocation. With the other calls, the total stays below the worker's timeout of one minute.
const MAX_WAIT: Duration = Duration::from_secs(45);

/// AWS was still preparing the function, and no code ran. A function that was not used for weeks has to be prepared again.
pub(super) const NOT_READY: &[&str] = &[
    "CodeArtifactUserPendingException",
    "ENINotReadyException",
    "ResourceConflictException",
    "ResourceNotReadyException",
    "SnapStartNotReadyException",
];

/// Errors with a 5xx status that AWS returns before the handler's code runs.
const BEFORE_ANY_CODE: &[&str] = &[
    "EC2AccessDeniedException",
    "EC2ThrottledException",
    "EC2UnexpectedException",
    "ENILimitReachedException",
    "InvalidRuntimeException",
    "InvalidSecurityGroupIDException",
    "InvalidSubnetIDException",
    "InvalidZipFileException",
    "KMSAccessDeniedException",
    "KMSDisabledException",
    "KMSInvalidStateException",
    "KMSNotFoundException",
    "SubnetIPAddressLimitReachedException",
];

pub(super) enum Sent {
    Returned(Payload),
    /// AWS did not run the handler.
    Refused(CallError),
    /// AWS may have run the handler.
    Unknown,
}

/// Invokes a function and reads its payload. The end of its log may contain secrets, so Ebb does not request it.
pub(super) async fn invoke(clients: &Clients, function: &str, body: String) -> Sent {
    let timeouts =
        TimeoutConfig::builder().operation_timeout(MAX_WAIT).operation_attempt_timeout(MAX_WAIT).read_timeout(MAX_WAIT).build();
    // A running handler sends no data, so the SDK must not treat the stream as stalled.
    let once = aws_sdk_lambda::config::Builder::new()
        .retry_config(RetryConfig::disabled())
        .timeout_config(timeouts)
        .stalled_stream_protection(StalledStreamProtectionConfig::disabled());
    let call = clients.lambda().invoke().function_name(function).invocation_type(InvocationType::RequestResponse);
    match call.payload(body.into_bytes().into()).customize().config_override(once).send().await {
        Ok(answer) if answer.function_error().is_some() => Sent::Returned(Payload::Answered(HandlerAnswer::Incomplete)),
        Ok(answer) => Sent::Returned(Payload::parse(answer.payload().map(|payload| payload.as_ref()).unwrap_or_default())),
        Err(error) => not_answered(error),
    }
}

/// Publishes the request to the handler's topic, without retries. A success has an empty payload.
pub(super) async fn publish(clients: &Clients, topic: &str, body: String) -> Sent {
    let once = aws_sdk_sns::config::Builder::new().retry_config(RetryConfig::disabled());
    match clients.sns().publish().topic_arn(topic).message(body).customize().config_override(once).send().await {
        Ok(_) => Sent::Returned(Payload::Empty),
        Err(error) => not_answered(error),
    }
}

/// Says what a failed invocation means: `Refused` if the handler has certainly not run, and else `Unknown`.
fn not_answered<E: ProvideErrorMetadata + std::error::Error + 'static>(error: SdkError<E, HttpResponse>) -> Sent {
    let not_sent = matches!(error, SdkError::ConstructionFailure(_));
    let answered = matches!(error, SdkError::ServiceError(_));
    let error = CallError::from(error);
    let no_code_ran = matches!(error.status, Some(400..=499)) || error.is(NOT_READY) || error.is(BEFORE_ANY_CODE);
    if not_sent || error.fence_closed || answered && no_code_ran {
        return Sent::Refused(error);
    }
    tracing::warn!(code = %error.code, status = ?error.status, "no answer from the handler: Ebb polls its response object");
    Sent::Unknown
}
