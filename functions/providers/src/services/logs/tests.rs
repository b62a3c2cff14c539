use ebb_model::{Code, ErrorKind, Preflight, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_protection};

const GROUP: &str = "/aws/lambda/orders";
const PROTECTED: &str = "LogGroup has delete protection enabled.";
const DENIED: &str = "AccessDeniedException";

const DESCRIBE: &[&str] = &["DescribeLogGroups", "\"logGroupNamePrefix\":\"/aws/lambda/orders\""];
const DELETE: &[&str] = &["DeleteLogGroup", "\"logGroupName\":\"/aws/lambda/orders\""];
const OFF: &[&str] = &["PutLogGroupDeletionProtection", GROUP, "\"deletionProtectionEnabled\":false"];
const ON: &[&str] = &["PutLogGroupDeletionProtection", GROUP, "\"deletionProtectionEnabled\":true"];

fn group() -> Bench {
    Bench::new("AWS::Logs::LogGroup", GROUP, json!({}))
}

/// Another group with the same beginning has the opposite protection.
fn described(protected: bool) -> Value {
    json!({ "logGroups": [
        { "logGroupName": "/aws/lambda/orders-2", "deletionProtectionEnabled": !protected },
        { "logGroupName": GROUP, "deletionProtectionEnabled": protected },
    ] })
}

fn is_in_progress(progress: &Result<Progress, ebb_model::DeleteError>) -> bool {
    matches!(progress, Ok(Progress::InProgress { .. }))
}

#[tokio::test]
async fn a_log_group_is_deleted_by_name() {
    for id in [
        GROUP.to_owned(),
        format!("arn:aws:logs:us-east-1:123456789012:log-group:{GROUP}:*"),
        format!("arn:aws:logs:us-east-1:123456789012:log-group:{GROUP}"),
    ] {
        let script = Script::new().json(DELETE, 200, json!({}));
        assert_eq!(Bench::new("AWS::Logs::LogGroup", &id, json!({})).delete(&script).await, Ok(Progress::DELETED), "{id}");
        script.assert_done();
    }
}

#[tokio::test]
async fn a_missing_group_counts_as_deleted() {
    let script = Script::new().json_error(DELETE, "ResourceNotFoundException", "no");
    assert_eq!(group().delete(&script).await, Ok(Progress::AlreadyGone));
}

#[tokio::test]
async fn another_region_and_a_closed_fence_make_no_call() {
    let script = Script::new();
    let id = "arn:aws:logs:eu-west-1:123456789012:log-group:/aws/lambda/orders:*";
    let progress = Bench::new("AWS::Logs::LogGroup", id, json!({})).delete(&script).await;
    assert_eq!(progress.map_err(|e| e.reason.to_string()), Err(Code::WrongRegion.to_string()));
    let mut bench = group();
    bench.fence(false);
    assert_eq!(bench.delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
    assert_eq!(script.seen(), Vec::<String>::new());
}

#[tokio::test]
async fn a_protected_group_is_kept_without_remove_protection() {
    for code in ["ValidationException", "InvalidParameterException"] {
        let script = Script::new().json_error(DELETE, code, PROTECTED);
        let error = group().delete(&script).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Protected, Code::Protected.to_string()));
        assert!(error.message.starts_with("deletion protection is on"), "{}", error.message);
    }
    let script = Script::new().json_error(DELETE, "InvalidParameterException", "bad name");
    assert_eq!(group().delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
}

#[tokio::test]
async fn a_filter_is_deleted_by_group_and_name() {
    for (name, operation) in
        [("AWS::Logs::MetricFilter", "DeleteMetricFilter"), ("AWS::Logs::SubscriptionFilter", "DeleteSubscriptionFilter")]
    {
        for (id, properties) in [("/g|errors", json!({})), ("errors", json!({ "LogGroupName": "/g" }))] {
            let wants = &[operation, "\"logGroupName\":\"/g\"", "\"filterName\":\"errors\""];
            let script = Script::new()
                .json(wants, 200, json!({}))
                .json_error(wants, "ResourceNotFoundException", "no")
                .json_error(wants, "OperationAbortedException", "");
            let mut bench = Bench::new(name, id, properties);
            assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
            assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
            assert!(is_in_progress(&bench.delete(&script).await));
            script.assert_done();
        }
        let skipped = [
            ("errors", json!({}), Code::MissingAddress),
            ("errors", json!({ "LogGroupName": "***" }), Code::MaskedAddress),
            ("/g|", json!({}), Code::MalformedPhysicalId),
        ];
        for (id, properties, code) in skipped {
            let progress = Bench::new(name, id, properties).delete(&Script::new()).await;
            assert!(matches!(progress, Ok(Progress::Skipped { reason: c, .. }) if c == code), "{id}");
        }
    }
}

#[tokio::test]
async fn the_protection_of_exactly_this_group_is_switched() {
    let reads = |script: Script, on| script.json(DESCRIBE, 200, described(on));
    let sets = |script: Script, on| script.json(if on { ON } else { OFF }, 200, json!({}));
    assert_protection(group, &reads, &sets, &|script| script.json_error(DELETE, DENIED, "no")).await;
    let none = Script::new().json(DESCRIBE, 200, json!({ "logGroups": [] }));
    assert_eq!(group().preflight(&none).await, Preflight::Clear);
}
