//! Which resources AWS refuses to delete while another one uses them, mostly the parts of a network. Ebb does not try to delete
//! them while their user is retained.

/// Types that block what their properties name: they have network interfaces, are a part of a VPC, or are a distribution. A
/// launch template, a private hosted zone or a subnet group names a network, too, but does not block it. Sorted.
pub const HOLDERS: &[&str] = &[
    "AWS::AmazonMQ::Broker",
    "AWS::AutoScaling::AutoScalingGroup",
    "AWS::CloudFront::Distribution",
    "AWS::DAX::Cluster",
    "AWS::DMS::ReplicationInstance",
    "AWS::DirectoryService::MicrosoftAD",
    "AWS::DirectoryService::SimpleAD",
    "AWS::DocDB::DBCluster",
    "AWS::DocDB::DBInstance",
    "AWS::DocDBElastic::Cluster",
    "AWS::EC2::ClientVpnTargetNetworkAssociation",
    "AWS::EC2::Instance",
    "AWS::EC2::NatGateway",
    "AWS::EC2::NetworkAcl",
    "AWS::EC2::NetworkInterface",
    "AWS::EC2::RouteTable",
    "AWS::EC2::SecurityGroup",
    "AWS::EC2::Subnet",
    "AWS::EC2::TransitGatewayAttachment",
    "AWS::EC2::TransitGatewayVpcAttachment",
    "AWS::EC2::VPCEndpoint",
    "AWS::ECS::Service",
    "AWS::EFS::MountTarget",
    "AWS::EKS::Cluster",
    "AWS::EKS::Nodegroup",
    "AWS::EMR::Cluster",
    "AWS::ElastiCache::CacheCluster",
    "AWS::ElastiCache::ReplicationGroup",
    "AWS::ElastiCache::ServerlessCache",
    "AWS::ElasticLoadBalancing::LoadBalancer",
    "AWS::ElasticLoadBalancingProxy::Proxy",
    "AWS::ElasticLoadBalancingV2::LoadBalancer",
    "AWS::Elasticsearch::Domain",
    "AWS::FSx::FileSystem",
    "AWS::Lambda::Function",
    "AWS::MSK::Cluster",
    "AWS::MSK::ServerlessCluster",
    "AWS::MWAA::Environment",
    "AWS::MemoryDB::Cluster",
    "AWS::Neptune::DBCluster",
    "AWS::Neptune::DBInstance",
    "AWS::OSIS::PipelineEndpoint",
    "AWS::OpenSearchServerless::VpcEndpoint",
    "AWS::OpenSearchService::Domain",
    "AWS::RDS::DBCluster",
    "AWS::RDS::DBInstance",
    "AWS::RDS::DBProxy",
    "AWS::Redshift::Cluster",
    "AWS::RedshiftServerless::Workgroup",
    "AWS::Route53Resolver::ResolverEndpoint",
    "AWS::SageMaker::NotebookInstance",
];

/// How the properties of a blocker name what it blocks.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Named {
    /// AWS generates its ID, so every property with this ID means it.
    Anywhere,
    /// People choose its name, so only these properties mean it.
    In(&'static [&'static str]),
}

/// Properties with values of the user's choice. An ID in them blocks nothing.
pub const FREE_TEXT: &[&str] = &["Environment", "Tags"];

/// IAM actions with which the worker reads whether a retained resource still exists, if no delete has them.
pub(crate) const READS: &[&str] = &["ec2:DescribeSubnets", "glue:GetTable", "iam:ListAccessKeys", "s3tables:GetNamespace"];

/// Says whether a resource of the type blocks the delete of what its properties name, such as its subnets.
pub fn is_holder(name: &str) -> bool {
    HOLDERS.binary_search(&name).is_ok()
}

/// How a blocker names a resource of this type. `None` if nothing blocks the type.
pub fn held(name: &str) -> Option<Named> {
    let (service, kind) = name.strip_prefix("AWS::")?.split_once("::")?;
    let properties: &[&str] = match (service, kind) {
        ("EC2", "EIP" | "NetworkInterface" | "SecurityGroup" | "Subnet" | "VPC") => return Some(Named::Anywhere),
        ("DocDB" | "Neptune" | "RDS", "DBCluster") => &["DBClusterIdentifier"],
        ("DocDB" | "Neptune" | "RDS", "DBClusterParameterGroup") => &["DBClusterParameterGroupName"],
        ("DocDB" | "Neptune" | "RDS", "DBSubnetGroup") => &["DBSubnetGroupName"],
        ("Neptune" | "RDS", "DBParameterGroup") => &["DBParameterGroupName"],
        ("RDS", "OptionGroup") => &["OptionGroupName"],
        ("ElastiCache", "ParameterGroup") => &["CacheParameterGroupName"],
        ("ElastiCache", "SubnetGroup") => &["CacheSubnetGroupName"],
        ("DAX" | "MemoryDB", "ParameterGroup") => &["ParameterGroupName"],
        ("DAX" | "MemoryDB", "SubnetGroup") => &["SubnetGroupName"],
        ("MemoryDB", "ACL") => &["ACLName"],
        ("Redshift", "ClusterParameterGroup") => &["ClusterParameterGroupName"],
        ("Redshift", "ClusterSubnetGroup") => &["ClusterSubnetGroupName"],
        ("RedshiftServerless", "Namespace") => &["NamespaceName"],
        ("DMS", "ReplicationSubnetGroup") => &["ReplicationSubnetGroupIdentifier"],
        ("ECS", "Cluster") => &["Cluster"],
        ("EFS", "FileSystem") => &["FileSystemId"],
        ("EKS", "Cluster") => &["ClusterName"],
        // Each has an error such as CachePolicyInUse (https://docs.aws.amazon.com/goto/WebAPI/cloudfront/DeleteCachePolicy).
        (
            "CloudFront",
            "CachePolicy"
            | "OriginRequestPolicy"
            | "ResponseHeadersPolicy"
            | "Function"
            | "KeyGroup"
            | "OriginAccessControl"
            | "CloudFrontOriginAccessIdentity",
        )
        | ("CertificateManager", "Certificate")
        | ("WAFv2", "WebACL") => &["DistributionConfig"],
        _ => return None,
    };
    Some(Named::In(properties))
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::registry;

    #[test]
    fn the_holders_are_sorted_types_of_aws() {
        assert!(HOLDERS.is_sorted());
        let unknown: Vec<_> = HOLDERS.iter().filter(|name| registry::find(name).is_none()).collect();
        assert_eq!(unknown, [] as [&&str; 0]);
    }

    /// A misspelt name in `held` would match no type.
    #[test]
    fn every_held_type_is_a_type_of_aws() {
        assert_eq!(registry::names().filter(|name| held(name).is_some()).count(), 40);
    }
}
