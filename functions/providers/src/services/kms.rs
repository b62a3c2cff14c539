//! KMS: keys and aliases. Ebb schedules the deletion of a key, because KMS never deletes one at once. Until then, a person
//! can cancel the deletion. A scheduled key counts as deleted.

use aws_sdk_kms::types::KeyState;

use super::encrypted_by::grants::{iam_type, names_a_resource};
use crate::blockers;
use crate::blockers::holders::{class_of_existing, holder};
use crate::prelude::*;

/// How long the grants of the stack's own roles may outlive them.
const GRANTS_END: Duration = Duration::from_secs(300);

/// The waiting period in days for a key without a usable recorded one, as in CloudFormation. Waiting costs nothing.
const DEFAULT_WAITING_PERIOD: i32 = 30;

/// Schedules the deletion of a key after its waiting period, unless a role or a user has a grant for it.
pub(crate) async fn key(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    same_region(&r.physical_id, cx)?;
    cx.fence.check().await?;
    refuse_grants(r, cx).await?;
    let schedule = cx.aws.kms().schedule_key_deletion().key_id(&r.physical_id).pending_window_in_days(waiting_period(r));
    schedule.send().await.deleted()
}

/// Says whether the key exists and is not scheduled for deletion. For a missing key, it returns the error of KMS.
pub(super) async fn exists(r: &Resource, cx: &Cx<'_>) -> Result<bool> {
    let answer = cx.aws.kms().describe_key().key_id(&r.physical_id).send().await?;
    let state = answer.key_metadata().and_then(|key| key.key_state());
    Ok(!matches!(state, Some(KeyState::PendingDeletion | KeyState::PendingReplicaDeletion)))
}

/// Fails as in use while a user, or a role that is not service-linked, has a grant for the key. Ebb retries that for
/// [`GRANTS_END`], because the grants of the stack's own roles can outlive them.
async fn refuse_grants(r: &Resource, cx: &Cx<'_>) -> Result<()> {
    let by = blockers::names(&grantees(r, cx).await?);
    if by.is_empty() {
        return Ok(());
    }
    let kind = ErrorKind::InUse { after: Duration::from_secs(15), give_up: Some(GRANTS_END), by };
    Err(DeleteError { kind, ..DeleteError::fatal(Code::HasGrants, "the key has grants") }.into())
}

/// Returns the roles and users that have a grant for the key, as blockers.
pub(crate) async fn grants<'a>(r: &'a Resource, cx: &'a Cx<'a>) -> Blockers<'a> {
    same_region(&r.physical_id, cx)?;
    grantees(r, cx).await
}

/// The roles and users that may use the key by a grant: the stack does not record what they encrypted. The grant of a service,
/// or one for a single resource, blocks nothing here: the key's check has asked whether that resource outlives the run.
async fn grantees<'a>(r: &Resource, cx: &Cx<'_>) -> Blockers<'a> {
    let grants = cx.aws.kms().list_grants().key_id(&r.physical_id).into_paginator().items().send().try_collect().await?;
    let mut found = Vec::new();
    for grant in grants.iter().filter(|grant| !names_a_resource(grant)) {
        let grantee = grant.grantee_principal().unwrap_or_default();
        let Some(resource_type) = iam_type(grantee) else { continue };
        // A service that makes a grant for a role limits it to one resource, and retires it with that.
        let may_be_retired = grant.retiring_principal().is_some() || grant.constraints().is_some();
        let class = class_of_existing(resource_type, grantee, may_be_retired, cx);
        found.push(holder(format!("the grant for {grantee}"), class, cx).await?);
    }
    Ok(found)
}

/// The recorded waiting period, as a number or a text. If it is masked or KMS would refuse it, the default is used.
fn waiting_period(r: &Resource) -> i32 {
    recorded_period(r).unwrap_or(DEFAULT_WAITING_PERIOD)
}

/// Returns the recorded `PendingWindowInDays`, or `None` unless it is a number from 7 to 30.
fn recorded_period(r: &Resource) -> Option<i32> {
    integer(r, "PendingWindowInDays").filter(|days| (7..=30).contains(days))
}

