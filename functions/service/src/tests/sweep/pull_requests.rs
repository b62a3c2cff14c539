//! What GitHub's answers mean for a sweep by age, and for the sweep of `ebb previews delete`.

use std::time::Duration;

use ebb_model::Instant;
use ebb_model::time::days;
use serde_json::{Value, json};

use super::night::{bucket, clean, night, put, stack};
use super::request;
use crate::testing::{Fixture, T};

const SCOPE: &str = "Shop-{number}-*";
const RECORDS: &str = "ebb/previews/cdkd/7.json";
const STACKS: [&str; 4] = ["Shop-1-Api", "Shop-1-Data", "Shop-2-Api", "Shop-2-Data"];
const SECOND: [&str; 2] = ["Shop-2-Api", "Shop-2-Data"];

/// Two previews that were deployed ten days ago.
fn previews() -> Fixture {
    bucket(&STACKS.map(|name| stack(name, 10, &[])))
}

fn names(number: u64) -> [Value; 2] {
    ["Api", "Data"].map(|part| json!({"stack": format!("Shop-{number}-{part}"), "region": "us-east-1"}))
}

fn record(number: u64, more: Value) -> Value {
    let mut record = json!({
        "scope": SCOPE, "number": number, "stacks": names(number), "state": {"is": "merged", "at": T - days(1)}, "isLabelled": false, "seenAt": T,
    });
    record.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    record
}

fn store(fixture: &Fixture, records: &[Value]) {
    let records = json!({"version": 1, "repository": {"id": 7, "name": "acme/shop"}, "nights": {}, "previews": records});
    fixture.put(RECORDS, &records.to_string());
}

fn by_age() -> Value {
    request(json!({"names": ["Shop-*"], "olderThan": "3d"}))
}

fn closed(last_push_at: Instant) -> Value {
    let preview = |number| {
        let stacks = names(number).map(|mut stack| {
            stack["lastPushAt"] = last_push_at.as_millis().into();
            stack
        });
        json!({"number": number, "madeWithin": {"from": 0, "until": T}, "stacks": stacks})
    };
    let closed = json!({"repository": 7, "scope": SCOPE, "deletesEverything": false, "previews": [preview(1), preview(2)]});
    request(json!({"stacks": STACKS, "closed": closed}))
}

#[tokio::test(start_paused = true)]
async fn a_use_counts_as_a_deployment_and_a_grace_holds_until_its_end() {
    for (more, due_after) in [(json!({"inUseAt": T - days(1)}), 2), (json!({"graceUntil": T + days(1)}), 1)] {
        let fixture = previews();
        store(&fixture, &[record(1, more), record(2, json!({}))]);
        let found = night(&fixture, due_after - 1, by_age(), clean).await;
        assert_eq!((found.result(), found.started()), ("Deleted", SECOND.to_vec()));
        assert!(found.entry("Shop-1-Api")["reason"].as_str().unwrap().starts_with("pull request 1 "));
        assert_eq!(night(&fixture, due_after, by_age(), clean).await.started(), ["Shop-1-Api", "Shop-1-Data"]);
    }
}

#[tokio::test(start_paused = true)]
async fn a_use_that_is_reported_after_the_choice_still_spares() {
    let fixture = previews();
    let ends = |input: &Value| {
        store(&fixture, &[record(2, json!({"inUseAt": T}))]);
        clean(input)
    };
    assert_eq!(night(&fixture, 0, by_age(), ends).await.started(), ["Shop-1-Api", "Shop-1-Data"]);
}

#[tokio::test(start_paused = true)]
async fn a_record_makes_no_stack_due_and_does_not_hold_a_sweep_without_an_age() {
    let fixture = bucket(&[stack("Shop-1-Api", 1, &[]), stack("Shop-2-Api", 1, &[])]);
    store(&fixture, &[record(1, json!({"inUseAt": T - days(90)})), record(2, json!({"inUseAt": T}))]);
    assert!(night(&fixture, 0, by_age(), clean).await.started().is_empty());
    assert_eq!(night(&fixture, 1, request(json!({"names": ["Shop-*"]})), clean).await.started().len(), 2);
}

#[tokio::test(start_paused = true)]
async fn records_that_cannot_be_read_stop_a_sweep_until_they_are_removed() {
    for input in [by_age(), request(json!({"names": ["Shop-*"]}))] {
        let fixture = previews();
        fixture.put(RECORDS, "{");
        let sweep = super::read(&fixture, input.clone()).await.sweep.unwrap();
        let selected = json!(super::select(&fixture, &sweep, 0).await);
        assert!(selected["chosen"] == 0 && selected.to_string().contains("Delete that object"), "{selected}");
        fixture.bucket.memory.raw_delete(RECORDS);
        assert_eq!(night(&fixture, 1, input, clean).await.started().len(), 4);
    }
}

#[tokio::test(start_paused = true)]
async fn a_long_wait_counts_from_the_last_use_and_one_for_the_label_needs_no_attention() {
    let open = json!({"state": {"is": "open"}, "inUseAt": T});
    for (first, second, result) in [
        (json!({}), open.clone(), "Partial"),
        (json!({"inUseAt": T - days(4)}), open, "NothingToDo"),
        (json!({}), json!({"isLabelled": true, "inUseAt": T}), "NothingToDo"),
    ] {
        let fixture = bucket(&[stack("Shop-1-Data", 30, &[]), stack("Shop-2-Api", 30, &["Shop-1-Data"])]);
        if second["isLabelled"] == true {
            // No record has this stack, which waits for its preview.
            put(&fixture, &[stack("Shop-2-Extra", 30, &[])]);
        }
        store(&fixture, &[record(1, first), record(2, second)]);
        assert_eq!(night(&fixture, 0, by_age(), clean).await.result(), result);
    }
}

#[tokio::test(start_paused = true)]
async fn the_commands_sweep_starts_only_what_github_has_just_called_closed() {
    for first in [json!({"state": {"is": "open"}}), json!({"isLabelled": true}), json!({"seenAt": T - Duration::from_secs(121)})]
    {
        let fixture = previews();
        // The earlier use holds a sweep by age, but not its own repository's close.
        store(&fixture, &[record(1, first), record(2, json!({"inUseAt": T - Duration::from_millis(1)}))]);
        let found = night(&fixture, 0, closed(T - days(10)), clean).await;
        assert_eq!(found.started(), SECOND);
        assert_eq!(found.entry("Shop-1-Api")["refusal"], "PreviewInUse");
    }
}

#[tokio::test(start_paused = true)]
async fn a_deployment_after_the_commands_list_spares_its_whole_preview() {
    let fixture = previews();
    store(&fixture, &[record(1, json!({})), record(2, json!({}))]);
    put(&fixture, &[stack("Shop-1-Data", 9, &[])]);
    let found = night(&fixture, 0, closed(T - days(10)), clean).await;
    assert_eq!(found.started(), SECOND);
    assert_eq!(found.entry("Shop-1-Api")["reason"], "its whole preview waits: Shop-1-Data was deployed again meanwhile");
}
