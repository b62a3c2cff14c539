pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::SecretsManager::Secret")
        .provider(&[
            "secretsmanager:DeleteSecret",
            "secretsmanager:DescribeSecret",
            "secretsmanager:RemoveRegionsFromReplication",
        ])
        .duration(1, 3)
        .holds_data()
        .needed_while_used()
        .gone(&["ResourceNotFoundException"])
        .retry(&[
            ("InvalidParameterException~replica regions", 10, 5 * MINUTE),
            ("InvalidRequestException~for deletion", 5, MINUTE),
        ])
        .fatal(&["InvalidRequestException~owned by"])
        .ways_out(&[("InvalidRequestException~owned by", crate::WayOut::Retain)])
        .note("deleted without a recovery window"),
    Type::new("AWS::SecretsManager::SecretTargetAttachment")
        .method(Method::RecordOnly)
        .needed_while_used()
        .note("the secret still has the address of its database: Ebb reads and writes no secrets"),
];
