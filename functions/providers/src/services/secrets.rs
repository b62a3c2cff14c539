//! Secrets Manager: secrets. Ebb deletes a secret at once, without a recovery window, and its replicas first. Such a delete
//! also succeeds for a missing secret, so Ebb checks the region before the call.

use crate::prelude::*;

/// Deletes a secret at once, without a recovery window. If it has replicas, Ebb removes them first.
pub(crate) async fn secret(r: &Resource, cx: &Cx<'_>) -> DeleteResult {
    let id = r.physical_id.as_str();
    same_region(id, cx)?;
    let delete = cx.aws.secrets().delete_secret().secret_id(id).force_delete_without_recovery(true);
    match delete.send().await.map_err(CallError::from) {
        Ok(_) => Ok(Progress::DELETED),
        Err(call) if call.is(&["InvalidParameterException"]) && call.message.contains("replica regions") => {
            remove_replicas(id, call, cx).await
        }
        Err(call) => Err(ProviderError::Call(call)),
    }
}

/// Removes the replicas of a secret whose delete AWS has refused. Ebb reads the regions from the service, because the recorded
/// ones may be out of date. The removal takes a while. If no replica is left, Ebb retries the refused delete for some time.
async fn remove_replicas(id: &str, refusal: CallError, cx: &Cx<'_>) -> DeleteResult {
    let found = cx.aws.secrets().describe_secret().secret_id(id).send().await?;
    let regions: Vec<String> = found.replication_status().iter().filter_map(|r| r.region()).map(str::to_owned).collect();
    if regions.is_empty() {
        return Err(ProviderError::Call(refusal));
    }
    cx.fence.check().await?;
    cx.aws.secrets().remove_regions_from_replication().secret_id(id).set_remove_replica_regions(Some(regions)).send().await?;
    Ok(Progress::in_progress(Duration::from_secs(10), "the replicas are being removed"))
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use ebb_model::{Code, Progress};
    use serde_json::json;

    use crate::testing::{Bench, Script};

    const ARN: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:db-AbCdEf";
    const TYPE: &str = "AWS::SecretsManager::Secret";
    const REPLICATED: &str = "You can't delete secret db that still has replica regions [eu-west-1, eu-west-3].";

    #[tokio::test]
    async fn a_secret_is_deleted_without_a_recovery_window() {
        let script =
            Script::new().json(&["secretsmanager.DeleteSecret", ARN, "\"ForceDeleteWithoutRecovery\":true"], 200, json!({}));
        assert_eq!(Bench::new(TYPE, ARN, json!({})).delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }

    // A forced delete also succeeds for an unknown secret. In the wrong region, Ebb would drop the record of a secret that
    // still exists.
    #[tokio::test]
    async fn an_arn_of_another_region_is_refused_before_any_call() {
        let script = Script::new();
        let mut bench = Bench::new(TYPE, &ARN.replace("us-east-1", "eu-west-1"), json!({}));
        assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err(Code::WrongRegion.to_string()));
        assert_eq!(script.seen(), Vec::<String>::new());
    }

    #[tokio::test]
    async fn replicas_are_removed_from_the_regions_that_the_service_lists() {
        let script = Script::new()
            .json_error(&["DeleteSecret"], "InvalidParameterException", REPLICATED)
            .json(
                &["DescribeSecret", ARN],
                200,
                json!({ "ReplicationStatus": [{ "Region": "eu-west-1" }, { "Region": "eu-west-3" }] }),
            )
            .json(&["RemoveRegionsFromReplication", "[\"eu-west-1\",\"eu-west-3\"]"], 200, json!({}))
            .json_error(&["DeleteSecret"], "InvalidParameterException", REPLICATED)
            .json(&["DescribeSecret"], 200, json!({}))
            .json(&["DeleteSecret"], 200, json!({}));
        let mut bench = Bench::new(TYPE, ARN, json!({ "ReplicaRegions": [{ "Region": "ap-south-1" }] }));
        let first = bench.delete(&script).await;
        assert!(
            matches!(first, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay == Duration::from_secs(10)),
            "{first:?}"
        );
        assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }

    #[tokio::test]
    async fn replicas_that_cannot_be_removed_are_an_error_after_five_minutes() {
        let mut script = Script::new();
        for _ in 0..2 {
            script = script.json_error(&["DeleteSecret"], "InvalidParameterException", REPLICATED).json(
                &["DescribeSecret"],
                200,
                json!({}),
            );
        }
        let mut bench = Bench::new(TYPE, ARN, json!({}));
        assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
        bench.pass(301);
        assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err("InvalidParameterException".into()));
    }

    #[tokio::test]
    async fn a_missing_secret_counts_as_deleted_and_faults_are_retried() {
        let script = Script::new()
            .json_error(&["DeleteSecret"], "InternalServiceError", "")
            .json_error(&["DeleteSecret"], "InvalidRequestException", "it was marked: scheduled for deletion")
            .json_error(&["DeleteSecret"], "ResourceNotFoundException", "no");
        let mut bench = Bench::new(TYPE, ARN, json!({}));
        assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
        assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
        assert_eq!(bench.delete(&script).await, Ok(Progress::AlreadyGone));
    }

    #[tokio::test]
    async fn a_secret_that_another_service_manages_is_a_final_error() {
        let script = Script::new().json_error(
            &["DeleteSecret"],
            "InvalidRequestException",
            "Operation is not allowed on secret owned by redshift",
        );
        let answer = Bench::new(TYPE, ARN, json!({})).delete(&script).await;
        assert_eq!(answer.map_err(|e| e.message), Err("Operation is not allowed on secret owned by redshift".into()));
    }

    #[tokio::test]
    async fn a_closed_fence_stops_the_call() {
        let script = Script::new();
        let mut bench = Bench::new(TYPE, ARN, json!({}));
        bench.fence(false);
        assert_eq!(bench.delete(&script).await.map_err(|e| e.reason.to_string()), Err(Code::FenceClosed.to_string()));
        assert_eq!(script.seen(), Vec::<String>::new());
    }
}
