//! The rules of other security groups that name a group. AWS does not delete the group while there is one, and Ebb does not change
//! such a rule, because it may belong to another stack.

use std::sync::Arc;

use aws_sdk_ec2::types::{IpPermission, SecurityGroup, UserIdGroupPair};
use ebb_model::provider::blockers::Course;
use futures::future::join;

use super::filter;
use crate::blockers::holders::{Fit, deletes_one, holder, or_unlisted};
use crate::blockers::shared_reads::Batch;
use crate::prelude::*;

const GROUP: &str = "AWS::EC2::SecurityGroup";

struct Direction {
    word: &'static str,
    filter: &'static str,
    permissions: fn(&SecurityGroup) -> &[IpPermission],
    /// The type of a standalone rule, and how its properties that name the other group begin.
    rule_type: &'static str,
    peer: &'static str,
}

const INGRESS: Direction = Direction {
    word: "ingress",
    filter: "ip-permission.group-id",
    permissions: SecurityGroup::ip_permissions,
    rule_type: "AWS::EC2::SecurityGroupIngress",
    peer: "Source",
};
const EGRESS: Direction = Direction {
    word: "egress",
    filter: "egress.ip-permission.group-id",
    permissions: SecurityGroup::ip_permissions_egress,
    rule_type: "AWS::EC2::SecurityGroupEgress",
    peer: "Destination",
};

/// Returns a blocker for each other group and direction with rules that name the group `id`.
pub(super) async fn blockers<'a>(id: &str, r: &Resource, cx: &Cx<'_>) -> Blockers<'a> {
    let batch = Batch::with(id, "sg-", Batch::EC2, cx).await?;
    let (ingress, egress) = join(INGRESS.blockers(id, &batch, r, cx), EGRESS.blockers(id, &batch, r, cx)).await;
    let mut found = or_unlisted(ingress, cx)?;
    found.extend(or_unlisted(egress, cx)?);
    Ok(found)
}

impl Direction {
    /// Lists the groups with a rule in this direction that names a group of the batch.
    async fn groups(&self, batch: &Batch, cx: &Cx<'_>) -> Result<Arc<Vec<SecurityGroup>>> {
        let call = cx.aws.ec2().describe_security_groups().filters(filter(self.filter, &batch.ids));
        batch.read(self.filter, async { call.into_paginator().items().send().try_collect().await.about_another_resource() }).await
    }

    /// Returns a blocker for each other group with a rule in this direction that names the group `id`.
    async fn blockers<'a>(&self, id: &str, batch: &Batch, r: &Resource, cx: &Cx<'_>) -> Blockers<'a> {
        let mut found = Vec::new();
        for other in self.groups(batch, cx).await?.iter() {
            let Some(other_id) = other.group_id().filter(|other_id| *other_id != id) else { continue };
            let rules: Vec<&IpPermission> = (self.permissions)(other).iter().filter(|rule| pair(rule, id).is_some()).collect();
            if !rules.is_empty() {
                let name = format!("{other_id} (its {} rules name this group)", self.word);
                found.push(holder(name, self.class(id, other, &rules, r, cx), cx).await?);
            }
        }
        Ok(found)
    }

    /// The class of the `rules` with which `other` names the group `id`.
    async fn class(&self, id: &str, other: &SecurityGroup, rules: &[&IpPermission], r: &Resource, cx: &Cx<'_>) -> Result<Class> {
        let with_its_group = is_deleted_in_time(other, id, r, cx).await?;
        if with_its_group == Fit::Yes {
            return Ok(Fit::Yes.class());
        }
        let mut all = Fit::Yes;
        for rule in rules {
            let is_rule = |recorded: &Recorded| recorded.resource_type == self.rule_type;
            let alone = deletes_one(is_rule, |properties| self.fit(properties, id, other, rule), cx).await?;
            let is_elsewhere = pair(rule, id).is_some_and(|pair| crosses_vpcs(pair, other, r));
            all = all.min(alone.max(with_its_group).max(if is_elsewhere { Fit::Unknown } else { Fit::No }));
        }
        Ok(all.class())
    }

    /// Whether a standalone rule with these properties is this rule of `other`.
    fn fit(&self, properties: &Map<String, Value>, id: &str, other: &SecurityGroup, rule: &IpPermission) -> Fit {
        let has = |property: &str, is_it: &dyn Fn(&str) -> bool| Fit::from_value(properties.get(property), &is_it);
        let is_other = |text: &str| is_group(other, text);
        let in_group = has("GroupId", &is_other).max(has("GroupName", &is_other));
        let by_name = has(&format!("{}SecurityGroupName", self.peer), &|_| true).min(Fit::Unknown);
        let names_group = has(&format!("{}SecurityGroupId", self.peer), &|text| text == id).max(by_name);
        let protocol = protocol_name(rule.ip_protocol().unwrap_or_default());
        let has_protocol = has("IpProtocol", &|text| protocol_name(text).eq_ignore_ascii_case(protocol));
        let port = |property, port: Option<i32>| has(property, &|text| text.parse().ok() == port);
        let has_ports = match protocol {
            "tcp" | "udp" => port("FromPort", rule.from_port()).min(port("ToPort", rule.to_port())),
            _ => Fit::Yes,
        };
        in_group.min(names_group).min(has_protocol).min(has_ports)
    }
}

