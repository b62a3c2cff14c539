pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::Kinesis::Stream")
        .holds_data()
        .provider(&["kinesis:DeleteStream", "kinesis:DescribeStreamSummary"])
        .compared()
        .duration(6, 30)
        .gone(&["ResourceNotFoundException"])
        .retry(&[("ResourceInUseException", 5, 5 * MINUTE)]),
    Type::new("AWS::Kinesis::StreamConsumer")
        .provider(&["kinesis:DeregisterStreamConsumer"])
        .duration(1, 3)
        .gone(&["ResourceNotFoundException"])
        .retry(&[("ResourceInUseException", 5, 2 * MINUTE)]),
];
