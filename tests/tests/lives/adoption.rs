//! What a later deployment records is no leftover any more, and an entry ends only with its own resource.

use ebb_tests::sim::lives::Story;
use ebb_tests::sim::lives::parts::{bucket, cluster, function, managed_policy, nested_stack, role, table, writer};
use serde_json::json;

use crate::{all, and, leave};

#[test]
fn a_tidy_that_sees_an_import_ends_the_entry_however_young_it_is() {
    for days in [1, 15] {
        let (mut story, table, control) = (Story::default(), table("Orders").retained(), table("Control").retained());
        leave(&mut story, "Preview1", &[&table]);
        leave(&mut story, "Preview2", &[&control]);
        story.deploy("Prod", &[&table]);
        story.pass_days(days);
        story.tidy();
        story.check(!story.lists("Preview1", &table), "the entry ends");
        story.pass_days(60);
        story.destroy_with_cdkd("Prod");
        story.tidy();
        story.stays(&[&table]);
        story.is_gone(&[&control]);
    }
}

#[test]
fn a_bucket_of_the_next_life_is_no_leftover_of_the_last() {
    let (mut story, files, control) = (Story::default(), bucket("Files").retained(), table("Control").retained());
    leave(&mut story, "Preview1", &[&files, &control]);
    story.deploy("Preview1", &[&files]);
    story.tidy();
    story.pass_days(60);
    story.deploy("Preview1", &[&function("Api")]);
    story.tidy();
    story.stays(&[&files]);
    story.is_gone(&[&control]);
}

#[test]
fn what_belongs_to_an_adopted_resource_leaves_the_list_undeleted() {
    let (mut story, cluster, control) = (Story::default(), cluster("Db").retained(), table("Control").retained());
    let writer = writer(&cluster);
    leave(&mut story, "Preview1", &[&cluster, &writer, &control]);
    story.deploy("Prod", &[&cluster]);
    story.delete_leftovers("Preview1", all());
    story.stays(&[&cluster, &writer]);
    story.is_gone(&[&control]);
    story.check(story.listed("Preview1").is_empty(), "the list is empty");
}

#[test]
fn the_orphans_of_a_state_keep_a_leftover_but_do_not_end_its_entry() {
    let (mut story, table) = (Story::default(), table("Orders").retained());
    leave(&mut story, "Preview1", &[&table]);
    story.deploy_with_orphans("Prod", &[&function("Api")], &[&table]);
    story.delete_leftovers("Preview1", all());
    story.stays(&[&table]);

    story.deploy("Prod", &[&function("Api")]);
    story.delete_leftovers("Preview1", all());
    story.is_gone(&[&table]);
}

#[test]
fn the_latest_entry_decides_with_its_time() {
    let (mut story, table) = (Story::default(), table("Orders").retained());
    leave(&mut story, "Preview1", &[&table]);
    story.pass_days(10);
    leave(&mut story, "Preview2", &[&table]);
    story.pass_days(10);
    story.tidy();
    story.stays(&[&table]);
    story.pass_days(5);
    story.tidy();
    story.is_gone(&[&table]);
}

#[test]
fn the_guardrails_of_each_stack_that_has_retained_data_count() {
    let mut story = Story::configured(&[("EBB_ALLOW_DELETE_RETAINED", "Preview*")]);
    let (to_staging, from_staging) = (table("Orders").retained(), table("Control").retained());
    let carts = table("Carts").retained();
    leave(&mut story, "Preview1", &[&to_staging, &carts]);
    leave(&mut story, "Staging", &[&to_staging, &from_staging]);
    leave(&mut story, "Preview2", &[&from_staging, &carts]);
    story.pass_days(15);
    story.tidy();
    story.delete_leftovers("Preview1", and(all(), "ifExists", true));
    story.stays(&[&to_staging, &from_staging]);
    story.is_gone(&[&carts]);
}

#[test]
fn a_protect_tag_in_a_nested_stack_of_the_next_life_keeps_the_leftovers() {
    let (mut story, table) = (Story::default(), table("Orders").retained());
    leave(&mut story, "Preview1", &[&table]);
    story.deploy("Preview1~Data", &[&bucket("Files").with("Tags", json!([{"Key": "ebb:protect", "Value": "true"}]))]);
    story.deploy("Preview1", &[&nested_stack("Preview1", "Data")]);
    story.delete_leftovers("Preview1", all());
    story.stays(&[&table]);

    story.deploy("Preview1~Data", &[&bucket("Files")]);
    story.delete_leftovers("Preview1", all());
    story.is_gone(&[&table]);
}

#[test]
fn a_managed_policy_stays_listed_when_its_role_is_gone() {
    let (mut story, role) = (Story::default(), role("Worker").retained());
    let policy = managed_policy("Access", &role).retained();
    leave(&mut story, "Preview1", &[&role, &policy]);
    story.delete_by_hand(&role);
    story.delete_leftovers("Preview1", json!({}));
    story.check(story.lists("Preview1", &policy) && !story.lists("Preview1", &role), "only the role leaves the list");
    story.delete_leftovers("Preview1", all());
    story.is_gone(&[&policy]);
}

#[test]
fn a_namesake_of_a_leftover_is_not_deleted() {
    let (mut story, table, control) = (Story::default(), table("Orders").retained(), table("Control").retained());
    leave(&mut story, "Preview1", &[&table, &control]);
    story.delete_by_hand(&table);
    story.deploy("Prod", &[&table.namesake()]);
    story.destroy_with_cdkd("Prod");
    story.delete_leftovers("Preview1", all());
    story.stays(&[&table.namesake()]);
    story.is_gone(&[&control]);
}
