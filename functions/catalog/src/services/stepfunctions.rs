pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::StepFunctions::Activity")
        .provider(&["states:DeleteActivity", "states:DescribeActivity"])
        .compared()
        .gone(&["ActivityDoesNotExist"]),
    Type::new("AWS::StepFunctions::StateMachine")
        .provider(&["states:DeleteStateMachine", "states:DescribeStateMachine", "states:ListExecutions", "states:StopExecution"])
        .has_blockers()
        .compared()
        .duration(1, 30)
        .gone(&["StateMachineDoesNotExist"]),
];
