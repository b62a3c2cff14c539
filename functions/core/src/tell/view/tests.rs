use serde_json::{Value, json};

use super::*;
use crate::request::command::{Ebb, InTerminal};

const BY_HAND: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:S-1a2b";
const IN_SWEEP: &str = "arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:20260815T093012123Z-1a2b3c4d-0.2-S";

fn teardown(output: &Value, request: &Value, execution: &str, in_terminal: Option<InTerminal>) -> ResultView {
    let ebb = Ebb { name: "ebb".into(), in_terminal, ..Ebb::default() };
    ResultView::of_teardown(&serde_json::from_value(output.clone()).unwrap(), request, execution, &ebb)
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
        (json!({"result": "Partial", "counts": {"chosen": 9, "deleted": 3, "failed": 5, "spared": 1}}), "5 of 9 stacks are left"),
        (json!({"result": "Deleted", "counts": {"chosen": 3, "deleted": 1, "spared": 2}}), "deleted 1 of 3 stacks"),
        (json!({"result": "NothingToDo", "counts": {"chosen": 2, "spared": 2}}), "2 stacks stay on purpose"),
        (json!({"result": "Partial", "unreadable": 1}), "not finished"),
        (json!({"result": "Novel"}), "failed"),
    ] {
        let view = ResultView::of_sweep(&serde_json::from_value(output).unwrap(), &json!({}), None, Length::Mail);
        assert_eq!(view.headline, headline);
    }
}
