pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::SNS::Subscription")
        // Until someone confirms it, the id can be `PendingConfirmation`.
        .physical_id(PhysicalId::UniqueWith(&["Endpoint", "TopicArn"]))
        .provider(&["sns:ListSubscriptionsByTopic", "sns:Unsubscribe"])
        .gone(&["NotFound", "NotFoundException", "InvalidParameter~pending confirmation"]),
    Type::new("AWS::SNS::Topic")
        .provider(&["sns:DeleteTopic", "sns:GetTopicAttributes", "sns:SetTopicAttributes"])
        .gone(&["NotFound", "NotFoundException"])
        .retry(&[("ConcurrentAccess", 2, MINUTE), ("StaleTag", 2, MINUTE)]),
    Type::new("AWS::SNS::TopicPolicy")
        .physical_id(PhysicalId::PolicyHolder)
        .provider(&["sns:GetTopicAttributes", "sns:SetTopicAttributes"])
        .compared()
        .gone(&["NotFound", "NotFoundException"])
        .retry(&[("ConcurrentAccess", 2, MINUTE)])
        .note("each topic gets its default policy back"),
];
