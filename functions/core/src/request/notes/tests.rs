use serde_json::json;

use super::*;
use crate::Request;
use crate::request::name_of_command;
use crate::sweep::{Sweep, SweepRequest};

const STARTED: &str = "arn:aws:scheduler:us-east-1:123456789012:schedule/ebb/tidy 2026-12-17T13:31:00Z";

fn at(region: &str, stack: &str) -> StackRef {
    StackRef { stack: stack.into(), region: region.into() }
}

fn execution(name: &str) -> String {
    format!("arn:aws:states:us-east-1:123456789012:execution:ebb-teardown:{name}")
}

fn all_combinations() -> Vec<Notes> {
    let locks = Origin::OtherLocks(vec![at("eu-west-1", "Api~Jobs"), at("", "Web")]);
    let mut beginnings = vec![(Some(Origin::PlanOfTeardown), "")];
    for origin in [None, Some(Origin::ChosenForAge), Some(locks)] {
        for words in ["", "For ticket 7. Ask Li.", "ebb destroy --yes failed"] {
            beginnings.push((origin.clone(), words));
        }
    }
    let mut all = Vec::new();
    for (origin, words) in beginnings {
        for is_one_of_several in [false, true] {
            for caller in [None, Some("ana.lima, ci".to_owned())] {
                for schedule in [None, Some(SCHEDULE_KEYWORDS.to_owned()), Some(STARTED.to_owned())] {
                    let words = words.to_owned();
                    all.push(Notes { origin: origin.clone(), words, is_one_of_several, caller: caller.clone(), schedule });
                }
            }
        }
    }
    all
}

#[test]
fn every_combination_comes_back_from_a_valid_request() {
    for notes in all_combinations() {
        let mut request = json!({"stack": "Data", "confirm": "Data", "Comment": "An earlier comment."});
        notes.write(&mut request);
        assert_eq!(Notes::read(&request), notes);
        assert_eq!(Request::parse(&request.to_string()).unwrap().caller, notes.caller);
        assert_eq!(request.get("Comment").is_none(), notes == Notes::default());
    }
}

#[test]
fn the_notes_have_their_released_words() {
    let mut request = json!({});
    Notes::set_origin(&mut request, Origin::OtherLocks(vec![at("us-east-1", "OldLocked")]));
    Notes::add_caller(&mut request, "root");
    let expected =
        "The command has met a lock. Tear this stack down in one command with us-east-1/OldLocked. Started with ebb by root";
    assert_eq!(request["Comment"], expected);

    Notes::set_origin(&mut request, Origin::ChosenForAge);
    Notes::add_caller(&mut request, "root");
    assert_eq!(request["Comment"], "Chosen for its age. Started with ebb by root");

    Notes::set_origin(&mut request, Origin::PlanOfTeardown);
    assert_eq!(request["Comment"], "ebb destroy --yes");
    Notes::add_one_of_several(&mut request);
    assert_eq!(request["Comment"], "ebb destroy --yes (one of several stacks)");
}

#[test]
fn the_caller_of_a_copied_input_is_the_last_one() {
    let mut request = json!({"Comment": format!("Started with ebb by li {STARTED}")});
    Notes::add_caller(&mut request, "ana");
    assert_eq!(request["Comment"], format!("Started with ebb by li {STARTED} Started with ebb by ana"));
    let notes = Notes::read(&request);
    assert_eq!(notes.shown_caller().as_deref(), Some("ana"));
    assert_eq!(notes.schedule, None);
}

#[test]
fn only_a_dry_run_is_one_of_several() {
    for is_dry_run in [true, false] {
        let mut request = json!({"stack": "Data", "confirm": "Data", "dryRun": is_dry_run});
        assert!(!Request::parse(&request.to_string()).unwrap().is_one_of_several);
        Notes::add_one_of_several(&mut request);
        assert_eq!(Request::parse(&request.to_string()).unwrap().is_one_of_several, is_dry_run);
    }
}

#[test]
fn the_caller_is_not_believed_of_a_copied_input() {
    let mut input = json!({"stack": "Shop", "confirm": "Shop", "Comment": "For ticket 7."});
    Notes::add_caller(&mut input, "ana@example.com");
    let request = Request::parse(&input.to_string()).unwrap();
    assert_eq!(request.caller_in(&execution(&name_of_command("Shop", 7))).as_deref(), Some("ana@example.com"));
    assert_eq!(request.caller_in(&execution("typed-in-the-console")), None);
    let event = Request::parse(&json!({"requestedBy": "210987654321", "request": input}).to_string()).unwrap();
    assert_eq!(event.caller_in(&execution("any")).as_deref(), Some("ana@example.com"));
}

#[test]
fn a_sweep_with_a_notice_has_its_caller() {
    let mut input = json!({"noticeHours": 2, "request": {"name": "old", "confirm": "old", "select": {"names": ["Dev-*"]}}});
    Notes::add_caller(&mut input, "li");
    let request = SweepRequest::parse(&input.to_string()).unwrap();
    let sweep = Sweep::begin(request, &execution(&name_of_command("old", 7)), 1, "cdkd").unwrap();
    assert_eq!(sweep.caller.as_deref(), Some("li"));
}
