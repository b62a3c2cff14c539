use ebb_engine::Status;
use serde_json::{Value, json};

use super::*;

/// A stack with these tables. Each has its name in AWS, too.
fn with_tables(stack: &str, tables: &[String], status: Status) -> StackPlan {
    let table = |name: &String| json!({"id": format!("{stack}/{name}A9B65338"), "type": "AWS::DynamoDB::Table", "physicalId": name, "status": status});
    let rows: Value = tables.iter().map(table).collect();
    let kind = if status == Status::Retained { "retained" } else { "dataLost" };
    let effect = serde_json::from_value(json!({"kind": kind, "what": "", "count": tables.len(), "resources": rows})).unwrap();
    let resources: Vec<ebb_api::progress::ResourceProgress> = serde_json::from_value(rows).unwrap();
    StackPlan { stack: stack.into(), label: stack.into(), ..StackPlan::default() }.with_record(&resources, &[effect])
}

fn printed(plans: &[StackPlan]) -> String {
    Screen::record(80, |screen| print_several(plans, &[], Some(420), screen))
}

#[test]
fn lost_data_is_never_cut_and_comes_last() {
    let tables = |name: &str| Vec::from_iter((10..40).map(|n| format!("{name}{n}")));
    let shown =
        printed(&[with_tables("A", &tables("Lost"), Status::Waiting), with_tables("B", &tables("Safe"), Status::Retained)]);
    assert_eq!(shown.matches("DynamoDB::Table, with its contents\n").count(), 30, "{shown}");
    assert!(shown.contains("  B  Safe17  DynamoDB::Table\n  and 22 more, which --verbose lists\n\nLost for good\n"), "{shown}");
    assert!(shown.contains("its contents\n\nBefore a teardown, `ebb save` saves"), "{shown}");
    assert!(shown.ends_with("\n30 to delete, 30 to retain, about 7 min. --verbose lists all.\n"), "{shown}");
}

#[test]
fn what_a_later_stack_deletes_does_not_stay() {
    let orders = ["Orders".to_owned()];
    let mut plans = [with_tables("A", &orders, Status::Retained), with_tables("B", &orders, Status::Waiting)];
    assert!(!printed(&plans).contains("Stays in AWS") && printed(&plans).contains("1 to delete, 0 to retain"));
    plans[0].region = "eu-west-1".into();
    plans[1].region = "us-east-1".into();
    assert!(printed(&plans).contains("Stays in AWS\n  A in eu-west-1  Orders  DynamoDB::Table\n"));
}

#[test]
fn what_the_members_of_a_cycle_both_record_is_lost_once() {
    let orders = ["Orders".to_owned()];
    let shown = printed(&[with_tables("A", &orders, Status::Waiting), with_tables("B", &orders, Status::Waiting)]);
    assert!(shown.matches("with its contents").count() == 1 && shown.contains("1 to delete, 0 to retain"), "{shown}");
}

#[test]
fn what_two_stacks_retain_stays_once() {
    let orders = ["Orders".to_owned()];
    let shown = printed(&[with_tables("A", &orders, Status::Retained), with_tables("B", &orders, Status::Retained)]);
    assert!(shown.matches("DynamoDB::Table").count() == 1 && shown.contains("0 to delete, 1 to retain"), "{shown}");
    let explained = "counts only for the first";
    assert!(shown.contains(explained) && !printed(&[with_tables("A", &orders, Status::Retained)]).contains(explained), "{shown}");
}

#[test]
fn a_part_stays_only_if_the_shared_resource_does() {
    for (later, to_retain) in [(Status::Waiting, "0 to retain"), (Status::Retained, "2 to retain")] {
        let mut first = with_tables("A", &["Orders".to_owned(), "Part".to_owned()], Status::Retained);
        first.resources[1].part_of = Some(first.resources[0].id.clone());
        let shown = printed(&[first, with_tables("B", &["Orders".to_owned()], later)]);
        assert!(shown.contains(to_retain), "{shown}");
    }
}

#[test]
fn a_name_with_spaces_stays_on_one_line() {
    let path = "Group/from PreviewApiLbGroup248D1419:{IndirectPort} to the shared database";
    let mut plan = with_tables("A", &["Orders".to_owned()], Status::Waiting);
    plan.resources[0].construct_path = Some(format!("A/{path}"));
    plan.names = short_names("A", &plan.resources);
    let shown = Screen::record(80, |screen| print_one(&plan, screen));
    assert!(shown.matches(path).count() == 2 && shown.lines().all(|line| line.len() <= 80), "{shown}");
}

#[test]
fn the_overview_says_that_a_stack_stays_in_part() {
    for (outcome, is_said) in [(Outcome::Partial, true), (Outcome::Deleted, false)] {
        let mut plan = with_tables("A", &["Orders".to_owned()], Status::Waiting);
        plan.view.outcome = outcome;
        assert_eq!(printed(&[plan]).contains("A would be deleted only in part"), is_said);
    }
}
