//! What a leftover needs stays, wherever it lies and in whichever order the stacks end.

use ebb_tests::sim::lives::parts::{
    alias, bucket, database, function, glue_database, glue_table, key, pool, record, role, secret, security_group, subscription,
    table, topic, zone,
};
use ebb_tests::sim::lives::{Part, Story};
use serde_json::json;

use crate::{all, and, data, leave};

#[test]
fn the_password_of_a_retained_database_stays_in_both_orders_and_under_any_prefix() {
    for stacks in [["Base", "Store"], ["Store", "Base"], ["Base", "team/Store"], ["team/Store", "Base"]] {
        let (mut story, password) = (Story::default(), secret("Password"));
        let database = database("Db").password(&password).retained();
        let store = *stacks.iter().find(|stack| **stack != "Base").unwrap();
        story.deploy("Base", &[&password]);
        story.deploy(store, &[&database]);
        for stack in stacks {
            story.tear_down(stack, json!({}));
            story.check(!story.has_state(stack), "a leftover refuses no stack");
        }
        story.delete_leftovers("Base", all());
        story.stays(&[&password]);

        story.delete_leftovers(store, all());
        story.delete_leftovers("Base", data());
        story.is_gone(&[&database, &password]);
    }
}

#[test]
fn a_table_stays_for_the_trigger_of_a_pool_that_production_uses() {
    let (mut story, table) = (Story::default(), table("Orders"));
    let trigger = function("Trigger").using(&table);
    let pool = pool("Users").naming(&trigger, "LambdaConfig", json!({"PreSignUp": trigger.arn()}));
    story.deploy("Base", &[&table]);
    story.deploy("Auth", &[&trigger, &pool]);
    story.deploy("Prod", &[&function("Api").using(&pool)]);
    story.tear_down("Base", json!({}));
    story.tear_down("Auth", json!({}));
    story.delete_leftovers("Base", data());
    story.stays(&[&pool, &trigger, &table]);

    story.tear_down("Prod", json!({}));
    story.delete_leftovers("Auth", and(data(), "confirmResources", json!([story.id_in_plan("Auth", &trigger)])));
    story.delete_leftovers("Base", data());
    story.is_gone(&[&pool, &trigger, &table]);
}

#[test]
fn the_key_and_the_password_of_an_orphan_in_another_state_stay() {
    let (mut story, key, password, control) = (Story::default(), key("Key"), secret("Password"), key("Control"));
    let orphan = database("Db").encrypted(&key).password(&password).retained();
    story.deploy("Base", &[&key, &password, &control]);
    story.deploy_with_orphans("team/Store", &[&topic("News")], &[&orphan]);
    story.tear_down("Base", json!({}));
    story.delete_leftovers("Base", all());
    story.stays(&[&key, &password]);
    story.is_gone(&[&control]);

    story.delete_by_hand(&orphan);
    story.deploy("team/Store", &[&topic("News")]);
    story.delete_leftovers("Base", data());
    story.is_gone(&[&key, &password]);
}

#[test]
fn an_orphan_keeps_its_key() {
    for policy in ["Retain", "Delete"] {
        let (mut story, key, control) = (Story::default(), key("Key").policy(policy), key("Control").retained());
        let (old, new) = (bucket("Files").encrypted(&key).retained(), bucket("Uploads").encrypted(&control).retained());
        story.deploy_with_orphans("Preview1", &[&key, &control, &new], &[&old]);
        story.tear_down("Preview1", json!({}));
        story.pass_days(15);
        story.tidy();
        story.stays(&[&old, &key]);
        story.is_gone(&[&new, &control]);

        story.delete_by_hand(&old);
        story.tidy();
        story.tidy();
        story.is_gone(&[&key]);
    }
}

#[test]
fn the_key_of_a_final_snapshot_stays_behind_an_alias_of_another_stack() {
    for skips in [false, true] {
        let (mut story, key) = (Story::default(), key("Key"));
        let alias = alias("Orders", &key);
        let database = database("Db").naming(&alias, "KmsKeyId", alias.physical_id());
        story.deploy("Preview1", &[&key]);
        story.deploy("Preview2", &[&alias, &database]);
        story.sweep(json!({"select": {"names": ["Preview*"]}, "skipFinalSnapshot": skips}));
        story.is_gone(&[&database]);
        story.delete_leftovers("Preview1", and(data(), "ifExists", true));
        story.check(
            story.exists(&key) != skips && story.snapshots_of(&database) == usize::from(!skips),
            "the key and the snapshot",
        );
    }
}

