const ACTIONS: &[&str] = &["apigateway:DELETE"];
const WITH_MAPPINGS: &[&str] = &["apigateway:DELETE", "apigateway:GET"];
const MAPPED: &[Retry] = &[("BadRequestException~mapping", 5, 5 * MINUTE)];
const GONE: &[Match] = &["NotFoundException"];
const BUSY: &[Retry] = &[("ConflictException", 2, 2 * MINUTE)];

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::ApiGatewayV2::Api")
        .provider(WITH_MAPPINGS)
        .has_blockers()
        .shares_reads()
        .duration(1, 3)
        .gone(GONE)
        .retry(BUSY)
        .in_use(MAPPED),
    Type::new("AWS::ApiGatewayV2::Authorizer").provider(ACTIONS).duration(1, 3).gone(GONE).retry(BUSY),
    Type::new("AWS::ApiGatewayV2::DomainName").duration(5, 30).rate_limit("DeleteDomainName", 1, 30),
    Type::new("AWS::ApiGatewayV2::Integration").provider(ACTIONS).duration(1, 3).gone(GONE).retry(BUSY),
    Type::new("AWS::ApiGatewayV2::Route").provider(ACTIONS).duration(1, 3).gone(GONE).retry(BUSY),
    Type::new("AWS::ApiGatewayV2::Stage")
        .physical_id(PhysicalId::UniqueWith(&["ApiId"]))
        .provider(WITH_MAPPINGS)
        .has_blockers()
        .shares_reads()
        .duration(1, 3)
        .gone(GONE)
        .retry(BUSY)
        .in_use(MAPPED),
    Type::new("AWS::ApiGatewayV2::VpcLink").duration(MINUTE, 4 * MINUTE).rate_limit("DeleteVpcLink", 1, 30),
];
