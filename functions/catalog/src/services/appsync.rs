const GONE: &[Match] = &["NotFoundException"];
const BUSY: &[Retry] = &[("ConcurrentModificationException", 2, 2 * MINUTE)];
const USED_BY_FUNCTION: Match = "BadRequestException~in use";
const USED_BY_RESOLVER: Match = "BadRequestException~associated with data source";

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::AppSync::ApiKey").provider(&["appsync:DeleteApiKey"]).gone(GONE).retry(BUSY),
    Type::new("AWS::AppSync::DataSource")
        .provider(&["appsync:DeleteDataSource"])
        .duration(1, 4)
        .gone(GONE)
        .retry(&[
            ("ConcurrentModificationException", 2, 2 * MINUTE),
            (USED_BY_FUNCTION, 3, 2 * MINUTE),
            (USED_BY_RESOLVER, 3, 2 * MINUTE),
        ])
        .ways_out(&[(USED_BY_FUNCTION, crate::WayOut::EndUse), (USED_BY_RESOLVER, crate::WayOut::EndUse)]),
    Type::new("AWS::AppSync::DomainName").duration(10, 60),
    Type::new("AWS::AppSync::DomainNameApiAssociation").duration(10, 60),
    Type::new("AWS::AppSync::GraphQLApi")
        .provider(&["appsync:DeleteGraphqlApi"])
        .duration(2, 6)
        .gone(GONE)
        .retry(&[("ConcurrentModificationException", 2, 2 * MINUTE), ("BadRequestException~associated", 10, 5 * MINUTE)])
        .ways_out(&[("BadRequestException~associated", crate::WayOut::EndUse)]),
    Type::new("AWS::AppSync::GraphQLSchema").method(Method::RecordOnly).note("deleted with its API"),
    Type::new("AWS::AppSync::Resolver").provider(&["appsync:DeleteResolver"]).duration(1, 5).gone(GONE).retry(BUSY),
];
