pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::Route53::HostedZone")
        .provider(&[
            "route53:ChangeResourceRecordSets",
            "route53:DeleteHostedZone",
            "route53:DeleteQueryLoggingConfig",
            "route53:GetDNSSEC",
            "route53:GetHostedZone",
            "route53:ListQueryLoggingConfigs",
            "route53:ListResourceRecordSets",
            "route53:UpdateHostedZoneFeatures",
        ])
        .duration(2, 5)
        .always()
        .guard(Guard::Data)
        .contains(&["AWS::Route53::RecordSet", "AWS::Route53::RecordSetGroup", "AWS::Route53::TrafficPolicyInstance"])
        .gone(&["NoSuchHostedZone"])
        .retry(&[
            ("InvalidChangeBatch~it was not found", 1, MINUTE),
            ("InvalidChangeBatch~do not match the current values", 1, MINUTE),
            ("HostedZoneNotEmpty", 5, 2 * MINUTE),
        ]),
    Type::new("AWS::Route53::RecordSet")
        // `cdkd import` may record only the name, as CloudFormation does.
        .physical_id(PhysicalId::UniqueWith(&["HostedZoneId", "SetIdentifier", "Type"]))
        .provider(&["route53:ChangeResourceRecordSets", "route53:ListHostedZonesByName", "route53:ListResourceRecordSets"])
        .compared()
        .duration(2, 8)
        .gone(&["NoSuchHostedZone", "InvalidChangeBatch~it was not found"])
        .retry(&[("InvalidChangeBatch~do not match the current values", 1, MINUTE)])
        // An account may send ten requests a second, and a delete takes two.
        .rate_limit("ChangeResourceRecordSets", 5, 1),
    Type::new("AWS::Route53::RecordSetGroup")
        .provider(&["route53:ChangeResourceRecordSets", "route53:ListHostedZonesByName", "route53:ListResourceRecordSets"])
        .compared()
        .always()
        .duration(3, 10)
        .gone(&["NoSuchHostedZone"])
        // One missing record fails the whole batch. The next call reads them again.
        .retry(&[
            ("InvalidChangeBatch~it was not found", 1, MINUTE),
            ("InvalidChangeBatch~do not match the current values", 1, MINUTE),
        ])
        .rate_limit("ChangeResourceRecordSets", 5, 1)
        .note("if its zone stays and someone has changed one of its records, all of them stay"),
];
