//! AppConfig. If its protection applies, AWS refuses to delete an environment or a profile that an application has read lately.
//! No call tells whether one has, so the protection counts as on. It has no switch: the delete itself bypasses it.

pub(super) mod versions;

use aws_sdk_appconfig::types::DeletionProtectionCheck;

use crate::prelude::*;

/// Returns the recorded `DeletionProtectionCheck`: `APPLY`, `BYPASS` or `ACCOUNT_DEFAULT`.
/// Only the state has it, and Cloud Control does not pass it to its handler.
fn recorded(r: &Resource) -> Option<&str> {
    r.properties.get("DeletionProtectionCheck")?.as_str()
}

/// Says whether the delete may bypass the protection: the record says `BYPASS`, or `removeProtection` applies to this resource.
fn may_bypass(r: &Resource, cx: &Cx<'_>) -> bool {
    cx.run.options.remove_protection && !cx.protection_stays || recorded(r) == Some("BYPASS")
}

/// Returns `"on"` if the record or the account's setting protects the resource, or `None` if not or if the delete may bypass it.
pub(crate) async fn protection(r: &Resource, cx: &Cx<'_>) -> Result<Option<String>> {
    if may_bypass(r, cx) {
        return Ok(None);
    }
    if recorded(r) == Some("APPLY") {
        return Ok(on(true));
    }
    let settings = cx.aws.appconfig().get_account_settings().send().await.about_another_resource();
    let protection = contents::unless_denied(settings, cx)?.and_then(|settings| settings.deletion_protection);
    Ok(on(protection.is_some_and(|protection| protection.enabled == Some(true))))
}

/// Always fails, because AppConfig has no such switch. With `removeProtection`, [`protection`] finds nothing to switch off.
pub(crate) fn set_protection(_: &Resource, _: &Cx<'_>, _: Option<&str>) -> impl Future<Output = Result<()>> {
    std::future::ready(Err(ProviderError::refuse(Code::Protected, "AppConfig has no switch for the protection of one resource")))
}

/// The IDs of the application, and of the environment or the profile in it.
pub(super) fn ids(r: &Resource) -> Result<(&str, &str)> {
    let id = unmasked_id(r)?;
    let (application, id) =
        id.split_once('|').map_or_else(|| required(r, "ApplicationId").map(|application| (application, id)), Ok)?;
    check_id(fits_path(application) && fits_path(id), "an ID, alone or after its application's")?;
    Ok((application, id))
}

/// Deletes an environment or a profile, bypassing its protection, once its blockers are cleared. Returns `None`, which leaves it
/// to Cloud Control, if Ebb may not bypass the protection, the call is denied or the resource is missing.
pub(crate) async fn force(r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    if !may_bypass(r, cx) {
        return Ok(None);
    }
    if let Some(progress) = crate::blockers::clear(r, cx).await? {
        return Ok(Some(progress));
    }
    let (application, id) = ids(r)?;
    let (client, bypass) = (cx.aws.appconfig(), DeletionProtectionCheck::Bypass);
    cx.fence.check().await?;
    if r.resource_type == "AWS::AppConfig::Environment" {
        let delete = client.delete_environment().application_id(application).environment_id(id);
        return contents::forced(delete.deletion_protection_check(bypass).send().await, cx);
    }
    let delete = client.delete_configuration_profile().application_id(application).configuration_profile_id(id);
    contents::forced(delete.deletion_protection_check(bypass).send().await, cx)
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::testing::{Bench, Script, assert_fenced};

    const KINDS: [(&str, &str); 2] = [("Environment", "environments"), ("ConfigurationProfile", "configurationprofiles")];

    fn bench(kind: &str, id: &str, check: &str) -> Bench {
        Bench::new(&format!("AWS::AppConfig::{kind}"), id, json!({"ApplicationId": "app1", "DeletionProtectionCheck": check}))
    }

    fn account(enabled: bool) -> Script {
        Script::new().json(&["GET", "/settings"], 200, json!({"DeletionProtection": {"Enabled": enabled}}))
    }

    #[tokio::test]
    async fn the_stack_or_the_account_can_protect_it() {
        for (kind, _) in KINDS {
            for (check, script, is_protected) in [
                ("APPLY", Script::new(), true),
                ("BYPASS", Script::new(), false),
                ("ACCOUNT_DEFAULT", account(true), true),
                ("ACCOUNT_DEFAULT", account(false), false),
                ("ACCOUNT_DEFAULT", Script::fails("AccessDeniedException", "no"), false),
            ] {
                let checked = bench(kind, "app1|id1", check).preflight(&script).await;
                assert_eq!(matches!(checked, Preflight::Refuses { reason: Code::Protected, .. }), is_protected, "{check}");
                assert_eq!(checked == Preflight::Clear, !is_protected, "{check}");
            }
        }
    }

    #[tokio::test]
    async fn only_the_stack_or_the_request_bypasses_the_protection() {
        for (kind, path) in KINDS {
            let mut by_request = bench(kind, "id1", "APPLY");
            by_request.run.options.remove_protection = true;
            let path = format!("/applications/app1/{path}/id1");
            for mut bench in [by_request, bench(kind, "app1|id1", "BYPASS")] {
                assert_eq!(bench.preflight(&Script::new()).await, Preflight::Clear);
                let script = Script::new().on(&["DELETE", &path], 204, "");
                assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
                assert_eq!(script.headers("x-amzn-deletion-protection-check"), ["BYPASS"]);
                for code in ["AccessDeniedException", "ResourceNotFoundException"] {
                    let script = Script::new().json_error(&["DELETE", &path], code, "no").cloud_control_deletes();
                    assert_eq!(bench.next(script).await, Ok(Progress::DELETED));
                }
                assert_fenced(bench, Script::new()).await;
            }
            let mut unprotected = bench(kind, "app1|id1", "ACCOUNT_DEFAULT");
            assert_eq!(unprotected.next(Script::new().cloud_control_deletes()).await, Ok(Progress::DELETED));
        }
    }

    #[tokio::test]
    async fn a_refusal_of_aws_names_the_option_that_helps() {
        let message = "Environment Beta is actively being used in your application and cannot be deleted.";
        let event =
            json!({"RequestToken": "t", "OperationStatus": "FAILED", "ErrorCode": "InvalidRequest", "StatusMessage": message});
        let script = Script::new().json(&["DeleteResource"], 200, json!({"ProgressEvent": event}));
        assert_eq!(bench("Environment", "app1|id1", "ACCOUNT_DEFAULT").next(script).await.unwrap_err().reason, Code::Protected);
    }

    #[tokio::test]
    async fn a_bound_run_bypasses_the_protection_only_if_its_plan_shows_that() {
        let mut bench = bench("Environment", "app1|id1", "ACCOUNT_DEFAULT");
        (bench.run.options.remove_protection, bench.run.dry_run) = (true, true);
        for is_on in [true, false] {
            assert_eq!(bench.plans_to_unprotect(&account(is_on)).await, is_on);
        }
        (bench.run.dry_run, bench.protection_stays) = (false, true);
        assert_eq!(bench.delete(&account(true)).await.unwrap_err().reason, Code::NotInPlan);
        assert_eq!(bench.next(account(false).cloud_control_deletes()).await, Ok(Progress::DELETED));
    }
}
