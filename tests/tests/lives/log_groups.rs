//! The stack that has recorded a log group decides about it, and not one that has only written to it.

use ebb_tests::sim::lives::parts::function;
use ebb_tests::sim::lives::{Part, Story};
use serde_json::json;

use crate::{all, and};

/// `base` has retained the returned group. Ten days later, `PreviewApi` is torn down, whose function wrote to it.
fn left_by_both(story: &mut Story, base: &str) -> Part {
    let writer = function("Api").with("LoggingConfig", json!({"LogGroup": "/team/shop"}));
    let group = writer.log_group().retained();
    story.deploy(base, &[&group]);
    story.deploy("PreviewApi", &[&writer]);
    story.tear_down(base, json!({}));
    story.pass_days(10);
    story.tear_down("PreviewApi", json!({}));
    group
}

#[test]
fn a_confirmation_for_the_writer_does_not_delete_what_another_stack_has_retained() {
    let mut story = Story::default();
    let group = left_by_both(&mut story, "Staging");
    let confirmed = json!([story.id_in_plan("PreviewApi", &group)]);
    story.delete_leftovers("PreviewApi", and(all(), "confirmResources", confirmed));
    story.tidy_for_weeks(3);
    story.stays(&[&group]);
    let output = story.tidy();
    story.check(output["stuck"].is_null(), "no one is called");
    story.delete_leftovers("Staging", all());
    story.is_gone(&[&group]);
}

#[test]
fn tidy_deletes_the_group_when_the_time_since_its_last_writer_has_passed() {
    let mut story = Story::default();
    let group = left_by_both(&mut story, "PreviewBase");
    story.tidy_for_weeks(1);
    story.stays(&[&group]);
    story.tidy_for_weeks(3);
    story.is_gone(&[&group]);
    story.tidy_for_weeks(2);
    story.stores_nothing();
}
