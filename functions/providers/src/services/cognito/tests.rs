use ebb_model::provider::blockers::Course;
use ebb_model::{Code, DeleteError, ErrorKind, Preflight, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_not_addressed, assert_passes, assert_protection};

const POOL: &str = "us-east-1_AbCdEfGhI";
const DESCRIBE: &[&str] = &[".DescribeUserPool ", POOL];
const DELETE: &[&str] = &[".DeleteUserPool ", POOL];
const OFF: &[&str] = &[".UpdateUserPool ", POOL, "\"DeletionProtection\":\"INACTIVE\""];
const ON: &[&str] = &[".UpdateUserPool ", POOL, "\"DeletionProtection\":\"ACTIVE\""];
const GONE: &str = "ResourceNotFoundException";
const INVALID: &str = "InvalidParameterException";
const PROTECTED: &str =
    "The user pool cannot be deleted because deletion protection is activated. Deletion protection must be inactivated first.";
const DOMAIN: &str = "User pool cannot be deleted. It has a domain configured that should be deleted first.";

fn pool() -> Bench {
    Bench::new("AWS::Cognito::UserPool", POOL, json!({}))
}

fn unprotecting() -> Bench {
    let mut bench = pool();
    bench.run.options.remove_protection = true;
    bench
}

fn emptying() -> Bench {
    let mut bench = pool();
    bench.run.options.delete_data = true;
    bench
}

fn described(protection: &str) -> Value {
    json!({ "UserPool": { "Id": POOL, "Name": "shop", "DeletionProtection": protection } })
}

#[track_caller]
fn in_progress_for(answer: Result<Progress, DeleteError>, seconds: u64) {
    assert!(
        matches!(&answer, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == seconds),
        "{answer:?}"
    );
}

#[tokio::test]
async fn one_call_deletes_a_pool_and_a_missing_one_counts_as_deleted() {
    let script = Script::new().json(DELETE, 200, json!({}));
    assert_eq!(pool().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
    assert_eq!(pool().delete(&Script::new().json_error(DELETE, GONE, "no")).await, Ok(Progress::AlreadyGone));
    let script = Script::new().json_error(DESCRIBE, GONE, "no");
    assert_eq!(unprotecting().delete(&script).await, Ok(Progress::AlreadyGone));
}

#[tokio::test]
async fn a_protected_pool_is_kept_without_remove_protection() {
    let error = pool().delete(&Script::new().json_error(DELETE, INVALID, PROTECTED)).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Protected, Code::Protected.to_string()));
    assert!(error.message.starts_with("deletion protection is on"), "{}", error.message);
}

/// UpdateUserPool resets the settings that it does not get, and the delete may still fail afterwards.
#[tokio::test]
async fn changing_the_protection_keeps_all_other_settings() {
    let settings = json!({
        "Name": "shop",
        "Policies": { "PasswordPolicy": { "MinimumLength": 14, "TemporaryPasswordValidityDays": 3 } },
        "DeletionProtection": "ACTIVE",
        "LambdaConfig": { "PreSignUp": "arn:aws:lambda:us-east-1:123456789012:function:check" },
        "AutoVerifiedAttributes": ["email"],
        "SmsVerificationMessage": "sms {####}",
        "EmailVerificationMessage": "mail {####}",
        "EmailVerificationSubject": "subject",
        "VerificationMessageTemplate": { "DefaultEmailOption": "CONFIRM_WITH_LINK" },
        "SmsAuthenticationMessage": "auth {####}",
        "UserAttributeUpdateSettings": { "AttributesRequireVerificationBeforeUpdate": ["email"] },
        "MfaConfiguration": "OPTIONAL",
        "DeviceConfiguration": { "ChallengeRequiredOnNewDevice": true },
        "EmailConfiguration": { "EmailSendingAccount": "DEVELOPER" },
        "SmsConfiguration": { "SnsCallerArn": "arn:aws:iam::123456789012:role/Sms" },
        "UserPoolTags": { "team": "shop" },
        "AdminCreateUserConfig": { "AllowAdminCreateUserOnly": true, "UnusedAccountValidityDays": 3 },
        "UserPoolAddOns": { "AdvancedSecurityMode": "AUDIT" },
        "AccountRecoverySetting": { "RecoveryMechanisms": [{ "Priority": 1, "Name": "verified_email" }] },
        "UserPoolTier": "PLUS",
    });
    let script = || Script::new().json(DESCRIBE, 200, json!({ "UserPool": settings.clone() }));
    let mut bench = unprotecting();
    in_progress_for(bench.delete(&script()).await, 0);
    let flips = script().json(DESCRIBE, 200, json!({ "UserPool": settings.clone() })).json(OFF, 200, json!({})).json(
        DELETE,
        200,
        json!({}),
    );
    assert_eq!(bench.delete(&flips).await, Ok(Progress::DELETED));
    let flip = &flips.seen()[2];
    let sent: Value = serde_json::from_str(&flip[flip.find('{').unwrap()..]).unwrap();
    for (name, value) in settings.as_object().unwrap() {
        match name.as_str() {
            "DeletionProtection" => assert_eq!(sent[name], "INACTIVE"),
            "Name" => assert_eq!(sent["PoolName"], *value),
            // AWS refuses a number of days next to the one of the password policy; 0 means none.
            "AdminCreateUserConfig" => {
                assert_eq!(sent[name], json!({ "AllowAdminCreateUserOnly": true, "UnusedAccountValidityDays": 0 }));
            }
            "Policies" => {
                let policy = &sent[name]["PasswordPolicy"];
                assert_eq!((&policy["MinimumLength"], &policy["TemporaryPasswordValidityDays"]), (&json!(14), &json!(3)));
            }
            "DeviceConfiguration" => assert_eq!(sent[name]["ChallengeRequiredOnNewDevice"], true),
            _ => assert_eq!(sent[name], *value, "{name}"),
        }
    }
}

