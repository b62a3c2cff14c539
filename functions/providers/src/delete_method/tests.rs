//! The delete method of resources that are recorded in an unusual way.

use ebb_model::Preflight;
use serde_json::json;

use super::*;
use crate::testing::{Bench, Script};

fn resource_of(name: &str, provisioned_by: ProvisionedBy) -> Resource {
    Resource { provisioned_by, ..Bench::new(name, "id", json!({})).resource }
}

/// The delete method of a plain resource, or the code of the refusal.
fn method(name: &str, created_by: ProvisionedBy, extra_policy: bool) -> Result<Method, String> {
    delete_method(&resource_of(name, created_by), &Options::default(), extra_policy).map_err(|error| error.reason.to_string())
}

#[test]
fn a_provider_serves_its_type_whoever_created_the_resource() {
    for entry in ebb_catalog::all().filter(|entry| entry.method == Method::Provider) {
        for created_by in [BY_CLOUD_CONTROL, ProvisionedBy::Sdk] {
            assert_eq!(method(entry.name, created_by, false), Ok(Method::Provider), "{}", entry.name);
        }
    }
}

/// Its delete handler works with the worker's permissions, which only Ebb's administrator can extend.
#[tokio::test]
async fn an_unknown_or_a_third_party_type_needs_an_extra_delete_policy() {
    for (name, created_by) in [("Acme::Web::Site", ProvisionedBy::Sdk), ("AWS::New::Thing", BY_CLOUD_CONTROL)] {
        let mut bench = Bench::new(name, "id", json!({}));
        bench.resource.provisioned_by = created_by;
        let script = Script::new();
        let error = bench.delete(&script).await.unwrap_err();
        assert!(error.reason == Code::NoProvider && error.message.contains("ExtraDeletePolicyArn"), "{error}");
        assert_eq!(bench.preflight(&script).await, Preflight::Refuses { reason: Code::NoProvider, message: error.message });
        assert!(script.seen().is_empty());
        bench.extra_delete_policy = true;
        assert_eq!(bench.preflight(&script).await, Preflight::Clear);
        let done = json!({ "ProgressEvent": { "RequestToken": "t", "OperationStatus": "SUCCESS" } });
        let script = script.json(&["DeleteResource ", name], 200, done);
        assert_eq!(bench.delete(&script).await, Ok(ebb_model::Progress::DELETED));
        assert!(!script.seen()[0].contains("RoleArn"));
    }
}

#[test]
fn no_policy_allows_an_unknown_type_that_cloud_control_did_not_create() {
    assert_eq!(method("AWS::New::Thing", ProvisionedBy::Sdk, true), Err("NoProvider".into()));
}

/// No policy helps if AWS itself cannot delete the type.
#[test]
fn an_extra_policy_does_not_make_a_type_deletable() {
    for name in ["AWS::AppMesh::Mesh", "AWS::WAF::WebACL", "AWS::CloudFormation::Macro"] {
        assert_eq!(method(name, BY_CLOUD_CONTROL, true), Err("NoProvider".into()), "{name}");
    }
}

/// Ebb makes no call and leaves the record.
#[tokio::test]
async fn a_type_without_snapshots_is_refused_under_the_snapshot_policy() {
    for name in ["AWS::SQS::Queue", "AWS::DynamoDB::Table", "Custom::Seed", "AWS::CDK::Metadata", "Acme::Web::Site"] {
        let mut bench = Bench::new(name, "id", json!({}));
        bench.resource.snapshot = true;
        let script = Script::new();
        assert_eq!(
            bench.delete(&script).await.map_err(|e| e.reason.to_string()),
            Err(Code::FinalSnapshotUnsupported.to_string()),
            "{name}"
        );
        assert!(script.seen().is_empty());
    }
}

const BY_CLOUD_CONTROL: ProvisionedBy = ProvisionedBy::CloudControl;

/// Cloud Control's delete has no parameter for a final snapshot.
#[test]
fn only_the_provider_deletes_a_resource_that_needs_a_snapshot() {
    for entry in ebb_catalog::all().filter(|entry| entry.snapshot.is_some() && entry.method == Method::Provider) {
        let resource = Resource { snapshot: true, ..resource_of(entry.name, BY_CLOUD_CONTROL) };
        assert_eq!(delete_method(&resource, &Options::default(), true), Ok(Method::Provider), "{}", entry.name);
        assert!(!can_fall_back(&resource), "{}", entry.name);
    }
}

#[tokio::test]
async fn a_recorded_protection_without_a_switch_refuses_until_the_request_removes_protections() {
    let properties = json!({"OntapConfiguration": {"SnaplockConfiguration": {"SnaplockType": "ENTERPRISE"}}});
    let mut bench = Bench::new("AWS::FSx::Volume", "fsvol-1", properties);
    assert!(matches!(bench.preflight(&Script::new()).await, Preflight::Refuses { reason: Code::Protected, .. }));
    assert_eq!(bench.next(Script::new()).await.unwrap_err().reason, Code::Protected);
    bench.run.options.remove_protection = true;
    assert_eq!(bench.preflight(&Script::new()).await, Preflight::Clear);
    assert_eq!(bench.next(Script::new().cloud_control_deletes()).await, Ok(ebb_model::Progress::DELETED));
}

#[tokio::test]
async fn no_option_sends_settings_that_others_share_to_cloud_control() {
    let settings = |properties| {
        let mut bench = Bench::new("AWS::LakeFormation::DataLakeSettings", "123456789012|1", properties);
        bench.resource.provisioned_by = BY_CLOUD_CONTROL;
        (bench.run.options.remove_protection, bench.run.options.delete_data) = (true, true);
        bench
    };
    let mut shared = settings(json!({"MutationType": "APPEND"}));
    assert!(matches!(shared.preflight(&Script::new()).await, Preflight::Refuses { reason: Code::NoProvider, .. }));
    assert_eq!(shared.next(Script::new()).await.unwrap_err().reason, Code::NoProvider);
    let own = settings(json!({"MutationType": "REPLACE"})).next(Script::new().cloud_control_deletes()).await;
    assert_eq!(own, Ok(ebb_model::Progress::DELETED));
}
