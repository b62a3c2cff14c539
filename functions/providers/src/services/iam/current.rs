//! What tells IAM's resources from others with the same name: their unique ids, and the documents of inline policies.

use ebb_model::cdkd::identity::unique_id;
use ebb_model::{Row, StackKey};

use super::policy::{Inline, managed_arn};
use super::recorded_name;
use crate::prelude::*;

/// Reads the role's creation time and unique ID, for the comparison with its record.
pub(crate) async fn role(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let answer = cx.aws.iam().get_role().role_name(recorded_name(r)?).send().await?;
    let found = answer.role.map(|role| Current::identified(r, instant(role.create_date()), Some(role.role_id())));
    Ok(found.unwrap_or_default())
}

/// Reads the user's creation time and unique ID, for the comparison with its record.
pub(crate) async fn user(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let answer = cx.aws.iam().get_user().user_name(recorded_name(r)?).send().await?;
    let found = answer.user.map(|user| Current::identified(r, instant(user.create_date()), Some(user.user_id())));
    Ok(found.unwrap_or_default())
}

/// Reads the group's creation time and unique ID, for the comparison with its record.
pub(crate) async fn group(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let answer = cx.aws.iam().get_group().group_name(recorded_name(r)?).max_items(1).send().await?;
    let found = answer.group.map(|group| Current::identified(r, instant(group.create_date()), Some(group.group_id())));
    Ok(found.unwrap_or_default())
}

/// Reads the profile's creation time and unique ID, for the comparison with its record.
pub(crate) async fn instance_profile(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let answer = cx.aws.iam().get_instance_profile().instance_profile_name(recorded_name(r)?).send().await?;
    let to_current = |profile: aws_sdk_iam::types::InstanceProfile| {
        Current::identified(r, instant(profile.create_date()), Some(profile.instance_profile_id()))
    };
    Ok(answer.instance_profile.map(to_current).unwrap_or_default())
}

/// Reads the policy's creation time and unique ID, for the comparison with its record.
pub(crate) async fn managed_policy(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let Some(policy) = cx.aws.iam().get_policy().policy_arn(managed_arn(r)?).send().await?.policy else {
        return Ok(Current::default());
    };
    let created_at = policy.create_date().and_then(instant);
    Ok(Current::identified(r, created_at, policy.policy_id()))
}

/// The documents of an inline policy in its roles, groups and users.
pub(crate) async fn policy(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    Ok(as_setting(Inline::find(r, cx).await?.documents(cx).await?))
}

fn as_setting(documents: Vec<String>) -> Current {
    Current::setting(documents.into_iter().map(|document| json!({ "PolicyDocument": document })))
}

/// Like [`policy`], but refuses the policy if someone has created one of the stack's roles, groups or users again. The same
/// template gives the new one an equal policy with the same name. cdkd does that in `providers/iam-policy/principal-identity.ts`.
pub(crate) async fn policy_of_own(r: &Resource, cx: &Cx<'_>) -> Result<Current> {
    let inline = Inline::find(r, cx).await?;
    let documents = inline.documents(cx).await?;
    if !documents.is_empty() {
        check_principals(r, |row| inline.is_in(row), cx).await?;
    }
    Ok(as_setting(documents))
}

/// Refuses `r` if someone has created one of the stack's roles, groups and users again for which `is_named` holds. What the new one has
/// was not given to it by `r`.
pub(super) async fn check_principals(r: &Resource, is_named: impl Fn(&Row) -> bool, cx: &Cx<'_>) -> Result<()> {
    for row in cx.inventory.rows().await?.iter() {
        if is_named(row) && unique_id(row).is_some() && is_created_again(row, r, cx).await? {
            let message = "someone has created its role, group or user again, so Ebb does not change that one";
            return Err(ProviderError::refuse(Code::Changed, message));
        }
    }
    Ok(())
}

/// Says whether the role, the group or the user with the name of `row` has another unique ID than the recorded one.
async fn is_created_again(row: &Row, r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    let key = StackKey::new("", &r.stack, &r.region);
    let Ok(principal) = row.to_resource(&key, true) else { return Ok(false) };
    let answer = match principal.resource_type.as_str() {
        "AWS::IAM::Group" => group(&principal, cx).await,
        "AWS::IAM::User" => user(&principal, cx).await,
        _ => role(&principal, cx).await,
    };
    Ok(unless_gone(answer, cx)?.is_some_and(|found| found.has_recorded_id(&principal) == Some(false)))
}
