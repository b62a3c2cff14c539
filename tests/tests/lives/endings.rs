//! Once the data is gone and the waiting periods are over, the guide's schedule alone leaves no list, row or mark.

use ebb_engine::lock::{Identity, LockBody};
use ebb_tests::sim::lives::Story;
use ebb_tests::sim::lives::parts::{alias, attachment, bucket, database, key, secret, table};
use serde_json::json;

use crate::{data, leave};

/// Enough for the time to undo, a weekly check, and the 30 days for which a deleted key is listed.
const WEEKS: usize = 10;

#[test]
fn the_list_of_a_deleted_key_ends_with_its_waiting_period() {
    let (mut story, key) = (Story::default(), key("Key"));
    leave(&mut story, "Preview1", &[&key]);
    story.tidy_for_weeks(4);
    story.check(story.lists("Preview1", &key), "the key is listed while it can be recovered");
    story.tidy_for_weeks(1);
    story.stores_nothing();
}

#[test]
fn a_final_snapshot_that_was_never_taken_does_not_hold_a_key() {
    for stack_of_key in ["Preview1", "Preview2"] {
        let (mut story, key) = (Story::default(), key("Key"));
        let database = database("Db").encrypted(&key);
        story.deploy(stack_of_key, &[&key]);
        story.give_new_key("Preview1", &database, &key);
        story.delete_by_hand(&database);
        story.sweep(json!({"select": {"names": ["Preview*"]}}));
        story.tidy_for_weeks(WEEKS);
        story.is_gone(&[&key]);
        story.stores_nothing();
    }
}

#[test]
fn the_attachment_of_the_secret_of_another_stack_does_not_outlast_its_database() {
    let (mut story, password) = (Story::default(), secret("Password"));
    let database = database("Db").password(&password).retained();
    story.deploy("PreviewBase", &[&password]);
    leave(&mut story, "Preview1", &[&database, &attachment(&password, &database).retained()]);
    story.tear_down("PreviewBase", json!({}));
    story.stays(&[&password]);
    story.tidy_for_weeks(WEEKS);
    story.is_gone(&[&database, &password]);
    story.stores_nothing();
}

#[test]
fn the_dismissed_snapshot_of_one_life_does_not_hold_the_key_of_another() {
    let (mut story, first, second) = (Story::default(), key("First"), key("Second"));
    let database = database("Db");
    leave(&mut story, "Preview1", &[&first, &database.encrypted(&first)]);
    let snapshot = story.snapshots(&database).remove(0);
    story.dismiss_id("Preview1", &snapshot);
    leave(&mut story, "Preview1", &[&second, &database.namesake().encrypted(&second)]);
    story.tidy_for_weeks(5);
    story.stays(&[&first]);
    story.is_gone(&[&second]);

    story.delete_id_by_hand(&snapshot);
    story.tidy_for_weeks(WEEKS);
    story.is_gone(&[&first]);
    story.stores_nothing();
}

#[test]
fn the_dismissed_snapshot_of_a_database_that_was_once_retained_does_not_hold_its_password() {
    let (mut story, password) = (Story::default(), secret("Password").retained());
    let database = database("Db").password(&password);
    leave(&mut story, "Preview1", &[&password, &database.retained()]);
    leave(&mut story, "Preview1", &[&password, &database]);
    let snapshot = story.snapshots(&database).remove(0);
    story.dismiss_id("Preview1", &snapshot);
    story.tidy_for_weeks(WEEKS);
    story.is_gone(&[&database, &password]);
    story.check(story.snapshots_of(&database) == 1, "the dismissed snapshot stays");
}

#[test]
fn the_choice_for_a_table_ends_when_ebb_deletes_its_namesake() {
    for (is_dismissed, policy) in [(true, "Delete"), (false, "Retain")] {
        let (mut story, table) = (Story::default(), table("Orders").retained());
        if is_dismissed {
            leave(&mut story, "Preview1", &[&table]);
            story.dismiss("Preview1", &table);
        } else {
            story.deploy("Preview1", &[&table]);
            story.tear_down("Preview1", json!({"retainResources": [table.logical_id]}));
        }
        story.delete_by_hand(&table);
        leave(&mut story, "Preview1", &[&table.namesake().policy(policy)]);
        story.tidy_for_weeks(4);
        if !is_dismissed {
            story.delete_leftovers(
                "Preview1",
                json!({"deleteData": true, "deleteRetained": true, "confirmResources": ["Orders"]}),
            );
        }
        story.stores_nothing();
    }
}

