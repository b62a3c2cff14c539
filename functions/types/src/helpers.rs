//! Custom resources of CDK that only fill, empty or configure one bucket or repository. Nothing is left of them when that is gone.

use serde_json::{Map, Value};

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

/// The target, if the helper's delete removes what is in it. A deployment retains its files unless `RetainOnDelete` says
/// otherwise.
pub fn emptied_target(name: &str, properties: &Map<String, Value>) -> Option<Target> {
    let empties = match name {
        "Custom::CDKBucketDeployment" => properties.get("RetainOnDelete").is_some_and(|keeps| *keeps != true && *keeps != "true"),
        _ => matches!(name, "Custom::ECRAutoDeleteImages" | "Custom::S3AutoDeleteObjects"),
    };
    target(name).filter(|_| empties)
}
