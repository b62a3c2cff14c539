//! A life keeps the rows of what it leaves. Every story checks that their secrets reach no payload, answer, record, list or report.

use ebb_tests::sim::lives::parts::{database, key, table};
use ebb_tests::sim::lives::{Story, has_rows};
use serde_json::json;

use crate::{all, and, leave};

#[test]
fn rows_go_with_their_entries_and_with_all_versions() {
    let (mut story, first, second) = (Story::default(), table("First").retained(), database("Second"));
    leave(&mut story, "Preview1", &[&first]);
    leave(&mut story, "Preview1", &[&second]);
    story.check(!story.saved_rows().is_empty(), "rows are saved");
    story.delete_leftovers("Preview1", and(all(), "dryRun", true));
    story.delete_leftovers("Preview1", all());
    story.check(story.things().is_empty(), "all is gone");
    story.check(story.saved_rows().is_empty(), "no version of the rows is left");
}

#[test]
fn rows_go_when_a_deployment_has_adopted_their_resource() {
    let (mut story, table) = (Story::default(), table("Orders").retained());
    leave(&mut story, "Preview1", &[&table]);
    story.deploy("Prod", &[&table]);
    story.tidy();
    story.check(story.listed("Preview1").is_empty() && story.saved_rows().is_empty(), "entry and row are gone");
}

#[test]
fn the_row_of_a_deleted_leftover_goes_although_another_one_stays() {
    let (mut story, stays, goes) = (Story::default(), table("Stays").retained(), table("Goes").retained());
    leave(&mut story, "Preview1", &[&stays, &goes]);
    story.protect(&stays);
    story.delete_leftovers("Preview1", all());
    let rows = story.text_of_rows();
    story.check(rows.contains(stays.physical_id()) && !rows.contains(goes.physical_id()), "only one row is left");
}

#[test]
fn a_stack_that_leaves_nothing_saves_no_rows() {
    let mut story = Story::default();
    leave(&mut story, "Preview1", &[&table("Orders")]);
    story.check(story.saved_rows().is_empty(), "no rows");
}

/// `Base` has the key of the table that `Preview1` retains.
fn table_with_a_key_of_base() -> Story {
    let mut story = Story::default();
    story.deploy("Preview1", &[&table("Orders").encrypted(&key("Key")).retained()]);
    story.deploy("Base", &[&key("Key")]);
    story
}

#[test]
fn a_leftover_whose_row_cannot_be_read_stays_and_its_marks_hold() {
    for is_denied in [true, false] {
        let mut story = table_with_a_key_of_base();
        story.tear_down("Preview1", json!({}));
        if is_denied {
            story.deny(Some(|operation, key| operation == "GetObject" && has_rows(key)));
        } else {
            story.damage_rows();
        }
        story.delete_leftovers("Preview1", all());
        story.tear_down("Base", all());
        story.stays(&[&table("Orders"), &key("Key")]);
        story.check(story.lists("Preview1", &table("Orders")), "the entry stays");

        story.deny(None);
        if !is_denied {
            story.delete_by_hand(&table("Orders"));
        }
        story.delete_leftovers("Preview1", all());
        story.delete_leftovers("Base", all());
        story.is_gone(&[&table("Orders"), &key("Key")]);
    }
}

#[test]
fn a_leftover_whose_row_cannot_be_written_is_listed_and_never_deleted() {
    let mut story = table_with_a_key_of_base();
    story.deny(Some(|operation, key| operation == "PutObject" && has_rows(key)));
    story.tear_down("Preview1", json!({}));
    story.check(!story.has_state("Preview1") && story.lists("Preview1", &table("Orders")), "the stack ends, and lists it");
    story.deny(None);
    story.tear_down("Base", json!({}));
    story.delete_leftovers("Preview1", all());
    story.delete_leftovers("Base", all());
    story.stays(&[&table("Orders"), &key("Key")]);

    story.delete_by_hand(&table("Orders"));
    story.delete_leftovers("Base", all());
    story.is_gone(&[&key("Key")]);
}
