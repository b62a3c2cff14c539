//! Which kind each mail has.

use ebb_api::finished::Finished;
use ebb_engine::outcome::Plan;
use ebb_engine::sweep::{Sweep, SweepRequest};
use ebb_model::Instant;
use ebb_model::request::context::RequestContext;
use ebb_model::request::name_of_command;
use serde_json::{Value, json};

use super::tests::announcement;
use super::*;

/// Step Functions names an execution with a UUID if its starter gives no name.
const UNNAMED: &str = "5f3c1c0e-7d1b-4a55-9c1e-0b6a1f2d3c4e";
const IN_SWEEP: &str = "20260815T093012123Z-1a2b3c4d-0.0-Web";

fn arn(machine: &str, name: &str) -> String {
    format!("arn:aws:states:us-east-1:123456789012:execution:ebb-{machine}:{name}")
}

fn ended(machine: &str, name: &str, input: &Value, output: &Value) -> Finished {
    let succeeds = RunResult::from_name(output["result"].as_str().unwrap()).unwrap().succeeds();
    Finished {
        execution: arn(machine, name),
        status: if succeeds { "SUCCEEDED" } else { "FAILED" }.into(),
        input: input.to_string(),
        output: succeeds.then(|| output.to_string()),
        error: None,
        cause: (!succeeds).then(|| output.to_string()),
        started_at: Instant::from_millis(1_786_786_212_123),
    }
}

fn teardown_request() -> Value {
    json!({"stack": "Web", "region": "us-east-1", "confirm": "Web"})
}

fn sweep_request() -> Value {
    json!({"name": "old", "confirm": "old", "select": {"names": ["Pr-*"]}})
}

fn teardown(output: &Value) -> Finished {
    ended("teardown", UNNAMED, &teardown_request(), output)
}

fn sweep(output: &Value) -> Finished {
    ended("sweep", UNNAMED, &sweep_request(), output)
}

fn sweep_by_command(output: &Value) -> Finished {
    ended("sweep", &name_of_command("old", 7), &sweep_request(), output)
}

fn row(stack: &str, result: &str) -> Value {
    json!({"stack": stack, "region": "us-east-1", "account": "123456789012", "result": result})
}

fn one_deleted() -> Value {
    json!({"result": "Deleted", "counts": {"chosen": 1, "deleted": 1}, "stacks": [row("Pr-1", "Deleted")]})
}

/// Also checks that the first line agrees with the kind.
fn kind_with(finished: &Finished, known: &Known) -> String {
    let sent = notification_with(finished, "ebb", known).unwrap();
    let kind = sent.attributes.unwrap()["kind"]["StringValue"].as_str().unwrap().to_owned();
    let first_line = sent.text.lines().next().unwrap();
    assert!(kind == "attention" || !first_line.contains("attention"), "{kind}: {first_line}");
    assert!(kind != "attention" || !first_line.contains("nothing to do"), "{kind}: {first_line}");
    assert!(kind != "swept" || !first_line.contains("deleted nothing"), "{kind}: {first_line}");
    kind
}

fn kind(finished: &Finished) -> String {
    kind_with(finished, &Known::default())
}

#[test]
fn a_teardown_is_routine_if_it_succeeds_and_needs_attention_otherwise() {
    for result in RunResult::ALL {
        let expected = if result.succeeds() { "routine" } else { "attention" };
        assert_eq!(kind(&teardown(&json!({"result": result}))), expected, "{result}");
    }
    let retained = json!({"result": "Deleted", "counts": {"deleted": 2, "retained": 1}, "stillInAws": {"table": 1}});
    assert_eq!(kind(&teardown(&retained)), "routine");
}

#[test]
fn a_stack_that_stays_on_purpose_is_routine() {
    for refusal in ["Kept", "DeployedAgain"] {
        let output = json!({"result": "Refused", "refusal": refusal});
        assert_eq!(kind(&teardown(&output)), "routine", "{refusal}");
        assert_eq!(kind(&ended("teardown", IN_SWEEP, &teardown_request(), &output)), "routine", "{refusal}");

        let mut spared = row("Pr-2", "Refused");
        spared["refusal"] = refusal.into();
        let only_spared = json!({"result": "NothingToDo", "counts": {"chosen": 1, "spared": 1}, "stacks": [spared]});
        assert_eq!([kind(&sweep(&only_spared)), kind(&sweep_by_command(&only_spared))], ["routine", "routine"]);
        let stacks = [spared, row("Pr-1", "Deleted")];
        let both = json!({"result": "Deleted", "counts": {"chosen": 2, "spared": 1, "deleted": 1}, "stacks": stacks});
        assert_eq!([kind(&sweep(&both)), kind(&sweep_by_command(&both))], ["swept", "routine"]);
    }
}

