//! A leftover protects what it needs also if Ebb could not read the state or the list that has it.

use ebb_tests::sim::lives::parts::{database, secret, table};
use ebb_tests::sim::lives::{Part, Story};
use serde_json::json;

use crate::{all, leave};

const STATE: &str = "cdkd/Preview2/us-east-1/state.json";
const LIST: &str = "ebb/leftovers/cdkd/Preview2/us-east-1.json";

/// Leaves a database while the object `key` is damaged. It has only the name of its password, which leads to no mark.
fn leave_database(story: &mut Story, login: &Part, key: &str) {
    let name = login.arn().rsplit(':').next().unwrap().rsplit_once('-').unwrap().0;
    let reference = format!("{{{{resolve:secretsmanager:{name}:SecretString:password::}}}}");
    story.deploy("Preview1", &[&database("Db").naming(login, "MasterUserPassword", reference).retained()]);
    story.while_damaged(key, |story| drop(story.tear_down("Preview1", json!({}))));
    story.check(!story.has_state("Preview1"), "the stack ends");
}

#[test]
fn the_teardown_of_a_repaired_stack_and_its_plan_retain_what_a_leftover_needs() {
    let (mut story, login, control) = (Story::default(), secret("Login"), table("Control"));
    story.deploy("Preview2", &[&login, &control]);
    leave_database(&mut story, &login, STATE);
    let plan = story.tear_down("Preview2", json!({"dryRun": true}));
    story.check(plan["counts"]["retained"] == 1, "the plan retains the secret");
    story.tear_down("Preview2", json!({"plan": plan["plan"]["id"]}));
    story.delete_leftovers("Preview2", all());
    story.stays(&[&login]);
    story.is_gone(&[&control]);

    story.tidy_for_weeks(8);
    story.is_gone(&[&login]);
    story.stores_nothing();
}

#[test]
fn a_run_for_a_repaired_list_retains_it_until_the_leftover_is_gone() {
    let (mut story, login, control) = (Story::default(), secret("Login").retained(), table("Control").retained());
    leave(&mut story, "Preview2", &[&login, &control]);
    leave_database(&mut story, &login, LIST);
    story.delete_leftovers("Preview2", all());
    story.stays(&[&login]);
    story.is_gone(&[&control]);

    story.delete_leftovers("Preview1", all());
    story.delete_leftovers("Preview2", all());
    story.is_gone(&[&login]);
}

#[test]
fn confirm_resources_deletes_it() {
    let (mut story, login) = (Story::default(), secret("Login"));
    story.deploy("Preview2", &[&login]);
    leave_database(&mut story, &login, STATE);
    story.tear_down("Preview2", json!({"confirmResources": [login.logical_id]}));
    story.is_gone(&[&login]);
}

#[test]
fn the_repaired_stack_is_refused_while_the_list_of_the_leftover_is_unreadable() {
    let (mut story, login, control) = (Story::default(), secret("Login"), table("Control"));
    story.deploy("Preview2", &[&login, &control]);
    leave_database(&mut story, &login, STATE);
    story.while_damaged("ebb/leftovers/cdkd/Preview1/us-east-1.json", |story| {
        let output = story.tear_down("Preview2", json!({}));
        story.check(output["message"].as_str().unwrap().contains("Preview1/us-east-1.json"), "the refusal names the list");
        story.stays(&[&login, &control]);
    });
    story.tear_down("Preview2", json!({}));
    story.stays(&[&login]);
    story.is_gone(&[&control]);
}
