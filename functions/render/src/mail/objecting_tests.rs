//! What a person or a program needs from a notification to object.

use ebb_api::finished::Finished;
use ebb_engine::sweep::{Sweep, SweepRequest};
use ebb_model::Instant;
use serde_json::{Value, json};

use super::{Announced, announce, notification};
use crate::command::Ebb;

const HUB: &str = "123456789012";
const SPOKE: &str = "210987654321";

fn execution(machine: &str) -> String {
    format!("arn:aws:states:us-east-1:{HUB}:execution:ebb-{machine}:x")
}

fn event(machine: &str, input: &Value, output: &Value) -> Value {
    let finished = Finished {
        execution: execution(machine),
        status: "SUCCEEDED".into(),
        input: input.to_string(),
        output: Some(output.to_string()),
        error: None,
        cause: None,
        started_at: Instant::from_millis(1),
    };
    json!(notification(&finished, "ebb").unwrap().detail)
}

#[test]
fn an_event_says_what_its_output_says() {
    let mut output = json!({"result": "NothingToDo", "warnings": ["one"], "more": {"warnings": 2}, "stillInAws": {"table": 1}});
    let sweep_json = event("sweep", &json!({"request": {"name": "tidy", "onlyLeftovers": true}}), &output);
    output["saving"] = json!({"problems": ["the stack has no resource and no leftover with the name Oders"]});
    let teardown_json = event("teardown", &json!({"stack": "Shop", "ifExists": true, "retainResources": ["Oders"]}), &output);
    for field in ["warnings", "stillInAws"] {
        assert_eq!((&sweep_json[field], &teardown_json[field]), (&output[field], &output[field]));
    }
    assert!(sweep_json["moreWarnings"] == 2 && teardown_json["moreWarnings"] == 2);
    assert_eq!(teardown_json["saving"], output["saving"]);
    assert_eq!((&sweep_json["onlyLeftovers"], &teardown_json["onlyLeftovers"]), (&json!(true), &Value::Null));
}

/// Both accounts have so many stacks, with the same names.
fn notice(mut request: Value, stacks: usize) -> Value {
    (request["name"], request["confirm"]) = ("n".into(), "n".into());
    request["select"] = json!({"olderThan": "3d"});
    request["accountIds"] = json!([HUB, SPOKE]);
    let sweep =
        Sweep::begin(SweepRequest::parse(&request.to_string()).unwrap(), &execution("sweep"), Instant::EPOCH, "cdkd").unwrap();
    let mut all = Vec::new();
    for (location, account) in [HUB, SPOKE].into_iter().enumerate() {
        for n in 0..stacks {
            let chosen = json!({"stack": format!("Shop-{n}"), "region": "us-west-2", "group": n, "level": 0, "after": [], "written": {},
                "forecast": {"resources": 1, "waves": 1, "seconds": 1}, "losses": ["table Old Orders"], "toSave": ["Old Orders"]});
            let chosen = serde_json::from_value(chosen).unwrap();
            all.push(Announced { account: account.into(), location: Some(location), earlier: None, chosen });
        }
    }
    announce(usize::MAX, &sweep, &Ebb::from_execution(&sweep.execution, None), Instant::from_millis(1), &all)
}

#[test]
fn each_command_of_a_notice_is_bound_to_its_account() {
    let place = "--stack-region us-west-2 --state-prefix cdkd";
    let in_hub = format!("{place} --account {HUB} --region us-east-1");
    let in_spoke = format!("{place} --role-arn arn:aws:iam::{SPOKE}:role/ebb-target --region us-east-1 --app-account {HUB}");
    for request in [json!({}), json!({"onlyLeftovers": true})] {
        let notice = notice(request.clone(), 1);
        let mail = notice["text"].as_str().unwrap();
        for flags in [&in_hub, &in_spoke] {
            let block = format!("table Old Orders\n  ebb keep Shop-0 --for 8d {flags}\n  ebb save Shop-0 'Old Orders' {flags}\n");
            assert!(mail.contains(&block), "{mail}");
        }
        assert_eq!(notice["detail"]["onlyLeftovers"], request["onlyLeftovers"]);
    }
}

#[test]
fn a_long_notice_gives_up_a_retain_before_a_keep() {
    let notice = notice(json!({}), 175);
    let mail = notice["text"].as_str().unwrap();
    assert_eq!(mail.matches("\n  ebb keep ").count(), 350);
    assert!(mail.matches("\n  ebb save ").count() < 350 && mail.contains("Where `ebb save` is missing"));
}
