pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::ElastiCache::CacheCluster")
        .provider(&["elasticache:CreateSnapshot", "elasticache:DeleteCacheCluster", "elasticache:DescribeCacheClusters"])
        .compared()
        .dated_late(HOUR)
        .duration(5 * MINUTE, 12 * MINUTE)
        .timeout(HOUR)
        .snapshot(Snapshot::WithDelete)
        .gone(&["CacheClusterNotFound", "CacheClusterNotFoundFault"])
        .retry(&[("InvalidCacheClusterState", 15, 30 * MINUTE)])
        .fatal(&[
            "SnapshotFeatureNotSupportedFault",
            "SnapshotQuotaExceededFault",
            "SnapshotAlreadyExistsFault",
            "InvalidParameterCombination",
        ]),
    Type::new("AWS::ElastiCache::ReplicationGroup")
        .provider(&[
            "cloudformation:DeleteResource",
            "cloudformation:GetResourceRequestStatus",
            "elasticache:CreateSnapshot",
            "elasticache:DescribeReplicationGroups",
            "elasticache:DescribeSnapshots",
        ])
        .compared()
        .always()
        .duration(7 * MINUTE, 15 * MINUTE)
        .timeout(2 * HOUR)
        .snapshot(Snapshot::BeforeDelete)
        .gone(&["ReplicationGroupNotFoundFault"])
        .retry(&[
            ("InvalidReplicationGroupState", 15, 30 * MINUTE),
            ("InvalidCacheClusterState", 15, 30 * MINUTE),
            ("~not available", 15, 30 * MINUTE),
            ("SnapshotAlreadyExistsFault", 5, MINUTE),
        ]),
    Type::new("AWS::ElastiCache::ServerlessCache")
        .calls(&[
            "elasticache:CreateServerlessCacheSnapshot",
            "elasticache:DeleteServerlessCache",
            "elasticache:DescribeServerlessCaches",
        ])
        .duration(3 * MINUTE, 8 * MINUTE)
        .timeout(HOUR)
        .snapshot(Snapshot::WithDelete)
        .gone(&["ServerlessCacheNotFoundFault"])
        .retry(&[("InvalidServerlessCacheStateFault", 15, 30 * MINUTE)]),
    Type::new("AWS::ElastiCache::ServerlessCacheSnapshot").holds_data(),
    Type::new("AWS::ElastiCache::Snapshot").holds_data(),
    Type::new("AWS::ElastiCache::SubnetGroup")
        .provider(&["elasticache:DeleteCacheSubnetGroup", "elasticache:DescribeCacheClusters"])
        .has_holders()
        .shares_reads()
        .duration(1, 5)
        .gone(&["CacheSubnetGroupNotFoundFault"])
        .in_use(&[("CacheSubnetGroupInUse", 15, 30 * MINUTE)]),
];
