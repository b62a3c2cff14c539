//! Roles and instance profiles.

use aws_sdk_iam::types::InstanceProfile;
use futures::future::join3;

use super::{deleted, name};
use crate::blockers;
use crate::blockers::holders::{class_of_existing, holder};
use crate::prelude::*;

/// Removes the role's policies, and then deletes it. A permissions boundary does not block the delete. The stack's own instance
/// profiles are deleted before. Ebb does not take the role out of others, because their instances would lose their permissions.
pub(crate) async fn role(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let iam = cx.aws.iam();
    let role = name(&r.physical_id);
    // At the same time, because a role is the last delete of most stacks.
    let (profiles, attached, inline) = join3(
        iam.list_instance_profiles_for_role().role_name(role).into_paginator().items().send().try_collect(),
        iam.list_attached_role_policies().role_name(role).into_paginator().items().send().try_collect(),
        iam.list_role_policies().role_name(role).into_paginator().items().send().try_collect(),
    )
    .await;
    let (profiles, attached, inline) = (profiles?, attached?, inline?);
    if !profiles.is_empty() {
        let refusal = CallError::inside("DeleteConflict", "the role is in an instance profile");
        return Err(blockers::in_use(refusal, &holders(&profiles, cx).await?).into());
    }
    let mut attachments = Vec::new();
    for arn in attached.iter().filter_map(|policy| policy.policy_arn()) {
        cx.remove(iam.detach_role_policy().role_name(role).policy_arn(arn).send()).await?;
        attachments.push(format!("policy {arn} (attached)"));
    }
    for policy in &inline {
        cx.remove(iam.delete_role_policy().role_name(role).policy_name(policy).send()).await?;
        attachments.push(format!("policy {policy} (inline)"));
    }
    cx.fence.check().await?;
    deleted(iam.delete_role().role_name(role).send().await, attachments)
}

/// The instance profiles that have the role.
pub(crate) async fn profiles<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let list = cx.aws.iam().list_instance_profiles_for_role().role_name(name(&r.physical_id));
    holders(&list.into_paginator().items().send().try_collect().await?, cx).await
}

/// Returns a blocker for each of these instance profiles.
async fn holders<'a>(profiles: &[InstanceProfile], cx: &Cx<'_>) -> Blockers<'a> {
    let mut found = Vec::new();
    for profile in profiles {
        let name = profile.instance_profile_name();
        let class = class_of_existing("AWS::IAM::InstanceProfile", name, false, cx);
        found.push(holder(format!("instance profile {name}"), class, cx).await?);
    }
    Ok(found)
}

/// Removes the profile's roles, and then deletes it.
/// IAM would take the credentials from a running instance, but the plan deletes the instances before.
pub(crate) async fn instance_profile(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let iam = cx.aws.iam();
    let profile = name(&r.physical_id);
    let found = iam.get_instance_profile().instance_profile_name(profile).send().await?;
    let mut attachments = Vec::new();
    for role in found.instance_profile().map(|p| p.roles()).unwrap_or_default() {
        let remove = iam.remove_role_from_instance_profile().instance_profile_name(profile).role_name(role.role_name());
        cx.remove(remove.send()).await?;
        attachments.push(format!("role {}", role.role_name()));
    }
    cx.fence.check().await?;
    deleted(iam.delete_instance_profile().instance_profile_name(profile).send().await, attachments)
}
