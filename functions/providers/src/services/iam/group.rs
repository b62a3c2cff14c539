//! Groups, and the memberships that a stack added to them.

use super::{deleted, name, principals, recorded_name};
use crate::prelude::*;

/// Ebb reads the members from IAM, because members that are not in the state block the delete too.
pub(crate) async fn group(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let iam = cx.aws.iam();
    let group = recorded_name(r)?;
    let mut attachments = Vec::new();

    let attached = iam.list_attached_group_policies().group_name(group).into_paginator().items().send().try_collect().await?;
    for arn in attached.iter().filter_map(|policy| policy.policy_arn()) {
        cx.remove(iam.detach_group_policy().group_name(group).policy_arn(arn).send()).await?;
        attachments.push(format!("policy {arn} (attached)"));
    }
    let inline = iam.list_group_policies().group_name(group).into_paginator().items().send().try_collect().await?;
    for policy in &inline {
        cx.remove(iam.delete_group_policy().group_name(group).policy_name(policy).send()).await?;
        attachments.push(format!("policy {policy} (inline)"));
    }
    let members = iam.get_group().group_name(group).into_paginator().items().send().try_collect().await?;
    for user in members.iter().map(|member| member.user_name()) {
        if !cx.has_time() {
            return Ok(Progress::in_progress(Duration::ZERO, "Ebb is removing the users from the group"));
        }
        cx.remove(iam.remove_user_from_group().group_name(group).user_name(user).send()).await?;
        attachments.push(format!("user {user}"));
    }
    cx.fence.check().await?;
    deleted(iam.delete_group().group_name(group).send().await, attachments)
}

/// The recorded id does not identify anything in AWS. Ebb removes the recorded users from the recorded group; other members stay.
pub(crate) async fn user_to_group_addition(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let group = name(required(r, "GroupName")?);
    let users = principals(r, "Users")?.ok_or_else(|| ProviderError::missing("Users"))?;
    let mut already = true;
    for user in users {
        already &= !cx.remove(cx.aws.iam().remove_user_from_group().group_name(group).user_name(user).send()).await?;
    }
    Ok(Progress::gone(already))
}
