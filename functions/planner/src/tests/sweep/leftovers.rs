//! Sweeps with `onlyLeftovers`.

use ebb_core::Millis;
use ebb_core::base::text;
use ebb_core::stays::kept::Kept;
use serde_json::{Value, json};

use super::night::{DAY, night, stack};
use super::{ARN, check, key};
use crate::testing::{Fixture, T};

fn put(fixture: &Fixture, key: &str, value: &Value) {
    fixture.put(key, &value.to_string());
}

/// The list of a stack whose function has left its log group so many days before `T`.
fn left(fixture: &Fixture, stack: &str, days: Millis) {
    let entry = json!({
        "kind": "logGroup", "cause": "madeByAws", "id": format!("{stack}/Fn"), "type": "AWS::Logs::LogGroup",
        "physicalId": format!("/aws/lambda/{stack}"), "why": "", "leftAt": T - days * DAY, "runId": "r",
    });
    put(fixture, &format!("ebb/leftovers/cdkd/{stack}/us-east-1.json"), &json!({"version": 2, "entries": [entry]}));
}

fn tidy(select: Value) -> Value {
    json!({"name": "tidy", "confirm": "tidy", "onlyLeftovers": true, "select": select})
}

fn deleting(resources: usize) -> Value {
    json!({"result": "LeftoversDeleted", "counts": {"deleted": resources}})
}

#[tokio::test(start_paused = true)]
async fn it_chooses_old_lists_and_never_a_stack() {
    let fixture = Fixture::new();
    ["Pr-gone", "Pr-live", "Pr-kept", "Pr-demo", "Pr-adopted", "Prod"].iter().for_each(|name| left(&fixture, name, 20));
    left(&fixture, "Pr-young", 13);
    ["Pr-live", "Pr-only-live"].iter().for_each(|name| put(&fixture, &key(name), &stack(name, 30, &[])));
    let mut adopter = stack("Other", 1, &[]);
    adopter["resources"]["Fn"] = json!({"resourceType": "AWS::Lambda::Function", "physicalId": "Pr-adopted", "properties": {}});
    put(&fixture, &key("Other"), &adopter);
    put(&fixture, "ebb/kept/cdkd/Pr-kept/us-east-1.json", &json!(Kept::new(T + 9 * DAY, "Ana", "why", T)));

    let select = json!({"names": ["Pr-*"], "exclude": ["Pr-demo"], "olderThan": "14d"});
    let ended = night(&fixture, 0, tidy(select), |_| deleting(1)).await;
    assert_eq!((ended.result(), ended.started()), ("LeftoversDeleted", vec!["Pr-gone", "Pr-live"]));
    assert!(ended.output["message"].as_str().unwrap().starts_with("the leftovers of 2 stacks deleted"), "{}", ended.output);
    assert!(ended.output["message"].as_str().unwrap().contains("stays in its list"), "{}", ended.output);
    for input in &ended.teardowns {
        assert_eq!(input["onlyLeftovers"], text::iso(T - 14 * DAY));
        assert!(ebb_core::Request::parse(&input.to_string()).is_ok(), "{input}");
    }
    assert_eq!([&ended.of("Pr-young")["code"], &ended.of("Pr-kept")["code"]], ["NotDue", "Refused"]);
}

#[tokio::test(start_paused = true)]
async fn it_warns_of_an_exclusion_that_matches_neither_a_list_nor_a_stack() {
    let fixture = Fixture::new();
    left(&fixture, "Pr-demo", 20);
    left(&fixture, "Pr-gone", 20);
    put(&fixture, &key("Pr-live"), &stack("Pr-live", 30, &[]));
    let select = json!({"names": ["Pr-*", "Tidy-*"], "exclude": ["Pr-dmeo", "Pr-gone", "Pr-live"]});
    let ended = night(&fixture, 0, tidy(select), |_| deleting(1)).await;
    assert_eq!(ended.output["warnings"], json!(["the exclusion Pr-dmeo matches no stack"]));
}

#[tokio::test(start_paused = true)]
async fn a_list_of_which_aws_keeps_everything_does_not_use_up_the_limit() {
    let fixture = Fixture::new();
    left(&fixture, "Pr-held", 20);
    left(&fixture, "Pr-next", 10);
    let input = tidy(json!({"names": ["Pr-*"], "limit": 1}));
    assert_eq!(night(&fixture, 0, input.clone(), |_| deleting(0)).await.started(), ["Pr-held"]);
    assert_eq!(night(&fixture, 1, input, |_| deleting(1)).await.started(), ["Pr-next"]);
    assert_eq!(fixture.object("ebb/index/cdkd/failures.json"), None);
}

#[tokio::test(start_paused = true)]
async fn tags_and_a_denied_option_refuse_it() {
    let denied = Fixture::with(&[("EBB_DENY_OPTIONS", "onlyLeftovers")]);
    for (fixture, select) in [(Fixture::new(), json!({"dueTag": "until"})), (denied, json!({"names": ["*"]}))] {
        let input = tidy(select).to_string();
        fixture.executes(Ok(Some(ebb_core::Execution { input, started_at: T, running: true, redriven: false, end: None })));
        let answer = check(&fixture, json!({"action": "sweep", "execution": ARN})).await;
        assert!(answer["sweep"].is_null() && answer.to_string().contains("onlyLeftovers"), "{answer}");
    }
}

#[tokio::test(start_paused = true)]
async fn lists_of_which_nothing_can_go_take_only_spare_room_and_are_asked_about_once_a_week() {
    let fixture = Fixture::with(&[("EBB_MAX_STACKS", "2")]);
    for name in ["Pr-1", "Pr-2", "Pr-3"] {
        let orphan = json!({
            "kind": "orphan", "cause": "orphan", "id": format!("{name}/Old"), "type": "AWS::S3::Bucket",
            "physicalId": name.to_lowercase(), "why": "", "leftAt": T - 30 * DAY, "runId": "r",
        });
        put(&fixture, &format!("ebb/leftovers/cdkd/{name}/us-east-1.json"), &json!({"version": 3, "entries": [orphan]}));
    }
    left(&fixture, "Pr-4", 20);
    let input = tidy(json!({"names": ["Pr-*"]}));
    let outcome = |input: &Value| deleting(usize::from(input["stack"] == "Pr-4"));
    let first = night(&fixture, 0, input.clone(), outcome).await;
    assert_eq!((first.result(), first.started()), ("LeftoversDeleted", vec!["Pr-4", "Pr-1"]));
    assert_eq!((&first.output["counts"]["deleted"], &first.output["counts"]["unchanged"]), (&json!(1), &json!(1)));

    let input = tidy(json!({"names": ["Pr-*"], "exclude": ["Pr-4"]}));
    let second = night(&fixture, 1, input.clone(), outcome).await;
    assert_eq!((second.result(), second.started()), ("NothingToDo", vec!["Pr-2", "Pr-3"]));
    assert!(!second.output["message"].as_str().unwrap().contains("deleted"), "{}", second.output);
    assert_eq!(night(&fixture, 2, input.clone(), outcome).await.started(), [""; 0]);
    assert_eq!(night(&fixture, 7, input, outcome).await.started(), ["Pr-1"]);

    let mut dry = tidy(json!({"names": ["Pr-*"]}));
    dry["dryRun"] = true.into();
    let plan = night(&fixture, 15, dry, |_: &Value| json!({"result": "DryRun", "counts": {"deleted": 0}})).await;
    let message = plan.output["message"].as_str().unwrap();
    assert!(message.contains("1 would be deleted") && message.contains("1 would be checked"), "{message}");
}
