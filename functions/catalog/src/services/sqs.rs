const GONE: &[Match] = &["AWS.SimpleQueueService.NonExistentQueue", "QueueDoesNotExist"];

pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::SQS::Queue").provider(&["sqs:DeleteQueue", "sqs:GetQueueAttributes"]).compared().gone(GONE),
    Type::new("AWS::SQS::QueuePolicy")
        .physical_id(PhysicalId::PolicyHolder)
        .provider(&["sqs:GetQueueAttributes", "sqs:SetQueueAttributes"])
        .compared()
        .gone(GONE)
        .note("each queue's policy is removed"),
];
