//! Deletes through Cloud Control: one request, its token in the callback context, and polls until it ends.

use std::collections::BTreeSet;

use ebb_model::{Code, DeleteError, ErrorKind, Progress};
use serde_json::{Value, json};

use crate::testing::{Bench, Script};

mod failures;
mod guards;
mod not_found;
mod protections;
mod requests;
mod type_rules;

const DELETE: &[&str] =
    &["CloudApiService.DeleteResource ", "\"TypeName\":\"AWS::Athena::WorkGroup\"", "\"Identifier\":\"reports|x\""];
const STATUS: &[&str] = &["CloudApiService.GetResourceRequestStatus", "\"RequestToken\":\"token-1\""];

fn bench() -> Bench {
    Bench::new("AWS::Athena::WorkGroup", "reports|x", json!({}))
}

fn event(status: &str) -> Value {
    json!({ "ProgressEvent": { "RequestToken": "token-1", "OperationStatus": status } })
}

fn failed(code: &str, message: &str) -> Value {
    json!({ "ProgressEvent": { "RequestToken": "token-1", "OperationStatus": "FAILED", "ErrorCode": code, "StatusMessage": message } })
}

/// A bench whose delete request Cloud Control accepted.
async fn accepted() -> Bench {
    let mut bench = bench();
    let script = Script::new().json(DELETE, 200, event("IN_PROGRESS"));
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    bench
}

/// The first poll after an accepted delete request.
async fn poll_after_delete(answer: Value) -> (Bench, Result<Progress, DeleteError>) {
    let mut bench = accepted().await;
    let script = Script::new().json(STATUS, 200, answer);
    let answer = bench.delete(&script).await;
    script.assert_done();
    (bench, answer)
}

/// The client token of the next delete request.
async fn client_token(bench: &mut Bench) -> String {
    let script = Script::new().json(DELETE, 200, event("SUCCESS"));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    let seen = script.seen().pop().unwrap();
    let body: Value = serde_json::from_str(&seen[seen.find('{').unwrap()..]).unwrap();
    body["ClientToken"].as_str().unwrap().to_owned()
}

#[tokio::test]
async fn the_request_is_polled_until_it_succeeds() {
    let mut bench = accepted().await;
    for status in ["PENDING", "IN_PROGRESS", "CANCEL_IN_PROGRESS", "SOMETHING_NEW"] {
        let script = Script::new().json(STATUS, 200, event(status));
        assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })), "{status}");
        script.assert_done();
    }
    let script = Script::new().json(STATUS, 200, event("SUCCESS"));
    assert_eq!(bench.delete(&script).await, Ok(Progress::DELETED));
    script.assert_done();
}

#[tokio::test]
async fn a_not_found_code_means_deleted() {
    let script = Script::new().json_error(DELETE, "ResourceNotFoundException", "x");
    assert_eq!(bench().delete(&script).await, Ok(Progress::AlreadyGone));
}

/// "does not exist" in a message may be about another resource.
#[tokio::test]
async fn a_not_found_message_alone_is_a_failure() {
    for code in ["GeneralServiceException", "InvalidRequest", "AccessDenied"] {
        let error = poll_after_delete(failed(code, "Role arn:… does not exist: not found")).await.1.unwrap_err();
        assert_ne!(error.kind, ErrorKind::AlreadyGone, "{code}");
    }
}

/// With the same token, Cloud Control returns the event of the first request: a repeated call repeats the request, and a
/// retry after a failure needs a new token.
#[tokio::test]
async fn every_retry_has_its_own_client_token() {
    let first = client_token(&mut bench()).await;
    assert_eq!(client_token(&mut bench()).await, first, "a repeated call repeats the request");
    let mut tokens = BTreeSet::from([first]);
    for code in [
        "Throttling",
        "ServiceInternalError",
        "ServiceTimeout",
        "NetworkFailure",
        "InternalFailure",
        "NotStabilized",
        "ResourceConflict",
    ] {
        let (mut bench, answer) = poll_after_delete(failed(code, "x")).await;
        assert!(matches!(answer, Ok(Progress::InProgress { .. })), "{code}: {answer:?}");
        tokens.insert(client_token(&mut bench).await);
    }
    assert_eq!(tokens.len(), 2, "all first retries share one token");
    let mut another_run = bench();
    another_run.run.execution.push('2');
    tokens.insert(client_token(&mut another_run).await);
    assert_eq!(tokens.len(), 3);
}

