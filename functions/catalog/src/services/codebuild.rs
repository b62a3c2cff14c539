pub(super) const TYPES: &[Type] = &[
    Type::new("AWS::CodeBuild::Project")
        .provider(&["codebuild:BatchGetProjects", "codebuild:DeleteProject"])
        .compared()
        .gone(&["ResourceNotFoundException"]),
    Type::new("AWS::CodeBuild::ReportGroup")
        .calls(&["codebuild:DeleteReportGroup", "codebuild:ListReportsForReportGroup"])
        .guard(Guard::Data)
        .gone(&["ResourceNotFoundException"])
        .note("with its reports if it has `DeleteReports`, or with `deleteData`"),
];
