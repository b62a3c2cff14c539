use ebb_model::{Code, ErrorKind, Preflight, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, assert_fenced, assert_passes, in_progress};

const LIST: &[&str] = &["GET", "/backup-vaults/nightly/recovery-points"];

fn vault(delete_data: bool, confirmed: bool) -> Bench {
    let mut bench = Bench::new("AWS::Backup::BackupVault", "nightly", json!({}));
    bench.run.options.delete_data = delete_data;
    bench.run.confirm_resources = vec![if confirmed { "Logical" } else { "AnotherVault" }.into()];
    bench
}

fn point(id: &str, status: &str) -> Value {
    json!({"RecoveryPointArn": id, "BackupVaultName": "nightly", "Status": status})
}

/// Adds a list with these points, and one of another vault.
fn lists(script: Script, points: &[Value]) -> Script {
    let elsewhere = json!({"RecoveryPointArn": "other", "BackupVaultName": "weekly", "Status": "COMPLETED"});
    script.json(LIST, 200, json!({"RecoveryPoints": ([points, &[elsewhere]].concat())}))
}

fn deletes(script: Script, id: &str) -> Script {
    script.on(&["DELETE", &format!("/backup-vaults/nightly/recovery-points/{id}")], 200, "")
}

fn with_a_point(locked: bool) -> Script {
    lists(Script::new(), &[point("p1", "COMPLETED")]).json(&["GET", "/backup-vaults/nightly "], 200, json!({"Locked": locked}))
}

#[tokio::test]
async fn recovery_points_need_both_options() {
    for (delete_data, confirmed) in [(false, false), (true, false), (false, true)] {
        let mut bench = vault(delete_data, confirmed);
        let Preflight::Refuses { reason, message } = bench.preflight(&with_a_point(false)).await else { panic!("not refused") };
        assert!(reason == Code::HasRecoveryPoints && message.contains("has recovery points"));
        assert_eq!(bench.next(with_a_point(false)).await.unwrap_err().reason, Code::HasRecoveryPoints);
    }
    assert_eq!(vault(true, true).preflight(&with_a_point(false)).await, Preflight::Clear);
}

#[tokio::test]
async fn an_empty_vault_needs_no_option_and_no_new_right() {
    let denied = Script::new().json_error(LIST, "AccessDeniedException", "Insufficient privileges to perform this action");
    for script in [lists(Script::new(), &[]), denied] {
        assert_eq!(vault(false, false).next(script.cloud_control_deletes()).await, Ok(Progress::DELETED));
    }
}

#[tokio::test]
async fn no_option_helps_for_a_locked_vault() {
    let mut air_gapped = vault(true, true);
    air_gapped.resource.resource_type = "AWS::Backup::LogicallyAirGappedBackupVault".into();
    assert_eq!(air_gapped.preflight(&lists(Script::new(), &[])).await, Preflight::Clear);
    for (bench, script) in
        [(vault(true, true), with_a_point(true)), (air_gapped, lists(Script::new(), &[point("p1", "COMPLETED")]))]
    {
        assert!(matches!(bench.preflight(&script).await, Preflight::Refuses { reason: Code::NotEmpty, .. }));
    }
}

#[tokio::test]
async fn a_confirmed_vault_is_emptied_children_first_and_then_deleted() {
    let (mut bench, mut parent) = (vault(true, true), point("parent", "COMPLETED"));
    parent["IsParent"] = true.into();
    let points = [parent.clone(), point("p1", "COMPLETED"), point("p2", "DELETING"), point("p3", "EXPIRED")];
    in_progress(bench.next(deletes(deletes(lists(Script::new(), &points), "p1"), "p3")).await);
    in_progress(bench.next(deletes(lists(Script::new(), &[parent]), "parent")).await);
    assert_eq!(bench.next(lists(lists(Script::new(), &[]), &[]).cloud_control_deletes()).await, Ok(Progress::DELETED));
    assert_fenced(vault(true, true), lists(Script::new(), &points)).await;
}

#[tokio::test]
async fn points_that_cannot_be_deleted_are_not_waited_for() {
    assert_passes(vault(true, true), || deletes(lists(Script::new(), &[point("p1", "EXPIRED")]), "p1"), 3, 60).await;
    let by_policy = lists(Script::new(), &[point("p1", "COMPLETED")]).json_error(&["DELETE"], "AccessDeniedException", "no");
    assert_eq!(vault(true, true).next(by_policy).await.unwrap_err().kind, ErrorKind::Denied);
}
