//! Users. Ebb first removes every membership, policy, password, key, device and certificate, because each of them blocks the
//! delete.

use ebb_model::provider::blockers::Identity;

use super::{deleted, name, recorded_name};
use crate::blockers::holders::departs;
use crate::prelude::*;

/// Removes the user's memberships, policies, credentials and boundary, and then deletes it.
pub(crate) async fn user(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let user = recorded_name(r)?;
    cx.aws.iam().get_user().user_name(user).send().await?;
    let mut attachments = grants(user, cx).await?;
    attachments.extend(sign_in(user, cx).await?);
    if !cx.has_time() {
        return Ok(Progress::in_progress(Duration::ZERO, "Ebb is removing what is attached to the user"));
    }
    attachments.extend(credentials(user, cx).await?);
    let iam = cx.aws.iam();
    cx.remove(iam.delete_user_permissions_boundary().user_name(user).send()).await?;
    cx.fence.check().await?;
    deleted(iam.delete_user().user_name(user).send().await, attachments)
}

/// The user's access keys that a stack has retained, or that another stack records. They would be deleted with the user. cdkd spares
/// the same keys: <https://github.com/go-to-k/cdkd/blob/v0.390.2/src/deployment/stack-access-keys.ts>
pub(crate) async fn keys_that_stay<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    const ACCESS_KEY: &str = "AWS::IAM::AccessKey";
    let listing = cx.aws.iam().list_access_keys().user_name(recorded_name(r)?);
    let keys = listing.into_paginator().items().send().try_collect().await?;
    let mut found = Vec::new();
    for id in keys.iter().filter_map(|key| key.access_key_id()) {
        if departs(ACCESS_KEY, id, cx).await? {
            continue;
        }
        let key = Identity { resource_type: ACCESS_KEY.to_owned(), physical_id: id.to_owned() };
        let why = if let Some(stack) = cx.inventory.retaining_stack(&key).await? {
            format!("the stack {stack} has retained its access key {id}")
        } else if let Some(stack) = cx.inventory.other_stack(&key).await? {
            format!("the stack {stack} records its access key {id}")
        } else {
            continue;
        };
        found.push(FoundBlocker::new(Class::Relying, format!("the access key {id}")).explained(why));
    }
    Ok(found)
}

/// Removes the user's memberships and policies, and returns their names for people.
async fn grants(user: &str, cx: &Cx<'_>) -> Result<Vec<String>> {
    let iam = cx.aws.iam();
    let mut attachments = Vec::new();
    let groups = iam.list_groups_for_user().user_name(user).into_paginator().items().send().try_collect().await?;
    for group in groups.iter().map(|group| group.group_name()) {
        cx.remove(iam.remove_user_from_group().group_name(group).user_name(user).send()).await?;
        attachments.push(format!("group {group}"));
    }
    let attached = iam.list_attached_user_policies().user_name(user).into_paginator().items().send().try_collect().await?;
    for arn in attached.iter().filter_map(|policy| policy.policy_arn()) {
        cx.remove(iam.detach_user_policy().user_name(user).policy_arn(arn).send()).await?;
        attachments.push(format!("policy {arn} (attached)"));
    }
    let inline = iam.list_user_policies().user_name(user).into_paginator().items().send().try_collect().await?;
    for policy in &inline {
        cx.remove(iam.delete_user_policy().user_name(user).policy_name(policy).send()).await?;
        attachments.push(format!("policy {policy} (inline)"));
    }
    Ok(attachments)
}

/// Removes the password, access keys and MFA devices, and returns their names for people.
/// A virtual device is a separate resource, so Ebb also deletes it.
async fn sign_in(user: &str, cx: &Cx<'_>) -> Result<Vec<String>> {
    let iam = cx.aws.iam();
    let mut attachments = Vec::new();
    if cx.remove(iam.delete_login_profile().user_name(user).send()).await? {
        attachments.push("a password".to_owned());
    }
    let keys = iam.list_access_keys().user_name(user).into_paginator().items().send().try_collect().await?;
    for key in keys.iter().filter_map(|key| key.access_key_id()) {
        cx.remove(iam.delete_access_key().user_name(user).access_key_id(key).send()).await?;
        attachments.push(format!("access key {key}"));
    }
    let devices = iam.list_mfa_devices().user_name(user).into_paginator().items().send().try_collect().await?;
    for serial in devices.iter().map(|device| device.serial_number()) {
        cx.remove(iam.deactivate_mfa_device().user_name(user).serial_number(serial).send()).await?;
        if serial.starts_with("arn:") && serial.contains(":mfa/") {
            cx.remove(iam.delete_virtual_mfa_device().serial_number(serial).send()).await?;
        }
        attachments.push(format!("MFA device {serial}"));
    }
    Ok(attachments)
}

/// Removes SSH keys, service-specific credentials and signing certificates, and returns their names for people.
async fn credentials(user: &str, cx: &Cx<'_>) -> Result<Vec<String>> {
    let iam = cx.aws.iam();
    let mut attachments = Vec::new();
    let keys = iam.list_ssh_public_keys().user_name(user).into_paginator().items().send().try_collect().await?;
    for key in keys.iter().map(|key| key.ssh_public_key_id()) {
        cx.remove(iam.delete_ssh_public_key().user_name(user).ssh_public_key_id(key).send()).await?;
        attachments.push(format!("SSH key {key}"));
    }
    let mut marker = None;
    loop {
        let page = iam.list_service_specific_credentials().user_name(user).set_marker(marker).send().await?;
        for id in page.service_specific_credentials().iter().map(|credential| credential.service_specific_credential_id()) {
            let delete = iam.delete_service_specific_credential().user_name(user).service_specific_credential_id(id);
            cx.remove(delete.send()).await?;
            attachments.push(format!("service credential {id}"));
        }
        marker = page.marker().map(str::to_owned);
        if !page.is_truncated() || marker.is_none() {
            break;
        }
    }
    let certificates = iam.list_signing_certificates().user_name(user).into_paginator().items().send().try_collect().await?;
    for id in certificates.iter().map(|certificate| certificate.certificate_id()) {
        cx.remove(iam.delete_signing_certificate().user_name(user).certificate_id(id).send()).await?;
        attachments.push(format!("signing certificate {id}"));
    }
    Ok(attachments)
}

/// Deletes an access key. Without a user name, IAM searches the keys of the caller, and its not-found error would hide a key that
/// still exists. If the state does not record the user, Ebb asks IAM.
pub(crate) async fn access_key(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let iam = cx.aws.iam();
    let key = r.physical_id.as_str();
    check_id(!key.is_empty() && key.bytes().all(|b| b.is_ascii_alphanumeric()), "an access key id")?;
    let user = match r.address("UserName") {
        Ok(Some(user)) => name(user).to_owned(),
        Ok(None) | Err(_) => iam.get_access_key_last_used().access_key_id(key).send().await?.user_name.unwrap_or_default(),
    };
    if user.is_empty() {
        return Err(ProviderError::skip(Code::MissingAddress, "neither the state nor IAM knows the access key's user"));
    }
    iam.delete_access_key().user_name(user).access_key_id(key).send().await.deleted()
}