#[test]
fn an_execution_that_was_stopped_or_has_crashed_needs_attention() {
    for finished in [teardown(&one_deleted()), sweep(&one_deleted()), sweep_by_command(&one_deleted())] {
        for status in ["ABORTED", "TIMED_OUT", "FAILED", "SUCCEEDED"] {
            let without_output = Finished { status: status.into(), output: None, ..finished.clone() };
            assert_eq!(kind(&without_output), "attention", "{status} {}", finished.execution);
        }
    }
}

#[test]
fn only_a_warning_that_is_a_matter_of_course_leaves_a_mail_routine() {
    for (warning, expected) in [
        ("Unmatched", "routine"),
        ("RetainedNames", "routine"),
        ("StaysForOther", "routine"),
        ("LostData", "attention"),
        ("OtherStack", "attention"),
        ("NotDeleted", "attention"),
        ("General", "attention"),
        ("OfNewerRelease", "attention"),
    ] {
        let teardown_json = json!({"result": "Deleted", "warnings": ["beware"], "kindsOfWarnings": [warning]});
        assert_eq!(kind(&teardown(&teardown_json)), expected, "{warning}");
        let group = json!({"kind": warning, "text": "beware", "stacks": [], "count": 0});
        let sweep_json = json!({"result": "NothingToDo", "warnings": ["beware"], "warningGroups": [group]});
        assert_eq!(kind(&sweep(&sweep_json)), expected, "{warning}");
    }
}

#[test]
fn a_warning_of_an_unknown_kind_or_without_room_needs_attention() {
    let without_kind = json!({"result": "NothingToDo", "warnings": ["beware"]});
    assert_eq!(kind(&teardown(&without_kind)), "attention");
    let cut = json!({"result": "Deleted", "warnings": ["beware"], "kindsOfWarnings": ["Unmatched"], "more": {"warnings": 1}});
    assert_eq!(kind(&teardown(&cut)), "attention");
    let group = json!({"kind": "Unmatched", "text": "beware", "stacks": [], "count": 0});
    let cut = json!({"result": "NothingToDo", "warningGroups": [group], "more": {"otherWarningGroups": 1}});
    assert_eq!(kind(&sweep(&cut)), "attention");
}

#[test]
fn a_dry_run_needs_attention_only_if_it_finds_a_problem() {
    let clean =
        json!({"result": "DryRun", "dryRun": true, "counts": {"chosen": 1, "planned": 1}, "stacks": [row("Pr-1", "DryRun")]});
    assert_eq!(kind(&sweep(&clean)), "routine");
    let mut guarded = clean;
    guarded["guarded"] = 1.into();
    assert_eq!(kind(&sweep(&guarded)), "attention");

    let mut output = RunOutput { plan: Some(Plan::default()), ..RunOutput::new(RunResult::DryRun, "planned") };
    assert_eq!(kind(&ended("teardown", IN_SWEEP, &teardown_request(), &json!(output))), "routine");
    output.plan.as_mut().unwrap().guarded.push(serde_json::from_value(json!({"id": "Web/Orders"})).unwrap());
    assert_eq!(kind(&teardown(&json!(output))), "attention");
}

#[test]
fn a_sweep_that_deletes_is_swept_unless_the_command_has_started_it() {
    assert_eq!(kind(&sweep_by_command(&one_deleted())), "routine");
    let mut stamped = sweep_request();
    stamped["Comment"] = "arn:aws:scheduler:us-east-1:123456789012:schedule/ebb/old 2026-08-15T09:30:00Z".into();
    let mut copied = sweep_request();
    RequestContext::add_caller(&mut copied, "ana");
    let with_notice = json!({"noticeHours": 24, "request": sweep_request()});
    for input in [&sweep_request(), &stamped, &copied, &with_notice] {
        assert_eq!(kind(&ended("sweep", UNNAMED, input, &one_deleted())), "swept", "{input}");
        assert_eq!(kind(&ended("sweep", UNNAMED, input, &json!({"result": "NothingToDo"}))), "routine", "{input}");
    }
    assert_eq!(kind(&ended("sweep", &name_of_command("old", 7), &with_notice, &one_deleted())), "routine");
}

#[test]
fn a_sweep_with_a_problem_needs_attention_whatever_it_has_deleted() {
    let stacks = [row("Pr-2", "LockHeld"), row("Pr-1", "Deleted")];
    let partial = json!({"result": "Partial", "counts": {"chosen": 2, "deleted": 1, "failed": 1}, "stacks": stacks});
    let mut stuck = one_deleted();
    stuck["counts"]["stuck"] = 1.into();
    stuck["stuck"] =
        json!([{"stack": "Pr-3", "region": "us-east-1", "name": "alerts", "id": "Topic@left-1a", "reason": "in use"}]);
    for output in [partial, stuck] {
        assert_eq!([kind(&sweep(&output)), kind(&sweep_by_command(&output))], ["attention", "attention"], "{output}");
    }
}

