//! The services without a provider. Cloud Control deletes all their types.

use crate::By;
use crate::HOUR;
use crate::MINUTE;
use crate::Type;

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::AmazonMQ::Broker").holds_data().duration(4 * MINUTE, 10 * MINUTE).timeout(HOUR),
    Type::new("AWS::Athena::NamedQuery")
        .duration(3, 6)
        .before(&[("AWS::Athena::WorkGroup", &[By::OptionalProperty("WorkGroup")])]),
    Type::new("AWS::Batch::ComputeEnvironment").duration(MINUTE, 3 * MINUTE),
    Type::new("AWS::Batch::JobQueue").duration(20, MINUTE),
    Type::new("AWS::Bedrock::Agent").duration(10, 40),
    Type::new("AWS::Bedrock::KnowledgeBase").duration(15, MINUTE),
    Type::new("AWS::Cassandra::Table").holds_data(),
    Type::new("AWS::CodeCommit::Repository").holds_data(),
    Type::new("AWS::DMS::ReplicationConfig").duration(MINUTE, 5 * MINUTE),
    Type::new("AWS::DocDBElastic::Cluster").holds_data(),
    Type::new("AWS::DSQL::Cluster").holds_data().duration(30, 2 * MINUTE),
    Type::new("AWS::EFS::FileSystem").holds_data().duration(5, 30),
    // Until it is deleted, it uses a network interface in its subnet.
    Type::new("AWS::EFS::MountTarget").duration(50, 2 * MINUTE),
    Type::new("AWS::EKS::Addon").duration(30, 2 * MINUTE),
    Type::new("AWS::EKS::Cluster").duration(9 * MINUTE, 14 * MINUTE),
    Type::new("AWS::EKS::FargateProfile").duration(2 * MINUTE, 5 * MINUTE),
    Type::new("AWS::EKS::Nodegroup").duration(4 * MINUTE, 8 * MINUTE),
    Type::new("AWS::GlobalAccelerator::Accelerator").duration(MINUTE, 3 * MINUTE),
    Type::new("AWS::MemoryDB::Cluster").holds_data(),
    Type::new("AWS::MSK::Cluster").holds_data().duration(5 * MINUTE, 15 * MINUTE).timeout(HOUR),
    Type::new("AWS::MSK::ServerlessCluster").holds_data().duration(4 * MINUTE, 10 * MINUTE).timeout(HOUR),
    Type::new("AWS::NeptuneGraph::Graph").holds_data().duration(2 * MINUTE, 5 * MINUTE).timeout(HOUR),
    Type::new("AWS::NetworkFirewall::Firewall").duration(5 * MINUTE, 10 * MINUTE).timeout(HOUR),
    Type::new("AWS::OpenSearchServerless::Collection").holds_data(),
    Type::new("AWS::OpenSearchService::Domain").holds_data().duration(18 * MINUTE, 30 * MINUTE).timeout(HOUR),
    Type::new("AWS::Pipes::Pipe").duration(35, 95),
    Type::new("AWS::RedshiftServerless::Namespace").holds_data(),
    Type::new("AWS::Route53Resolver::ResolverEndpoint").duration(90, 4 * MINUTE),
    Type::new("AWS::Route53Resolver::ResolverRule").duration(5, 20),
    Type::new("AWS::SageMaker::Domain").holds_data().duration(4 * MINUTE, 10 * MINUTE).timeout(HOUR),
    Type::new("AWS::SageMaker::Endpoint").duration(15, MINUTE),
    Type::new("AWS::Synthetics::Canary").duration(20, 90),
    Type::new("AWS::Timestream::InfluxDBInstance").holds_data(),
    Type::new("AWS::Timestream::Table").holds_data(),
    Type::new("AWS::Transfer::Server").duration(20, 2 * MINUTE),
    Type::new("AWS::WAFv2::IPSet").duration(3, 15),
    Type::new("AWS::WAFv2::RuleGroup").duration(3, 15),
    Type::new("AWS::WAFv2::WebACL").duration(3, 30),
    Type::new("AWS::WAFv2::WebACLAssociation").duration(5, 30),
    Type::new("AWS::WorkSpaces::Workspace").holds_data().duration(5 * MINUTE, 15 * MINUTE),
];
