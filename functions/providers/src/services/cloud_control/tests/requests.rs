//! When Ebb polls a running request, and requests that Ebb did not send.

use ebb_model::Progress;
use serde_json::{Value, json};

use super::{DELETE, STATUS, accepted, bench, event};
use crate::testing::{Bench, Script};

/// The wait before the next call, in milliseconds.
fn wait(answer: Result<Progress, ebb_model::DeleteError>) -> u128 {
    match answer {
        Ok(Progress::InProgress { callback_delay, .. }) => callback_delay.as_millis(),
        other => panic!("{other:?}"),
    }
}

/// The worker itself has none of the permissions that AWS's handlers need.
#[tokio::test]
async fn the_handler_uses_the_delete_role_of_the_type() {
    for (name, role) in
        [("AWS::Athena::WorkGroup", "delete-1"), ("AWS::EKS::Cluster", "delete-2"), ("AWS::SSM::Document", "delete-3")]
    {
        let role = format!("\"RoleArn\":\"arn:aws:iam::123456789012:role/ebb-us-east-1-{role}\"");
        let script = Script::new().json(&["DeleteResource ", &role], 200, event("SUCCESS"));
        assert_eq!(Bench::new(name, "reports", json!({})).next(script).await, Ok(Progress::DELETED), "{name}");
    }
}

#[tokio::test]
async fn the_time_between_two_polls_grows_as_in_cdkd() {
    let mut bench = bench();
    let mut waits = vec![wait(bench.delete(&Script::new().json(DELETE, 200, event("PENDING"))).await)];
    for _ in 0..8 {
        waits.push(wait(bench.delete(&Script::new().json(STATUS, 200, event("IN_PROGRESS"))).await));
    }
    assert_eq!(waits, [1000, 1500, 2250, 3375, 5062, 7593, 10_000, 10_000, 10_000]);
}

/// The event may ask for a longer wait, up to a limit.
#[tokio::test]
async fn retry_after_is_honoured() {
    for (seconds, expected) in [(0, 1500), (30, 30_000), (86_400, 300_000)] {
        let mut bench = accepted().await;
        let mut answer = event("IN_PROGRESS");
        answer["ProgressEvent"]["RetryAfter"] = json!(1_765_000_000 + seconds);
        assert_eq!(wait(bench.delete(&Script::new().json(STATUS, 200, answer)).await), expected, "{seconds}");
    }
}

/// Ebb stores the token, because AWS continues the delete.
#[tokio::test]
async fn a_slow_request_is_polled_once_a_minute() {
    for (name, minutes) in [("AWS::Athena::WorkGroup", 15), ("AWS::OpenSearchService::Domain", 30)] {
        let mut bench = Bench::new(name, "reports|x", json!({}));
        bench.delete(&Script::new().json(&["DeleteResource "], 200, event("IN_PROGRESS"))).await.unwrap();
        bench.pass(minutes * 60 - 1);
        assert_eq!(wait(bench.delete(&Script::new().json(STATUS, 200, event("IN_PROGRESS"))).await), 1500, "{name}");
        bench.pass(1);
        assert_eq!(wait(bench.delete(&Script::new().json(STATUS, 200, event("IN_PROGRESS"))).await), 60_000, "{name}");
        assert_eq!(bench.delete(&Script::new().json(STATUS, 200, event("SUCCESS"))).await, Ok(Progress::DELETED));
    }
}

fn running(token: &str, resource_type: &str, identifier: &str, operation: &str) -> Value {
    json!({
        "RequestToken": token, "TypeName": resource_type, "Identifier": identifier, "Operation": operation,
        "OperationStatus": "IN_PROGRESS"
    })
}

/// Ebb takes the token of the running delete from the list and ignores the other requests.
#[tokio::test]
async fn a_running_delete_is_adopted() {
    let others = json!({ "ResourceRequestStatusSummaries": [
        running("token-a", "AWS::Athena::WorkGroup", "reports|y", "DELETE"),
        running("token-b", "AWS::Athena::NamedQuery", "reports|x", "DELETE"),
        running("token-c", "AWS::Athena::WorkGroup", "reports|x", "UPDATE"),
    ], "NextToken": "more" });
    let ours = json!({ "ResourceRequestStatusSummaries": [running("token-1", "AWS::Athena::WorkGroup", "reports|x", "DELETE")] });
    let script = Script::new()
        .json_error(DELETE, "ConcurrentOperationException", "x")
        .json(&["ListResourceRequests", "\"Operations\":[\"DELETE\"]"], 200, others)
        .json(&["ListResourceRequests", "more"], 200, ours)
        .json(STATUS, 200, event("SUCCESS"));
    let mut bench = bench();
    assert_eq!(wait(bench.delete(&script).await), 1000);
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

/// A composite identifier is sent as an object and comes back joined.
#[tokio::test]
async fn a_running_delete_of_a_composite_is_adopted() {
    let ours =
        json!({ "ResourceRequestStatusSummaries": [running("token-1", "AWS::ApiGateway::Model", "api1|Order", "DELETE")] });
    let script = Script::new()
        .json_error(&["DeleteResource "], "ConcurrentOperationException", "x")
        .json(&["ListResourceRequests"], 200, ours)
        .json(STATUS, 200, event("SUCCESS"));
    let mut bench = Bench::new("AWS::ApiGateway::Model", "Order", json!({ "RestApiId": "api1" }));
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
}

#[tokio::test]
async fn a_missing_list_of_requests_does_not_mean_that_the_resource_is_gone() {
    let script = || {
        Script::new().json_error(DELETE, "ConcurrentOperationException", "x").json_error(
            &["ListResourceRequests"],
            "ResourceNotFoundException",
            "x",
        )
    };
    crate::testing::assert_passes(bench(), script, 1, 60).await;
}

/// Cloud Control repeats the failure for the token of a request, and for its client token.
#[tokio::test]
async fn the_last_call_of_a_failed_delete_sends_a_new_request() {
    let mut bench = Bench::new("AWS::ECS::ClusterCapacityProviderAssociations", "shop", json!({}));
    let accepted = json!({"ProgressEvent": {"RequestToken": "t", "OperationStatus": "IN_PROGRESS"}});
    let script = Script::new().answering("DeleteResource", &accepted).answering("GetResourceRequestStatus", &accepted);
    for begins_again in [false, true, false] {
        bench.callback_context.begins_again |= begins_again;
        bench.delete(&script).await.unwrap();
    }
    assert_eq!(script.operations(), ["DeleteResource", "DeleteResource", "GetResourceRequestStatus"]);
    assert_ne!(script.seen()[0], script.seen()[1], "the client token");
}
