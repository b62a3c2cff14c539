//! The rules of a type apply to the failures of its handler, which passes on the service's message under a code of its own.

use ebb_model::{DeleteError, ErrorKind, Progress, ProvisionedBy};
use serde_json::json;

use super::failed;
use crate::testing::{Bench, Script, in_progress};

const VERSION: &str = "arn:aws:lambda:us-east-1:123456789012:function:edge:1";

/// A resource whose delete Cloud Control has begun.
fn begun(resource_type: &str, id: &str) -> Bench {
    let mut bench = Bench::new(resource_type, id, json!({}));
    bench.resource.provisioned_by = ProvisionedBy::CloudControl;
    bench.callback_context.provider = Some(json!({ "generation": 1 }));
    bench
}

async fn fails(bench: &mut Bench, code: &str, message: &str) -> Result<Progress, DeleteError> {
    let script = match bench.resource.resource_type.as_str() {
        "AWS::EC2::Subnet" => Script::new().on(&["DescribeNetworkInterfaces"], 200, "<DescribeNetworkInterfacesResponse/>"),
        "AWS::AutoScaling::AutoScalingGroup" => Script::new().query(&[], "DescribeAutoScalingGroups", ""),
        "AWS::ApiGateway::Stage" => Script::new().json(&["GET", "/domainnames"], 200, json!({})),
        "AWS::Lambda::Function" => Script::new().json(&["GET", "/event-source-mappings"], 200, json!({})),
        _ => Script::new(),
    };
    bench.next(script.json(&["DeleteResource "], 200, failed(code, message))).await
}

#[tokio::test]
async fn a_failure_is_retried_as_long_as_the_type_says() {
    let replicated = format!("Lambda was unable to delete {VERSION} because it is a replicated function.");
    for (resource_type, id, code, message, wait, limit) in [
        ("AWS::Lambda::Version", VERSION, "InvalidRequest", replicated.as_str(), 1800, 12 * 3600),
        ("AWS::Lambda::Function", "edge", "InvalidRequest", &replicated, 1800, 12 * 3600),
        ("AWS::ApiGateway::Stage", "api|app", "InvalidRequest", "Remove the base path mapping of app", 5, 300),
        ("AWS::EC2::Subnet", "subnet-1", "InvalidRequest", "The subnet 'subnet-1' has dependencies", 5, 1800),
        (
            "AWS::EC2::IPAMPoolCidr",
            "ipam-pool-1|c-1",
            "GeneralServiceException",
            "The CIDR has one or more allocations.",
            30,
            3000,
        ),
        ("AWS::ECS::Cluster", "shop", "GeneralServiceException", "No (Error Code: ClusterContainsTasksException; x)", 10, 900),
        ("AWS::CertificateManager::Certificate", "c-1", "GeneralServiceException", "Certificate c-1 is in use", 10, 1800),
        ("AWS::CertificateManager::Certificate", "c-1", "ResourceConflict", "No", 5, 1800),
    ] {
        let mut bench = begun(resource_type, id);
        assert_eq!(in_progress(fails(&mut bench, code, message).await).0, wait, "{resource_type}");
        bench.pass(limit - 1);
        in_progress(fails(&mut bench, code, message).await);
        bench.pass(1);
        assert_eq!(fails(&mut bench, code, message).await.unwrap_err().kind, ErrorKind::Fatal, "{resource_type}");
    }
}

#[tokio::test]
async fn a_denial_is_not_retried_for_a_word_of_a_rule() {
    let message = "not authorized to delete the stage (Service: ApiGateway, Status Code: 403, Request ID: r)";
    let error = fails(&mut begun("AWS::ApiGateway::Deployment", "d|api"), "GeneralServiceException", message).await;
    assert_eq!(error.unwrap_err().kind, ErrorKind::Denied);
}

#[tokio::test]
async fn the_types_own_words_for_a_protection_count() {
    let error = fails(&mut begun("AWS::DynamoDB::Table", "orders"), "InvalidRequest", "It is protected against deletion").await;
    assert_eq!(error.unwrap_err().kind, ErrorKind::Protected);
}

/// A message can say that something else is missing.
#[tokio::test]
async fn no_message_proves_that_a_resource_is_deleted() {
    let error = fails(&mut begun("AWS::AutoScaling::AutoScalingGroup", "web"), "InvalidRequest", "Template not found").await;
    assert_eq!(error.unwrap_err().kind, ErrorKind::Fatal);
}
