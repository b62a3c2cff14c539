//! A need holds after the last state has stopped showing it, if a run has seen it.

use ebb_tests::sim::lives::Story;
use ebb_tests::sim::lives::parts::{attachment, bucket, cluster, database, function, key, secret, table};
use serde_json::json;

use crate::{all, and, leave};

#[test]
fn a_restored_database_holds_the_key_that_it_has_inherited() {
    for (source, policy) in [(database("Db"), "Delete"), (cluster("Db"), "Retain")] {
        let (mut story, key, control) = (Story::default(), key("Key").policy(policy), key("Control").retained());
        let source = source.encrypted(&key);
        story.deploy("Preview1", &[&key, &control, &source]);
        let snapshot = story.take_snapshot(&source);
        let restored = story.restore("Prod", "Copy", &source, "Delete");
        story.delete_id_by_hand(&snapshot);
        story.tear_down("Preview1", json!({"skipFinalSnapshot": true}));
        story.tidy_for_weeks(4);
        story.stays(&[&key, &restored]);
        story.is_gone(&[&control]);

        story.tear_down("Prod", json!({}));
        story.tidy_for_weeks(4);
        story.is_gone(&[&restored, &key]);
    }
}

#[test]
fn what_a_restored_stack_leaves_holds_the_inherited_key() {
    for policy in ["Snapshot", "Retain"] {
        let (mut story, key) = (Story::default(), key("Key"));
        let source = database("Db").encrypted(&key);
        leave(&mut story, "Preview1", &[&key, &source]);
        let restored = story.restore("Prod", "Copy", &source, policy);
        story.tear_down("Prod", json!({}));
        story.tidy_for_weeks(4);
        story.stays(&[&key]);
        story.check(story.snapshots_of(&source) == 0, "the first snapshot is deleted");

        story.delete_leftovers("Prod", all());
        story.tidy_for_weeks(4);
        story.is_gone(&[&restored, &key]);
    }
}

#[test]
fn a_key_that_a_teardown_has_spared_stays_when_the_data_gets_a_new_one() {
    for policy in ["Delete", "Retain"] {
        let (mut story, old, control) = (Story::default(), key("Old").policy(policy), key("Control").retained());
        let files = bucket("Files").encrypted(&old);
        story.deploy("Preview1", &[&old, &control]);
        story.deploy("Staging", &[&files]);
        story.tear_down("Preview1", json!({}));
        story.give_new_key("Staging", &files, &key("New"));
        story.tidy_for_weeks(4);
        story.stays(&[&old]);
        story.is_gone(&[&control]);

        story.tear_down("Staging", json!({}));
        story.tidy_for_weeks(4);
        story.is_gone(&[&files, &old]);
    }
}

#[test]
fn any_run_of_leftovers_notes_that_data_names_a_key_but_no_dry_run_does() {
    for run in ["sweep of a young list", "sweep of a due list", "run", "dry run"] {
        let (mut story, old) = (Story::default(), key("Old").retained());
        let files = bucket("Files").encrypted(&old);
        leave(&mut story, "Preview1", &[&old]);
        story.deploy("Staging", &[&files]);
        story.pass_days(if run == "sweep of a due list" { 15 } else { 1 });
        let before = story.stored();
        match run {
            "run" => story.delete_leftovers("Preview1", json!({})),
            "dry run" => story.delete_leftovers("Preview1", json!({"dryRun": true})),
            _ => story.tidy(),
        };
        let is_marked = story.stored().iter().any(|object| !object.starts_with("ebb/leftovers/") && !before.contains(object));
        story.check(is_marked == (run != "dry run"), "only a run that is no dry run writes a mark");
        story.give_new_key("Staging", &files, &key("New"));
        story.tidy_for_weeks(4);
        // Without a mark, the old version of the state of `Staging` still shows the use.
        story.stays(&[&old]);
    }
}

