//! Errors that real AWS has answered, from `aws-errors.json`. Each runs through the delete of its type, at the call that got it.
//! The tests of `every_type.rs` cannot notice a misspelt code, because they take their codes from the entries.

mod evidence;
mod sources;

use std::time::Duration;

use ebb_catalog::Method;
use ebb_model::{Code, DeleteError, ErrorKind, Instant, Progress, ProvisionedBy};
use serde::Deserialize;
use serde_json::json;

use crate::every_type::{Sample, bench};
use crate::testing::{Bench, Script, existing};

#[derive(Deserialize)]
struct ErrorTable {
    errors: Vec<Row>,
}

#[derive(Debug, Deserialize)]
struct Row {
    #[serde(rename = "type")]
    resource_type: String,
    operation: String,
    status: Option<u16>,
    code: String,
    #[serde(default)]
    words: String,
    expected: Class,
}

#[derive(Clone, Copy, Debug, PartialEq, Deserialize)]
#[serde(rename_all = "camelCase")]
enum Class {
    Gone,
    Retry,
    GoOn,
    Protected,
    HoldsData,
    Denied,
    Final,
}

#[tokio::test(start_paused = true)]
async fn every_error_of_real_aws_has_the_expected_effect() {
    let table: ErrorTable = serde_json::from_str(include_str!("../aws-errors.json")).unwrap();
    assert!(table.errors.len() > 190);
    let mut wrong = Vec::new();
    for row in &table.errors {
        let (mut bench, script) = before(row);
        let script = match row.status {
            Some(200) => {
                let event = json!({ "OperationStatus": "FAILED", "ErrorCode": row.code, "StatusMessage": row.words });
                script.answering(&row.operation, json!({ "ProgressEvent": event }))
            }
            status => script.refusing(&row.operation, status.unwrap_or(400), &row.code, &row.words),
        };
        let answer = bench.delete(&script).await;
        let operations = script.operations();
        if !operations.contains(&row.operation) || class(row, &answer, &bench, &script) != row.expected {
            wrong.push(format!("{row:?}: {answer:?} after {operations:?}"));
        }
    }
    assert!(wrong.is_empty(), "{}", wrong.join("\n"));
}

fn class(row: &Row, answer: &Result<Progress, DeleteError>, bench: &Bench, script: &Script) -> Class {
    let is_remembered = bench.callback_context.error.is_some();
    // It changed something after the call that failed.
    let went_on = script.operations().last() != Some(&row.operation) && script.changes().last() == script.seen().last();
    match answer {
        Ok(Progress::Deleted { .. }) if went_on => Class::GoOn,
        Ok(Progress::AlreadyGone | Progress::Deleted { .. }) => Class::Gone,
        Ok(Progress::InProgress { .. }) if is_remembered || row.operation == "GetResourceRequestStatus" => Class::Retry,
        Ok(Progress::InProgress { .. }) => Class::GoOn,
        Err(error) if error.kind == ErrorKind::Protected => Class::Protected,
        Err(error) if error.kind == ErrorKind::Denied => Class::Denied,
        Err(error) if error.reason == Code::DataGuard => Class::HoldsData,
        Err(_) | Ok(Progress::Skipped { .. }) => Class::Final,
    }
}

/// A resource and an AWS with which the delete gets to the row's operation.
fn before(row: &Row) -> (Bench, Script) {
    let name = row.resource_type.as_str();
    let is_own = ebb_catalog::find(name).method == Method::Provider;
    let mut bench = if is_own { bench(Sample::for_type(name)) } else { Bench::new(name, "thing-1", json!({})) };
    let mut script = existing();
    let not_empty = |script: Script| script.refusing("DeleteBucket", 409, "BucketNotEmpty", "");
    let mut record = |property: &str, value| bench.resource.properties.insert(property.into(), value);
    match row.operation.as_str() {
        "DeleteHostedZone" => script = script.answering("ListResourceRecordSets", "<ListResourceRecordSetsResponse/>"),
        "DeleteNetworkInterface" => {
            let interface = "<networkInterfaceId>eni-1</networkInterfaceId><subnetId>thing-1</subnetId><status>available</status>\
                             <interfaceType>lambda</interfaceType><description>AWS Lambda VPC ENI-orders</description>";
            let interfaces = format!("<networkInterfaceSet><item>{interface}</item></networkInterfaceSet>");
            script = script
                .refusing("DeleteSubnet", 400, "DependencyViolation", "")
                .answering("DescribeNetworkInterfaces", interfaces);
        }
        "DeleteObjects" | "ListObjectVersions" => {
            bench.run.options.delete_data = true;
            let versions = "<ListVersionsResult><Version><Key>k</Key></Version></ListVersionsResult>";
            script = not_empty(script).answering("ListObjectVersions", versions);
        }
        "DeleteRolePolicy" => _ = record("Users", json!([])),
        "DeleteServiceSpecificCredential" => {
            let id = "<ServiceSpecificCredentialId>c1</ServiceSpecificCredentialId>";
            let list = format!("<ServiceSpecificCredentials><member>{id}</member></ServiceSpecificCredentials>");
            script = script.answering("ListServiceSpecificCredentials", list);
        }
        "DescribeAddresses" => _ = record("InstanceId", json!("i-1")),
        "DescribeSecret" => script = script.refusing("DeleteSecret", 400, "InvalidParameterException", "it has replica regions"),
        "DetachRolePolicy" => {
            let list = "<AttachedPolicies><member><PolicyArn>arn:aws:iam::aws:policy/p</PolicyArn></member></AttachedPolicies>";
            script = script.answering("ListAttachedRolePolicies", list);
        }
        "GetBucketTagging" => {
            record("Tags", json!({ "aws-cdk:auto-delete-objects": "true" }));
            script = not_empty(script);
        }
        "GetFunction" => {
            record("VpcConfig", json!({ "SubnetIds": ["subnet-1"] }));
            bench.callback_context.provider = Some(json!({ "detached": bench.run.timestamp }));
        }
        "GetResourceRequestStatus" => {
            // The same failure began eleven minutes ago, unless it is one that Cloud Control reports for any type.
            let since = bench.run.timestamp - if row.code == "InvalidRequest" { Duration::from_mins(11) } else { Duration::ZERO };
            let failing = json!({ "code": row.code, "since": since, "times": 1 });
            bench.resource.provisioned_by = ProvisionedBy::CloudControl;
            bench.callback_context.provider = Some(json!({ "token": "t", "failing": failing }));
        }
        "GetTopicAttributes" => {
            bench.parent_stays = true;
            script = script.refusing("SetTopicAttributes", 404, &row.code, "");
        }
        "ReleaseAddress" if row.code == "AuthFailure" => {
            let address = "<allocationId>eipalloc-1</allocationId><associationId>eipassoc-1</associationId>";
            script = script.answering("DescribeAddresses", format!("<addressesSet><item>{address}</item></addressesSet>"));
        }
        "RemoveRoleFromInstanceProfile" => {
            let profile = "<InstanceProfile><Roles><member><RoleName>app</RoleName></member></Roles></InstanceProfile>";
            script = script.answering("GetInstanceProfile", profile);
        }
        // The comparison with the record makes these calls.
        read if read.starts_with("Get") || read.starts_with("Describe") => {
            (bench.deployed_at, bench.parent_stays) = (Instant::from_millis(1), true)
        }
        _ => {}
    }
    (bench, script)
}
