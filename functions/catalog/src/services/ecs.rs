pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::ECS::CapacityProvider").duration(15, 90),
    Type::new("AWS::ECS::Cluster")
        .provider(&[
            "ec2:DescribeInstances",
            "ecs:DeleteCluster",
            "ecs:DescribeClusters",
            "ecs:DescribeContainerInstances",
            "ecs:DescribeServices",
            "ecs:DescribeTasks",
            "ecs:ListContainerInstances",
            "ecs:ListServices",
            "ecs:ListTasks",
            "ecs:StopTask",
        ])
        .guard(Guard::Contents)
        .has_blockers()
        .has_holders()
        .note("tasks of the stack's task definitions are stopped first; other tasks and services block it")
        .duration(2, 30)
        .gone(&["ClusterNotFoundException"])
        .retry(&[("UpdateInProgressException", 10, 10 * MINUTE)])
        .in_use(&[
            ("ClusterContainsServicesException", 10, 15 * MINUTE),
            ("ClusterContainsTasksException", 10, 15 * MINUTE),
            ("ClusterContainsContainerInstancesException", 15, 30 * MINUTE),
            ("ClusterContainsCapacityProviderException", 10, 10 * MINUTE),
            ("ClientException~Capacity Providers are attached", 10, 10 * MINUTE),
        ]),
    Type::new("AWS::ECS::ClusterCapacityProviderAssociations").duration(10, 40),
    Type::new("AWS::ECS::Service")
        .provider(&["ecs:DeleteService", "ecs:DescribeServices", "ecs:UpdateService"])
        .compared()
        .duration(90, 6 * MINUTE)
        .gone(&["ServiceNotFoundException", "ClusterNotFoundException"])
        .retry(&[("InvalidParameterException~deployment", 10, 10 * MINUTE)])
        .note("scaled to zero and drained first"),
    Type::new("AWS::ECS::TaskDefinition")
        .provider(&["ecs:DeregisterTaskDefinition"])
        .has_blockers()
        .note("a log group that it creates in another region is listed as a leftover")
        .gone(&[
            "ClientException~does not exist",
            "ClientException~Unable to describe task definition",
            "ClientException~not found",
            "ClientException~inactive",
            "InvalidParameterException~not found",
        ])
        .retry(&[("ClientException~Too many concurrent", 2, MINUTE)]),
];
