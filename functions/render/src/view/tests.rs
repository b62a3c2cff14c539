use ebb_model::Request;
use serde_json::{Value, json};

use super::*;
use crate::command::{Ebb, InTerminal};

const BY_HAND: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:S-1a2b";
const IN_SWEEP: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:20260815T093012123Z-1a2b3c4d-0.2-S";

fn teardown(output: &Value, request: &Value, execution: &str, in_terminal: Option<InTerminal>) -> ResultView {
    let ebb = Ebb { name: "ebb".into(), in_terminal, ..Ebb::default() };
    ResultView::from_teardown(&serde_json::from_value(output.clone()).unwrap(), &Request::from_json(request), execution, &ebb)
}

#[test]
fn only_the_person_who_named_a_stack_gets_a_way_past_an_objection() {
    for (refusal, command) in [("Kept", "ebb release S"), ("DeployedAgain", "ebb destroy S")] {
        let (output, request) =
            (json!({"result": "Refused", "refusal": refusal, "nextStep": "go around"}), json!({"stack": "S"}));
        assert_eq!(teardown(&output, &request, BY_HAND, Some(InTerminal::default())).commands[0].command, command);
        for (execution, in_terminal) in [(BY_HAND, None), (IN_SWEEP, None), (IN_SWEEP, Some(InTerminal::default()))] {
            let view = teardown(&output, &request, execution, in_terminal);
            assert_eq!((view.headline.as_str(), view.next_step, view.commands), ("stays on purpose", None, vec![]));
        }
    }
}

#[test]
fn a_guardrail_refuses_a_person_and_is_no_failure_of_a_sweep() {
    let output = json!({"result": "Refused", "refusal": "DenyStacks"});
    let headlines = [BY_HAND, IN_SWEEP].map(|execution| teardown(&output, &json!({"stack": "S"}), execution, None).headline);
    assert_eq!(headlines, ["refused", "stays on purpose"]);
}

#[test]
fn a_run_for_leftovers_never_calls_the_stack_deleted() {
    for (output, headline) in [
        (json!({"result": "LeftoversDeleted", "counts": {"retained": 2}}), "no leftover could be deleted"),
        (json!({"result": "LeftoversDeleted", "counts": {"retained": 1}, "hasOnlyEndedEntries": true}), "nothing to delete"),
        (json!({"result": "LeftoversDeleted", "counts": {"deleted": 1, "retained": 1}}), "leftovers deleted"),
        (json!({"result": "Partial", "counts": {"deleted": 1, "failed": 1}}), "1 of 2 leftovers is left"),
        (json!({"result": "DryRun", "counts": {"retained": 2}, "plan": {"resources": 2}}), "no leftover would be deleted"),
        (json!({"result": "DryRun", "counts": {"retained": 1}, "plan": {"resources": 2}}), "leftovers would be deleted"),
    ] {
        assert_eq!(teardown(&output, &json!({"stack": "S", "onlyLeftovers": true}), BY_HAND, None).headline, headline);
    }
}

#[test]
fn the_headline_of_a_sweep_counts_no_objection_as_left_and_calls_nothing_deleted_that_is_not() {
    for (output, headline) in [
        (
            json!({"result": "Partial", "counts": {"chosen": 9, "deleted": 3, "failed": 5, "spared": 1}}),
            "3 deleted, 5 failed, 1 stays on purpose",
        ),
        (json!({"result": "Partial", "counts": {"chosen": 8, "deleted": 3, "failed": 5}}), "5 of 8 stacks are left"),
        (json!({"result": "Deleted", "counts": {"chosen": 3, "deleted": 1, "spared": 2}}), "deleted 1 of 3 stacks"),
        (json!({"result": "NothingToDo", "counts": {"chosen": 2, "spared": 2}}), "2 stacks stay on purpose"),
        (json!({"result": "Partial", "unreadable": 1}), "not finished"),
        (json!({"result": "Novel"}), "failed"),
    ] {
        let view = ResultView::from_sweep(&serde_json::from_value(output).unwrap(), &json!({}), None, Length::Mail);
        assert_eq!(view.headline, headline);
    }
}

