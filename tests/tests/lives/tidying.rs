//! What the guide's schedule `tidy` notes of a list, when it tries a list again, and when it asks for a person.

use ebb_tests::sim::lives::Story;
use ebb_tests::sim::lives::parts::{attachment, database, function, key, secret, table};
use serde_json::{Value, json};

use crate::{all, and, leave};

fn tidy_with(story: &mut Story, select: Value, more: Value) -> Value {
    let mut request = and(and(all(), "onlyLeftovers", true), "select", and(select, "names", json!(["Preview*"])));
    request.as_object_mut().unwrap().extend(more.as_object().unwrap().clone());
    story.sweep(request)
}

fn two_weeks() -> Value {
    json!({"olderThan": "14d"})
}

#[test]
fn an_unreadable_state_does_not_end_its_use() {
    let (mut story, orders) = (Story::default(), table("Orders").retained());
    leave(&mut story, "Preview1", &[&orders]);
    story.start_using("Staging", &orders);
    story.tidy();
    story.put_object("cdkd/Staging/us-east-1/state.json", &json!({"version": 9, "resources": 7}));
    story.tidy_for_weeks(4);
    story.stays(&[&orders]);
    story.deploy("Staging", &[&function("Other")]);
    story.tidy_for_weeks(2);
    story.stays(&[&orders]);
    story.tidy_for_weeks(1);
    story.is_gone(&[&orders]);
}

#[test]
fn a_sweep_without_an_age_gives_no_time_to_undo() {
    let (mut story, orders) = (Story::default(), table("Orders").retained());
    leave(&mut story, "Preview1", &[&orders]);
    story.start_using("Staging", &orders);
    tidy_with(&mut story, json!({}), json!({}));
    story.stays(&[&orders]);
    story.stop_using("Staging");
    tidy_with(&mut story, json!({}), json!({}));
    story.is_gone(&[&orders]);
}

#[test]
fn the_database_of_a_secret_that_was_used_has_the_same_time_to_undo() {
    let (mut story, password) = (Story::default(), secret("Password"));
    let database = database("Db").password(&password).retained();
    leave(&mut story, "Preview1", &[&password, &database, &attachment(&password, &database)]);
    story.start_using("Staging", &password);
    story.tidy_for_weeks(4);
    story.stop_using("Staging");
    story.tidy_for_weeks(2);
    story.stays(&[&password, &database]);
    story.tidy_for_weeks(1);
    story.is_gone(&[&password, &database]);
}

#[test]
fn a_refused_sweep_notes_a_use_and_an_adoption_and_a_dry_run_does_not() {
    for is_dry_run in [false, true] {
        let mut story = Story::configured(&[("EBB_MAX_STACKS", "1")]);
        let tables = ["Due1", "Due2", "Used", "Imported"].map(|name| table(name).retained());
        for (n, table) in tables.iter().enumerate() {
            leave(&mut story, &format!("Preview{n}"), &[table]);
        }
        story.start_using("Staging", &tables[2]);
        story.import("Prod", &tables[3]);
        story.pass_days(15);
        let output = tidy_with(&mut story, two_weeks(), json!({"dryRun": is_dry_run}));
        story.check(output["result"] == if is_dry_run { "DryRun" } else { "Refused" }, "two lists are too many");
        story.check(story.listed("Preview2")[0].notes.used_by.is_empty() == is_dry_run, "only a real sweep notes the use");
        story.check(story.lists("Preview3", &tables[3]) == is_dry_run, "only a real sweep ends the entry");
        story.stays(&tables.each_ref());
    }
}

#[test]
fn cloudformation_also_ends_a_young_entry_and_its_dismissal_still_counts() {
    let (mut story, young, dismissed) = (Story::default(), table("Young").retained(), table("Dismissed").retained());
    leave(&mut story, "Preview1", &[&young, &dismissed, &function("Api")]);
    story.dismiss("Preview1", &dismissed);
    for part in [&young, &dismissed] {
        story.import_into_cloudformation("Prod", part);
    }
    story.delete_leftovers("Preview1", json!({}));
    story.check(story.listed("Preview1").is_empty() && story.saved_rows().is_empty(), "both entries end");
    for part in [&young, &dismissed] {
        story.release_from_cloudformation(part);
    }
    leave(&mut story, "Preview2", &[&young, &dismissed]);
    story.delete_leftovers("Preview2", all());
    story.stays(&[&dismissed]);
    story.is_gone(&[&young]);
}

