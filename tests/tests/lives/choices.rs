//! Data that someone has named in `retainResources`, or has dismissed, stays until someone confirms its delete.

use ebb_tests::sim::lives::parts::{bucket, database, emptier, function, key, nested_stack, role, secret, security_group, table};
use ebb_tests::sim::lives::{Part, Story};
use serde_json::{Value, json};

use crate::{all, and, data, leave};

#[derive(Clone, Copy, Debug)]
enum Choice {
    Named,
    Dismissed,
}

const BOTH: [Choice; 2] = [Choice::Named, Choice::Dismissed];

/// A story in which `Preview1` is gone, and someone has saved this part of it.
fn saved(part: &Part, choice: Choice) -> Story {
    let mut story = Story::default();
    match choice {
        Choice::Named => {
            story.deploy("Preview1", &[part]);
            story.tear_down("Preview1", json!({"retainResources": [part.logical_id]}));
        }
        Choice::Dismissed => {
            leave(&mut story, "Preview1", &[&part.retained()]);
            story.dismiss("Preview1", part);
        }
    }
    story
}

fn confirming(options: Value, part: &Part) -> Value {
    and(options, "confirmResources", json!([part.logical_id]))
}

#[test]
fn a_choice_binds_every_later_life_of_any_stack_until_it_is_confirmed() {
    let control = bucket("Control");
    for part in [bucket("Uploads"), table("Orders"), key("Key"), secret("Token")] {
        for choice in BOTH {
            let mut story = saved(&part, choice);
            for stack in ["Preview1", "Preview2", "Preview1"] {
                story.deploy(stack, &[&part, &control]);
                story.sweep(and(data(), "select", json!({"names": ["Preview*"]})));
                story.pass_days(15);
                story.tidy();
                story.stays(&[&part]);
                story.is_gone(&[&control]);
            }
            story.deploy("Preview1", &[&part]);
            story.tear_down("Preview1", confirming(data(), &part));
            story.is_gone(&[&part]);
        }
    }
}

#[test]
fn the_leftover_of_a_later_life_can_be_confirmed_and_that_ends_the_choice() {
    for choice in BOTH {
        let uploads = bucket("Uploads");
        let mut story = saved(&uploads, choice);
        leave(&mut story, "Preview1", &[&uploads]);
        story.stays(&[&uploads]);
        story.delete_leftovers("Preview1", confirming(all(), &uploads));
        story.is_gone(&[&uploads]);
        leave(&mut story, "Preview1", &[&uploads]);
        story.is_gone(&[&uploads]);
    }
}

#[test]
fn no_handler_empties_saved_data_and_its_new_key_stays() {
    for choice in BOTH {
        let key = key("Key");
        let uploads = bucket("Uploads");
        let control = bucket("Control");
        let handler = function("Handler");
        let uploads_emptier = emptier(&uploads, &handler);
        let control_emptier = emptier(&control, &handler);
        let parts = [&uploads.encrypted(&key), &key, &control, &handler, &uploads_emptier, &control_emptier];
        let mut story = saved(&uploads, choice);
        story.deploy("Preview1", &parts);
        story.tear_down("Preview1", data());
        story.stays(&[&uploads, &uploads_emptier, &key]);
        story.is_gone(&[&control, &control_emptier, &handler]);

        story.deploy("Preview1", &parts);
        story.tear_down("Preview1", confirming(data(), &uploads));
        story.is_gone(&parts);
    }
}

#[test]
fn the_next_deployment_decides_again_about_what_is_no_data() {
    for (stack, stays) in [("Preview1", false), ("Preview2", true)] {
        let role = role("Worker");
        let mut story = saved(&role, Choice::Named);
        leave(&mut story, stack, &[&role]);
        story.check(story.exists(&role) == stays, "only another stack retains the role");
    }
}

fn without_unique_id(mut table: Part) -> Part {
    table.row["attributes"].as_object_mut().unwrap().remove("TableId");
    table
}

