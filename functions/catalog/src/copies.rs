//! The types under which Ebb deletes final snapshots and automated backups. No template has them.

pub const BACKUPS: &str = "Ebb::RDS::AutomatedBackup";
pub const CACHE: &str = "Ebb::ElastiCache::Snapshot";
pub const CLUSTER: &str = "Ebb::RDS::DBClusterSnapshot";
pub const DATABASE: &str = "Ebb::RDS::DBSnapshot";
pub const SERVERLESS_CACHE: &str = "Ebb::ElastiCache::ServerlessCacheSnapshot";
pub const VOLUME: &str = "Ebb::EC2::Snapshot";
pub const WAREHOUSE: &str = "Ebb::Redshift::Snapshot";

/// IAM actions with which the worker asks whether a leftover exists, someone else has it, or data has backups, if no delete has them.
pub(crate) const READS: &[&str] = &[
    "apigateway:GET",
    "appsync:GetApi",
    "appsync:GetGraphqlApi",
    "backup:ListBackupVaults",
    "backup:ListRecoveryPointsByResource",
    "cloudformation:DescribeStackResources",
    "docdb-elastic:GetCluster",
    "docdb-elastic:GetClusterSnapshot",
    "docdb-elastic:ListClusterSnapshots",
    "docdb-elastic:ListClusters",
    "dynamodb:DescribeBackup",
    "dynamodb:GetResourcePolicy",
    "dynamodb:ListBackups",
    "dynamodb:ListTables",
    "ec2:DescribeImages",
    "ec2:DescribeVpcs",
    "ecr:GetRepositoryPolicy",
    "fsx:DescribeBackups",
    "kms:GetKeyPolicy",
    "kms:ListAliases",
    "memorydb:DescribeClusters",
    "memorydb:DescribeSnapshots",
    "neptune-graph:ListGraphSnapshots",
    "neptune-graph:ListGraphs",
    "redshift-serverless:ListNamespaces",
    "redshift-serverless:ListSnapshots",
    "s3:GetEncryptionConfiguration",
    "secretsmanager:GetResourcePolicy",
    "secretsmanager:ListSecrets",
    "ssm:DescribeParameters",
    "ssm:ListTagsForResource",
    "tag:GetResources",
];

/// The type of the final snapshot of a resource.
pub fn snapshot_of(name: &str) -> Option<&'static str> {
    Some(match name {
        "AWS::DocDB::DBCluster" | "AWS::Neptune::DBCluster" | "AWS::RDS::DBCluster" => CLUSTER,
        "AWS::EC2::Volume" => VOLUME,
        "AWS::ElastiCache::CacheCluster" | "AWS::ElastiCache::ReplicationGroup" => CACHE,
        "AWS::ElastiCache::ServerlessCache" => SERVERLESS_CACHE,
        "AWS::RDS::DBInstance" => DATABASE,
        "AWS::Redshift::Cluster" => WAREHOUSE,
        _ => return None,
    })
}

/// Whether anyone can take snapshots or backups of the type that outlive the resource, and that its key encrypts. The backups of a
/// bucket or of EFS have the key of their vault instead: <https://docs.aws.amazon.com/aws-backup/latest/devguide/encryption.html>
pub fn share_key_with(name: &str) -> bool {
    const WITHOUT_FINAL_SNAPSHOT: &[&str] = &[
        "AWS::DocDBElastic::Cluster",
        "AWS::DynamoDB::GlobalTable",
        "AWS::DynamoDB::Table",
        "AWS::EC2::Instance",
        "AWS::FSx::FileSystem",
        "AWS::MemoryDB::Cluster",
        "AWS::NeptuneGraph::Graph",
        "AWS::RedshiftServerless::Namespace",
    ];
    snapshot_of(name).is_some() || WITHOUT_FINAL_SNAPSHOT.contains(&name)
}

/// The service in whose lists the data of this type is, by its name in CloudFormation's types. `None` if the type has no data.
pub fn service_of(name: &str) -> Option<&str> {
    let has_data = crate::can_hold_data(name) || share_key_with(name) || name == "AWS::EKS::Nodegroup";
    if !has_data {
        return None;
    }
    match name.split("::").nth(1)? {
        "DocDB" | "Neptune" => Some("RDS"),
        "AutoScaling" | "EKS" | "EMR" => Some("EC2"),
        service => Some(service),
    }
}

/// Says whether the type is one of Ebb's own for a final snapshot or automated backups.
pub fn is_copy(name: &str) -> bool {
    name.starts_with("Ebb::")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::{Method, all, find};

    #[test]
    fn every_final_snapshot_can_be_deleted() {
        for entry in all().filter(|entry| entry.snapshot.is_some()) {
            assert_eq!(snapshot_of(entry.name).map(|copy| find(copy).method), Some(Method::Provider), "{}", entry.name);
        }
    }
}
