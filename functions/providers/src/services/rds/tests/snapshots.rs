//! The final snapshot that the delete takes.

use ebb_model::{Code, ErrorKind, Progress};

use super::*;
use crate::testing::in_progress;

/// The bench's time at its first call.
const NAME: &str = "orders-final-20251206-054640";

fn saving() -> impl Iterator<Item = Bench> {
    CLUSTERS.into_iter().chain([INSTANCES[0]]).map(|new| {
        let mut bench = new();
        bench.resource.snapshot = true;
        bench
    })
}

/// Calls the worker until the snapshot's name is stored.
async fn named(bench: &mut Bench) {
    let script = describe(Script::new(), bench, Some("available"), "");
    assert_eq!(in_progress(bench.next(script).await), (0, format!("the delete will take the final snapshot {NAME}")));
}

fn saved(name: &str) -> [String; 2] {
    ["SkipFinalSnapshot=false".to_owned(), format!("FinalDBSnapshotIdentifier={name}")]
}

/// Contract 5.4: Ebb makes the name once and stores it before it uses it.
#[tokio::test]
async fn the_delete_takes_a_final_snapshot_and_the_report_names_it() {
    for mut bench in saving() {
        named(&mut bench).await;
        bench.pass(3);
        let script = delete(describe(Script::new(), &bench, Some("available"), ""), &bench, &wants(&saved(NAME)));
        let (callback_delay, note) = in_progress(bench.next(script).await);
        assert_eq!((callback_delay, note), (30, "the database is being deleted".to_owned()));
        bench.pass(300);
        let script = describe(Script::new(), &bench, Some("deleting"), "");
        in_progress(bench.next(script).await);
        let script = describe(Script::new(), &bench, None, "");
        assert_eq!(bench.next(script).await, Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken(NAME))));
    }
}

#[tokio::test]
async fn every_retry_uses_the_same_name() {
    for mut bench in saving() {
        named(&mut bench).await;
        for _ in 0..2 {
            bench.pass(20);
            let script = describe(Script::new(), &bench, Some("backing-up"), "");
            let script =
                script.query_error(&wants(&call(&bench, "Delete", &wants(&saved(NAME)))), words(&bench).busy, "backing up");
            in_progress(bench.next(script).await);
        }
        let script = delete(describe(Script::new(), &bench, Some("available"), ""), &bench, &wants(&saved(NAME)));
        in_progress(bench.next(script).await);
    }
}

