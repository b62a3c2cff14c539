//! The checks before Ebb invokes a handler.

use ebb_model::{Code, ErrorKind, Progress};
use serde_json::{Value, json};

use super::bench::{FUNCTION, GET, custom, in_progress, ready, returns, skipped, with_function};
use crate::testing::Script;

#[tokio::test]
async fn a_resource_without_a_usable_handler_is_skipped() {
    for (properties, code, reason) in [
        (json!({}), Code::NoProperties, "no properties in state — Delete handler not invoked"),
        (json!({ "A": 1 }), Code::NoServiceToken, "no ServiceToken in state — Delete handler not invoked"),
        (json!({ "ServiceToken": "" }), Code::NoServiceToken, "no ServiceToken in state — Delete handler not invoked"),
        (json!({ "ServiceToken": null }), Code::NoServiceToken, "no ServiceToken in state — Delete handler not invoked"),
        (json!({ "ServiceToken": "***" }), Code::MaskedAddress, ""),
        (json!({ "ServiceToken": "{{resolve:ssm:token}}" }), Code::MaskedAddress, ""),
        (json!({ "ServiceToken": FUNCTION, "Password": "***" }), Code::MaskedAddress, ""),
        (json!({ "ServiceToken": FUNCTION, "Deep": { "List": [1, { "Secret": "***" }] } }), Code::MaskedAddress, ""),
        (json!({ "ServiceToken": FUNCTION, "Secret": "{{resolve:secretsmanager:x}}" }), Code::MaskedAddress, ""),
    ] {
        let mut custom = custom(properties.clone());
        let (got, text) = skipped(custom.poll().await);
        assert_eq!(got, code, "{properties}");
        let text = text.trim_end_matches(". To end the stack without it, name the resource in retainResources");
        let text = text.trim_end_matches(". `cdkd destroy --exclusively` has NoEcho values (an older cdkd needs no flag)");
        assert!(text.starts_with(reason) && text.ends_with("not invoked") | text.ends_with("never sent to AWS"), "{text}");
        assert!(custom.bucket.memory.snapshot().is_empty(), "no response object either");
    }
}

#[tokio::test]
async fn an_invalid_service_token_is_an_error() {
    for token in [
        json!(7),
        json!(false),
        json!({ "Ref": "F" }),
        json!("arn:aws:lambda:evil.example/x:1:function:f"),
        json!("arn:aws:sns::1:t"),
    ] {
        let error = custom(json!({ "ServiceToken": token })).poll().await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Fatal, Code::BadServiceToken.to_string()), "{token}");
    }
}

#[tokio::test]
async fn the_record_stays_if_the_handler_does_not_exist() {
    let script = || Script::new().json_error(GET, "ResourceNotFoundException", "Function not found");
    let mut custom = with_function();
    let answer = custom.delete(&script()).await;
    assert!(matches!(&answer, Ok(Progress::Skipped { reason: Code::HandlerGone, .. })), "{answer:?}");
    assert!(custom.bucket.memory.snapshot().is_empty());
    // It only empties a bucket, which has its own record.
    custom.bench.resource.resource_type = "Custom::S3AutoDeleteObjects".into();
    let answer = custom.delete(&script()).await;
    assert!(matches!(&answer, Ok(Progress::Deleted { note: Some(_), .. })), "{answer:?}");
}

