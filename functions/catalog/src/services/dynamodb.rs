const PROTECTED: &[Match] = &["ValidationException~protected against deletion", "ValidationException~deletion protection"];
/// AWS refuses the delete for some minutes after that of a replica.
const WAS_SOURCE: Match = "ValidationException~acted as a source region";
const NOT_REPLICATED: Match = "ValidationException~until all writes are replicated";

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::DynamoDB::GlobalTable")
        .same_as("AWS::DynamoDB::Table")
        .provider(&[
            "dynamodb:DeleteGlobalTableWitness",
            "dynamodb:DeleteTable",
            "dynamodb:DeleteTableReplica",
            "dynamodb:DescribeTable",
            "dynamodb:UpdateTable",
        ])
        .compared()
        .duration(3 * MINUTE, 10 * MINUTE)
        .guard(Guard::DeletionProtection)
        .gone(&["ResourceNotFoundException"])
        .retry(&[
            ("ResourceInUseException~cannot delete table while indexes are being", 8, 620),
            ("ResourceInUseException", 5, 15 * MINUTE),
            ("LimitExceededException", 5, 5 * MINUTE),
            (WAS_SOURCE, 10, 10 * MINUTE),
            (NOT_REPLICATED, 10, 10 * MINUTE),
        ])
        .protected(PROTECTED)
        .note("its replicas are deleted first"),
    Type::new("AWS::DynamoDB::Table")
        .provider(&["dynamodb:DeleteTable", "dynamodb:DescribeTable", "dynamodb:UpdateTable"])
        .compared()
        .duration(10, 35)
        .guard(Guard::DeletionProtection)
        .gone(&["ResourceNotFoundException"])
        .retry(&[
            ("ResourceInUseException~cannot delete table while indexes are being", 8, 1100),
            ("LimitExceededException", 5, 5 * MINUTE),
            (WAS_SOURCE, 10, 10 * MINUTE),
            (NOT_REPLICATED, 10, 10 * MINUTE),
        ])
        .protected(PROTECTED),
];
