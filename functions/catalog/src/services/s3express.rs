pub(super) const TYPES: &[Type] = &[Type::new("AWS::S3Express::DirectoryBucket")
    .provider(&["s3express:CreateSession", "s3express:DeleteBucket"])
    .duration(2, 15)
    .guard(Guard::Data)
    .gone(&["NoSuchBucket", "BucketNotFound"])
    .retry(&[("OperationAborted", 5, MINUTE)])];