#[test]
fn data_that_passes_to_a_renamed_stack_holds_its_old_key() {
    for (old, new) in [(key("Old").retained(), key("New")), (key("Old"), key("New").retained())] {
        let mut story = Story::default();
        let files = bucket("Files");
        story.deploy("Preview1", &[&old, &files.encrypted(&old)]);
        story.deploy("Staging", &[&new, &files.encrypted(&new)]);
        // The first teardown may leave the key in the state, without the bucket.
        let tear_down = |story: &mut Story| story.tear_down("Preview1", json!({"ifExists": true}));
        tear_down(&mut story);
        tear_down(&mut story);
        story.tidy_for_weeks(4);
        story.stays(&[&files, &old]);

        story.tear_down("Staging", json!({}));
        tear_down(&mut story);
        story.tidy_for_weeks(4);
        story.delete_leftovers("Staging", and(all(), "ifExists", true));
        story.is_gone(&[&files, &old, &new]);
    }
}

#[test]
fn a_database_stays_when_the_stack_that_uses_its_secret_imports_that() {
    for weeks_before_the_import in [0, 1] {
        let (mut story, secret, control) = (Story::default(), secret("Password").retained(), table("Control").retained());
        let database = database("Db").password(&secret).retained();
        leave(&mut story, "Preview1", &[&secret, &database, &attachment(&secret, &database).retained(), &control]);
        story.start_using("Prod", &secret);
        story.tidy_for_weeks(weeks_before_the_import);
        story.import("Prod", &secret);
        story.tidy_for_weeks(6);
        story.stays(&[&secret, &database]);
        story.is_gone(&[&control]);
    }
}

#[test]
fn a_database_and_the_secret_that_another_stack_had_imported_do_not_hold_each_other_for_ever() {
    let (mut story, secret) = (Story::default(), secret("Password").retained());
    let database = database("Db").password(&secret).retained();
    leave(&mut story, "Preview1", &[&secret, &database, &attachment(&secret, &database).retained()]);
    story.start_using("Preview2", &secret);
    story.import("Preview2", &secret);
    story.tidy_for_weeks(3);
    story.stays(&[&secret, &database]);

    story.tear_down("Preview2", json!({}));
    story.tidy_for_weeks(8);
    story.is_gone(&[&secret, &database]);
    story.stores_nothing();
}

#[test]
fn an_imported_database_holds_the_password_that_it_was_left_with() {
    let (mut story, secret, control) = (Story::default(), secret("Password").retained(), table("Control").retained());
    leave(&mut story, "Preview1", &[&secret, &database("Db").password(&secret).retained(), &control]);
    // A template cannot set the password of a database that it imports.
    story.import("Prod", &database("Db").policy("Delete"));
    story.tidy_for_weeks(6);
    story.stays(&[&secret]);
    story.is_gone(&[&control]);

    story.tear_down("Prod", and(all(), "skipFinalSnapshot", true));
    story.tidy_for_weeks(4);
    story.is_gone(&[&database("Db"), &secret]);
}

#[test]
fn an_imported_function_holds_the_table_that_only_its_old_record_names() {
    let (mut story, orders, control) = (Story::default(), table("Orders").retained(), table("Control").retained());
    leave(&mut story, "Preview1", &[&orders, &function("Worker").using(&orders).retained(), &control]);
    // An import changes nothing in AWS, so the function keeps a variable that the new template lacks.
    story.import("Prod", &function("Worker"));
    story.tidy_for_weeks(6);
    story.stays(&[&orders]);
    story.is_gone(&[&control]);

    story.tear_down("Prod", json!({}));
    story.tidy_for_weeks(4);
    story.is_gone(&[&orders]);
}

#[test]
fn the_time_to_undo_starts_when_a_sweep_finds_a_leftover_unused() {
    for end in ["teardown", "cdkd destroy", "deployment"] {
        let (mut story, table) = (Story::default(), table("Orders").retained());
        leave(&mut story, "Preview1", &[&table]);
        story.start_using("Staging", &table);
        story.tidy_for_weeks(3);
        match end {
            "teardown" => drop(story.tear_down("Staging", json!({}))),
            "cdkd destroy" => story.destroy_with_cdkd("Staging"),
            _ => story.stop_using("Staging"),
        }
        // No run has seen when in these days the use ended.
        story.pass_days(20);
        story.tidy();
        story.pass_days(13);
        story.tidy();
        story.stays(&[&table]);
        story.pass_days(2);
        story.tidy();
        story.is_gone(&[&table]);
    }
}