#[test]
fn lists_that_aws_keeps_do_not_count_for_max_stacks_and_get_only_the_room_that_is_left() {
    let mut story = Story::configured(&[("EBB_MAX_STACKS", "2")]);
    let mut protected = Vec::new();
    for n in 0..3 {
        let key = key(&format!("Key{n}"));
        let orders = table(&format!("Orders{n}")).encrypted(&key).retained();
        leave(&mut story, &format!("Preview{n}"), &[&orders, &key, &function(&format!("Api{n}"))]);
        story.protect(&orders);
        protected.push(orders);
        story.pass_days(15);
        let output = story.tidy();
        story.check(output["exitCode"] == 0 && output["counts"]["stuck"] == n + 1, "each table needs attention, and no key");
    }
    let control = table("Control").retained();
    leave(&mut story, "Preview9", &[&control]);
    story.pass_days(15);
    let chosen = |story: &mut Story| story.tidy()["counts"]["chosen"].as_u64().unwrap();
    assert_eq!([chosen(&mut story), chosen(&mut story), chosen(&mut story)], [2, 2, 2], "{story}");
    story.is_gone(&[&control]);
    story.stays(&Vec::from_iter(&protected));

    let other_options = tidy_with(&mut story, two_weeks(), json!({"removeProtection": true}));
    story.check(other_options["result"] == "Refused", "with other options, all three count");
    for _ in 0..2 {
        tidy_with(&mut story, two_weeks(), json!({"removeProtection": true, "totalLimit": 2}));
    }
    story.is_gone(&Vec::from_iter(&protected));
}

#[test]
fn a_list_that_aws_keeps_counts_again_when_another_entry_is_due() {
    let (mut story, protected, later) = (Story::default(), table("Orders").retained(), table("Later").retained());
    leave(&mut story, "Preview1", &[&protected]);
    story.protect(&protected);
    story.pass_days(2);
    leave(&mut story, "Preview1", &[&later]);
    story.pass_days(13);
    story.tidy();
    story.stays(&[&later]);
    story.pass_days(2);
    story.tidy();
    story.is_gone(&[&later]);
}

#[test]
fn an_unproven_leftover_needs_attention_until_someone_deletes_or_dismisses_it() {
    let (mut story, deleted, dismissed) = (Story::default(), function("Deleted").retained(), function("Dismissed").retained());
    leave(&mut story, "Preview1", &[&deleted]);
    leave(&mut story, "Preview2", &[&dismissed]);
    let young = story.tidy();
    story.check(young["stuck"].is_null(), "nothing is due");
    story.pass_days(15);
    let [_, output] = [2, 2].map(|chosen| {
        let output = story.tidy();
        assert_eq!(
            json!([output["exitCode"], output["counts"]["chosen"], output["counts"]["stuck"]]),
            json!([0, chosen, 2]),
            "{story}"
        );
        output
    });
    let stuck = output["stuck"].as_array().unwrap().iter().find(|left| left["stack"] == "Preview1").unwrap();
    assert_eq!(stuck["deletedWith"], json!(["deleteData", "deleteRetained", "confirmResources"]));
    story.delete_leftovers("Preview1", and(all(), "confirmResources", json!([stuck["id"]])));
    story.dismiss("Preview2", &dismissed);
    let output = story.tidy();
    story.check(output["stuck"].is_null(), "nothing needs attention");
    story.is_gone(&[&deleted]);
    story.stays(&[&dismissed]);
}

#[test]
fn an_orphan_needs_attention_and_what_a_stack_uses_or_a_request_retains_does_not() {
    let (mut story, orphan, used, named) = (Story::default(), table("Orphan"), table("Used").retained(), table("Named"));
    story.deploy_with_orphans("Preview1", &[&used, &named], &[&orphan]);
    story.tear_down("Preview1", json!({"retainResources": [named.logical_id]}));
    story.start_using("Staging", &used);
    story.pass_days(15);
    let output = story.tidy();
    let stuck = json!([output["stuck"][0]["name"], output["stuck"][0]["deletedWith"], output["stuck"][1]]);
    assert_eq!(stuck, json!([orphan.physical_id(), ["deleteData", "deleteRetained", "confirmResources"], null]), "{story}");
}

#[test]
fn a_sweep_asks_aws_about_ten_lists_before_it_calls_and_the_others_are_next() {
    let mut story = Story::default();
    let orphans = Vec::from_iter((0..12).map(|n| table(&format!("Orphan{n}"))));
    for (n, orphan) in orphans.iter().enumerate() {
        story.deploy_with_orphans(&format!("Preview{n}"), &[], &[orphan]);
        story.tear_down(&format!("Preview{n}"), json!({}));
    }
    let night = |story: &mut Story| {
        story.pass_days(1);
        story.tidy()
    };
    story.pass_days(14);
    night(&mut story);
    let second = night(&mut story);
    assert_eq!([&second["counts"]["chosen"], &second["counts"]["stuck"]], [10, 12], "{story}");
    for orphan in &orphans[10..] {
        story.delete_by_hand(orphan);
    }
    assert_eq!(night(&mut story)["counts"]["stuck"], 10, "{story}");
    for orphan in &orphans[..10] {
        story.delete_by_hand(orphan);
    }
    assert!(night(&mut story)["stuck"].is_null(), "{story}");
    story.stores_nothing();
}
