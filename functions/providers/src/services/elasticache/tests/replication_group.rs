//! Ebb takes the snapshot first, then Cloud Control deletes the group.

use ebb_model::{Code, ErrorKind, Progress, ProvisionedBy};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, in_progress};

const NAME: &str = "orders-final-20251206-054640";
const DELETE: &[&str] = &["CloudApiService.DeleteResource ", "AWS::ElastiCache::ReplicationGroup", "\"Identifier\":\"orders\""];
const STATUS: &[&str] = &["CloudApiService.GetResourceRequestStatus", "\"RequestToken\":\"token-1\""];
const CREATE: &[&str] = &["Action=CreateSnapshot&", "SnapshotName=orders-final-20251206-054640"];

/// Cloud Control creates replication groups, and the state records this or nothing.
fn group(snapshot: bool) -> Bench {
    let mut bench = Bench::new("AWS::ElastiCache::ReplicationGroup", "orders", json!({}));
    bench.resource.provisioned_by = ProvisionedBy::CloudControl;
    bench.resource.snapshot = snapshot;
    bench
}

fn event(status: &str) -> Value {
    json!({ "ProgressEvent": { "RequestToken": "token-1", "OperationStatus": status } })
}

fn failed(message: &str) -> Value {
    json!({ "ProgressEvent": {
        "RequestToken": "token-1", "OperationStatus": "FAILED", "ErrorCode": "InvalidRequest", "StatusMessage": message
    } })
}

fn described(status: Option<&str>, cluster_mode: bool) -> Script {
    let one = |id: &str, status: &str| {
        format!(
            "<ReplicationGroup><ReplicationGroupId>{id}</ReplicationGroupId><Status>{status}</Status>\
             <ClusterEnabled>{cluster_mode}</ClusterEnabled>\
             <MemberClusters><ClusterId>{id}-001</ClusterId><ClusterId>{id}-002</ClusterId></MemberClusters><NodeGroups><NodeGroup>\
             <NodeGroupMembers><NodeGroupMember><CacheClusterId>{id}-001</CacheClusterId><CurrentRole>replica</CurrentRole></NodeGroupMember>\
             <NodeGroupMember><CacheClusterId>{id}-002</CacheClusterId><CurrentRole>primary</CurrentRole></NodeGroupMember></NodeGroupMembers>\
             </NodeGroup></NodeGroups></ReplicationGroup>"
        )
    };
    let ours = status.map(|status| one("orders", status)).unwrap_or_default();
    let list = format!("<ReplicationGroups>{}{ours}</ReplicationGroups>", one("orders-2", "available"));
    let wants = ["Action=DescribeReplicationGroups&", "ReplicationGroupId=orders"];
    Script::new().query(&wants, "DescribeReplicationGroups", &list)
}

fn snapshot(name: &str, member: &str, status: &str) -> String {
    format!(
        "<Snapshot><SnapshotName>{name}</SnapshotName><CacheClusterId>{member}</CacheClusterId>\
         <SnapshotStatus>{status}</SnapshotStatus></Snapshot>"
    )
}

/// A complete snapshot may be from an earlier group with the same name. The others belong to other groups or have other
/// names.
fn other_resources() -> String {
    [
        snapshot("orders-final-20240101-000000", "orders-002", "available"),
        snapshot("orders-final-20240101-000001", "orders-2-002", "creating"),
        snapshot("orders-nightly", "orders-002", "creating"),
    ]
    .concat()
}

fn listed(script: Script, ours: &str) -> Script {
    let list = format!("<Snapshots>{}{ours}</Snapshots>", other_resources());
    script.query(&["Action=DescribeSnapshots&", "CacheClusterId=orders-002", "SnapshotSource=user"], "DescribeSnapshots", &list)
}

fn by_name(name: &str, status: Option<&str>) -> Script {
    let ours = status.map(|status| snapshot(name, "orders-002", status)).unwrap_or_default();
    let list = format!("<Snapshots>{}{ours}</Snapshots>", other_resources());
    Script::new().query(&["Action=DescribeSnapshots&", &format!("SnapshotName={name}")], "DescribeSnapshots", &list)
}

/// A group whose final snapshot is being taken.
async fn under_way() -> Bench {
    let mut bench = group(true);
    let script = listed(described(Some("available"), false), "").query(CREATE, "CreateSnapshot", "");
    assert_eq!(in_progress(bench.next(script).await), (5, format!("the final snapshot {NAME} is being taken")));
    bench
}

