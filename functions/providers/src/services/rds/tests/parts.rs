//! Subnet groups, proxies, their endpoints and target groups.

use ebb_model::{Code, ErrorKind, Progress};
use serde_json::Value;

use super::*;
use crate::testing::in_progress;

const GROUPS: [fn() -> Bench; 3] = [
    || Bench::new("AWS::RDS::DBSubnetGroup", "private", json!({})),
    || Bench::new("AWS::DocDB::DBSubnetGroup", "private", json!({})),
    || Bench::new("AWS::Neptune::DBSubnetGroup", "private", json!({})),
];
const DELETE_GROUP: &[&str] = &["Action=DeleteDBSubnetGroup&", "DBSubnetGroupName=private"];

#[tokio::test]
async fn a_subnet_group_is_deleted_at_once() {
    for new in GROUPS {
        assert_eq!(new().next(Script::new().query(DELETE_GROUP, "DeleteDBSubnetGroup", "")).await, Ok(Progress::DELETED));
        let script = Script::new().query_error(DELETE_GROUP, "DBSubnetGroupNotFoundFault", "no");
        assert_eq!(new().next(script).await, Ok(Progress::AlreadyGone));
        let script = Script::new().query_error(DELETE_GROUP, "AccessDenied", "not found");
        assert_eq!(new().next(script).await.map_err(|e| e.kind), Err(ErrorKind::Denied));
        let mut bench = new();
        bench.fence(false);
        assert_eq!(bench.next(Script::new()).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
    }
}

/// For a group in use, AWS returns an error about the group's state.
#[tokio::test]
async fn the_message_names_the_databases_in_the_subnet_group() {
    let in_use = || {
        let clusters = "<DBClusters><DBCluster><DBClusterIdentifier>orders</DBClusterIdentifier><DBSubnetGroup>private</DBSubnetGroup>\
                        </DBCluster><DBCluster><DBClusterIdentifier>other</DBClusterIdentifier><DBSubnetGroup>public</DBSubnetGroup>\
                        </DBCluster></DBClusters>";
        let instances = "<DBInstances><DBInstance><DBInstanceIdentifier>orders-a</DBInstanceIdentifier><DBSubnetGroup>\
                         <DBSubnetGroupName>private</DBSubnetGroupName></DBSubnetGroup></DBInstance><DBInstance>\
                         <DBInstanceIdentifier>alone</DBInstanceIdentifier></DBInstance></DBInstances>";
        Script::new()
            .query_error(DELETE_GROUP, "InvalidDBSubnetGroupStateFault", "in use")
            .query(&["DescribeDBClusters"], "DescribeDBClusters", clusters)
            .query(&["DescribeDBInstances"], "DescribeDBInstances", instances)
    };
    for new in GROUPS {
        let mut bench = new();
        let note = "in use by orders (cluster), orders-a (instance)";
        assert_eq!(in_progress(bench.next(in_use()).await), (15, note.to_owned()));
        bench.pass(1800);
        let error = bench.next(in_use()).await.unwrap_err();
        assert_eq!(error.kind, ErrorKind::Fatal);
        assert!(error.message.starts_with("in use by orders (cluster), orders-a (instance)"), "{}", error.message);

        let unknown = Script::new()
            .query_error(DELETE_GROUP, "InvalidDBSubnetGroupStateFault", "in use")
            .query_error(&["DescribeDBClusters"], "AccessDenied", "no")
            .query_error(&["DescribeDBInstances"], "AccessDenied", "no");
        assert!(in_progress(new().next(unknown).await).1.contains("could not be listed (AccessDenied)"));

        let mut bench = new();
        for seconds in [0, 599] {
            bench.pass(seconds);
            let script = Script::new().query_error(DELETE_GROUP, "InvalidDBSubnetStateFault", "a subnet");
            in_progress(bench.next(script).await);
        }
        bench.pass(1);
        let script = Script::new().query_error(DELETE_GROUP, "InvalidDBSubnetStateFault", "a subnet");
        assert_eq!(bench.next(script).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
    }
}

fn proxy() -> Bench {
    Bench::new("AWS::RDS::DBProxy", "pool", json!({}))
}

const PROXY_ARN: &str = "arn:aws:rds:us-east-1:123456789012:db-proxy:prx-0f3c";
const DELETE_PROXY: &[&str] = &["Action=DeleteDBProxy&", "DBProxyName=pool"];

fn proxies(script: Script, wants: &[&str], status: Option<&str>) -> Script {
    let one = |name: &str, arn: &str, status: &str| {
        format!("<member><DBProxyName>{name}</DBProxyName><DBProxyArn>{arn}</DBProxyArn><Status>{status}</Status></member>")
    };
    let ours = status.map(|status| one("pool", PROXY_ARN, status)).unwrap_or_default();
    let list = format!("<DBProxies>{}{ours}</DBProxies>", one("pool-2", "arn:aws:rds:us-east-1:1:db-proxy:prx-2", "available"));
    script.query(&[&["Action=DescribeDBProxies&"], wants].concat(), "DescribeDBProxies", &list)
}

#[tokio::test]
async fn a_proxy_is_deleted_and_polled() {
    for (id, by) in [("pool", &["DBProxyName=pool"][..]), (PROXY_ARN, &[])] {
        let mut bench = Bench::new("AWS::RDS::DBProxy", id, json!({}));
        let script = proxies(Script::new(), by, Some("available")).query(DELETE_PROXY, "DeleteDBProxy", "");
        assert_eq!(in_progress(bench.next(script).await).0, 15);
        in_progress(bench.next(proxies(Script::new(), by, Some("deleting"))).await);
        assert_eq!(bench.next(proxies(Script::new(), by, None)).await, Ok(Progress::DELETED));
        let mut result = Bench::new("AWS::RDS::DBProxy", id, json!({}));
        assert_eq!(result.next(proxies(Script::new(), by, None)).await, Ok(Progress::AlreadyGone));
    }
    let script = Script::new().query_error(&["DescribeDBProxies"], "DBProxyNotFoundFault", "no");
    assert_eq!(proxy().next(script).await, Ok(Progress::AlreadyGone));
}

#[tokio::test]
async fn a_proxy_that_changes_is_retried_for_fifteen_minutes() {
    let busy =
        || proxies(Script::new(), &[], Some("modifying")).query_error(DELETE_PROXY, "InvalidDBProxyStateFault", "modifying");
    let mut bench = proxy();
    assert_eq!(in_progress(bench.next(busy()).await).0, 10);
    bench.pass(899);
    in_progress(bench.next(busy()).await);
    bench.pass(1);
    assert_eq!(bench.next(busy()).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
}

#[tokio::test]
async fn an_unusable_address_or_a_closed_fence_keeps_the_proxy() {
    let mut bench = Bench::new("AWS::RDS::DBProxy", "arn:aws:rds:us-east-1:1:target-group:prx-tg-1", json!({}));
    assert!(matches!(bench.next(Script::new()).await, Ok(Progress::Skipped { reason: Code::MalformedPhysicalId, .. })));
    let mut bench = Bench::new("AWS::RDS::DBProxy", "arn:aws:rds:eu-west-1:1:db-proxy:prx-1", json!({}));
    assert_eq!(bench.next(Script::new()).await.map_err(|e| e.reason.to_string()), Err(Code::WrongRegion.to_string()));
    let mut bench = proxy();
    bench.fence(false);
    let script = proxies(Script::new(), &[], Some("available"));
    assert_eq!(bench.next(script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
}

fn endpoint() -> Bench {
    Bench::new("AWS::RDS::DBProxyEndpoint", "readers", json!({}))
}

const DELETE_ENDPOINT: &[&str] = &["Action=DeleteDBProxyEndpoint&", "DBProxyEndpointName=readers"];

fn endpoints(status: Option<&str>, more: &str) -> Script {
    let one = |name: &str, status: &str, more: &str| {
        format!("<member><DBProxyEndpointName>{name}</DBProxyEndpointName><Status>{status}</Status>{more}</member>")
    };
    let ours = status.map(|status| one("readers", status, more)).unwrap_or_default();
    let list = format!("<DBProxyEndpoints>{}{ours}</DBProxyEndpoints>", one("readers-2", "available", ""));
    let wants = ["Action=DescribeDBProxyEndpoints&", "DBProxyEndpointName=readers"];
    Script::new().query(&wants, "DescribeDBProxyEndpoints", &list)
}

#[tokio::test]
async fn an_endpoint_is_deleted_and_polled() {
    let mut bench = endpoint();
    let script = endpoints(Some("available"), "").query(DELETE_ENDPOINT, "DeleteDBProxyEndpoint", "");
    assert_eq!(in_progress(bench.next(script).await).0, 15);
    in_progress(bench.next(endpoints(Some("deleting"), "")).await);
    assert_eq!(bench.next(endpoints(None, "")).await, Ok(Progress::DELETED));
    let mut bench = endpoint();
    bench.fence(false);
    assert_eq!(bench.next(endpoints(Some("available"), "")).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
}

/// AWS deletes the endpoints of a proxy with it.
#[tokio::test]
async fn an_endpoint_without_its_proxy_counts_as_deleted() {
    for code in ["DBProxyEndpointNotFoundFault", "DBProxyNotFoundFault"] {
        let script = Script::new().query_error(&["DescribeDBProxyEndpoints"], code, "no");
        assert_eq!(endpoint().next(script).await, Ok(Progress::AlreadyGone), "{code}");
        let script = endpoints(Some("available"), "").query_error(DELETE_ENDPOINT, code, "no");
        assert_eq!(endpoint().next(script).await, Ok(Progress::AlreadyGone), "{code}");
    }
    assert_eq!(endpoint().next(endpoints(None, "")).await, Ok(Progress::AlreadyGone));
}

#[tokio::test]
async fn an_endpoint_that_changes_is_retried_for_ten_minutes() {
    for code in ["InvalidDBProxyEndpointStateFault", "InvalidDBProxyStateFault"] {
        let busy = || endpoints(Some("modifying"), "").query_error(DELETE_ENDPOINT, code, "modifying");
        let mut bench = endpoint();
        assert_eq!(in_progress(bench.next(busy()).await).0, 10);
        bench.pass(599);
        in_progress(bench.next(busy()).await);
        bench.pass(1);
        assert_eq!(bench.next(busy()).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
    }
}

#[tokio::test]
async fn the_default_endpoint_is_not_deleted_alone() {
    let error = endpoint().next(endpoints(Some("available"), "<IsDefault>true</IsDefault>")).await.unwrap_err();
    assert_eq!(error.kind, ErrorKind::Fatal);
    assert!(error.message.contains("default endpoint"));
}

fn targets(properties: Value) -> Bench {
    Bench::new("AWS::RDS::DBProxyTargetGroup", "arn:aws:rds:us-east-1:123456789012:target-group:prx-tg-1", properties)
}

const DEREGISTER: &[&str] = &["Action=DeregisterDBProxyTargets&", "DBProxyName=pool"];

fn ok(script: Script, wants: &[&str]) -> Script {
    script.query(&[DEREGISTER, wants].concat(), "DeregisterDBProxyTargets", "")
}

/// AWS deletes the group itself with its proxy.
#[tokio::test]
async fn the_targets_of_a_target_group_are_deregistered() {
    let cluster = "DBClusterIdentifiers.member.1=orders";
    let script = ok(Script::new(), &["TargetGroupName=default", cluster]);
    let mut bench = targets(json!({ "DBProxyName": "pool", "DBClusterIdentifiers": ["orders"] }));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    assert!(!script.seen()[0].contains("DBInstanceIdentifiers"), "{:?}", script.seen());
    let wants = ["TargetGroupName=blue", "DBInstanceIdentifiers.member.1=a", "DBInstanceIdentifiers.member.2=b"];
    let mut bench = targets(json!({ "DBProxyName": "pool", "TargetGroupName": "blue", "DBInstanceIdentifiers": ["a", "b"] }));
    assert_eq!(bench.next(ok(Script::new(), &wants)).await, Ok(Progress::DELETED));
    // Cloud Control cannot delete a target group, so the provider does it.
    let mut bench = targets(json!({ "DBProxyName": "pool", "DBClusterIdentifiers": ["orders"] }));
    bench.resource.provisioned_by = ebb_model::cdkd::resource::ProvisionedBy::CloudControl;
    assert_eq!(bench.next(ok(Script::new(), &[cluster])).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_target_group_without_targets_needs_no_call() {
    for properties in [json!({ "DBProxyName": "pool" }), json!({ "DBProxyName": "pool", "DBClusterIdentifiers": [] })] {
        assert_eq!(targets(properties).next(Script::new()).await, Ok(Progress::DELETED));
    }
}

/// If one target is missing, the call fails for all of them.
#[tokio::test]
async fn a_missing_target_does_not_keep_the_other_targets() {
    let three = || targets(json!({ "DBProxyName": "pool", "DBClusterIdentifiers": ["c"], "DBInstanceIdentifiers": ["a", "b"] }));
    let missing = |script: Script, wants: &[&str]| {
        script.query_error(&[DEREGISTER, wants].concat(), "DBProxyTargetNotFoundFault", "not registered")
    };
    let cluster = "DBClusterIdentifiers.member.1=c";
    let (a, b) = ("DBInstanceIdentifiers.member.1=a", "DBInstanceIdentifiers.member.1=b");
    let script = missing(Script::new(), &[cluster, a]);
    let script = missing(ok(ok(script, &[cluster]), &[a]), &[b]);
    assert_eq!(three().next(script).await, Ok(Progress::DELETED));
    let script = [&[cluster][..], &[a], &[b]].iter().fold(missing(Script::new(), &[a]), |script, one| missing(script, one));
    assert_eq!(three().next(script).await, Ok(Progress::AlreadyGone));
    // The fence closes between two targets.
    let mut bench = three();
    bench.close_after(1);
    let answer = bench.next(ok(missing(Script::new(), &[a]), &[cluster])).await;
    assert_eq!(answer.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
    let mut late = three();
    late.soft_budget = 0;
    assert_eq!(in_progress(late.next(missing(Script::new(), &[a])).await).0, 0);
}

#[tokio::test]
async fn a_target_group_without_its_proxy_counts_as_deleted() {
    for code in ["DBProxyNotFoundFault", "DBProxyTargetGroupNotFoundFault", "DBProxyTargetNotFoundFault"] {
        let mut bench = targets(json!({ "DBProxyName": "pool", "DBClusterIdentifiers": ["orders"] }));
        assert_eq!(bench.next(Script::new().query_error(DEREGISTER, code, "no")).await, Ok(Progress::AlreadyGone), "{code}");
    }
    let busy = || Script::new().query_error(DEREGISTER, "InvalidDBProxyStateFault", "modifying");
    let mut bench = targets(json!({ "DBProxyName": "pool", "DBClusterIdentifiers": ["orders"] }));
    assert_eq!(in_progress(bench.next(busy()).await).0, 10);
    bench.pass(600);
    assert_eq!(bench.next(busy()).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
}

#[tokio::test]
async fn unusable_targets_make_no_call() {
    for (properties, code) in [
        (json!({}), Code::MissingAddress),
        (json!({ "DBProxyName": "***", "DBClusterIdentifiers": ["orders"] }), Code::MaskedAddress),
        (json!({ "DBProxyName": "pool", "TargetGroupName": "***", "DBClusterIdentifiers": ["orders"] }), Code::MaskedAddress),
        (json!({ "DBProxyName": "pool", "DBClusterIdentifiers": ["{{resolve:ssm:x}}"] }), Code::MaskedAddress),
        (json!({ "DBProxyName": "pool", "DBInstanceIdentifiers": [{ "Ref": "Db" }] }), Code::MissingAddress),
        (json!({ "DBProxyName": "pool", "DBInstanceIdentifiers": "orders" }), Code::MissingAddress),
    ] {
        let answer = targets(properties.clone()).next(Script::new()).await;
        assert!(matches!(&answer, Ok(Progress::Skipped { reason: c, .. }) if *c == code), "{properties}: {answer:?}");
    }
}
