//! Custom resources of CDK that only fill, empty or configure one bucket or repository. Nothing is left of them when that is gone.

/// What a helper works on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Target {
    pub resource_type: &'static str,
    /// The helper's property that has its name.
    pub property: &'static str,
}

/// `None` for every other type.
pub fn target(name: &str) -> Option<Target> {
    let (resource_type, property) = match name.strip_prefix("Custom::")? {
        "CDKBucketDeployment" => ("AWS::S3::Bucket", "DestinationBucketName"),
        "ECRAutoDeleteImages" => ("AWS::ECR::Repository", "RepositoryName"),
        "S3AutoDeleteObjects" | "S3BucketNotifications" => ("AWS::S3::Bucket", "BucketName"),
        _ => return None,
    };
    Some(Target { resource_type, property })
}
