pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::Athena::NamedQuery")
        .duration(3, 6)
        .before(&[("AWS::Athena::WorkGroup", &[By::OptionalProperty("WorkGroup")])]),
    Type::new("AWS::Athena::PreparedStatement").before(&[("AWS::Athena::WorkGroup", &[By::Property("WorkGroup")])]),
    Type::new("AWS::Athena::WorkGroup")
        .calls(&[
            "athena:DeleteWorkGroup",
            "athena:ListNamedQueries",
            "athena:ListNotebookMetadata",
            "athena:ListPreparedStatements",
            "athena:ListQueryExecutions",
        ])
        .guard(Guard::Data)
        .contains(&["AWS::Athena::NamedQuery", "AWS::Athena::PreparedStatement"])
        .gone(&["InvalidRequestException~not found", "ResourceNotFoundException"])
        .note("with its queries, notebooks and history if it has `RecursiveDeleteOption`, or with `deleteData`"),
];
