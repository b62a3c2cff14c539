pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::SSM::Document").duration(5, 12),
    Type::new("AWS::SSM::Parameter").provider(&["ssm:DeleteParameter"]).duration(1, 5).gone(&["ParameterNotFound"]),
];
