use ebb_model::{Code, ErrorKind, Instant, Progress};
use serde_json::{Value, json};

use super::seconds;
use crate::testing::{Bench, Script, assert_not_addressed};

const SERVICE: &str = "arn:aws:ecs:us-east-1:123456789012:service/shop/web";
const UPDATE: &[&str] = &[".UpdateService", "\"cluster\":\"shop\"", "\"desiredCount\":0"];
const DELETE: &[&str] = &[".DeleteService", "\"cluster\":\"shop\"", "\"force\":true"];
const DESCRIBE: &[&str] = &[".DescribeServices", "\"cluster\":\"shop\""];

fn service() -> Bench {
    Bench::new("AWS::ECS::Service", SERVICE, json!({}))
}

fn described(status: &str) -> Value {
    json!({ "services": [{ "serviceName": "webs", "status": "ACTIVE" }, { "serviceName": "web", "status": status }], "failures": [] })
}

fn missing() -> Value {
    json!({ "services": [], "failures": [{ "arn": SERVICE, "reason": "MISSING" }] })
}

/// The calls that delete a service.
fn deletes() -> Script {
    Script::new().json(UPDATE, 200, json!({})).json(DELETE, 200, json!({}))
}

// A DRAINING service still uses network interfaces, target registrations and Cloud Map instances.
#[tokio::test]
async fn a_service_is_scaled_to_zero_deleted_and_polled_until_it_is_inactive() {
    for end in [described("INACTIVE"), missing()] {
        let script = deletes()
            .json(DESCRIBE, 200, described("DRAINING"))
            .json(DESCRIBE, 200, described("DRAINING"))
            .json(DESCRIBE, 200, end);
        let mut bench = service();
        for _ in 0..2 {
            assert_eq!(seconds(&bench.delete(&script).await), Some(15));
            bench.pass(15);
        }
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
        script.assert_done();
    }
}