#[tokio::test]
async fn without_the_snapshot_policy_cloud_control_deletes_it_at_once() {
    for made in [ProvisionedBy::Sdk, ProvisionedBy::CloudControl] {
        let mut bench = group(false);
        bench.resource.provisioned_by = made;
        in_progress(bench.next(Script::new().json(DELETE, 200, event("IN_PROGRESS"))).await);
        in_progress(bench.next(Script::new().json(STATUS, 200, event("IN_PROGRESS"))).await);
        assert_eq!(bench.next(Script::new().json(STATUS, 200, event("SUCCESS"))).await, Ok(Progress::DELETED));
    }
    let missing = Script::new().json_error(DELETE, "ResourceNotFoundException", "no");
    assert_eq!(group(false).next(missing).await, Ok(Progress::AlreadyGone));
}

/// Contract 5.4.
#[tokio::test]
async fn the_snapshot_is_complete_before_the_delete() {
    let mut bench = under_way().await;
    for _ in 0..2 {
        bench.pass(5);
        in_progress(bench.next(by_name(NAME, Some("creating"))).await);
    }
    let script = by_name(NAME, Some("available")).json(DELETE, 200, event("IN_PROGRESS"));
    in_progress(bench.next(script).await);
    in_progress(bench.next(Script::new().json(STATUS, 200, event("IN_PROGRESS"))).await);
    let result = bench.next(Script::new().json(STATUS, 200, event("SUCCESS"))).await;
    assert_eq!(result, Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken(NAME))));
}

/// With cluster mode off, AWS rejects the group's id.
#[tokio::test]
async fn the_snapshot_is_of_the_primary_unless_cluster_mode_is_on() {
    let script = listed(described(Some("available"), false), "").query(
        &[CREATE, &["CacheClusterId=orders-002"]].concat(),
        "CreateSnapshot",
        "",
    );
    group(true).delete(&script).await.unwrap();
    assert!(!script.seen()[2].contains("ReplicationGroupId"), "{:?}", script.seen());
    script.assert_done();

    let script = described(Some("available"), true)
        .query(&["Action=DescribeSnapshots&", "ReplicationGroupId=orders"], "DescribeSnapshots", "<Snapshots></Snapshots>")
        .query(&[CREATE, &["ReplicationGroupId=orders"]].concat(), "CreateSnapshot", "");
    group(true).delete(&script).await.unwrap();
    assert!(!script.seen()[2].contains("CacheClusterId"), "{:?}", script.seen());
    script.assert_done();
}

/// An earlier call or run started the snapshot.
#[tokio::test]
async fn a_snapshot_that_is_still_being_taken_is_used() {
    let mut bench = group(true);
    let name = "orders-final-20251206-054600";
    let script = listed(described(Some("snapshotting"), false), &snapshot(name, "orders-002", "creating"));
    assert!(in_progress(bench.next(script).await).1.contains(name));
    let script = by_name(name, Some("available")).json(DELETE, 200, event("SUCCESS"));
    assert_eq!(bench.next(script).await, Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken(name))));
}

#[tokio::test]
async fn a_new_snapshot_is_taken_if_they_cannot_be_listed() {
    let script = described(Some("available"), false).query_error(&["Action=DescribeSnapshots&"], "AccessDenied", "no").query(
        CREATE,
        "CreateSnapshot",
        "",
    );
    in_progress(group(true).next(script).await);
}

#[tokio::test]
async fn a_group_that_is_being_deleted_or_missing_needs_no_snapshot() {
    for status in [Some("deleting"), None] {
        let script = described(status, false).json_error(DELETE, "ResourceNotFoundException", "no");
        assert_eq!(group(true).next(script).await, Ok(Progress::AlreadyGone));
    }
    let script = Script::new().query_error(&["DescribeReplicationGroups"], "ReplicationGroupNotFoundFault", "no");
    let script = script.json_error(DELETE, "ResourceNotFoundException", "no");
    assert_eq!(group(true).next(script).await, Ok(Progress::AlreadyGone));
    let script = listed(described(Some("available"), false), "").query_error(CREATE, "ReplicationGroupNotFoundFault", "no");
    let script = script.json_error(DELETE, "ResourceNotFoundException", "no");
    assert_eq!(group(true).next(script).await, Ok(Progress::AlreadyGone));
    let script = listed(described(Some("available"), false), "").query_error(CREATE, "InvalidReplicationGroupState", "deleting");
    let script = script
        .query(&["DescribeReplicationGroups"], "DescribeReplicationGroups", "<ReplicationGroups></ReplicationGroups>")
        .json_error(DELETE, "ResourceNotFoundException", "no");
    assert_eq!(group(true).next(script).await, Ok(Progress::AlreadyGone));
}

