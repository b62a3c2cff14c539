//! Failures: how long Ebb retries each of them, and what it reports for the others.

use std::time::Duration;

use ebb_model::{DeleteError, ErrorKind, Progress};
use serde_json::json;

use super::{DELETE, STATUS, bench, event, failed, poll_after_delete};
use crate::testing::{Bench, Script};

/// One request that fails, in the same or a new bench.
async fn round(bench: &mut Bench, code: &str, message: &str) -> Result<Progress, DeleteError> {
    bench.delete(&Script::new().json(DELETE, 200, event("IN_PROGRESS"))).await?;
    bench.delete(&Script::new().json(STATUS, 200, failed(code, message))).await
}

/// The seconds between the retries of a failure, until it is final.
async fn waits(code: &str, message: &str) -> (Vec<u64>, DeleteError) {
    let mut bench = bench();
    let mut waits = Vec::new();
    loop {
        match round(&mut bench, code, message).await {
            Ok(Progress::InProgress { callback_delay, .. }) => {
                let error = bench.callback_context.error.as_ref();
                assert_eq!(error.map(|error| error.reason.name()), Some(code), "the callback context holds the error");
                waits.push(callback_delay.as_secs());
                bench.pass(callback_delay.as_secs());
            }
            Err(error) => return (waits, error),
            other => panic!("{code}: {other:?}"),
        }
        assert!(waits.len() < 200, "{code} never ends");
    }
}

/// Without the option, Ebb gives up after ten minutes.
#[tokio::test]
async fn resource_timeout_lengthens_the_wait_for_the_end_of_a_use() {
    let mut bench = bench();
    bench.run.options.resource_timeout = serde_json::from_value(json!("2h")).unwrap();
    for seconds in [7199, 1] {
        round(&mut bench, "InvalidRequest", "it is in use").await.unwrap();
        bench.pass(seconds);
    }
    let error = round(&mut bench, "InvalidRequest", "it is in use").await.unwrap_err();
    assert_eq!((error.message.as_str(), error.remedy), ("it is in use (3 times in 7200 s)", Some(ebb_model::Remedy::EndUse)));
}

#[tokio::test]
async fn only_a_fault_of_aws_advises_waiting_and_a_lasting_conflict_is_a_use() {
    use ebb_model::Remedy;
    for (code, remedy) in [
        ("ResourceConflict", Remedy::EndUse),
        ("ServiceInternalError", Remedy::Wait(300)),
        ("InternalFailure", Remedy::Wait(300)),
        ("NotStabilizedException", Remedy::Lasted),
    ] {
        let (_, error) = waits(code, "the web ACL is associated").await;
        assert_eq!(error.remedy, Some(remedy), "{code}");
        assert!(error.message.starts_with("the web ACL is associated (") && error.message.ends_with(" s)"), "{error}");
    }
}

#[tokio::test]
async fn the_wait_for_a_conflict_has_its_end() {
    let mut bench = bench();
    round(&mut bench, "ResourceConflict", "x").await.unwrap();
    let first = bench.callback_context.error.clone().unwrap();
    bench.pass(100);
    round(&mut bench, "ResourceConflict", "x").await.unwrap();
    let later = bench.callback_context.error.clone().unwrap();
    assert_eq!((later.in_use, later.until), (true, Some(first.since + Duration::from_mins(10))));
}

#[tokio::test]
async fn each_code_has_its_own_number_of_retries() {
    for (code, expected) in [
        ("ServiceInternalError", vec![5; 4]),
        ("NetworkFailure", vec![5; 4]),
        ("InternalFailure", vec![5; 2]),
        ("ServiceTimeout", vec![10; 2]),
    ] {
        let (waits, error) = waits(code, "x").await;
        assert_eq!((waits, error.kind, error.reason.to_string().as_str()), (expected, ErrorKind::Fatal, code));
    }
    let (conflict, error) = waits("ResourceConflict", "another change").await;
    assert_eq!(conflict.iter().sum::<u64>(), 605, "ten minutes");
    assert_eq!((conflict[0], conflict[1], error.kind), (5, 10, ErrorKind::Fatal));
}

#[tokio::test]
async fn a_resource_in_use_is_retried_for_ten_minutes() {
    for message in [
        "DependencyViolation: The vpc has dependencies",
        "The role is in use by a service",
        "It cannot be deleted while members remain",
        "network has a dependent object",
    ] {
        for code in ["GeneralServiceException", "InvalidRequest"] {
            let (waits, error) = waits(code, message).await;
            assert_eq!((waits.len(), waits[0], error.kind), (60, 10, ErrorKind::Fatal), "{code} {message}");
        }
    }
}

/// Both codes are retried until the deadline of the resource.
#[tokio::test]
async fn a_throttled_request_is_retried_until_the_deadline() {
    let mut bench = bench();
    for (n, expected) in [4, 8, 12, 16, 16].into_iter().enumerate() {
        let answer = round(&mut bench, "Throttling", "x").await;
        assert!(
            matches!(answer, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == expected),
            "{n}: {answer:?}"
        );
    }
    for _ in 0..30 {
        let answer = round(&mut bench, "NotStabilized", "x").await;
        assert!(
            matches!(answer, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == 15),
            "{answer:?}"
        );
    }
}

#[tokio::test]
async fn a_different_failure_restarts_the_count() {
    let mut bench = bench();
    for code in ["InternalFailure", "InternalFailure", "ServiceTimeout", "InternalFailure", "InternalFailure"] {
        assert!(matches!(round(&mut bench, code, "x").await, Ok(Progress::InProgress { .. })), "{code}");
    }
    assert_eq!(round(&mut bench, "InternalFailure", "x").await.unwrap_err().kind, ErrorKind::Fatal);
}