/// Whether the run deletes `other`, with all its rules, while the delete of the group `id` still tries. If that group's own
/// properties name `other`, the run deletes `other` only afterwards, unless both name each other.
async fn is_deleted_in_time(other: &SecurityGroup, id: &str, r: &Resource, cx: &Cx<'_>) -> Result<Fit> {
    let is_other = |recorded: &Recorded| recorded.resource_type == GROUP && is_group(other, &recorded.physical_id);
    let comes_later = other.group_id().is_some_and(|other| Fit::naming(&r.properties, other) == Fit::Yes);
    let is_in_time = |recorded: &Recorded| match recorded.course {
        Course::Goes => !comes_later,
        Course::Deleted | Course::GoesWithOther => true,
        Course::Stays => false,
    };
    if cx.inventory.recorded().await?.iter().any(|recorded| is_other(recorded) && is_in_time(recorded)) {
        return Ok(Fit::Yes);
    }
    deletes_one(is_other, |properties| Fit::naming(properties, id), cx).await
}

/// Whether `other` is in another VPC than the group that its `pair` names, as behind a peering or a transit gateway. Such a rule only
/// becomes stale: <https://docs.aws.amazon.com/AWSEC2/latest/APIReference/API_DeleteSecurityGroup.html>
fn crosses_vpcs(pair: &UserIdGroupPair, other: &SecurityGroup, r: &Resource) -> bool {
    let recorded = r.properties.get("VpcId").or(r.attributes.get("VpcId")).and_then(Value::as_str);
    let own_vpc = recorded.filter(|vpc| vpc.starts_with("vpc-")).or(pair.vpc_id());
    match (own_vpc, other.vpc_id()) {
        (Some(own_vpc), Some(other_vpc)) => own_vpc != other_vpc,
        _ => pair.vpc_peering_connection_id().is_some(),
    }
}

/// Says whether `recorded` is the group's ID or its name. Some states record a group by its name.
fn is_group(group: &SecurityGroup, recorded: &str) -> bool {
    [group.group_id(), group.group_name()].contains(&Some(recorded))
}

/// Returns the rule's reference to the group `id`, or `None` if it does not name that group.
fn pair<'p>(rule: &'p IpPermission, id: &str) -> Option<&'p UserIdGroupPair> {
    rule.user_id_group_pairs().iter().find(|pair| pair.group_id() == Some(id))
}

/// Returns a protocol in the form that AWS answers with.
/// A template may have the number of one for which AWS answers with the name.
fn protocol_name(protocol: &str) -> &str {
    match protocol {
        "1" => "icmp",
        "6" => "tcp",
        "17" => "udp",
        "58" => "icmpv6",
        "all" => "-1",
        name => name,
    }
}
