//! Sweeps with `onlyLeftovers`.

use std::time::Duration;

use ebb_engine::keeps::Kept;
use ebb_engine::sweep::{Sweep, SweepRequest};
use ebb_model::text;
use ebb_model::time::days;
use serde_json::{Value, json};

use super::night::{night, stack};
use super::{ARN, check, key};
use crate::sweep::choose::{Purpose, examine, find};
use crate::testing::{Fixture, T};

fn put(fixture: &Fixture, key: &str, value: &Value) {
    fixture.put(key, &value.to_string());
}

/// The list of a stack whose function has left its log group so many days before `T`.
fn left(fixture: &Fixture, stack: &str, days: u64) {
    let entry = json!({
        "kind": "logGroup", "cause": "madeByAws", "id": format!("{stack}/Fn"), "type": "AWS::Logs::LogGroup",
        "physicalId": format!("/aws/lambda/{stack}"), "why": "", "leftAt": T - ebb_model::time::days(days), "runId": "r",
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
    put(&fixture, "ebb/kept/cdkd/Pr-kept/us-east-1.json", &json!(Kept::new(T + days(9), "Ana", "why", T)));

    let select = json!({"names": ["Pr-*"], "exclude": ["Pr-demo"], "olderThan": "14d"});
    let ended = night(&fixture, 0, tidy(select), |_| deleting(1)).await;
    assert_eq!((ended.result(), ended.started()), ("LeftoversDeleted", vec!["Pr-gone", "Pr-live"]));
    assert!(ended.output["message"].as_str().unwrap().starts_with("the leftovers of 2 stacks deleted"), "{}", ended.output);
    assert!(ended.output["message"].as_str().unwrap().contains("stays in its list"), "{}", ended.output);
    for input in &ended.teardowns {
        assert_eq!(input["onlyLeftovers"], text::iso(T - days(14)));
        assert!(ebb_model::Request::parse(&input.to_string()).is_ok(), "{input}");
    }
    assert_eq!([&ended.entry("Pr-young")["code"], &ended.entry("Pr-kept")["code"]], ["NotDue", "Refused"]);
}

#[tokio::test(start_paused = true)]
async fn it_warns_of_an_exclusion_that_matches_neither_a_list_nor_a_stack() {
    let fixture = Fixture::new();
    left(&fixture, "Pr-demo", 20);
    left(&fixture, "Pr-gone", 20);
    put(&fixture, &key("Pr-live"), &stack("Pr-live", 30, &[]));
    let select = json!({"names": ["Pr-*", "Tidy-*"], "exclude": ["Pr-other", "Pr-gone", "Pr-live"]});
    let ended = night(&fixture, 0, tidy(select), |_| deleting(1)).await;
    assert_eq!(ended.output["warnings"], json!(["the exclusion Pr-other matches no stack"]));
}

/// A forecast rehearses many nights, and each names few lists. The excluded list still has to show that its pattern is no slip.
#[tokio::test(start_paused = true)]
async fn a_rehearsal_works_only_on_the_lists_that_the_sweep_mentions() {
    let fixture = Fixture::new();
    ["Pr-due", "Pr-due~Child", "Pr-demo"].iter().for_each(|name| left(&fixture, name, 20));
    (0..30).for_each(|n| left(&fixture, &format!("Pr-{n}"), 20));
    let request = SweepRequest::parse(&tidy(json!({"stacks": ["Pr-due"], "exclude": ["pr-demo"]})).to_string()).unwrap();
    let sweep = Sweep::begin(request, ARN, T, "cdkd").unwrap();
    let found = find(&sweep, &sweep.locations[0], &fixture.deps).await.unwrap();
    for (purpose, passed_over) in [(Purpose::Preview, 31), (Purpose::Rehearsal, 1)] {
        let selection = Box::pin(examine(&sweep, 0, &found, &*fixture.bucket, purpose, &fixture.deps)).await.unwrap().selection;
        assert_eq!((selection.chosen.len(), selection.excluded.len()), (2, passed_over), "{purpose:?}");
        assert!(selection.unmatched.is_empty(), "{:?}", selection.unmatched);
    }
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
        fixture.executes(Ok(Some(ebb_model::Execution { input, started_at: T, running: true, redriven: false, end: None })));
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
            "physicalId": name.to_lowercase(), "why": "", "leftAt": T - days(30), "runId": "r",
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

/// Returns the requests that the choice of the sweep's lists makes, and how many lists it has chosen.
async fn choice(fixture: &Fixture, input: &Value) -> (Vec<String>, usize) {
    let input = input.to_string();
    fixture.executes(Ok(Some(ebb_model::Execution { input, started_at: T, running: true, redriven: false, end: None })));
    let sweep =
        serde_json::from_value(check(fixture, json!({"action": "sweep", "execution": ARN})).await["sweep"].take()).unwrap();
    fixture.calls();
    let selected = super::select(fixture, &sweep, 0).await;
    (fixture.calls(), selected.chosen)
}

#[tokio::test(start_paused = true)]
async fn each_list_is_read_once_and_only_the_forecast_stops_at_the_limits() {
    for (more, limit, forecasts, chosen) in [
        (json!({}), json!(2), 2, 2),
        (json!({"totalLimit": 2}), Value::Null, 2, 2),
        // The fourth shows that the sweep is refused.
        (json!({}), Value::Null, 4, 9),
        (json!({"dryRun": true}), json!(1), 1, 1),
        (json!({"dryRun": true}), Value::Null, 9, 9),
    ] {
        let fixture = Fixture::with(&[("EBB_MAX_STACKS", "3")]);
        (1..=9).for_each(|n| left(&fixture, &format!("Pr-{n}"), 20 + n));
        let mut input = tidy(json!({"names": ["Pr-*"]}));
        input.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
        if !limit.is_null() {
            input["select"]["limit"] = limit;
        }
        let (calls, found) = choice(&fixture, &input).await;
        let count = |start: &str| calls.iter().filter(|call| call.starts_with(start)).count();
        // Only a forecast looks for the state of the stack's next life.
        let next_lives = calls.iter().filter(|call| call.starts_with("GET cdkd/Pr-") && call.ends_with("/us-east-1/state.json"));
        assert_eq!((count("GET ebb/leftovers/"), next_lives.count(), found), (9, forecasts, chosen), "{input}");
        assert_eq!(count("PUT ebb/leftovers/"), 0, "it has seen nothing new");
    }
}

#[tokio::test(start_paused = true)]
async fn a_list_that_falls_out_leaves_its_place_under_the_limit_to_the_next() {
    let fixture = Fixture::new();
    (1..=9).for_each(|n| left(&fixture, &format!("Pr-{n}"), 30 - n));
    for name in ["Pr-1", "Pr-2", "Pr-4"] {
        put(&fixture, &format!("ebb/kept/cdkd/{name}/us-east-1.json"), &json!(Kept::new(T + days(9), "Ana", "why", T)));
    }
    let ended = night(&fixture, 0, tidy(json!({"names": ["Pr-*"], "limit": 2})), |_| deleting(1)).await;
    assert_eq!((ended.started(), &ended.entry("Pr-9")["code"]), (vec!["Pr-3", "Pr-5"], &json!("OverLimit")));
}

#[tokio::test(start_paused = true)]
async fn an_adopted_entry_stays_with_a_warning_if_its_list_cannot_be_written() {
    let (fixture, path) = (Fixture::new(), "ebb/leftovers/cdkd/Pr-1/us-east-1.json");
    let entry = json!({
        "kind": "retained", "cause": "deletionPolicy", "id": "Pr-1/Files", "type": "AWS::S3::Bucket", "physicalId": "files",
        "why": "", "leftAt": T - days(3), "runId": "1",
    });
    put(&fixture, path, &json!({"version": 3, "entries": [entry]}));
    let mut adopter = stack("Prod", 1, &[]);
    adopter["resources"]["Files"] = json!({"resourceType": "AWS::S3::Bucket", "physicalId": "files", "properties": {}});
    put(&fixture, &key("Prod"), &adopter);
    let input = tidy(json!({"names": ["Pr-*"], "olderThan": "14d"}));
    fixture.fail(format!("DELETE {path}"), 1, ebb_model::BucketErrorKind::Denied);
    let denied = night(&fixture, 0, input.clone(), |_| deleting(0)).await;
    assert!(fixture.object(path).is_some() && denied.output["warnings"][0].as_str().unwrap().starts_with("Pr-1 in us-east-1: "));
    night(&fixture, 1, input, |_| deleting(0)).await;
    assert_eq!(fixture.object(path), None);
}

#[tokio::test(start_paused = true)]
async fn a_choice_that_takes_too_long_is_refused_with_a_remedy_that_works() {
    let fixture = Fixture::new();
    left(&fixture, "Pr-1", 20);
    left(&fixture, "Pr-2", 20);
    *fixture.bucket.rules.hanging.lock().unwrap() = Some("GET cdkd/Pr-2/us-east-1/state.json".to_owned());
    let ended = night(&fixture, 0, tidy(json!({"names": ["Pr-*"]})), |_| deleting(1)).await;
    assert_eq!((ended.result(), ended.started()), ("Refused", vec![]));
    assert!(
        ended.output["message"].as_str().unwrap().contains("sweep them in parts, with narrower patterns"),
        "{}",
        ended.output
    );
    assert_eq!(night(&fixture, 1, tidy(json!({"names": ["Pr-1*"]})), |_| deleting(1)).await.started(), ["Pr-1"]);
}

#[tokio::test(start_paused = true)]
async fn with_dates_it_chooses_only_lists_with_a_proof_and_passes_no_keep_or_protected_stack() {
    let fixture = Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")]);
    for (name, days) in [("Pr-own", 5), ("Pr-early", 50), ("Pr-late", 1), ("Pr-kept", 5), ("Pr-protected", 5)] {
        let at = T - ebb_model::time::days(days);
        let orphan = json!({
            "kind": "orphan", "cause": "orphan", "id": format!("{name}/Old"), "type": "AWS::DynamoDB::Table", "physicalId": name,
            "why": "", "leftAt": T - Duration::from_millis(1), "runId": "r", "wasCandidate": true, "identifier": {"createdBefore": at},
            "made": {"after": at, "before": at, "isCreateSeen": true, "lastDeployedAt": at},
        });
        put(&fixture, &format!("ebb/leftovers/cdkd/{name}/us-east-1.json"), &json!({"version": 8, "entries": [orphan]}));
    }
    left(&fixture, "Pr-unproven", 5);
    put(&fixture, "ebb/kept/cdkd/Pr-kept/us-east-1.json", &json!(Kept::new(T + days(9), "Ana", "why", T)));
    let mut protected = stack("Pr-protected", 3, &[]);
    protected["terminationProtection"] = true.into();
    put(&fixture, &key("Pr-protected"), &protected);

    let mut input = tidy(json!({"names": ["Pr-*"]}));
    for option in ["deleteData", "deleteRetained", "removeProtection"] {
        input[option] = true.into();
    }
    input["madeWithin"] = json!({"from": T - days(10), "until": T - days(2)});
    let ended = night(&fixture, 0, input.clone(), |_| deleting(1)).await;
    assert_eq!(ended.started(), ["Pr-own"], "{}", ended.output);
    assert_eq!(ended.teardowns[0]["madeWithin"], input["madeWithin"]);
}
