pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::Redshift::Cluster")
        .provider(&[
            "cloudformation:DeleteResource",
            "cloudformation:GetResourceRequestStatus",
            "redshift:CreateClusterSnapshot",
            "redshift:DescribeClusterSnapshots",
            "redshift:DescribeClusters",
        ])
        .compared()
        .always()
        .has_holders()
        .duration(6 * MINUTE, 15 * MINUTE)
        .timeout(140 * MINUTE)
        .snapshot(Snapshot::BeforeDelete)
        .gone(&["ClusterNotFound"])
        .retry(&[
            ("~There is an operation running on the Cluster", 15, 20 * MINUTE),
            ("InvalidClusterState", 15, 30 * MINUTE),
            ("ClusterSnapshotAlreadyExists", 5, MINUTE),
        ]),
    Type::new("AWS::Redshift::Snapshot").holds_data(),
];
