//! Identifiers of resources that Cloud Control did not create but deletes.

use ebb_model::{Code, ProvisionedBy};
use serde_json::{Value, json};

use super::{Identifier, from_resource};
use crate::call::ProviderError;
use crate::testing::Bench;

fn compose(resource_type: &str, id: &str, properties: &Value, attributes: &Value) -> Result<Identifier, ProviderError> {
    let mut bench = Bench::new(resource_type, id, properties.clone());
    bench.resource.attributes = attributes.as_object().cloned().unwrap_or_default();
    from_resource(&bench.resource)
}

#[test]
fn the_physical_id_is_the_identifier_of_a_type_with_one_field() {
    let arn = "arn:aws:x:us-east-1:1:a/b";
    for name in ebb_catalog::registry::names().filter(|name| ebb_catalog::find(name).method == ebb_catalog::Method::CloudControl)
    {
        let single = ebb_catalog::registry::find(name).is_some_and(|known| known.identifier.len() == 1);
        if single && !["AWS::CloudTrail::Trail", "AWS::CodeCommit::Repository"].contains(&name) {
            assert_eq!(compose(name, arn, &json!({}), &json!({})).unwrap().sent(), arn, "{name}");
        }
    }
}

#[test]
fn the_identifier_is_built_from_the_recorded_fields() {
    for (name, id, properties, attributes, expected) in composed() {
        let identifier = compose(name, id, &properties, &attributes).unwrap();
        match expected {
            Value::String(expected) => assert_eq!(identifier.sent(), expected, "{name} {id}"),
            expected => assert_eq!(serde_json::from_str::<Value>(&identifier.sent()).unwrap(), expected, "{name} {id}"),
        }
    }
}

#[test]
fn the_form_in_events_has_the_registrys_order() {
    let part = compose("AWS::ApiGateway::DocumentationPart", "part1", &json!({ "RestApiId": "api1" }), &json!({})).unwrap();
    assert_eq!(part.joined(), "part1|api1");
    let deployment = compose("AWS::ApiGatewayV2::Deployment", "de1", &json!({ "ApiId": "api2" }), &json!({})).unwrap();
    assert_eq!(deployment.joined(), "api2|de1");
}

/// It is the recorded physical id.
#[test]
fn the_identifier_that_cloud_control_recorded_is_sent_unchanged() {
    for (name, id) in
        [("AWS::ApiGatewayV2::Authorizer", "au1|api2"), ("AWS::SNS::TopicPolicy", "0f1e"), ("AWS::ApiGateway::Account", "x")]
    {
        let mut bench = Bench::new(name, id, json!({ "ApiId": "***" }));
        bench.resource.provisioned_by = ProvisionedBy::CloudControl;
        assert_eq!(from_resource(&bench.resource).unwrap().sent(), id);
    }
}

#[test]
fn a_masked_or_missing_field_is_never_sent() {
    let code = |name: &str, id: &str, properties: Value| match compose(name, id, &properties, &json!({})) {
        Err(ProviderError::Skip { reason, .. }) => reason,
        other => panic!("{name}: {other:?}"),
    };
    for masked in ["***", "{{resolve:ssm:api}}"] {
        assert_eq!(code("AWS::ApiGateway::Model", "Order", json!({ "RestApiId": masked })), Code::MaskedAddress);
        assert_eq!(code("AWS::Athena::WorkGroup", masked, json!({})), Code::MaskedAddress);
    }
    for (name, id, properties) in [
        ("AWS::ApiGateway::Model", "Order", json!({})),
        ("AWS::ApiGateway::Model", "Order", json!({ "RestApiId": ["x"] })),
        ("AWS::ApiGateway::BasePathMapping", "x", json!({ "DomainName": "api.example.com" })),
        ("AWS::AppSync::FunctionConfiguration", "abc|fn", json!({})),
        ("AWS::CodeCommit::Repository", "orders", json!({ "RepositoryName": "orders" })),
        ("AWS::QuickSight::RefreshSchedule", "x", json!({ "AwsAccountId": "1", "DataSetId": "d" })),
    ] {
        assert_eq!(code(name, id, properties), Code::MissingAddress, "{name}");
    }
    for (name, id) in [
        ("AWS::Athena::WorkGroup", " | "),
        ("AWS::ApiGateway::Model", "api1|re1|Order"),
        ("AWS::ApiGateway::Model", "arn:aws:apigateway:us-east-1::/restapis/api1/models/Order"),
        ("AWS::WAFv2::IPSet", "office"),
        ("AWS::CloudTrail::Trail", "arn:aws:cloudtrail:us-east-1:1:channel/x"),
    ] {
        assert_eq!(code(name, id, json!({ "RestApiId": "api1" })), Code::MalformedPhysicalId, "{name} {id}");
    }
}

