//! Which resources are parts of others, and which are keys or data stores. The rule for what stays asks for this.

use crate::{can_hold_data, find, registry};

/// Types, or all types of a service, that AWS deletes together with the resource that this property names.
const DELETED_WITH: [(&str, &str); 13] = [
    // https://docs.aws.amazon.com/apigateway/latest/api/API_DeleteRestApi.html
    ("AWS::ApiGateway::", "RestApiId"),
    ("AWS::ApiGatewayV2::", "ApiId"),
    ("AWS::AppSync::", "ApiId"),
    ("AWS::Cognito::UserPool", "UserPoolId"),
    // https://docs.aws.amazon.com/elasticloadbalancing/latest/APIReference/API_DeleteLoadBalancer.html
    ("AWS::ElasticLoadBalancingV2::Listener", "LoadBalancerArn"),
    ("AWS::ElasticLoadBalancingV2::ListenerCertificate", "ListenerArn"),
    ("AWS::ElasticLoadBalancingV2::ListenerRule", "ListenerArn"),
    // https://docs.aws.amazon.com/lambda/latest/api/API_DeleteFunction.html
    ("AWS::Lambda::Alias", "FunctionName"),
    ("AWS::Lambda::Version", "FunctionName"),
    ("AWS::Logs::MetricFilter", "LogGroupName"),
    ("AWS::Logs::SubscriptionFilter", "LogGroupName"),
    // https://docs.aws.amazon.com/sns/latest/api/API_DeleteTopic.html
    ("AWS::SNS::Subscription", "TopicArn"),
    ("AWS::Lambda::Url", "TargetFunctionArn"),
];

/// These name an API, but are a part of a domain or of another API.
const OUTSIDE_THE_API: [&str; 3] =
    ["AWS::ApiGateway::BasePathMapping", "AWS::ApiGatewayV2::ApiMapping", "AWS::AppSync::DomainNameApiAssociation"];

/// Types that name several resources, or one of another service, and the property that names the one that they configure.
const CONFIGURES: [(&str, &str); 10] = [
    ("AWS::ApplicationAutoScaling::ScalableTarget", "ResourceId"),
    ("AWS::Backup::BackupSelection", "BackupSelection"),
    ("AWS::EC2::SecurityGroupEgress", "GroupId"),
    ("AWS::EC2::SecurityGroupIngress", "GroupId"),
    ("AWS::EC2::SubnetNetworkAclAssociation", "SubnetId"),
    ("AWS::EC2::SubnetRouteTableAssociation", "SubnetId"),
    ("AWS::EC2::VPCGatewayAttachment", "InternetGatewayId"),
    ("AWS::SecretsManager::SecretTargetAttachment", "SecretId"),
    ("AWS::Shield::Protection", "ResourceArn"),
    ("AWS::WAFv2::WebACLAssociation", "ResourceArn"),
];

/// The property that names the resource with which AWS deletes a resource of this type.
pub fn deleted_with(name: &str) -> Option<&'static str> {
    if OUTSIDE_THE_API.contains(&name) {
        return None;
    }
    let found = DELETED_WITH.iter().rev().find(|(start, _)| name.starts_with(start));
    found.map(|&(_, property)| property)
}

/// The property that names what a resource of this type configures. Without one, it configures what it names in its own service.
pub fn configures(name: &str) -> Option<&'static str> {
    CONFIGURES.iter().find(|(resource_type, _)| *resource_type == name).map(|&(_, property)| property)
}

/// For a policy, a permission or another value inside a resource: the properties that name that resource.
pub fn set_in(name: &str) -> Option<Vec<&'static str>> {
    match name {
        "AWS::IAM::ManagedPolicy" => Some(vec!["Groups", "Roles", "Users"]),
        "AWS::Lambda::Permission" => Some(vec!["FunctionName"]),
        _ => registry::setting(name).map(|setting| setting.of),
    }
}

/// Whether a resource of the type is a setting or a part of another one, and no thing of its own.
pub fn is_part(name: &str) -> bool {
    // `deleted_with` takes whole services, and these have no such property. A managed policy outlives its roles.
    const WHOLES: [&str; 13] = [
        "AWS::ApiGateway::ApiKey",
        "AWS::ApiGateway::DomainName",
        "AWS::ApiGateway::RestApi",
        "AWS::ApiGateway::UsagePlan",
        "AWS::ApiGateway::VpcLink",
        "AWS::ApiGatewayV2::Api",
        "AWS::ApiGatewayV2::DomainName",
        "AWS::ApiGatewayV2::VpcLink",
        "AWS::AppSync::Api",
        "AWS::AppSync::DomainName",
        "AWS::AppSync::GraphQLApi",
        "AWS::Cognito::UserPool",
        "AWS::IAM::ManagedPolicy",
    ];
    !WHOLES.contains(&name) && (deleted_with(name).is_some() || configures(name).is_some() || set_in(name).is_some())
}

/// Whether a resource of the type `part` has data of the `whole` that it is in, as a namespace and a table of a table bucket do.
pub fn has_data_of(part: &str, whole: &str) -> bool {
    find(whole).contains.contains(&part) && (is_store(part) || find(part).contains.iter().any(|inner| is_store(inner)))
}

/// Whether it is a group, a user or a membership in a user pool. No deployment restores a group's other members, or a password.
pub fn is_item_of_pool(name: &str) -> bool {
    matches!(name, "AWS::Cognito::UserPoolGroup" | "AWS::Cognito::UserPoolUser" | "AWS::Cognito::UserPoolUserToGroupAttachment")
}

/// For what a stack puts into a store whose delete does not wait for it: the property that names that store. With a data source,
/// Kendra deletes its documents, and with a template, Verified Permissions deletes the policies that are linked to it.
pub fn item_in(name: &str) -> Option<&'static str> {
    match name {
        "AWS::Kendra::DataSource" | "AWS::Kendra::Faq" => Some("IndexId"),
        "AWS::VerifiedPermissions::Policy" | "AWS::VerifiedPermissions::PolicyTemplate" => Some("PolicyStoreId"),
        _ => is_item_of_pool(name).then_some("UserPoolId"),
    }
}

/// Whether it is a version of an API, which AWS does not delete while a stage serves it.
pub fn is_deployment(name: &str) -> bool {
    matches!(name, "AWS::ApiGateway::Deployment" | "AWS::ApiGatewayV2::Deployment")
}

/// Whether a resource of the type can lead from the zone, the bus or the group that it is in to another resource.
pub fn is_route(name: &str) -> bool {
    name.starts_with("AWS::Route53::") || matches!(name, "AWS::Events::Rule" | "AWS::Scheduler::Schedule")
}

/// Whether a resource of the type is a key, the alias of a key, or a data store. What is deleted with it does not come back.
pub fn is_store(name: &str) -> bool {
    // These have a deletion protection, but no data.
    let without_data =
        ["AWS::AppConfig::", "AWS::AutoScaling::", "AWS::EC2::Instance", "AWS::EMR::", "AWS::ElasticLoadBalancing"];
    name == "AWS::KMS::Alias" || can_hold_data(name) && !without_data.iter().any(|start| name.starts_with(start))
}
