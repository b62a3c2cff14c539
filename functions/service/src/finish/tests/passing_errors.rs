//! S3 fails for a moment while the end of a run deletes its files.

use std::collections::BTreeSet;

use ebb_engine::{TaskOutcome, TaskResult};
use serde_json::json;

use super::{assert_deleted, has, key, prepare};
use crate::finish::testing::Fixture;

/// A finished stack with every kind of file that the end of a run deletes.
async fn with_all_files() -> Fixture {
    let fixture = prepare(|_| {});
    fixture.put(&key("S").stack_instance(), "{}");
    fixture.put(&key("S").registry_marker(), r#"{"prefix": "cdkd"}"#);
    let result = TaskResult::new("S/Queue", 2, TaskOutcome::Deleted);
    ebb_store::record::results::write(&fixture.bucket.memory, &fixture.run, &result).await.unwrap();
    fixture
}

#[tokio::test(start_paused = true)]
async fn no_file_stays_and_no_result_changes_because_of_one_passing_error() {
    let control = with_all_files().await;
    control.finish().await.unwrap();
    assert_deleted(&control, "without errors");
    // The lock and the run record are not repeated here: the state machine calls the function again.
    let is_of_files =
        |(_, key): &(&str, String)| !key.ends_with("lock.json") && !key.ends_with('~') && !key.starts_with("ebb/runs/");
    let calls: BTreeSet<_> = control.bucket.rules.log().into_iter().filter(is_of_files).collect();
    for file in ["create-tokens.json", "stack-instance.json", "rollback-journal.json", "state.json"] {
        assert!(calls.contains(&("DeleteObject", format!("cdkd/S/us-west-2/{file}"))), "{file}");
    }
    for (operation, key) in calls {
        let fixture = with_all_files().await;
        fixture.bucket.rules.fail(operation, &key, 2);
        let answer = fixture.finish().await.unwrap();
        assert_eq!(
            (&answer["output"]["result"], &answer["output"]["warnings"]),
            (&json!("Deleted"), &json!(null)),
            "{operation} {key}"
        );
        assert_deleted(&fixture, &format!("{operation} {key}"));
    }
}

#[tokio::test(start_paused = true)]
async fn a_lasting_fault_of_s3_keeps_the_state_and_advises_no_grant() {
    for operation in ["GetObject", "DeleteObject"] {
        let fixture = with_all_files().await;
        fixture.bucket.rules.fail(operation, &key("S").create_tokens(), usize::MAX);
        let answer = fixture.finish().await.unwrap();
        assert_eq!(answer["error"], "Error");
        assert!(!answer.to_string().to_lowercase().contains("grant"), "{answer}");
        assert!(has(&fixture, &key("S").state()) && has(&fixture, &key("S").create_tokens()));
        assert_eq!((fixture.lock("S"), fixture.lock("S~Child")), (None, None));
    }
}
