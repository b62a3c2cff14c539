use crate::copies;

/// Returns the entry of a snapshot or a backup that a deleted resource leaves.
/// Only a teardown with `onlyLeftovers` deletes these.
const fn copy(name: &'static str, actions: &'static [&'static str]) -> Type {
    // After a stop, AWS may take the snapshot when the run has already listed it.
    Type::new(name)
        .provider(actions)
        .always()
        .compared()
        .holds_data()
        .dated_late(HOUR)
        .duration(10, MINUTE)
        .note("a [leftover](../rules/leftovers.md)")
}

pub(super) const TYPES: &[Type] = &[
    copy(copies::VOLUME, &["ec2:DeleteSnapshot", "ec2:DescribeSnapshotAttribute", "ec2:DescribeSnapshots"])
        .duration(1, 2)
        .gone(&["InvalidSnapshot.NotFound"]),
    copy(
        copies::SERVERLESS_CACHE,
        &["elasticache:DeleteServerlessCacheSnapshot", "elasticache:DescribeServerlessCacheSnapshots"],
    )
    .same_as("AWS::ElastiCache::ServerlessCacheSnapshot")
    .gone(&["ServerlessCacheSnapshotNotFoundFault"])
    .retry(&[("InvalidServerlessCacheSnapshotStateFault", 15, 10 * MINUTE)]),
    copy(copies::CACHE, &["elasticache:DeleteSnapshot", "elasticache:DescribeSnapshots"])
        .same_as("AWS::ElastiCache::Snapshot")
        .gone(&["SnapshotNotFoundFault"])
        .retry(&[("InvalidSnapshotState", 15, 10 * MINUTE)]),
    copy(
        copies::BACKUPS,
        &[
            "rds:DeleteDBClusterAutomatedBackup",
            "rds:DeleteDBInstanceAutomatedBackup",
            "rds:DescribeDBClusterAutomatedBackups",
            "rds:DescribeDBInstanceAutomatedBackups",
        ],
    )
    .gone(&["DBClusterAutomatedBackupNotFoundFault", "DBInstanceAutomatedBackupNotFound"]),
    copy(
        copies::CLUSTER,
        &["rds:DeleteDBClusterSnapshot", "rds:DescribeDBClusterSnapshotAttributes", "rds:DescribeDBClusterSnapshots"],
    )
    .same_as("AWS::RDS::ClusterSnapshot")
    .gone(&["DBClusterSnapshotNotFoundFault"])
    .retry(&[("InvalidDBClusterSnapshotStateFault", 15, 10 * MINUTE)]),
    copy(copies::DATABASE, &["rds:DeleteDBSnapshot", "rds:DescribeDBSnapshotAttributes", "rds:DescribeDBSnapshots"])
        .same_as("AWS::RDS::DBSnapshot")
        .gone(&["DBSnapshotNotFound"])
        .retry(&[("InvalidDBSnapshotState", 15, 10 * MINUTE)]),
    copy(copies::WAREHOUSE, &["redshift:DeleteClusterSnapshot", "redshift:DescribeClusterSnapshots"])
        .same_as("AWS::Redshift::Snapshot")
        .gone(&["ClusterSnapshotNotFound"])
        .retry(&[("InvalidClusterSnapshotState", 15, 10 * MINUTE)]),
];
