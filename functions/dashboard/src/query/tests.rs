use std::time::Duration;

use ebb_api::query::Installation;
use serde_json::{Value, json};

use super::{handle, installation};
use crate::testing::{Fixture, SECRET, T};

pub(super) async fn ask(fixture: &Fixture, question: Value) -> Value {
    let reply = handle(ebb_api::protocol::signed(question), &Installation::default(), &fixture.deps).await;
    assert!(!reply.to_string().contains(SECRET), "{reply}");
    reply
}

#[test]
fn only_the_query_function_answers_questions() {
    let answer_for = |part: &str| {
        let endpoint = format!("arn:aws:lambda:us-east-1:123456789012:function:my-query-{part}");
        installation(|name| (name == "EBB_ENDPOINT").then(|| endpoint.clone())).map(|found| found.account)
    };
    assert_eq!(
        [answer_for("console"), answer_for("operator"), answer_for("query")],
        [None, None, Some("123456789012".to_owned())]
    );
}

#[tokio::test(start_paused = true)]
async fn the_list_says_what_a_teardown_would_meet() {
    let fixture = Fixture::new();
    for name in ["Expired", "Held", "Plain"] {
        fixture.stack(name, &json!([]));
    }
    fixture.stack("Tagged", &json!([{"Key": "ebb:protect", "Value": "true"}]));
    fixture.put("cdkd/Newer/us-east-1/state.json", &json!({"version": 999, "stackName": "Newer", "resources": {}}));
    let keep = |until| json!({"version": 1, "until": until, "who": "Ana", "why": "test", "at": T - Duration::from_hours(2)});
    for (name, until) in [("Expired", T - Duration::from_hours(1)), ("Held", T + Duration::from_hours(1))] {
        let lock = json!({"owner": "jo@host:1", "timestamp": 1, "expiresAt": until, "operation": "deploy"});
        fixture.put(&format!("cdkd/{name}/us-east-1/lock.json"), &lock);
        fixture.put(&format!("ebb/kept/cdkd/{name}/us-east-1.json"), &keep(until));
    }
    let reply = ask(&fixture, json!({"question": "stacks", "place": {}})).await;
    let row = |row: &Value| {
        let status: Value = row["status"].as_array().unwrap().iter().map(|standing| standing["is"].clone()).collect();
        json!([row["stack"], row["resources"], status])
    };
    let expected = json!([
        ["Expired", 1, []],
        ["Held", 1, ["locked", "kept"]],
        ["Newer", null, ["unreadable"]],
        ["Plain", 1, []],
        ["Tagged", 1, ["protected"]],
    ]);
    assert_eq!(reply["answer"]["stacks"].as_array().unwrap().iter().map(row).collect::<Value>(), expected);
}

#[tokio::test(start_paused = true)]
async fn a_role_that_the_guardrails_do_not_allow_is_not_used() {
    let fixture = Fixture::new();
    let place = json!({"target": {"roleArn": "arn:aws:iam::210987654321:role/ebb-target"}});
    let stack = json!({"stack": "S", "region": "us-east-1"});
    for mut question in [
        json!({"question": "stacks"}),
        json!({"question": "stack", "stack": "S"}),
        json!({"question": "plan", "stack": stack, "runId": "r"}),
        json!({"question": "leftovers"}),
        json!({"question": "report", "of": {"stack": stack}}),
        json!({"question": "bucket"}),
    ] {
        question["place"] = place.clone();
        let reply = ask(&fixture, question).await;
        assert!(reply["error"]["message"].as_str().unwrap().starts_with("AllowedTargetRoles: "), "{reply}");
    }
    assert_eq!(fixture.requests(), [""; 0]);
}

#[tokio::test(start_paused = true)]
async fn the_report_is_the_latest_page_of_that_stack() {
    let fixture = Fixture::new();
    for key in
        ["S/us-west-2/1-a.report.html", "S/eu-west-1/2-b.report.html", "S/eu-west-1/3-c.json", "S2/eu-west-1/4-d.report.html"]
    {
        fixture.put(&format!("ebb/runs/cdkd/{key}"), &json!("page"));
    }
    let object = async |of: Value| {
        ask(&fixture, json!({"question": "report", "place": {}, "of": {"stack": of}})).await["answer"]["object"].take()
    };
    assert_eq!(object(json!({"stack": "S"})).await, "s3://state/ebb/runs/cdkd/S/eu-west-1/2-b.report.html");
    assert_eq!(object(json!({"stack": "S", "runId": "1-a"})).await, "s3://state/ebb/runs/cdkd/S/us-west-2/1-a.report.html");
    assert_eq!(object(json!({"stack": "S", "runId": "3-c"})).await, Value::Null);
}

#[tokio::test(start_paused = true)]
async fn only_an_operator_passes_a_change_on_and_only_these_three() {
    for (operates, action, is_passed_on) in [(true, "release", true), (false, "release", false), (true, "acquire", false)] {
        let fixture = Fixture::with(operates);
        let reply = crate::handle(ebb_api::protocol::signed(json!({"request": {"action": action}})), &fixture.deps).await;
        assert_eq!(
            (reply.get("answer").is_some(), fixture.machines.calls.lock().unwrap().len()),
            (is_passed_on, is_passed_on.into())
        );
    }
}

/// The payloads are those of the command of 0.9.0.
#[tokio::test(start_paused = true)]
async fn a_command_without_a_number_gets_only_a_refusal_that_it_can_read() {
    let fixture = Fixture::with(true);
    let asked = handle(json!({"question": "installation"}), &Installation::default(), &fixture.deps).await;
    let changed = crate::handle(json!({"change": {"action": "release"}}), &fixture.deps).await;
    assert_eq!(asked, changed);
    let ebb_api::query::Reply::<Value>::Error(refusal) = serde_json::from_value(asked).unwrap() else { panic!("{changed}") };
    assert_eq!(refusal.run_result, ebb_model::RunResult::Refused);
    assert!(refusal.message.starts_with("this command is Ebb 0.9.0 or older"), "{refusal}");
    assert!(fixture.machines.calls.lock().unwrap().is_empty());
}

#[tokio::test(start_paused = true)]
async fn no_number_of_plans_hides_the_report_of_a_teardown_of_this_deployment() {
    let fixture = Fixture::new();
    let put = |stack: &str, id: &str, dry_run: bool| {
        fixture.put(&format!("ebb/runs/cdkd/{stack}/us-east-1/{id}.report.html"), &json!("page"));
        fixture.put(&format!("ebb/runs/cdkd/{stack}/us-east-1/{id}.json"), &json!({"run": {"dryRun": dry_run}}));
    };
    // Both states were deployed on 14 December.
    ["Left", "Again"].iter().for_each(|stack| fixture.stack(stack, &json!([])));
    for (stack, teardown, expected) in
        [("Left", "20261215", "20261215"), ("Again", "20261213", "2026121659"), ("Gone", "20261213", "20261213")]
    {
        put(stack, "20261212", false);
        put(stack, teardown, false);
        (0..60).for_each(|n| put(stack, &format!("20261216{n:02}"), true));
        let reply = ask(&fixture, json!({"question": "report", "place": {}, "of": {"stack": {"stack": stack}}})).await;
        assert_eq!(reply["answer"]["object"], format!("s3://state/ebb/runs/cdkd/{stack}/us-east-1/{expected}.report.html"));
    }
}
