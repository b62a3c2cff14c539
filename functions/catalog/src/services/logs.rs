const GONE: &[Match] = &["ResourceNotFoundException"];
const BUSY: &[Retry] = &[("OperationAbortedException", 2, MINUTE)];

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::Logs::LogGroup")
        .provider(&["logs:DeleteLogGroup", "logs:DescribeLogGroups", "logs:PutLogGroupDeletionProtection"])
        .compared()
        .duration(1, 3)
        .guard(Guard::DeletionProtection)
        .gone(GONE)
        .retry(BUSY)
        .protected(&["InvalidParameterException~delete protection"])
        .contains(&["AWS::Logs::LogStream"]),
    Type::new("AWS::Logs::LogStream").duration(3, 6).before(&[("AWS::Logs::LogGroup", &[By::Property("LogGroupName")])]),
    Type::new("AWS::Logs::MetricFilter").provider(&["logs:DeleteMetricFilter"]).duration(3, 6).gone(GONE).retry(BUSY),
    Type::new("AWS::Logs::SubscriptionFilter").provider(&["logs:DeleteSubscriptionFilter"]).duration(3, 6).gone(GONE).retry(BUSY),
];
