//! Security groups. Standalone rules are separate resources; see `security_group_rule.rs`.

use aws_sdk_ec2::types::SecurityGroupRule;
use ebb_core::{Progress, Resource};

use super::interfaces::{InterfaceFilter, release_lambda_interfaces};
use super::{dependents, filter};
use crate::Cx;
use crate::call::{CallError, CallResult, DeleteResult, ProviderError};
use crate::classify::is_in_use;

/// For rules of other groups that refer to this one, Ebb names their groups and does not change them. If two groups of a stack
/// refer to each other, each one removes its own rules.
pub(crate) async fn security_group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let Some(id) = group_id(r, cx).await? else { return Ok(Progress::AlreadyGone) };
    let call = match cx.aws.ec2().delete_security_group().group_id(&id).send().await.map_err(CallError::from) {
        Ok(_) => return Ok(Progress::DELETED),
        Err(call) if is_in_use(&call, cx.known) => call,
        Err(call) => return Err(call.into()),
    };
    let left = release_lambda_interfaces(cx, &InterfaceFilter::group(&id)).await?;
    if let Some(progress) = left.lambda_only(cx) {
        return Ok(progress);
    }
    let rules = dependents::groups_that_refer_to(cx, &id).await;
    if !rules.is_empty() && left.lambdas.is_empty() && left.others.is_empty() {
        revoke_references(&id, cx).await?;
    }
    Err(call.in_use_by([left.lambdas, left.others, rules].concat()).into())
}

/// Removes the group's own rules that refer to other groups, which AWS would refuse to delete. Nothing uses the group any more,
/// so the rules have no effect.
async fn revoke_references(id: &str, cx: &Cx<'_>) -> Result<(), ProviderError> {
    let rules = cx.aws.ec2().describe_security_group_rules().filters(filter("group-id", [id])).into_paginator().items().send();
    let rules = rules.try_collect().await.of_another_resource()?;
    let refers = |rule: &&SecurityGroupRule| {
        let other = rule.referenced_group_info().and_then(|group| group.group_id());
        rule.group_id() == Some(id) && other.is_some_and(|other| other != id)
    };
    let (egress, ingress): (Vec<_>, Vec<_>) = rules.iter().filter(refers).partition(|rule| rule.is_egress() == Some(true));
    let ids = |rules: Vec<&SecurityGroupRule>| {
        Some(rules.into_iter().filter_map(|rule| rule.security_group_rule_id.clone()).collect::<Vec<_>>())
            .filter(|ids| !ids.is_empty())
    };
    if let Some(ids) = ids(ingress) {
        cx.fence.check().await?;
        let revoke = cx.aws.ec2().revoke_security_group_ingress().group_id(id).set_security_group_rule_ids(Some(ids));
        revoke.send().await.ignore(cx.known.gone)?;
    }
    if let Some(ids) = ids(egress) {
        cx.fence.check().await?;
        let revoke = cx.aws.ec2().revoke_security_group_egress().group_id(id).set_security_group_rule_ids(Some(ids));
        revoke.send().await.ignore(cx.known.gone)?;
    }
    Ok(())
}

/// The recorded id. Some states record the group's name, which is only unique in its VPC.
async fn group_id(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>, ProviderError> {
    if r.physical_id.starts_with("sg-") {
        return Ok(Some(r.physical_id.clone()));
    }
    let Some(vpc) = r.address("VpcId")? else { return Err(ProviderError::malformed_id("a security group id")) };
    let name = r.physical_id.as_str();
    let call = cx.aws.ec2().describe_security_groups().filters(filter("group-name", [name])).filters(filter("vpc-id", [vpc]));
    let found = call.into_paginator().items().send().try_collect().await.of_another_resource()?;
    let ours = found.into_iter().find(|g| g.group_name() == Some(name) && g.vpc_id() == Some(vpc));
    Ok(ours.and_then(|g| g.group_id))
}
