//! Data stays while another stack is granted access to it.

use ebb_tests::sim::lives::parts::{bucket, database, grant, key, role, secret, security_group, table, topic};
use ebb_tests::sim::lives::{Part, Story};
use serde_json::{Value, json};

use crate::{all, and, data, leave};

fn deploy_grant(story: &mut Story, stack: &str, to: &Part) {
    let role = role(&format!("{stack}Reader"));
    story.deploy(stack, &[&role, &grant(&role, to)]);
}

fn grant_for_previews() -> Value {
    and(data(), "select", json!({"names": ["Preview*"]}))
}

#[test]
fn a_grant_retains_data_until_it_is_gone_and_then_tidy_deletes_it_after_its_time() {
    let control = table("Control");
    for part in [table("Orders"), bucket("Uploads"), key("Key"), secret("Token")] {
        let mut story = Story::default();
        story.deploy("Preview1", &[&part, &control]);
        deploy_grant(&mut story, "Staging", &part);
        story.sweep(grant_for_previews());
        story.is_gone(&[&control]);
        story.tidy_for_weeks(3);
        let output = story.tidy();
        story.check(output["stuck"].is_null(), "no one is called");
        story.tear_down("Staging", json!({}));
        story.tidy_for_weeks(2);
        story.stays(&[&part]);
        story.tidy_for_weeks(2);
        story.is_gone(&[&part]);
    }
}

#[test]
fn a_later_grant_protects_a_leftover_and_its_key() {
    let mut story = Story::default();
    let key = key("Key");
    let orders = table("Orders").encrypted(&key).retained();
    let control = table("Control").retained();
    leave(&mut story, "Preview1", &[&key, &orders, &control]);
    deploy_grant(&mut story, "Staging", &orders);
    story.delete_leftovers("Preview1", all());
    story.stays(&[&orders, &key]);
    story.is_gone(&[&control]);
    story.delete_leftovers("Preview1", and(all(), "confirmResources", json!([orders.logical_id])));
    story.is_gone(&[&orders, &key]);
}

#[test]
fn only_a_grant_that_names_data_retains_it() {
    let uploads = bucket("Uploads");
    let news = topic("News");
    for (part, resource, stays) in [
        (&uploads, format!("{}/*", uploads.arn()), true),
        (&table("Orders"), "arn:aws:dynamodb:*:*:table/Shop-*".to_owned(), false),
        (&news, news.arn().to_owned(), false),
    ] {
        let mut story = Story::default();
        let mut policy = grant(&role("Reader"), part);
        policy.row["properties"]["PolicyDocument"]["Statement"][0]["Resource"] = resource.into();
        story.deploy("Staging", &[&role("Reader"), &policy]);
        leave(&mut story, "Preview1", &[part]);
        story.check(story.exists(part) == stays, &format!("it stays: {stays}"));
    }
}

#[test]
fn a_granted_database_holds_its_network_until_it_is_confirmed() {
    let mut story = Story::default();
    let group = security_group("Group");
    let database = database("Db").naming(&group, "VPCSecurityGroups", json!([group.physical_id()]));
    story.deploy("Preview1", &[&database, &group]);
    deploy_grant(&mut story, "Staging", &database);
    let output = story.tear_down("Preview1", data());
    story.check(output["result"] == "Partial", "the group stays in the stack");
    story.stays(&[&database, &group]);
    story.tear_down("Preview1", json!({"confirmResources": [database.logical_id]}));
    story.is_gone(&[&database, &group]);
}

#[test]
fn one_sweep_deletes_a_whole_preview_however_its_stacks_are_tied() {
    let orders = table("Orders");
    let sessions = table("Sessions");
    for tie in ["nothing", "a grant", "a use", "an import"] {
        for (reader, owner) in [("PreviewA", "PreviewB"), ("PreviewB", "PreviewA")] {
            let mut story = Story::default();
            story.deploy(reader, &[&sessions, &role("Reader"), &grant(&role("Reader"), &orders)]);
            story.deploy(owner, &[&orders]);
            match tie {
                "a grant" => story.deploy(owner, &[&orders, &role("Owner"), &grant(&role("Owner"), &sessions)]),
                "a use" => story.start_using(owner, &sessions),
                "an import" => story.import_value(owner, reader, &sessions),
                _ => {}
            }
            let plan = story.sweep(and(grant_for_previews(), "dryRun", true));
            story.sweep(and(grant_for_previews(), "plan", plan["sweepId"].clone()));
            story.is_gone(&[&orders, &sessions]);
            story.check(!story.has_state(reader) && !story.has_state(owner), "both stacks end");
        }
    }
}

#[test]
fn the_grant_of_a_producer_counts_if_the_sweep_does_not_delete_it() {
    let mut story = Story::default();
    let orders = table("Orders");
    let control = table("Control");
    story.deploy("Preview1", &[&orders, &control]);
    deploy_grant(&mut story, "Staging", &orders);
    story.import_value("Preview1", "Staging", &role("StagingReader"));
    story.sweep(grant_for_previews());
    story.stays(&[&orders]);
    story.is_gone(&[&control]);
}

#[test]
fn a_sweep_ignores_the_grant_of_a_producer_only_if_it_can_delete_that() {
    let orders = table("Orders");
    let sessions = table("Sessions");
    let carts = table("Carts");
    for protected in [None, Some(&sessions), Some(&carts)] {
        let mut story = Story::default();
        story.deploy("PreviewCore", &[&sessions, &role("Reader"), &grant(&role("Reader"), &orders)]);
        story.deploy("PreviewWeb", &[&orders]);
        story.deploy("PreviewJobs", &[&carts]);
        // More importers than start at once.
        let more = ["Preview1", "Preview2", "Preview3", "Preview4", "Preview5"];
        for stack in more {
            story.deploy(stack, &[&topic(stack)]);
        }
        for stack in ["PreviewWeb", "PreviewJobs"].into_iter().chain(more) {
            story.import_value(stack, "PreviewCore", &sessions);
        }
        if let Some(part) = protected {
            story.protect(part);
        }
        story.sweep(grant_for_previews());
        story.check(!story.has_state("PreviewWeb") && !story.has_state("Preview5"), "the importers are deleted");
        story.check(
            [story.exists(&orders), story.has_state("PreviewCore")] == [protected.is_some(); 2],
            "the table stays with Core",
        );
    }
}

#[test]
fn a_bound_sweep_does_not_count_on_a_stack_that_is_beyond_the_plan() {
    let orders = table("Orders");
    let sessions = table("Sessions");
    for (has_import, is_beyond) in [(true, true), (false, true), (true, false), (false, false)] {
        let mut story = Story::default();
        story.deploy("PreviewCore", &[&sessions, &role("Reader"), &grant(&role("Reader"), &orders)]);
        story.deploy("PreviewWeb", &[&orders, &role("Web"), &grant(&role("Web"), &sessions)]);
        if has_import {
            story.import_value("PreviewWeb", "PreviewCore", &sessions);
        }
        let request = and(grant_for_previews(), "removeProtection", true);
        let plan = story.sweep(and(request.clone(), "dryRun", true));
        if is_beyond {
            story.protect(&sessions);
        }
        story.sweep(and(request, "plan", plan["sweepId"].clone()));
        story.check([story.exists(&orders), story.has_state("PreviewCore")] == [is_beyond; 2], "the table stays with Core");
    }
}
