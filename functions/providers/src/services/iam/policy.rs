//! Inline and managed policies.

use ebb_model::cdkd::inline_policy::separate_policy_name;
use ebb_model::cdkd::resource::is_placeholder;
use ebb_model::{ProvisionedBy, Row};
use futures::future::join;
use percent_encoding::percent_decode_str;

use super::{HIDDEN_NAME, principals};
use crate::blockers;
use crate::blockers::holders::{class_of_existing, holder};
use crate::prelude::*;

pub(super) struct Inline<'r> {
    name: &'r str,
    roles: Vec<&'r str>,
    groups: Vec<&'r str>,
    users: Vec<&'r str>,
}

impl<'r> Inline<'r> {
    /// Returns the policy's name and its roles, groups and users. If nothing has a policy with the recorded ID as its name, the
    /// name is that in `PolicyName`. In a parent that stays, a policy found that way needs a recorded document or a confirmation.
    pub(super) async fn find(r: &'r Resource, cx: &Cx<'_>) -> Result<Self> {
        let by_id = Inline::from_resource(r)?;
        let name = separate_policy_name(&r.physical_id, &r.properties).filter(|name| *name != by_id.name);
        let Some(name) = name else { return Ok(by_id) };
        if !by_id.documents(cx).await?.is_empty() {
            return Ok(by_id);
        }
        let by_name = Inline { name, ..by_id };
        // In a role that stays, the comparison of the documents shows that this is the stack's policy.
        let has_document =
            r.properties.get("PolicyDocument").is_some_and(|document| !document.as_str().is_some_and(is_placeholder));
        if cx.parent_stays && !has_document && !cx.run.confirms(r) && !by_name.documents(cx).await?.is_empty() {
            let message = "a policy has its PolicyName, but the state has no document that shows that it is the stack's";
            return Err(ProviderError::refuse(Code::Unproven, message));
        }
        Ok(by_name)
    }

    /// Says whether the policy is recorded for the role, the group or the user of this row.
    pub(super) fn is_in(&self, row: &Row) -> bool {
        let names = match row.resource_type.as_str() {
            "AWS::IAM::Group" => &self.groups,
            "AWS::IAM::Role" => &self.roles,
            "AWS::IAM::User" => &self.users,
            _ => return false,
        };
        row.address().is_ok_and(|id| names.iter().any(|name| name.eq_ignore_ascii_case(super::name(id))))
    }

    /// Its document in each role, group and user that has it.
    pub(super) async fn documents(&self, cx: &Cx<'_>) -> Result<Vec<String>> {
        let (iam, gone, mut found) = (cx.aws.iam(), cx.known.gone, Vec::new());
        for role in &self.roles {
            let answer = iam.get_role_policy().role_name(*role).policy_name(self.name).send().await.ignore(gone)?;
            found.extend(answer.map(|policy| policy.policy_document));
        }
        for group in &self.groups {
            let answer = iam.get_group_policy().group_name(*group).policy_name(self.name).send().await.ignore(gone)?;
            found.extend(answer.map(|policy| policy.policy_document));
        }
        for user in &self.users {
            let answer = iam.get_user_policy().user_name(*user).policy_name(self.name).send().await.ignore(gone)?;
            found.extend(answer.map(|policy| policy.policy_document));
        }
        // IAM returns a document with escapes, as in a URL.
        Ok(found.iter().map(|escaped| percent_decode_str(escaped).decode_utf8_lossy().into_owned()).collect())
    }

