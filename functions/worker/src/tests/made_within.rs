//! In a teardown of `delete-everything`, the check of data asks who has made it, and what a person has set on it.

use std::time::Duration;

use ebb_engine::{TaskMode, TaskOutcome};
use ebb_model::cdkd::history::Made;
use ebb_model::request::MadeWithin;
use ebb_model::{Code, Preflight, Progress};
use serde_json::{Value, json};

use super::bench::{Fixture, T, fixture, row};

const TABLE: &str = "AWS::DynamoDB::Table";
const OTHER: &str = "210987654321";

/// The check of a table that a deployment has created an hour ago.
fn table(properties: Value) -> Fixture {
    let mut fixture = fixture();
    let at = T - Duration::from_hours(1);
    fixture.state("Orders", json!({"Queue": row(TABLE, "orders", properties)}));
    let task = &mut fixture.request.task;
    (task.resource_type, task.mode, task.needs_proof) = (TABLE.to_owned(), TaskMode::Check, true);
    task.made = Some(Made { after: at, before: at, is_create_seen: true, is_maker_known: false, last_deployed_at: at });
    let options = &mut fixture.request.run.options;
    (options.remove_protection, options.made_within) = (true, Some(MadeWithin { from: T - Duration::from_hours(2), until: T }));
    *fixture.provider.created_at.lock().unwrap() = Some(at);
    *fixture.provider.preflight.lock().unwrap() = Some(Ok(Preflight::Clear));
    fixture
}

async fn refusal(fixture: Fixture) -> Option<Code> {
    match fixture.delete().await.outcome {
        TaskOutcome::Checked(Preflight::Clear) => None,
        TaskOutcome::Checked(Preflight::Refuses { reason, .. }) => Some(reason),
        other => panic!("{other:?}"),
    }
}

#[tokio::test(start_paused = true)]
async fn a_table_needs_the_files_of_cdkd_and_the_date_of_aws() {
    assert_eq!(refusal(table(json!({}))).await, None);
    let (mut imported, older, restored) = (table(json!({})), table(json!({})), table(json!({})));
    *restored.provider.created_at.lock().unwrap() = Some(T - Duration::from_mins(50));
    imported.request.task.made = None;
    *older.provider.created_at.lock().unwrap() = Some(T - Duration::from_hours(3));
    assert_eq!([refusal(imported).await, refusal(older).await, refusal(restored).await], [Some(Code::UnprovenOrigin); 3]);
}

#[tokio::test(start_paused = true)]
async fn only_what_the_template_has_set_is_overridden() {
    for is_in_template in [false, true] {
        let expected = (!is_in_template).then_some(Code::SetByHand);
        let protected = table(json!({"DeletionProtectionEnabled": is_in_template}));
        *protected.provider.protection.lock().unwrap() = Some("on".to_owned());
        assert_eq!(refusal(protected).await, expected);

        let mut shared = table(json!({}));
        shared.request.task.admitted.extend(is_in_template.then(|| OTHER.to_owned()));
        *shared.provider.shared_with.lock().unwrap() = vec![OTHER.to_owned()];
        assert_eq!(refusal(shared).await, expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_protection_that_comes_after_the_check_stays_on() {
    let mut fixture = table(json!({}));
    fixture.request.task.mode = TaskMode::Delete;
    *fixture.provider.protection.lock().unwrap() = Some("on".to_owned());
    fixture.will_return(Ok(Progress::DELETED));
    let result = fixture.delete().await;
    assert_eq!((result.outcome, result.reason, fixture.call_count()), (TaskOutcome::Failed, Some(Code::Protected.into()), 0));
}
