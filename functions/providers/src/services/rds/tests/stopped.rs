//! Stopped clusters and their instances.

use ebb_model::provider::progress::StartedCluster;
use ebb_model::{Code, ErrorKind, Preflight};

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
        assert_eq!(in_progress(bench.next(refused_member(&bench, "stopped")).await).0, 0);
        assert!(bench.callback_context.has_to_undo(), "it is remembered before it is started");
        for script in [starts(refused_member(&bench, "stopped"), "shop"), refused_member(&bench, "starting")] {
            assert!(in_progress(bench.next(script).await).1.contains("shop is starting"));
        }
        let script = delete(describe(Script::new(), &bench, Some("available"), MEMBER), &bench, &[]);
        assert_eq!(in_progress(bench.next(script).await).1, "the database is being deleted");
    }
}

#[tokio::test]
async fn two_instances_may_start_their_cluster_at_the_same_time() {
    let mut bench = started(member(INSTANCES[0], "shop", true), "shop");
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
        assert_eq!(bench.preflight(&super::blockers::members(stopped(), "")).await, Preflight::Clear);
        let refused = || cluster_is(refuse(stopped(), &new(), WRONG_STATE, "not now"), ID, "stopped");
        in_progress(bench.next(refused()).await);
        assert!(in_progress(bench.next(starts(refused(), ID)).await).1.contains("is starting"));
    }
}

#[tokio::test]
async fn a_protected_cluster_is_started_only_to_remove_its_protection() {
    let mut bench = CLUSTERS[0]();
    let read = |script, status| describe(script, &CLUSTERS[0](), Some(status), PROTECTED);
    assert_eq!(bench.next(read(Script::new(), "stopped")).await.unwrap_err().kind, ErrorKind::Protected);
    bench.run.options.remove_protection = true;
    in_progress(bench.next(read(Script::new(), "stopped")).await);
    let refused = || read(Script::new(), "stopped").query_error(&["ModifyDBCluster"], WRONG_STATE, STOPPED);
    let refused = || cluster_is(read(refused(), "stopped"), ID, "stopped");
    in_progress(bench.next(refused()).await);
    in_progress(bench.next(starts(refused(), ID)).await);
    let off = describe(switch(read(Script::new(), "available"), &bench, false), &bench, Some("available"), "");
    let script = delete(off, &bench, &[]);
    assert_eq!(in_progress(bench.next(script).await).1, "the database is being deleted");
}

#[tokio::test]
async fn a_fence_that_closes_after_the_refused_delete_stops_the_start() {
    let mut bench = started(member(INSTANCES[0], "shop", true), "shop");
    bench.close_after(1);
    let script = refused_member(&bench, "stopped");
    assert_eq!(bench.next(script).await.unwrap_err().kind, ErrorKind::FenceClosed);
}

fn started(mut bench: Bench, cluster: &str) -> Bench {
    bench.callback_context.started_cluster = Some(StartedCluster { name: cluster.into(), stopped_again: false });
    bench
}

fn denied(bench: &Bench, more: &str) -> Script {
    refuse(describe(Script::new(), bench, Some("available"), more), bench, "AccessDenied", "no")
}

fn stops(script: Script, id: &str) -> Script {
    script.query(&["StopDBCluster", &format!("DBClusterIdentifier={id}")], "StopDBCluster", "")
}

#[tokio::test]
async fn only_a_cluster_that_the_run_started_is_stopped_after_a_failed_delete() {
    let clusters = CLUSTERS.map(|new| (new(), ID, ""));
    for (mut bench, cluster, more) in clusters.into_iter().chain(INSTANCES.map(|new| (member(new, "shop", true), "shop", MEMBER)))
    {
        assert_eq!(bench.next(denied(&bench, more)).await.unwrap_err().reason, Code::Denied);
        let mut bench = started(bench, cluster);
        let script = stops(cluster_is(denied(&bench, more), cluster, "available"), cluster);
        assert_eq!(bench.next(script).await.unwrap_err().reason, Code::Denied);
        assert!(!bench.callback_context.has_to_undo());
    }
}

#[tokio::test]
async fn the_failure_waits_until_aws_accepts_the_stop() {
    let mut bench = started(member(INSTANCES[0], "shop", true), "shop");
    in_progress(bench.next(cluster_is(denied(&bench, MEMBER), "shop", "starting")).await);
    let members = "<DBClusterMembers><DBClusterMember><DBInstanceIdentifier>orders</DBInstanceIdentifier></DBClusterMember></DBClusterMembers>";
    let busy =
        format!("<DBClusters><DBCluster><DBClusterIdentifier>shop</DBClusterIdentifier>{members}</DBCluster></DBClusters>");
    let busy = Script::new().query(&["DescribeDBClusters"], "DescribeDBClusters", &busy);
    in_progress(bench.next(busy.query_error(&["StopDBCluster"], "InvalidDBInstanceState", "an instance is deleting")).await);
    let script = stops(cluster_is(Script::new(), "shop", "available"), "shop");
    assert_eq!(bench.next(script).await.unwrap_err().reason, Code::Denied);
}

#[tokio::test]
async fn the_protection_is_on_again_before_the_cluster_stops() {
    let mut bench = started(CLUSTERS[0](), ID);
    bench.run.options.remove_protection = true;
    let protected = || describe(Script::new(), &CLUSTERS[0](), Some("available"), PROTECTED);
    in_progress(bench.next(protected()).await);
    let off = describe(switch(protected(), &bench, false), &bench, Some("available"), "");
    let restored = switch(refuse(off, &bench, "AccessDenied", "no"), &bench, true);
    assert_eq!(bench.next(stops(cluster_is(restored, ID, "available"), ID)).await.unwrap_err().reason, Code::Denied);
}

#[tokio::test]
async fn a_role_that_may_not_stop_the_cluster_says_so() {
    let mut bench = started(CLUSTERS[0](), ID);
    let script = cluster_is(denied(&bench, ""), ID, "available").query_error(&["StopDBCluster"], "AccessDenied", "no");
    assert!(bench.next(script).await.unwrap_err().message.contains("orders could not be stopped again"));
    assert!(bench.callback_context.has_to_undo());
}
