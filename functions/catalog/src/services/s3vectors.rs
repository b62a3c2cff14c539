pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::S3Vectors::Index").holds_data().before(&[(
        "AWS::S3Vectors::VectorBucket",
        &[By::OptionalProperty("VectorBucketArn"), By::OptionalProperty("VectorBucketName")],
    )]),
    Type::new("AWS::S3Vectors::VectorBucket")
        .provider(&[
            "s3vectors:DeleteIndex",
            "s3vectors:DeleteVectorBucket",
            "s3vectors:GetVectorBucket",
            "s3vectors:ListIndexes",
        ])
        .compared()
        .duration(2, 10)
        .gone(&["NotFoundException", "ResourceNotFoundException", "NoSuchVectorBucket", "NoSuchBucket"])
        .retry(&[("ConflictException", 3, 2 * MINUTE)])
        .guard(Guard::Data)
        .contains(&["AWS::S3Vectors::Index"])
        .note("with `deleteData`, other indexes in it are deleted first"),
];
