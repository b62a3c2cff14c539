//! The bucket or repository of one of CDK's helpers. Without it, the helper's handler fails on every run.
//!
//! As in cdkd, `autoDeleteObjects` counts as deleted if its handler fails and the bucket has no tags. The handler would not have
//! emptied such a bucket anyway.

use ebb_catalog::helpers;

use crate::prelude::*;

/// Whether the resource is such a helper, and AWS says that its target does not exist.
pub(super) async fn is_gone(r: &Resource, cx: &Cx<'_>) -> bool {
    let Some(target) = helpers::target(&r.resource_type) else { return false };
    let Some(name) = r.address(target.property).ok().flatten().filter(|name| fits_path(name)) else { return false };
    match target.resource_type {
        "AWS::S3::Bucket" => {
            matches!(cx.aws.s3().get_bucket_location().bucket(name).send().await.ignore(&["NoSuchBucket"]), Ok(None))
        }
        #[cfg(feature = "all-services")]
        "AWS::ECR::Repository" => {
            let found = cx.aws.ecr().describe_repositories().repository_names(name).send().await;
            matches!(found.ignore(&["RepositoryNotFoundException"]), Ok(None))
        }
        _ => false,
    }
}

/// Says whether the resource is CDK's helper that empties a bucket, and AWS says that the bucket has no tags. CDK's handler
/// empties only a bucket with its tag, and fails for one without any tags. CloudFormation tags every bucket, but cdkd cannot.
pub(super) async fn has_nothing_to_empty(r: &Resource, cx: &Cx<'_>) -> bool {
    if r.resource_type != "Custom::S3AutoDeleteObjects" {
        return false;
    }
    let name = r.address("BucketName").ok().flatten();
    let Some(name) = name.filter(|name| fits_path(name)) else { return false };
    matches!(cx.aws.s3().get_bucket_tagging().bucket(name).send().await.ignore(&["NoSuchTagSet"]), Ok(None))
}
