//! The notifications of a bucket in which another stack has entries, too. CDK's handler would remove those as well: it knows its
//! own entries by the `StackId`, which a cdkd before 0.375.0 makes of the logical ID alone, and in the stack that owns the bucket it
//! removes all. So Ebb removes the recorded entries itself.

use std::collections::BTreeSet;

use aws_sdk_s3::types::{Event, NotificationConfiguration, NotificationConfigurationFilter};
use ebb_model::json;

use crate::prelude::*;

const REMOVED: &str = Progress::OWN_ENTRIES_REMOVED;
const DENIED: &str = "its handler was not called, and its entries stay in the bucket's notifications: remove them by hand. To do \
                      that itself, Ebb needs s3:GetBucketNotification and s3:PutBucketNotification";

/// What tells the entries of a bucket apart: S3 accepts no two with the same events and filter.
#[derive(Debug, PartialEq, Eq)]
struct NotificationKey<'a> {
    destination: &'a str,
    events: BTreeSet<&'a str>,
    /// `prefix` or `suffix`, and the value.
    filter: BTreeSet<(String, &'a str)>,
}

/// Removes the recorded entries from the bucket's notifications, without the handler.
/// If the role may not do that, the resource counts as deleted, with a note that the entries stay.
pub(super) async fn remove_own(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    match remove(r, cx).await {
        Err(error) if error.aws_code() == Some("NoSuchBucket") => Ok(Progress::AlreadyGone),
        // The role of an earlier version lacks the rights. A stop reads without the lock, and must not give the entries up.
        Err(error) if error.aws_code() == Some("AccessDenied") => {
            cx.fence.check().await?;
            Ok(Progress::deleted_with(DENIED))
        }
        answer => answer,
    }
}

/// Writes the bucket's notifications back without the recorded entries. The delete is finished when a read finds none of them.
async fn remove(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let (bucket, own) = (required(r, "BucketName")?, recorded(r));
    let live = cx.aws.s3().get_bucket_notification_configuration().bucket(bucket).send().await?;
    let mut functions = live.lambda_function_configurations.unwrap_or_default();
    let mut queues = live.queue_configurations.unwrap_or_default();
    let mut topics = live.topic_configurations.unwrap_or_default();
    let before = functions.len() + queues.len() + topics.len();
    functions.retain(|to| !own.contains(&NotificationKey::live(to.lambda_function_arn(), to.events(), to.filter())));
    queues.retain(|to| !own.contains(&NotificationKey::live(to.queue_arn(), to.events(), to.filter())));
    topics.retain(|to| !own.contains(&NotificationKey::live(to.topic_arn(), to.events(), to.filter())));
    if functions.len() + queues.len() + topics.len() == before {
        return Ok(Progress::deleted_with(REMOVED));
    }
    let others = NotificationConfiguration::builder()
        .set_lambda_function_configurations(Some(functions))
        .set_queue_configurations(Some(queues))
        .set_topic_configurations(Some(topics))
        .set_event_bridge_configuration(live.event_bridge_configuration)
        .build();
    // Without the validation, S3 sends no test events to the other stacks, and accepts their entries as they are.
    let put = cx.aws.s3().put_bucket_notification_configuration().bucket(bucket).skip_destination_validation(true);
    put.notification_configuration(others).send().await?;
    // S3 has no condition for this write, so a teardown at the same time can bring the entries back.
    Ok(Progress::in_progress(Duration::from_secs(2), "Ebb reads the bucket's notifications again"))
}

/// Returns the keys of the notifications that the resource records.
fn recorded(r: &Resource) -> Vec<NotificationKey<'_>> {
    let Some(configuration) = r.properties.get("NotificationConfiguration") else { return Vec::new() };
    let lists = [
        ("LambdaFunctionConfigurations", "LambdaFunctionArn"),
        ("QueueConfigurations", "QueueArn"),
        ("TopicConfigurations", "TopicArn"),
    ];
    let entries = lists.into_iter().flat_map(|(list, destination)| {
        json::items(&configuration[list]).iter().filter_map(move |entry| NotificationKey::recorded(entry, destination))
    });
    entries.collect()
}

