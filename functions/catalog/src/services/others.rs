/// A container that AWS deletes only when it is empty. The check looks into it with `actions`.
const fn only_if_empty(name: &'static str, actions: &'static [&'static str]) -> Type {
    Type::new(name).calls(actions).guard(Guard::Contents).holds_data()
}

/// The services that need no file of their own, because Cloud Control deletes all their types.
pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::AmazonMQ::Broker").holds_data().duration(4 * MINUTE, 10 * MINUTE).timeout(HOUR),
    Type::new("AWS::APS::Workspace").holds_data(),
    Type::new("AWS::Assurance::Environment").holds_data(),
    Type::new("AWS::Batch::ComputeEnvironment").duration(MINUTE, 3 * MINUTE),
    Type::new("AWS::Batch::JobDefinition")
        .has_blockers()
        .note("a log group that it creates in another region is listed as a leftover"),
    Type::new("AWS::Batch::JobQueue").duration(20, MINUTE),
    Type::new("AWS::Bedrock::Agent").duration(10, 40),
    // https://github.com/ekristen/aws-nuke/issues/431
    Type::new("AWS::Bedrock::DataSource")
        .change_and_retry(Change {
            error: "~Unable to delete data from vector store",
            property: "DataDeletionPolicy",
            value: "RETAIN",
            action: "bedrock:UpdateDataSource",
            note: "AWS could not reach its vector store. If that still exists, the vectors of this source are still in it",
        })
        .note("if AWS cannot reach its vector store, it is deleted with `DataDeletionPolicy` `RETAIN`"),
    Type::new("AWS::Bedrock::KnowledgeBase").duration(15, MINUTE),
    Type::new("AWS::Cases::Domain").holds_data(),
    Type::new("AWS::Cassandra::Keyspace").holds_data().contains(&["AWS::Cassandra::Table"]),
    Type::new("AWS::Cassandra::Table").holds_data(),
    Type::new("AWS::Chime::AppInstance").holds_data().contains(&["AWS::Chime::Channel"]),
    Type::new("AWS::Chime::Channel").holds_data(),
    Type::new("AWS::CloudHSM::Cluster").holds_data(),
    Type::new("AWS::CloudTrail::EventDataStore").holds_data(),
    only_if_empty("AWS::CodeArtifact::Domain", &["cloudformation:ListResources", "codeartifact:ListRepositories"])
        .contains(&["AWS::CodeArtifact::Repository"]),
    Type::new("AWS::CodeArtifact::Repository")
        .holds_data()
        .before(&[("AWS::CodeArtifact::Domain", &[By::Property("DomainName")])]),
    Type::new("AWS::CodeCommit::Repository").holds_data(),
    Type::new("AWS::Connect::DataTable").holds_data(),
    Type::new("AWS::Connect::Instance").holds_data().contains(&["AWS::Connect::DataTable"]),
    Type::new("AWS::CustomerProfiles::Domain").holds_data(),
    // A built-in one, such as `_order`, stays in its domain.
    Type::new("AWS::CustomerProfiles::ObjectType").read_when_gone(),
    Type::new("AWS::DataExchange::DataSet").holds_data(),
    Type::new("AWS::DAX::Cluster").duration(4 * MINUTE, 10 * MINUTE).timeout(HOUR),
    Type::new("AWS::DirectoryService::MicrosoftAD").holds_data(),
    Type::new("AWS::DirectoryService::SimpleAD").holds_data(),
    Type::new("AWS::DMS::ReplicationConfig").duration(MINUTE, 5 * MINUTE),
    Type::new("AWS::DMS::ReplicationInstance").duration(5 * MINUTE, 10 * MINUTE).timeout(HOUR),
    Type::new("AWS::DocDBElastic::Cluster").holds_data(),
    Type::new("AWS::DocDBElastic::ClusterSnapshot").holds_data(),
    Type::new("AWS::DSQL::Cluster").holds_data().duration(30, 2 * MINUTE),
    only_if_empty("AWS::ECR::PublicRepository", &["ecr-public:DescribeImages"]).gone(&["RepositoryNotFoundException"]),
    Type::new("AWS::ECR::PublicPremiumRepository").holds_data(),
    Type::new("AWS::EFS::FileSystem").holds_data().duration(5, 30),
    // Until it is deleted, it uses a network interface in its subnet.
    Type::new("AWS::EFS::MountTarget").duration(50, 2 * MINUTE),
    Type::new("AWS::EKS::Addon").duration(30, 2 * MINUTE).within("AWS::EKS::Cluster", "ClusterName"),
    Type::new("AWS::EKS::Cluster")
        .calls(&[
            "ec2:DeleteSecurityGroup",
            "ec2:DescribeInstances",
            "ec2:DescribeSecurityGroupRules",
            "ec2:DescribeSecurityGroups",
            "ec2:DescribeSubnets",
            "ec2:DescribeVolumes",
            "ec2:RevokeSecurityGroupIngress",
            "elasticloadbalancing:DeleteLoadBalancer",
            "elasticloadbalancing:DeleteTargetGroup",
            "elasticloadbalancing:DescribeLoadBalancerAttributes",
            "elasticloadbalancing:DescribeLoadBalancers",
            "elasticloadbalancing:DescribeTags",
            "elasticloadbalancing:DescribeTargetGroups",
        ])
        .has_blockers()
        .duration(9 * MINUTE, 14 * MINUTE)
        .note("the load balancers that its controllers made are deleted first"),
    Type::new("AWS::EKS::FargateProfile").duration(2 * MINUTE, 5 * MINUTE),
    Type::new("AWS::EKS::Nodegroup").duration(4 * MINUTE, 8 * MINUTE),
    Type::new("AWS::Elasticsearch::Domain").holds_data().duration(18 * MINUTE, 30 * MINUTE).timeout(HOUR),
    Type::new("AWS::FinSpace::Environment").holds_data(),
    Type::new("AWS::Forecast::Dataset").holds_data(),
    Type::new("AWS::GlobalAccelerator::Accelerator").duration(MINUTE, 3 * MINUTE),
    Type::new("AWS::Grafana::Workspace").holds_data(),
    only_if_empty("AWS::HealthImaging::Datastore", &["medical-imaging:SearchImageSets"]).gone(&["ResourceNotFoundException"]),
    Type::new("AWS::HealthLake::FHIRDatastore").holds_data(),
    Type::new("AWS::ImageBuilder::Image").has_blockers().note("its AMI stays, and is listed as a leftover"),
    // After a detach, AWS can refuse the delete for five minutes (API reference, DeletePolicy).
    Type::new("AWS::IoT::Policy")
        .calls(&["iot:DetachPolicy", "iot:ListTargetsForPolicy"])
        .has_blockers()
        .gone(&["ResourceNotFoundException"])
        .in_use(&[("DeleteConflictException~is attached", 10, 10 * MINUTE)]),
    Type::new("AWS::IoTAnalytics::Channel").holds_data(),
    Type::new("AWS::IoTAnalytics::Dataset").holds_data(),
    Type::new("AWS::IoTAnalytics::Datastore").holds_data(),
    Type::new("AWS::Kendra::Index").holds_data(),
    Type::new("AWS::KinesisAnalyticsV2::Application").contains(&["AWS::KinesisAnalyticsV2::Snapshot"]),
    Type::new("AWS::KinesisAnalyticsV2::Snapshot").holds_data(),
    Type::new("AWS::KinesisVideo::Stream").holds_data(),
    Type::new("AWS::Lightsail::Bucket").holds_data(),
    Type::new("AWS::Lightsail::Database").holds_data(),
    Type::new("AWS::Lightsail::DatabaseSnapshot").holds_data(),
    Type::new("AWS::Lightsail::Disk").holds_data(),
    Type::new("AWS::Lightsail::DiskSnapshot").holds_data(),
    Type::new("AWS::Lightsail::Domain").holds_data(),
    Type::new("AWS::Lightsail::InstanceSnapshot").holds_data(),
    Type::new("AWS::Location::GeofenceCollection").holds_data(),
    Type::new("AWS::Location::Tracker").holds_data(),
    Type::new("AWS::MemoryDB::Cluster").holds_data(),
    Type::new("AWS::MemoryDB::Snapshot").holds_data(),
    Type::new("AWS::MSK::Cluster").holds_data().contains(&["AWS::MSK::Topic"]).duration(5 * MINUTE, 15 * MINUTE).timeout(HOUR),
    Type::new("AWS::MSK::ServerlessCluster").holds_data().duration(4 * MINUTE, 10 * MINUTE).timeout(HOUR),
    Type::new("AWS::MSK::Topic").holds_data(),
    Type::new("AWS::NeptuneGraph::Graph").holds_data().duration(2 * MINUTE, 5 * MINUTE).timeout(HOUR),
    Type::new("AWS::NeptuneGraph::GraphSnapshot").holds_data(),
    Type::new("AWS::NetworkFirewall::Firewall").duration(5 * MINUTE, 10 * MINUTE).timeout(HOUR),
    Type::new("AWS::ODB::AutonomousDatabaseBackup").holds_data(),
    Type::new("AWS::ODB::CloudAutonomousVmCluster").holds_data(),
    Type::new("AWS::ODB::CloudVmCluster").holds_data(),
    Type::new("AWS::Omics::AnnotationStore").holds_data(),
    only_if_empty("AWS::Omics::ReferenceStore", &["omics:ListReferences"]).gone(&["ResourceNotFoundException"]),
    only_if_empty("AWS::Omics::SequenceStore", &["omics:ListReadSets"]).gone(&["ResourceNotFoundException"]),
    Type::new("AWS::ODB::AutonomousDatabase").holds_data().duration(5 * MINUTE, 15 * MINUTE).timeout(HOUR),
    Type::new("AWS::Omics::VariantStore").holds_data(),
    Type::new("AWS::OpenSearchMemory::Space").holds_data(),
    Type::new("AWS::OpenSearchServerless::Collection")
        .holds_data()
        .contains(&["AWS::OpenSearchServerless::CollectionIndex", "AWS::OpenSearchServerless::Index"]),
    Type::new("AWS::OpenSearchServerless::CollectionIndex").holds_data(),
    Type::new("AWS::OpenSearchServerless::Index").holds_data(),
    Type::new("AWS::OpenSearchService::Domain").holds_data().duration(18 * MINUTE, 30 * MINUTE).timeout(HOUR),
    Type::new("AWS::PaymentCryptography::Key").holds_data(),
    Type::new("AWS::Personalize::Dataset").holds_data(),
    Type::new("AWS::Personalize::DatasetGroup").contains(&["AWS::Personalize::Dataset"]),
    Type::new("AWS::Pipes::Pipe").duration(35, 95),
    Type::new("AWS::QBusiness::Application").contains(&["AWS::QBusiness::Index"]),
    Type::new("AWS::QBusiness::Index").holds_data(),
    Type::new("AWS::RedshiftServerless::Namespace").holds_data(),
    Type::new("AWS::RedshiftServerless::Snapshot").holds_data(),
    Type::new("AWS::Rekognition::Collection").holds_data(),
    Type::new("AWS::Rekognition::Dataset").holds_data(),
    Type::new("AWS::Rekognition::Project").contains(&["AWS::Rekognition::Dataset"]),
    Type::new("AWS::Route53Resolver::ResolverEndpoint").duration(90, 4 * MINUTE),
    Type::new("AWS::Route53Resolver::ResolverRule").duration(5, 20),
    Type::new("AWS::S3Files::FileSystem").holds_data(),
    Type::new("AWS::S3Outposts::Bucket").holds_data(),
    Type::new("AWS::SageMaker::Domain")
        .contains(&["AWS::SageMaker::Space"])
        .holds_data()
        .calls(&["ec2:DescribeSecurityGroups"])
        .has_blockers()
        .duration(4 * MINUTE, 10 * MINUTE)
        .timeout(HOUR)
        .note("its file system and the security groups of that file system stay, and are listed as leftovers"),
    Type::new("AWS::SageMaker::Endpoint").duration(15, MINUTE),
    Type::new("AWS::SageMaker::FeatureGroup").holds_data(),
    Type::new("AWS::SageMaker::MlflowApp").holds_data(),
    Type::new("AWS::SageMaker::MlflowTrackingServer").holds_data(),
    Type::new("AWS::SageMaker::NotebookInstance").holds_data(),
    Type::new("AWS::SageMaker::Space").holds_data(),
    Type::new("AWS::SCN::Dataset").holds_data(),
    Type::new("AWS::SCN::Instance").contains(&["AWS::SCN::Dataset"]),
    Type::new("AWS::SDB::Domain").holds_data(),
    Type::new("AWS::SecurityLake::DataLake").has_blockers().note("its bucket stays, and is listed as a leftover"),
    Type::new("AWS::SES::ContactList").holds_data(),
    Type::new("AWS::SES::MailManagerArchive").holds_data(),
    // Systems Manager still answers for the parts of a maintenance window that is deleted.
    Type::new("AWS::SSM::MaintenanceWindowTarget").read_when_gone(),
    Type::new("AWS::SSM::MaintenanceWindowTask").read_when_gone(),
    Type::new("AWS::StorageGateway::Tape").holds_data(),
    Type::new("AWS::StorageGateway::Volume").holds_data(),
    Type::new("AWS::Synthetics::Canary").has_blockers().duration(20, 90),
    only_if_empty(
        "AWS::Timestream::Database",
        &["cloudformation:ListResources", "timestream:DescribeEndpoints", "timestream:ListTables"],
    )
    .contains(&["AWS::Timestream::Table"]),
    Type::new("AWS::Timestream::InfluxDBBackup").holds_data(),
    Type::new("AWS::Timestream::InfluxDBCluster").holds_data(),
    Type::new("AWS::Timestream::InfluxDBInstance").holds_data(),
    Type::new("AWS::Timestream::Table").holds_data().before(&[("AWS::Timestream::Database", &[By::Property("DatabaseName")])]),
    Type::new("AWS::Transfer::Server").duration(20, 2 * MINUTE),
    Type::new("AWS::VerifiedPermissions::PolicyStore").holds_data(),
    Type::new("AWS::VoiceID::Domain").holds_data(),
    Type::new("AWS::WAFv2::IPSet").duration(3, 15),
    Type::new("AWS::WAFv2::RuleGroup").duration(3, 15),
    Type::new("AWS::WAFv2::WebACL").duration(3, 30),
    // WAF asks the service of the protected resource, so it needs the rights of the type's read handler.
    Type::new("AWS::WAFv2::WebACLAssociation")
        .calls(&[
            "amplify:GetWebACLForResource",
            "amplifygen3:GetWebACLForResource",
            "apprunner:DescribeWebAclForService",
            "appsync:GetWebACLForResource",
            "bedrock-agentcore:GatewayGetWebACLForResource",
            "cognito-idp:GetWebACLForResource",
            "ec2:GetVerifiedAccessInstanceWebAcl",
            "elasticloadbalancing:GetLoadBalancerWebACL",
            "wafv2:GetWebACL",
            "wafv2:GetWebACLForResource",
        ])
        .duration(5, 30)
        .gone(&["WAFNonexistentItemException"])
        .read_when_gone()
        .note("a resource that stays and has another web ACL by now keeps that"),
    Type::new("AWS::Wisdom::KnowledgeBase").holds_data(),
    Type::new("AWS::WorkSpaces::Workspace").holds_data().duration(5 * MINUTE, 15 * MINUTE),
    Type::new("AWS::WorkspacesInstances::Volume").holds_data(),
];
