//! A key stays for the snapshots and backups that someone else has made, however their source ends.

use ebb_tests::sim::lives::Story;
use ebb_tests::sim::lives::parts::{cluster, database, key, secret, table};
use serde_json::json;

use crate::{all, and, data, leave};

#[test]
fn the_key_of_a_leftover_stays_until_its_last_copy_is_gone() {
    for (source, stack_of_key) in [(database("Db"), "Preview1"), (table("Orders"), "Preview1"), (cluster("Db"), "Preview2")] {
        for end in ["deleted by Ebb", "found gone when due", "found gone without options"] {
            let (mut story, key) = (Story::default(), key("Key"));
            let source = source.encrypted(&key).retained();
            story.deploy(stack_of_key, &[&key]);
            story.give_new_key("Preview1", &source, &key);
            story.sweep(json!({"select": {"names": ["Preview*"]}}));
            let copy = story.take_snapshot(&source);
            if end != "deleted by Ebb" {
                story.delete_by_hand(&source);
            }
            story.delete_leftovers("Preview1", if end == "found gone without options" { json!({}) } else { all() });
            story.delete_leftovers(stack_of_key, all());
            story.is_gone(&[&source]);
            story.stays(&[&key]);

            story.delete_id_by_hand(&copy);
            story.tidy_for_weeks(8);
            story.is_gone(&[&key]);
            story.stores_nothing();
        }
    }
}

#[test]
fn a_teardown_and_its_plan_retain_the_key_of_a_copy_but_no_password() {
    for policy in ["Delete", "Retain"] {
        let (mut story, key, control, password) = (Story::default(), key("Key").policy(policy), key("Control"), secret("Login"));
        let database = database("Db").encrypted(&key).password(&password).policy("Delete");
        story.deploy("Preview1", &[&key, &control, &password, &database, &table("Orders").encrypted(&control)]);
        let copy = story.take_snapshot(&database);
        let plan = story.tear_down("Preview1", json!({"dryRun": true}));
        story.check(plan["counts"]["retained"] == 1, "the plan retains the key");
        let output = story.tear_down("Preview1", json!({"plan": plan["plan"]["id"]}));
        story.check(output["result"] == "Deleted", "the stack ends");
        story.is_gone(&[&database, &control, &password]);
        story.delete_leftovers("Preview1", all());
        story.stays(&[&key]);

        story.delete_id_by_hand(&copy);
        story.delete_leftovers("Preview1", all());
        story.is_gone(&[&key]);
    }
}

#[test]
fn only_confirm_resources_deletes_the_key_of_a_copy() {
    for is_confirmed in [false, true] {
        let (mut story, key) = (Story::default(), key("Key"));
        let orders = table("Orders").encrypted(&key);
        story.deploy("Preview1", &[&key, &orders]);
        story.take_snapshot(&orders);
        let options = and(all(), "removeProtection", true);
        story.tear_down(
            "Preview1",
            if is_confirmed { and(options, "confirmResources", json!([key.logical_id])) } else { options },
        );
        story.check(story.exists(&key) != is_confirmed, "the key stays unless it is confirmed");
    }
}

#[test]
fn a_backup_holds_the_key_that_its_table_had_before() {
    let (mut story, old, new, orders) = (Story::default(), key("Old"), key("New"), table("Orders"));
    leave(&mut story, "Preview1", &[&old, &orders.encrypted(&old).retained()]);
    story.take_snapshot(&orders);
    leave(&mut story, "Preview2", &[&old, &new, &orders.encrypted(&new)]);
    story.tidy_for_weeks(4);
    story.is_gone(&[&orders]);
    story.stays(&[&old]);
}

#[test]
fn a_role_that_may_not_ask_deletes_the_stack_and_retains_only_the_key() {
    let (mut story, key, plain) = (Story::default(), key("Key"), table("Plain"));
    let orders = table("Orders").encrypted(&key);
    story.deny(Some(|operation, _| operation == "ListRecoveryPointsByResource"));
    leave(&mut story, "Preview1", &[&key, &orders, &plain]);
    story.delete_leftovers("Preview1", data());
    story.is_gone(&[&orders, &plain]);
    let stuck = story.listed("Preview1")[0].stuck().cloned();
    story.check(stuck.is_some_and(|stuck| stuck.why.contains("current template of its role")), "the key needs attention");

    story.deny(None);
    story.delete_leftovers("Preview1", data());
    story.is_gone(&[&key]);
}
