//! Notes in an input, and inputs that were given to the wrong state machine.

use ebb_model::request::{ForceUnlockRequest, Request};
use serde_json::{Value, json};

use crate::sweep::SweepRequest;

const TEARDOWN: &str = include_str!("../../../../../events/teardown.json");
const SWEEP: &str = include_str!("../../../../../events/sweep.json");
const UNLOCK: &str = include_str!("../../../../../events/force-unlock.json");

fn with(input: &str, more: &Value) -> Value {
    let mut input: Value = serde_json::from_str(input).unwrap();
    input.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    input
}

#[test]
fn every_input_may_have_a_comment_and_a_schema() {
    let notes = json!({"Comment": "closes the preview", "$schema": "./teardown.schema.json"});
    Request::parse(&with(TEARDOWN, &notes).to_string()).unwrap();
    Request::parse(&json!({"requestedBy": "210987654321", "request": with(TEARDOWN, &notes)}).to_string()).unwrap();
    SweepRequest::parse(&with(SWEEP, &notes).to_string()).unwrap();
    SweepRequest::parse(&json!({"noticeHours": 1, "request": with(SWEEP, &notes)}).to_string()).unwrap();
    assert_eq!(ForceUnlockRequest::parse(&with(UNLOCK, &notes)), ForceUnlockRequest::parse(&with(UNLOCK, &json!({}))));
    assert!(Request::parse(&notes.to_string()).unwrap_err().message.starts_with("the input is empty"));
}

/// A misplaced brace must not hide `dryRun`.
#[test]
fn a_comment_is_a_string() {
    let input = with(TEARDOWN, &json!({"Comment": {"dryRun": true}}));
    assert_eq!(Request::parse(&input.to_string()).unwrap_err().message, "`Comment` must be a string");
}

#[test]
fn a_misplaced_input_is_told_where_it_belongs() {
    let noticed = format!(r#"{{"noticeHours": 24, "request": {SWEEP}}}"#);
    let sent = format!(r#"{{"requestedBy": "210987654321", "request": {SWEEP}}}"#);
    for sweep in [SWEEP, include_str!("../../../../../events/sweep-accounts.json"), &noticed, &sent] {
        let message = Request::parse(sweep).unwrap_err().message;
        assert!(message.contains("ebb-sweep") && message.ends_with("ScheduleStarts=sweep"), "{message}");
    }
    for teardown in [TEARDOWN, r#"{"stack": "A", "confirm": "A", "retainResources": ["B"]}"#] {
        let message = SweepRequest::parse(teardown).unwrap_err().message;
        assert!(message.contains("ebb-teardown") && message.ends_with("ScheduleStarts=teardown"), "{message}");
    }
    for error in [Request::parse(UNLOCK).unwrap_err(), SweepRequest::parse(UNLOCK).unwrap_err()] {
        assert!(error.message.contains("ebb-lock-keeper"), "{error}");
    }
}

#[test]
fn one_field_of_the_other_input_is_only_an_unknown_field() {
    let teardown = Request::parse(&with(TEARDOWN, &json!({"select": {}})).to_string());
    assert!(teardown.unwrap_err().message.starts_with("`select` is not a field here"));
    let sweep = SweepRequest::parse(&with(SWEEP, &json!({"stack": "A"})).to_string());
    assert!(sweep.unwrap_err().message.starts_with("`stack` is not a field here"));
}

#[test]
fn a_notice_in_the_request_gets_a_wrapper_that_works() {
    let inside = with(SWEEP, &json!({"noticeHours": 24}));
    for input in [json!({"noticeHours": 0, "request": inside}), inside] {
        let message = SweepRequest::parse(&input.to_string()).unwrap_err().message;
        let shown = &message[message.find('{').unwrap()..=message.rfind('}').unwrap()];
        assert_eq!(SweepRequest::parse(shown).unwrap().notice_hours, 24, "{message}");
    }
}
