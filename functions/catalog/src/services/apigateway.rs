const ACTIONS: &[&str] = &["apigateway:DELETE"];
const WITH_MAPPINGS: &[&str] = &["apigateway:DELETE", "apigateway:GET"];
const MAPPED: &[Retry] = &[("BadRequestException~base path mapping", 5, 5 * MINUTE)];
const GONE: &[Match] = &["NotFoundException"];
const BUSY: &[Retry] = &[("ConflictException", 2, 2 * MINUTE)];

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::ApiGateway::Account")
        // A region has only one for each account. The stack owns the role that it sets there.
        .physical_id(PhysicalId::UniqueWith(&["CloudWatchRoleArn"]))
        .provider(&["apigateway:GET", "apigateway:PATCH"])
        .has_blockers()
        .duration(1, 20)
        .gone(GONE)
        .retry(&[("TooManyRequestsException", 20, 5 * MINUTE), ("BadRequestException", 5, MINUTE)])
        .rate_limit("UpdateAccount", 1, 20)
        .note("the account's log role is removed only if it is still the recorded one, and no other API needs it"),
    Type::new("AWS::ApiGateway::Authorizer").provider(ACTIONS).duration(1, 5).gone(GONE).retry(BUSY),
    Type::new("AWS::ApiGateway::Deployment")
        .provider(ACTIONS)
        .duration(1, 6)
        .gone(GONE)
        .retry(BUSY)
        // The wait is short, because the deployment then goes with its API, or stays without a failure.
        .in_use(&[("BadRequestException~stage", 5, 30)]),
    Type::new("AWS::ApiGateway::DomainName").duration(10, MINUTE).rate_limit("DeleteDomainName", 1, 30),
    Type::new("AWS::ApiGateway::Method").provider(ACTIONS).duration(1, 8).gone(GONE).retry(BUSY),
    Type::new("AWS::ApiGateway::Resource").provider(ACTIONS).duration(1, 10).gone(GONE).retry(BUSY).rate_limit(
        "DeleteResource",
        5,
        1,
    ),
    Type::new("AWS::ApiGateway::RestApi")
        .provider(WITH_MAPPINGS)
        .has_blockers()
        .shares_reads()
        .duration(5, 2 * MINUTE)
        .gone(GONE)
        .retry(&[
            // All stacks of the account share the quota.
            ("TooManyRequestsException", 30, 24 * HOUR),
            ("ConflictException", 2, 2 * MINUTE),
        ])
        .in_use(MAPPED)
        .ways_out(&[("TooManyRequestsException", crate::WayOut::Wait(HOUR))])
        .rate_limit("DeleteRestApi", 1, 30),
    Type::new("AWS::ApiGateway::Stage")
        .provider(WITH_MAPPINGS)
        .has_blockers()
        .shares_reads()
        .duration(1, 6)
        .gone(GONE)
        .retry(BUSY)
        .in_use(MAPPED),
];
