//! Kinesis: streams and their consumers. AWS deletes the consumers with their stream. The stream stays DELETING for some
//! seconds, and no other stream can have its name.

use crate::prelude::*;

const CALLBACK_DELAY: Duration = Duration::from_secs(2);

/// Deletes a stream with its consumers, and polls until it is gone.
pub(crate) async fn stream(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let name = name_of(r, "stream/", cx)?;
    if !cx.is_requested() {
        cx.aws.kinesis().delete_stream().stream_name(name).enforce_consumer_deletion(true).send().await?;
        return Ok(cx.requested(CALLBACK_DELAY, "the stream is being deleted"));
    }
    // The error "not found" ends the poll.
    cx.aws.kinesis().describe_stream_summary().stream_name(name).send().await?;
    Ok(Progress::in_progress(CALLBACK_DELAY, "the stream is being deleted"))
}

/// Reads when the stream was created, for the comparison with its record.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let found = cx.aws.kinesis().describe_stream_summary().stream_name(name_of(r, "stream/", cx)?).send().await?;
    Ok(Current::created(found.stream_description_summary().and_then(|stream| instant(stream.stream_creation_timestamp()))))
}

/// Deregisters a consumer. AWS may have deleted it with its stream.
pub(crate) async fn consumer(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    check_id(r.physical_id.starts_with("arn:"), "a consumer's ARN")?;
    same_region(&r.physical_id, cx)?;
    cx.aws.kinesis().deregister_stream_consumer().consumer_arn(&r.physical_id).send().await.deleted()
}

#[cfg(test)]
mod tests;
