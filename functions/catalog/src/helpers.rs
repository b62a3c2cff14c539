//! Custom resources of CDK that only fill, empty or configure one other resource. Nothing is left of them when that is gone.

use serde_json::{Map, Value};

/// What a helper works on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HelperTarget {
    pub resource_type: &'static str,
    /// The helper's property that has its name.
    pub property: &'static str,
}

/// What Ebb knows about one of these custom resources.
#[derive(Clone, Copy)]
pub struct Helper {
    /// The resource with which all its work disappears.
    pub target: Option<HelperTarget>,
    /// If the helper's property has this attribute of the target, and not its name.
    pub attribute: Option<&'static str>,
    /// It puts files into its target, which stay there if its handler is gone.
    pub(crate) has_files: bool,
}

/// Returns what Ebb knows about one of CDK's helpers, or `None` for every other type.
pub fn find(name: &str) -> Option<Helper> {
    let plain = Helper { target: None, attribute: None, has_files: false };
    let with_target = |resource_type, property| Helper { target: Some(HelperTarget { resource_type, property }), ..plain };
    Some(match name.strip_prefix("Custom::")? {
        "CDKBucketDeployment" => Helper { has_files: true, ..with_target("AWS::S3::Bucket", "DestinationBucketName") },
        "ECRAutoDeleteImages" => with_target("AWS::ECR::Repository", "RepositoryName"),
        // It exists for log groups that the template does not have.
        "LogRetention" => plain,
        "S3AutoDeleteObjects" | "S3BucketNotifications" => with_target("AWS::S3::Bucket", "BucketName"),
        "VpcRestrictDefaultSG" => {
            Helper { attribute: Some("DefaultSecurityGroup"), ..with_target("AWS::EC2::VPC", "DefaultSecurityGroupId") }
        }
        _ => return None,
    })
}

/// The target of a helper that has its name. `None` for every other type.
pub fn target(name: &str) -> Option<HelperTarget> {
    find(name).filter(|helper| helper.attribute.is_none())?.target
}

/// The target, if the helper's delete removes what is in it. A deployment retains its files unless `RetainOnDelete` says
/// otherwise.
pub fn emptied_target(name: &str, properties: &Map<String, Value>) -> Option<HelperTarget> {
    let empties = match name {
        "Custom::CDKBucketDeployment" => properties.get("RetainOnDelete").is_some_and(|keeps| *keeps != true && *keeps != "true"),
        _ => matches!(name, "Custom::ECRAutoDeleteImages" | "Custom::S3AutoDeleteObjects"),
    };
    if empties { target(name) } else { None }
}