    /// Reads the policy's name and its roles, groups and users from the record.
    /// If the state names none of them, Ebb cannot delete the policy, and must not report a success.
    fn from_resource(r: &'r Resource) -> Result<Self> {
        let (recorded, legacy_role) = match r.provisioned_by {
            ProvisionedBy::Sdk => r.physical_id.split_once(':').unwrap_or((&r.physical_id, "")),
            // Cloud Control makes up an id that is not the name.
            ProvisionedBy::CloudControl => ("", ""),
        };
        let name = match recorded {
            "" => r.address("PolicyName")?.ok_or_else(|| ProviderError::malformed_id("a policy name"))?,
            name => name,
        };
        let legacy_role = Some(legacy_role).filter(|role| !role.is_empty());
        let (mut roles, groups, users) = (roles(r, legacy_role)?, principals(r, "Groups")?, principals(r, "Users")?);
        if roles.is_none() && groups.is_none() && users.is_none() {
            roles = legacy_role.map(|role| vec![role]);
            if roles.is_none() {
                return Err(ProviderError::skip(Code::MissingAddress, "the policy names no role, group or user in state"));
            }
        }
        let or_empty = Option::unwrap_or_default;
        Ok(Inline { name, roles: or_empty(roles), groups: or_empty(groups), users: or_empty(users) })
    }
}

/// Deletes an inline policy from each recorded role, group and user, because it only exists in those.
pub(crate) async fn policy(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let Inline { name: policy, roles, groups, users } = Inline::find(r, cx).await?;
    let iam = cx.aws.iam();
    let mut already = true;
    for role in roles {
        already &= !cx.remove(iam.delete_role_policy().role_name(role).policy_name(policy).send()).await?;
    }
    for group in groups {
        already &= !cx.remove(iam.delete_group_policy().group_name(group).policy_name(policy).send()).await?;
    }
    for user in users {
        already &= !cx.remove(iam.delete_user_policy().user_name(user).policy_name(policy).send()).await?;
    }
    Ok(Progress::gone(already))
}

/// Returns the recorded roles, or `None` if the state has no such list.
/// An old id contains a role. It replaces the recorded role if that is masked and the only one.
fn roles<'r>(r: &'r Resource, legacy_role: Option<&'r str>) -> Result<Option<Vec<&'r str>>> {
    let masked = match r.properties.get("Roles") {
        Some(Value::Array(roles)) if roles.len() == 1 => roles.first().and_then(Value::as_str),
        recorded => recorded.and_then(Value::as_str),
    };
    match legacy_role {
        Some(role) if masked.is_some_and(is_masked) => Ok(Some(vec![role])),
        _ => principals(r, "Roles"),
    }
}

/// The ARN of a customer managed policy. AWS's own policies belong to all accounts.
pub(super) fn managed_arn(r: &Resource) -> Result<&str> {
    let id = unmasked_id(r)?;
    let customers = Arn::parse(id).is_some_and(|arn| {
        !matches!(arn.account, "" | "aws") && arn.resource.strip_prefix("policy/").is_some_and(|p| !p.is_empty())
    });
    if customers { Ok(id) } else { Err(ProviderError::malformed_id("the ARN of a customer managed policy")) }
}

/// Detaches the policy from the roles, groups and users that the stack recorded, deletes its other versions and then the policy.
/// If something else has the policy, Ebb names it and changes nothing: it would lose its permissions.
pub(crate) async fn managed_policy(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let iam = cx.aws.iam();
    let arn = managed_arn(r)?;
    let attached = Attached::read(arn, "PermissionsPolicy", cx).await?;
    let others = holders([bounded_by(arn, cx).await?, attached.unrecorded(r)].concat(), cx).await?;
    if !others.is_empty() {
        let refusal = CallError::inside("DeleteConflict", "the stack does not own all users of the policy");
        return Err(blockers::in_use(refusal, &others).into());
    }
    for group in &attached.groups {
        cx.remove(iam.detach_group_policy().group_name(group).policy_arn(arn).send()).await?;
    }
    for role in &attached.roles {
        cx.remove(iam.detach_role_policy().role_name(role).policy_arn(arn).send()).await?;
    }
    for user in &attached.users {
        cx.remove(iam.detach_user_policy().user_name(user).policy_arn(arn).send()).await?;
    }
    let versions = iam.list_policy_versions().policy_arn(arn).into_paginator().items().send().try_collect().await?;
    for version in versions.iter().filter(|v| !v.is_default_version()).filter_map(|v| v.version_id()) {
        cx.remove(iam.delete_policy_version().policy_arn(arn).version_id(version).send()).await?;
    }
    cx.fence.check().await?;
    let answer = iam.delete_policy().policy_arn(arn).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    blockers::after_refusal(call, r, cx).await
}