#[tokio::test]
async fn a_service_without_tasks_is_deleted_at_once() {
    let script = deletes().json(DESCRIBE, 200, described("INACTIVE"));
    assert_eq!(service().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_missing_service_counts_as_deleted() {
    for code in ["ServiceNotFoundException", "ClusterNotFoundException"] {
        let script = Script::new().json_error(UPDATE, code, "no");
        assert_eq!(service().delete(&script).await, Ok(Progress::AlreadyGone), "{code}");
        let script = Script::new().json(UPDATE, 200, json!({})).json_error(DELETE, code, "no");
        assert_eq!(service().delete(&script).await, Ok(Progress::AlreadyGone), "{code}");
    }
    let script = deletes().json_error(DESCRIBE, "ClusterNotFoundException", "no");
    assert_eq!(service().delete(&script).await, Ok(Progress::DELETED));
}

// A repeated call gets this code while the service is still draining.
#[tokio::test]
async fn a_service_that_is_not_active_is_polled() {
    let not_active = "ServiceNotActiveException";
    let script = Script::new()
        .json_error(UPDATE, not_active, "Service was not ACTIVE.")
        .json(DESCRIBE, 200, described("DRAINING"))
        .json(DESCRIBE, 200, described("INACTIVE"));
    let mut bench = service();
    assert_eq!(seconds(&bench.delete(&script).await), Some(15));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();

    let script = Script::new().json(UPDATE, 200, json!({})).json_error(DELETE, not_active, "Service was not ACTIVE.").json(
        DESCRIBE,
        200,
        described("DRAINING"),
    );
    assert_eq!(seconds(&service().delete(&script).await), Some(15));
    script.assert_done();

    let script =
        Script::new().json_error(UPDATE, not_active, "Service was not ACTIVE.").json(DESCRIBE, 200, described("INACTIVE"));
    assert_eq!(service().delete(&script).await, Ok(Progress::AlreadyGone));
}

#[tokio::test]
async fn a_service_that_was_created_after_the_deployment_is_not_deleted() {
    let created = |at: u64| json!({ "services": [{ "serviceName": "web", "status": "ACTIVE", "createdAt": at }] });
    let mut bench = service();
    bench.deployed_at = Instant::from_millis(1_764_500_000_000);
    let refused = bench.next(Script::new().json(DESCRIBE, 200, created(1_764_500_100))).await.unwrap_err();
    assert_eq!(refused.reason, Code::CreatedAgain);
    let script = Script::new().json(DESCRIBE, 200, created(1_764_400_000)).json(UPDATE, 200, json!({}));
    let script = script.json(DELETE, 200, json!({})).json(DESCRIBE, 200, missing());
    assert_eq!(bench.next(script).await, Ok(Progress::DELETED));
}

// A DAEMON service has no desired count to set.
#[tokio::test]
async fn a_daemon_service_is_deleted_too() {
    let daemon = "The daemon scheduling strategy does not support a desired count for services.";
    let script = Script::new().json_error(UPDATE, "InvalidParameterException", daemon).json(DELETE, 200, json!({})).json(
        DESCRIBE,
        200,
        described("INACTIVE"),
    );
    assert_eq!(service().delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
    let script = Script::new().json_error(UPDATE, "InvalidParameterException", "bad input");
    assert_eq!(service().delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::Fatal));
}

#[tokio::test]
async fn a_service_that_is_active_again_is_deleted_again() {
    let script = deletes().json(DESCRIBE, 200, described("DRAINING"));
    let mut bench = service();
    assert_eq!(seconds(&bench.delete(&script).await), Some(15));
    let script = Script::new()
        .json(DESCRIBE, 200, described("ACTIVE"))
        .json(UPDATE, 200, json!({}))
        .json(DELETE, 200, json!({}))
        .json(DESCRIBE, 200, missing());
    assert_eq!(seconds(&bench.delete(&script).await), Some(10));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

// Without a cluster, ECS searches the cluster "default" and answers "not found" for a service that still exists.
#[tokio::test]
async fn every_call_contains_the_cluster() {
    let cluster = "arn:aws:ecs:us-east-1:123456789012:cluster/shop";
    let old_arn = "arn:aws:ecs:us-east-1:123456789012:service/web";
    let both = format!("{SERVICE}|{cluster}");
    let turned = format!("{cluster}|web");
    let named = json!({ "Cluster": "shop" });
    let masked = json!({ "Cluster": "***" });
    for (id, properties, sent) in [
        (SERVICE, json!({}), "\"cluster\":\"shop\""),
        (SERVICE, masked.clone(), "\"cluster\":\"shop\""),
        (SERVICE, json!({ "Cluster": cluster }), cluster),
        (old_arn, named.clone(), "\"cluster\":\"shop\""),
        ("web", named.clone(), "\"cluster\":\"shop\""),
        (both.as_str(), json!({}), cluster),
        (turned.as_str(), json!({}), cluster),
        (turned.as_str(), masked.clone(), cluster),
    ] {
        let script = Script::new()
            .json(&[".UpdateService", sent], 200, json!({}))
            .json(&[".DeleteService", sent], 200, json!({}))
            .json(&[".DescribeServices", sent], 200, described("INACTIVE"));
        let mut bench = Bench::new("AWS::ECS::Service", id, properties);
        assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED), "{id}");
        script.assert_done();
        assert!(!script.seen()[0].contains('|'), "{}", script.seen()[0]);
    }
    assert_not_addressed(Bench::new("AWS::ECS::Service", "web", json!({})), Code::MissingAddress).await;
    assert_not_addressed(Bench::new("AWS::ECS::Service", old_arn, json!({})), Code::MissingAddress).await;
    assert_not_addressed(Bench::new("AWS::ECS::Service", "web", masked), Code::MaskedAddress).await;
    assert_not_addressed(Bench::new("AWS::ECS::Service", "***", named), Code::MaskedAddress).await;
}

#[tokio::test]
async fn a_malformed_id_is_an_error_without_a_call() {
    for id in ["", "web|shop", "|", "a|b|c", "arn:aws:ecs:us-east-1:1:task/shop/web", "arn:aws:ecs:us-east-1:1:service/shop/"] {
        let bench = || Bench::new("AWS::ECS::Service", id, json!({ "Cluster": "shop" }));
        assert!(bench().delete(&Script::new()).await.is_err(), "{id}");
        assert_not_addressed(bench(), Code::MalformedPhysicalId).await;
    }
}

#[tokio::test]
async fn two_different_clusters_are_an_error() {
    for id in [SERVICE, "arn:aws:ecs:us-east-1:123456789012:cluster/shop|web"] {
        let bench = Bench::new("AWS::ECS::Service", id, json!({ "Cluster": "other" }));
        assert_not_addressed(bench, Code::MalformedPhysicalId).await;
    }
}

#[tokio::test]
async fn another_region_is_refused_before_any_call() {
    let other_region = "arn:aws:ecs:eu-west-1:123456789012";
    for id in [format!("{other_region}:service/shop/web"), format!("{other_region}:cluster/shop|web")] {
        assert_not_addressed(Bench::new("AWS::ECS::Service", &id, json!({})), Code::WrongRegion).await;
    }
}

#[tokio::test]
async fn a_closed_fence_stops_each_call() {
    for (checks, script) in [(0, Script::new()), (1, Script::new().json(UPDATE, 200, json!({})))] {
        let mut bench = service();
        bench.close_after(checks);
        assert_eq!(bench.delete(&script).await.map_err(|e| e.kind), Err(ErrorKind::FenceClosed));
        script.assert_done();
    }
}
