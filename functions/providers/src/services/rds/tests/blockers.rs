//! Instances that no state records, and the quota of snapshots.

use ebb_model::provider::blockers::{Action, Course};
use ebb_model::{Code, Preflight};

use super::{CLUSTERS, ID, INSTANCES, describe, refuse};
use crate::testing::{Bench, Script, in_progress};

fn instance(id: &str, cluster: &str, engine: &str, status: &str, scaled_by: &str) -> String {
    format!(
        "<DBInstance><DBInstanceIdentifier>{id}</DBInstanceIdentifier><DBClusterIdentifier>{cluster}</DBClusterIdentifier>\
         <Engine>{engine}</Engine><DBInstanceStatus>{status}</DBInstanceStatus>\
         <TagList><Tag><Key>application-autoscaling:resourceId</Key><Value>{scaled_by}</Value></Tag></TagList></DBInstance>"
    )
}

pub(super) fn members(script: Script, instances: &str) -> Script {
    script.query(
        &["DescribeDBInstances", "db-cluster-id"],
        "DescribeDBInstances",
        &format!("<DBInstances>{instances}</DBInstances>"),
    )
}

/// Adds the list of the cluster's instances, which the stack records.
pub(super) fn own_members(script: Script, bench: &mut Bench, ids: &[&str]) -> Script {
    let engine = super::words(bench).engine;
    for id in ids {
        bench.inventory.add("AWS::RDS::DBInstance", id, Course::Goes);
    }
    members(script, &Vec::from_iter(ids.iter().map(|id| instance(id, ID, engine, "deleting", ""))).concat())
}

/// With `removeProtection`, the check does not read the protection.
fn unprotected(mut bench: Bench) -> Bench {
    bench.run.options.remove_protection = true;
    bench
}

#[tokio::test]
async fn the_class_of_an_instance_follows_from_its_cluster_its_engine_and_its_tag() {
    let mut bench = unprotected(CLUSTERS[0]());
    bench.inventory.add("AWS::RDS::DBInstance", "Writer", Course::Goes);
    for (member, expected) in [
        (instance("writer", ID, "aurora-mysql", "available", ""), None),
        (instance("reader", ID, "aurora-mysql", "available", "cluster:orders"), Some(Action::Remove { data: false })),
        (instance("reader", ID, "aurora-mysql", "deleting", "cluster:orders"), Some(Action::Wait { seconds: 900 })),
        (instance("reader", ID, "aurora-mysql", "available", "cluster:orders-2"), Some(Action::Refuse(Code::DataGuard))),
        (instance("reader", "orders-2", "aurora-mysql", "available", "cluster:orders"), None),
        (instance("multi-az", ID, "postgres", "available", ""), None),
    ] {
        let checked = bench.check(&members(Script::new(), &member)).await;
        assert_eq!(checked.blockers.listed.first().map(|found| found.action), expected, "{member}");
    }
}

#[tokio::test]
async fn the_writer_of_an_express_cluster_is_known_by_its_recorded_id_or_else_by_its_name() {
    for (is_express, recorded, name, is_writer) in [
        (true, Some("db-WRITER"), "renamed", true),
        (true, Some("db-EARLIER"), "orders-instance-1", false),
        (true, None, "orders-instance-1", true),
        (true, None, "orders-instance-2", false),
        (false, None, "orders-instance-1", false),
    ] {
        let mut bench = unprotected(CLUSTERS[0]());
        bench.resource.properties.insert("WithExpressConfiguration".into(), is_express.into());
        if let Some(id) = recorded {
            bench.resource.attributes.insert("cdkd:ExpressWriterResourceId".into(), id.into());
        }
        let member = instance(name, ID, "aurora-postgresql", "available", "");
        let member = member.replace("<Engine>", "<DbiResourceId>db-WRITER</DbiResourceId><Engine>");
        let checked = bench.check(&members(Script::new(), &member)).await;
        let expected = if is_writer { Action::Remove { data: false } } else { Action::Refuse(Code::DataGuard) };
        assert_eq!(checked.blockers.listed[0].action, expected, "{is_express} {recorded:?} {name}");
    }
}

#[tokio::test]
async fn a_reader_from_auto_scaling_is_deleted_after_aws_has_refused_the_cluster() {
    let mut bench = CLUSTERS[0]();
    let reader = "<DBClusterMembers><DBClusterMember><DBInstanceIdentifier>reader</DBInstanceIdentifier></DBClusterMember></DBClusterMembers>";
    let script = describe(Script::new(), &bench, Some("available"), reader);
    let script =
        refuse(script, &bench, "InvalidDBClusterStateFault", "Cluster cannot be deleted, it still contains DB instances");
    let script = members(script, &instance("reader", ID, "aurora-mysql", "available", "cluster:orders"));
    let script = script.query(&["DeleteDBInstance", "DBInstanceIdentifier=reader"], "DeleteDBInstance", "");
    assert_eq!(in_progress(bench.next(script).await).1, "removing reader (instance)");
}

fn with_snapshots(new: fn() -> Bench, snapshots: usize) -> Bench {
    let mut bench = unprotected(new());
    (bench.resource.snapshot, bench.snapshots) = (true, snapshots);
    bench
}

/// There is room for two snapshots of instances, and for one of a cluster.
fn quotas() -> Script {
    let quotas = [("ManualSnapshots", 98), ("ManualClusterSnapshots", 99)].map(|(name, used)| {
        format!("<AccountQuota><AccountQuotaName>{name}</AccountQuotaName><Used>{used}</Used><Max>100</Max></AccountQuota>")
    });
    let result = format!("<AccountQuotas>{}</AccountQuotas>", quotas.concat());
    Script::new().query(&["DescribeAccountAttributes"], "DescribeAccountAttributes", &result)
}

#[tokio::test]
async fn the_quota_must_have_room_for_all_snapshots_of_the_run() {
    assert_eq!(with_snapshots(INSTANCES[0], 2).preflight(&quotas()).await, Preflight::Clear);
    let Preflight::Refuses { reason, message } = with_snapshots(INSTANCES[0], 5).preflight(&quotas()).await else { panic!() };
    assert!(reason == Code::SnapshotQuota && message.contains("98 of 100") && message.contains("delete 3 of"), "{message}");
    for new in CLUSTERS {
        assert_eq!(with_snapshots(new, 1).preflight(&members(quotas(), "")).await, Preflight::Clear);
        let checked = with_snapshots(new, 2).preflight(&members(quotas(), "")).await;
        assert!(matches!(checked, Preflight::Refuses { reason: Code::SnapshotQuota, .. }), "{checked:?}");
    }
}

#[tokio::test]
async fn the_quota_is_not_read_without_a_snapshot_and_is_a_warning_without_the_right() {
    let mut bench = with_snapshots(INSTANCES[0], 5);
    let checked = bench.check(&Script::fails("AccessDenied", "no")).await;
    assert_eq!((checked.preflight, checked.blockers.listed[0].action), (Preflight::Clear, Action::Warn));
    bench.resource.snapshot = false;
    assert_eq!(bench.preflight(&Script::new()).await, Preflight::Clear);
}
