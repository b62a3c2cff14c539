//! What may go, goes, and Ebb tells the truth about it.

use ebb_tests::sim::lives::parts::{
    api_account, bucket, cluster, function, grant, key, nested_stack, pool, pool_domain, role, rotation, secret, table, writer,
};
use ebb_tests::sim::lives::{Part, Story};
use serde_json::json;

use crate::{all, and, data, leave};

/// `Preview1` has left these for `Prod`, which used the first of them and is gone.
fn left_for_a_stack_that_is_gone(parts: &[&Part]) -> Story {
    let mut story = Story::default();
    story.deploy("Prod", &[&function("Api").using(parts[0])]);
    leave(&mut story, "Preview1", parts);
    story.stays(parts);
    story.tear_down("Prod", json!({}));
    story
}

#[test]
fn a_grant_does_not_hold_a_secret_with_rotation() {
    let (secret, role) = (secret("Token"), role("Rotator"));
    let (grant, function) = (grant(&role, &secret), function("Rotate").naming(&role, "Role", role.arn()));
    let rotation = rotation(&secret, &function);
    let mut story = left_for_a_stack_that_is_gone(&[&secret, &role, &grant, &function, &rotation]);
    // A function has neither an age nor a unique ID.
    story.delete_leftovers("Preview1", and(data(), "confirmResources", json!([story.id_in_plan("Preview1", &function)])));
    story.is_gone(&[&secret, &role, &grant, &function, &rotation]);
}

#[test]
fn a_writer_goes_before_its_cluster() {
    let cluster = cluster("Db");
    let writer = writer(&cluster);
    let mut story = left_for_a_stack_that_is_gone(&[&cluster, &writer]);
    let output = story.delete_leftovers("Preview1", data());
    story.is_gone(&[&cluster, &writer]);
    story.check(output["result"] == "LeftoversDeleted" && story.snapshots_of(&cluster) == 1, "a final snapshot");
}

#[test]
fn a_domain_needs_no_proof_if_its_pool_has_one() {
    let pool = pool("Users");
    let domain = pool_domain(&pool);
    let mut story = left_for_a_stack_that_is_gone(&[&pool, &domain]);
    story.delete_leftovers("Preview1", data());
    story.is_gone(&[&pool, &domain]);
}

#[test]
fn the_log_group_of_a_leftover_function_is_deleted_or_listed() {
    for delete_logs in [true, false] {
        let (mut story, function) = (Story::default(), function("Api").retained());
        leave(&mut story, "Preview1", &[&function]);
        let options = and(all(), "confirmResources", json!([story.id_in_plan("Preview1", &function)]));
        story.delete_leftovers("Preview1", and(options, "deleteLogs", delete_logs));
        story.is_gone(&[&function]);
        if !delete_logs {
            story.check(story.lists("Preview1", &function.log_group()), "the group is listed");
            story.delete_leftovers("Preview1", json!({}));
        }
        story.is_gone(&[&function.log_group()]);
    }
}

#[test]
fn a_log_group_that_comes_late_is_listed() {
    let (mut story, function) = (Story::default(), function("Api"));
    story.deploy("Preview1", &[&function]);
    story.tear_down("Preview1", json!({"deleteLogs": true}));
    story.is_gone(&[&function.log_group()]);
    story.log(&function);
    story.pass_days(15);
    story.tidy();
    story.is_gone(&[&function.log_group()]);
}

#[test]
fn a_log_group_with_a_name_of_ones_own_is_listed() {
    let (mut story, function) = (Story::default(), function("Api").with("LoggingConfig", json!({"LogGroup": "/shop/api"})));
    leave(&mut story, "Preview1", &[&function]);
    story.check(story.lists("Preview1", &function.log_group()), "the group is listed");
}

#[test]
fn a_recorded_group_that_comes_back_is_listed_and_tidied() {
    let (mut story, function) = (Story::default(), function("Api"));
    leave(&mut story, "Preview1", &[&function, &function.log_group()]);
    story.is_gone(&[&function.log_group()]);
    story.log(&function);
    story.check(story.lists("Preview1", &function.log_group()), "the group is listed");
    story.pass_days(15);
    story.tidy();
    story.is_gone(&[&function.log_group()]);
}

