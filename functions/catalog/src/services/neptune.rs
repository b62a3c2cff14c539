use super::rds::{cluster, instance, subnet_group};

pub(super) const TYPES: &[Type] = &[
    cluster("AWS::Neptune::DBCluster").members(&["AWS::Neptune::DBInstance"]),
    instance(
        "AWS::Neptune::DBInstance",
        &[
            "rds:DeleteDBInstance",
            "rds:DescribeDBClusters",
            "rds:DescribeDBInstances",
            "rds:ModifyDBInstance",
            "rds:StartDBCluster",
            "rds:StopDBCluster",
        ],
    )
    .within("AWS::Neptune::DBCluster", "DBClusterIdentifier")
    .guard(Guard::DeletionProtection),
    subnet_group("AWS::Neptune::DBSubnetGroup"),
];
