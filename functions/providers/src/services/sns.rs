//! SNS: topics, subscriptions, topic policies. DeleteTopic also succeeds for an unknown topic, so Ebb checks the region of
//! the recorded ARN first. Ebb deletes a subscription in the region of its own ARN.

use aws_sdk_sns::Client;

use crate::prelude::*;
use crate::{blockers, unrecorded};

const ARCHIVE: &str = "its archive of messages";

/// Deletes a topic.
/// AWS refuses to delete a FIFO topic with a message archive. Ebb deletes the archive only if the request sets `deleteData`.
pub(crate) async fn topic(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let topic = r.physical_id.as_str();
    same_region(topic, cx)?;
    let delete = cx.aws.sns().delete_topic().topic_arn(topic);
    let Err(call) = delete.clone().send().await.map_err(CallError::from) else { return Ok(Progress::DELETED) };
    if !call.is(&["InvalidState"]) {
        return Err(call.into());
    }
    let archive = FoundBlocker::data(ARCHIVE).explained(format!("{} (the topic has a message archive)", call.message));
    blockers::refuse(vec![archive], r, cx).await?;
    cx.fence.check().await?;
    cx.aws.sns().set_topic_attributes().topic_arn(topic).attribute_name("ArchivePolicy").attribute_value("{}").send().await?;
    cx.fence.check().await?;
    delete.send().await.deleted()
}

/// The message archive of a FIFO topic. A custom resource may switch it off, because CloudFormation cannot delete the topic either.
pub(crate) async fn archive<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    if !ebb_catalog::containers::may_have_archive(&r.resource_type, &r.physical_id) {
        return Ok(Vec::new());
    }
    same_region(&r.physical_id, cx)?;
    let answer = cx.aws.sns().get_topic_attributes().topic_arn(&r.physical_id).send().await?;
    let policy = answer.attributes.and_then(|mut attributes| attributes.remove("ArchivePolicy")).unwrap_or_default();
    if !serde_json::from_str::<Map<String, Value>>(&policy).is_ok_and(|policy| !policy.is_empty()) {
        return Ok(Vec::new());
    }
    Ok(vec![FoundBlocker::new(unrecorded::added(cx).await?, ARCHIVE)])
}

/// Returns the SNS client for the ARN's region, or for the stack's region if the ARN has none.
fn client(arn: &Arn<'_>, cx: &Cx<'_>) -> Client {
    cx.aws.in_region(if arn.region.is_empty() { cx.aws.region() } else { arn.region }).sns().clone()
}

/// Deletes a subscription in the region of its ARN.
/// One that was never confirmed counts as gone, because no call can remove it: it expires, or AWS deletes it with its topic.
pub(crate) async fn subscription(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = r.physical_id.as_str();
    if is_unconfirmed(id) {
        tracing::warn!(resource = r.logical_id, "the subscription was never confirmed: it expires by itself");
        return Ok(Progress::AlreadyGone);
    }
    let arn = Arn::parse(id).ok_or_else(|| ProviderError::malformed_id("a subscription ARN"))?;
    let (topic_arn, tail) = id.rsplit_once(':').ok_or_else(|| ProviderError::malformed_id("a subscription ARN"))?;
    let sns = client(&arn, cx);
    let found = if is_uuid(tail) { Some(id.to_owned()) } else { subscription_arn(r, &sns, topic_arn, cx).await? };
    let Some(found) = found.filter(|found| !is_unconfirmed(found)) else { return Ok(Progress::AlreadyGone) };
    sns.unsubscribe().subscription_arn(found).send().await.deleted()
}

/// Says whether SNS has given `PendingConfirmation` or `pending confirmation` in place of an ARN. It uses both forms.
fn is_unconfirmed(id: &str) -> bool {
    id.eq_ignore_ascii_case("PendingConfirmation") || id.eq_ignore_ascii_case("pending confirmation")
}

fn is_uuid(text: &str) -> bool {
    text.split('-').map(str::len).eq([8, 4, 4, 4, 12]) && text.chars().all(|c| c == '-' || c.is_ascii_hexdigit())
}

