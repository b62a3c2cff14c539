use ebb_catalog::holds::HOLDERS;
use ebb_catalog::parts::{is_part, is_store};
use ebb_catalog::{Method, is_never_read};
use ebb_model::Code;
use serde_json::json;

use crate::every_type::{Sample, bench};
use crate::testing::{Bench, Script};

/// The types that can block the deletes of others and that a provider reads.
fn asked() -> impl Iterator<Item = Sample> {
    let contents = ebb_catalog::all().flat_map(|entry| entry.contains);
    let by_cloud_control = ["AWS::ElastiCache::ReplicationGroup", "AWS::Redshift::Cluster"];
    let names = HOLDERS.iter().chain(contents).filter(move |name| !by_cloud_control.contains(name));
    names.map(|name| Sample::for_type(name)).filter(|entry| entry.method == Method::Provider)
}

#[tokio::test(start_paused = true)]
async fn every_type_is_only_read_and_a_denial_is_no_answer() {
    for entry in asked() {
        let script = Script::fails("AccessDenied", "no");
        let answer = bench(entry).exists(&script).await;
        assert!(answer.is_err(), "{}: {answer:?}", entry.name);
        let reads = |call: &String| ["Describe", "Get", "List", "GET "].iter().any(|word| call.contains(word));
        assert!(!script.seen().is_empty() && script.seen().iter().all(reads), "{}: {:?}", entry.name, script.seen());
    }
}

#[tokio::test(start_paused = true)]
async fn every_type_is_gone_when_its_service_does_not_find_it() {
    // Auto Scaling and EMR have no code of their own for that.
    for (entry, gone) in asked().filter_map(|entry| Some((entry, entry.gone.first()?))) {
        let (code, text) = gone.split_once('~').unwrap_or((gone, ""));
        assert_eq!(bench(entry).exists(&Script::fails(code, text)).await, Ok(false), "{}", entry.name);
    }
}

#[tokio::test(start_paused = true)]
async fn only_parts_and_the_types_that_are_never_read_exist_without_an_answer() {
    let mut wrong = Vec::new();
    for entry in ebb_catalog::all().filter(|entry| entry.method == Method::Provider && entry.name.starts_with("AWS::")) {
        let answer = bench(Sample::for_type(entry.name)).exists(&Script::fails("AccessDenied", "no")).await;
        let is_right = if is_store(entry.name) {
            answer.is_err() && !is_never_read(entry.name)
        } else {
            is_part(entry.name) || answer.is_ok() == is_never_read(entry.name)
        };
        if !is_right {
            wrong.push(format!("{}: {answer:?}", entry.name));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

// https://docs.aws.amazon.com/kms/latest/developerguide/key-state.html
#[tokio::test]
async fn a_key_is_gone_once_its_deletion_is_scheduled() {
    for (state, exists) in [("Enabled", true), ("Disabled", true), ("PendingDeletion", false), ("PendingReplicaDeletion", false)]
    {
        let script = Script::new().json(&["DescribeKey"], 200, json!({"KeyMetadata": {"KeyId": "k", "KeyState": state}}));
        assert_eq!(Bench::new("AWS::KMS::Key", "k", json!({})).exists(&script).await, Ok(exists), "{state}");
    }
}

// A recording of the error is in https://github.com/getmoto/moto/issues/4360
#[tokio::test]
async fn a_parameter_is_found_without_its_value() {
    let call = ["ListTagsForResource", "/app/flag"];
    let found = Script::new().json(&call, 200, json!({"TagList": []}));
    for (script, exists) in [(found, true), (Script::new().json_error(&call, "InvalidResourceId", ""), false)] {
        assert_eq!(Bench::new("AWS::SSM::Parameter", "/app/flag", json!({})).exists(&script).await, Ok(exists));
    }
}

#[tokio::test]
async fn a_database_exists_also_while_it_is_protected_or_being_deleted() {
    for (status, protected) in [("available", false), ("available", true), ("deleting", false), ("stopped", false)] {
        let found = format!(
            "<DBInstances><DBInstance><DBInstanceIdentifier>orders</DBInstanceIdentifier><DBInstanceStatus>{status}</DBInstanceStatus>\
             <DeletionProtection>{protected}</DeletionProtection></DBInstance></DBInstances>"
        );
        let script = Script::new().query(&["DescribeDBInstances"], "DescribeDBInstances", &found);
        assert_eq!(Bench::new("AWS::RDS::DBInstance", "orders", json!({})).exists(&script).await, Ok(true), "{status}");
        script.assert_done();
    }
}

#[tokio::test]
async fn cloud_control_reads_a_type_without_a_provider() {
    let target = || Bench::new("AWS::EFS::MountTarget", "fsmt-1", json!({}));
    let found = Script::new().json(&["GetResource", "fsmt-1"], 200, json!({"ResourceDescription": {"Properties": "{}"}}));
    assert_eq!(target().exists(&found).await, Ok(true));
    assert_eq!(target().exists(&Script::new().json_error(&["GetResource"], "ResourceNotFoundException", "no")).await, Ok(false));
    assert!(target().exists(&Script::new().json_error(&["GetResource"], "UnsupportedActionException", "no")).await.is_err());
}

#[tokio::test]
async fn an_access_key_is_searched_among_those_of_its_user() {
    let keys = "<AccessKeyMetadata><member><AccessKeyId>AKIA1</AccessKeyId></member></AccessKeyMetadata><IsTruncated>false</IsTruncated>";
    for (id, exists) in [("AKIA1", true), ("AKIA2", false)] {
        let script = Script::new().query(&["ListAccessKeys", "UserName=ann"], "ListAccessKeys", keys);
        assert_eq!(Bench::new("AWS::IAM::AccessKey", id, json!({"UserName": "ann"})).exists(&script).await, Ok(exists));
    }
}

// Another region would not find it, although it exists.
#[tokio::test]
async fn a_resource_of_another_region_is_not_gone() {
    let arn = "arn:aws:lambda:eu-west-1:123456789012:function:f";
    let answer = Bench::new("AWS::Lambda::Function", arn, json!({})).exists(&Script::new()).await;
    assert_eq!(answer.unwrap_err().reason, Code::WrongRegion);
}
