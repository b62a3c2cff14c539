//! What blocks a VPC, a subnet or a security group. Every service that uses one has network interfaces in it.

use aws_sdk_ec2::types::SecurityGroup;
use ebb_model::provider::blockers::Course;
use futures::future::join;

use super::dependents::{endpoints_in, groups_in};
use super::interfaces::{self, InterfaceFilter};
use super::owners::{Owners, pairs};
use super::{group_references, guard_duty, security_group};
use crate::prelude::*;

/// Returns the resources that have network interfaces in the subnet.
pub(crate) async fn subnet_blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    in_place(InterfaceFilter::Subnet(&r.physical_id), cx).await
}

/// Returns the resources whose interfaces have the security group, and the other groups whose rules name it.
pub(crate) async fn group_blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let Some(id) = security_group::group_id(r, cx).await? else { return Ok(Vec::new()) };
    let (interfaces, rules) = join(in_place(InterfaceFilter::Group(&id), cx), group_references::blockers(&id, r, cx)).await;
    let mut found = interfaces?;
    found.extend(rules?);
    Ok(found)
}

/// Returns a blocker for each resource that has network interfaces in `place`.
async fn in_place<'a>(place: InterfaceFilter<'_>, cx: &'a Cx<'a>) -> Blockers<'a> {
    let interfaces = interfaces::find(cx, place).await?;
    if interfaces.is_empty() {
        return Ok(Vec::new());
    }
    Owners::new(place, cx).await?.blockers(&interfaces).await
}

/// Returns what blocks a VPC: interfaces, endpoints, and security groups except the default one.
/// The stack's subnets answer for the interfaces in them.
pub(crate) async fn vpc_blockers<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let (vpc, place) = (r.physical_id.as_str(), InterfaceFilter::Vpc(&r.physical_id));
    let mut interfaces = interfaces::find(cx, place).await?;
    let (endpoints, groups) = (endpoints_in(cx, vpc).await?, groups_in(cx, vpc).await?);
    if interfaces.is_empty() && endpoints.is_empty() && groups.is_empty() {
        return Ok(Vec::new());
    }
    let is_alone = guard_duty::is_alone(vpc, &interfaces, &endpoints, &groups);
    let owners = Owners::new(place, cx).await?;
    let endpoint_interfaces: Vec<&String> = endpoints.iter().flat_map(|endpoint| endpoint.network_interface_ids()).collect();
    interfaces.retain(|interface| {
        let subnet = interface.subnet_id().and_then(|subnet| owners.course("AWS::EC2::Subnet", subnet));
        subnet != Some(Course::Goes)
            && !interface.network_interface_id.as_ref().is_some_and(|id| endpoint_interfaces.contains(&id))
    });
    let mut found = owners.blockers(&interfaces).await?;
    for endpoint in &endpoints {
        found.push(match guard_duty::endpoint(endpoint, cx) {
            // While anything else is in the VPC, it may stay, and GuardDuty must still see into it.
            Some(blocker) if !is_alone => blocker.at_delete(Class::Own),
            Some(blocker) => blocker,
            None => owners.endpoint(endpoint),
        });
    }
    for group in &groups {
        found.push(match guard_duty::group(group, vpc, cx) {
            Some(blocker) if !is_alone || !endpoints.is_empty() => blocker.at_delete(Class::Own),
            Some(blocker) => blocker,
            None => other_group(group, &owners),
        });
    }
    Ok(found)
}

/// Returns the blocker for a security group that is not GuardDuty's.
/// As a rule, one that no state records is only uncertain: many services create a security group, and delete it later.
fn other_group<'a>(group: &SecurityGroup, owners: &Owners<'a, '_>) -> FoundBlocker<'a> {
    const GROUP: &str = "AWS::EC2::SecurityGroup";
    let [id, name] = [group.group_id(), group.group_name()].map(Option::unwrap_or_default);
    // Some states record a group by its name.
    let class = if owners.course(GROUP, name).is_some() { Class::Own } else { Class::Uncertain };
    let name = format!("security group {id} ({name})");
    owners
        .left_behind(GROUP, id, &name)
        .unwrap_or_else(|| owners.unrecorded(class, name, pairs(group.tags())).resource(GROUP, id))
}
