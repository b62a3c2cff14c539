pub(super) const TYPES: &[Type] = &[Type::new("AWS::KinesisFirehose::DeliveryStream")
    .provider(&["firehose:DeleteDeliveryStream", "firehose:DescribeDeliveryStream"])
    .compared()
    .duration(20, 90)
    .gone(&["ResourceNotFoundException"])
    .retry(&[("ResourceInUseException", 10, 10 * MINUTE)])];