/// Its handler has subscribed to a topic of AWS, for example.
#[tokio::test]
async fn the_id_can_be_an_arn_of_another_account() {
    let mut custom = with_function();
    custom.bench.resource.physical_id = "arn:aws:sns:us-east-1:806199016981:AmazonIpSpaceChanged:6b1a2c3d".into();
    assert_eq!(custom.delete(&returns(r#"{"Status":"SUCCESS"}"#)).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_function_whose_state_cannot_be_read_is_invoked() {
    let script =
        Script::new().json_error(GET, "AccessDeniedException", "no").on(super::bench::INVOKE, 200, r#"{"Status":"SUCCESS"}"#);
    assert_eq!(with_function().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_handler_is_invoked_in_its_own_region() {
    let token = "arn:aws:lambda:eu-west-1:123456789012:function:handler";
    let script = Script::new()
        .json(&["GET https://lambda.eu-west-1."], 200, json!({ "Configuration": { "State": "Active" } }))
        .on(&["POST https://lambda.eu-west-1.", "/invocations"], 200, r#"{"Status":"SUCCESS"}"#);
    assert_eq!(custom(json!({ "ServiceToken": token })).delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

/// After ten minutes, Ebb invokes the function anyway.
#[tokio::test]
async fn the_handler_is_not_invoked_before_its_function_is_ready() {
    for configuration in [json!({ "State": "Pending" }), json!({ "State": "Active", "LastUpdateStatus": "InProgress" })] {
        let busy = || Script::new().json(GET, 200, json!({ "Configuration": configuration }));
        let mut custom = with_function();
        assert_eq!(in_progress(custom.delete(&busy()).await).as_secs(), 3);
        custom.bench.pass(300);
        assert_eq!(in_progress(custom.delete(&busy()).await).as_secs(), 3);
        assert!(custom.bucket.memory.snapshot().is_empty(), "the handler is not invoked meanwhile");
        custom.bench.pass(300);
        let script = busy().on(super::bench::INVOKE, 200, r#"{"Status":"SUCCESS"}"#);
        assert_eq!(custom.delete(&script).await, Ok(Progress::DELETED));
    }
}

#[tokio::test]
async fn a_request_that_is_too_large_fails_before_it_is_sent() {
    let mut large = custom(json!({ "ServiceToken": FUNCTION, "Blob": "x".repeat(6 * 1024 * 1024) }));
    let error = large.delete(&ready()).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string().as_str()), (ErrorKind::Fatal, "RequestTooLarge"));
    assert!(large.bucket.memory.snapshot().is_empty());

    let topic = "arn:aws:sns:us-east-1:123456789012:topic";
    let mut message = custom(json!({ "ServiceToken": topic, "Blob": "x".repeat(256 * 1024) }));
    assert_eq!(message.poll().await.unwrap_err().reason.to_string(), "RequestTooLarge");
}

/// An invocation may take 45 seconds, so it needs a call that has time left.
#[tokio::test]
async fn without_time_left_the_next_call_invokes_the_handler() {
    let mut custom = with_function();
    custom.bench.soft_budget = 0;
    assert_eq!(in_progress(custom.delete(&ready()).await).as_secs(), 0);
    assert!(custom.bucket.memory.snapshot().is_empty());
    custom.bench.soft_budget = 10_000;
    assert_eq!(custom.delete(&returns(r#"{"Status":"SUCCESS"}"#)).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_closed_fence_prevents_the_mark_and_the_invocation() {
    let mut custom = with_function();
    custom.bench.fence(false);
    let script = ready();
    assert_eq!(custom.delete(&script).await.unwrap_err().kind, ErrorKind::FenceClosed);
    script.assert_done();
    assert!(custom.bucket.memory.snapshot().is_empty());
}

/// The event has the same members as CloudFormation's. Numbers are texts, and the URL is valid for one hour.
#[tokio::test]
async fn the_request_has_the_form_of_cloudformations_delete_event() {
    let script = returns(r#"{"Status":"SUCCESS"}"#);
    let mut custom = with_function();
    custom.delete(&script).await.unwrap();
    let seen = script.seen();
    let body: Value = serde_json::from_str(&seen[1][seen[1].find('{').unwrap()..]).unwrap();
    let key = custom.key(0);
    let id = key.strip_prefix("custom-resource-responses/").unwrap().strip_suffix(".json").unwrap();
    let expected = json!({
        "RequestType": "Delete", "RequestId": id, "ResponseURL": format!("https://state.memory.invalid/{key}?X-Amz-Expires=3600"),
        "ResourceType": "Custom::Thing", "LogicalResourceId": "Logical", "PhysicalResourceId": "thing-1|with|bars",
        "StackId": "arn:aws:cloudformation:us-east-1:123456789012:stack/cdkd-Logical/cdkd",
        "ResourceProperties": { "ServiceToken": FUNCTION, "Size": "3" }
    });
    assert_eq!(body, expected);
}

/// CDK's handler of bucket notifications removes only the entries that begin with this ID.
#[tokio::test]
async fn the_handler_gets_the_stack_id_that_cdkd_has_recorded() {
    let state = ebb_testing::RealBucket::read("bucket-notification").state("Hook-pr-1");
    let doc = ebb_model::StateDoc::parse(state.to_string().as_bytes(), ebb_model::Layout::Regional).unwrap();
    let row = doc.rows().find(|row| row.resource_type == "Custom::S3BucketNotifications").unwrap();
    let recorded = row.to_resource(&ebb_model::StackKey::new("cdkd", "Hook-pr-1", "us-east-1"), false).unwrap();
    let script = returns(r#"{"Status":"SUCCESS"}"#);
    let mut custom = with_function();
    custom.bench.resource.handler_stack_id = recorded.handler_stack_id;
    custom.delete(&script).await.unwrap();
    let seen = script.seen();
    let body: Value = serde_json::from_str(&seen[1][seen[1].find('{').unwrap()..]).unwrap();
    assert_eq!(body["StackId"], state["resources"][&row.logical_id]["customResourceStackId"]);
}

#[tokio::test]
async fn stars_inside_a_text_are_no_mask() {
    let mut seed = custom(json!({ "ServiceToken": FUNCTION, "Sql": "/*** seed ***/ select 1" }));
    assert_eq!(seed.delete(&returns(r#"{"Status":"SUCCESS"}"#)).await, Ok(ebb_model::Progress::DELETED));
}
