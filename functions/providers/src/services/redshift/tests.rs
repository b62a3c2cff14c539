//! Ebb takes the snapshot first and waits until the cluster is available again. Then Cloud Control deletes it.

use ebb_model::{Code, ErrorKind, Progress, ProvisionedBy};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, in_progress};

const NAME: &str = "sales-final-20251206-054640";
const DELETE: &[&str] = &["CloudApiService.DeleteResource ", "AWS::Redshift::Cluster", "\"Identifier\":\"sales\""];
const STATUS: &[&str] = &["CloudApiService.GetResourceRequestStatus", "\"RequestToken\":\"token-1\""];
/// A retention of -1 means forever. The cluster's default may be one day.
const CREATE: &[&str] = &[
    "Action=CreateClusterSnapshot&",
    "ClusterIdentifier=sales",
    "SnapshotIdentifier=sales-final-20251206-054640",
    "ManualSnapshotRetentionPeriod=-1",
];

fn cluster(snapshot: bool) -> Bench {
    let mut bench = Bench::new("AWS::Redshift::Cluster", "sales", json!({}));
    bench.resource.provisioned_by = ProvisionedBy::CloudControl;
    bench.resource.snapshot = snapshot;
    bench
}

fn event(status: &str) -> Value {
    json!({ "ProgressEvent": { "RequestToken": "token-1", "OperationStatus": status } })
}

fn described(script: Script, status: Option<&str>) -> Script {
    let one = |id: &str, status: &str| {
        format!("<Cluster><ClusterIdentifier>{id}</ClusterIdentifier><ClusterStatus>{status}</ClusterStatus></Cluster>")
    };
    let ours = status.map(|status| one("sales", status)).unwrap_or_default();
    let list = format!("<Clusters>{}{ours}</Clusters>", one("sales-2", "available"));
    script.query(&["Action=DescribeClusters&", "ClusterIdentifier=sales"], "DescribeClusters", &list)
}

fn snapshot(name: &str, cluster: &str, status: &str) -> String {
    format!(
        "<Snapshot><SnapshotIdentifier>{name}</SnapshotIdentifier><ClusterIdentifier>{cluster}</ClusterIdentifier>\
         <Status>{status}</Status></Snapshot>"
    )
}

/// A complete snapshot may be from an earlier cluster with the same name.
fn snapshots(ours: &str) -> String {
    let other_resources = [
        snapshot("sales-final-20240101-000000", "sales", "available"),
        snapshot("sales-final-20240101-000001", "sales-2", "creating"),
        snapshot("sales-before-upgrade", "sales", "creating"),
    ];
    format!("<Snapshots>{}{ours}</Snapshots>", other_resources.concat())
}

fn listed(script: Script, ours: &str) -> Script {
    let wants = ["Action=DescribeClusterSnapshots&", "ClusterIdentifier=sales", "SnapshotType=manual"];
    script.query(&wants, "DescribeClusterSnapshots", &snapshots(ours))
}

fn by_name(status: Option<&str>) -> Script {
    let ours = status.map(|status| snapshot(NAME, "sales", status)).unwrap_or_default();
    let wants = ["Action=DescribeClusterSnapshots&", &format!("SnapshotIdentifier={NAME}")];
    Script::new().query(&wants, "DescribeClusterSnapshots", &snapshots(&ours))
}

fn here() -> Script {
    listed(described(Script::new(), Some("available")), "")
}

async fn under_way() -> Bench {
    let mut bench = cluster(true);
    let script = here().query(CREATE, "CreateClusterSnapshot", "");
    assert_eq!(in_progress(bench.next(script).await), (5, format!("the final snapshot {NAME} is being taken")));
    bench
}

#[tokio::test]
async fn without_the_snapshot_policy_cloud_control_deletes_it_at_once() {
    for made in [ProvisionedBy::Sdk, ProvisionedBy::CloudControl] {
        let mut bench = cluster(false);
        bench.resource.provisioned_by = made;
        in_progress(bench.next(Script::new().json(DELETE, 200, event("IN_PROGRESS"))).await);
        assert_eq!(bench.next(Script::new().json(STATUS, 200, event("SUCCESS"))).await, Ok(Progress::DELETED));
    }
}

/// Contract 5.4: Ebb also waits five more seconds after the cluster is available.
#[tokio::test]
async fn the_cluster_is_deleted_when_it_is_available_after_its_snapshot() {
    let mut bench = under_way().await;
    in_progress(bench.next(by_name(Some("creating"))).await);
    let script = described(by_name(Some("available")), Some("modifying"));
    assert_eq!(in_progress(bench.next(script).await).0, 15);
    in_progress(bench.next(described(Script::new(), Some("modifying"))).await);
    assert_eq!(in_progress(bench.next(described(Script::new(), Some("available"))).await).0, 5);
    in_progress(bench.next(Script::new().json(DELETE, 200, event("IN_PROGRESS"))).await);
    let result = bench.next(Script::new().json(STATUS, 200, event("SUCCESS"))).await;
    assert_eq!(result, Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken(NAME))));
}

#[tokio::test]
async fn a_cluster_that_stays_unavailable_is_deleted_after_twenty_minutes() {
    let mut bench = under_way().await;
    in_progress(bench.next(described(by_name(Some("available")), Some("modifying"))).await);
    bench.pass(1199);
    in_progress(bench.next(described(Script::new(), Some("modifying"))).await);
    bench.pass(1);
    let script = described(Script::new(), Some("modifying")).json(DELETE, 200, event("SUCCESS"));
    assert_eq!(bench.next(script).await, Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken(NAME))));
}