#[test]
fn a_use_that_begins_again_starts_the_time_to_undo_again() {
    let (mut story, table) = (Story::default(), table("Orders").retained());
    leave(&mut story, "Preview1", &[&table]);
    for _ in 0..2 {
        story.start_using("Staging", &table);
        story.tidy();
        story.stop_using("Staging");
        story.tidy();
        story.pass_days(10);
    }
    story.tidy();
    story.stays(&[&table]);
    story.pass_days(5);
    story.tidy();
    story.is_gone(&[&table]);
}

#[test]
fn a_database_has_the_time_to_undo_of_the_secret_that_a_stack_has_used() {
    let (mut story, secret) = (Story::default(), secret("Password").retained());
    let database = database("Db").password(&secret).retained();
    leave(&mut story, "Preview1", &[&secret, &database, &attachment(&secret, &database).retained()]);
    story.start_using("Staging", &secret);
    story.tidy_for_weeks(3);
    story.stop_using("Staging");
    story.tidy_for_weeks(2);
    story.stays(&[&secret, &database]);
    story.tidy_for_weeks(2);
    story.is_gone(&[&secret, &database]);
}

#[test]
fn a_person_need_not_wait_for_the_time_to_undo() {
    let (mut story, table) = (Story::default(), table("Orders").retained());
    leave(&mut story, "Preview1", &[&table]);
    story.deploy("Staging", &[&function("Api").using(&table)]);
    story.tidy();
    story.stop_using("Staging");
    story.delete_leftovers("Preview1", all());
    story.is_gone(&[&table]);
}

#[test]
fn what_cloudformation_has_owned_is_no_leftover_any_more_and_holds_its_key() {
    let (mut story, key, control) = (Story::default(), key("Key"), table("Control").retained());
    let files = bucket("Files").encrypted(&key).retained();
    leave(&mut story, "Preview1", &[&key, &files, &control]);
    story.import_into_cloudformation("Prod", &files);
    story.tidy_for_weeks(3);
    story.release_from_cloudformation(&files);
    story.tidy_for_weeks(4);
    story.stays(&[&files, &key]);
    story.is_gone(&[&control]);
    story.check(!story.lists("Preview1", &files), "the entry has ended");

    story.delete_by_hand(&files);
    story.tidy_for_weeks(2);
    story.is_gone(&[&key]);
}

#[test]
fn who_confirms_a_saved_password_is_warned_of_its_database() {
    let (mut story, password, control) = (Story::default(), secret("Password"), secret("Control"));
    story.deploy("Preview1", &[&password, &control, &database("Db").password(&password).retained()]);
    story.tear_down("Preview1", json!({"retainResources": [password.logical_id, control.logical_id]}));
    story.deploy("Preview1", &[&password, &control]);
    for (secret, is_needed) in [(&password, true), (&control, false)] {
        let plan = story.tear_down("Preview1", json!({"dryRun": true, "confirmResources": [secret.logical_id]}));
        let names_database = story.report(&plan)["warnings"].to_string().contains(&database("Db").logical_id);
        story.check(names_database == is_needed, "only the plan for the password names the database");
    }
}

#[test]
fn what_cloudformation_has_owned_only_while_its_list_was_young_stays() {
    let (mut story, key, migrated) = (Story::default(), key("Key"), table("Migrated").retained());
    let files = bucket("Files").encrypted(&key).retained();
    story.deploy("Preview1", &[&key, &files, &migrated]);
    story.release_from_cloudformation(&migrated);
    story.tear_down("Preview1", json!({}));
    story.import_into_cloudformation("Prod", &files);
    story.tidy_for_weeks(1);
    story.release_from_cloudformation(&files);
    story.tidy_for_weeks(3);
    story.stays(&[&files, &key]);
    story.is_gone(&[&migrated]);
    story.check(!story.lists("Preview1", &files), "the entry has ended");
}