/// The ARN of a subscription that was recorded as `topic:LogicalId`. Ebb finds it by topic, protocol and endpoint. If the
/// topic is missing, the subscription is deleted too.
async fn subscription_arn(r: &Resource, sns: &Client, topic_arn: &str, cx: &Cx<'_>) -> Result<Option<String>> {
    let protocol = required(r, "Protocol")?;
    let endpoint = required(r, "Endpoint")?;
    let mut all = sns.list_subscriptions_by_topic().topic_arn(topic_arn).into_paginator().items().send();
    while let Some(found) = all.try_next().await.ignore(cx.known.gone)?.flatten() {
        if found.topic_arn() == Some(topic_arn) && found.protocol() == Some(protocol) && found.endpoint() == Some(endpoint) {
            return Ok(found.subscription_arn);
        }
    }
    Ok(None)
}

/// Reads the policies of the recorded topics, apart from default ones: the policy of a new topic is not set by anyone.
pub(crate) async fn current_policy(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let mut found = Vec::new();
    for topic in topics(r)? {
        let Some(arn) = Arn::parse(topic) else { continue };
        let answer = client(&arn, cx).get_topic_attributes().topic_arn(topic).send().await.ignore(cx.known.gone)?;
        let policy = answer.and_then(|answer| answer.attributes?.remove("Policy"));
        let set = policy.filter(|policy| !is_default(policy, topic, arn.account));
        found.extend(set.map(|policy| json!({ "PolicyDocument": policy })));
    }
    Ok(Current::setting(found))
}

/// Replaces the policy of each recorded topic by that of a new topic, because a topic always has one, and AWS refuses an empty
/// one.
pub(crate) async fn topic_policy(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let mut already = true;
    for topic in topics(r)? {
        let arn = Arn::parse(topic).filter(|arn| !arn.account.is_empty());
        let arn = arn.ok_or_else(|| ProviderError::malformed_id("topic ARNs joined by commas"))?;
        let set = client(&arn, cx).set_topic_attributes().topic_arn(topic).attribute_name("Policy");
        already &= !cx.remove(set.attribute_value(owner_only(topic, arn.account)).send()).await?;
    }
    Ok(Progress::gone(already))
}

/// The recorded topics. If they are missing or masked, the topics in the id. All of them must be ARNs.
fn topics(r: &Resource) -> Result<Vec<&str>> {
    let recorded = r.properties.get("Topics").and_then(Value::as_array).and_then(|topics| {
        topics.iter().map(|topic| topic.as_str().filter(|topic| !is_masked(topic))).collect::<Option<Vec<_>>>()
    });
    let topics =
        recorded.filter(|topics| !topics.is_empty()).unwrap_or_else(|| r.physical_id.split(',').map(str::trim).collect());
    let are_arns = topics.iter().all(|topic| Arn::parse(topic).is_some());
    if are_arns { Ok(topics) } else { Err(ProviderError::malformed_id("topic ARNs joined by commas")) }
}

/// Says whether the policy is that of a new topic.
/// The ID proves nothing: it stays when someone adds a statement. Older topics also list the action `SNS:Receive`.
fn is_default(policy: &str, topic: &str, account: &str) -> bool {
    let plain = |text: &str| {
        let mut policy: Value = serde_json::from_str(text).ok()?;
        let actions = policy.pointer_mut("/Statement/0/Action")?.as_array_mut()?;
        actions.retain(|action| action != "SNS:Receive");
        actions.sort_by_key(ToString::to_string);
        Some(policy)
    };
    plain(policy) == plain(&owner_only(topic, account))
}

/// The policy of a new topic: only its own account has access.
fn owner_only(topic: &str, account: &str) -> String {
    let actions = [
        "SNS:GetTopicAttributes",
        "SNS:SetTopicAttributes",
        "SNS:AddPermission",
        "SNS:RemovePermission",
        "SNS:DeleteTopic",
        "SNS:Subscribe",
        "SNS:ListSubscriptionsByTopic",
        "SNS:Publish",
    ];
    json!({
        "Version": "2008-10-17",
        "Id": "__default_policy_ID",
        "Statement": [{
            "Sid": "__default_statement_ID",
            "Effect": "Allow",
            "Principal": { "AWS": "*" },
            "Action": actions,
            "Resource": topic,
            "Condition": { "StringEquals": { "AWS:SourceOwner": account } },
        }],
    })
    .to_string()
}

#[cfg(test)]
mod tests;
