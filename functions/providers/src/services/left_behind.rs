//! What AWS makes for a resource and does not delete with it. Ebb lists it as a leftover, and never deletes it. The certificate's
//! record is in `acm.rs`, the volumes of instances are in `ec2/instance.rs`, and the canary's function is in `synthetics.rs`.

use super::ec2::security_groups_named;
use crate::prelude::*;

/// Returns the leftover that the recorded `attribute` names, or none if that is missing or masked.
fn named_by<'a>(r: &Resource, attribute: &str, what: &str, resource_type: &str) -> Vec<FoundBlocker<'a>> {
    let id = r.attributes.get(attribute).and_then(Value::as_str).filter(|id| !id.is_empty() && !is_masked(id));
    // A state records a bucket by its name.
    let id = id.map(|id| Arn::parse(id).map_or(id, |arn| arn.resource));
    Vec::from_iter(id.map(|id| FoundBlocker::left_behind(what, resource_type, id)))
}

/// Returns the AMI that an image of Image Builder leaves, unless it has `DeletionSettings`.
/// DeleteImage "does not delete any EC2 AMIs or ECR container images that are created during the image build" (API reference).
pub(crate) async fn by_image<'a>(r: &'a Resource, _: &'a Cx<'a>) -> Blockers<'a> {
    let deletes_it = r.properties.get("DeletionSettings").is_some_and(|settings| !settings.is_null());
    Ok(if deletes_it { Vec::new() } else { named_by(r, "ImageId", "the AMI", "AWS::EC2::Image") })
}

/// Returns the bucket that a data lake leaves.
/// DeleteDataLake "does not delete the data that is stored in your Amazon S3 bucket" (API reference).
pub(crate) async fn by_data_lake<'a>(r: &'a Resource, _: &'a Cx<'a>) -> Blockers<'a> {
    Ok(named_by(r, "S3BucketArn", "the bucket", "AWS::S3::Bucket"))
}

/// The file system with the home directories, and the two security groups of its mount targets:
/// <https://github.com/aws-cloudformation/cloudformation-coverage-roadmap/issues/1085>
pub(crate) async fn by_sagemaker_domain<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let mut found = named_by(r, "HomeEfsFileSystemId", "the file system", "AWS::EFS::FileSystem");
    let domain = unmasked_id(r)?;
    let names = ["inbound", "outbound"].map(|direction| format!("security-group-for-{direction}-nfs-{domain}"));
    let groups = security_groups_named(&names, cx).await?;
    found.extend(groups.iter().map(|id| FoundBlocker::left_behind("the security group", "AWS::EC2::SecurityGroup", id)));
    Ok(found)
}

#[cfg(test)]
mod tests;
