const GONE: &[Match] = &["ResourceNotFoundException"];
const BUSY: &[Retry] = &[("ResourceConflictException", 2, MINUTE), ("PreconditionFailedException", 1, 30)];
const IN_USE: &[Retry] = &[("InvalidParameterValueException~replicated function", 30 * MINUTE, 12 * HOUR)];
/// AWS deletes the replicas of Lambda@Edge by itself.
const REPLICAS: &[(Match, crate::WayOut)] = &[("~replicated function", crate::WayOut::Wait(HOUR))];

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::Lambda::Alias").provider(&["lambda:DeleteAlias"]).duration(3, 6).gone(GONE).retry(BUSY),
    Type::new("AWS::Lambda::EventInvokeConfig")
        .provider(&["lambda:DeleteFunctionEventInvokeConfig"])
        .always()
        .gone(GONE)
        .retry(BUSY),
    Type::new("AWS::Lambda::EventSourceMapping")
        .provider(&["lambda:DeleteEventSourceMapping", "lambda:GetEventSourceMapping"])
        .duration(5, 45)
        .gone(GONE)
        .retry(&[("ResourceInUseException", 5, 2 * MINUTE), ("ResourceConflictException", 5, 2 * MINUTE)]),
    Type::new("AWS::Lambda::Function")
        .provider(&[
            "ec2:DescribeNetworkInterfaces",
            "lambda:DeleteFunction",
            "lambda:GetFunction",
            "lambda:ListEventSourceMappings",
            "lambda:ListFunctions",
            "lambda:UpdateFunctionConfiguration",
        ])
        .has_blockers()
        .duration(1, 3)
        .timeout(12 * HOUR)
        .variant("VpcConfig", None, 4 * MINUTE, 25 * MINUTE, 30 * MINUTE)
        .gone(GONE)
        .retry(&[("ResourceConflictException", 5, 5 * MINUTE)])
        .in_use(IN_USE)
        .ways_out(REPLICAS)
        .before(&[
            ("AWS::EC2::Subnet", &[By::OptionalProperty("VpcConfig.SubnetIds")]),
            ("AWS::EC2::SecurityGroup", &[By::OptionalProperty("VpcConfig.SecurityGroupIds")]),
        ])
        .note("with `ExtendedRights`, it is taken out of its VPC first; its role is deleted after Lambda's network interfaces"),
    Type::new("AWS::Lambda::LayerVersion").provider(&["lambda:DeleteLayerVersion"]).always().gone(GONE).retry(BUSY),
    Type::new("AWS::Lambda::MicrovmImage").duration(MINUTE, 5 * MINUTE),
    Type::new("AWS::Lambda::Permission").provider(&["lambda:RemovePermission"]).gone(GONE).retry(BUSY),
    Type::new("AWS::Lambda::Url")
        .physical_id(PhysicalId::OfParent)
        .provider(&["lambda:DeleteFunctionUrlConfig"])
        .gone(GONE)
        .retry(BUSY),
    Type::new("AWS::Lambda::Version")
        .provider(&["lambda:DeleteFunction"])
        .duration(3, 6)
        .timeout(12 * HOUR)
        .gone(GONE)
        .retry(&[("ResourceConflictException", 5, 5 * MINUTE)])
        .in_use(IN_USE)
        .ways_out(REPLICAS),
];
