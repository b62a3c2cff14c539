//! The old names and values in outputs, Causes, events and reports. `tests/e2e/test_released.py` compares whole executions.

use serde_json::{Value, json};

use super::{at, leaves, parsed, released};
use crate::base::compatibility::Compatibility;
use crate::base::compatibility::Compatibility::{Cfb42a1, Current};
use crate::compat::output;
use crate::sweep::summary::{NoResult, StackEnd, SweepOutput};
use crate::tell::notification::{Finished, Subject, notification};
use crate::tell::payload::{CheckAnswer, FinishAnswer};
use crate::{RunOutput, RunRecord, RunResult, Status};

const SWEEP: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-sweep:night";

fn execution(file: &str) -> Value {
    parsed(&released("executions")[file])
}

fn finished(execution: &Value) -> Finished {
    let text = |name: &str| execution[name].as_str().map(str::to_owned);
    Finished {
        execution: text("executionArn").unwrap(),
        status: text("status").unwrap(),
        input: execution["input"].to_string(),
        output: execution.get("output").map(Value::to_string),
        error: text("error"),
        cause: execution.get("cause").map(Value::to_string),
        started_at: 1,
    }
}

fn cause(answer: &Value) -> Value {
    serde_json::from_str(answer["cause"].as_str().unwrap()).unwrap()
}

#[test]
fn only_the_name_of_a_release_chooses_old_values() {
    let named =
        |value: Option<&str>| Compatibility::from_vars(|name| value.filter(|_| name == "EBB_COMPATIBLE_WITH").map(Into::into));
    assert_eq!([None, Some(""), Some("cfb42a1")].map(named), [Current, Current, Cfb42a1]);
}

#[test]
fn a_refused_dry_run_fails_only_for_cfb42a1() {
    let refused = RunResult::ActiveImports.because("Web imports from it");
    let checked = json!(CheckAnswer::refuse(&refused, None, true));
    let finished = json!(FinishAnswer::new(RunResult::Refused, true, json!(RunOutput::new(RunResult::Refused, "no"))));
    for (answer, today, then, error) in [(checked, "answer", "refuse", "ActiveImports"), (finished, "succeed", "fail", "Refused")]
    {
        assert_eq!(Current.answer(answer.clone())["next"], today);
        let old = Cfb42a1.answer(answer);
        assert_eq!((&old["next"], &old["error"], &cause(&old)["result"]), (&json!(then), &json!(error), &json!(error)));
        assert_eq!(cause(&old)["exitClass"], cause(&old)["exitCode"]);
    }
    let planned = Cfb42a1.answer(json!(FinishAnswer::new(RunResult::DryRun, true, json!(RunOutput::new(RunResult::DryRun, "")))));
    assert_eq!((&planned["next"], planned.get("error")), (&json!("succeed"), None));
}

#[test]
fn a_run_without_a_record_has_counts_and_an_empty_report() {
    let output = RunOutput { run_id: Some("r".into()), ..RunOutput::new(RunResult::RunRecordLost, "") };
    let cause = cause(&Current.answer(json!(FinishAnswer::new(output.result, false, json!(output)))));
    assert_eq!((&cause["counts"]["deleted"], &cause["report"]), (&json!(0), &json!({"json": null, "html": null})));
}

#[test]
fn other_answers_stay_as_they_are() {
    for answer in
        [json!(null), json!("<p>"), json!({"next": "wave", "step": 1}), json!({"cause": "not JSON"}), json!({"output": 7})]
    {
        assert_eq!(Cfb42a1.answer(answer.clone()), answer);
    }
    assert_eq!(Current.answer(json!({"removed": [], "exitCode": 1}))["exitClass"], 1);
}

