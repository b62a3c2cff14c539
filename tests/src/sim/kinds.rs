//! What the simulation knows of types, where that decides what stays. Ebb has its own lists, and a mistake there must show here.

/// Keys, their aliases, and passwords.
pub(super) fn is_credential(name: &str) -> bool {
    name.starts_with("AWS::KMS::") || name.starts_with("AWS::SecretsManager::Secret")
}

pub(super) fn is_key(name: &str) -> bool {
    ["AWS::KMS::Key", "AWS::KMS::ReplicaKey"].contains(&name)
}

/// CloudFormation takes a final snapshot of these if the template has no `DeletionPolicy`.
pub(super) fn has_snapshot_by_default(name: &str) -> bool {
    ["AWS::RDS::DBCluster", "AWS::RDS::DBInstance"].contains(&name)
}

/// Whether a handler could empty it. The graphs of real stacks have many types, so this lists the services without contents.
pub(super) fn may_have_contents(name: &str) -> bool {
    let without = ["ApiGateway", "ApiGatewayV2", "CDK", "CloudFront", "ECS", "IAM", "IoT", "Lambda", "SNS"];
    let service = name.strip_prefix("AWS::").and_then(|rest| rest.split("::").next());
    !is_credential(name) && service.is_some_and(|service| !without.contains(&service))
}

/// Whether AWS refuses to delete the network or the groups that it uses.
pub(super) fn is_in_a_network(name: &str) -> bool {
    [
        "AWS::EC2::NatGateway",
        "AWS::EC2::RouteTable",
        "AWS::EC2::SecurityGroup",
        "AWS::EC2::Subnet",
        "AWS::EC2::VPCEndpoint",
        "AWS::ECS::Service",
        "AWS::ElastiCache::CacheCluster",
        "AWS::ElastiCache::ReplicationGroup",
        "AWS::ElasticLoadBalancingV2::LoadBalancer",
        "AWS::Elasticsearch::Domain",
        "AWS::Lambda::Function",
        "AWS::OpenSearchService::Domain",
        "AWS::RDS::DBCluster",
        "AWS::RDS::DBInstance",
    ]
    .contains(&name)
}

/// Whether it is in a container that cannot go without it: a bus, a database, a log group, a zone, a role or a user.
pub(super) fn is_in_a_container(name: &str) -> bool {
    let identity_parts = ["AccessKey", "GroupPolicy", "Policy", "RolePolicy", "UserPolicy"];
    let others =
        ["Athena::NamedQuery", "Events::Rule", "Glue::Table", "Logs::LogStream", "Route53::RecordSet", "Scheduler::Schedule"];
    name.strip_prefix("AWS::IAM::").is_some_and(|kind| identity_parts.contains(&kind))
        || name.strip_prefix("AWS::").is_some_and(|name| others.contains(&name))
}

/// The property that names the resource with which AWS deletes it.
pub(super) fn parent_property(name: &str) -> Option<&'static str> {
    match name.split("::").collect::<Vec<_>>()[..] {
        [_, "ApiGateway", _] => Some("RestApiId"),
        [_, "ApiGatewayV2", _] => Some("ApiId"),
        [_, "Cognito", _] => Some("UserPoolId"),
        [_, "Lambda", "Version"] => Some("FunctionName"),
        [_, "SNS", "Subscription"] => Some("TopicArn"),
        _ => None,
    }
}
