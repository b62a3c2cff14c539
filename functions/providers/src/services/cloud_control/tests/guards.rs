//! The checks before a delete through Cloud Control: regions and data guards.

use ebb_model::{Code, Progress};
use serde_json::json;

use super::event;
use crate::testing::{Bench, Script, in_progress};

/// Cloud Control would delete a resource with the same name in this region.
#[tokio::test]
async fn an_arn_of_another_region_is_never_sent() {
    let script = Script::new();
    let web_acl = "arn:aws:wafv2:eu-west-1:123456789012:regional/webacl/site/7c";
    for mut bench in [
        Bench::new("AWS::Glue::Schema", "arn:aws:glue:eu-west-1:123456789012:schema/events/order", json!({})),
        Bench::new("AWS::WAFv2::WebACL", web_acl, json!({})),
    ] {
        assert_eq!(bench.delete(&script).await.unwrap_err().reason.to_string(), Code::WrongRegion.to_string());
    }
    assert!(script.seen().is_empty());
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

/// An application can register a schema after the check, and AWS would delete it with the registry.
#[tokio::test]
async fn a_registry_with_schemas_of_others_is_refused_without_delete_data() {
    let registry = || Bench::new("AWS::Glue::Registry", "arn:aws:glue:us-east-1:123456789012:registry/events", json!({}));
    let has = |status: &str| Script::new().json(&["ListSchemas"], 200, json!({"Schemas": [{"SchemaStatus": status}]}));
    let mut bench = registry();
    in_progress(bench.next(has("AVAILABLE")).await);
    bench.pass(60);
    assert_eq!(bench.next(has("AVAILABLE")).await.unwrap_err().reason, Code::DataGuard);
    assert_eq!(registry().next(has("DELETING").cloud_control_deletes()).await, Ok(Progress::DELETED));
    bench.run.options.delete_data = true;
    assert_eq!(bench.next(Script::new().cloud_control_deletes()).await, Ok(Progress::DELETED));
}
