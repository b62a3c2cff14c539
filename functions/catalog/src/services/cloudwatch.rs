const GONE: &[Match] = &["ResourceNotFound", "ResourceNotFoundException"];
const IN_USE: &[Retry] = &[("ResourceConflict", 3, 2 * MINUTE), ("~composite alarm", 3, 2 * MINUTE)];

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::CloudWatch::Alarm").provider(&["cloudwatch:DeleteAlarms"]).gone(GONE).in_use(IN_USE),
    Type::new("AWS::CloudWatch::AnomalyDetector")
        .provider(&["cloudwatch:DeleteAnomalyDetector"])
        .gone(&["ResourceNotFoundException"]),
    Type::new("AWS::CloudWatch::CompositeAlarm").provider(&["cloudwatch:DeleteAlarms"]).duration(3, 6).gone(GONE).in_use(IN_USE),
    Type::new("AWS::CloudWatch::Dashboard")
        .provider(&["cloudwatch:DeleteDashboards"])
        .duration(3, 6)
        .gone(&["ResourceNotFound", "DashboardNotFoundError"])
        .retry(&[("ConflictException", 3, MINUTE)]),
];
