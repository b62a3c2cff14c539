pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::ElasticLoadBalancingV2::Listener")
        .provider(&["elasticloadbalancing:DeleteListener"])
        .duration(1, 3)
        .gone(&["ListenerNotFound", "ListenerNotFoundException", "LoadBalancerNotFound"])
        .retry(&[("ResourceInUse", 5, 2 * MINUTE)]),
    Type::new("AWS::ElasticLoadBalancingV2::ListenerCertificate")
        .physical_id(PhysicalId::Members { of: "ListenerArn", list: "Certificates" })
        .provider(&["elasticloadbalancing:RemoveListenerCertificates"])
        .always()
        .gone(&["ListenerNotFound", "ListenerNotFoundException"])
        .note("its certificates are removed from the listener"),
    Type::new("AWS::ElasticLoadBalancingV2::LoadBalancer")
        .provider(&[
            "elasticloadbalancing:DeleteLoadBalancer",
            "elasticloadbalancing:DescribeLoadBalancerAttributes",
            "elasticloadbalancing:ModifyLoadBalancerAttributes",
        ])
        .duration(3, 10)
        .guard(Guard::DeletionProtection)
        .gone(&["LoadBalancerNotFound", "LoadBalancerNotFoundException"])
        .retry(&[("ResourceInUse", 15, 15 * MINUTE)])
        .ways_out(&[("ResourceInUse", crate::WayOut::EndUse)])
        .protected(&["OperationNotPermitted"]),
    Type::new("AWS::ElasticLoadBalancingV2::TargetGroup")
        .provider(&[
            "elasticloadbalancing:DeleteTargetGroup",
            "elasticloadbalancing:DescribeLoadBalancerAttributes",
            "elasticloadbalancing:DescribeTargetGroups",
        ])
        .has_holders()
        .shares_reads()
        .duration(1, 15)
        .gone(&["TargetGroupNotFound", "TargetGroupNotFoundException"])
        .in_use(&[("ResourceInUse", 5, 5 * MINUTE)]),
];
