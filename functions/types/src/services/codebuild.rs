pub(super) const TYPES: &[Type] = &[Type::new("AWS::CodeBuild::Project")
    .provider(&["codebuild:BatchGetProjects", "codebuild:DeleteProject"])
    .compared()
    .gone(&["ResourceNotFoundException"])];