#[tokio::test]
async fn other_errors_are_final() {
    let bad = Script::new().json_error(DELETE, INVALID, "1 validation error detected");
    assert_eq!(pool().delete(&bad).await.unwrap_err().kind, ErrorKind::Fatal, "validation is not absence");
}

fn with_domains() -> Value {
    json!({ "UserPool": { "Id": POOL, "Domain": "shop", "CustomDomain": "login.example.com" } })
}

fn in_use() -> Script {
    Script::new().json_error(DELETE, INVALID, DOMAIN)
}

/// Adds the reads of both domains.
fn domains(script: Script, status: &str) -> Script {
    let domain = json!({ "DomainDescription": { "Status": status } });
    let script = script.json(DESCRIBE, 200, with_domains());
    script.json(&[".DescribeUserPoolDomain ", "shop"], 200, domain.clone()).json(
        &[".DescribeUserPoolDomain ", "login"],
        200,
        domain,
    )
}

#[tokio::test]
async fn without_delete_data_the_check_and_the_delete_name_the_domain_that_no_state_records() {
    let mut bench = unprotecting();
    bench.inventory.add("AWS::Cognito::UserPoolDomain", &format!("{POOL}|shop"), Course::Goes);
    let Preflight::Refuses { reason, message } = bench.preflight(&domains(Script::new(), "ACTIVE")).await else { panic!() };
    assert!(reason == Code::DataGuard && message.contains("login.example.com") && !message.contains("shop"), "{message}");
    let error = pool().next(domains(in_use(), "ACTIVE")).await.unwrap_err();
    assert!(
        error.reason == Code::DataGuard && error.message.contains("the domain shop, the domain login.example.com"),
        "{error}"
    );
    // AWS may still show a domain for a moment after its delete.
    assert_passes(emptying(), || in_use().json(DESCRIBE, 200, described("INACTIVE")), 5, 120).await;
}

#[tokio::test]
async fn with_delete_data_the_domains_are_deleted_before_the_pool() {
    let asks = domains(in_use(), "ACTIVE").json(&[".DeleteUserPoolDomain ", "\"Domain\":\"shop\""], 200, json!({})).json_error(
        &[".DeleteUserPoolDomain ", "\"Domain\":\"login.example.com\""],
        GONE,
        "no",
    );
    let mut bench = emptying();
    in_progress_for(bench.next(asks).await, 3);
    bench.pass(600);
    in_progress_for(bench.next(domains(in_use(), "DELETING")).await, 15);
    let deleted = bench.next(Script::new().json(DELETE, 200, json!({}))).await;
    assert!(
        matches!(&deleted, Ok(Progress::Deleted { note: Some(note), .. }) if note.contains("the domain shop")),
        "{deleted:?}"
    );
}

#[tokio::test]
async fn delete_data_deletes_no_domain_that_a_state_keeps() {
    let mut bench = emptying();
    for domain in ["shop", "login.example.com"] {
        bench.inventory.add("AWS::Cognito::UserPoolDomain", domain, Course::Stays);
    }
    in_progress_for(bench.next(domains(in_use(), "ACTIVE")).await, 5);
    let mut bench = emptying();
    bench.inventory.other_stack_ids.push("shop".into());
    assert_eq!(bench.next(domains(in_use(), "ACTIVE")).await.unwrap_err().reason, Code::NotEmpty);
}

#[tokio::test]
async fn a_closed_fence_or_an_unusable_id_changes_nothing() {
    let mut bench = unprotecting();
    in_progress_for(bench.delete(&Script::new().json(DESCRIBE, 200, described("ACTIVE"))).await, 0);
    assert_not_addressed(Bench::new("AWS::Cognito::UserPool", "", json!({})), Code::MalformedPhysicalId).await;
    assert_not_addressed(Bench::new("AWS::Cognito::UserPool", "***", json!({})), Code::MaskedAddress).await;
}

#[tokio::test]
async fn the_protection_of_a_pool_is_switched() {
    let reads = |script: Script, on| script.json(DESCRIBE, 200, described(if on { "ACTIVE" } else { "INACTIVE" }));
    let sets = |script: Script, on: bool| reads(script, !on).json(if on { ON } else { OFF }, 200, json!({}));
    assert_protection(pool, &reads, &sets, &|script| script.json_error(DELETE, "NotAuthorizedException", "no")).await;
}

/// The error is that of <https://github.com/awslabs/nx-plugin-for-aws/pull/631>.
#[tokio::test]
async fn a_deleted_sms_role_is_named_and_needs_a_change() {
    let role = "arn:aws:iam::123456789012:role/Shop-UserssmsRole";
    let mut settings = described("ACTIVE");
    settings["UserPool"]["SmsConfiguration"] = json!({ "SnsCallerArn": role });
    let read = |script: Script| script.json(DESCRIBE, 200, settings.clone());
    let mut bench = unprotecting();
    in_progress_for(bench.delete(&read(Script::new())).await, 0);
    let message = "Role does not have a trust relationship allowing Cognito to assume the role";
    let refusal = json!({ "__type": "InvalidSmsRoleTrustRelationshipException", "message": message });
    let error = bench.delete(&read(read(Script::new())).json(OFF, 400, refusal)).await.unwrap_err();
    assert!(error.message.contains(role), "{error:?}");
    assert_eq!(error.remedy, Some(ebb_model::Remedy::Change));
}
