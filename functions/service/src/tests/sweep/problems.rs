//! What a sweep says about the stacks that it leaves: in its result, its mail, its event and its report.

use std::collections::BTreeMap;

use ebb_api::finished::Finished;
use ebb_engine::keeps::Kept;
use ebb_engine::sweep::payload::{StackResult, SweepNext};
use ebb_model::time::days;
use ebb_model::{Bucket, Put, RunResult, When};
use ebb_render::mail::notification;
use serde_json::{Value, json};

use super::{ARN, authorize, check, key, read, request, select};
use crate::testing::{Fixture, T};

const TAG: &str = "teardown-after";

struct Night {
    output: Value,
    event: Value,
    subject: String,
    mail: String,
    page: String,
}

/// Runs a whole sweep, in which every teardown succeeds.
async fn night(fixture: &Fixture, input: Value) -> Night {
    let sweep = read(fixture, input.clone()).await.sweep.unwrap();
    let selected = [select(fixture, &sweep, 0).await];
    let authorized = authorize(fixture, &sweep, &selected).await;
    assert_eq!(authorized.next, SweepNext::Sweep);
    let sweep = authorized.sweep;
    let result = if sweep.dry_run { RunResult::DryRun } else { RunResult::Deleted };
    for group in authorized.groups {
        for (step, results) in [(0, vec![]), (1, vec![StackResult::new(group.group, 1, result, "")])] {
            let wave =
                json!({"action": "wave", "sweep": sweep, "location": 0, "group": group.group, "step": step, "results": results});
            check(fixture, wave).await;
        }
    }
    let end = check(fixture, json!({"action": "summarize", "sweep": sweep, "selected": selected})).await;
    let (output, succeeded) = (end["output"].clone(), end["next"] == "succeed");
    let finished = Finished {
        execution: ARN.into(),
        status: if succeeded { "SUCCEEDED" } else { "FAILED" }.into(),
        input: input.to_string(),
        output: succeeded.then(|| output.to_string()),
        error: end["error"].as_str().map(str::to_owned),
        cause: end["cause"].as_str().map(str::to_owned),
        started_at: T,
    };
    let sent = notification(&finished, "ebb").unwrap();
    let page = fixture.object(&sweep.report_page_key(0)).unwrap();
    Night { output, event: json!(sent.detail), subject: sent.subject, mail: sent.text, page }
}

fn by_date() -> Value {
    request(json!({"dueTag": TAG}))
}

/// A state with a queue that has these tags.
fn state(name: &str, tags: Value) -> Value {
    let queue = json!({"physicalId": name, "resourceType": "AWS::SQS::Queue", "properties": {"Tags": tags}});
    json!({"version": 16, "stackName": name, "region": "us-east-1", "lastModified": T - days(9), "resources": {"Queue": queue}})
}

fn due(name: &str) -> Value {
    state(name, json!({TAG: "2020-01-01"}))
}

fn put(fixture: &Fixture, state: &Value) {
    fixture.put(&key(state["stackName"].as_str().unwrap()), &state.to_string());
}

struct Case {
    problem: &'static str,
    code: &'static str,
    says: &'static str,
    /// Gives a due stack the problem.
    spoil: fn(&mut Value),
}

const CASES: [Case; 4] = [
    Case { problem: "UnreadableState", code: "UnsupportedVersion", says: "99", spoil: |state| state["version"] = 99.into() },
    Case {
        problem: "UnreadableDate",
        code: "UnreadableDate",
        says: "day and month could be swapped",
        spoil: |state| state["resources"]["Queue"]["properties"]["Tags"][TAG] = "01.02.2020".into(),
    },
    Case {
        problem: "PartlyTagged",
        code: "PartlyTagged",
        says: "does not have the tag teardown-after: Carts",
        spoil: |state| {
            state["resources"]["Carts"] = json!({"physicalId": "c", "resourceType": "AWS::DynamoDB::Table", "properties": {}});
        },
    },
    Case {
        problem: "NeedsCdkd",
        code: "NeedsCdkd",
        says: "`cdkd refactor` has not finished",
        spoil: |state| state["pendingMovesOut"] = json!([{"logicalId": "Old"}]),
    },
];

