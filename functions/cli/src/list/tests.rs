use std::time::Duration;

use serde_json::Value;

use super::*;
use crate::testing::{ACCOUNT, NOW, REGION, global, on_terminals, owner, preview};

fn stack(n: usize, more: Value) -> ListedStack {
    let mut stack = json!({
        "stack": preview(n), "region": REGION, "owner": owner(n), "resources": 4 + n, "lastModified": NOW - Duration::from_hours(30 + 9 * n as u64),
        "status": [], "next": {"is": "scheduled", "schedule": "previews", "at": NOW + Duration::from_hours(8) + Duration::from_mins(29)},
    });
    more.as_object().unwrap().iter().for_each(|(name, value)| stack[name] = value.clone());
    serde_json::from_value(stack).unwrap()
}

fn shown(stacks: &[ListedStack]) -> String {
    let place = Place::default();
    let ebb = advice::brief(&global(), ACCOUNT, advice::in_one_region(stacks.iter().map(|one| (&one.stack, &one.region))));
    let rows = Vec::from_iter(stacks.iter().map(|stack| StackRow { stack, account: None, place: &place }));
    on_terminals(|screen| {
        table::show(&rows, screen);
        attention::show(&rows, &ebb, screen);
    })
}

fn refused(n: usize) -> ListedStack {
    let input = |option: &str| json!({"stack": preview(n), option: true});
    let output = json!({
        "result": "Refused", "refusal": "Guarded", "exitCode": 1,
        "message": "Gallery/Photos (Photos4F2A): the bucket is not empty (DataGuard). Nothing was deleted",
        "nextInputs": [
            {"effect": "To leave them in the stack and delete the rest", "input": input("skipGuarded")},
            {"effect": "To delete them too, with their data", "input": input("deleteData")},
        ],
    });
    stack(
        n,
        json!({"lastTeardown": {"execution": "e", "endedAt": NOW - Duration::from_hours(n as u64), "hasBegun": false, "output": output}}),
    )
}

#[test]
fn the_morning_after_a_sweep() {
    let kept = json!({"version": 1, "until": 1_798_156_800_000_u64, "who": "Ana", "why": "load test", "at": NOW});
    let stays = json!({"is": "stays", "why": "no schedule deletes it", "isProblem": false});
    let later =
        json!({"is": "scheduled", "schedule": "previews", "at": NOW + Duration::from_hours(200) + Duration::from_mins(29)});
    let mut stacks = vec![refused(0), refused(1)];
    stacks.extend((2..6).map(|n| stack(n, json!({}))));
    stacks.push(stack(6, json!({"status": [{"is": "kept", "kept": kept}], "next": later})));
    stacks.push(stack(7, json!({"stack": "Staging", "next": stays})));
    insta::assert_snapshot!(shown(&stacks));
}

#[test]
fn fifty_stacks_with_one_problem_have_a_line_each_and_the_problem_once() {
    let next = json!({"is": "stays", "isProblem": true, "why": "MaxStacks allows 40. Set `totalLimit`"});
    let text = shown(&Vec::from_iter((0..50).map(|n| stack(n, json!({ "next": next })))));
    let narrow = text.split(" 100 columns ").next().unwrap();
    assert_eq!(narrow.lines().filter(|line| line.ends_with("  cannot be swept")).count(), 50);
    assert_eq!(narrow.matches("MaxStacks allows 40. Set --total-limit.").count(), 1, "{narrow}");
    assert!((0..50).all(|n| narrow.matches(&preview(n)).count() == if n < 5 { 2 } else { 1 }), "{narrow}");
    assert!(narrow.contains("Cannot be swept: 50 stacks\n") && narrow.contains("and 45 more"), "{narrow}");
}

#[test]
fn the_problem_of_a_schedule_is_printed_once_also_if_a_stack_has_another_one() {
    let next = json!({"is": "stays", "isProblem": true, "why": "too many"});
    let twice = ListedStack { next: serde_json::from_value(next.clone()).unwrap(), ..refused(0) };
    let text = shown(&[twice, stack(1, json!({ "next": next }))]);
    let group = format!("Cannot be swept: 2 stacks\n  {}, {}\n  Too many.\n", preview(0), preview(1));
    assert!(text.contains("2 stacks need attention.") && text.contains(&group), "{text}");
}