#[test]
fn an_adopted_bucket_needs_the_keys_of_all_its_lives() {
    let (mut story, files) = (Story::default(), bucket("Files").retained());
    let (first, second) = (key("First"), key("Second"));
    leave(&mut story, "Preview1", &[&first, &files.encrypted(&first)]);
    story.deploy("Preview2", &[&second, &files.encrypted(&second)]);
    story.pass_days(15);
    story.tidy();
    story.stays(&[&files, &first]);
    story.tear_down("Preview2", json!({}));
    story.tidy();
    story.stays(&[&files, &first, &second]);

    story.pass_days(15);
    story.tidy();
    // A sweep asks once a week about a list of which nothing can go.
    story.pass_days(7);
    story.tidy();
    story.is_gone(&[&files, &first, &second]);
}

/// `retainResources` has kept `inner`, whose stack is gone. `Base` has `outer`, and a table.
fn kept_in(outer: &Part, inner: &Part) -> Story {
    let mut story = Story::default();
    story.deploy("Base", &[outer, &table("Control")]);
    story.deploy("Preview1", &[inner]);
    story.tear_down("Preview1", json!({"retainResources": [inner.logical_id]}));
    story
}

fn containers() -> [(Part, Part); 3] {
    let (catalog, zone, group) = (glue_database("Catalog"), zone("Zone"), security_group("Group"));
    let database = database("Db").naming(&group, "VPCSecurityGroups", json!([group.physical_id()]));
    [(catalog.clone(), glue_table("Events", &catalog)), (zone.clone(), record("Pr1", &zone)), (group, database)]
}

#[test]
fn the_container_or_network_of_a_leftover_stays_in_its_state_until_the_leftover_is_gone() {
    for (outer, inner) in containers() {
        let mut story = kept_in(&outer, &inner);
        let output = story.tear_down("Base", data());
        story.stays(&[&outer, &inner]);
        story.is_gone(&[&table("Control")]);
        story.check(output["result"] == "Partial" && story.has_state("Base"), "the state stays");
        story.check(story.report(&output)["resources"].to_string().contains(&inner.logical_id), "a message names the leftover");

        story.delete_by_hand(&inner);
        story.tear_down("Base", data());
        story.is_gone(&[&outer]);
    }
}

#[test]
fn confirm_resources_deletes_a_container_with_its_leftover() {
    let [(outer, inner), ..] = containers();
    let mut story = kept_in(&outer, &inner);
    story.tear_down("Base", and(data(), "confirmResources", json!([outer.logical_id])));
    story.is_gone(&[&outer, &inner]);
}

#[test]
fn the_parent_of_a_leftover_is_retained_unless_the_leftover_is_gone() {
    for is_gone in [false, true] {
        let topic = topic("Events");
        let subscription = subscription("Hook", &topic);
        let mut story = kept_in(&topic, &subscription);
        if is_gone {
            story.delete_by_hand(&subscription);
        }
        story.tear_down("Base", json!({}));
        story.check(!story.has_state("Base"), "the stack ends");
        if is_gone { story.is_gone(&[&topic]) } else { story.stays(&[&topic, &subscription]) }
    }
}

#[test]
fn a_leftover_makes_no_stack_wait() {
    let (mut story, key, control) = (Story::default(), key("Key"), table("Control"));
    story.deploy("Preview1", &[&key, &control]);
    leave(&mut story, "Store", &[&table("Orders").encrypted(&key).retained()]);
    let output = story.sweep(json!({"select": {"names": ["Preview*"]}}));
    story.check(output["result"] == "Deleted" && !story.has_state("Preview1"), "the sweep deletes the stack");
    story.stays(&[&key]);
    story.is_gone(&[&control]);
}

#[test]
fn a_database_that_stayed_in_its_state_holds_its_key_only_through_its_snapshot() {
    let (mut story, key, group) = (Story::default(), key("Key"), security_group("Group"));
    let database = database("Db").encrypted(&key).naming(&group, "VPCSecurityGroups", json!([group.physical_id()]));
    story.deploy("Preview1", &[&key, &group, &database]);
    story.deploy("Prod", &[&function("Api").using(&database)]);
    story.tear_down("Preview1", json!({}));
    story.tear_down("Prod", json!({}));
    story.tear_down("Preview1", json!({}));
    story.is_gone(&[&database]);
    story.delete_leftovers("Preview1", data());
    story.stays(&[&key]);

    story.delete_leftovers("Preview1", all());
    story.is_gone(&[&key]);
}