#[test]
fn the_marks_of_an_alias_end_with_the_data_that_named_it() {
    let (mut story, key) = (Story::default(), key("Key"));
    let alias = alias("Orders", &key);
    let database = database("Db").naming(&alias, "KmsKeyId", alias.physical_id());
    leave(&mut story, "Preview1", &[&key, &alias, &database]);
    story.tidy_for_weeks(WEEKS);
    story.is_gone(&[&key, &alias]);
    story.stores_nothing();
}

#[test]
fn a_mark_ends_although_cdkd_has_deleted_the_data() {
    for data in [bucket("Files"), database("Db").policy("Delete")] {
        let (mut story, key) = (Story::default(), key("Key"));
        story.deploy("Preview1", &[&key]);
        story.deploy("Staging", &[&data.encrypted(&key)]);
        story.tear_down("Preview1", json!({}));
        story.tidy_for_weeks(3);
        story.stays(&[&key]);
        story.destroy_with_cdkd("Staging");
        story.tidy_for_weeks(WEEKS);
        story.is_gone(&[&key]);
        story.stores_nothing();
    }
}

#[test]
fn a_mark_ends_although_each_sweep_also_starts_a_run_for_the_stack_of_the_data() {
    let (mut story, old, dismissed) = (Story::default(), key("Old"), table("Orders").retained());
    let files = bucket("Files").encrypted(&old);
    leave(&mut story, "Preview2", &[&dismissed]);
    story.dismiss("Preview2", &dismissed);
    story.deploy("Preview1", &[&old]);
    story.deploy("Preview2", &[&files]);
    story.tear_down("Preview1", json!({}));
    story.give_new_key("Preview2", &files, &key("New"));
    story.tear_down("Preview2", json!({}));
    story.tidy_for_weeks(5);
    story.is_gone(&[&files, &old]);
}

#[test]
fn the_mark_of_a_database_ends_while_a_later_run_has_the_lock_of_its_stack() {
    for is_later in [true, false] {
        let (mut story, key) = (Story::default(), key("Key"));
        let database = database("Db").encrypted(&key);
        story.deploy("Preview1", &[&key]);
        story.deploy("Preview2", &[&database]);
        let started_at = story.now();
        story.tear_down("Preview2", json!({}));
        story.tear_down("Preview1", json!({}));
        story.delete_id_by_hand(&story.snapshots(&database)[0]);

        let run = Identity { owner: "ebb".to_owned(), timestamp: if is_later { story.now() } else { started_at } };
        story.put_object("cdkd/Preview2/us-east-1/lock.json", &json!(LockBody::open(&run, story.now())));
        story.delete_leftovers("Preview1", data());
        story.check(story.exists(&key) != is_later, "the key waits only for the run that has marked it");
    }
}

#[test]
fn a_snapshot_that_ebb_has_never_listed_holds_the_key_until_it_is_gone() {
    let (mut story, key) = (Story::default(), key("Key"));
    let database = database("Db").encrypted(&key);
    story.deploy("Preview1", &[&key]);
    story.deploy("Staging", &[&database]);
    story.tear_down("Preview1", json!({}));
    story.destroy_with_cdkd("Staging");
    story.tidy_for_weeks(6);
    story.delete_leftovers("Preview1", data());
    story.stays(&[&key]);

    story.delete_id_by_hand(&story.snapshots(&database)[0]);
    story.tidy_for_weeks(WEEKS);
    story.is_gone(&[&key]);
    story.stores_nothing();
}

/// Only a run can ask AWS, and none starts for a key and a table that Ebb does not know any more.
#[test]
fn only_their_marks_remain_if_cdkd_has_deleted_both_the_key_and_its_data() {
    let (mut story, key) = (Story::default(), key("Key"));
    let table = table("Orders").encrypted(&key).retained();
    story.deploy("Base", &[&key]);
    leave(&mut story, "Preview1", &[&table]);
    story.import("Prod", &table.policy("Delete"));
    story.tidy();
    story.destroy_with_cdkd("Prod");
    story.destroy_with_cdkd("Base");
    story.tidy_for_weeks(WEEKS);
    let others = Vec::from_iter(story.stored().into_iter().filter(|path| !path.contains(key.physical_id())));
    story.check(others.len() == 1 && others[0].starts_with("ebb/retained/"), "nothing else remains");
}