/// AWS also uses this code for a group that is being changed.
#[tokio::test]
async fn a_group_that_changes_is_not_deleted_without_its_snapshot() {
    for (code, wait, budget, reads_again) in [
        ("InvalidReplicationGroupState", 15, 1800, true),
        ("InvalidCacheClusterState", 15, 1800, false),
        ("SnapshotAlreadyExistsFault", 5, 60, false),
    ] {
        let busy = || {
            let script =
                listed(described(Some("modifying"), false), "").query_error(&["Action=CreateSnapshot&"], code, "modifying");
            if !reads_again {
                return script;
            }
            let again = "<ReplicationGroups><ReplicationGroup><ReplicationGroupId>orders</ReplicationGroupId>\
                         <Status>modifying</Status></ReplicationGroup></ReplicationGroups>";
            script.query(&["DescribeReplicationGroups"], "DescribeReplicationGroups", again)
        };
        let mut bench = group(true);
        assert_eq!(in_progress(bench.next(busy()).await).0, wait, "{code}");
        bench.pass(budget - 1);
        in_progress(bench.next(busy()).await);
        bench.pass(1);
        assert_eq!(bench.next(busy()).await.map_err(|e| e.kind), Err(ErrorKind::Fatal), "{code}");
    }
}

/// This is true for any error message.
#[tokio::test]
async fn a_failed_snapshot_keeps_the_group() {
    for code in
        ["SnapshotQuotaExceededFault", "SnapshotFeatureNotSupportedFault", "CacheClusterNotFound", "ResourceNotFoundException"]
    {
        let script = || listed(described(Some("available"), false), "").query_error(&CREATE[..1], code, "not found");
        let mut bench = group(true);
        if code.contains("NotFound") {
            in_progress(bench.next(script()).await);
            bench.pass(60);
        }
        assert_eq!(bench.next(script()).await.map_err(|e| e.kind), Err(ErrorKind::Fatal), "{code}");
    }
    for status in ["failed", "error", "cancelled", "deleted", "deleting"] {
        let mut bench = under_way().await;
        let error = bench.next(by_name(NAME, Some(status))).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Fatal, Code::FinalSnapshotFailed.to_string()), "{status}");
        assert!(error.message.contains(NAME));
    }
    let mut bench = under_way().await;
    let script = || Script::new().query_error(&["DescribeSnapshots"], "ReplicationGroupNotFoundFault", "an odd answer");
    in_progress(bench.next(script()).await);
    bench.pass(60);
    assert_eq!(bench.next(script()).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
    let memberless = "<ReplicationGroups><ReplicationGroup><ReplicationGroupId>orders</ReplicationGroupId></ReplicationGroup></ReplicationGroups>";
    let script = Script::new().query(&["DescribeReplicationGroups"], "DescribeReplicationGroups", memberless).query(
        &["DescribeSnapshots"],
        "DescribeSnapshots",
        "",
    );
    assert_eq!(group(true).next(script).await.map_err(|e| e.reason.to_string()), Err(Code::FinalSnapshotFailed.to_string()));
}

#[tokio::test]
async fn a_missing_snapshot_keeps_the_group() {
    let mut bench = under_way().await;
    for n in 0..24 {
        bench.pass(5);
        let script = match n % 2 {
            0 => by_name(NAME, None),
            _ => Script::new().query_error(&["DescribeSnapshots"], "SnapshotNotFoundFault", "not found"),
        };
        in_progress(bench.next(script).await);
    }
    let mut found = group(true);
    found.callback_context.clone_from(&bench.callback_context);
    in_progress(found.next(by_name(NAME, Some("creating"))).await);
    in_progress(found.next(by_name(NAME, None)).await);
    bench.pass(5);
    assert_eq!(
        bench.next(by_name(NAME, None)).await.map_err(|e| e.reason.to_string()),
        Err(Code::FinalSnapshotFailed.to_string())
    );
}

