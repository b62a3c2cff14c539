//! Clusters in a global cluster: AWS refuses to delete a member.

use ebb_model::ErrorKind;

use super::*;
use crate::testing::in_progress;

const ARN: &str = "arn:aws:rds:us-east-1:123456789012:cluster:orders";
const LISTED: &str = "<GlobalClusterIdentifier>world</GlobalClusterIdentifier>";

fn global(id: &str, members: &[&str]) -> String {
    let members: String = members
        .iter()
        .map(|arn| format!("<GlobalClusterMember><DBClusterArn>{arn}</DBClusterArn></GlobalClusterMember>"))
        .collect();
    format!(
        "<GlobalClusterMember><GlobalClusterIdentifier>{id}</GlobalClusterIdentifier>\
         <GlobalClusterMembers>{members}</GlobalClusterMembers></GlobalClusterMember>"
    )
}

/// The answer about the global cluster. It also lists the same cluster in another region, another cluster in this one, and
/// another global cluster.
fn members(script: Script, ours: bool) -> Script {
    let other_region = "arn:aws:rds:eu-west-1:123456789012:cluster:orders";
    let other_resource = "arn:aws:rds:us-east-1:123456789012:cluster:orders-2";
    let ours: &[&str] = if ours { &[other_region, other_resource, ARN] } else { &[other_region, other_resource] };
    let list = format!("<GlobalClusters>{}{}</GlobalClusters>", global("moon", &[ARN]), global("world", ours));
    script.query(&["Action=DescribeGlobalClusters&", "GlobalClusterIdentifier=world"], "DescribeGlobalClusters", &list)
}

fn leave(script: Script) -> Script {
    script.query(&LEAVE, "RemoveFromGlobalCluster", "")
}

const LEAVE: [&str; 3] = [
    "Action=RemoveFromGlobalCluster&",
    "GlobalClusterIdentifier=world",
    "DbClusterIdentifier=arn%3Aaws%3Ards%3Aus-east-1%3A123456789012%3Acluster%3Aorders",
];

/// Contract 5.4. The removal takes time, so the delete waits until the cluster is not listed any more.
#[tokio::test]
async fn a_member_is_removed_from_its_global_cluster_first() {
    for (recorded, live) in [(json!({}), LISTED), (json!({ "GlobalClusterIdentifier": "world" }), "")] {
        let mut bench = Bench::new("AWS::RDS::DBCluster", ID, recorded);
        let script = leave(members(describe(Script::new(), &bench, Some("available"), live), true));
        assert_eq!(
            in_progress(bench.next(script).await),
            (30, "the cluster is being removed from its global cluster".to_owned())
        );
        let script = members(describe(Script::new(), &bench, Some("available"), live), true);
        let script = script.query_error(&LEAVE, "InvalidGlobalClusterStateFault", "is being removed");
        assert_eq!(in_progress(bench.next(script).await).0, 30);
        let script = members(describe(Script::new(), &bench, Some("available"), live), false);
        in_progress(bench.next(delete(script, &bench, &[])).await);
    }
}

/// The error is about the global cluster or the membership, not about the cluster.
#[tokio::test]
async fn a_missing_global_cluster_does_not_mean_a_deleted_cluster() {
    for code in ["GlobalClusterNotFoundFault", "DBClusterNotFoundFault"] {
        let mut bench = CLUSTERS[0]();
        let script = describe(Script::new(), &bench, Some("available"), LISTED);
        let script = script.query_error(&["DescribeGlobalClusters"], code, "no");
        in_progress(bench.next(delete(script, &bench, &[])).await);
        let mut bench = CLUSTERS[0]();
        let script = members(describe(Script::new(), &bench, Some("available"), LISTED), true);
        let script = script.query_error(&LEAVE, code, "no");
        in_progress(bench.next(delete(script, &bench, &[])).await);
    }
}

#[tokio::test]
async fn a_protected_member_stays_in_its_global_cluster() {
    let mut bench = CLUSTERS[0]();
    let script = describe(Script::new(), &bench, Some("available"), &[PROTECTED, LISTED].concat());
    assert_eq!(bench.next(script).await.map_err(|e| e.kind), Err(ErrorKind::Protected));
}

/// Someone has added a reader, so AWS would refuse the delete.
#[tokio::test]
async fn a_member_with_instances_stays_in_its_global_cluster() {
    let reader = "<DBClusterMembers><DBClusterMember><DBInstanceIdentifier>reader</DBInstanceIdentifier>\
                  </DBClusterMember></DBClusterMembers>";
    let mut bench = CLUSTERS[0]();
    let script = describe(Script::new(), &bench, Some("available"), &[LISTED, reader].concat());
    let script = super::blockers::own_members(script, &mut bench, &["reader"]);
    assert_eq!(in_progress(bench.next(script).await), (15, "in use by reader (instance)".to_owned()));
}

#[tokio::test]
async fn a_closed_fence_keeps_the_cluster_in_its_global_cluster() {
    let mut bench = CLUSTERS[0]();
    bench.fence(false);
    let script = members(describe(Script::new(), &bench, Some("available"), LISTED), true);
    assert_eq!(bench.next(script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
}

#[tokio::test]
async fn a_global_cluster_with_a_masked_name_is_found_by_its_member() {
    for recorded in [json!("***"), json!({ "Ref": "World" })] {
        let all = |bench: &Bench, members: &[&str]| {
            let list = format!("<GlobalClusters>{}{}</GlobalClusters>", global("moon", &[]), global("world", members));
            describe(Script::new(), bench, Some("available"), "").query(
                &["DescribeGlobalClusters"],
                "DescribeGlobalClusters",
                &list,
            )
        };
        let mut bench = Bench::new("AWS::RDS::DBCluster", ID, json!({ "GlobalClusterIdentifier": recorded }));
        let script = leave(members(all(&bench, &[ARN]), true));
        in_progress(bench.delete(&script).await);
        assert!(!script.seen()[1].contains("GlobalClusterIdentifier"), "{:?}", script.seen());
        in_progress(bench.next(delete(all(&bench, &[]), &bench, &[])).await);
    }
}

/// cdkd creates every member through Cloud Control. The final snapshot is taken after the cluster has left.
#[tokio::test]
async fn a_member_of_every_family_leaves_its_global_cluster_and_gets_its_snapshot() {
    for new in CLUSTERS {
        let mut bench = new();
        bench.resource.properties.insert("GlobalClusterIdentifier".into(), json!("world"));
        (bench.resource.provisioned_by, bench.resource.snapshot) = (ebb_model::ProvisionedBy::CloudControl, true);
        let listed = |bench: &Bench, is_member| members(describe(Script::new(), bench, Some("available"), ""), is_member);
        assert_eq!(in_progress(bench.next(leave(listed(&bench, true))).await).0, 30);
        in_progress(bench.next(listed(&bench, false)).await);
        let script = delete(listed(&bench, false), &bench, &["SkipFinalSnapshot=false", "FinalDBSnapshotIdentifier=orders-"]);
        in_progress(bench.next(script).await);
    }
}