#[test]
fn a_stack_with_a_namesake_is_named_with_its_region_also_in_its_commands() {
    let text = shown(&[refused(0), stack(0, json!({"region": "eu-west-1"})), refused(1)]);
    assert!(text.contains(&format!("{} in {REGION}", preview(0))), "{text}");
    assert!(text.contains(&format!("  ebb destroy {} --delete-data --stack-region {REGION}\n", preview(0))), "{text}");
    assert!(text.contains(&format!("  ebb destroy {} --delete-data\n", preview(1))), "{text}");
}

#[test]
fn a_state_that_cannot_be_read_has_a_next_command() {
    let error = ebb_model::RunResult::MalformedState.because("the state is not JSON");
    let shown = shown(&[stack(0, json!({"stack": "Keys", "status": [{"is": "unreadable", "error": error}]}))]);
    assert!(shown.contains("To see what stops it, and the ways out:\n  ebb plan Keys"), "{shown}");
}

#[test]
fn problems_with_one_title_and_two_causes_have_one_heading() {
    let left = |n: usize, why: &str| stack(n, json!({"next": {"is": "stays", "isProblem": true, "why": why}}));
    let text = shown(&[left(0, "too many"), left(1, "no date"), left(2, "too many")]);
    let both = format!("Cannot be swept: 3 stacks\n  {}, {}\n  Too many.\n\n  {} (", preview(0), preview(2), preview(1));
    assert!(text.contains(&both), "{text}");
}

#[test]
fn verbose_has_the_whole_message_of_a_refusal() {
    let mut stack = refused(0);
    let output = &mut stack.last_teardown.as_mut().unwrap().output;
    output.message = "It is full. Set skipGuarded".into();
    output.gist = Some("It is full".into());
    let place = Place::default();
    let rows = [StackRow { stack: &stack, account: None, place: &place }];
    for is_verbose in [false, true] {
        let text = Screen::new(false, is_verbose).recorded(200, |screen| attention::show(&rows, &advice::ebb(&global()), screen));
        assert_eq!(text.contains("It is full. Set --skip-guarded."), is_verbose, "{text}");
    }
}

#[test]
fn a_refused_stack_has_the_advice_that_no_command_follows() {
    let mut blocked = refused(0);
    blocked.last_teardown.as_mut().unwrap().output.rest_of_step = Some("remove what blocks it in AWS".to_owned());
    assert!(shown(&[blocked]).contains("    Remove what blocks it in AWS.\n"));
}

#[test]
fn the_columns_line_up_with_the_names_of_ordinary_previews() {
    let later =
        json!({"is": "scheduled", "schedule": "previews", "at": NOW + Duration::from_hours(200) + Duration::from_mins(29)});
    let names = ["Preview-PR-1201-search-reindex", "Preview-PR-1207-invoice-exports", "Staging"];
    let text = shown(&Vec::from_iter((0..3).map(|n| stack(n, json!({"stack": names[n], "next": later})))));
    let narrow = text.split(" 100 columns ").next().unwrap();
    let second_column = |name: &str| {
        let row = narrow.lines().find(|line| line.starts_with(name)).unwrap();
        assert!(row.chars().count() <= 80 && (name == "STACK" || row.ends_with("UTC")), "{narrow}");
        row.len() - row[name.len()..].trim_start().len()
    };
    assert_eq!(names.map(second_column), [second_column("STACK"); 3], "{narrow}");
}

/// `ebb release` removes only the object that `ebb keep` writes.
#[test]
fn a_keep_under_another_name_is_named_in_place_of_a_release() {
    const OBJECT: &str = "ebb/kept/cdkd/shop.json";
    let usual = shown(&[stack(0, json!({"status": [{"is": "kept", "kept": null}]}))]);
    assert!(usual.contains("ebb release"), "{usual}");
    let misnamed = shown(&[stack(0, json!({"status": [{"is": "kept", "kept": null, "object": OBJECT}]}))]);
    assert!(!misnamed.contains("ebb release") && misnamed.contains(OBJECT), "{misnamed}");
}

#[test]
fn a_stop_after_the_last_delete_has_left_only_the_state() {
    let output = json!({"result": "Interrupted", "exitCode": 1, "message": "stopped", "counts": {"deleted": 3}});
    let last = json!({"execution": "e", "endedAt": NOW - Duration::from_hours(1), "hasBegun": true, "output": output});
    let shown = shown(&[stack(0, json!({"status": [{"is": "deletedInPart"}], "lastTeardown": last}))]);
    assert!(shown.contains("nly its state is left") && !shown.contains("not known"), "{shown}");
}