/// An existing snapshot is not an error for a cluster. For an instance it is, unless this run has already sent the delete.
#[tokio::test]
async fn an_existing_snapshot_name_is_replaced() {
    for new in CLUSTERS {
        let mut bench = new();
        bench.resource.snapshot = true;
        named(&mut bench).await;
        bench.pass(7);
        let script = describe(Script::new(), &bench, Some("available"), "");
        let script = refuse(script, &bench, "DBClusterSnapshotAlreadyExistsFault", "already exists");
        let other = "orders-final-20251206-054647";
        assert!(in_progress(bench.next(script).await).1.ends_with(other));
        let script = delete(describe(Script::new(), &bench, Some("available"), ""), &bench, &wants(&saved(other)));
        in_progress(bench.next(script).await);
        let script = describe(Script::new(), &bench, None, "");
        assert_eq!(bench.next(script).await, Ok(Progress::deleted_after(ebb_model::FinalSnapshot::taken(other))));
    }
    let mut bench = INSTANCES[0]();
    bench.resource.snapshot = true;
    named(&mut bench).await;
    let taken = |bench: &Bench| {
        refuse(describe(Script::new(), bench, Some("available"), ""), bench, "DBSnapshotAlreadyExists", "already exists")
    };
    let script = taken(&bench);
    assert_eq!(bench.next(script).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
    // An earlier delete took the snapshot and failed later, so it lacks the latest data.
    let script = delete(describe(Script::new(), &bench, Some("available"), ""), &bench, &[]);
    in_progress(bench.next(script).await);
    bench.pass(60);
    let script = taken(&bench);
    assert!(in_progress(bench.next(script).await).1.ends_with("orders-final-20251206-054740"));
}

/// Its data belongs to the cluster, and AWS rejects the parameter, even if the state does not record the cluster.
#[tokio::test]
async fn a_member_of_a_cluster_gets_no_snapshot() {
    let member = "<DBClusterIdentifier>shop</DBClusterIdentifier>";
    for recorded in [json!({ "DBClusterIdentifier": "shop" }), json!({})] {
        let mut bench = Bench::new("AWS::RDS::DBInstance", ID, recorded);
        bench.resource.snapshot = true;
        let script = delete(describe(Script::new(), &bench, Some("available"), member), &bench, &["SkipFinalSnapshot=true"]);
        in_progress(bench.next(script).await);
        let script = describe(Script::new(), &bench, None, "");
        assert_eq!(bench.next(script).await, Ok(Progress::DELETED));
    }
}

/// It has its own data now.
#[tokio::test]
async fn an_instance_that_left_its_cluster_gets_a_snapshot() {
    let mut bench = Bench::new("AWS::RDS::DBInstance", ID, json!({ "DBClusterIdentifier": "shop" }));
    bench.resource.snapshot = true;
    named(&mut bench).await;
}

/// AWS rejects it, also under the default policy. The report says that there is no snapshot.
#[tokio::test]
async fn a_read_replica_gets_no_snapshot() {
    for source in ["ReadReplicaSourceDBInstanceIdentifier", "ReadReplicaSourceDBClusterIdentifier"] {
        let mut bench = INSTANCES[0]();
        bench.resource.snapshot = true;
        let live = format!("<{source}>prod</{source}>");
        let script = delete(describe(Script::new(), &bench, Some("available"), &live), &bench, &["SkipFinalSnapshot=true"]);
        in_progress(bench.next(script).await);
        let script = describe(Script::new(), &bench, None, "");
        let result = bench.next(script).await;
        assert!(
            matches!(&result, Ok(Progress::Deleted { note: Some(note), .. }) if note.contains("no final snapshot")),
            "{result:?}"
        );
    }
}

/// If the database is deleted after the name was made, Ebb does not know whether AWS took the snapshot.
#[tokio::test]
async fn the_report_asks_to_check_an_unconfirmed_snapshot() {
    for mut bench in saving() {
        let script = describe(Script::new(), &bench, None, "");
        assert_eq!(bench.next(script).await, Ok(Progress::AlreadyGone));
        named(&mut bench).await;
        // The worker was killed after the delete, or someone else deleted the database first.
        let script = describe(Script::new(), &bench, Some("deleting"), "");
        in_progress(bench.next(script).await);
        let script = describe(Script::new(), &bench, None, "");
        let last = bench.next(script).await;
        assert!(
            matches!(&last, Ok(Progress::Deleted { note: Some(note), .. }) if note.contains("check whether") && note.contains(NAME)),
            "{last:?}"
        );
    }
    for mut bench in saving() {
        named(&mut bench).await;
        let script = refuse(describe(Script::new(), &bench, Some("available"), ""), &bench, words(&bench).not_found, "no");
        let last = bench.next(script).await;
        assert!(matches!(&last, Ok(Progress::Deleted { note: Some(note), .. }) if note.contains("check whether")), "{last:?}");
    }
}

/// Contract 5.9: no error "not found" may mean that an existing database is deleted.
#[tokio::test]
async fn a_failed_snapshot_keeps_the_database() {
    for mut bench in saving() {
        named(&mut bench).await;
        for code in ["InvalidDBClusterSnapshotStateFault", "KMSKeyNotAccessibleFault", "DBSnapshotNotFound"] {
            let script = refuse(describe(Script::new(), &bench, Some("available"), ""), &bench, code, "snapshot not found");
            assert_eq!(bench.next(script).await.map_err(|e| e.kind), Err(ErrorKind::Fatal), "{code}");
        }
        bench.fence(false);
        let script = describe(Script::new(), &bench, Some("available"), "");
        assert_eq!(bench.next(script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
    }
}

/// Their clusters have the snapshots.
#[tokio::test]
async fn instances_of_documentdb_and_neptune_get_no_snapshot() {
    for new in [INSTANCES[1], INSTANCES[2]] {
        let mut bench = new();
        bench.resource.snapshot = true;
        let error = bench.next(Script::new()).await.unwrap_err();
        assert_eq!(error.reason.to_string(), Code::FinalSnapshotUnsupported.to_string());
    }
}