/// Schedules the deletion of a replica with its recorded waiting period.
/// Without one, it returns `None`: Cloud Control then deletes the replica, and KMS waits 30 days.
pub(crate) async fn replica_key(r: &Resource, cx: &Cx<'_>) -> Result<Option<Progress>> {
    let Some(days) = recorded_period(r) else { return Ok(None) };
    same_region(&r.physical_id, cx)?;
    cx.fence.check().await?;
    contents::forced(cx.aws.kms().schedule_key_deletion().key_id(unmasked_id(r)?).pending_window_in_days(days).send().await, cx)
}

/// Deletes an alias. KMS does not delete an alias when its key is scheduled for deletion.
pub(crate) async fn alias(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    same_region(&r.physical_id, cx)?;
    let recorded = Arn::parse(&r.physical_id).map_or(&*r.physical_id, |arn| arn.resource);
    let name = recorded.strip_prefix("alias/").unwrap_or(recorded);
    check_id(!name.is_empty(), "an alias name")?;
    cx.aws.kms().delete_alias().alias_name(format!("alias/{name}")).send().await.deleted()
}

#[cfg(test)]
mod tests {
    use ebb_model::{Code, Progress};
    use serde_json::{Value, json};

    use crate::testing::{Bench, Script};

    const KEY: &str = "1234abcd-12ab-34cd-56ef-1234567890ab";

    #[tokio::test]
    async fn a_replica_waits_as_long_as_recorded() {
        let replica = |properties: Value| Bench::new("AWS::KMS::ReplicaKey", KEY, properties);
        let script = Script::new().json(&["ScheduleKeyDeletion", r#""PendingWindowInDays":12"#], 200, json!({}));
        assert_eq!(replica(json!({"PendingWindowInDays": 12})).delete(&script).await, Ok(Progress::DELETED));
        assert_eq!(replica(json!({})).next(Script::new().cloud_control_deletes()).await, Ok(Progress::DELETED));
    }

    fn grants(principals: &[&str]) -> Script {
        let grant = |principal: &&str| json!({ "KeyId": KEY, "GrantId": "g", "GranteePrincipal": principal });
        let grants: Vec<Value> = principals.iter().map(grant).collect();
        Script::new().json(&["ListGrants", KEY], 200, json!({ "Grants": grants }))
    }

    /// A key that only AWS services use.
    fn without_grants() -> Script {
        let ec2 = "arn:aws:iam::123456789012:role/aws-service-role/autoscaling.amazonaws.com/AWSServiceRoleForAutoScaling";
        grants(&["dynamodb.us-east-1.amazonaws.com", ec2])
    }

    async fn key_answers(script: &Script) -> Result<Progress, String> {
        Bench::new("AWS::KMS::Key", KEY, json!({})).delete(script).await.map_err(|e| e.reason.to_string())
    }

    #[tokio::test]
    async fn a_key_is_scheduled_with_its_recorded_waiting_period_or_thirty_days() {
        let periods: &[(Value, i32)] = &[
            (json!({}), 30),
            (json!(7), 7),
            (json!("14"), 14),
            (json!("***"), 30),
            (json!(90), 30),
            (json!(0), 30),
            (Value::Null, 30),
        ];
        for (recorded, days) in periods {
            let script = without_grants().json(
                &["ScheduleKeyDeletion", KEY, &format!("\"PendingWindowInDays\":{days}}}")],
                200,
                json!({}),
            );
            let mut bench = Bench::new("AWS::KMS::Key", KEY, json!({ "PendingWindowInDays": recorded }));
            assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED), "{recorded}");
            script.assert_done();
        }
    }

    // KMS answers a second schedule with an error.
    #[tokio::test]
    async fn a_key_that_is_already_scheduled_counts_as_deleted() {
        for text in ["is pending deletion.", "key state PendingDeletion", "is pending replica deletion", "PendingReplicaDeletion"]
        {
            let script = without_grants().json_error(&["ScheduleKeyDeletion"], "KMSInvalidStateException", text);
            assert_eq!(key_answers(&script).await, Ok(Progress::AlreadyGone), "{text}");
        }
        let script = without_grants().json_error(&["ScheduleKeyDeletion"], "NotFoundException", "no such key");
        assert_eq!(key_answers(&script).await, Ok(Progress::AlreadyGone));
    }

