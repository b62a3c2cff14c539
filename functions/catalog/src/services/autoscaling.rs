pub(super) const TYPES: &[Type] = &[Type::new("AWS::AutoScaling::AutoScalingGroup")
    .provider(&[
        "autoscaling:DeleteAutoScalingGroup",
        "autoscaling:DescribeAutoScalingGroups",
        "autoscaling:UpdateAutoScalingGroup",
        "ec2:DescribeInstanceAttribute",
        "ec2:DescribeInstances",
        "ec2:ModifyInstanceAttribute",
    ])
    .compared()
    .has_blockers()
    .duration(2 * MINUTE, 5 * MINUTE)
    .guard(Guard::DeletionProtection)
    .gone(&["ValidationError~not found", "ValidationError~does not exist"])
    .retry(&[
        ("ScalingActivityInProgress", 10, 15 * MINUTE),
        ("ResourceInUse", 10, 15 * MINUTE),
        ("ResourceContention", 3, 2 * MINUTE),
    ])
    .protected(&["ValidationError~deletion protection"])
    .note("its instances are terminated; volumes without `DeleteOnTermination` are listed as leftovers")];
