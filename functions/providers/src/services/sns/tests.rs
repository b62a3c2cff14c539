use ebb_model::{Code, ErrorKind, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script};

const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:orders";
const SUBSCRIPTION: &str = "arn:aws:sns:us-east-1:123456789012:orders:0f1e2d3c-1111-2222-3333-444455556666";

async fn answer(kind: &str, id: &str, properties: Value, script: &Script) -> Result<Progress, String> {
    Bench::new(&format!("AWS::SNS::{kind}"), id, properties).delete(script).await.map_err(|e| e.reason.to_string())
}

fn done(action: &str) -> String {
    format!("<{action}Response><{action}Result/><ResponseMetadata><RequestId>r</RequestId></ResponseMetadata></{action}Response>")
}

#[tokio::test]
async fn one_call_deletes_a_topic() {
    let script = Script::new().on(
        &["Action=DeleteTopic", "TopicArn=arn%3Aaws%3Asns%3Aus-east-1%3A123456789012%3Aorders"],
        200,
        done("DeleteTopic"),
    );
    assert_eq!(answer("Topic", TOPIC, json!({}), &script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_missing_resource_counts_as_deleted() {
    for code in ["NotFound", "NotFoundException"] {
        let script = Script::new()
            .query_error(&["DeleteTopic"], code, "no")
            .query_error(&["Unsubscribe"], code, "no")
            .query_error(&["SetTopicAttributes"], code, "no");
        assert_eq!(answer("Topic", TOPIC, json!({}), &script).await, Ok(Progress::AlreadyGone));
        assert_eq!(answer("Subscription", SUBSCRIPTION, json!({}), &script).await, Ok(Progress::AlreadyGone));
        assert_eq!(answer("TopicPolicy", TOPIC, json!({}), &script).await, Ok(Progress::AlreadyGone));
    }
}

#[tokio::test]
async fn passing_errors_are_retried_and_denials_are_final() {
    let passing: &[(&str, &str, &[&str])] = &[
        ("Topic", TOPIC, &["ConcurrentAccess", "InternalError", "StaleTag"]),
        ("Subscription", SUBSCRIPTION, &["InternalError"]),
        ("TopicPolicy", TOPIC, &["ConcurrentAccess", "InternalError"]),
    ];
    for (kind, id, codes) in passing {
        for code in *codes {
            let script = Script::new().query_error(&["Action="], code, "");
            assert!(matches!(answer(kind, id, json!({}), &script).await, Ok(Progress::InProgress { .. })), "{kind} {code}");
        }
        let script = Script::new().query_error(&["Action="], "AuthorizationError", "no");
        let error = Bench::new(&format!("AWS::SNS::{kind}"), id, json!({})).delete(&script).await.unwrap_err();
        assert_eq!(error.kind, ErrorKind::Denied);
    }
}

// DeleteTopic also succeeds for an unknown topic. In the wrong region, Ebb would drop the record of a topic that still
// exists.
#[tokio::test]
async fn a_topic_of_another_region_is_refused_and_a_closed_fence_stops_the_call() {
    let script = Script::new();
    assert_eq!(
        answer("Topic", &TOPIC.replace("us-east-1", "eu-west-1"), json!({}), &script).await,
        Err(Code::WrongRegion.to_string())
    );
    for (kind, id) in [("Topic", TOPIC), ("Subscription", SUBSCRIPTION), ("TopicPolicy", TOPIC)] {
        let mut bench = Bench::new(&format!("AWS::SNS::{kind}"), id, json!({}));
        bench.fence(false);
        assert_eq!(bench.delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
    }
    assert_eq!(script.seen(), Vec::<String>::new());
}

#[tokio::test]
async fn a_message_archive_is_only_deleted_with_delete_data() {
    let script = Script::new().query_error(&["DeleteTopic"], "InvalidState", "the topic has an archive policy");
    assert_eq!(answer("Topic", TOPIC, json!({}), &script).await, Err(Code::DataGuard.to_string()));
    script.assert_done();

    let script = Script::new()
        .query_error(&["DeleteTopic"], "InvalidState", "the topic has an archive policy")
        .on(&["SetTopicAttributes", "AttributeName=ArchivePolicy", "AttributeValue=%7B%7D"], 200, done("SetTopicAttributes"))
        .on(&["DeleteTopic"], 200, done("DeleteTopic"));
    let mut bench = Bench::new("AWS::SNS::Topic", TOPIC, json!({}));
    bench.run.options.delete_data = true;
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_subscription_is_deleted_in_the_region_of_its_arn() {
    for region in ["us-east-1", "eu-west-1"] {
        let script =
            Script::new().on(&[&format!("https://sns.{region}.amazonaws.com"), "Action=Unsubscribe"], 200, done("Unsubscribe"));
        assert_eq!(
            answer("Subscription", &SUBSCRIPTION.replace("us-east-1", region), json!({}), &script).await,
            Ok(Progress::DELETED)
        );
        script.assert_done();
    }
}

// No call can remove it. It counts as deleted, or the run could never succeed.
#[tokio::test]
async fn an_unconfirmed_subscription_needs_no_call() {
    let script = Script::new();
    for id in ["PendingConfirmation", "pending confirmation"] {
        assert_eq!(answer("Subscription", id, json!({}), &script).await, Ok(Progress::AlreadyGone));
    }
    assert_eq!(script.seen(), Vec::<String>::new());
    let script = Script::new().query_error(&["Unsubscribe"], "InvalidParameter", "Invalid parameter: pending confirmation");
    assert_eq!(answer("Subscription", SUBSCRIPTION, json!({}), &script).await, Ok(Progress::AlreadyGone));
    let script = Script::new().query_error(&["Unsubscribe"], "InvalidParameter", "Invalid parameter: SubscriptionArn");
    assert_eq!(answer("Subscription", SUBSCRIPTION, json!({}), &script).await, Err("InvalidParameter".into()));
}

fn listed(subscriptions: &[(&str, &str, &str, &str)]) -> String {
    let members: String = subscriptions
        .iter()
        .map(|(arn, topic, protocol, endpoint)| {
            format!(
                "<member><SubscriptionArn>{arn}</SubscriptionArn><TopicArn>{topic}</TopicArn><Protocol>{protocol}</Protocol><Endpoint>{endpoint}</Endpoint></member>"
            )
        })
        .collect();
    format!(
        "<ListSubscriptionsByTopicResponse><ListSubscriptionsByTopicResult><Subscriptions>{members}</Subscriptions></ListSubscriptionsByTopicResult></ListSubscriptionsByTopicResponse>"
    )
}

#[tokio::test]
async fn a_subscription_recorded_without_an_arn_is_found_by_protocol_and_endpoint() {
    let id = format!("{TOPIC}:Mails");
    let properties = json!({ "Protocol": "email", "Endpoint": "a@b.c" });
    let other_resources = [
        ("arn:x:1", TOPIC, "email", "other@b.c"),
        ("arn:x:2", TOPIC, "sms", "a@b.c"),
        ("arn:x:3", "arn:aws:sns:us-east-1:1:other", "email", "a@b.c"),
    ];
    let with = |arn| listed(&[other_resources[0], other_resources[1], other_resources[2], (arn, TOPIC, "email", "a@b.c")]);

    let script = Script::new().on(&["ListSubscriptionsByTopic"], 200, with(SUBSCRIPTION)).on(
        &["Action=Unsubscribe", "0f1e2d3c-1111-2222-3333-444455556666"],
        200,
        done("Unsubscribe"),
    );
    assert_eq!(answer("Subscription", &id, properties.clone(), &script).await, Ok(Progress::DELETED));
    script.assert_done();

    for answers in [with("PendingConfirmation"), listed(&other_resources)] {
        let script = Script::new().on(&["ListSubscriptionsByTopic"], 200, answers);
        assert_eq!(answer("Subscription", &id, properties.clone(), &script).await, Ok(Progress::AlreadyGone));
        script.assert_done();
    }
    let script = Script::new().query_error(&["ListSubscriptionsByTopic"], "NotFound", "no topic");
    assert_eq!(answer("Subscription", &id, properties, &script).await, Ok(Progress::AlreadyGone));

    for (properties, code) in [
        (json!({ "Protocol": "email" }), Code::MissingAddress),
        (json!({ "Protocol": "email", "Endpoint": "***" }), Code::MaskedAddress),
    ] {
        let answer = answer("Subscription", &id, properties, &Script::new()).await;
        assert!(matches!(answer, Ok(Progress::Skipped { reason: c, .. }) if c == code));
    }
    let answer = answer("Subscription", "no-arn", json!({}), &Script::new()).await;
    assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })));
}

// AWS refuses an empty policy. If that error counted as deleted, the topic would still have the stack's permissions.
#[tokio::test]
async fn a_topic_policy_is_replaced_by_the_default_policy() {
    let other = "arn:aws:sns:eu-west-1:123456789012:audit";
    let both = format!("{TOPIC},{other}");
    for (id, properties) in [
        (both.as_str(), json!({})),
        (both.as_str(), json!({ "Topics": ["***"] })),
        ("Policy-1", json!({ "Topics": [TOPIC, other] })),
    ] {
        let script = Script::new()
            .on(
                &[
                    "https://sns.us-east-1.",
                    "SetTopicAttributes",
                    "AttributeName=Policy",
                    "__default_statement_ID",
                    "AWS%3ASourceOwner",
                    "123456789012",
                    "orders",
                ],
                200,
                done("SetTopicAttributes"),
            )
            .query_error(&["https://sns.eu-west-1.", "SetTopicAttributes", "audit"], "NotFound", "no");
        assert_eq!(answer("TopicPolicy", id, properties, &script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
    let script = Script::new().query_error(&["SetTopicAttributes"], "InvalidParameter", "Invalid parameter: Policy");
    assert_eq!(answer("TopicPolicy", TOPIC, json!({}), &script).await, Err("InvalidParameter".into()));
}

#[tokio::test]
async fn a_topic_policy_without_topic_arns_changes_nothing() {
    for (id, properties) in [
        ("Policy-1", json!({})),
        ("Policy-1", json!({ "Topics": [TOPIC, "***"] })),
        ("Policy-1", json!({ "Topics": [TOPIC, "orders"] })),
    ] {
        let script = Script::new();
        assert!(matches!(
            answer("TopicPolicy", id, properties, &script).await,
            Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })
        ));
        assert_eq!(script.seen(), Vec::<String>::new());
    }
}

/// The policy of a new topic as AWS returns it, with these statements after its own.
fn default_policy_with(actions: &[&str], more: &[Value]) -> String {
    let usual = ["Publish", "RemovePermission", "SetTopicAttributes", "DeleteTopic", "ListSubscriptionsByTopic"];
    let usual = usual.iter().chain(&["GetTopicAttributes", "AddPermission", "Subscribe"]);
    let statement = json!({
        "Sid": "__default_statement_ID", "Effect": "Allow", "Principal": {"AWS": "*"},
        "Action": Vec::from_iter(usual.chain(actions).map(|action| format!("SNS:{action}"))),
        "Resource": "arn:aws:sns:us-east-1:123456789012:orders",
        "Condition": {"StringEquals": {"AWS:SourceOwner": "123456789012"}},
    });
    let statements = [&[statement], more].concat();
    json!({"Version": "2008-10-17", "Id": "__default_policy_ID", "Statement": statements}).to_string()
}

/// `AddPermission` does not change the ID of the default policy.
#[tokio::test]
async fn a_policy_is_the_default_one_only_if_it_equals_it() {
    let grant = json!({"Sid": "partner", "Effect": "Allow", "Principal": {"AWS": "210987654321"}, "Action": "SNS:Publish"});
    for (policy, is_changed) in [
        (default_policy_with(&[], &[]), false),
        (default_policy_with(&["Receive"], &[]), false),
        (default_policy_with(&[], &[grant]), true),
        (default_policy_with(&["TagResource"], &[]), true),
        (default_policy_with(&[], &[]).replace("SourceOwner", "PrincipalOrgID"), true),
    ] {
        let document = json!({"Statement": [{"Effect": "Allow", "Principal": "*", "Action": "SNS:Subscribe"}]});
        let properties = json!({"Topics": ["arn:aws:sns:us-east-1:123456789012:orders"], "PolicyDocument": document});
        let mut bench = Bench::new("AWS::SNS::TopicPolicy", "Policy", properties);
        bench.parent_stays = true;
        let attributes = format!("<Attributes><entry><key>Policy</key><value>{policy}</value></entry></Attributes>");
        let script = Script::answers_nothing().answering("GetTopicAttributes", attributes);
        let is_skipped = matches!(bench.delete(&script).await, Ok(Progress::Skipped { reason: Code::Changed, .. }));
        assert_eq!((is_skipped, script.changes().is_empty()), (is_changed, is_changed), "{policy}");
    }
}
