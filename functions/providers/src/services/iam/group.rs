//! Groups, and the memberships that a stack added to them.

use ebb_model::cdkd::resource::holds_mask;
use ebb_model::{Row, json};

use super::{HIDDEN_NAME, deleted, name, principals, recorded_name};
use crate::blockers::holders::departs;
use crate::prelude::*;

/// Removes the group's policies and members, and then deletes it.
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

/// The members that no resource of the run has added. They would lose the group's permissions.
pub(crate) async fn foreign_members<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let group = recorded_name(r)?;
    let members = cx.aws.iam().get_group().group_name(group).into_paginator().items().send().try_collect().await?;
    let mut found = Vec::new();
    for user in members.iter().map(|member| member.user_name()) {
        if !departs("AWS::IAM::User", user, cx).await? && !cx.inventory.rows().await?.iter().any(|row| adds(row, user, group)) {
            let user = if cx.inventory.rows().await?.iter().any(adds_secret_user) { HIDDEN_NAME } else { user };
            let why = format!("the user {user} is a member, and this stack has not added it");
            found.push(FoundBlocker::new(Class::Relying, format!("the user {user}")).explained(why));
        }
    }
    Ok(found)
}

fn adds_secret_user(row: &Row) -> bool {
    row.resource_type == "AWS::IAM::UserToGroupAddition" && holds_mask(&row.properties)
}

/// Says whether this record makes `user` a member of `group`.
fn adds(row: &Row, user: &str, group: &str) -> bool {
    let names = |property: &str, wanted: &str| {
        let listed = row.properties.get(property).map(json::items).unwrap_or_default();
        listed.iter().filter_map(Value::as_str).any(|one| name(one).eq_ignore_ascii_case(wanted))
    };
    match row.resource_type.as_str() {
        "AWS::IAM::UserToGroupAddition" => names("GroupName", group) && names("Users", user),
        "AWS::IAM::User" => names("Groups", group) && row.address().is_ok_and(|id| name(id).eq_ignore_ascii_case(user)),
        _ => false,
    }
}

/// The recorded id does not identify anything in AWS. Ebb removes the recorded users from the recorded group; other members stay.
pub(crate) async fn user_to_group_addition(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let group = name(required(r, "GroupName")?);
    let users = principals(r, "Users")?.ok_or_else(|| ProviderError::missing("Users"))?;
    let is_named = |row: &Row| {
        let is = |wanted: &str| row.address().is_ok_and(|id| name(id).eq_ignore_ascii_case(wanted));
        match row.resource_type.as_str() {
            "AWS::IAM::Group" => is(group),
            "AWS::IAM::User" => users.iter().any(|user| is(user)),
            _ => false,
        }
    };
    super::current::check_principals(r, is_named, cx).await?;
    let mut already = true;
    for user in users {
        already &= !cx.remove(cx.aws.iam().remove_user_from_group().group_name(group).user_name(user).send()).await?;
    }
    Ok(Progress::gone(already))
}
