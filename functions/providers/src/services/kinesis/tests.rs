use ebb_model::{Code, ErrorKind, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script};

const DELETE: &[&str] = &["Kinesis_20131202.DeleteStream", "\"StreamName\":\"clicks\"", "\"EnforceConsumerDeletion\":true"];
const DESCRIBE: &[&str] = &["Kinesis_20131202.DescribeStreamSummary", "\"StreamName\":\"clicks\""];
const CONSUMER: &str = "arn:aws:kinesis:us-east-1:123456789012:stream/clicks/consumer/c:1";

fn stream(id: &str) -> Bench {
    Bench::new("AWS::Kinesis::Stream", id, json!({}))
}

fn deleting() -> Value {
    json!({ "StreamDescriptionSummary": {
        "StreamName": "clicks", "StreamARN": "arn:aws:kinesis:us-east-1:1:stream/clicks", "StreamStatus": "DELETING",
        "RetentionPeriodHours": 24, "StreamCreationTimestamp": 1_765_000_000, "EnhancedMonitoring": [], "OpenShardCount": 1
    } })
}

#[tokio::test]
async fn a_stream_is_deleted_with_its_consumers_and_polled() {
    for id in ["clicks", "arn:aws:kinesis:us-east-1:123456789012:stream/clicks"] {
        let script = Script::new().json(DELETE, 200, json!({})).json(DESCRIBE, 200, deleting()).json_error(
            DESCRIBE,
            "ResourceNotFoundException",
            "no",
        );
        let mut bench = stream(id);
        for _ in 0..2 {
            let answer = bench.delete(&script).await;
            assert!(
                matches!(answer, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == 2),
                "{answer:?}"
            );
        }
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
}

#[tokio::test]
async fn a_slow_delete_is_in_progress() {
    let script = Script::new().json(DELETE, 200, json!({})).json(DESCRIBE, 200, deleting()).json(DESCRIBE, 200, deleting());
    let mut bench = stream("clicks");
    bench.delete(&script).await.unwrap();
    bench.pass(299);
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    bench.pass(3600);
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
}

#[tokio::test]
async fn a_missing_stream_counts_as_deleted() {
    let script = Script::new().json_error(DELETE, "ResourceNotFoundException", "no");
    assert_eq!(stream("clicks").delete(&script).await, Ok(Progress::AlreadyGone));
}

#[tokio::test]
async fn an_unusable_address_makes_no_call() {
    let script = Script::new();
    for id in ["arn:aws:kinesis:us-east-1:1:other/clicks", "arn:aws:kinesis:us-east-1:1:stream/", "arn:aws:kinesis"] {
        assert!(
            matches!(stream(id).delete(&script).await, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })),
            "{id}"
        );
    }
    let mut consumer = Bench::new("AWS::Kinesis::StreamConsumer", "c", json!({}));
    assert!(matches!(consumer.delete(&script).await, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })));
    let other_region = "arn:aws:kinesis:eu-west-1:123456789012:stream/clicks";
    for name in ["AWS::Kinesis::Stream", "AWS::Kinesis::StreamConsumer"] {
        let error = Bench::new(name, other_region, json!({})).delete(&script).await.unwrap_err();
        assert_eq!(error.reason.to_string(), Code::WrongRegion.to_string(), "{name}");
    }
    assert!(script.seen().is_empty());
}

/// AWS deletes the consumers with their stream.
#[tokio::test]
async fn one_call_deletes_a_consumer_and_a_missing_one_counts_as_deleted() {
    let wants = &["Kinesis_20131202.DeregisterStreamConsumer", CONSUMER];
    let script = Script::new().json(wants, 200, json!({})).json_error(wants, "ResourceNotFoundException", "no");
    let mut bench = Bench::new("AWS::Kinesis::StreamConsumer", CONSUMER, json!({}));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
    script.assert_done();
}

#[tokio::test]
async fn a_closed_fence_stops_the_delete() {
    for (name, id) in [("AWS::Kinesis::Stream", "clicks"), ("AWS::Kinesis::StreamConsumer", CONSUMER)] {
        let mut bench = Bench::new(name, id, json!({}));
        bench.fence(false);
        assert_eq!(bench.delete(&Script::new()).await.unwrap_err().kind, ErrorKind::FenceClosed, "{name}");
    }
}
