use ebb_model::{Code, ErrorKind, Progress};
use serde_json::json;

use crate::testing::{Bench, Script, in_progress};

const NAME: &str = "orders-final-20251206-054640";
const DELETE: &[&str] = &["Action=DeleteCacheCluster&", "CacheClusterId=orders"];

fn cluster() -> Bench {
    Bench::new("AWS::ElastiCache::CacheCluster", "orders", json!({}))
}

fn saving() -> Bench {
    let mut bench = cluster();
    bench.resource.snapshot = true;
    bench
}

fn describe(status: Option<&str>, more: &str) -> Script {
    let one = |id: &str, status: &str, more: &str| {
        format!(
            "<CacheCluster><CacheClusterId>{id}</CacheClusterId><CacheClusterStatus>{status}</CacheClusterStatus>{more}</CacheCluster>"
        )
    };
    let ours = status.map(|status| one("orders", status, more)).unwrap_or_default();
    let list = format!("<CacheClusters>{}{ours}</CacheClusters>", one("orders-2", "available", ""));
    Script::new().query(&["Action=DescribeCacheClusters&", "CacheClusterId=orders"], "DescribeCacheClusters", &list)
}

fn delete(script: Script, more: &[&str]) -> Script {
    script.query(&[DELETE, more].concat(), "DeleteCacheCluster", "")
}

#[tokio::test]
async fn a_cluster_is_deleted_and_polled_until_it_does_not_exist() {
    for id in ["orders", "arn:aws:elasticache:us-east-1:123456789012:cluster:orders"] {
        let mut bench = Bench::new("AWS::ElastiCache::CacheCluster", id, json!({}));
        let script = delete(describe(Some("available"), ""), &[]);
        assert_eq!(in_progress(bench.delete(&script).await).0, 30);
        assert!(!script.seen()[1].contains("FinalSnapshotIdentifier"), "{:?}", script.seen());
        in_progress(bench.next(describe(Some("deleting"), "")).await);
        assert_eq!(bench.next(describe(None, "")).await, Ok(Progress::DELETED));
    }
}

#[tokio::test]
async fn a_missing_cluster_counts_as_deleted() {
    assert_eq!(cluster().next(describe(None, "")).await, Ok(Progress::AlreadyGone));
    for code in ["CacheClusterNotFound", "CacheClusterNotFoundFault"] {
        let script = Script::new().query_error(&["DescribeCacheClusters"], code, "no");
        assert_eq!(cluster().next(script).await, Ok(Progress::AlreadyGone));
        let script = describe(Some("available"), "").query_error(DELETE, code, "no");
        assert_eq!(cluster().next(script).await, Ok(Progress::AlreadyGone));
    }
}