#[tokio::test]
async fn a_snapshot_that_is_still_being_taken_is_used() {
    let name = "sales-final-20251206-054600";
    let script = listed(described(Script::new(), Some("available")), &snapshot(name, "sales", "creating"));
    assert!(in_progress(cluster(true).next(script).await).1.contains(name));
    let script = described(Script::new(), Some("available")).query_error(&["DescribeClusterSnapshots"], "AccessDenied", "no");
    in_progress(cluster(true).next(script.query(CREATE, "CreateClusterSnapshot", "")).await);
}

#[tokio::test]
async fn at_most_ten_pages_of_snapshots_are_read() {
    let mut script = described(Script::new(), Some("available"));
    for page in 0..10 {
        let more = format!("<Marker>m{page}</Marker>{}", snapshots(""));
        script = script.query(&["DescribeClusterSnapshots"], "DescribeClusterSnapshots", &more);
    }
    in_progress(cluster(true).next(script.query(CREATE, "CreateClusterSnapshot", "")).await);
}

#[tokio::test]
async fn a_cluster_that_is_being_deleted_or_missing_needs_no_snapshot() {
    let missing = |script: Script| script.json_error(DELETE, "ResourceNotFoundException", "no");
    for status in [None, Some("deleting"), Some("final-snapshot")] {
        assert_eq!(cluster(true).next(missing(described(Script::new(), status))).await, Ok(Progress::AlreadyGone));
    }
    let script = Script::new().query_error(&["DescribeClusters"], "ClusterNotFound", "no");
    assert_eq!(cluster(true).next(missing(script)).await, Ok(Progress::AlreadyGone));
    let script = here().query_error(CREATE, "ClusterNotFound", "no");
    assert_eq!(cluster(true).next(missing(script)).await, Ok(Progress::AlreadyGone));
    let script = described(here().query_error(CREATE, "InvalidClusterState", "deleting"), Some("deleting"));
    assert_eq!(cluster(true).next(missing(script)).await, Ok(Progress::AlreadyGone));
}

/// AWS also uses this code for a cluster that is paused or being resized.
#[tokio::test]
async fn a_paused_cluster_is_not_deleted_without_its_snapshot() {
    let paused = || {
        let script = listed(described(Script::new(), Some("paused")), "");
        described(script.query_error(&["CreateClusterSnapshot"], "InvalidClusterState", "paused"), Some("paused"))
    };
    let mut bench = cluster(true);
    assert_eq!(in_progress(bench.next(paused()).await).0, 15);
    bench.pass(1799);
    in_progress(bench.next(paused()).await);
    bench.pass(1);
    assert_eq!(bench.next(paused()).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
}

#[tokio::test]
async fn a_failed_snapshot_keeps_the_cluster() {
    for code in ["ClusterSnapshotQuotaExceeded", "TagLimitExceededFault", "ResourceNotFoundException"] {
        let (mut bench, script) = (cluster(true), || here().query_error(&CREATE[..1], code, "not found"));
        if code.contains("NotFound") {
            in_progress(bench.next(script()).await);
            bench.pass(60);
        }
        assert_eq!(bench.next(script()).await.map_err(|e| e.kind), Err(ErrorKind::Fatal), "{code}");
    }
    let script = here().query_error(CREATE, "ClusterSnapshotAlreadyExists", "taken");
    assert_eq!(in_progress(cluster(true).next(script).await).0, 5);
    for status in ["failed", "cancelled", "deleted"] {
        let mut bench = under_way().await;
        let error = bench.next(by_name(Some(status))).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string()), (ErrorKind::Fatal, Code::FinalSnapshotFailed.to_string()), "{status}");
    }
    let mut bench = under_way().await;
    let script = || Script::new().query_error(&["DescribeClusterSnapshots"], "ClusterNotFound", "an odd answer");
    in_progress(bench.next(script()).await);
    bench.pass(60);
    assert_eq!(bench.next(script()).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
}

#[tokio::test]
async fn a_missing_snapshot_keeps_the_cluster() {
    let mut bench = under_way().await;
    for _ in 0..24 {
        bench.pass(5);
        let script = Script::new().query_error(&["DescribeClusterSnapshots"], "ClusterSnapshotNotFound", "not found");
        in_progress(bench.next(script).await);
    }
    bench.pass(5);
    assert_eq!(bench.next(by_name(None)).await.map_err(|e| e.reason.to_string()), Err(Code::FinalSnapshotFailed.to_string()));
}

#[tokio::test]
async fn a_snapshot_may_take_an_hour() {
    let mut bench = under_way().await;
    bench.pass(3599);
    in_progress(bench.next(by_name(Some("creating"))).await);
    bench.pass(1);
    assert_eq!(
        bench.next(by_name(Some("creating"))).await.map_err(|e| e.reason.to_string()),
        Err(Code::FinalSnapshotTimeout.to_string())
    );
}

/// No status shows this operation. Cloud Control's error is retried for twenty minutes.
#[tokio::test]
async fn a_running_operation_on_the_cluster_is_retried() {
    let busy = || {
        let text = "There is an operation running on the Cluster. Please try to delete it at a later time.";
        let event = json!({ "ProgressEvent": {
            "RequestToken": "token-1", "OperationStatus": "FAILED", "ErrorCode": "GeneralServiceException", "StatusMessage": text
        } });
        Script::new().json(DELETE, 200, event)
    };
    let mut bench = cluster(false);
    assert_eq!(in_progress(bench.next(busy()).await).0, 15);
    bench.pass(1199);
    in_progress(bench.next(busy()).await);
    bench.pass(1);
    assert_eq!(bench.next(busy()).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
}

#[tokio::test]
async fn a_closed_fence_prevents_the_snapshot_and_the_delete() {
    let mut bench = cluster(true);
    bench.fence(false);
    assert_eq!(bench.next(here()).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
    let mut bench = cluster(false);
    bench.fence(false);
    assert_eq!(bench.next(Script::new()).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
}
