//! One stack's `Retain` outlasts another stack's `Delete`.

use ebb_tests::sim::lives::parts::{bucket, custom_resource, emptier, function, key, table};
use ebb_tests::sim::lives::{Part, Story};
use serde_json::{Value, json};

use crate::{all, and, data, leave};

fn only_previews() -> Story {
    Story::configured(&[("EBB_ALLOW_DELETE_RETAINED", "Preview*")])
}

#[test]
fn a_preview_neither_deletes_nor_empties_the_bucket_that_staging_has_retained() {
    let key = key("Key");
    let uploads = bucket("Uploads");
    let control = bucket("Control");
    let handler = function("Handler");
    let uploads_emptier = emptier(&uploads, &handler);
    let control_emptier = emptier(&control, &handler);
    for policy in ["Delete", "Retain"] {
        for has_left_its_list in [false, true] {
            let mut story = only_previews();
            leave(&mut story, "team/Staging", &[&uploads.retained()]);
            for options in [data(), all(), and(all(), "confirmResources", json!(["Uploads"]))] {
                story.deploy(
                    "Preview1",
                    &[&uploads.encrypted(&key).policy(policy), &key, &control, &handler, &uploads_emptier, &control_emptier],
                );
                if has_left_its_list {
                    story.delete_leftovers("team/Staging", json!({}));
                    story.check(!story.lists("team/Staging", &uploads), "only a mark remembers it");
                }
                let output = story.tear_down("Preview1", options);
                story.check(output["result"] == "Deleted", "the rest of the stack is deleted");
                story.tidy_for_weeks(3);
                story.stays(&[&uploads, &uploads_emptier, &key]);
                story.is_gone(&[&control, &control_emptier, &handler]);
                story.check(story.listed("Preview1").iter().all(|entry| entry.stuck().is_none()), "it stays on purpose");
            }
        }
    }
}

#[test]
fn a_renamed_stack_deletes_its_data_with_delete_retained_if_both_names_are_allowed() {
    let uploads = bucket("Uploads");
    let handler = function("Handler");
    let parts = [&uploads, &handler, &emptier(&uploads, &handler)];
    for has_left_its_list in [false, true] {
        for by_teardown in [true, false] {
            let mut story = only_previews();
            leave(&mut story, "PreviewOld", &[&uploads.retained()]);
            story.deploy("PreviewNew", &parts);
            if has_left_its_list {
                story.tidy();
            }
            let plan = story.tear_down("PreviewNew", and(data(), "dryRun", true));
            story.check(staying(&plan, &uploads)["option"] == "deleteRetained", "the plan names the way out");
            if by_teardown {
                story.tear_down("PreviewNew", all());
            } else {
                story.tear_down("PreviewNew", data());
                story.delete_leftovers("PreviewNew", data());
                story.stays(&[&uploads]);
                story.delete_leftovers("PreviewNew", all());
            }
            story.is_gone(&[&uploads]);
            story.tidy_for_weeks(4);
            story.stores_nothing();
        }
    }
}

fn staying(plan: &Value, part: &Part) -> Value {
    let groups = plan["effects"].as_array().unwrap().iter().filter(|group| group["kind"] == "retained");
    let mut all = groups.flat_map(|group| group["resources"].as_array().unwrap());
    all.find(|one| one["id"].as_str().unwrap().ends_with(&part.logical_id)).cloned().unwrap_or_default()
}

#[test]
fn a_later_life_of_the_same_stack_decides_for_itself() {
    let uploads = bucket("Uploads");
    for after_a_preview in [false, true] {
        let mut story = only_previews();
        leave(&mut story, "Staging", &[&uploads.retained()]);
        if after_a_preview {
            leave(&mut story, "Preview1", &[&uploads]);
            story.stays(&[&uploads]);
        }
        leave(&mut story, "Staging", &[&uploads]);
        story.is_gone(&[&uploads]);
    }
}

#[test]
fn of_two_stacks_that_record_a_table_the_retain_wins_in_either_order_and_in_one_sweep() {
    let orders = table("Orders");
    for order in [&["Staging", "Preview1"][..], &["Preview1", "Staging"], &[]] {
        for (policy, stays) in [("Retain", true), ("Delete", false)] {
            let mut story = only_previews();
            story.deploy("Staging", &[&orders.policy(policy)]);
            story.deploy("Preview1", &[&orders, &function("Api")]);
            for stack in order {
                story.tear_down(stack, data());
            }
            story.sweep(and(data(), "select", json!({"names": ["Staging", "Preview1"]})));
            story.check(!story.has_state("Staging") && !story.has_state("Preview1"), "both stacks are deleted");
            story.check(story.exists(&orders) == stays, &format!("the table stays: {stays}"));
        }
    }
}

#[test]
fn a_plan_that_assumes_the_teardown_of_the_other_stack_retains_the_data_and_names_the_parameter() {
    let mut story = only_previews();
    let orders = table("Orders");
    story.deploy("Staging", &[&orders.retained()]);
    story.deploy("Preview1", &[&orders]);
    let first = story.tear_down("Staging", json!({"dryRun": true}));
    let after = format!("us-east-1/Staging/{}", first["plan"]["id"].as_str().unwrap());
    let row = staying(&story.tear_down("Preview1", json!({"dryRun": true, "afterPlans": [after]})), &orders);
    let why = row["why"].as_str().unwrap_or_default();
    story.check(why.contains("Staging has retained it") && why.contains("AllowDeleteRetained") && row["option"].is_null(), why);
}

#[test]
fn an_orphan_of_another_stack_stays_and_a_new_table_with_an_old_name_does_not() {
    let mut story = only_previews();
    let uploads = bucket("Uploads");
    let orders = table("Orders");
    story.deploy_with_orphans("Staging", &[&orders.retained()], &[&uploads.retained()]);
    story.tear_down("Staging", json!({}));
    story.delete_by_hand(&orders);
    leave(&mut story, "Preview1", &[&uploads, &orders.namesake()]);
    story.stays(&[&uploads]);
    story.is_gone(&[&orders.namesake()]);
}

#[test]
fn a_teardown_retains_its_data_while_it_cannot_read_a_list() {
    let mut story = only_previews();
    leave(&mut story, "Staging", &[&bucket("Uploads").retained()]);
    story.deploy("Preview1", &[&table("Orders")]);
    let list = "ebb/leftovers/cdkd/Staging/us-east-1.json";
    story.while_damaged(list, |story| {
        story.tear_down("Preview1", data());
        story.check(story.listed("Preview1")[0].why.contains(list), "it names the list");
    });
    story.tidy_for_weeks(3);
    story.is_gone(&[&table("Orders")]);
}

#[test]
fn the_handler_of_a_third_stack_empties_it_only_with_delete_retained_for_both() {
    let uploads = bucket("Uploads");
    let handler = function("Handler");
    let cleaner = custom_resource("Cleaner", &handler).naming(&uploads, "BucketName", uploads.physical_id());
    for (retainer, options, is_called) in [("Staging", all(), false), ("PreviewOld", data(), false), ("PreviewOld", all(), true)]
    {
        for has_left_its_list in [false, true] {
            let mut story = only_previews();
            leave(&mut story, retainer, &[&uploads.retained()]);
            story.deploy("PreviewData", &[&uploads]);
            story.deploy("PreviewApp", &[&handler, &cleaner]);
            if has_left_its_list {
                story.delete_leftovers(retainer, json!({}));
            }
            let output = story.tear_down("PreviewApp", options.clone());
            story.check(output["result"] == "Deleted" && story.exists(&cleaner) != is_called, "only the options decide");
        }
    }
}
