use std::time::Duration;

use ebb_api::payload::PlanNext;
use ebb_engine::TaskOutcome;
use serde_json::{Value, json};

use crate::testing::*;

// If the run ends before that, the state must still contain every resource that may exist.
#[tokio::test(start_paused = true)]
async fn a_resource_stays_in_the_state_until_its_delete_has_succeeded() {
    let fixture = Fixture::new();
    let run = run("EdgeNetwork", "us-east-1", json!({"deleteData": true, "removeProtection": true}));
    fixture.put(&run.key().state(), NETWORK);
    fixture.put_lock(&run.key(), &run, None);
    let rows = |fixture: &Fixture| -> Vec<String> {
        let state: Value = serde_json::from_str(&fixture.object(&run.key().state()).unwrap()).unwrap();
        state["resources"].as_object().unwrap().keys().cloned().collect()
    };
    let mut segment = Segment::new(&fixture, run.clone());
    assert_eq!(segment.plan_after_checks().await.next, PlanNext::Wave);
    let all = rows(&fixture);
    segment.all(TaskOutcome::Deleted, &[("PagingAlarm26", TaskOutcome::InProgress)]);
    segment.plan().await;
    let left = rows(&fixture);
    assert!(left.contains(&"PagingAlarm26".to_owned()), "{left:?}");
    assert!(!left.contains(&"TickPermission24".to_owned()) && left.len() == all.len() - 2, "{left:?}");
    // It leaves the state only after the delete has succeeded.
    for outcome in [TaskOutcome::InProgress, TaskOutcome::Deleted] {
        loop {
            fixture.wait(Duration::from_secs(segment.answer.as_ref().and_then(|answer| answer.seconds).unwrap_or(1))).await;
            let out = segment.answer.iter().flat_map(|answer| &answer.tasks).any(|task| task.id.ends_with("/PagingAlarm26"));
            segment.all(TaskOutcome::Failed, &[("PagingAlarm26", outcome.clone())]);
            segment.plan().await;
            if out {
                break;
            }
        }
        assert_eq!(rows(&fixture).contains(&"PagingAlarm26".to_owned()), outcome == TaskOutcome::InProgress);
    }
}
