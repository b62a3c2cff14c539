//! GuardDuty's runtime monitoring puts an endpoint and a security group into every VPC with workloads. No state records them,
//! and they block the deletes of the VPC and its subnets. Ebb removes them only from a VPC that this run deletes.

use aws_sdk_ec2::types::{NetworkInterface, SecurityGroup, Tag, VpcEndpoint};

use super::owners::{ENDING, pairs};
use super::unsuccessful;
use crate::prelude::*;

const ENDPOINT_GONE: &[&str] = &["InvalidVpcEndpoint.NotFound", "InvalidVpcEndpointId.NotFound"];
const MADE_FOR_THE_VPC: Class = Class::MadeForIt(Needs::Nothing);

/// The blocker in a VPC that this run deletes. `None` if the endpoint is not GuardDuty's.
pub(super) fn endpoint<'a>(found: &VpcEndpoint, cx: &'a Cx<'a>) -> Option<FoundBlocker<'a>> {
    if !is_its_endpoint(found) {
        return None;
    }
    let id = found.vpc_endpoint_id()?.to_owned();
    let name = format!("GuardDuty's endpoint {id}");
    if super::endpoint::state(found) == "deleting" {
        return Some(FoundBlocker::new(ENDING, name));
    }
    let blocker = FoundBlocker::new(MADE_FOR_THE_VPC, name).resource("AWS::EC2::VPCEndpoint", &id).tagged(pairs(found.tags()));
    Some(blocker.removed_by(async move {
        let answer = cx.aws.ec2().delete_vpc_endpoints().vpc_endpoint_ids(&id).send().await.map_err(CallError::from);
        removed(answer.and_then(|answer| unsuccessful(answer.unsuccessful(), &id)), ENDPOINT_GONE, cx)
    }))
}

/// Returns a blocker that Ebb never removes, for GuardDuty's endpoint in a VPC that stays.
pub(super) fn staying<'a>(id: &str, vpc: &str) -> FoundBlocker<'a> {
    FoundBlocker::new(Class::Fixed, format!("GuardDuty's endpoint {id}")).explained(format!(
        "in use by GuardDuty's endpoint {id}, which stays because this run does not delete {vpc}: remove the subnet from the endpoint"
    ))
}

/// Returns GuardDuty's security group as a blocker that Ebb removes, or `None` if the group is not GuardDuty's.
pub(super) fn group<'a>(found: &SecurityGroup, vpc: &str, cx: &'a Cx<'a>) -> Option<FoundBlocker<'a>> {
    if !is_its_group(found, vpc) {
        return None;
    }
    let id = found.group_id()?.to_owned();
    let blocker = FoundBlocker::new(MADE_FOR_THE_VPC, format!("GuardDuty's security group {id}"));
    Some(blocker.resource("AWS::EC2::SecurityGroup", &id).tagged(pairs(found.tags())).removed_by(async move {
        let answer = cx.aws.ec2().delete_security_group().group_id(id).send().await;
        removed(answer.map(drop).map_err(CallError::from), &["InvalidGroup.NotFound"], cx)
    }))
}

/// Returns the result of the removal of GuardDuty's endpoint or group, in which the codes of `gone` count as success.
/// AWS never deletes them by itself, so a missing right is final.
fn removed(answer: Result<(), CallError>, gone: &[&str], cx: &Cx<'_>) -> Result<()> {
    match answer {
        Err(call) if !call.is(gone) => Err(classify(&call.about_another_resource(), cx.known).into()),
        _ => Ok(()),
    }
}

/// Says whether these endpoints, groups and interfaces are all GuardDuty's, so that nothing else is in the VPC.
pub(super) fn is_alone(vpc: &str, interfaces: &[NetworkInterface], endpoints: &[VpcEndpoint], groups: &[SecurityGroup]) -> bool {
    endpoints.iter().all(is_its_endpoint)
        && groups.iter().all(|group| is_its_group(group, vpc))
        && interfaces.iter().all(|interface| endpoints.iter().any(|endpoint| owns(endpoint, interface)))
}

/// Says whether the endpoint is of GuardDuty's service and has GuardDuty's tag.
/// People can create an endpoint of the same service themselves. It does not have the tag.
fn is_its_endpoint(endpoint: &VpcEndpoint) -> bool {
    let service = endpoint.service_name().filter(|name| !name.contains(".vpce.")).and_then(|name| name.rsplit('.').next());
    matches!(service, Some("guardduty-data" | "guardduty-data-fips")) && is_managed(endpoint.tags())
}

/// Says whether the group has GuardDuty's tag and the name that GuardDuty gives its group in this VPC.
fn is_its_group(group: &SecurityGroup, vpc: &str) -> bool {
    group.group_name().and_then(|name| name.strip_prefix("GuardDutyManagedSecurityGroup-")) == Some(vpc)
        && is_managed(group.tags())
}

/// Says whether the tag `GuardDutyManaged` is `true`.
fn is_managed(tags: &[Tag]) -> bool {
    tags.iter().any(|tag| tag.key() == Some("GuardDutyManaged") && tag.value() == Some("true"))
}

/// Says whether the interface is one of the endpoint's.
fn owns(endpoint: &VpcEndpoint, interface: &NetworkInterface) -> bool {
    interface.network_interface_id.as_ref().is_some_and(|id| endpoint.network_interface_ids().contains(id))
}
