pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::CloudFormation::Stack")
        .method(Method::NestedStack)
        .note("its resources are deleted with those of its parent"),
    Type::new("AWS::CloudFormation::WaitCondition").method(Method::RecordOnly).note("exists only in the state"),
    Type::new("AWS::CloudFormation::WaitConditionHandle")
        .method(Method::RecordOnly)
        .note("Ebb deletes its signals in the state bucket"),
    // Every `Custom::…` type and AWS::CloudFormation::CustomResource. The handler may take an hour to answer, and is asked up to
    // three times.
    Type::new("Custom::*")
        .provider(&[
            "lambda:GetFunction",
            "lambda:InvokeFunction",
            "s3:GetBucketNotification",
            "s3:PutBucketNotification",
            "sns:Publish",
        ])
        .method(Method::CustomResource)
        .duration(8, 45)
        .timeout(4 * HOUR)
        .note("Ebb calls the function or topic that created it, which deletes it"),
];