#[tokio::test]
async fn a_snapshot_may_take_an_hour() {
    let mut bench = under_way().await;
    bench.pass(3599);
    in_progress(bench.next(by_name(NAME, Some("creating"))).await);
    bench.pass(1);
    let error = bench.next(by_name(NAME, Some("creating"))).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Fatal, Code::FinalSnapshotTimeout.to_string()));
}

/// AWS may answer "not available" for some time after the snapshot. Each retry has its own client token.
#[tokio::test]
async fn a_group_that_is_not_available_yet_is_deleted_later() {
    let mut bench = group(false);
    let busy = || Script::new().json(DELETE, 200, failed("Replication group orders is not available."));
    let script = busy();
    assert_eq!(in_progress(bench.delete(&script).await).0, 15);
    bench.pass(1799);
    let again = busy();
    in_progress(bench.delete(&again).await);
    assert_ne!(script.seen(), again.seen(), "another client token");
    bench.pass(1);
    let error = bench.next(busy()).await.unwrap_err();
    assert_eq!((error.kind, error.reason.to_string().as_str()), (ErrorKind::Fatal, "InvalidRequest"));
    let refused = Script::new().json(DELETE, 200, failed("Model validation failed"));
    assert_eq!(group(false).next(refused).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
}

#[tokio::test]
async fn errors_of_cloud_control_are_classified() {
    for (code, wait) in [("ResourceConflictException", 5), ("ThrottlingException", 4)] {
        let mut bench = under_way().await;
        let script = || by_name(NAME, Some("available")).json_error(DELETE, code, "x");
        assert_eq!(in_progress(bench.next(script()).await).0, wait, "{code}");
        // Ebb finds the snapshot again, and the report names it.
        let script = by_name(NAME, Some("available")).json_error(DELETE, "ResourceNotFoundException", "no");
        assert_eq!(bench.next(script).await, Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken(NAME))));
    }
    let denied = Script::new().json_error(DELETE, "AccessDeniedException", "not found");
    assert_eq!(group(false).next(denied).await.map_err(|e| e.kind), Err(ErrorKind::Denied));
}

#[tokio::test]
async fn a_closed_fence_prevents_the_snapshot_and_the_delete() {
    let mut bench = group(true);
    bench.fence(false);
    let script = listed(described(Some("available"), false), "");
    assert_eq!(bench.next(script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
    let mut bench = under_way().await;
    bench.fence(false);
    assert_eq!(bench.next(by_name(NAME, Some("available"))).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
}

/// With the longest id and a repeated error, it still fits into 512 bytes.
#[tokio::test]
async fn the_callback_context_stays_small() {
    let mut bench = Bench::new("AWS::ElastiCache::ReplicationGroup", &"o".repeat(40), json!({}));
    bench.resource.snapshot = true;
    let id = "o".repeat(40);
    let name = format!("{}-final-20251206-054640", "o".repeat(28));
    let group = format!(
        "<ReplicationGroups><ReplicationGroup><ReplicationGroupId>{id}</ReplicationGroupId>\
         <ClusterEnabled>true</ClusterEnabled></ReplicationGroup></ReplicationGroups>"
    );
    let script = Script::new()
        .query(&["DescribeReplicationGroups"], "DescribeReplicationGroups", &group)
        .query(&["DescribeSnapshots"], "DescribeSnapshots", "")
        .query(&["CreateSnapshot", &name], "CreateSnapshot", "");
    in_progress(bench.next(script).await);
    let list = format!("<Snapshots>{}</Snapshots>", snapshot(&name, "x", "available"));
    let token = json!({ "ProgressEvent": { "RequestToken": "0".repeat(36), "OperationStatus": "IN_PROGRESS" } });
    let script = Script::new().query(&["DescribeSnapshots"], "DescribeSnapshots", &list);
    in_progress(bench.next(script.json(&["DeleteResource "], 200, token)).await);
    let script = Script::new().json_error(&["GetResourceRequestStatus"], "HandlerInternalFailureException", "x");
    in_progress(bench.next(script).await);
    let callback_context = json!(bench.callback_context).to_string();
    assert!(
        callback_context.len() <= ebb_engine::TaskResult::MAX_CONTEXT_BYTES,
        "{}: {callback_context}",
        callback_context.len()
    );
}
