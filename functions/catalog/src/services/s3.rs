const FATAL: &[Match] =
    &["PermanentRedirect", "AuthorizationHeaderMalformed", "IllegalLocationConstraintException", "MovedPermanently"];

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::S3::Bucket")
        .provider(&[
            "s3:DeleteBucket",
            "s3:DeleteObject",
            "s3:DeleteObjectVersion",
            "s3:GetBucketTagging",
            "s3:GetObjectLegalHold",
            "s3:GetObjectRetention",
            "s3:ListAllMyBuckets",
            "s3:ListBucketVersions",
        ])
        .duration(1, 20)
        .guard(Guard::Data)
        .has_blockers()
        .gone(&["NoSuchBucket"])
        .retry(&[("OperationAborted", 5, 2 * MINUTE)])
        .fatal(FATAL),
    Type::new("AWS::S3::BucketPolicy")
        .physical_id(PhysicalId::PolicyHolder)
        .provider(&["cloudfront:GetCloudFrontOriginAccessIdentity", "s3:DeleteBucketPolicy", "s3:GetBucketPolicy"])
        .compared()
        .always()
        .gone(&["NoSuchBucket", "NoSuchBucketPolicy"])
        .retry(&[("OperationAborted", 5, MINUTE)])
        .fatal(FATAL),
];
