const GONE: &[Match] = &["InvalidRequestException"];

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::EMR::Cluster")
        .provider(&[
            "elasticmapreduce:DescribeCluster",
            "elasticmapreduce:SetTerminationProtection",
            "elasticmapreduce:TerminateJobFlows",
        ])
        .has_blockers()
        .duration(7 * MINUTE, 12 * MINUTE)
        .timeout(HOUR)
        .guard(Guard::DeletionProtection)
        .gone(GONE)
        .retry(&[("ThrottlingException", 5, 2 * MINUTE)])
        .protected(&["ValidationException~protect"])
        .note("the security groups that EMR made stay, and are listed as leftovers"),
    Type::new("AWS::EMR::InstanceFleetConfig")
        .provider(&["elasticmapreduce:ModifyInstanceFleet"])
        .timeout(HOUR)
        .gone(GONE)
        .note("scaled to zero; AWS deletes it with its cluster"),
    Type::new("AWS::EMR::InstanceGroupConfig")
        .provider(&["elasticmapreduce:ModifyInstanceGroups"])
        .timeout(HOUR)
        .gone(GONE)
        .note("scaled to zero; AWS deletes it with its cluster"),
];
