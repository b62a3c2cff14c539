//! What the list, the history and the mail say needs a person after a night.

use ebb_api::query::Place;
use ebb_render::command::Ebb;
use ebb_tests::sim::executions::Kind;
use ebb_tests::sim::lives::Story;
use ebb_tests::sim::lives::parts::{bucket, grant, key, role, table, topic};
use serde_json::json;

use crate::leave;

fn needs_attention(story: &Story, stack: &str) -> bool {
    ebb_render::list::needs_attention(&story.in_list(stack).unwrap())
}

/// Ten days after its last push, `PreviewApi` is deployed during the `run`. It imports from `PreviewData`.
fn deployed_during(run: impl FnOnce(&mut Story)) -> Story {
    let (mut story, orders) = (Story::default(), table("Orders"));
    let news = topic("News").with("Tags", json!([{"Key": "ttl", "Value": "3d"}]));
    story.deploy("PreviewData", &[&orders]);
    story.deploy("PreviewApi", &[&news]);
    story.import_value("PreviewApi", "PreviewData", &orders);
    story.pass_days(10);
    story.begin_deployment("PreviewApi");
    run(&mut story);
    story.check(needs_attention(&story, "PreviewApi"), "the deployment may still fail");
    story.deploy("PreviewApi", &[&news, &topic("More")]);
    story.end_deployment("PreviewApi");
    story
}

#[test]
fn a_deployment_ends_what_a_sweep_by_age_or_lifetime_has_wanted() {
    for select in [json!({"names": ["Preview*"], "olderThan": "3d"}), json!({"lifetimeTag": "ttl"})] {
        let story = deployed_during(|story| drop(story.sweep(json!({ "select": select }))));
        story.check(!needs_attention(&story, "PreviewApi"), "the fresh stack needs no one");
        story.check(!needs_attention(&story, "PreviewData"), "neither does the one that has waited for it");
        for mail in [Kind::Sweep, Kind::Teardown].map(|kind| story.last_mail(kind)) {
            assert!(mail.contains("ebb list PreviewApi") && !mail.contains("ebb destroy"), "{mail}");
        }
    }
}

#[test]
fn a_stack_that_someone_has_named_still_needs_attention() {
    let by_name = deployed_during(|story| drop(story.tear_down("PreviewApi", json!({}))));
    let by_pattern = deployed_during(|story| drop(story.sweep(json!({"select": {"names": ["Preview*"]}}))));
    for story in [by_name, by_pattern] {
        story.check(needs_attention(&story, "PreviewApi"), "its pull request is closed all the same");
        assert!(story.last_mail(Kind::Teardown).contains("ebb destroy PreviewApi --lock-wait"));
    }
}

#[test]
fn the_history_has_the_leftovers_for_which_the_output_had_no_room() {
    let mut story = Story::default();
    let tables = Vec::from_iter((0..30).map(|n| (format!("Preview{n}"), table(&format!("Orders{n}")).retained())));
    for (stack, table) in &tables {
        story.deploy_with_orphans(stack, &[], &[table]);
        story.tear_down(stack, json!({}));
    }
    story.pass_days(15);
    let listed = story.tidy()["stuck"].as_array().map_or(0, Vec::len);
    let shown = |story: &Story| story.failed_runs().iter().map(|run| run.stuck.len()).sum::<usize>();
    story.check(listed < 30 && shown(&story) == 30, &format!("30 in the history, though the output has {listed}"));
    for (stack, table) in &tables {
        story.dismiss(stack, table);
    }
    assert_eq!(shown(&story), 0);
}

#[test]
fn a_quiet_mail_omits_mutual_grants_and_keys_that_rightly_stay() {
    let (mut story, key) = (Story::default(), key("Key").retained());
    let [orders, users] = ["Orders", "Users"].map(table);
    let [one, other] = ["One", "Other"].map(role);
    story.deploy("PreviewA", &[&orders, &one, &grant(&one, &users)]);
    story.deploy("PreviewB", &[&users, &other, &grant(&other, &orders)]);
    let output = story.sweep(json!({"select": {"names": ["Preview*"]}}));
    story.check(output["warnings"].to_string().contains("need one another"), "the output has the cycle");
    let mail = story.last_mail(Kind::Sweep);
    assert!(mail.contains("You have nothing to do") && !mail.contains("one another"), "{mail}");

    let files = bucket("Files").encrypted(&key).retained();
    leave(&mut story, "PreviewC", &[&key, &files]);
    story.dismiss("PreviewC", &files);
    story.pass_days(15);
    let output = story.tidy();
    story.check(output["counts"]["unchanged"] == 1, "the output has the list");
    let mail = story.last_mail(Kind::Sweep);
    assert!(mail.contains("You have nothing to do") && !mail.contains("Key"), "{mail}");
}

#[test]
fn a_sweep_by_age_hides_neither_a_teardown_by_name_nor_what_that_was_to_retain() {
    let story = deployed_during(|story| {
        story.tear_down("PreviewApi", json!({"retainResources": [topic("News").logical_id]}));
        story.sweep(json!({"select": {"names": ["Preview*"], "olderThan": "3d"}}));
    });
    let row = story.in_list("PreviewApi").unwrap();
    let commands = ebb_cli::typed::commands_in_list(&row, &Place::default(), &Ebb::default());
    story.check(commands.len() == 1 && commands[0].command.contains("--retain-resource News"), &format!("{commands:?}"));
}