#[tokio::test]
async fn a_request_that_aws_forgot_is_sent_again() {
    let mut bench = accepted().await;
    let script = Script::new().json_error(STATUS, "RequestTokenNotFoundException", "x");
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    let first = client_token(&mut self::bench()).await;
    assert_ne!(client_token(&mut bench).await, first);
}

#[tokio::test]
async fn a_cancelled_request_has_failed() {
    let error = poll_after_delete(event("CANCEL_COMPLETE")).await.1.unwrap_err();
    assert_eq!(error.kind, ErrorKind::Fatal);
    assert!(error.message.contains("cancelled"));
}

#[tokio::test]
async fn the_message_decides_about_a_general_failure() {
    let (mut in_use, answer) =
        poll_after_delete(failed("GeneralServiceException", "vpc-1 has dependencies and cannot be deleted")).await;
    assert!(matches!(answer, Ok(Progress::InProgress { .. })));
    let first = client_token(&mut bench()).await;
    assert_ne!(client_token(&mut in_use).await, first);

    let protected = poll_after_delete(failed("GeneralServiceException", "Cannot delete: deletion protection is enabled"))
        .await
        .1
        .unwrap_err();
    assert_eq!(protected.kind, ErrorKind::Protected);
    let bad = poll_after_delete(failed("InvalidRequest", "Model validation failed")).await.1.unwrap_err();
    assert_eq!((bad.kind, bad.reason.to_string().as_str()), (ErrorKind::Fatal, "InvalidRequest"));
    let denied = poll_after_delete(failed("AccessDenied", "User is not authorized")).await.1.unwrap_err();
    assert_eq!(denied.kind, ErrorKind::Denied);
}

#[tokio::test]
async fn a_concurrent_operation_is_retried() {
    let busy = || {
        let script = Script::new().json_error(DELETE, "ConcurrentOperationException", "x");
        script.json(&["ListResourceRequests"], 200, json!({ "ResourceRequestStatusSummaries": [] }))
    };
    let mut bench = bench();
    assert!(
        matches!(bench.delete(&busy()).await, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == 5)
    );
    bench.pass(1799);
    assert!(matches!(bench.delete(&busy()).await, Ok(Progress::InProgress { .. })));
    bench.pass(1);
    assert_eq!(bench.delete(&busy()).await.unwrap_err().reason.to_string(), "ConcurrentOperationException");
}

#[tokio::test]
async fn an_answer_without_event_or_token_is_an_error() {
    for answer in [json!({}), json!({ "ProgressEvent": { "OperationStatus": "IN_PROGRESS" } })] {
        let script = Script::new().json(DELETE, 200, answer);
        assert_eq!(bench().delete(&script).await.unwrap_err().kind, ErrorKind::Fatal);
    }
}

#[tokio::test]
async fn a_delete_with_a_final_snapshot_is_refused() {
    let mut bench = bench();
    bench.resource.snapshot = true;
    let script = Script::new();
    assert_eq!(bench.delete(&script).await.unwrap_err().reason.to_string(), Code::FinalSnapshotUnsupported.to_string());
    assert_eq!(script.seen(), Vec::<String>::new());
}

#[tokio::test]
async fn a_closed_fence_stops_deletes_but_not_polls() {
    let mut bench = accepted().await;
    bench.fence(false);
    let script = Script::new().json(STATUS, 200, event("IN_PROGRESS"));
    assert!(matches!(bench.delete(&script).await, Ok(Progress::InProgress { .. })));
    let mut fresh = self::bench();
    fresh.fence(false);
    assert_eq!(fresh.delete(&Script::new()).await.unwrap_err().kind, ErrorKind::FenceClosed);
}
