//! The types about whose existence Ebb cannot ask AWS: their provider deletes without a read. None of them is a data store or a key.
//! A test of `ebb-providers` keeps this list in step with the providers.

const NEVER_READ: &[&str] = &[
    "AWS::Budgets::Budget",
    "AWS::CertificateManager::Certificate",
    "AWS::CloudWatch::Alarm",
    "AWS::CloudWatch::AnomalyDetector",
    "AWS::CloudWatch::CompositeAlarm",
    "AWS::CloudWatch::Dashboard",
    "AWS::CodeBuild::Project",
    "AWS::DocDB::DBSubnetGroup",
    "AWS::EC2::FlowLog",
    "AWS::EC2::NetworkAclEntry",
    "AWS::ECS::TaskDefinition",
    "AWS::EMR::InstanceFleetConfig",
    "AWS::EMR::InstanceGroupConfig",
    "AWS::ElastiCache::SubnetGroup",
    "AWS::Glue::Connection",
    "AWS::Glue::Crawler",
    "AWS::Glue::SecurityConfiguration",
    "AWS::Glue::Workflow",
    "AWS::IAM::UserToGroupAddition",
    "AWS::Kinesis::StreamConsumer",
    "AWS::Lambda::EventInvokeConfig",
    "AWS::Lambda::LayerVersion",
    "AWS::Neptune::DBSubnetGroup",
    "AWS::RDS::DBProxyTargetGroup",
    "AWS::RDS::DBSubnetGroup",
    "AWS::ServiceDiscovery::HttpNamespace",
    "AWS::ServiceDiscovery::PrivateDnsNamespace",
    "AWS::ServiceDiscovery::PublicDnsNamespace",
    "AWS::ServiceDiscovery::Service",
];

/// Says whether Ebb cannot ask AWS if a resource of the type exists. It leaves [parts](crate::parts::is_part) out.
pub fn is_never_read(name: &str) -> bool {
    NEVER_READ.contains(&name)
}
