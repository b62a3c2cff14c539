//! What Ebb empties before it deletes it. IAM would deny only the delete of the empty container, so the worker reads the tags of
//! these in AWS first.

use crate::{Guard, find};

/// IAM actions with which the worker reads these tags.
pub(crate) const READS: &[&str] = &[
    "athena:ListTagsForResource",
    "backup:ListTags",
    "codebuild:BatchGetReportGroups",
    "ecr:ListTagsForResource",
    "events:ListTagsForResource",
    "glue:GetTags",
    "route53:ListTagsForResource",
    "s3:GetBucketTagging",
    "s3tables:ListTagsForResource",
    "s3vectors:ListTagsForResource",
    "scheduler:ListTagsForResource",
    "tag:GetResources",
];

/// Their blockers are in them, and `deleteData` removes these.
const HOLDERS: &[&str] = &[
    "AWS::AppConfig::ConfigurationProfile",
    "AWS::Backup::BackupVault",
    "AWS::Cognito::UserPool",
    "AWS::DocDB::DBCluster",
    "AWS::ECS::Cluster",
    "AWS::Neptune::DBCluster",
    "AWS::RDS::DBCluster",
    "AWS::S3Tables::Namespace",
    "AWS::ServiceDiscovery::HttpNamespace",
    "AWS::ServiceDiscovery::PrivateDnsNamespace",
    "AWS::ServiceDiscovery::PublicDnsNamespace",
    "AWS::ServiceDiscovery::Service",
    "AWS::StepFunctions::StateMachine",
];

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Container {
    /// It has the guard for data. The stack or `deleteData` can let Ebb empty it.
    Store,
    /// `deleteData` removes the blockers that its check finds.
    Holder,
    /// A FIFO topic. `deleteData` deletes its archive of messages.
    Archive,
}

/// Returns the kind of container that the resource is, or `None` if a request with this `deleteData` removes nothing from it.
pub fn for_resource(name: &str, physical_id: &str, delete_data: bool) -> Option<Container> {
    match name {
        _ if find(name).guard == Some(Guard::Data) => Some(Container::Store),
        _ if !delete_data => None,
        _ if may_have_archive(name, physical_id) => Some(Container::Archive),
        _ => HOLDERS.contains(&name).then_some(Container::Holder),
    }
}

/// Whether it is a FIFO topic. No other topic has blockers, so no other needs a check.
pub fn may_have_archive(name: &str, physical_id: &str) -> bool {
    name == "AWS::SNS::Topic" && physical_id.ends_with(".fifo")
}

#[cfg(test)]
mod tests {
    use super::*;

    /// Their blockers only lead to them from outside, or Ebb never removes them.
    const NEVER_EMPTIED: &[&str] = &[
        "AWS::ApiGateway",
        "AWS::AutoScaling::AutoScalingGroup",
        "AWS::Backup::LogicallyAirGappedBackupVault",
        "AWS::Batch::JobDefinition",
        "AWS::CertificateManager::Certificate",
        "AWS::CodeArtifact::Domain",
        "AWS::EC2::",
        "AWS::ECR::PublicRepository",
        "AWS::ECS::TaskDefinition",
        "AWS::EKS::Cluster",
        "AWS::EMR::Cluster",
        "AWS::HealthImaging::",
        "AWS::IAM::Group",
        "AWS::IAM::User",
        "AWS::ImageBuilder::Image",
        "AWS::IoT::Policy",
        "AWS::Omics::",
        "AWS::RDS::DBInstance",
        "AWS::Lambda::Function",
        "AWS::SageMaker::Domain",
        "AWS::SecurityLake::DataLake",
        "AWS::Synthetics::Canary",
        "AWS::Timestream::Database",
    ];

    #[test]
    fn a_type_with_blockers_is_a_container_unless_ebb_never_empties_it() {
        let with_blockers = crate::all().filter(|entry| entry.has_blockers || entry.guard == Some(Guard::Contents));
        let undecided = with_blockers.map(|entry| entry.name).filter(|name| {
            let is_never_emptied = NEVER_EMPTIED.iter().any(|start| name.starts_with(start));
            for_resource(name, "it", true).is_some() == is_never_emptied
        });
        assert_eq!(Vec::from_iter(undecided), [""; 0]);
    }

    #[test]
    fn only_a_store_can_be_emptied_without_delete_data() {
        for (name, id, without, with) in [
            ("AWS::S3Express::DirectoryBucket", "logs", Some(Container::Store), Some(Container::Store)),
            ("AWS::Backup::BackupVault", "daily", None, Some(Container::Holder)),
            ("AWS::SNS::Topic", "arn:aws:sns:us-east-1:123456789012:orders.fifo", None, Some(Container::Archive)),
            ("AWS::SNS::Topic", "arn:aws:sns:us-east-1:123456789012:orders", None, None),
            ("AWS::SQS::Queue", "orders.fifo", None, None),
        ] {
            assert_eq!((for_resource(name, id, false), for_resource(name, id, true)), (without, with), "{id}");
        }
    }
}