/// A physical id may contain `|` and only look like a whole identifier.
#[test]
fn an_id_is_only_split_if_it_matches_the_recorded_properties() {
    let stream = |id: &str| compose("AWS::Logs::LogStream", id, &json!({ "LogGroupName": "group" }), &json!({}));
    assert_eq!(stream("group|stream").unwrap().joined(), "group|stream");
    assert!(matches!(stream("other|stream"), Err(ProviderError::Skip { reason: Code::MalformedPhysicalId, .. })));
}

/// Type, physical id, properties, attributes, identifier.
#[rustfmt::skip]
fn composed() -> Vec<(&'static str, &'static str, Value, Value, Value)> {
    vec![
        ("AWS::ACMPCA::Certificate", "arn:aws:acm-pca:us-east-1:1:x/certificate/1", json!({"CertificateAuthorityArn": "arn:ca"}), json!({}), json!({"Arn": "arn:aws:acm-pca:us-east-1:1:x/certificate/1", "CertificateAuthorityArn": "arn:ca"})),
        ("AWS::ApiGateway::RequestValidator", "va1", json!({"RestApiId": "api1"}), json!({}), json!({"RestApiId": "api1", "RequestValidatorId": "va1"})),
        ("AWS::ApiGatewayV2::ApiMapping", "map1", json!({"DomainName": "api.example.com"}), json!({}), json!({"ApiMappingId": "map1", "DomainName": "api.example.com"})),
        ("AWS::AppConfig::Deployment", "3", json!({"ApplicationId": "a1", "EnvironmentId": "e1"}), json!({}), json!({"ApplicationId": "a1", "EnvironmentId": "e1", "DeploymentNumber": "3"})),
        ("AWS::AppSync::FunctionConfiguration", "abc|fn", json!({}), json!({"FunctionArn": "arn:aws:appsync:us-east-1:1:apis/abc/functions/fn"}), json!("arn:aws:appsync:us-east-1:1:apis/abc/functions/fn")),
        ("AWS::ApplicationAutoScaling::ScalableTarget", "service/c/s|ecs:service:DesiredCount|ecs", json!({}), json!({}), json!({"ResourceId": "service/c/s", "ScalableDimension": "ecs:service:DesiredCount", "ServiceNamespace": "ecs"})),
        ("AWS::BedrockAgentCore::Evaluator", "arn:aws:bedrock-agentcore:us-east-1:1:evaluator/tone-Ab12Cd34Ef", json!({}), json!({}), json!("arn:aws:bedrock-agentcore:us-east-1:1:evaluator/tone-Ab12Cd34Ef")),
        ("AWS::BedrockAgentCore::Runtime", "agent-Ab12Cd34Ef", json!({}), json!({"AgentRuntimeArn": "arn:aws:bedrock-agentcore:us-east-1:1:runtime/agent-Ab12Cd34Ef"}), json!("agent-Ab12Cd34Ef")),
        ("AWS::CloudTrail::Trail", "arn:aws:cloudtrail:us-east-1:123456789012:trail/audit", json!({}), json!({}), json!("audit")),
        ("AWS::CloudTrail::Trail", "audit", json!({}), json!({}), json!("audit")),
        ("AWS::CodeCommit::Repository", "orders", json!({"RepositoryName": "orders"}), json!({"Name": "orders", "RepositoryId": "0f1e2d3c-4b5a"}), json!("0f1e2d3c-4b5a")),
        ("AWS::CodeDeploy::DeploymentGroup", "blue", json!({"ApplicationName": "app"}), json!({}), json!({"ApplicationName": "app", "DeploymentGroupName": "blue"})),
        ("AWS::Cognito::UserPoolClient", "client1", json!({"UserPoolId": "us-east-1_A"}), json!({}), json!({"UserPoolId": "us-east-1_A", "ClientId": "client1"})),
        ("AWS::Cognito::UserPoolDomain", "login", json!({"UserPoolId": "us-east-1_A", "Domain": "login"}), json!({}), json!({"UserPoolId": "us-east-1_A", "Domain": "login"})),
        ("AWS::DLM::LifecyclePolicy", "policy-0a1b", json!({}), json!({"Arn": "arn:aws:dlm:us-east-1:1:policy/policy-0a1b"}), json!("policy-0a1b")),
        ("AWS::DataZone::Project", "x", json!({}), json!({"DomainId": "dzd_1", "Id": "p1"}), json!({"DomainId": "dzd_1", "Id": "p1"})),
        ("AWS::EC2::TransitGatewayPolicyTableEntry", "x", json!({"TransitGatewayPolicyTableId": "tgw-ptb-1", "PolicyRuleNumber": 100}), json!({}), json!({"TransitGatewayPolicyTableId": "tgw-ptb-1", "PolicyRuleNumber": "100"})),
        ("AWS::EFS::AccessPoint", "fsap-0a1b", json!({"FileSystemId": "fs-0a1b"}), json!({"AccessPointId": "fsap-0a1b", "Arn": "arn:aws:elasticfilesystem:us-east-1:1:access-point/fsap-0a1b"}), json!("fsap-0a1b")),
        ("AWS::EFS::FileSystem", "fs-0a1b", json!({}), json!({"FileSystemId": "fs-0a1b", "Arn": "arn:aws:elasticfilesystem:us-east-1:1:file-system/fs-0a1b"}), json!("fs-0a1b")),
        ("AWS::EFS::MountTarget", "fsmt-0a1b", json!({"FileSystemId": "fs-0a1b", "SubnetId": "subnet-1"}), json!({}), json!("fsmt-0a1b")),
        ("AWS::EKS::Addon", "main|vpc-cni", json!({"ClusterName": "main", "AddonName": "vpc-cni"}), json!({}), json!({"ClusterName": "main", "AddonName": "vpc-cni"})),
        ("AWS::GuardDuty::IPSet", "ip1", json!({"DetectorId": "d1"}), json!({}), json!({"Id": "ip1", "DetectorId": "d1"})),
        ("AWS::IAM::RolePolicy", "inline", json!({"PolicyName": "inline", "RoleName": "role"}), json!({}), json!({"PolicyName": "inline", "RoleName": "role"})),
        ("AWS::Pipes::Pipe", "orders", json!({"Name": "orders"}), json!({"Arn": "arn:aws:pipes:us-east-1:1:pipe/orders"}), json!("orders")),
        ("AWS::WAFv2::IPSet", "arn:aws:wafv2:us-east-1:1:regional/ipset/office/9a", json!({}), json!({}), json!({"Name": "office", "Id": "9a", "Scope": "REGIONAL"})),
        ("AWS::WAFv2::RuleGroup", "arn:aws:wafv2:us-east-1:1:global/rulegroup/bots/0f", json!({}), json!({}), json!({"Name": "bots", "Id": "0f", "Scope": "CLOUDFRONT"})),
        ("AWS::WAFv2::WebACL", "arn:aws:wafv2:us-east-1:1:global/webacl/site/7c", json!({"Name": "site", "Scope": "CLOUDFRONT"}), json!({}), json!({"Name": "site", "Id": "7c", "Scope": "CLOUDFRONT"})),
        ("AWS::WAFv2::RuleGroup", "bots|0f|REGIONAL", json!({}), json!({}), json!({"Name": "bots", "Id": "0f", "Scope": "REGIONAL"})),
    ]
}
