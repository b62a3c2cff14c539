pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::Cognito::UserPool")
        .provider(&[
            "cognito-idp:DeleteUserPool",
            "cognito-idp:DeleteUserPoolDomain",
            "cognito-idp:DescribeUserPool",
            "cognito-idp:DescribeUserPoolDomain",
            "cognito-idp:UpdateUserPool",
        ])
        .duration(1, 5)
        .has_blockers()
        .guard(Guard::DeletionProtection)
        .gone(&["ResourceNotFoundException"])
        .retry(&[("UserImportInProgressException", 30, 10 * MINUTE), ("ConcurrentModificationException", 2, MINUTE)])
        .in_use(&[("InvalidParameterException~domain", 5, 2 * MINUTE)])
        .ways_out(&[("InvalidParameterException~domain", crate::WayOut::DeleteData)])
        .fatal(&["InvalidSmsRoleAccessPolicyException", "InvalidSmsRoleTrustRelationshipException"])
        .protected(&["InvalidParameterException~deletion protection"])
        .note("with `deleteData`, a domain that no state records is deleted first"),
    Type::new("AWS::Cognito::UserPoolDomain").duration(5, 5 * MINUTE),
];
