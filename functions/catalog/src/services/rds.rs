const PROTECTED: &[Match] = &["InvalidParameterCombination~deletion protection"];

/// A cluster of RDS, DocumentDB or Neptune: they have one API.
pub(super) const fn cluster(name: &'static str) -> Type {
    Type::new(name)
        .provider(&[
            "rds:AddTagsToResource",
            "rds:CreateDBClusterSnapshot",
            "rds:DeleteDBCluster",
            "rds:DeleteDBInstance",
            "rds:DescribeAccountAttributes",
            "rds:DescribeDBClusters",
            "rds:DescribeDBInstances",
            "rds:DescribeGlobalClusters",
            "rds:ModifyDBCluster",
            "rds:RemoveFromGlobalCluster",
            "rds:StartDBCluster",
            "rds:StopDBCluster",
        ])
        .note("started first if it is stopped, and stopped again if the delete fails")
        .compared()
        .duration(3 * MINUTE, 10 * MINUTE)
        .timeout(HOUR)
        .guard(Guard::DeletionProtection)
        .snapshot(Snapshot::WithDelete)
        .has_blockers()
        .snapshot_quota("ManualClusterSnapshots")
        .gone(&["DBClusterNotFoundFault"])
        .retry(&[
            ("InvalidDBClusterStateFault~global cluster", 30, 30 * MINUTE),
            ("InvalidDBClusterStateFault", 20, 30 * MINUTE),
            ("InvalidDBInstanceState", 20, 30 * MINUTE),
            ("InvalidGlobalClusterStateFault", 30, 30 * MINUTE),
        ])
        .in_use(&[("InvalidDBClusterStateFault~still contains DB instances", 15, 30 * MINUTE)])
        .ways_out(&[("DBClusterSnapshotAlreadyExistsFault", crate::WayOut::Wait(MINUTE))])
        .fatal(&["SnapshotQuotaExceeded", "DBClusterSnapshotAlreadyExistsFault"])
        .protected(PROTECTED)
}

/// Returns the entry of an instance of RDS, DocumentDB or Neptune, whose provider calls `actions`.
pub(super) const fn instance(name: &'static str, actions: &'static [&'static str]) -> Type {
    Type::new(name)
        .provider(actions)
        .compared()
        .dated_late(HOUR)
        .duration(6 * MINUTE, 13 * MINUTE)
        .timeout(HOUR)
        .gone(&["DBInstanceNotFound", "DBInstanceNotFoundFault"])
        .retry(&[("InvalidDBInstanceState~already being deleted", 10, HOUR), ("InvalidDBClusterStateFault", 20, 30 * MINUTE)])
        .in_use(&[("InvalidDBInstanceState", 30, HOUR)])
        .ways_out(&[
            ("InvalidDBInstanceState", crate::WayOut::Wait(HOUR)),
            ("DBSnapshotAlreadyExists", crate::WayOut::Wait(MINUTE)),
        ])
        .fatal(&["SnapshotQuotaExceeded", "DBSnapshotAlreadyExists", "InvalidDBClusterStateFault~in stopped state"])
        .protected(PROTECTED)
}

/// Returns the entry of a subnet group of RDS, DocumentDB or Neptune.
pub(super) const fn subnet_group(name: &'static str) -> Type {
    Type::new(name)
        .provider(&["rds:DeleteDBSubnetGroup", "rds:DescribeDBClusters", "rds:DescribeDBInstances"])
        .has_holders()
        .shares_reads()
        .duration(1, 5)
        .gone(&["DBSubnetGroupNotFoundFault"])
        .retry(&[("InvalidDBSubnetStateFault", 15, 10 * MINUTE)])
        .in_use(&[("InvalidDBSubnetGroupStateFault", 15, 30 * MINUTE)])
}

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::RDS::ClusterSnapshot").holds_data(),
    cluster("AWS::RDS::DBCluster").duration(4 * MINUTE, 10 * MINUTE).snapshot_by_default().members(&["AWS::RDS::DBInstance"]),
    instance(
        "AWS::RDS::DBInstance",
        &[
            "rds:AddTagsToResource",
            "rds:CreateDBSnapshot",
            "rds:DeleteDBInstance",
            "rds:DescribeAccountAttributes",
            "rds:DescribeDBClusters",
            "rds:DescribeDBInstances",
            "rds:ModifyDBInstance",
            "rds:StartDBCluster",
            "rds:StopDBCluster",
        ],
    )
    .duration(6 * MINUTE, 15 * MINUTE)
    .within("AWS::RDS::DBCluster", "DBClusterIdentifier")
    .guard(Guard::DeletionProtection)
    .snapshot(Snapshot::WithDelete)
    .has_blockers()
    .snapshot_quota("ManualSnapshots")
    .snapshot_by_default(),
    Type::new("AWS::RDS::DBProxy")
        .provider(&["rds:DeleteDBProxy", "rds:DescribeDBProxies"])
        .compared()
        .duration(MINUTE, 4 * MINUTE)
        .gone(&["DBProxyNotFoundFault"])
        .retry(&[("InvalidDBProxyStateFault", 10, 15 * MINUTE)]),
    Type::new("AWS::RDS::DBProxyEndpoint")
        .provider(&["rds:DeleteDBProxyEndpoint", "rds:DescribeDBProxyEndpoints"])
        .compared()
        .duration(MINUTE, 4 * MINUTE)
        .gone(&["DBProxyEndpointNotFoundFault", "DBProxyNotFoundFault"])
        .retry(&[("InvalidDBProxyEndpointStateFault", 10, 10 * MINUTE), ("InvalidDBProxyStateFault", 10, 10 * MINUTE)]),
    Type::new("AWS::RDS::DBProxyTargetGroup")
        .provider(&["rds:DeregisterDBProxyTargets"])
        .duration(2, 5)
        .always()
        .gone(&["DBProxyNotFoundFault", "DBProxyTargetGroupNotFoundFault", "DBProxyTargetNotFoundFault"])
        .retry(&[("InvalidDBProxyStateFault", 10, 10 * MINUTE)])
        .note("its targets are deregistered"),
    Type::new("AWS::RDS::DBSnapshot").holds_data(),
    subnet_group("AWS::RDS::DBSubnetGroup"),
    Type::new("AWS::RDS::GlobalCluster").duration(30, 2 * MINUTE),
];