#[test]
fn a_sweep_that_finds_its_stacks_gone_has_deleted_nothing() {
    let stacks = [row("Pr-1", "StackNotFound"), row("Pr-2", "NothingToDo")];
    let mut output =
        json!({"result": "Deleted", "counts": {"chosen": 2, "deleted": 2}, "finerCounts": {"gone": 2}, "stacks": stacks});
    assert_eq!(kind(&sweep(&output)), "routine");
    let sent = notification(&sweep(&output), "ebb").unwrap();
    assert!(sent.text.starts_with("The sweep old deleted nothing. You have nothing to do."), "{}", sent.text);
    assert_eq!(sent.subject, "ebb: sweep old: nothing to delete");
    assert_eq!(json!(sent.detail)["counts"]["deleted"], 2, "programs get the released count");

    output["counts"] = json!({"chosen": 3, "deleted": 3});
    output["more"] = json!({"stacks": 1});
    assert_eq!(kind(&sweep(&output)), "swept", "the stack that is not listed may have been deleted");
}

#[test]
fn a_sweep_of_leftovers_is_swept_only_if_one_was_deleted() {
    let mut leftovers = row("Pr-1", "LeftoversDeleted");
    let deleted = json!({"result": "LeftoversDeleted", "counts": {"chosen": 1, "deleted": 1}, "stacks": [leftovers]});
    assert_eq!(kind(&sweep(&deleted)), "swept");
    leftovers["isUnchanged"] = true.into();
    for were_gone in [true, false] {
        leftovers["hasOnlyEndedEntries"] = were_gone.into();
        let unchanged = json!({"result": "NothingToDo", "counts": {"chosen": 1, "unchanged": 1}, "stacks": [leftovers]});
        assert_eq!(kind(&sweep(&unchanged)), "routine", "{were_gone}");
    }
}

#[test]
fn a_teardown_of_a_scheduled_sweep_is_swept_only_if_no_summary_has_it() {
    let deleted = json!({"result": "Deleted"});
    let scheduled = ended("teardown", IN_SWEEP, &teardown_request(), &deleted);
    assert_eq!(kind_with(&scheduled, &Known { is_in_mail_of_sweep: true, ..Known::default() }), "routine");
    assert_eq!(kind(&scheduled), "swept");
    assert_eq!(kind(&ended("teardown", IN_SWEEP, &teardown_request(), &json!({"result": "StackNotFound"}))), "routine");
    let mut by_command = teardown_request();
    RequestContext::add_caller(&mut by_command, "ana");
    assert_eq!(kind(&ended("teardown", IN_SWEEP, &by_command, &deleted)), "routine");
}

#[test]
fn the_trial_of_the_doctor_passes_the_filter() {
    let trial = json!({"stack": "Sandbox-0123456789ab", "purgeEvents": true});
    let by_event = json!({"requestedBy": "210987654321", "request": trial});
    for (input, expected) in [
        (trial, "attention"),
        (by_event, "attention"),
        (json!({"stack": "EbbDoctor-0123456789ab", "purgeEvents": true, "dryRun": true}), "routine"),
        (json!({"stack": "Shop-pr-42", "purgeEvents": true}), "routine"),
        (json!({"stack": "Sandbox-0123456789ab"}), "routine"),
    ] {
        let finished = ended("teardown", UNNAMED, &input, &json!({"result": "NothingToDo"}));
        let attributes = notification(&finished, "ebb").unwrap().attributes.unwrap();
        assert_eq!(attributes["kind"]["StringValue"], expected, "{input}");
    }
}

#[test]
fn an_announcement_is_a_notice_if_it_has_stacks() {
    let request = SweepRequest::parse(&json!({"noticeHours": 24, "request": sweep_request()}).to_string()).unwrap();
    let sweep = Sweep::begin(request, &arn("sweep", UNNAMED), Instant::from_millis(1_797_514_260_000), "cdkd").unwrap();
    let chosen = json!({"stack": "Pr-1", "region": "us-east-1", "group": 0, "level": 0, "after": [], "written": {},
        "forecast": {"resources": 1, "waves": 1, "seconds": 1}});
    let stacks = [("123456789012".to_owned(), serde_json::from_value(chosen).unwrap())];
    for (stacks, expected) in [(&stacks[..], "notice"), (&[], "routine")] {
        let sent = announcement(&sweep, "ebb", sweep.notice_until.unwrap(), stacks);
        assert_eq!(sent["attributes"], json!({"kind": {"DataType": "String", "StringValue": expected}}));
    }
}
