//! GuardDuty's runtime monitoring puts an endpoint and a security group into every VPC with workloads. No state records them,
//! and AWS keeps the VPC and its subnets while they exist. Ebb removes them only from a VPC that this run deletes.

use aws_sdk_ec2::types::{NetworkInterface, SecurityGroup, Tag, VpcEndpoint};

use super::dependents::{InVpc, endpoints_in};
use super::{endpoint, unsuccessful};
use crate::prelude::*;

const ENDPOINT_GONE: &[&str] = &["InvalidVpcEndpoint.NotFound", "InvalidVpcEndpointId.NotFound"];
/// In the callback context: this delete has removed something of GuardDuty.
const REMOVED: &str = "guardDuty";

/// For a subnet that is in use. `None` if GuardDuty's endpoint is not in it.
pub(super) async fn leave_subnet(r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let Ok(Some(vpc)) = r.address("VpcId") else { return Ok(None) };
    // Without the list, the message still names the endpoint's interface.
    let endpoints = endpoints_in(cx, vpc).await.unwrap_or_default();
    let Some(endpoint) = endpoints.iter().find(|e| is_its_endpoint(e) && e.subnet_ids().contains(&r.physical_id)) else {
        return Ok(None);
    };
    if !cx.whole_goes && !is_deleting(endpoint) {
        let id = endpoint.vpc_endpoint_id().unwrap_or_default();
        let message = format!(
            "in use by GuardDuty's endpoint {id}, which stays because this run does not delete {vpc}: remove the subnet from the endpoint"
        );
        return Err(ProviderError::fatal("DependencyViolation", message));
    }
    delete_endpoint(endpoint, cx).await.map(Some)
}

/// For a VPC that is in use. `None` if anything else is in it: then the VPC may stay, and GuardDuty must still see into it.
pub(super) async fn leave_vpc(vpc: &str, found: &InVpc, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let InVpc { interfaces: Ok(interfaces), endpoints: Ok(endpoints), groups: Ok(groups) } = found else { return Ok(None) };
    let is_alone = endpoints.iter().all(is_its_endpoint)
        && groups.iter().all(|group| is_its_group(group, vpc))
        && interfaces.iter().all(|interface| endpoints.iter().any(|endpoint| owns(endpoint, interface)));
    if !is_alone {
        return Ok(None);
    }
    if let Some(endpoint) = endpoints.first() {
        return delete_endpoint(endpoint, cx).await.map(Some);
    }
    let Some(group) = groups.first().and_then(SecurityGroup::group_id) else { return Ok(None) };
    cx.fence.check().await?;
    let answer = cx.aws.ec2().delete_security_group().group_id(group).send().await;
    answer.ignore(&["InvalidGroup.NotFound"]).map_err(ProviderError::of_another_resource)?;
    Ok(Some(removing(1, format!("Ebb deleted GuardDuty's security group {group}"), cx)))
}

/// The result of a delete that has succeeded. The report must name what Ebb deleted outside the stack.
pub(super) fn deleted(cx: &Cx<'_>) -> Progress {
    match callback_context::get(cx, REMOVED) {
        Some(_) => Progress::deleted_with("Ebb first removed what GuardDuty had put into it"),
        None => Progress::DELETED,
    }
}

async fn delete_endpoint(endpoint: &VpcEndpoint, cx: &Cx<'_>) -> Result<Progress> {
    let id = endpoint.vpc_endpoint_id().unwrap_or_default();
    let message = format!("GuardDuty's endpoint {id} is being deleted");
    if is_deleting(endpoint) {
        return Ok(slowly(Progress::in_progress(Duration::from_secs(10), message), cx));
    }
    cx.fence.check().await?;
    let answer = cx.aws.ec2().delete_vpc_endpoints().vpc_endpoint_ids(id).send().await.map_err(CallError::from);
    match answer.and_then(|answer| unsuccessful(answer.unsuccessful(), id)) {
        Err(call) if !call.is(ENDPOINT_GONE) => Err(call.of_another_resource().into()),
        _ => Ok(removing(5, message, cx)),
    }
}

fn removing(seconds: u64, message: String, cx: &Cx<'_>) -> Progress {
    slowly(Progress::in_progress_with(Duration::from_secs(seconds), message, json!({ REMOVED: true })), cx)
}

/// As an error, because each poll is another delete call, and EC2 allows only a few of them. Its time limit starts again.
fn slowly(progress: Progress, cx: &Cx<'_>) -> Progress {
    progress.after_error(Reason::aws("DependencyViolation"), cx.clock.now())
}

fn is_deleting(found: &VpcEndpoint) -> bool {
    endpoint::state(found) == "deleting"
}

/// People can create an endpoint of the same service themselves. It does not have the tag.
fn is_its_endpoint(endpoint: &VpcEndpoint) -> bool {
    let service = endpoint.service_name().filter(|name| !name.contains(".vpce.")).and_then(|name| name.rsplit('.').next());
    matches!(service, Some("guardduty-data" | "guardduty-data-fips")) && is_managed(endpoint.tags())
}

fn is_its_group(group: &SecurityGroup, vpc: &str) -> bool {
    group.group_name().and_then(|name| name.strip_prefix("GuardDutyManagedSecurityGroup-")) == Some(vpc)
        && is_managed(group.tags())
}

fn is_managed(tags: &[Tag]) -> bool {
    tags.iter().any(|tag| tag.key() == Some("GuardDutyManaged") && tag.value() == Some("true"))
}

fn owns(endpoint: &VpcEndpoint, interface: &NetworkInterface) -> bool {
    interface.network_interface_id.as_ref().is_some_and(|id| endpoint.network_interface_ids().contains(id))
}