impl<'a> NotificationKey<'a> {
    /// Returns the key of a recorded entry, or `None` if it has no ARN in its member `destination`.
    fn recorded(entry: &'a Value, destination: &str) -> Option<NotificationKey<'a>> {
        let rule = |rule: &'a Value| Some((rule["Name"].as_str()?.to_lowercase(), rule["Value"].as_str()?));
        let rules = json::items(&entry["Filter"]["Key"]["FilterRules"]).iter().filter_map(rule);
        Some(NotificationKey {
            destination: entry[destination].as_str()?,
            events: json::texts(&entry["Events"]).into_iter().collect(),
            filter: rules.filter(|(_, value)| !value.is_empty()).collect(),
        })
    }

    /// Returns the key of an entry that S3 has listed, in a form that equals that of the same recorded entry.
    fn live(
        destination: &'a str,
        events: &'a [Event],
        filter: Option<&'a NotificationConfigurationFilter>,
    ) -> NotificationKey<'a> {
        let rules = filter.and_then(|filter| filter.key()).into_iter().flat_map(|key| key.filter_rules());
        let rules = rules.filter_map(|rule| Some((rule.name()?.as_str().to_lowercase(), rule.value()?)));
        NotificationKey {
            destination,
            events: events.iter().map(Event::as_str).collect(),
            filter: rules.filter(|(_, value)| !value.is_empty()).collect(),
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Bench, Script};

    const GET: &[&str] = &["GET", "?notification"];
    const QUEUE: &str = "arn:aws:sqs:us-east-1:123456789012:uploads";

    fn bench() -> Bench {
        let filter = json!({"Key": {"FilterRules": [{"Name": "prefix", "Value": "own/"}]}});
        let own = json!({"QueueConfigurations": [{"QueueArn": QUEUE, "Events": ["s3:ObjectCreated:*"], "Filter": filter}]});
        let handler = "arn:aws:lambda:us-east-1:123456789012:function:Handler";
        let properties = json!({"ServiceToken": handler, "BucketName": "photos", "NotificationConfiguration": own});
        let mut bench = Bench::new("Custom::S3BucketNotifications", "Notifications", properties);
        bench.own_entries_only = true;
        bench
    }

    /// Entries that differ only in their prefix.
    fn live(prefixes: &[&str]) -> String {
        let entry = |prefix: &&str| {
            let filter = format!("<S3Key><FilterRule><Name>Prefix</Name><Value>{prefix}</Value></FilterRule></S3Key>");
            let fields = format!("<Queue>{QUEUE}</Queue><Event>s3:ObjectCreated:*</Event><Filter>{filter}</Filter>");
            format!("<QueueConfiguration>{fields}</QueueConfiguration>")
        };
        let entries: String = prefixes.iter().map(entry).collect();
        format!("<NotificationConfiguration>{entries}<EventBridgeConfiguration/></NotificationConfiguration>")
    }

    #[tokio::test]
    async fn only_the_recorded_entries_are_removed() {
        let mut bench = bench();
        let put = ["PUT", "?notification", "<Value>other/</Value>", "EventBridgeConfiguration"];
        let script = Script::new().on(GET, 200, live(&["own/", "other/"])).on(&put, 200, "");
        assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
        assert!(!script.changes().concat().contains("own/"), "{:?}", script.changes());
        assert_eq!(bench.next(Script::new().on(GET, 200, live(&["other/"]))).await, Ok(Progress::deleted_with(REMOVED)));
    }

    #[tokio::test]
    async fn without_the_rights_the_entries_stay_and_the_handler_is_not_called() {
        let script = Script::new().s3_error(GET, 403, "AccessDenied", "no");
        assert_eq!(bench().next(script).await, Ok(Progress::deleted_with(DENIED)));
    }
}
