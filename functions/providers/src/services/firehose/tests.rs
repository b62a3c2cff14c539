use ebb_model::{Code, ErrorKind, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script};

const DELETE: &[&str] = &["Firehose_20150804.DeleteDeliveryStream", "\"DeliveryStreamName\":\"clicks\""];
const DESCRIBE: &[&str] = &["Firehose_20150804.DescribeDeliveryStream", "\"DeliveryStreamName\":\"clicks\""];

fn stream(id: &str) -> Bench {
    Bench::new("AWS::KinesisFirehose::DeliveryStream", id, json!({}))
}

fn found(status: &str, failure: Option<&str>) -> Value {
    let failure = failure.map(|kind| json!({ "Type": kind, "Details": "x" }));
    json!({ "DeliveryStreamDescription": {
        "DeliveryStreamName": "clicks", "DeliveryStreamARN": "arn:aws:firehose:us-east-1:1:deliverystream/clicks",
        "DeliveryStreamStatus": status, "FailureDescription": failure, "DeliveryStreamType": "DirectPut", "VersionId": "1",
        "Destinations": [], "HasMoreDestinations": false
    } })
}

async fn accepted() -> Bench {
    let mut bench = stream("clicks");
    let script = Script::new().json(DELETE, 200, json!({}));
    assert!(
        matches!(bench.delete(&script).await, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == 5)
    );
    assert!(!script.seen()[0].contains("AllowForceDelete"), "{:?}", script.seen());
    bench
}

#[tokio::test]
async fn a_stream_is_polled_until_it_does_not_exist() {
    let script =
        Script::new().json(DESCRIBE, 200, found("DELETING", None)).json_error(DESCRIBE, "ResourceNotFoundException", "no");
    let mut bench = accepted().await;
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
    let arn = "arn:aws:firehose:us-east-1:123456789012:deliverystream/clicks";
    let missing = Script::new().json_error(DELETE, "ResourceNotFoundException", "no");
    assert_eq!(stream(arn).delete(&missing).await, Ok(Progress::AlreadyGone));
}

#[tokio::test]
async fn a_slow_delete_is_in_progress() {
    let mut bench = accepted().await;
    bench.pass(599);
    let deleting = || Script::new().json(DESCRIBE, 200, found("DELETING", None));
    assert!(matches!(bench.delete(&deleting()).await, Ok(Progress::InProgress { .. })));
    bench.pass(3600);
    assert!(matches!(bench.delete(&deleting()).await, Ok(Progress::InProgress { .. })));
}

/// Ebb forces the delete only once, and only after DELETING_FAILED because of an unusable key.
#[tokio::test]
async fn only_an_unusable_key_leads_to_a_forced_delete() {
    for failure in ["DISABLED_KMS_KEY", "KMS_KEY_NOT_FOUND", "KMS_ACCESS_DENIED", "RETIRE_KMS_GRANT_FAILED"] {
        let mut bench = accepted().await;
        let script = Script::new()
            .json(DESCRIBE, 200, found("DELETING_FAILED", Some(failure)))
            .json(&["DeleteDeliveryStream", "\"AllowForceDelete\":true"], 200, json!({}))
            .json(DESCRIBE, 200, found("DELETING_FAILED", Some(failure)));
        for _ in 0..2 {
            assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })), "{failure}");
        }
        let error = bench.delete(&script).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string().as_str()), (ErrorKind::Fatal, "DELETING_FAILED"));
        script.assert_done();
    }
    for failure in [Some("DELETE_ENI_FAILED"), Some("UNKNOWN_ERROR"), None] {
        let script = Script::new().json(DESCRIBE, 200, found("DELETING_FAILED", failure));
        let error = accepted().await.delete(&script).await.unwrap_err();
        assert_eq!(error.reason.to_string(), "DELETING_FAILED", "{failure:?}");
    }
}

#[tokio::test]
async fn an_unusable_id_another_region_or_a_closed_fence_makes_no_call() {
    let script = Script::new();
    for id in ["arn:aws:firehose:us-east-1:1:stream/clicks", "arn:aws:firehose:us-east-1:1:deliverystream/"] {
        assert!(
            matches!(stream(id).delete(&script).await, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })),
            "{id}"
        );
    }
    let other_region = stream("arn:aws:firehose:eu-west-1:1:deliverystream/clicks").delete(&script).await.unwrap_err();
    assert_eq!(other_region.reason.to_string(), Code::WrongRegion.to_string());
    let mut closed = stream("clicks");
    closed.fence(false);
    assert_eq!(closed.delete(&script).await.unwrap_err().kind, ErrorKind::FenceClosed);
}