/// The roles, groups and users from which the delete does not take the policy.
pub(crate) async fn users<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    let arn = managed_arn(r)?;
    let (attached, bounded) = join(Attached::read(arn, "PermissionsPolicy", cx), bounded_by(arn, cx)).await;
    holders([bounded?, attached?.unrecorded(r)].concat(), cx).await
}

/// A role, a group or a user that has a managed policy.
#[derive(Clone)]
struct Entity {
    /// As at the end of its type, such as `Role`.
    kind: &'static str,
    name: String,
    is_bounded: bool,
    /// The state has a secret in place of a name, which may be this one.
    may_be_secret: bool,
}

/// Returns a blocker for each of these roles, groups and users.
async fn holders<'a>(entities: Vec<Entity>, cx: &Cx<'_>) -> Blockers<'a> {
    let mut found = Vec::new();
    for Entity { kind, name, is_bounded, may_be_secret } in entities {
        let shown_name = if may_be_secret { HIDDEN_NAME } else { &name };
        let shown = format!("{} {shown_name}{}", kind.to_lowercase(), if is_bounded { " (as its boundary)" } else { "" });
        found.push(holder(shown, class_of_existing(&format!("AWS::IAM::{kind}"), &name, false, cx), cx).await?);
    }
    Ok(found)
}

#[derive(Default)]
struct Attached {
    groups: Vec<String>,
    roles: Vec<String>,
    users: Vec<String>,
}

impl Attached {
    /// Lists the groups, roles and users that have the policy as `usage`: `PermissionsPolicy` or `PermissionsBoundary`.
    async fn read(arn: &str, usage: &str, cx: &Cx<'_>) -> Result<Self> {
        let list = cx.aws.iam().list_entities_for_policy().policy_arn(arn).policy_usage_filter(usage.into());
        let mut pages = list.into_paginator().send();
        let mut found = Attached::default();
        while let Some(page) = pages.next().await.transpose()? {
            found.groups.extend(page.policy_groups().iter().filter_map(|group| group.group_name.clone()));
            found.roles.extend(page.policy_roles().iter().filter_map(|role| role.role_name.clone()));
            found.users.extend(page.policy_users().iter().filter_map(|user| user.user_name.clone()));
        }
        Ok(found)
    }

    /// Returns the groups, roles and users to which the stack did not attach the policy.
    /// Roles that name the policy themselves are deleted before it.
    fn unrecorded(&self, r: &Resource) -> Vec<Entity> {
        let kinds = [("Group", "Groups", &self.groups), ("Role", "Roles", &self.roles), ("User", "Users", &self.users)];
        let others = kinds.into_iter().flat_map(|(kind, property, found)| {
            let recorded = principals(r, property);
            let may_be_secret = recorded.is_err();
            let recorded = recorded.ok().flatten().unwrap_or_default();
            let others = found.iter().filter(move |one| !recorded.contains(&one.as_str()));
            others.map(move |name| Entity { kind, name: name.clone(), is_bounded: false, may_be_secret })
        });
        others.collect()
    }
}

/// The roles and users that have the policy as their permissions boundary. Ebb leaves it on them, because they could do more
/// without it.
async fn bounded_by(arn: &str, cx: &Cx<'_>) -> Result<Vec<Entity>> {
    let Attached { roles, users, .. } = Attached::read(arn, "PermissionsBoundary", cx).await?;
    let bounded = |kind| move |name| Entity { kind, name, is_bounded: true, may_be_secret: false };
    Ok(roles.into_iter().map(bounded("Role")).chain(users.into_iter().map(bounded("User"))).collect())
}
