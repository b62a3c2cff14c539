use ebb_engine::keeps::Kept;
use ebb_model::{Request, RunResult};
use serde_json::json;

use super::*;
use crate::keeps::{KeepAnswer, Keeping};

const SENDER: &str = "210987654321";

fn event(mut request: Value) -> String {
    request["target"] = json!({"roleArn": format!("arn:aws:iam::{SENDER}:role/ebb-target")});
    json!({"requestedBy": SENDER, "request": request}).to_string()
}

fn retain() -> Value {
    json!({"stack": "Shop", "resources": ["Orders"]})
}

#[test]
fn no_objection_is_a_teardown() {
    let input = event(json!({"objection": {"retain": retain()}}));
    assert!(is_objection(&input));
    assert_eq!(ObjectionRequest::parse(&input).unwrap().retain_request().unwrap().resources, ["Orders"]);
    assert!(Request::parse(&input).unwrap_err().message.starts_with("`objection` is not a field here"));
}

#[test]
fn it_can_ask_for_nothing_but_one_keep_or_one_retain() {
    let keep = json!({"stacks": ["Shop"], "ms": 3_600_000, "who": "Ana", "why": "demo"});
    for (request, cause) in [
        (json!({"objection": {"release": keep}}), "`objection.release` is not a field"),
        (json!({"objection": {"action": "force-unlock"}}), "`objection.action` is not a field"),
        (json!({"objection": {"retain": {"stack": "Shop", "resources": ["Orders"], "undo": true}}}), "`objection.retain.undo`"),
        (json!({"objection": {"retain": {"stack": "Shop", "resources": []}}}), "at least one"),
        (json!({"objection": {"retain": {"stack": "../Shop", "resources": ["Orders"]}}}), "is not a stack's name"),
        (json!({"objection": {"retain": retain(), "keep": keep}}), "either"),
        (json!({"objection": {}}), "either"),
        (json!({"objection": {"keep": keep}, "stack": "Shop", "confirm": "Shop"}), "`stack` is not a field"),
        (json!({"objection": {"keep": {"stacks": ["Shop"], "ms": 0, "who": "Ana", "why": "demo"}}}), "`ms`"),
    ] {
        let error = ObjectionRequest::parse(&event(request)).unwrap_err();
        assert!(error.run_result == RunResult::InvalidRequest && error.message.contains(cause), "{error}");
    }
}

#[test]
fn a_keep_of_less_than_an_hour_needs_its_end() {
    let parse = |ms: u64, until: Option<u64>| {
        let keep = KeepWish {
            stacks: vec!["Shop".into()],
            length: Duration::from_millis(ms),
            until: until.map(Instant::from_millis),
            who: "Ana".into(),
            why: "demo".into(),
        };
        ObjectionRequest::parse(&event(json!({"objection": {"keep": keep}})))
    };
    for ms in [7, 604_800, 3_599_999] {
        let error = parse(ms, None).unwrap_err();
        assert_eq!(error.run_result, RunResult::InvalidRequest);
        assert!(error.message.contains("`ms` is in milliseconds") && error.message.contains("3600000"), "{error}");
    }
    assert!(parse(3_600_000, None).is_ok());
    // `ebb keep --until` sends the time that is left until then.
    assert!(parse(7, Some(1_797_552_000_000)).is_ok());
}

#[test]
fn the_longest_answer_fits_twice_into_one_call_of_eventbridge() {
    let kept = Kept::new(Instant::from_millis(1), &"𠮷".repeat(100), &"𠮷".repeat(300), Instant::from_millis(1));
    let one = KeepOfStack {
        stack: "S".repeat(512),
        region: "ap-southeast-2".into(),
        answer: Some(KeepAnswer { keeping: Keeping::TooLate(kept), lock_owner: Some("o".repeat(200)) }),
        error: None,
        is_deleted: true,
        notice: Some(Notice { sweep: "n".repeat(64), until: Instant::from_millis(1), only_leftovers: false }),
    };
    let stacks = vec![one.stack.clone(); MAX_STACKS];
    let answer = ObjectionAnswer { stacks, keeps: vec![one; MAX_STACKS], ..ObjectionAnswer::default() };
    assert!(answer.notification("arn", "ebb").to_string().len() * 2 < 256 * 1024);
}
