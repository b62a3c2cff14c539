//! Data Firehose. A stream stays DELETING for minutes. If its KMS key is no longer usable, only a forced delete works.

use aws_sdk_firehose::types::{DeliveryStreamDescription, DeliveryStreamFailureType as Failure, DeliveryStreamStatus};

use crate::prelude::*;

const CALLBACK_DELAY: Duration = Duration::from_secs(5);

const FORCED: &str = "forced";

/// Deletes a delivery stream, and polls until it is gone. If that fails because of its key, Ebb deletes it again by force.
pub(crate) async fn delivery_stream(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let name = name_of(r, "deliverystream/", cx)?;
    // When Ebb sent the forced delete; `null` before that.
    let forced = callback_context::get(cx, FORCED);
    if !cx.is_requested() || forced.is_some_and(Value::is_null) {
        let delete = cx.aws.firehose().delete_delivery_stream().delivery_stream_name(name);
        if forced.is_some() {
            delete.allow_force_delete(true).send().await?;
            let asked = json!({ FORCED: cx.clock.now() });
            return Ok(Progress::in_progress_with(CALLBACK_DELAY, "the forced delete was accepted", asked));
        }
        delete.send().await?;
        return Ok(cx.requested(CALLBACK_DELAY, "the stream is being deleted"));
    }
    let found = cx.aws.firehose().describe_delivery_stream().delivery_stream_name(name).send().await.ignore(cx.known.gone)?;
    match found.and_then(|answer| answer.delivery_stream_description) {
        None => Ok(Progress::DELETED),
        Some(found) if *found.delivery_stream_status() == DeliveryStreamStatus::DeletingFailed => {
            if forced.is_none() && is_key_error(&found) {
                let note = "the stream's KMS key is not usable any more: Ebb deletes the stream by force";
                return Ok(Progress::in_progress_with(Duration::ZERO, note, json!({ FORCED: null })));
            }
            let why = found.failure_description().map_or("no reason given", |failure| failure.r#type().as_str());
            Err(ProviderError::fatal("DELETING_FAILED", format!("Firehose could not delete the stream: {why}")))
        }
        Some(_) => Ok(Progress::in_progress(CALLBACK_DELAY, "the stream is being deleted")),
    }
}

/// Reads when the stream was created, for the comparison with its record.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let name = name_of(r, "deliverystream/", cx)?;
    let found = cx.aws.firehose().describe_delivery_stream().delivery_stream_name(name).send().await?;
    Ok(Current::created(found.delivery_stream_description().and_then(|stream| stream.create_timestamp()).and_then(instant)))
}

/// Says whether the stream has failed because of its KMS key.
/// Without the key, Firehose cannot retire its grant on it. A forced delete does not need that.
fn is_key_error(found: &DeliveryStreamDescription) -> bool {
    use Failure::{DisabledKmsKey, InvalidKmsKey, KmsAccessDenied, KmsKeyNotFound, KmsOptInRequired, RetireKmsGrantFailed};
    let key_failures = [DisabledKmsKey, InvalidKmsKey, KmsAccessDenied, KmsKeyNotFound, KmsOptInRequired, RetireKmsGrantFailed];
    found.failure_description().is_some_and(|failure| key_failures.contains(failure.r#type()))
}

#[cfg(test)]
mod tests;
