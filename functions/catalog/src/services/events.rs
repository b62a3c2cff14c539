pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::Events::Archive").holds_data(),
    Type::new("AWS::Events::Connection").duration(5, 30),
    Type::new("AWS::Events::EventBus")
        .provider(&[
            "events:DeleteEventBus",
            "events:DeleteRule",
            "events:DescribeEventBus",
            "events:ListRules",
            "events:ListTargetsByRule",
            "events:RemoveTargets",
        ])
        .compared()
        .duration(2, 6)
        .gone(&["ResourceNotFoundException"])
        .retry(&[
            ("ConcurrentModificationException", 2, MINUTE),
            ("ValidationException~rules", 3, MINUTE),
            ("ValidationException~targets", 2, 30),
        ])
        .fatal(&["ManagedRuleException"])
        .guard(Guard::Data)
        .contains(&["AWS::Events::Rule"])
        .members(&["AWS::Events::Archive"])
        .note("rules on it that the stack does not record are deleted only with `deleteData`"),
    Type::new("AWS::Events::Rule")
        .physical_id(PhysicalId::UniqueWith(&["EventBusName"]))
        .provider(&["events:DeleteRule", "events:ListTargetsByRule", "events:RemoveTargets"])
        .duration(2, 4)
        .gone(&["ResourceNotFoundException"])
        .retry(&[("ConcurrentModificationException", 2, MINUTE), ("ValidationException~targets", 2, 30)])
        .fatal(&["ManagedRuleException"])
        .before(&[("AWS::Events::EventBus", &[By::OptionalProperty("EventBusName")])]),
];
