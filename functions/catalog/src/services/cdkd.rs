pub(super) const TYPES: &[Type] = &[
    Type::new(PENDING_CREATE)
        .provider(&["cloudformation:GetResourceRequestStatus"])
        .always()
        .physical_id(PhysicalId::Nothing)
        .note(
            "a create that a [failed deployment](../rules/earlier-deployments.md) stopped waiting for: Ebb waits, and names what it made",
        ),
    // The templates allow CancelUpdateStack and DeleteStack only for stacks with cdkd's tag.
    Type::new(SIGNAL_RECEIVER)
        .provider(&["cloudformation:DescribeStacks"])
        .always()
        .duration(5, 15)
        .gone(&["ValidationError~does not exist"])
        .note("cdkd's CloudFormation stack for `cfn-signal`; deleted last, and only if it has cdkd's tag and description"),
];