fn in_brief(output: Value, request: &Value) -> ResultView {
    ResultView::in_brief(
        &serde_json::from_value(output).unwrap(),
        &Request::from_json(request),
        BY_HAND,
        &Ebb { name: "ebb".into(), ..Ebb::default() },
    )
}

#[test]
fn the_teardown_of_all_comes_first_unless_all_may_be_strangers() {
    for (is_api_by_name, expected) in [(false, "ebb destroy Web Api S"), (true, "ebb destroy S --retain-resource Jobs")] {
        let stacks = json!([{"stack": "Web", "byName": true}, {"stack": "Api", "byName": is_api_by_name}]);
        let used = json!([{"by": "Api", "id": "Jobs"}, {"by": "Web", "id": "Jobs", "namedIn": "QUEUE"}]);
        let choices = json!([{"effect": "To leave it", "set": {"retainResources": ["Jobs"]}}]);
        let output = json!({"result": "ActiveImports", "usedBy": {"stacks": stacks, "used": used}, "choices": choices});
        let view = in_brief(output, &json!({"stack": "S"}));
        assert_eq!((view.commands[0].command.as_str(), view.commands.len()), (expected, 2));
        assert_eq!(view.problems[0].entries[1].text, "Jobs (only by its name, in QUEUE)");
    }
}

#[test]
fn an_import_hides_no_other_use() {
    let export = |name: &str| json!({"by": "Api", "id": name, "isExport": true});
    let used = json!([export("A"), export("B"), {"by": "Api", "id": "Jobs"}]);
    let output = json!({"result": "ActiveImports", "usedBy": {"stacks": [{"stack": "Api"}], "used": used}});
    assert_eq!(in_brief(output, &json!({"stack": "S"})).problems[0].entries[0].text, "Jobs, the export A and 1 more");
}

#[test]
fn the_refusal_of_an_older_installation_keeps_its_message() {
    let output = json!({"result": "ActiveImports", "message": "Api uses Jobs", "usedBy": {"stacks": [{"stack": "Api"}]}});
    assert_eq!(in_brief(output, &json!({"stack": "S"})).message, "Api uses Jobs.");
}

#[test]
fn a_refusal_loses_only_the_sentences_that_a_command_repeats() {
    let output = json!({
        "result": "Refused", "refusal": "Guarded", "message": "It is full. Set skipGuarded",
        "nextStep": format!("{}; no request can delete it", ebb_model::Refusal::Guarded.next_step()),
        "gist": "It is full", "restOfStep": "no request can delete it",
        "nextInputs": [{"effect": "To skip it", "input": {"stack": "S", "skipGuarded": true}}],
    });
    let view = in_brief(output.clone(), &json!({"stack": "S"}));
    assert_eq!((view.message.as_str(), view.next_step.as_deref()), ("It is full.", Some("No request can delete it.")));
    assert_eq!(in_brief(output, &Value::Null).message, "It is full. Set --skip-guarded.");
}

#[test]
fn a_refused_plan_names_a_flag_only_if_no_command_has_it() {
    for (option, end) in [("deleteData", "Then empty it."), ("skipGuarded", "Then empty it, or set --delete-data.")] {
        let guarded = json!({"id": "S/Photos", "code": "DataGuard", "nextStep": "Copy its data elsewhere. Then empty it, or set deleteData"});
        let output = json!({
            "result": "DryRun", "plan": {"id": "p", "resources": 1, "guarded": [guarded]},
            "nextInputs": [{"effect": "To continue", "input": {"stack": "S", option: true}}],
        });
        let message = in_brief(output, &json!({"stack": "S"})).message;
        assert!(message.ends_with(end), "{message}");
    }
}