#[test]
fn a_recorded_shared_group_that_does_not_come_back_leaves_the_list_without_a_confirmation() {
    let (mut story, function) = (Story::default(), function("Api").with("LoggingConfig", json!({"LogGroup": "/shop/api"})));
    leave(&mut story, "Preview1", &[&function, &function.log_group()]);
    story.check(story.lists("Preview1", &function.log_group()), "the group is listed");
    story.pass_days(15);
    story.tidy();
    story.check(!story.lists("Preview1", &function.log_group()), "the group has left the list");
}

#[test]
fn lists_of_which_nothing_can_go_do_not_count_for_max_stacks() {
    let (mut story, control) = (Story::configured(&[("EBB_MAX_STACKS", "3")]), table("Control").retained());
    for n in 1..=4 {
        let (stack, files) = (format!("Preview{n}"), bucket(&format!("Files{n}x")).retained());
        let (first, second) = (key(&format!("First{n}x")), key(&format!("Second{n}x")));
        leave(&mut story, &stack, &[&first, &files.encrypted(&first)]);
        story.deploy(&stack, &[&second, &files.encrypted(&second)]);
    }
    leave(&mut story, "Preview5", &[&control]);
    story.pass_days(15);
    story.tidy();
    story.is_gone(&[&control]);
    story.stays(&[&key("First1x"), &key("First4x")]);
}

#[test]
fn the_list_of_a_nested_stack_goes_with_that_of_its_root() {
    let (mut story, table) = (Story::default(), table("Orders").retained());
    story.deploy("Preview1~Data", &[&table]);
    story.deploy("Preview1", &[&nested_stack("Preview1", "Data")]);
    story.tear_down("Preview1~Data", json!({"allowNestedChild": true}));
    story.tidy();
    story.stays(&[&table]);
    story.pass_days(15);
    story.tidy();
    story.is_gone(&[&table]);
}

#[test]
fn only_the_log_role_that_is_in_force_stays() {
    let mut story = Story::default();
    let roles = ["First", "Second", "Third"].map(|name| role(name).retained());
    for (n, role) in roles.iter().enumerate() {
        story.deploy(&format!("Preview{n}"), &[role, &api_account(role).retained()]);
    }
    story.sweep(json!({"select": {"names": ["Preview*"]}}));
    story.pass_days(15);
    story.tidy();
    story.is_gone(&[&roles[0], &roles[1]]);
    story.stays(&[&roles[2], &api_account(&roles[2])]);
}

#[test]
fn a_log_role_that_delete_retained_has_spared_goes_once_it_is_not_in_force() {
    let (mut story, old, new) = (Story::default(), role("Old").retained(), role("New").retained());
    story.deploy("Preview1", &[&old, &api_account(&old).retained()]);
    story.deploy("Preview2", &[&new, &api_account(&new).retained()]);
    story.tear_down("Preview2", all());
    story.tear_down("Preview1", all());
    story.delete_leftovers("Preview2", all());
    story.delete_leftovers("Preview1", all());
    story.is_gone(&[&old]);
    story.stays(&[&new, &api_account(&new)]);
}

#[test]
fn the_plan_shows_the_delete_of_a_setting_that_is_in_force() {
    let (mut story, old, new) = (Story::default(), role("Old"), role("New"));
    story.deploy("Preview1", &[&old, &api_account(&old)]);
    story.deploy("Preview2", &[&new, &api_account(&new)]);
    let has_effect = |story: &mut Story, stack: &str| {
        let output = story.tear_down(stack, json!({"dryRun": true}));
        story.report(&output)["effects"].to_string().contains(&api_account(&new).logical_id)
    };
    let in_force = has_effect(&mut story, "Preview2");
    story.check(in_force, "an effect names the setting");
    let replaced = has_effect(&mut story, "Preview1");
    story.check(!replaced, "no effect names a setting that another one has replaced");
}

#[test]
fn a_tidy_that_deletes_nothing_does_not_say_deleted() {
    let (mut story, table) = (Story::default(), table("Orders").retained());
    leave(&mut story, "Preview1", &[&table]);
    story.protect(&table);
    story.pass_days(15);
    let output = story.tidy();
    story.stays(&[&table]);
    story.check(!output["message"].to_string().contains("of 1 stack deleted"), "the message is true");
}
