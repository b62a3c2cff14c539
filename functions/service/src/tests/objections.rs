//! A keep or a retain by event.

use ebb_model::StackKey;
use ebb_model::time::millis;
use ebb_testing::ACCOUNT;
use serde_json::{Value, json};

use crate::check::{CheckAnswer, CheckNext};
use crate::testing::{Fixture, run};

const THIRD: &str = "333333333333";

fn key(stack: &str) -> StackKey {
    StackKey::new("cdkd", stack, "us-east-1")
}

/// It is paused and denies every stack, because neither may stop an objection.
fn shop() -> Fixture {
    let fixture = Fixture::with(&[
        ("EBB_ALLOWED_TARGET_ROLES", "arn:aws:iam::*:role/ebb-target"),
        ("EBB_TRUSTED_REQUESTERS", THIRD),
        ("EBB_PAUSED", "true"),
        ("EBB_DENY_STACKS", "Shop"),
    ]);
    let table =
        json!({"physicalId": "shop-orders", "resourceType": "AWS::DynamoDB::Table", "properties": {}, "dependencies": []});
    let state = json!({"version": 9, "stackName": "Shop", "region": "us-east-1", "resources": {"Orders": table}, "outputs": {}, "lastModified": 1});
    fixture.put(&key("Shop").state(), &state.to_string());
    fixture
}

async fn send(fixture: &Fixture, sender: &str, role: &str, objection: Value) -> CheckAnswer {
    let target = json!({"roleArn": format!("arn:aws:iam::{role}")});
    fixture.check(json!({"requestedBy": sender, "request": {"objection": objection, "target": target}})).await
}

async fn object(fixture: &Fixture, objection: Value) -> Value {
    let answer = send(fixture, ACCOUNT, &format!("{ACCOUNT}:role/ebb-target"), objection).await;
    assert_eq!(answer.next, CheckNext::Answer, "{answer:?}");
    answer.output.unwrap()["objection"].take()
}

fn keep(stacks: &[&str], days: u64) -> Value {
    json!({"keep": {"stacks": stacks, "ms": millis(ebb_model::time::days(days)), "who": "Ana", "why": "demo"}})
}

fn retain(name: &str) -> Value {
    json!({"retain": {"stack": "Shop", "resources": [name]}})
}

#[tokio::test(start_paused = true)]
async fn a_sender_can_make_a_keep_longer_but_not_shorter() {
    let fixture = shop();
    for (days, result) in [(2, "Kept"), (1, "KeptLonger"), (3, "Kept")] {
        let before = fixture.object(&key("Shop").kept());
        assert_eq!(object(&fixture, keep(&["Shop"], days)).await["keeps"][0]["answer"]["result"], result);
        assert_eq!(fixture.object(&key("Shop").kept()) == before, result == "KeptLonger");
    }
}

#[tokio::test(start_paused = true)]
async fn a_sender_does_not_give_an_end_to_a_keep_that_cannot_be_read() {
    let fixture = shop();
    fixture.put(&key("Shop").kept(), "for good");
    let answer = object(&fixture, keep(&["Shop"], 1)).await;
    assert!(answer["keeps"][0]["error"]["message"].as_str().unwrap().contains("kept without an end"), "{answer}");
    assert_eq!(fixture.object(&key("Shop").kept()).unwrap(), "for good");
}

#[tokio::test(start_paused = true)]
async fn a_wrong_name_changes_nothing_and_fails_no_execution() {
    let fixture = shop();
    let before = fixture.everything();
    let answer = object(&fixture, keep(&["Shop", "Shopp"], 1)).await;
    assert_eq!((&answer["wrongNames"][0]["result"], &answer["keeps"]), (&json!("StackNotFound"), &Value::Null));
    let answer = object(&fixture, retain("Order")).await;
    assert!(answer["retain"]["saving"]["problems"][0].as_str().unwrap().ends_with("Did you mean Orders?"), "{answer}");
    assert_eq!(fixture.everything(), before);
    assert_eq!(object(&fixture, retain("Orders")).await["retain"]["saving"]["chosen"][0]["physicalId"], "shop-orders");
}

