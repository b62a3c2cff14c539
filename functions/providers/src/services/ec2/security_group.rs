//! Security groups. Standalone rules are separate resources; see `security_group_rule.rs`.

use aws_sdk_ec2::types::SecurityGroupRule;

use super::filter;
use crate::blockers;
use crate::blockers::holders::are_all_awaited;
use crate::prelude::*;

/// Deletes a security group. For rules of other groups that refer to this one, Ebb names their groups and does not change them.
/// If two groups of a stack refer to each other, each one removes its own rules.
pub(crate) async fn security_group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let Some(id) = group_id(r, cx).await? else { return Ok(Progress::AlreadyGone) };
    let answer = cx.aws.ec2().delete_security_group().group_id(&id).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    let found = blockers::asked_after_refusal(r, cx).await;
    // Only rules of other groups block it, and no interface.
    if are_all_awaited(&found) {
        revoke_references(&id, cx).await?;
    }
    blockers::after_answer(call, found, r, cx).await
}

/// Removes the group's own rules that refer to other groups, which AWS would refuse to delete. Nothing uses the group any more,
/// so the rules have no effect.
async fn revoke_references(id: &str, cx: &Cx<'_>) -> Result<()> {
    let rules = cx.aws.ec2().describe_security_group_rules().filters(filter("group-id", [id])).into_paginator().items().send();
    let rules = rules.try_collect().await.about_another_resource()?;
    let refers = |rule: &&SecurityGroupRule| {
        let other = rule.referenced_group_info().and_then(|group| group.group_id());
        rule.group_id() == Some(id) && other.is_some_and(|other| other != id)
    };
    let ids = |is_egress: bool| {
        let rules = rules.iter().filter(refers).filter(|rule| rule.is_egress().unwrap_or(false) == is_egress);
        Some(Vec::from_iter(rules.filter_map(|rule| rule.security_group_rule_id.clone()))).filter(|ids| !ids.is_empty())
    };
    if let Some(ids) = ids(false) {
        let revoke = cx.aws.ec2().revoke_security_group_ingress().group_id(id).set_security_group_rule_ids(Some(ids));
        cx.remove(revoke.send()).await?;
    }
    if let Some(ids) = ids(true) {
        let revoke = cx.aws.ec2().revoke_security_group_egress().group_id(id).set_security_group_rule_ids(Some(ids));
        cx.remove(revoke.send()).await?;
    }
    Ok(())
}

/// Returns the group's id. Some states record its name, which is only unique in its VPC. Then Ebb looks the id up, and returns
/// `None` if the VPC has no such group.
pub(super) async fn group_id(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    if r.physical_id.starts_with("sg-") {
        return Ok(Some(r.physical_id.clone()));
    }
    let Some(vpc) = r.address("VpcId")? else { return Err(ProviderError::malformed_id("a security group id")) };
    let name = r.physical_id.as_str();
    let call = cx.aws.ec2().describe_security_groups().filters(filter("group-name", [name])).filters(filter("vpc-id", [vpc]));
    let found = call.into_paginator().items().send().try_collect().await.about_another_resource()?;
    let ours = found.into_iter().find(|g| g.group_name() == Some(name) && g.vpc_id() == Some(vpc));
    Ok(ours.and_then(|g| g.group_id))
}