impl Case {
    fn state(&self, name: &str) -> Value {
        let mut state = due(name);
        (self.spoil)(&mut state);
        state
    }
}

fn assert_green(night: &Night, result: &str) {
    assert_eq!((&night.event["status"], &night.event["result"]), (&json!("SUCCEEDED"), &json!(result)), "{}", night.output);
    assert_eq!(night.event["counts"]["problems"], 0);
    let has_warnings = night.mail.contains("\nWarnings:");
    let step = if has_warnings { "Nothing has failed, but read the warnings below." } else { "You have nothing to do." };
    assert!(night.mail.lines().next().unwrap().ends_with(step) && !night.mail.contains("attention"), "{}", night.mail);
}

#[tokio::test(start_paused = true)]
async fn a_problem_makes_the_sweep_partial_comes_first_in_the_mail_and_counts_in_the_event() {
    for case in CASES {
        let fixture = Fixture::new();
        put(&fixture, &due("Fine"));
        put(&fixture, &state("Another", json!({})));
        put(&fixture, &case.state("Stuck"));
        let Night { output, event, subject, mail, page } = night(&fixture, by_date()).await;

        assert_eq!((&output["result"], &output["exitCode"]), (&json!("Partial"), &json!(2)), "{output}");
        assert_eq!(output["message"], "1 stack needs attention; 1 stack deleted, 2 not chosen");
        let first = &output["excluded"][0];
        assert_eq!(
            [&first["stack"], &first["code"], &first["problem"]],
            [&json!("Stuck"), &json!(case.code), &json!(case.problem)]
        );
        assert_eq!((&event["status"], &event["outcome"]), (&json!("FAILED"), &json!("partial")));
        assert_eq!((&event["counts"]["problems"], &event["counts"]["deleted"]), (&json!(1), &json!(1)));

        assert_eq!(subject, "ebb: sweep old: 1 stack needs attention");
        let paragraphs: Vec<&str> = mail.split("\n\n").collect();
        assert!(paragraphs[1].starts_with(&format!("What to do: For {}, ", case.problem)), "{mail}");
        let said = paragraphs[2].to_lowercase();
        assert!(paragraphs[2].starts_with("Needs attention\n  Stuck\n") && said.contains(&case.says.to_lowercase()), "{mail}");
        assert!(paragraphs[2].contains(&format!("({}).", case.problem)), "{mail}");
        assert!(mail.contains("\nStacks:\n  Fine in us-east-1 of account 123456789012: deleted\n"), "{mail}");
        assert!(page.find("Stuck").unwrap() < page.find("Fine").unwrap() && page.contains(">1 stack needs attention<"), "{page}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_problem_is_told_when_no_stack_is_chosen_and_in_a_dry_run() {
    for case in CASES {
        for (input, result) in
            [(by_date(), "Partial"), (json!({"name": "old", "dryRun": true, "select": {"dueTag": TAG}}), "DryRun")]
        {
            let fixture = Fixture::new();
            put(&fixture, &case.state("Stuck"));
            let night = night(&fixture, input).await;
            assert_eq!((&night.output["result"], &night.event["counts"]["problems"]), (&json!(result), &json!(1)));
            assert!(night.mail.contains("Needs attention\n  Stuck"), "{}", night.mail);
        }
    }
}

/// The advice names these ways out.
#[tokio::test(start_paused = true)]
async fn a_stack_that_is_meant_to_stay_is_no_problem() {
    for case in CASES {
        let fixture = Fixture::with(&[("EBB_DENY_STACKS", "Prod*")]);
        for name in ["Prod", "Kept", "Out"] {
            put(&fixture, &case.state(name));
        }
        fixture.put("ebb/kept/cdkd/Kept/us-east-1.json", &json!(Kept::new(T + days(1), "Ana", "load test", T)).to_string());
        // Of a state that cannot be read, Ebb knows neither of these.
        if case.problem != "UnreadableState" {
            let (mut tagged, mut protected) = (case.state("Tagged"), case.state("Protected"));
            tagged["resources"]["Queue"]["properties"]["Tags"]["ebb:protect"] = "true".into();
            protected["terminationProtection"] = true.into();
            put(&fixture, &tagged);
            put(&fixture, &protected);
        }
        assert_green(&night(&fixture, request(json!({"dueTag": TAG, "exclude": ["Out"]}))).await, "NothingToDo");
    }
}

#[tokio::test(start_paused = true)]
async fn a_healthy_night_ends_green() {
    let fixture = Fixture::new();
    let (mut consumer, mut later) = (state("Consumer", json!({})), state("Later", json!({TAG: "2999-01-01"})));
    consumer["imports"] = json!([{"sourceStack": "Producer", "sourceRegion": "us-east-1", "exportName": "Url"}]);
    later["pendingMovesOut"] = json!([{"logicalId": "Old"}]);
    let producer = state("Producer", json!({TAG: (T - days(1)).timestamp().to_string()}));
    for state in [due("First"), due("Second"), producer, consumer, later] {
        put(&fixture, &state);
    }
    let night = night(&fixture, request(json!({"dueTag": TAG, "limit": 1}))).await;
    assert_green(&night, "Deleted");
    let codes: Vec<&str> = night.output["excluded"].as_array().unwrap().iter().map(|one| one["code"].as_str().unwrap()).collect();
    assert_eq!(codes, ["ActiveImports", "NotDue", "NotDue", "OverLimit"]);
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_of_too_many_stacks_gives_its_report_and_says_that_the_sweep_would_be_refused() {
    for (stacks, checked) in [(2, 2), (501, 0)] {
        let fixture = Fixture::with(&[("EBB_MAX_STACKS", "1")]);
        (0..stacks).for_each(|n| put(&fixture, &due(&format!("S{n:03}"))));
        let Night { output, page, .. } = night(&fixture, json!({"name": "old", "dryRun": true, "select": {"dueTag": TAG}})).await;
        assert_eq!([&output["result"], &output["overMaxStacks"]], [&json!("DryRun"), &json!(1)]);
        assert_eq!([&output["counts"]["chosen"], &output["counts"]["planned"]], [&json!(stacks), &json!(checked)]);
        assert!(output["message"].as_str().unwrap().starts_with("the sweep would be refused, because MaxStacks allows 1 stack;"));
        assert!(output["nextStep"].as_str().unwrap().starts_with("set `totalLimit`"), "{output}");
        assert!(page.contains(&format!("S{:03}", stacks - 1)) && page.contains("MaxStacks"));
    }
}

/// Such a state has only the time of its deployment in its metadata.
#[tokio::test(start_paused = true)]
async fn a_state_that_an_earlier_release_trimmed_keeps_its_age() {
    let fixture = Fixture::new();
    for (name, days) in [("Old", 9), ("Young", 1)] {
        let mut trimmed = state(name, json!({}));
        trimmed["lastModified"] = T.as_millis().into();
        let metadata =
            BTreeMap::from([("ebb-deployed-at".to_owned(), (T - ebb_model::time::days(days)).as_millis().to_string())]);
        fixture.bucket.memory.put(&key(name), Put { metadata, ..Put::json(trimmed.to_string()) }, When::Always).await.unwrap();
    }
    let output = night(&fixture, request(json!({"olderThan": "72h"}))).await.output;
    assert_eq!([&output["stacks"][0]["stack"], &output["excluded"][0]["stack"]], [&json!("Old"), &json!("Young")]);
    assert_eq!(output["excluded"][0]["code"], "TooYoung");
}