#[tokio::test(start_paused = true)]
async fn a_late_keep_names_the_teardown_also_after_a_longer_one() {
    let fixture = shop();
    let teardown = run("Shop", "us-east-1", json!({}));
    fixture.put_lock(&key("Shop"), &teardown, None);
    for days in [7, 1] {
        let answer = object(&fixture, keep(&["Shop"], days)).await["keeps"][0]["answer"].take();
        assert_eq!((&answer["result"], &answer["lockOwner"]), (&json!("TooLate"), &json!(teardown.owner)));
    }
}

#[tokio::test(start_paused = true)]
async fn not_even_a_trusted_sender_reaches_another_account() {
    let fixture = shop();
    let before = fixture.everything();
    // In the second case, only STS shows whose role it is.
    for (sender, role, refusal) in [
        (THIRD, format!("{ACCOUNT}:role/ebb-target"), "WrongAccount"),
        (THIRD, format!("{THIRD}:role/ebb-target"), "WrongAccount"),
        (ACCOUNT, format!("{ACCOUNT}:role/admin"), "AllowedTargetRoles"),
    ] {
        for objection in [keep(&["Shop"], 1), retain("Orders")] {
            let answer = send(&fixture, sender, &role, objection).await;
            assert!(answer.next == CheckNext::Refuse && answer.fail.cause.unwrap().contains(refusal), "{role}");
        }
    }
    let without_target = fixture.check(json!({"requestedBy": THIRD, "request": {"objection": retain("Orders")}})).await;
    assert!(without_target.fail.cause.unwrap().contains("`target` is missing"));
    assert_eq!(fixture.everything(), before);
}

#[tokio::test(start_paused = true)]
async fn an_ambiguous_name_offers_the_deployed_data_beside_the_leftovers() {
    let fixture = shop();
    let state = fixture.object(&key("Shop").state()).unwrap();
    fixture.put(&key("Shop").state(), &state.replace("\"Orders\"", "\"JobsDF1CC2D4\""));
    let left = ["Jobs79114B6B", "JobsA9B65338"].map(|id| {
        json!({"kind": "retained", "id": format!("Shop/{id}"), "type": "AWS::DynamoDB::Table", "physicalId": id.to_lowercase(),
            "why": "", "leftAt": 1, "runId": "1"})
    });
    fixture.put(&key("Shop").leftovers(), &json!({"version": 3, "entries": left}).to_string());
    let problems = object(&fixture, retain("Jobs")).await["retain"]["saving"]["problems"].to_string();
    assert!(problems.contains("JobsDF1CC2D4") && problems.contains("Jobs79114B6B"), "{problems}");
}

#[tokio::test(start_paused = true)]
async fn a_sender_learns_that_only_the_leftovers_of_a_deleted_stack_are_kept() {
    let fixture = shop();
    let table = json!({"kind": "retained", "id": "Gone/Orders", "type": "AWS::DynamoDB::Table", "physicalId": "gone-orders",
        "why": "", "leftAt": 1, "runId": "1"});
    for stack in ["Shop", "Gone"] {
        fixture.put(&key(stack).leftovers(), &json!({"version": 3, "entries": [table]}).to_string());
    }
    let answer = object(&fixture, keep(&["Shop", "Gone"], 1)).await;
    assert_eq!(answer["keeps"][1]["answer"]["result"], "Kept");
    assert_eq!([&answer["keeps"][0]["isDeleted"], &answer["keeps"][1]["isDeleted"]], [&Value::Null, &json!(true)]);
    let warning = "to get the deleted stack Gone in us-east-1 back, ask an operator of Ebb, who can run `ebb restore` for it";
    assert_eq!(answer["warnings"], json!([warning]));
}
