//! Stopped clusters and their instances.

use ebb_core::{ErrorKind, Preflight};

use super::{CLUSTERS, ID, INSTANCES, PROTECTED, delete, describe, refuse, switch};
use crate::testing::{Bench, Script, in_progress};

const WRONG_STATE: &str = "InvalidDBClusterStateFault";
const STOPPED: &str = "Db cluster shop is in stopped state";
const MEMBER: &str = "<DBClusterIdentifier>shop</DBClusterIdentifier>";

fn cluster_is(script: Script, id: &str, status: &str) -> Script {
    let cluster = format!("<DBCluster><DBClusterIdentifier>{id}</DBClusterIdentifier><Status>{status}</Status></DBCluster>");
    let about = format!("DBClusterIdentifier={id}");
    script.query(&["DescribeDBClusters", &about], "DescribeDBClusters", &format!("<DBClusters>{cluster}</DBClusters>"))
}

fn starts(script: Script, id: &str) -> Script {
    script.query(&["StartDBCluster", &format!("DBClusterIdentifier={id}")], "StartDBCluster", "")
}

fn member(new: fn() -> Bench, recorded: &str, cluster_goes: bool) -> Bench {
    let mut bench = new();
    bench.resource.properties.insert("DBClusterIdentifier".into(), recorded.into());
    bench.whole_goes = cluster_goes;
    bench
}

/// AWS refuses the delete of the stopped instance, and its cluster has this status.
fn refused_member(bench: &Bench, status: &str) -> Script {
    cluster_is(refuse(describe(Script::new(), bench, Some("stopped"), MEMBER), bench, WRONG_STATE, STOPPED), "shop", status)
}

#[tokio::test]
async fn an_instance_starts_the_cluster_that_the_run_deletes() {
    for new in INSTANCES {
        let mut bench = member(new, "Shop", true);
        for script in [starts(refused_member(&bench, "stopped"), "shop"), refused_member(&bench, "starting")] {
            assert!(in_progress(bench.next(script).await).1.contains("shop is starting"));
        }
        let script = delete(describe(Script::new(), &bench, Some("available"), MEMBER), &bench, &[]);
        assert_eq!(in_progress(bench.next(script).await).1, "the database is being deleted");
    }
}

#[tokio::test]
async fn two_instances_may_start_their_cluster_at_the_same_time() {
    let mut bench = member(INSTANCES[0], "shop", true);
    let script = refused_member(&bench, "stopped").query_error(&["StartDBCluster"], WRONG_STATE, "it is in starting state");
    in_progress(bench.next(script).await);
}

#[tokio::test]
async fn a_cluster_that_stays_is_not_started_and_not_waited_for() {
    for mut bench in [member(INSTANCES[0], "shop", false), member(INSTANCES[0], "another", true)] {
        let script = refused_member(&bench, "stopped");
        let error = bench.next(script).await.unwrap_err();
        assert_eq!(error.kind, ErrorKind::Fatal);
        assert!(error.message.contains("shop is stopped") && error.message.contains("start the cluster"), "{}", error.message);
    }
}

#[tokio::test]
async fn a_cluster_starts_itself_but_not_in_the_check() {
    for new in CLUSTERS {
        let mut bench = new();
        let stopped = || describe(Script::new(), &new(), Some("stopped"), "");
        assert_eq!(bench.preflight(&stopped()).await, Preflight::Clear);
        let script = starts(cluster_is(refuse(stopped(), &bench, WRONG_STATE, "not now"), ID, "stopped"), ID);
        assert!(in_progress(bench.next(script).await).1.contains("is starting"));
    }
}

#[tokio::test]
async fn a_protected_cluster_is_started_only_to_remove_its_protection() {
    let mut bench = CLUSTERS[0]();
    let read = |script, status| describe(script, &CLUSTERS[0](), Some(status), PROTECTED);
    assert_eq!(bench.next(read(Script::new(), "stopped")).await.unwrap_err().kind, ErrorKind::Protected);
    bench.run.options.remove_protection = true;
    in_progress(bench.next(read(Script::new(), "stopped")).await);
    let refused = read(Script::new(), "stopped").query_error(&["ModifyDBCluster"], WRONG_STATE, STOPPED);
    in_progress(bench.next(starts(cluster_is(read(refused, "stopped"), ID, "stopped"), ID)).await);
    let off = describe(switch(read(Script::new(), "available"), &bench, false), &bench, Some("available"), "");
    let script = delete(off, &bench, &[]);
    assert_eq!(in_progress(bench.next(script).await).1, "the database is being deleted");
}

#[tokio::test]
async fn a_fence_that_closes_after_the_refused_delete_stops_the_start() {
    let mut bench = member(INSTANCES[0], "shop", true);
    bench.close_after(1);
    let script = refused_member(&bench, "stopped");
    assert_eq!(bench.next(script).await.unwrap_err().kind, ErrorKind::FenceClosed);
}
