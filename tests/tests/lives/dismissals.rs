//! A dismissal and `retainResources` belong to the resource: they hold in every list and life, and end with it.

use ebb_tests::sim::lives::Story;
use ebb_tests::sim::lives::parts::{bucket, function, key, table};
use serde_json::json;

use crate::{all, and, leave};

#[test]
fn a_dismissed_bucket_stays_when_the_next_life_has_left_it_again() {
    let (mut story, files, control) = (Story::default(), bucket("Files").retained(), bucket("Control").retained());
    leave(&mut story, "Preview1", &[&files, &control]);
    story.dismiss("Preview1", &files);
    leave(&mut story, "Preview1", &[&files, &control]);
    story.pass_days(15);
    story.tidy();
    story.stays(&[&files]);
    story.is_gone(&[&control]);
}

#[test]
fn a_dismissal_holds_against_delete_retained_of_any_stack_until_confirm_resources_lifts_it() {
    for stack in ["Preview1", "team/Preview2"] {
        let (mut story, files, control) = (Story::default(), bucket("Files").retained(), bucket("Control").retained());
        leave(&mut story, "Preview1", &[&files, &control]);
        story.dismiss("Preview1", &files);
        story.pass_days(30);
        story.deploy(stack, &[&files, &control]);
        story.tear_down(stack, all());
        story.stays(&[&files]);
        story.is_gone(&[&control]);

        let confirmed = json!([files.logical_id]);
        story.deploy(stack, &[&files]);
        story.tear_down(stack, json!({"confirmResources": confirmed}));
        story.stays(&[&files]);
        story.deploy(stack, &[&files]);
        story.tear_down(stack, and(all(), "confirmResources", confirmed));
        story.is_gone(&[&files]);
    }
}

#[test]
fn a_dismissal_in_one_list_holds_in_the_others() {
    for list in ["Preview1", "Staging"] {
        let (mut story, table, control) = (Story::default(), table("Orders").retained(), table("Control").retained());
        leave(&mut story, "Preview1", &[&table, &control]);
        leave(&mut story, "Staging", &[&table]);
        story.pass_days(15);
        story.dismiss(list, &table);
        story.tidy();
        story.delete_leftovers("Staging", and(all(), "ifExists", true));
        story.stays(&[&table]);
        story.is_gone(&[&control]);
    }
}

#[test]
fn dismissed_data_keeps_its_key_until_it_is_gone() {
    let (mut story, key) = (Story::default(), key("Key"));
    let table = table("Orders").encrypted(&key).retained();
    leave(&mut story, "Preview1", &[&key, &table]);
    story.dismiss("Preview1", &table);
    story.pass_days(100);
    story.tidy();
    story.stays(&[&table, &key]);

    story.delete_by_hand(&table);
    story.delete_leftovers("Preview1", all());
    story.is_gone(&[&key]);
}

#[test]
fn retain_resources_of_a_run_of_leftovers_holds_in_the_next_life() {
    let (mut story, files, control) = (Story::default(), bucket("Files").retained(), bucket("Control").retained());
    leave(&mut story, "Preview1", &[&files, &control]);
    story.delete_leftovers("Preview1", json!({"retainResources": [files.logical_id]}));
    story.deploy("Preview1", &[&files, &control]);
    story.tear_down("Preview1", all());
    story.stays(&[&files]);
    story.is_gone(&[&control]);
}

#[test]
fn confirm_resources_deletes_a_leftover_that_retain_resources_has_named() {
    let (mut story, table) = (Story::default(), table("Orders").retained());
    story.deploy("Preview1", &[&table]);
    story.tear_down("Preview1", json!({"retainResources": [table.logical_id]}));
    let confirmed = json!([story.id_in_plan("Preview1", &table)]);
    story.delete_leftovers("Preview1", all());
    story.delete_leftovers("Preview1", json!({"confirmResources": confirmed}));
    story.stays(&[&table]);
    story.delete_leftovers("Preview1", and(all(), "confirmResources", confirmed));
    story.is_gone(&[&table]);
}

#[test]
fn delete_logs_of_the_next_life_spares_a_group_that_was_dismissed_or_named() {
    for is_dismissed in [true, false] {
        let (mut story, api, control) = (Story::default(), function("Api"), function("Control"));
        leave(&mut story, "Preview1", &[&api, &control]);
        if is_dismissed {
            story.dismiss("Preview1", &api.log_group());
        } else {
            story.delete_leftovers("Preview1", json!({"retainResources": [story.id_in_plan("Preview1", &api.log_group())]}));
        }
        story.deploy("Preview1", &[&api, &control]);
        story.tear_down("Preview1", json!({"deleteLogs": true}));
        story.stays(&[&api.log_group()]);
        story.is_gone(&[&control.log_group()]);
    }
}

#[test]
fn a_saving_holds_for_the_namesake_of_a_table_and_a_dismissal_does_not() {
    for (is_dismissed, stack, policy) in
        [(false, "Preview1", "Retain"), (false, "Preview2", "Delete"), (true, "Preview1", "Retain"), (true, "Preview2", "Retain")]
    {
        let (mut story, table) = (Story::default(), table("Orders").retained());
        if is_dismissed {
            leave(&mut story, "Preview1", &[&table]);
            story.dismiss("Preview1", &table);
            story.delete_by_hand(&table);
        } else {
            story.deploy("Preview1", &[&table]);
            story.delete_by_hand(&table);
            story.tear_down("Preview1", json!({"retainResources": [table.logical_id]}));
        }
        let namesake = table.namesake().policy(policy);
        leave(&mut story, stack, &[&namesake]);
        story.pass_days(15);
        story.tidy();
        story.check(story.exists(&namesake) != is_dismissed, "only a saving retains it");
    }
}
