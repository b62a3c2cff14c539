const BUSY: &[Retry] = &[("PreconditionFailed", 1, MINUTE), ("InvalidIfMatchVersion", 1, MINUTE)];

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::CloudFront::CloudFrontOriginAccessIdentity")
        .provider(&[
            "cloudfront:DeleteCloudFrontOriginAccessIdentity",
            "cloudfront:GetCloudFrontOriginAccessIdentity",
            "cloudfront:ListDistributions",
        ])
        .has_holders()
        .shares_reads()
        .duration(2, 5)
        .gone(&["NoSuchCloudFrontOriginAccessIdentity"])
        .retry(BUSY)
        .in_use(&[("CloudFrontOriginAccessIdentityInUse", 15, 15 * MINUTE)]),
    Type::new("AWS::CloudFront::Distribution")
        .provider(&[
            "cloudfront:DeleteDistribution",
            "cloudfront:GetDistribution",
            "cloudfront:GetDistributionConfig",
            "cloudfront:UpdateDistribution",
        ])
        .duration(270, 7 * MINUTE)
        .gone(&["NoSuchDistribution"])
        .retry(&[
            ("DistributionNotDisabled", 15, 30 * MINUTE),
            ("PreconditionFailed", 1, MINUTE),
            ("InvalidIfMatchVersion", 1, MINUTE),
            ("ResourceInUse", 30, 30 * MINUTE),
        ])
        .fatal(&["IllegalUpdate"])
        .before(&[
            ("AWS::CloudFront::ResponseHeadersPolicy", &[By::AnyProperty]),
            ("AWS::CloudFront::CachePolicy", &[By::AnyProperty]),
            ("AWS::CloudFront::OriginAccessControl", &[By::AnyProperty]),
        ])
        .note("disabled first, which takes minutes"),
    Type::new("AWS::CloudFront::Function").duration(5, 20),
    Type::new("AWS::CloudFront::KeyValueStore").holds_data(),
    Type::new("AWS::CloudFront::OriginAccessControl")
        .provider(&["cloudfront:DeleteOriginAccessControl", "cloudfront:GetOriginAccessControl", "cloudfront:ListDistributions"])
        .has_holders()
        .shares_reads()
        .duration(2, 5)
        .gone(&["NoSuchOriginAccessControl"])
        .retry(BUSY)
        .in_use(&[("OriginAccessControlInUse", 15, 15 * MINUTE)]),
];
