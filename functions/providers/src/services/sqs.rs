//! SQS: queues and queue policies.

use aws_sdk_sqs::types::QueueAttributeName;
use ebb_model::{Instant, ProvisionedBy};

use crate::prelude::*;

/// Deletes a queue with its messages.
/// DeleteQueue also succeeds for the name of a queue in another region. Ebb's client always calls the recorded region.
pub(crate) async fn queue(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    cx.aws.sqs().delete_queue().queue_url(&r.physical_id).send().await.deleted()
}

/// Reads when the queue was created, for the comparison with its record.
pub(crate) async fn current(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let created = attribute(&r.physical_id, QueueAttributeName::CreatedTimestamp, cx).await?;
    Ok(Current::created(created.and_then(|seconds| seconds.parse::<u64>().ok()).map(Instant::from_secs)))
}

/// Reads one attribute of a queue, or returns `None` if it is not set.
async fn attribute(url: &str, name: QueueAttributeName, cx: &Cx<'_>) -> Result<Option<String>> {
    let found = cx.aws.sqs().get_queue_attributes().queue_url(url).attribute_names(name.clone()).send().await?;
    Ok(found.attributes.and_then(|mut attributes| attributes.remove(&name)))
}

/// The queues of a policy. cdkd's own id is the URL of one of them; Cloud Control makes up an id.
fn queues(r: &Resource) -> Result<Vec<&str>> {
    let urls = match r.properties.get("Queues") {
        Some(Value::Array(urls)) => urls.iter().map(Value::as_str).collect(),
        _ => (r.provisioned_by == ProvisionedBy::Sdk).then(|| vec![r.physical_id.as_str()]),
    };
    let urls: Vec<&str> = urls.ok_or_else(|| ProviderError::missing("usable Queues"))?;
    if urls.iter().any(|url| is_masked(url)) { Err(Masked { property: "Queues".into() }.into()) } else { Ok(urls) }
}

/// Reads the policy of each recorded queue that exists and has one, for the comparison with the record.
pub(crate) async fn current_policy(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let mut found = Vec::new();
    for url in queues(r)? {
        // The delete finds out whether the queue exists.
        let policy = unless_gone(attribute(url, QueueAttributeName::Policy, cx).await, cx)?.flatten();
        found.extend(policy.filter(|policy| !policy.is_empty()).map(|policy| json!({ "PolicyDocument": policy })));
    }
    Ok(Current::setting(found))
}

/// Removes the policy from each recorded queue. It is an attribute of the queue, which an empty value removes.
pub(crate) async fn queue_policy(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let mut already = true;
    for url in queues(r)? {
        cx.fence.check().await?;
        let set = cx.aws.sqs().set_queue_attributes().queue_url(url).attributes(QueueAttributeName::Policy, "").send().await;
        already &= set.ignore(cx.known.gone)?.is_none();
    }
    Ok(Progress::gone(already))
}

#[cfg(test)]
mod tests {
    use ebb_model::{Code, Progress};
    use serde_json::json;

    use crate::testing::{Bench, Script};

    const URL: &str = "https://sqs.us-east-1.amazonaws.com/123456789012/orders";

    #[tokio::test]
    async fn one_call_deletes_a_queue() {
        let script = Script::new().json(&["AmazonSQS.DeleteQueue", URL], 200, json!({}));
        let mut bench = Bench::new("AWS::SQS::Queue", URL, json!({}));
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }

    #[tokio::test]
    async fn a_missing_queue_counts_as_deleted() {
        let script = Script::new().json_error(&["DeleteQueue"], "com.amazonaws.sqs#QueueDoesNotExist", "no such queue");
        let mut bench = Bench::new("AWS::SQS::Queue", URL, json!({}));
        assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
    }

    #[tokio::test]
    async fn a_closed_fence_stops_the_call() {
        let script = Script::new();
        let mut bench = Bench::new("AWS::SQS::Queue", URL, json!({}));
        bench.fence(false);
        assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err(Code::FenceClosed.to_string()));
        assert_eq!(script.seen(), Vec::<String>::new());
    }

    #[tokio::test]
    async fn a_throttled_delete_is_retried() {
        let script = Script::new().json_error(&["DeleteQueue"], "RequestThrottled", "slow down");
        let mut bench = Bench::new("AWS::SQS::Queue", URL, json!({}));
        assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    }

    #[tokio::test]
    async fn a_policy_is_removed_from_all_its_queues() {
        let script = Script::new().json(&["SetQueueAttributes", "first", "\"Policy\":\"\""], 200, json!({})).json_error(
            &["SetQueueAttributes", "second"],
            "QueueDoesNotExist",
            "no such queue",
        );
        let mut bench = Bench::new("AWS::SQS::QueuePolicy", URL, json!({ "Queues": ["https://q/first", "https://q/second"] }));
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
}