    #[tokio::test]
    async fn faults_and_a_key_that_is_being_created_are_retried() {
        let passing =
            [("DependencyTimeoutException", ""), ("KMSInternalException", ""), ("KMSInvalidStateException", "is Creating")];
        for (code, text) in passing {
            let script = without_grants().json_error(&["ScheduleKeyDeletion"], code, text);
            assert!(matches!(key_answers(&script).await, Ok(Progress::InProgress { .. })), "{code}");
        }
    }

    #[tokio::test]
    async fn other_states_and_denials_are_final() {
        for (code, text) in [("KMSInvalidStateException", "is unavailable"), ("AccessDeniedException", "key policy")] {
            let script = without_grants().json_error(&["ScheduleKeyDeletion"], code, text);
            let name = if text == "key policy" { "Denied" } else { code };
            assert_eq!(key_answers(&script).await, Err(name.to_owned()));
        }
    }

    #[tokio::test]
    async fn a_key_with_a_grant_for_someone_elses_role_stays() {
        let role = "arn:aws:iam::123456789012:role/reports";
        let mut bench = Bench::new("AWS::KMS::Key", KEY, json!({}));
        let answer = bench.next(grants(&[role])).await;
        assert!(matches!(&answer, Ok(Progress::InProgress { message, .. }) if message.contains(role)), "{answer:?}");
        bench.pass(300);
        let error = bench.next(grants(&[role])).await.unwrap_err();
        assert!(error.reason == Code::HasGrants && error.message.contains(role), "{error}");
    }

    #[tokio::test]
    async fn the_grant_of_a_function_does_not_stop_the_delete_that_the_check_has_allowed() {
        let context = json!({"aws:lambda:FunctionArn": "arn:aws:lambda:us-east-1:123456789012:function:api"});
        let role = "arn:aws:iam::123456789012:role/api";
        let grant = json!({"GranteePrincipal": role, "Constraints": {"EncryptionContextEquals": context}});
        let script = Script::new().json(&["ListGrants"], 200, json!({"Grants": [grant]}));
        assert_eq!(key_answers(&script.json(&["ScheduleKeyDeletion"], 200, json!({}))).await, Ok(Progress::DELETED));
    }

    #[tokio::test]
    async fn a_key_of_another_region_is_refused_and_a_closed_fence_stops_the_call() {
        let script = Script::new();
        let mut bench = Bench::new("AWS::KMS::Key", &format!("arn:aws:kms:eu-west-1:123456789012:key/{KEY}"), json!({}));
        assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err(Code::WrongRegion.to_string()));
        let mut bench = Bench::new("AWS::KMS::Key", KEY, json!({}));
        bench.fence(false);
        assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err(Code::FenceClosed.to_string()));
        assert_eq!(script.seen(), Vec::<String>::new());
    }

    #[tokio::test]
    async fn an_alias_is_deleted_by_its_full_name() {
        for recorded in ["alias/orders", "orders", "arn:aws:kms:us-east-1:123456789012:alias/orders"] {
            let script = Script::new().json(&["DeleteAlias", "\"AliasName\":\"alias/orders\""], 200, json!({}));
            assert_eq!(
                Bench::new("AWS::KMS::Alias", recorded, json!({})).delete(&script).await,
                Ok(Progress::DELETED),
                "{recorded}"
            );
            script.assert_done();
        }
        let answer = Bench::new("AWS::KMS::Alias", "alias/", json!({})).delete(&Script::new()).await;
        assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })));
    }

    #[tokio::test]
    async fn a_missing_alias_counts_as_deleted_and_a_fault_is_retried() {
        let script = Script::new().json_error(&["DeleteAlias"], "NotFoundException", "no").json_error(
            &["DeleteAlias"],
            "KMSInternalException",
            "",
        );
        let mut bench = Bench::new("AWS::KMS::Alias", "alias/orders", json!({}));
        assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
        assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    }
}
