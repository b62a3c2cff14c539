//! Which types put things into a network, for the question whose a network interface is.

use crate::{MINUTE, is_cdk_helper, is_custom_resource};

/// Seconds in which Lambda deletes the interfaces that no function uses any more, by its guide:
/// <https://docs.aws.amazon.com/lambda/latest/dg/configuration-vpc.html#configuration-vpc-enis>
pub const LAMBDA_RELEASE_USUAL: u32 = 20 * MINUTE;
/// The same by the note about Lambda in Terraform's documentation of `aws_subnet`.
pub const LAMBDA_RELEASE_LONGEST: u32 = 45 * MINUTE;

/// Services whose resources create no instance, load balancer, NAT gateway, endpoint or function that outlives their delete call.
const PLAIN_SERVICES: &[&str] = &[
    "ApiGateway",
    "ApiGatewayV2",
    "AppConfig",
    "AppSync",
    "ApplicationAutoScaling",
    "Athena",
    "Backup",
    "Budgets",
    "CDK",
    "CertificateManager",
    "CloudFront",
    "CloudTrail",
    "CloudWatch",
    "CodeBuild",
    "CodePipeline",
    "Cognito",
    "DocDB",
    "DynamoDB",
    "EC2",
    "ECR",
    "EFS",
    "ElasticLoadBalancing",
    "ElasticLoadBalancingV2",
    "Events",
    "Glue",
    "IAM",
    "KMS",
    "Kinesis",
    "Lambda",
    "Logs",
    "Pipes",
    "RUM",
    "Route53",
    "S3",
    "SES",
    "SNS",
    "SQS",
    "Scheduler",
    "ServiceDiscovery",
    "StepFunctions",
    "WAFv2",
];

/// The same for types of other services. A nested stack's resources count themselves.
const PLAIN_TYPES: &[&str] = &[
    "AWS::CloudFormation::Stack",
    "AWS::ECS::Cluster",
    "AWS::ECS::ClusterCapacityProviderAssociations",
    "AWS::ECS::Service",
    "AWS::ECS::TaskDefinition",
    "AWS::ElastiCache::CacheCluster",
    "AWS::ElastiCache::ParameterGroup",
    "AWS::ElastiCache::ReplicationGroup",
    "AWS::ElastiCache::SubnetGroup",
    "AWS::RDS::DBCluster",
    "AWS::RDS::DBClusterParameterGroup",
    "AWS::RDS::DBInstance",
    "AWS::RDS::DBParameterGroup",
    "AWS::RDS::DBSubnetGroup",
    "AWS::RDS::OptionGroup",
    "AWS::SSM::Parameter",
    "AWS::SecretsManager::ResourcePolicy",
    "AWS::SecretsManager::Secret",
    "AWS::SecretsManager::SecretTargetAttachment",
    "Custom::CDKBucketDeployment",
];

/// The exceptions in those services.
const LAUNCHING: &[&str] = &["AWS::EC2::EC2Fleet", "AWS::EC2::SpotFleet", "AWS::Lambda::CapacityProvider"];

/// Whether a resource of the type may have created an instance, a load balancer, a NAT gateway, an endpoint or a function that
/// AWS deletes with it. For a type that Ebb does not know, it may.
pub fn may_launch(name: &str) -> bool {
    let service = name.strip_prefix("AWS::").and_then(|rest| rest.split_once("::")).map(|(service, _)| service);
    let is_plain = PLAIN_TYPES.contains(&name)
        || is_custom_resource(name) && is_cdk_helper(name)
        || service.is_some_and(|service| PLAIN_SERVICES.contains(&service));
    !is_plain || LAUNCHING.contains(&name)
}

/// Types that launch only what runs or lies in a network, by the beginning of their names.
const ONLY_IN_NETWORKS: &[&str] = &[
    "AWS::AutoScaling::",
    "AWS::EC2::",
    "AWS::ECS::CapacityProvider",
    "AWS::ElastiCache::",
    "AWS::KinesisFirehose::",
    "AWS::Neptune::DB",
    "AWS::OpenSearchService::",
    "AWS::RDS::DBProxy",
    "AWS::Redshift::Cluster",
];

/// Whether a resource of the type may also have created other things, such as a role, a database or a rule of a security group.
/// A custom resource may, unless it is one of CDK's helpers.
pub fn may_create_anything(name: &str) -> bool {
    may_launch(name) && !ONLY_IN_NETWORKS.iter().any(|start| name.starts_with(start))
}

/// Interfaces that do not name their resource: the beginning of their description, and of the types that have such interfaces.
/// The descriptions are those that `terraform import` shows for `aws_network_interface`.
const UNNAMED: &[(&str, &[&str])] = &[
    ("RDSNetworkInterface", &["AWS::DocDB::DB", "AWS::Neptune::DB", "AWS::RDS::DB"]),
    ("arn:aws:ecs:", &["AWS::Batch::", "AWS::ECS::"]),
];

/// Whether an interface with this description, which names no resource, can be that of a resource of the type.
pub fn may_own(name: &str, description: &str) -> bool {
    UNNAMED.iter().any(|(start, types)| description.starts_with(start) && types.iter().any(|start| name.starts_with(start)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn only_a_type_that_is_known_launches_nothing() {
        for name in ["AWS::EC2::Subnet", "AWS::ECS::Service", "AWS::Lambda::Function", "Custom::VpcRestrictDefaultSG"] {
            assert!(!may_launch(name), "{name}");
        }
        for name in [
            "AWS::AutoScaling::AutoScalingGroup",
            "AWS::CloudFormation::CustomResource",
            "AWS::EC2::SpotFleet",
            "AWS::ECS::ExpressGatewayService",
            "AWS::EKS::Cluster",
            "AWS::ElasticBeanstalk::Environment",
            "AWS::RDS::DBProxy",
            "AWS::SecretsManager::RotationSchedule",
            "Custom::AWSCDK-EKS-HelmChart",
            "Vendor::EC2::Thing",
        ] {
            assert!(may_launch(name), "{name}");
        }
    }
}
