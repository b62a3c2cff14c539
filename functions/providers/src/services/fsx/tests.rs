//! Tests of FSx. Every list also contains another file system.

use ebb_model::{Code, ErrorKind, Progress, ProvisionedBy};
use serde_json::{Value, json};

use crate::testing::{Bench, Script, in_progress};

fn bench() -> Bench {
    Bench::new("AWS::FSx::FileSystem", "fs-1", json!({}))
}

const DELETE: &[&str] = &["DeleteFileSystem", "\"FileSystemId\":\"fs-1\"", "\"ClientRequestToken\""];

fn describe(kind: &str, lifecycle: Option<&str>) -> Script {
    let one = |id: &str, lifecycle: &str| json!({ "FileSystemId": id, "FileSystemType": kind, "Lifecycle": lifecycle });
    let all: Vec<Value> = [one("fs-9", "AVAILABLE")].into_iter().chain(lifecycle.map(|l| one("fs-1", l))).collect();
    Script::new().json(&["DescribeFileSystems", "\"FileSystemIds\":[\"fs-1\"]"], 200, json!({ "FileSystems": all }))
}

#[tokio::test]
async fn a_file_system_is_deleted_and_polled_until_it_does_not_exist() {
    let mut bench = bench();
    let script =
        describe("LUSTRE", Some("AVAILABLE")).json(DELETE, 200, json!({ "FileSystemId": "fs-1", "Lifecycle": "DELETING" }));
    assert_eq!(in_progress(bench.next(script).await).0, 30);
    for _ in 0..2 {
        bench.pass(600);
        assert_eq!(in_progress(bench.next(describe("LUSTRE", Some("DELETING"))).await).0, 30);
    }
    assert_eq!(bench.next(describe("LUSTRE", None)).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_missing_file_system_counts_as_deleted() {
    assert_eq!(bench().next(describe("WINDOWS", None)).await, Ok(Progress::AlreadyGone));
    let script = Script::new().json_error(&["DescribeFileSystems"], "FileSystemNotFound", "no");
    assert_eq!(bench().next(script).await, Ok(Progress::AlreadyGone));
    let script = describe("WINDOWS", Some("AVAILABLE")).json_error(DELETE, "FileSystemNotFound", "no");
    assert_eq!(bench().next(script).await, Ok(Progress::AlreadyGone));
}

/// AWS takes it by default for Windows and OpenZFS.
#[tokio::test]
async fn the_report_names_the_final_backup() {
    for (kind, field) in [("WINDOWS", "WindowsResponse"), ("OPENZFS", "OpenZFSResponse")] {
        let mut bench = bench();
        let answer = json!({ "FileSystemId": "fs-1", field: { "FinalBackupId": "backup-1" } });
        let script = describe(kind, Some("AVAILABLE")).json(DELETE, 200, answer);
        in_progress(bench.delete(&script).await);
        assert!(!script.seen()[1].contains("SkipFinalBackup"), "{:?}", script.seen());
        in_progress(bench.next(describe(kind, Some("DELETING"))).await);
        assert_eq!(
            bench.next(describe(kind, None)).await,
            Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken("backup-1")))
        );
    }
}

#[tokio::test]
async fn only_skip_final_snapshot_prevents_the_final_backup() {
    for (kind, field) in [("WINDOWS", "WindowsConfiguration"), ("OPENZFS", "OpenZFSConfiguration")] {
        let mut bench = bench();
        bench.run.options.skip_final_snapshot = true;
        let skip = format!("\"{field}\":{{\"SkipFinalBackup\":true}}");
        let script = describe(kind, Some("AVAILABLE")).json(&[DELETE, &[&skip]].concat(), 200, json!({ "FileSystemId": "fs-1" }));
        in_progress(bench.next(script).await);
        assert_eq!(bench.next(describe(kind, None)).await, Ok(Progress::DELETED));
    }
    for kind in ["LUSTRE", "ONTAP"] {
        let mut bench = bench();
        bench.run.options.skip_final_snapshot = true;
        let script = describe(kind, Some("AVAILABLE")).json(DELETE, 200, json!({ "FileSystemId": "fs-1" }));
        in_progress(bench.delete(&script).await);
        assert!(!script.seen()[1].contains("Configuration"), "{:?}", script.seen());
    }
}

/// The file system is partly deleted and still costs money.
#[tokio::test]
async fn a_failed_delete_is_an_error() {
    let mut bench = bench();
    let delete = |script: Script| script.json(DELETE, 200, json!({ "FileSystemId": "fs-1" }));
    // A file system that never worked can be deleted.
    in_progress(bench.next(delete(describe("WINDOWS", Some("FAILED")))).await);
    let error = bench.next(describe("WINDOWS", Some("FAILED"))).await.unwrap_err();
    assert_eq!(error.kind, ErrorKind::Fatal);
}

/// The first answer may have been lost.
#[tokio::test]
async fn a_repeated_delete_has_the_same_token() {
    let token = |script: &Script| {
        let seen = script.seen().pop().unwrap();
        let body: Value = serde_json::from_str(&seen[seen.find('{').unwrap()..]).unwrap();
        body["ClientRequestToken"].as_str().unwrap().to_owned()
    };
    let (first, second) = (
        describe("LUSTRE", Some("AVAILABLE")).json(DELETE, 200, json!({})),
        describe("LUSTRE", Some("AVAILABLE")).json(DELETE, 200, json!({})),
    );
    bench().delete(&first).await.unwrap();
    bench().delete(&second).await.unwrap();
    assert_eq!(token(&first), token(&second));
}

/// Cloud Control cannot delete this type.
#[tokio::test]
async fn the_provider_also_deletes_a_file_system_of_cloud_control() {
    let mut bench = bench();
    bench.resource.provisioned_by = ProvisionedBy::CloudControl;
    in_progress(bench.next(describe("LUSTRE", Some("DELETING"))).await);
    bench.resource.snapshot = true;
    assert_eq!(
        bench.next(Script::new()).await.map_err(|e| e.reason.to_string()),
        Err(Code::FinalSnapshotUnsupported.to_string())
    );
}

#[tokio::test]
async fn a_closed_fence_stops_the_delete() {
    let mut bench = bench();
    bench.fence(false);
    assert_eq!(bench.next(describe("LUSTRE", Some("AVAILABLE"))).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
}
