//! Network interfaces whose description does not name the resource that they belong to, such as those of databases and tasks.

use aws_sdk_ec2::types::{NetworkInterface, NetworkInterfaceStatus};
use ebb_catalog::holds::is_holder;
use ebb_catalog::network::may_own;
use ebb_model::provider::blockers::Course;

use crate::blockers::Asker;
use crate::blockers::holders::{Fit, deletes_one};
use crate::prelude::*;

/// A shorter ID can be in a description by chance.
const SHORTEST_ID: usize = 8;
const GROUP: &str = "AWS::EC2::SecurityGroup";

/// Whether the interface can be that of a recorded resource. The interface of a database says only that it is one. So the check
/// compares its security groups with those of the stack's databases.
pub(super) async fn may_be_own(interface: &NetworkInterface, cx: &Cx<'_>) -> Result<bool> {
    let (recorded, description) = (cx.inventory.recorded().await?, interface.description().unwrap_or_default());
    let is_named = |Recorded { resource_type, physical_id, .. }: &Recorded| {
        let is_network = [GROUP, "AWS::EC2::Subnet", "AWS::EC2::VPC"].contains(&resource_type.as_str());
        !is_network && physical_id.len() >= SHORTEST_ID && description.contains(physical_id)
    };
    if recorded.iter().any(is_named) {
        return Ok(true);
    }
    let is_of_its_kind = |one: &Recorded| may_own(&one.resource_type, description);
    if !recorded.iter().any(is_of_its_kind) {
        return Ok(false);
    }
    let groups: Vec<&str> = interface.groups().iter().filter_map(|group| group.group_id()).collect();
    let has_groups = |one: &Recorded| is_of_its_kind(one) && is_holder(&one.resource_type);
    let courses: Vec<Course> = recorded.iter().filter(|one| has_groups(one)).map(|one| one.course).collect();
    let can_compare = cx.asker == Asker::Check && !groups.is_empty() && !courses.is_empty() && !courses.contains(&Course::Stays);
    // A task that a schedule has started has a group of the stack that no service names.
    let has_own_group = recorded.iter().any(|one| one.resource_type == GROUP && groups.contains(&one.physical_id.as_str()));
    Ok(!can_compare
        || has_own_group
        || deletes_one(has_groups, |properties| has_one_of(&groups, properties), cx).await? != Fit::No)
}

/// Whether a database or a service with these properties has one of the security groups.
fn has_one_of(groups: &[&str], properties: &Map<String, Value>) -> Fit {
    let has = |is_it: &dyn Fn(&str) -> bool| properties.values().map(|value| Fit::from_value(Some(value), &is_it)).max();
    let is_member = properties.contains_key("DBClusterIdentifier") && properties.contains_key("DBInstanceClass");
    if has(&|text| groups.contains(&text)) == Some(Fit::Yes) {
        Fit::Yes
    } else if is_member || has(&|text| text.starts_with("sg-")) == Some(Fit::Yes) {
        // A member has the groups of its cluster.
        Fit::No
    } else {
        // It has the VPC's default group, whose ID Ebb does not know.
        Fit::Unknown
    }
}

/// Whether nothing is attached to an interface that no service manages.
pub(super) fn is_abandoned(interface: &NetworkInterface, cx: &Cx<'_>) -> bool {
    interface.status() == Some(&NetworkInterfaceStatus::Available)
        && interface.interface_type().is_none_or(|kind| kind.as_str() == "interface")
        && interface.owner_id().is_none_or(|account| account == cx.run.account)
        && !interface.requester_id().is_some_and(|requester| requester.starts_with("amazon"))
}
