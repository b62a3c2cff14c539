const IN_USE: &[Retry] = &[("DependencyViolation", 10, 10 * MINUTE)];
const GONE: &[Match] = &[
    "InvalidGroup.NotFound",
    "InvalidPermission.NotFound",
    "InvalidSecurityGroupID.NotFound",
    "InvalidSecurityGroupRuleId.NotFound",
];

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::EC2::EIP")
        .provider(&[
            "ec2:DescribeAddresses",
            "ec2:DescribeInstances",
            "ec2:DescribeNatGateways",
            "ec2:DescribeNetworkInterfaces",
            "ec2:DisassociateAddress",
            "ec2:ReleaseAddress",
            "elasticloadbalancing:DescribeLoadBalancerAttributes",
        ])
        .has_holders()
        .shares_reads()
        .duration(2, 20)
        .gone(&["InvalidAllocationID.NotFound", "InvalidAddressID.NotFound", "InvalidAddress.NotFound"])
        // For a moment, the address still names the interface of a NAT gateway that is deleted.
        .retry(&[("InvalidNetworkInterfaceID.NotFound", 5, 5 * MINUTE)])
        .in_use(&[
            ("DependencyViolation", 10, 10 * MINUTE),
            ("InvalidIPAddress.InUse", 10, 10 * MINUTE),
            ("AuthFailure", 10, 10 * MINUTE),
        ])
        .note("disassociated first"),
    Type::new("AWS::EC2::EgressOnlyInternetGateway").before(&[("AWS::EC2::VPC", &[By::Property("VpcId")])]),
    Type::new("AWS::EC2::FlowLog")
        .provider(&["ec2:DeleteFlowLogs", "logs:DeleteLogDelivery"])
        .duration(3, 8)
        .gone(&["InvalidFlowLogId.NotFound"]),
    // IPAM frees the addresses of a deleted VPC late: cdkd has measured 18 to more than 25 minutes.
    Type::new("AWS::EC2::IPAMPoolCidr")
        .timeout(HOUR)
        .in_use(&[("~has one or more allocations", 30, 50 * MINUTE)])
        .ways_out(&[("~has one or more allocations", crate::WayOut::Wait(50 * MINUTE))])
        .note("Ebb waits up to 50 minutes until IPAM has freed the addresses of deleted VPCs"),
    Type::new("AWS::EC2::Instance")
        .provider(&[
            "ec2:DescribeInstanceAttribute",
            "ec2:DescribeInstances",
            "ec2:ModifyInstanceAttribute",
            "ec2:TerminateInstances",
        ])
        .has_blockers()
        .duration(45, 90)
        .guard(Guard::DeletionProtection)
        .gone(&["InvalidInstanceID.NotFound"])
        .retry(&[("IncorrectInstanceState", 5, 2 * MINUTE)])
        .note("stop protection counts as deletion protection; volumes without `DeleteOnTermination` are listed as leftovers"),
    Type::new("AWS::EC2::InternetGateway")
        .provider(&["ec2:DeleteInternetGateway", "ec2:DescribeInternetGateways"])
        .has_holders()
        .shares_reads()
        .duration(2, 20)
        .gone(&["InvalidInternetGatewayID.NotFound"])
        .in_use(IN_USE)
        .before(&[("AWS::EC2::VPC", &[By::SameVpc])]),
    Type::new("AWS::EC2::NatGateway")
        .provider(&["ec2:DeleteNatGateway", "ec2:DescribeNatGateways"])
        .duration(90, 150)
        .gone(&["NatGatewayNotFound", "InvalidNatGatewayID.NotFound"])
        .retry(&[("DependencyViolation", 10, 5 * MINUTE)])
        .before(&[("AWS::EC2::InternetGateway", &[By::SameVpc]), ("AWS::EC2::VPCGatewayAttachment", &[By::SameVpc])]),
    Type::new("AWS::EC2::NetworkAcl")
        .provider(&["ec2:DeleteNetworkAcl", "ec2:DescribeNetworkAcls"])
        .has_holders()
        .shares_reads()
        .duration(1, 3)
        .gone(&["InvalidNetworkAclID.NotFound"])
        .in_use(&[("DependencyViolation", 5, 5 * MINUTE)])
        .fatal(&["InvalidParameterValue"]),
    Type::new("AWS::EC2::NetworkAclEntry")
        .provider(&["ec2:DeleteNetworkAclEntry"])
        .gone(&["InvalidNetworkAclEntry.NotFound", "InvalidNetworkAclID.NotFound"]),
    Type::new("AWS::EC2::Route")
        .provider(&["ec2:DeleteRoute", "ec2:DescribeRouteTables"])
        .compared()
        .gone(&["InvalidRoute.NotFound", "InvalidRouteTableID.NotFound", "InvalidRouteTableId.NotFound"])
        .before(&[("AWS::EC2::RouteTable", &[By::Property("RouteTableId")])]),
    Type::new("AWS::EC2::RouteTable")
        .provider(&["ec2:DeleteRouteTable", "ec2:DescribeRouteTables"])
        .has_holders()
        .shares_reads()
        .duration(1, 3)
        .gone(&["InvalidRouteTableID.NotFound", "InvalidRouteTableId.NotFound"])
        .in_use(&[("DependencyViolation", 5, 2 * MINUTE), ("~has dependencies", 5, 2 * MINUTE)])
        .before(&[("AWS::EC2::VPC", &[By::Property("VpcId")])]),
    Type::new("AWS::EC2::SecurityGroup")
        .provider(&[
            "ec2:DeleteNetworkInterface",
            "ec2:DeleteSecurityGroup",
            "ec2:DescribeInstances",
            "ec2:DescribeNatGateways",
            "ec2:DescribeNetworkInterfaces",
            "ec2:DescribeSecurityGroupRules",
            "ec2:DescribeSecurityGroups",
            "ec2:DescribeVpcEndpoints",
            "ec2:RevokeSecurityGroupEgress",
            "ec2:RevokeSecurityGroupIngress",
            "elasticloadbalancing:DescribeLoadBalancerAttributes",
            "lambda:GetFunction",
        ])
        .has_blockers()
        .has_holders()
        .shares_reads()
        .duration(2, 90)
        .gone(&["InvalidGroup.NotFound", "InvalidSecurityGroupID.NotFound"])
        .in_use(&[
            ("DependencyViolation", 5, 30 * MINUTE),
            ("InvalidGroup.InUse", 5, 10 * MINUTE),
            ("~has a dependent object", 5, 30 * MINUTE),
        ])
        .fatal(&["CannotDelete"])
        .before(&[("AWS::EC2::VPC", &[By::Property("VpcId")])])
        .note("network interfaces that Lambda left in it are deleted first"),
    Type::new("AWS::EC2::SecurityGroupEgress")
        .physical_id(PhysicalId::UniqueWith(&["CidrIp", "CidrIpv6", "DestinationPrefixListId", "DestinationSecurityGroupId"]))
        .provider(&["ec2:RevokeSecurityGroupEgress"])
        .duration(3, 6)
        .gone(GONE)
        .before(&[("AWS::EC2::SecurityGroup", &[By::Property("GroupId"), By::OptionalProperty("DestinationSecurityGroupId")])]),
    Type::new("AWS::EC2::SecurityGroupIngress")
        .physical_id(PhysicalId::UniqueWith(&["CidrIp", "CidrIpv6", "SourcePrefixListId", "SourceSecurityGroupId"]))
        .provider(&["ec2:RevokeSecurityGroupIngress"])
        .gone(GONE)
        .before(&[("AWS::EC2::SecurityGroup", &[By::Property("GroupId"), By::OptionalProperty("SourceSecurityGroupId")])]),
    Type::new("AWS::EC2::Snapshot").holds_data(),
    Type::new("AWS::EC2::Subnet")
        .provider(&[
            "ec2:DeleteNetworkInterface",
            "ec2:DeleteSubnet",
            "ec2:DeleteVpcEndpoints",
            "ec2:DescribeInstances",
            "ec2:DescribeNatGateways",
            "ec2:DescribeNetworkInterfaces",
            "ec2:DescribeVpcEndpoints",
            "elasticloadbalancing:DescribeLoadBalancerAttributes",
            "lambda:GetFunction",
        ])
        .has_blockers()
        .duration(2, 2 * MINUTE)
        .gone(&["InvalidSubnetID.NotFound", "InvalidSubnetId.NotFound"])
        .in_use(&[("DependencyViolation", 5, 30 * MINUTE), ("~has dependencies", 5, 30 * MINUTE)])
        .before(&[("AWS::EC2::VPC", &[By::Property("VpcId")])])
        .within("AWS::EC2::VPC", "VpcId")
        .note("network interfaces that Lambda left in it are deleted first, and GuardDuty's endpoint if the run deletes the VPC"),
    Type::new("AWS::EC2::SubnetNetworkAclAssociation")
        .provider(&["ec2:DescribeNetworkAcls", "ec2:ReplaceNetworkAclAssociation"])
        .duration(1, 3)
        .gone(&["InvalidAssociationID.NotFound", "InvalidSubnetID.NotFound"])
        .note("the subnet returns to the default network ACL"),
    Type::new("AWS::EC2::SubnetRouteTableAssociation")
        .provider(&["ec2:DisassociateRouteTable"])
        .gone(&["InvalidAssociationID.NotFound"])
        .before(&[("AWS::EC2::Subnet", &[By::Property("SubnetId")]), ("AWS::EC2::RouteTable", &[By::Property("RouteTableId")])]),
    Type::new("AWS::EC2::TransitGateway").duration(90, 4 * MINUTE),
    Type::new("AWS::EC2::TransitGatewayAttachment").duration(MINUTE, 3 * MINUTE),
    Type::new("AWS::EC2::VPC")
        .provider(&[
            "ec2:DeleteSecurityGroup",
            "ec2:DeleteVpc",
            "ec2:DeleteVpcEndpoints",
            "ec2:DescribeInstances",
            "ec2:DescribeNatGateways",
            "ec2:DescribeNetworkInterfaces",
            "ec2:DescribeSecurityGroups",
            "ec2:DescribeVpcEndpoints",
            "elasticloadbalancing:DescribeLoadBalancerAttributes",
            "lambda:GetFunction",
        ])
        .has_blockers()
        .duration(2, MINUTE)
        .gone(&["InvalidVpcID.NotFound"])
        .in_use(&[("DependencyViolation", 5, 225), ("~has dependencies", 5, 225)])
        .note("GuardDuty's endpoint and security group are deleted first"),
    Type::new("AWS::EC2::VPCEndpoint")
        .provider(&["ec2:DeleteVpcEndpoints", "ec2:DescribeVpcEndpoints"])
        .duration(MINUTE, 4 * MINUTE)
        .variant("VpcEndpointType", Some("Gateway"), 5, 10, 30 * MINUTE)
        .gone(&[
            "InvalidVpcEndpoint.NotFound",
            "InvalidVpcEndpointId.NotFound",
            "InvalidVpcEndpointID.NotFound",
            "VpcEndpointId.NotFound",
        ]),
    Type::new("AWS::EC2::VPCEndpointService")
        .calls(&["ec2:DescribeVpcEndpointConnections", "ec2:RejectVpcEndpointConnections"])
        .has_blockers()
        .gone(&["InvalidVpcEndpointServiceId.NotFound"]),
    Type::new("AWS::EC2::VPCGatewayAttachment")
        .provider(&[
            "ec2:DescribeInstances",
            "ec2:DescribeNatGateways",
            "ec2:DescribeNetworkInterfaces",
            "ec2:DescribeVpnGateways",
            "ec2:DetachInternetGateway",
            "ec2:DetachVpnGateway",
            "elasticloadbalancing:DescribeLoadBalancerAttributes",
        ])
        .has_holders()
        .shares_reads()
        .duration(3, MINUTE)
        .gone(&[
            "Gateway.NotAttached",
            "InvalidInternetGatewayID.NotFound",
            "InvalidVpcID.NotFound",
            "InvalidVpnGatewayAttachment.NotFound",
            "InvalidVpnGatewayID.NotFound",
        ])
        .in_use(IN_USE)
        .before(&[
            ("AWS::EC2::InternetGateway", &[By::OptionalProperty("InternetGatewayId")]),
            ("AWS::EC2::VPC", &[By::Property("VpcId")]),
        ]),
    Type::new("AWS::EC2::VPCPeeringConnection").duration(5, 15),
    Type::new("AWS::EC2::VPNConnection").duration(2 * MINUTE, 5 * MINUTE),
    Type::new("AWS::EC2::VPNGateway").duration(10, 40),
    Type::new("AWS::EC2::VPNGatewayRoutePropagation")
        .physical_id(PhysicalId::Members { of: "VpnGatewayId", list: "RouteTableIds" })
        .calls(&["ec2:DescribeRouteTables", "ec2:DisableVgwRoutePropagation"])
        .gone(&["InvalidRouteTableID.NotFound"])
        .note("the propagation is switched off in each recorded route table"),
    Type::new("AWS::EC2::Volume")
        .provider(&[
            "ec2:CreateSnapshot",
            "ec2:CreateTags",
            "ec2:DeleteVolume",
            "ec2:DescribeInstances",
            "ec2:DescribeSnapshots",
            "ec2:DescribeVolumes",
        ])
        .always()
        .has_holders()
        .shares_reads()
        .duration(5, 20)
        .timeout(75 * MINUTE)
        .snapshot(Snapshot::BeforeDelete)
        .gone(&["InvalidVolume.NotFound"])
        .retry(&[
            ("IncorrectState", 5, 15 * MINUTE),
            ("SnapshotCreationPerVolumeRateExceeded", 15, 10 * MINUTE),
            ("ConcurrentSnapshotLimitExceeded", 30, 30 * MINUTE),
        ])
        .in_use(&[("VolumeInUse", 10, 10 * MINUTE)]),
    Type::new("AWS::EC2::VolumeAttachment").duration(10, 40),
];
