//! The questions of `ebb previews`, and what the list of stacks makes of its reports.

use std::time::Duration;

use ebb_api::list::ListedStack;
use ebb_model::time::days;
use ebb_model::time::words::in_utc;
use ebb_render::list::stack_outlook;
use serde_json::{Value, json};

use super::tests::ask;
use crate::testing::{Fixture, T, nightly};

const PATTERN: &str = "Shop-pr-{number}-*";
const STACK: &str = "Shop-pr-42-Api";

fn with_previews() -> Fixture {
    let mut fixture = Fixture::new();
    fixture.deps.guardrails.result_topic = Some("arn:aws:sns:us-east-1:123456789012:results".to_owned());
    for name in [STACK, "Shop-pr-420-Api", "Shop-pr-042-Api", "Shop-main-Api"] {
        fixture.stack(name, &json!([]));
    }
    fixture
}

async fn report(fixture: &Fixture, is_night: bool, more: Value) {
    let mut seen = json!({
        "number": 42, "stacks": [{"stack": STACK, "region": "us-east-1"}], "state": {"is": "closed", "at": T}, "isLabelled": false, "age": 0,
        "need": {"is": "nothing"},
    });
    seen.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    let report =
        json!({"repository": {"id": 7, "name": "acme/shop"}, "scope": PATTERN, "isNight": is_night, "seen": [seen], "gone": []});
    let reply = ask(fixture, json!({"question": "reportPreviews", "place": {}, "report": report})).await;
    assert_eq!(reply["answer"], json!([]), "{reply}");
}

async fn outlook(fixture: &Fixture) -> Vec<String> {
    let reply = ask(fixture, json!({"question": "stacks", "place": {}})).await;
    let stacks: Vec<ListedStack> = serde_json::from_value(reply["answer"]["stacks"].clone()).unwrap();
    let stack = stacks.iter().find(|stack| stack.stack == STACK).unwrap();
    assert_eq!(stack.last_push_at, Some(T - days(3)), "no report is a push");
    stack_outlook(stack, &in_utc).into_iter().map(|statement| statement.what).collect()
}

#[tokio::test(start_paused = true)]
async fn a_preview_has_its_stacks_and_the_lock_of_a_first_deployment() {
    let fixture = with_previews();
    let lock = json!({"owner": "jo@host:1", "timestamp": 1, "expiresAt": T + Duration::from_hours(1), "operation": "deploy"});
    fixture.put("cdkd/Shop-pr-42-New/us-east-1/lock.json", &lock);
    let wanted =
        ebb_api::previews::Wanted { patterns: vec![PATTERN.to_owned()], numbers: Some([42].into()), ..Default::default() };
    let answer = &ask(&fixture, json!({"question": "previews", "place": {}, "wanted": wanted})).await["answer"];
    let [preview] = answer["previews"].as_array().unwrap().as_slice() else { panic!("{answer}") };
    let facts = |stack: &Value| json!([stack["stack"]["stack"], stack["lastPushAt"], stack["lock"]["holder"]]);
    let stacks: Value = preview["stacks"].as_array().unwrap().iter().map(facts).collect();
    assert_eq!(stacks, json!([[STACK, T - days(3), null], ["Shop-pr-42-New", null, "jo@host:1"]]));
    assert_eq!(answer["withLeadingZero"], json!(["Shop-pr-042-Api"]));
}

#[tokio::test(start_paused = true)]
async fn a_preview_sends_one_mail_for_each_cause() {
    let fixture = with_previews();
    let attention = |cause: &str| json!({"need": {"is": "attention", "cause": cause, "message": "It stays.\nLook at it."}});
    for more in [attention("notDeleted"), json!({"need": {"is": "asBefore"}}), attention("notDeleted"), attention("dates")] {
        report(&fixture, true, more).await;
    }
    let mails = fixture.machines.calls.lock().unwrap().clone();
    assert_eq!(mails.len(), 2);
    let mail = &mails[0]["input"]["notification"];
    assert_eq!(mail["subject"], "ebb: acme/shop: the preview of pull request 42 needs attention");
    assert!(
        mail["text"].as_str().unwrap().contains("It stays.\nLook at it.")
            && mail["attributes"]["kind"]["StringValue"] == "attention"
    );
    assert_eq!(outlook(&fixture).await, ["pull request 42 is closed, but its preview stays"]);
}

#[tokio::test(start_paused = true)]
async fn the_list_names_the_backstop_only_if_no_night_comes_before_it() {
    let fixture = with_previews();
    fixture
        .schedule([nightly(&json!({"name": "old", "confirm": "old", "select": {"names": ["Shop-pr-*"], "olderThan": "14d"}}))]);
    report(&fixture, false, json!({"state": {"is": "open"}, "age": days(3).as_millis()})).await;
    let backstop = "teardown starts Mon, 28 Dec 2026 at 22:00 UTC";
    assert_eq!(outlook(&fixture).await, [format!("pull request 42 was open {}", in_utc(T - days(3))), backstop.to_owned()]);
    report(&fixture, false, json!({"state": {"is": "open"}})).await;
    assert_eq!(outlook(&fixture).await, ["pull request 42 is open", "teardown starts Thu, 31 Dec 2026 at 22:00 UTC"]);
    report(&fixture, true, json!({"state": {"is": "open"}})).await;
    assert_eq!(outlook(&fixture).await, ["pull request 42 is open"]);
    report(&fixture, false, json!({"graceUntil": T + Duration::from_hours(30)})).await;
    assert_eq!(outlook(&fixture).await, [format!("its workflow is expected to delete it {}", in_utc(T + days(2)))]);
}
