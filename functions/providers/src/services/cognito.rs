//! Cognito: user pools. UpdateUserPool resets every setting that the request leaves out, so Ebb changes the protection of a
//! pool together with all other settings. AWS stores a deleted pool for 14 days, and only AWS Support can restore it.

pub(super) mod domains;

use aws_sdk_cognitoidentityprovider::types::{DeletionProtectionType, UserPoolType};

use crate::prelude::*;

const SMS_ROLE_ERRORS: &[&str] = &["InvalidSmsRoleAccessPolicyException", "InvalidSmsRoleTrustRelationshipException"];

/// Deletes a user pool. If AWS refuses because it is in use, Ebb deals with its domains.
pub(crate) async fn user_pool(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let pool = physical_id(r, "a user pool id")?;
    let answer = cx.aws.cognito().delete_user_pool().user_pool_id(pool).send().await;
    let Some(call) = answer.in_use(cx)? else { return Ok(Progress::DELETED) };
    crate::blockers::after_refusal(call, r, cx).await
}

async fn describe(pool: &str, cx: &Cx<'_>) -> Result<UserPoolType, CallError> {
    let answer = cx.aws.cognito().describe_user_pool().user_pool_id(pool).send().await?;
    Ok(answer.user_pool.unwrap_or_else(|| UserPoolType::builder().build()))
}

/// Returns `"on"` if the pool has deletion protection, or `None` if not.
pub(crate) async fn protection(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    let found = describe(physical_id(r, "a user pool id")?, cx).await?;
    Ok(on(found.deletion_protection == Some(DeletionProtectionType::Active)))
}

/// Switches the pool's deletion protection on, or off for `None`, and sends its other settings back unchanged.
pub(crate) async fn set_protection(r: &Resource, cx: &Cx<'_>, to: Option<&str>) -> Result<()> {
    let pool = physical_id(r, "a user pool id")?;
    let found = describe(pool, cx).await?;
    let to = if to.is_some() { DeletionProtectionType::Active } else { DeletionProtectionType::Inactive };
    // Ebb sends all other settings back unchanged.
    let days = found.policies().and_then(|p| p.password_policy()).map_or(0, |p| p.temporary_password_validity_days);
    let admin = found.admin_create_user_config.map(|mut admin| {
        // DescribeUserPool returns this setting next to the one that replaced it, but UpdateUserPool refuses both together.
        if days != 0 {
            admin.unused_account_validity_days = 0;
        }
        admin
    });
    let sms_role = found.sms_configuration.as_ref().map(|sms| sms.sns_caller_arn().to_owned());
    let update = cx.aws.cognito().update_user_pool().user_pool_id(pool).deletion_protection(to);
    let answer = update
        .set_account_recovery_setting(found.account_recovery_setting)
        .set_acr_configuration(found.acr_configuration)
        .set_admin_create_user_config(admin)
        .set_auto_verified_attributes(found.auto_verified_attributes)
        .set_device_configuration(found.device_configuration)
        .set_email_configuration(found.email_configuration)
        .set_email_verification_message(found.email_verification_message)
        .set_email_verification_subject(found.email_verification_subject)
        .set_issuer_configuration(found.issuer_configuration)
        .set_key_configuration(found.key_configuration)
        .set_lambda_config(found.lambda_config)
        .set_mfa_configuration(found.mfa_configuration)
        .set_policies(found.policies)
        .set_pool_name(found.name)
        .set_sms_authentication_message(found.sms_authentication_message)
        .set_sms_configuration(found.sms_configuration)
        .set_sms_verification_message(found.sms_verification_message)
        .set_user_attribute_update_settings(found.user_attribute_update_settings)
        .set_user_pool_add_ons(found.user_pool_add_ons)
        .set_user_pool_tags(found.user_pool_tags)
        .set_user_pool_tier(found.user_pool_tier)
        .set_verification_message_template(found.verification_message_template)
        .send()
        .await;
    answer.map_err(|error| naming_role(error.into(), sms_role.as_deref()))?;
    Ok(())
}

/// Replaces the message of an error about the SMS role by one that names the role and says what to do.
/// Cognito blames the trust policy also if the role is deleted: <https://github.com/awslabs/nx-plugin-for-aws/pull/631>
fn naming_role(mut error: CallError, sms_role: Option<&str>) -> CallError {
    if error.is(SMS_ROLE_ERRORS)
        && let Some(role) = sms_role
    {
        error.message = format!(
            "Cognito changes the pool's protection only if it can use the SMS role {role}, which may be deleted. Create that role \
             again with its trust policy and sns:Publish, or give the pool another SMS role"
        );
    }
    error
}

#[cfg(test)]
mod tests;
