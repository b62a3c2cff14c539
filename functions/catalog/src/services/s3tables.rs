const GONE: &[Match] = &["NotFoundException"];
const BUSY: Retry = ("ConflictException", 3, 2 * MINUTE);
const NOT_EMPTY: Retry = ("BadRequestException~is not empty", 3, 2 * MINUTE);

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::S3Tables::Namespace")
        .provider(&["s3tables:DeleteNamespace", "s3tables:DeleteTable", "s3tables:ListTables"])
        .has_blockers()
        .duration(1, 3)
        .gone(GONE)
        .retry(&[BUSY])
        .in_use(&[NOT_EMPTY])
        .contains(&["AWS::S3Tables::Table"])
        .before(&[("AWS::S3Tables::TableBucket", &[By::Property("TableBucketARN")])]),
    Type::new("AWS::S3Tables::Table")
        .holds_data()
        .provider(&["s3tables:DeleteTable", "s3tables:GetTable"])
        .compared()
        .duration(2, 6)
        .gone(GONE)
        .retry(&[("ConflictException", 3, MINUTE)])
        .before(&[("AWS::S3Tables::TableBucket", &[By::Property("TableBucketARN")])]),
    Type::new("AWS::S3Tables::TableBucket")
        .provider(&[
            "s3tables:DeleteNamespace",
            "s3tables:DeleteTable",
            "s3tables:DeleteTableBucket",
            "s3tables:GetTableBucket",
            "s3tables:ListNamespaces",
            "s3tables:ListTables",
        ])
        .compared()
        .duration(3, 20)
        .gone(GONE)
        .retry(&[BUSY, NOT_EMPTY])
        .guard(Guard::Data)
        .contains(&["AWS::S3Tables::Namespace", "AWS::S3Tables::Table"])
        .note("with `deleteData`, other tables in it are deleted first"),
];
