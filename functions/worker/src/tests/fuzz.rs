//! Tests the worker with unusual names, IDs and messages.

use std::time::Duration;

use ebb_engine::{TaskOutcome, TaskResult};
use ebb_model::{DeleteError, ErrorKind, Progress, Reason, is_masked};
use serde_json::json;

use super::bench::{fixture, row};

const ODD: [&str; 12] = [
    "a|b",
    "a/b",
    "with space",
    "%2F",
    "100%",
    "quo\"te'",
    "<&>",
    "ünïcode-日本語",
    "\u{202e}x",
    "new\nline",
    "..",
    "{{resolve:ssm:x}}",
];

/// Except for IDs that cdkd has masked.
#[tokio::test(start_paused = true)]
async fn the_provider_gets_unusual_names_and_ids_unchanged() {
    for odd in ODD {
        let mut fixture = fixture();
        fixture.request.task.id = format!("Orders/{odd}");
        fixture.state("Orders", json!({ odd: row("AWS::SQS::Queue", odd, json!({})) }));
        fixture.will_return(Ok(Progress::DELETED));
        let result = fixture.delete().await;
        if is_masked(odd) {
            assert_eq!((result.outcome.clone(), fixture.call_count()), (TaskOutcome::Skipped, 0), "{odd}: {result:?}");
            continue;
        }
        assert_eq!(result.outcome, TaskOutcome::Deleted, "{odd}: {result:?}");
        let seen = fixture.provider.seen.lock().unwrap();
        assert_eq!((seen[0].0.logical_id.as_str(), seen[0].0.physical_id.as_str()), (odd, odd));
    }
}

#[tokio::test(start_paused = true)]
async fn a_task_id_without_a_resource_of_the_run_calls_no_provider() {
    for odd in ODD.into_iter().chain(["", "/", "Orders", "Orders/", "Orders~/x", "Orders~~A/x", "Orders~A~B/x"]) {
        for id in [odd.to_owned(), format!("Orders/{odd}x"), format!("Orders~{odd}/x"), format!("{odd}/Queue")] {
            if id == "Orders/Queue" {
                continue;
            }
            let mut fixture = fixture();
            fixture.request.task.id = id.clone();
            if let Ok(result) = fixture.handle().await {
                assert!(serde_json::to_vec(&result).unwrap().len() <= TaskResult::MAX_BYTES, "{id}");
                // The run's stack does not contain the resource, or the nested stack has no lock.
                assert!(
                    result.outcome == TaskOutcome::InProgress
                        || result.reason.as_ref().map(|reason| reason.name()) == Some("RecordGone"),
                    "{id}: {result:?}"
                );
            }
            assert_eq!(fixture.call_count(), 0, "{id}");
        }
    }
}

/// A result is at most 1 KiB long.
#[tokio::test(start_paused = true)]
async fn an_error_of_a_hundred_kilobytes_is_cut() {
    for piece in ["why ", "\"", "\\", "日本語", "\u{1b}[2J", "\u{202e}", "\u{0}"] {
        let message = piece.repeat(100_000 / piece.len());
        let error = |kind| DeleteError { kind, ..DeleteError::fatal(Reason::aws(&message), message.clone()) };
        let callback_context = json!({ "token": "t".repeat(TaskResult::MAX_CONTEXT_BYTES - 25) });
        for answer in [
            Err(error(ErrorKind::Fatal)),
            Err(error(ErrorKind::InUse { after: Duration::from_secs(30), give_up: None, by: vec![message.clone()] })),
            Ok(Progress::in_progress_with(Duration::from_secs(60), message.clone(), callback_context)),
        ] {
            let fixture = fixture();
            fixture.will_return(answer);
            // The fixture checks the size of every result.
            let result = fixture.delete().await;
            let reason = result.reason.map(|reason| reason.to_string());
            let shown = [reason.unwrap_or_default(), result.message.unwrap_or_default()].concat();
            assert!(!shown.chars().any(|c| c.is_control() || c == '\u{202e}'), "{shown}");
        }
    }
}
