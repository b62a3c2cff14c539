pub(super) const TYPES: &[Type] = &[Type::new("AWS::CertificateManager::Certificate")
    .provider(&[
        "acm:DeleteCertificate",
        "acm:DescribeCertificate",
        "cloudfront:GetDistribution",
        "elasticloadbalancing:DescribeListenerCertificates",
        "elasticloadbalancing:DescribeListeners",
    ])
    .has_blockers()
    .has_holders()
    .duration(1, 2 * MINUTE)
    .gone(&["ResourceNotFoundException"])
    .retry(&[("ConflictException", 5, 2 * MINUTE)])
    .in_use(&[("ResourceInUseException", 15, 30 * MINUTE)])
    .note("its validation records stay, and are listed as leftovers")];
