pub(super) const TYPES: &[Type] = &[Type::new("AWS::ECR::Repository")
    .provider(&["ecr:DeleteRepository", "ecr:DescribeRepositories", "ecr:ListImages", "ecr:ListTagsForResource"])
    .compared()
    .duration(1, 8)
    .guard(Guard::Data)
    .gone(&["RepositoryNotFoundException"])
    .fatal(&["KmsException"])];
