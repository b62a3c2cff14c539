//! The checks before a delete through Cloud Control: regions, buckets, data guards and protections.

use ebb_core::{Code, ErrorKind, Preflight, Progress, ProvisionedBy};
use serde_json::json;

use super::event;
use crate::testing::{Bench, Script, in_progress};

const LOCATION: &[&str] = &["GET", "?location"];

fn made_through_cloud_control(resource_type: &str, id: &str) -> Bench {
    let mut bench = Bench::new(resource_type, id, json!({ "Tags": [{ "Key": "aws-cdk:auto-delete-objects", "Value": "true" }] }));
    bench.resource.provisioned_by = ProvisionedBy::CloudControl;
    bench
}

fn location(constraint: &str) -> String {
    format!("<LocationConstraint>{constraint}</LocationConstraint>")
}

/// Cloud Control would delete a resource with the same name in this region.
#[tokio::test]
async fn an_arn_of_another_region_is_never_sent() {
    let script = Script::new();
    let web_acl = "arn:aws:wafv2:eu-west-1:123456789012:regional/webacl/site/7c";
    for mut bench in [
        made_through_cloud_control("AWS::SNS::Topic", "arn:aws:sns:eu-west-1:123456789012:orders"),
        Bench::new("AWS::WAFv2::WebACL", web_acl, json!({})),
    ] {
        assert_eq!(bench.delete(&script).await.unwrap_err().reason.to_string(), Code::WrongRegion.to_string());
    }
    assert!(script.seen().is_empty());
}

#[tokio::test]
async fn a_bucket_of_another_region_is_not_deleted() {
    for found in [location("eu-central-1"), location("EU")] {
        let script = Script::new().on(LOCATION, 200, found);
        let error = made_through_cloud_control("AWS::S3::Bucket", "assets").delete(&script).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Fatal, Code::WrongRegion.to_string()));
        script.assert_done();
    }
    let script = Script::new().s3_error(LOCATION, 301, "PermanentRedirect", "elsewhere");
    let error = made_through_cloud_control("AWS::S3::Bucket", "assets").delete(&script).await.unwrap_err();
    assert_eq!(error.reason.to_string(), Code::WrongRegion.to_string());
}

/// An empty location constraint means us-east-1. If the bucket's region cannot be read, Ebb trusts the recorded one.
#[tokio::test]
async fn a_bucket_of_this_region_or_of_an_unknown_region_is_deleted() {
    for probe in [
        Script::new().on(LOCATION, 200, location("")),
        Script::new().s3_error(LOCATION, 403, "AccessDenied", "no"),
        Script::new().s3_error(LOCATION, 404, "NoSuchBucket", "no"),
    ] {
        let tags = "<Tagging><TagSet><Tag><Key>aws-cdk:auto-delete-objects</Key><Value>true</Value></Tag></TagSet></Tagging>";
        let script = probe.on(&["GET", "?tagging"], 200, tags);
        let script = script.json(&["DeleteResource ", "\"Identifier\":\"assets\""], 200, event("SUCCESS"));
        assert_eq!(made_through_cloud_control("AWS::S3::Bucket", "assets").delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
    let slow = Script::new().s3_error(LOCATION, 503, "SlowDown", "later");
    let answer = made_through_cloud_control("AWS::S3::Bucket", "assets").delete(&slow).await;
    assert!(matches!(answer, Ok(Progress::InProgress { .. })), "{answer:?}");
}

/// Cloud Control's handler does not know the request's options.
#[tokio::test]
async fn a_bucket_with_data_is_refused_without_delete_data() {
    let full =
        "<ListVersionsResult><Name>assets</Name><Version><Key>k</Key><VersionId>1</VersionId></Version></ListVersionsResult>";
    let script = Script::new().on(LOCATION, 200, location("")).on(&["versions&max-keys=1"], 200, full);
    let mut bench = made_through_cloud_control("AWS::S3::Bucket", "assets");
    bench.resource.properties.clear();
    assert_eq!(bench.delete(&script).await.unwrap_err().reason.to_string(), Code::DataGuard.to_string());
    script.assert_done();
    let preflight = Script::new().on(&["versions"], 200, full);
    assert!(matches!(bench.preflight(&preflight).await, Preflight::Refuses { reason: Code::DataGuard, .. }));
}

/// AWS would delete them with the group, for example the reminders that an application has scheduled.
#[tokio::test]
async fn a_schedule_group_with_schedules_of_others_is_refused_without_delete_data() {
    let group = || Bench::new("AWS::Scheduler::ScheduleGroup", "jobs", json!({}));
    let list: &[&str] = &["GET", "/schedules?", "ScheduleGroup=jobs"];
    let delete: &[&str] = &["DeleteResource ", "\"Identifier\":\"jobs\""];
    let full = || Script::new().json(list, 200, json!({ "Schedules": [{ "Name": "reminder", "GroupName": "jobs" }] }));
    let mut bench = group();
    assert_eq!(in_progress(bench.next(full()).await).0, 3, "the list may be old");
    bench.pass(60);
    assert_eq!(bench.next(full()).await.unwrap_err().reason, Code::DataGuard);

    let empty = Script::new().json(list, 200, json!({ "Schedules": [] }));
    assert_eq!(group().next(empty.json(delete, 200, event("SUCCESS"))).await, Ok(Progress::DELETED));
    bench.run.options.delete_data = true;
    assert_eq!(bench.next(Script::new().json(delete, 200, event("SUCCESS"))).await, Ok(Progress::DELETED));
}

fn instance() -> Bench {
    let mut bench = made_through_cloud_control("AWS::EC2::Instance", "i-1");
    bench.run.options.remove_protection = true;
    bench
}

const OFF: &[&str] = &["ModifyInstanceAttribute", "DisableApiTermination.Value=false", "InstanceId=i-1"];
const DONE: &str = "<ModifyInstanceAttributeResponse><return>true</return></ModifyInstanceAttributeResponse>";

#[tokio::test]
async fn an_instance_is_deleted_after_its_protection_is_off() {
    let protected = || {
        let on = "<disableApiTermination><value>true</value></disableApiTermination>";
        let answer =
            format!("<DescribeInstanceAttributeResponse><instanceId>i-1</instanceId>{on}</DescribeInstanceAttributeResponse>");
        Script::new().on(&["DescribeInstanceAttribute", "InstanceId=i-1"], 200, answer)
    };
    let mut bench = instance();
    assert!(matches!(bench.next(protected()).await, Ok(Progress::InProgress { .. })), "the callback context is stored first");
    let script = protected().on(OFF, 200, DONE).json(&["DeleteResource ", "i-1"], 200, event("SUCCESS"));
    assert_eq!(bench.next(script).await, Ok(Progress::DELETED));
}