#[test]
fn the_key_of_a_table_that_a_deployment_has_removed_stays_until_that_table_is_gone() {
    let (mut story, key) = (Story::default(), key("Key"));
    let old = table("Orders").encrypted(&key).retained();
    story.deploy("Preview1", &[&key, &old]);
    story.deploy("Preview1", &[&key]);
    story.tear_down("Preview1", json!({}));
    story.pass_days(15);
    story.tidy();
    story.stays(&[&old, &key]);

    story.delete_by_hand(&old);
    story.tidy_for_weeks(3);
    story.is_gone(&[&key]);
}

#[test]
fn a_sweep_deletes_two_stacks_that_retain_tables_with_each_others_keys() {
    let (mut story, first, second) = (Story::default(), key("First"), key("Second"));
    let (orders, users) = (table("Orders").encrypted(&second).retained(), table("Users").encrypted(&first).retained());
    story.deploy("Preview1", &[&first, &orders]);
    story.deploy("Preview2", &[&second, &users]);
    story.sweep(json!({"select": {"names": ["Preview*"]}}));
    story.check(!story.has_state("Preview1") && !story.has_state("Preview2"), "both stacks are deleted");
    story.stays(&[&first, &second, &orders, &users]);

    story.pass_days(15);
    story.tidy_for_weeks(4);
    story.is_gone(&[&first, &second, &orders, &users]);
}

#[test]
fn a_stack_that_imports_what_a_leftover_needs_of_its_own_list_retains_it() {
    for (policy, is_used_later) in [("Delete", false), ("Retain", false), ("Retain", true)] {
        let (mut story, orders, runs_as, control) = (Story::default(), table("Orders"), role("Runs"), table("Control"));
        let api = function("Api").using(&orders).naming(&runs_as, "Role", runs_as.arn()).retained();
        story.deploy("Preview1", &[&api, &orders.policy(policy), &runs_as.policy(policy), &control.retained()]);
        if is_used_later {
            story.tear_down("Preview1", json!({}));
            story.start_using("Prod", &api);
            story.tidy();
        } else {
            story.start_using("Prod", &api);
            story.tear_down("Preview1", json!({}));
        }
        leave(&mut story, "Preview2", &[&orders, &runs_as, &control]);
        story.delete_leftovers("Preview2", all());
        story.stays(&[&orders, &runs_as]);
        story.is_gone(&[&control]);

        story.stop_using("Prod");
        story.delete_by_hand(&api);
        story.tidy_for_weeks(6);
        story.is_gone(&[&orders, &runs_as]);
        story.stores_nothing();
    }
}

#[test]
fn an_imported_container_or_network_stays_for_what_was_left_in_it() {
    for (outer, inner) in containers() {
        let mut story = Story::default();
        leave(&mut story, "Preview1", &[&outer.retained(), &inner.retained()]);
        story.import("Base", &outer);
        let output = story.tear_down("Base", all());
        story.stays(&[&outer, &inner]);
        story.check(output["counts"]["blocked"] == 1, "Ebb does not try the delete");

        story.delete_by_hand(&inner);
        story.tear_down("Base", all());
        story.is_gone(&[&outer]);
    }
}

#[test]
fn leftovers_that_no_one_uses_get_no_marks() {
    let (mut story, orders) = (Story::default(), table("Orders").retained());
    leave(&mut story, "Preview1", &[&orders, &bucket("Files").retained(), &function("Api").using(&orders).retained()]);
    story.tidy();
    story.check(story.stored().iter().all(|path| !path.starts_with("ebb/retained/")), "there is no mark");
}

#[test]
fn a_dismissal_protects_the_parent_of_its_resource_at_once() {
    for (is_imported, is_dismissed) in [(false, true), (false, false), (true, true), (true, false)] {
        let (mut story, events) = (Story::default(), topic("Events"));
        let hook = subscription("Hook", &events).retained();
        if is_imported {
            leave(&mut story, "Preview1", &[&events.retained(), &hook]);
            story.import("Base", &events);
        } else {
            story.deploy("Base", &[&events]);
            leave(&mut story, "Preview1", &[&hook]);
        }
        if is_dismissed {
            story.dismiss("Preview1", &hook);
        }
        story.tear_down("Base", json!({}));
        if is_dismissed { story.stays(&[&events, &hook]) } else { story.is_gone(&[&events]) }
    }
}
