//! What AWS makes for a resource and does not delete with it. Ebb lists it as a leftover, and never deletes it. The certificate's
//! record is in `acm.rs`, the volumes of instances are in `ec2/instance.rs`, and the canary's function is in `synthetics.rs`.

use ebb_model::is_region;
use ebb_model::log_groups::{LOG_GROUP, created_by_containers};
use ebb_model::provider::blockers::Identity;

use super::ec2::security_groups_named;
use super::tags::partition;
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

/// Returns the log groups that the containers of a task definition or a job definition create in other regions, by their ARNs.
pub(crate) async fn by_containers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let mut found = Vec::new();
    for group in created_by_containers(&r.properties) {
        if let Some(region) = group.region.filter(|region| is_region(region) && *region != r.region) {
            let arn = format!("arn:{}:logs:{region}:{}:log-group:{}", partition(cx), cx.run.account, group.name);
            found.push(FoundBlocker::left_behind("the log group", LOG_GROUP, &arn));
        }
    }
    Ok(found)
}

/// Returns the namespace of Service Connect that a cluster has by its name, unless a state records that.
/// ECS creates a namespace with a new name, which "will remain in Cloud Map and must be deleted separately":
/// <https://docs.aws.amazon.com/AmazonECS/latest/APIReference/API_ClusterServiceConnectDefaultsRequest.html>
pub(super) async fn by_ecs_cluster<'a>(r: &Resource, cx: &Cx<'_>) -> Blockers<'a> {
    const TYPES: [&str; 3] = [
        "AWS::ServiceDiscovery::HttpNamespace",
        "AWS::ServiceDiscovery::PrivateDnsNamespace",
        "AWS::ServiceDiscovery::PublicDnsNamespace",
    ];
    let named = r.properties.get("ServiceConnectDefaults").and_then(|defaults| defaults["Namespace"].as_str());
    if named.is_none_or(|name| name.is_empty() || Arn::parse(name).is_some()) {
        return Ok(Vec::new());
    }
    let described = cx.aws.ecs().describe_clusters().clusters(&r.physical_id).send().await?;
    let arn = described.clusters().iter().find_map(|cluster| cluster.service_connect_defaults()?.namespace());
    let Some((_, id)) = arn.and_then(|arn| arn.rsplit_once('/')) else { return Ok(Vec::new()) };
    for resource_type in TYPES {
        let identity = Identity { resource_type: resource_type.into(), physical_id: id.into() };
        let is_own = cx.inventory.recorded().await?.iter().any(|recorded| recorded.is(&identity));
        if is_own || cx.inventory.other_stack(&identity).await?.is_some() {
            return Ok(Vec::new());
        }
    }
    Ok(vec![FoundBlocker::left_behind("the namespace", TYPES[0], id)])
}

#[cfg(test)]
mod tests;
