//! It does not matter where a need was found, and every part of Ebb means the same by "the same resource".

use ebb_tests::sim::lives::Story;
use ebb_tests::sim::lives::parts::{alias, database, key, secret, table};
use serde_json::json;

use crate::{all, and, data, leave};

#[test]
fn the_password_of_a_retained_database_holds_against_a_later_template_with_delete() {
    for (stack, is_confirmed) in [("Preview1", false), ("team/Preview2", false), ("Preview2", true)] {
        let (mut story, password) = (Story::default(), secret("Password"));
        let database = database("Db").password(&password).retained();
        leave(&mut story, "Preview1", &[&password, &database]);
        story.import(stack, &password);
        if is_confirmed {
            story.tear_down(stack, json!({"confirmResources": [password.logical_id]}));
        } else {
            story.tear_down(stack, json!({}));
            story.stays(&[&password]);
            story.delete_leftovers("Preview1", all());
            story.delete_leftovers(stack, and(data(), "ifExists", true));
        }
        story.is_gone(&[&password]);
    }
}

#[test]
fn a_password_that_its_own_policy_has_retained_holds_in_the_stack_that_imports_it() {
    for policy in ["Delete", "Retain"] {
        let (mut story, password) = (Story::default(), secret("Password"));
        let database = database("Db").password(&password).retained();
        leave(&mut story, "Store", &[&password.retained(), &database]);
        leave(&mut story, "Preview1", &[&password.policy(policy)]);
        story.tidy_for_weeks(3);
        story.stays(&[&password]);

        story.delete_leftovers("Store", all());
        story.tidy_for_weeks(2);
        story.is_gone(&[&database, &password]);
    }
}

#[test]
fn the_later_entry_of_a_table_decides_although_it_has_the_other_type() {
    let (plain, global) = (table("Orders").retained(), table("Orders").retained().as_global_table());
    for (first, second) in [(&plain, &global), (&global, &plain)] {
        let mut story = Story::default();
        leave(&mut story, "Preview1", &[first]);
        story.pass_days(30);
        leave(&mut story, "Preview1", &[second]);
        story.tidy();
        story.stays(&[&plain]);
        story.pass_days(15);
        story.tidy();
        story.is_gone(&[&plain]);
    }
}

#[test]
fn the_key_of_each_life_is_deleted_with_its_own_snapshot() {
    let (mut story, first, second) = (Story::default(), key("First"), key("Second"));
    let database = database("Db");
    leave(&mut story, "Preview1", &[&first, &database.encrypted(&first)]);
    story.pass_days(30);
    leave(&mut story, "Preview1", &[&second, &database.namesake().encrypted(&second)]);
    story.tidy();
    story.tidy_for_weeks(1);
    story.check(story.snapshots_of(&database) == 1, "only the first snapshot is deleted");
    story.is_gone(&[&first]);
    story.stays(&[&second]);

    story.tidy_for_weeks(3);
    story.is_gone(&[&second]);
}

#[test]
fn the_alias_by_which_retained_data_names_the_key_of_another_stack_stays() {
    let (mut story, key) = (Story::default(), key("Key"));
    let (alias, control) = (alias("Orders", &key), alias("Control", &key));
    let database = database("Db").naming(&alias, "KmsKeyId", alias.physical_id()).retained();
    story.deploy("PreviewBase", &[&key, &alias, &control]);
    story.deploy("PreviewStore", &[&database]);
    story.sweep(json!({"select": {"names": ["Preview*"]}}));
    story.stays(&[&database, &key, &alias]);
    story.is_gone(&[&control]);

    story.tidy_for_weeks(5);
    story.is_gone(&[&database, &key, &alias]);
}
