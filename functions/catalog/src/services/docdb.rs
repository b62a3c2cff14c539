use super::rds::{cluster, instance, subnet_group};

pub(super) const TYPES: &[Type] = &[
    cluster("AWS::DocDB::DBCluster").members(&["AWS::DocDB::DBInstance"]),
    instance(
        "AWS::DocDB::DBInstance",
        &["rds:DeleteDBInstance", "rds:DescribeDBClusters", "rds:DescribeDBInstances", "rds:StartDBCluster", "rds:StopDBCluster"],
    )
    .within("AWS::DocDB::DBCluster", "DBClusterIdentifier"),
    subnet_group("AWS::DocDB::DBSubnetGroup"),
    Type::new("AWS::DocDB::GlobalCluster").duration(30, 2 * MINUTE),
];