#[test]
fn the_results_of_a_sweeps_stacks_have_the_chosen_values_and_are_read_back() {
    let mut sweep = execution("d5b45fc/executions/sweep.json")["output"].take();
    let stack = |result| json!({"stack": "S", "region": "r", "result": result});
    sweep["stacks"] = json!(["Blocked", "NotStarted", "ResultUnknown", "Deleted"].map(stack));
    sweep["more"] = json!({"locations": 2, "excluded": 3});
    let today: SweepOutput = serde_json::from_value(sweep.clone()).unwrap();
    assert_eq!(today.stacks[0].result, StackEnd::NoResult(NoResult::Blocked));
    for (compatibility, results) in
        [(Current, ["Blocked", "NotStarted", "ResultUnknown", "Deleted"]), (Cfb42a1, ["Held", "NotBegun", "NotHeard", "Deleted"])]
    {
        let written = compatibility.answer(json!({"output": sweep}))["output"].take();
        assert_eq!(written["stacks"], json!(results.map(stack)));
        assert_eq!(written["more"], json!({"locations": 2, "excluded": 3, "places": 2, "left": 3}));
        assert_eq!(output(&written.to_string(), SWEEP), Some(today.clone()));
        assert_eq!(compatibility.sweep_report(sweep.clone())["stacks"], written["stacks"]);
    }
}

/// The output of a sweep has at most 16 KiB, and a Cause at most 32 KiB.
#[test]
fn the_old_names_never_double_the_size_of_a_sweeps_output() {
    let mut sweep = execution("d5b45fc/executions/sweep.json")["output"].take();
    for list in ["locations", "excluded"] {
        sweep[list] = json!(vec![sweep[list][0].clone(); 20]);
    }
    sweep["stacks"] = json!([]);
    let written = Cfb42a1.answer(json!({"output": sweep}))["output"].to_string();
    assert!(written.len() < 2 * sweep.to_string().len());
}

#[test]
fn the_codes_and_outcomes_of_resources_have_the_chosen_values() {
    let files = released("bucket/ebb/runs/cdkd/Partial");
    let (_, body) = files.iter().find(|(file, _)| file.starts_with("d5b45fc/") && !file.ends_with("report.json")).unwrap();
    let record = RunRecord::parse(body).unwrap();
    let resources = json!([{"id": "Partial/Jobs", "outcome": Status::InProgress, "code": "FenceClosed"}]);
    for (compatibility, outcome, code) in [(Current, "inProgress", "FenceClosed"), (Cfb42a1, "pending", "FenceShut")] {
        let report = compatibility.report(json!({"resources": resources}), &record);
        let row = json!({"id": "Partial/Jobs", "outcome": outcome, "code": code, "wave": 3, "attempts": 1, "workedMs": 162});
        assert_eq!(report["resources"], json!([row]));
        let answer = compatibility.answer(json!({"output": {"left": resources, "plan": {"left": resources}}}));
        assert_eq!([&answer["output"]["left"][0]["code"], &answer["output"]["plan"]["left"][0]["code"]], [code; 2]);
    }
}

#[test]
fn an_execution_of_any_release_gives_the_event_that_the_release_sent() {
    let notifications = released("notifications");
    // Since 0.2.0, the function adds what it finds in the bucket. So end-to-end tests compare the events of later releases.
    let is_older = |file: &str| ["cfb42a1/", "d5b45fc/", "1f67e34/"].iter().any(|release| file.starts_with(release));
    for (file, body) in released("executions").into_iter().filter(|(file, _)| is_older(file)) {
        let compatibility = if file.starts_with("cfb42a1/") { Cfb42a1 } else { Current };
        let sent = parsed(&notifications[&file.replace("/executions/", "/notifications/")]);
        let today = compatibility.answer(json!(notification(&finished(&parsed(&body)), "ebb").unwrap()));
        for (path, value) in leaves(&sent).into_iter().filter(|(path, _)| path != &["text"] && path != &["detail", "startedAt"]) {
            assert_eq!(at(&today, &path), Some(value), "{file}: {path:?}");
        }
    }
}

#[test]
fn a_partial_sweep_of_cfb42a1_is_read_with_its_result_and_a_link_to_its_report() {
    let mut old = execution("cfb42a1/executions/sweep.json");
    (old["output"]["result"], old["output"]["stacks"][1]["result"]) = (json!("Partial"), json!("Held"));
    (old["status"], old["cause"]) = (json!("FAILED"), old["output"].take());
    let detail = notification(&finished(&old), "ebb").unwrap().detail;
    assert_eq!(detail.result, RunResult::Partial);
    assert!(detail.links.report.unwrap().ends_with("-6e2945fa.0/report.json"));
    assert!(matches!(detail.subject, Subject::Sweep(sweep) if sweep.counts.excluded == 2));
}