#[test]
fn a_resource_that_aws_dates_after_a_dismissal_is_not_bound_unless_it_is_a_bucket() {
    let orders = without_unique_id(table("Orders"));
    for (part, is_new, stays) in [(&orders, true, false), (&orders, false, true), (&bucket("Uploads"), true, true)] {
        for choice in BOTH {
            let mut story = saved(part, choice);
            if is_new {
                story.delete_by_hand(part);
            }
            story.pass_days(1);
            leave(&mut story, "Preview1", &[part]);
            let stays = stays || matches!(choice, Choice::Named);
            story.check(story.exists(part) == stays, &format!("it stays: {stays}"));
        }
    }
}

#[test]
fn deleting_a_table_by_hand_dismissing_it_and_deploying_again_retains_nothing() {
    let key = key("Key");
    let orders = table("Orders");
    let unnamed = without_unique_id(table("Orders"));
    for (old, new) in [(&orders, &orders.namesake()), (&unnamed, &unnamed), (&unnamed, &orders)] {
        let mut story = Story::default();
        leave(&mut story, "Preview1", &[&old.retained()]);
        story.delete_by_hand(old);
        story.dismiss("Preview1", old);
        story.deploy("Preview1", &[&new.encrypted(&key), &key]);
        let plan = story.tear_down("Preview1", json!({"dryRun": true}));
        story.tear_down("Preview1", json!({"plan": plan["plan"]["id"]}));
        story.is_gone(&[new, &key]);
    }
}

#[test]
fn a_saved_database_that_holds_its_network_can_be_confirmed_after_the_partial_teardown() {
    for choice in BOTH {
        let group = security_group("Group");
        let mut story = saved(&database("Db"), choice);
        let database = database("Db").naming(&group, "VPCSecurityGroups", json!([group.physical_id()]));
        story.deploy("Preview1", &[&database, &group]);
        for options in [data(), all()] {
            let output = story.tear_down("Preview1", options);
            story.check(output["result"] == "Partial", "the group stays in the stack");
            story.stays(&[&database, &group]);
        }
        story.tear_down("Preview1", confirming(json!({}), &database));
        story.is_gone(&[&database, &group]);
        story.check(story.snapshots_of(&database) == 1, "the template's final snapshot is taken");
    }
}

#[test]
fn a_request_that_a_partial_teardown_has_written_into_the_state_ends_with_delete_retained() {
    let mut story = Story::default();
    let group = security_group("Group");
    let database = database("Db").naming(&group, "VPCSecurityGroups", json!([group.physical_id()]));
    story.deploy("Preview1", &[&database, &group]);
    for options in [json!({"retainResources": [database.logical_id]}), all(), confirming(data(), &database)] {
        story.tear_down("Preview1", options);
        story.stays(&[&database, &group]);
    }
    story.tear_down("Preview1", confirming(all(), &database));
    story.is_gone(&[&database, &group]);
    story.check(story.snapshots_of(&database) == 1, "the template's final snapshot is taken");
}

#[test]
fn a_saved_nested_stack_stays_in_the_next_life_until_it_is_confirmed() {
    let mut story = Story::default();
    let orders = table("Orders");
    let store = nested_stack("Preview1", "Store");
    for (options, stays) in
        [(json!({"retainResources": ["Store"]}), true), (all(), true), (confirming(data(), &store), false), (data(), false)]
    {
        story.deploy("Preview1~Store", &[&orders]);
        story.deploy("Preview1", &[&store, &role("Control")]);
        story.tear_down("Preview1", options);
        story.check(story.exists(&orders) == stays, &format!("the table stays: {stays}"));
        story.is_gone(&[&role("Control")]);
    }
}

#[test]
fn the_teardown_of_a_saved_nested_stack_itself_ends_the_choice_and_its_plan_does_not() {
    for dry_run in [true, false] {
        let mut story = Story::default();
        let orders = table("Orders");
        let store = nested_stack("Preview1", "Store");
        story.deploy("Preview1~Store", &[&orders]);
        story.deploy("Preview1", &[&store]);
        story.tear_down("Preview1", json!({"retainResources": ["Store"]}));
        story.tear_down("Preview1~Store", json!({"allowNestedChild": true, "dryRun": dry_run}));
        story.deploy("Preview1~Store", &[&orders]);
        leave(&mut story, "Preview1", &[&store]);
        story.check(story.exists(&orders) == dry_run, "only the saved table stays");
    }
}