/// AWS would answer a second delete with a state error.
#[tokio::test]
async fn a_cluster_that_is_being_deleted_is_only_polled() {
    let mut bench = saving();
    in_progress(bench.next(describe(Some("deleting"), "")).await);
    assert_eq!(bench.next(describe(None, "")).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_cluster_that_changes_is_retried_for_half_an_hour() {
    let busy = || describe(Some("modifying"), "").query_error(DELETE, "InvalidCacheClusterState", "modifying");
    let mut bench = cluster();
    assert_eq!(in_progress(bench.next(busy()).await).0, 15);
    bench.pass(1799);
    in_progress(bench.next(busy()).await);
    bench.pass(1);
    assert_eq!(bench.next(busy()).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
}

#[tokio::test]
async fn a_member_of_a_replication_group_is_not_deleted_alone() {
    let script = describe(Some("available"), "<ReplicationGroupId>shop</ReplicationGroupId>");
    let error = cluster().next(script).await.unwrap_err();
    assert_eq!(error.kind, ErrorKind::Fatal);
    assert!(error.message.contains("replication group shop"), "{}", error.message);
}

#[tokio::test]
async fn the_delete_takes_a_final_snapshot_and_the_report_names_it() {
    let mut bench = saving();
    assert_eq!(in_progress(bench.next(describe(Some("available"), "")).await).0, 0);
    for _ in 0..2 {
        bench.pass(15);
        let script = describe(Some("snapshotting"), "");
        let named = format!("FinalSnapshotIdentifier={NAME}");
        let wants = [DELETE, &[&named]].concat();
        in_progress(bench.next(script.query_error(&wants, "InvalidCacheClusterState", "snapshotting")).await);
    }
    let script = delete(describe(Some("available"), ""), &[&format!("FinalSnapshotIdentifier={NAME}")]);
    in_progress(bench.next(script).await);
    in_progress(bench.next(describe(Some("deleting"), "")).await);
    assert_eq!(bench.next(describe(None, "")).await, Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken(NAME))));
}

/// Someone else deleted the cluster first.
#[tokio::test]
async fn the_report_asks_to_check_an_unconfirmed_snapshot() {
    let mut bench = saving();
    in_progress(bench.next(describe(Some("available"), "")).await);
    let script = describe(Some("available"), "").query_error(DELETE, "CacheClusterNotFound", "no");
    let result = bench.next(script).await;
    assert!(
        matches!(&result, Ok(Progress::Deleted { note: Some(note), .. }) if note.contains("check whether") && note.contains(NAME)),
        "{result:?}"
    );
}

/// For example, Memcached has no snapshots.
#[tokio::test]
async fn a_failed_snapshot_keeps_the_cluster() {
    let mut bench = saving();
    in_progress(bench.next(describe(Some("available"), "")).await);
    for code in [
        "SnapshotFeatureNotSupportedFault",
        "SnapshotQuotaExceededFault",
        "InvalidParameterCombination",
        "InvalidParameterValue",
        "SnapshotNotFoundFault",
    ] {
        let script = describe(Some("available"), "").query_error(DELETE, code, "not found");
        let error = bench.next(script).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string().as_str()), (ErrorKind::Fatal, code));
    }
    let script = describe(Some("modifying"), "").query_error(DELETE, "SnapshotAlreadyExistsFault", "exists");
    assert_eq!(bench.next(script).await.map_err(|e| e.kind), Err(ErrorKind::Fatal), "it may be the snapshot of this delete");
}

/// Ebb does not know whether the existing snapshot contains the latest data.
#[tokio::test]
async fn a_snapshot_name_that_exists_is_replaced_if_the_cluster_is_available() {
    let mut bench = saving();
    in_progress(bench.next(describe(Some("available"), "")).await);
    bench.pass(60);
    let script = describe(Some("available"), "").query_error(DELETE, "SnapshotAlreadyExistsFault", "exists");
    let (_, note) = in_progress(bench.next(script).await);
    assert!(note.ends_with("orders-final-20251206-054740"), "{note}");
    let script = delete(describe(Some("available"), ""), &["FinalSnapshotIdentifier=orders-final-20251206-054740"]);
    in_progress(bench.next(script).await);
}

#[tokio::test]
async fn after_a_failed_delete_another_snapshot_is_taken() {
    let mut bench = saving();
    in_progress(bench.next(describe(Some("available"), "")).await);
    in_progress(bench.next(delete(describe(Some("available"), ""), &[])).await);
    bench.pass(60);
    let script = describe(Some("available"), "").query_error(DELETE, "SnapshotAlreadyExistsFault", "exists");
    assert!(in_progress(bench.next(script).await).1.ends_with("orders-final-20251206-054740"));
}

#[tokio::test]
async fn an_unusable_id_or_a_closed_fence_prevents_the_delete() {
    for id in ["arn:aws:elasticache:us-east-1:1:cluster:", "arn:aws:elasticache:us-east-1:1:replicationgroup:x"] {
        let answer = Bench::new("AWS::ElastiCache::CacheCluster", id, json!({})).next(Script::new()).await;
        assert!(matches!(answer, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })), "{id}");
    }
    let mut bench = Bench::new("AWS::ElastiCache::CacheCluster", "arn:aws:elasticache:eu-west-1:1:cluster:orders", json!({}));
    assert_eq!(bench.next(Script::new()).await.map_err(|e| e.reason.to_string()), Err(Code::WrongRegion.to_string()));
    let mut bench = cluster();
    bench.fence(false);
    assert_eq!(bench.next(describe(Some("available"), "")).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
}