#[tokio::test]
async fn other_failures_are_final_at_once() {
    for code in [
        "ServiceLimitExceeded",
        "InvalidCredentials",
        "UnauthorizedTaggingOperation",
        "AlreadyExists",
        "NotUpdatable",
        "InvalidRequest",
        "GeneralServiceException",
    ] {
        let error = poll_after_delete(failed(code, "Model validation failed")).await.1.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string().as_str()), (ErrorKind::Fatal, code));
    }
}

/// The caller's credentials are fine: a service refused the call of Cloud Control's handler.
#[tokio::test]
async fn the_message_names_the_service_that_refused_the_handler() {
    let text = |service: &str| format!("not authorized (Service: {service}, Status Code: 403, Request ID: r)");
    for code in ["AccessDenied", "GeneralServiceException", "InvalidCredentials"] {
        let error = poll_after_delete(failed(code, &text("Athena"))).await.1.unwrap_err();
        assert_eq!(error.kind, ErrorKind::Denied, "{code}");
        assert!(error.message.contains("Athena refused the call of Cloud Control's handler"), "{}", error.message);
    }
    let ours = poll_after_delete(failed("AccessDenied", &text("CloudControl"))).await.1.unwrap_err();
    assert_eq!((ours.kind, ours.message.contains("handler")), (ErrorKind::Denied, false));
}

/// The names that people choose may contain any word of a text rule.
#[tokio::test]
async fn a_chosen_name_does_not_change_the_result() {
    for name in ["MyDependencyViolationSub", "role-in use", "deletion protection"] {
        let mut bench = Bench::new("AWS::Athena::WorkGroup", name, json!({}));
        let message = format!("Resource {name} is malformed");
        let script = Script::new().json(&["DeleteResource "], 200, failed("InvalidRequest", &message));
        assert_eq!(bench.delete(&script).await.unwrap_err().kind, ErrorKind::Fatal, "{name}");
    }
}

/// Exceptions of the call itself (Cloud Control API reference).
#[tokio::test]
async fn each_exception_is_retried_or_final() {
    for (code, wait, budget) in [
        ("ConcurrentModificationException", 5, 300),
        ("ResourceConflictException", 5, 600),
        ("ServiceInternalErrorException", 5, 25),
        ("NetworkFailureException", 5, 25),
        ("HandlerInternalFailureException", 5, 15),
        ("HandlerFailureException", 5, 5),
    ] {
        let mut bench = bench();
        let script = || Script::new().json_error(DELETE, code, "x");
        let answer = bench.delete(&script()).await;
        assert!(
            matches!(answer, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == wait),
            "{code}: {answer:?}"
        );
        bench.pass(budget - 1);
        assert!(matches!(bench.delete(&script()).await, Ok(Progress::InProgress { .. })), "{code}");
        bench.pass(1);
        assert_eq!(bench.delete(&script()).await.unwrap_err().kind, ErrorKind::Fatal, "{code}");
    }
    assert!(matches!(
        bench().delete(&Script::new().json_error(DELETE, "ThrottlingException", "x")).await,
        Ok(Progress::InProgress { .. })
    ));
    for code in [
        "ServiceLimitExceededException",
        "InvalidRequestException",
        "GeneralServiceException",
        "UnsupportedActionException",
        "TypeNotFoundException",
        "PrivateTypeException",
    ] {
        let error = bench().delete(&Script::new().json_error(DELETE, code, "x does not exist")).await.unwrap_err();
        assert_eq!((error.kind, error.reason.to_string().as_str()), (ErrorKind::Fatal, code));
    }
    let denied = bench().delete(&Script::new().json_error(DELETE, "AccessDeniedException", "x")).await.unwrap_err();
    assert_eq!(denied.kind, ErrorKind::Denied);
}

#[tokio::test]
async fn a_new_delete_role_gets_two_minutes() {
    for code in ["InvalidCredentialsException", "AccessDeniedException"] {
        let mut bench = bench();
        let script = || Script::new().json_error(DELETE, code, "Unable to assume role");
        for seconds in [119, 1] {
            assert!(matches!(bench.delete(&script()).await, Ok(Progress::InProgress { .. })), "{code}");
            bench.pass(seconds);
        }
        assert_eq!(bench.delete(&script()).await.unwrap_err().kind, ErrorKind::Fatal, "{code}");
    }
}

/// Its message decides, because AWS also reports dependencies under this code.
#[tokio::test]
async fn an_invalid_request_because_of_a_dependency_is_retried() {
    let script = Script::new().json_error(DELETE, "InvalidRequestException", "the group has dependencies");
    let answer = bench().delete(&script).await;
    assert!(matches!(answer, Ok(Progress::InProgress { callback_delay, .. }) if callback_delay.as_secs() == 10), "{answer:?}");
}

/// With the same client token, Cloud Control would return the same answer.
#[tokio::test]
async fn some_exceptions_are_retried_with_a_new_client_token() {
    for (code, tries) in [("NotStabilizedException", 3), ("ClientTokenConflictException", 2)] {
        let mut bench = bench();
        let mut tokens = std::collections::BTreeSet::new();
        for n in 1..=tries {
            let script = Script::new().json_error(DELETE, code, "x");
            let answer = bench.delete(&script).await;
            tokens.insert(script.seen()[0].clone());
            assert_eq!(answer.is_ok(), n < tries, "{code} {n}: {answer:?}");
        }
        assert_eq!(tokens.len(), tries, "{code}");
    }
}
