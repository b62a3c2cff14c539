//! A plan names the choices that its confirmation overrides.

use ebb_tests::sim::lives::Story;
use ebb_tests::sim::lives::parts::{bucket, emptier, function, nested_stack, table};
use serde_json::{Value, json};

use crate::{all, and, leave};

fn confirming(names: &[&str], only_leftovers: bool) -> Value {
    let options = and(all(), "confirmResources", names);
    if only_leftovers { and(options, "onlyLeftovers", true) } else { options }
}

/// The logical IDs of the resources that the plan of this request shows as overridden.
fn overridden(story: &mut Story, stack: &str, request: Value) -> Vec<String> {
    let plan = story.tear_down(stack, and(request, "dryRun", true));
    let groups = plan["effects"].as_array().unwrap().iter().filter(|group| group["kind"] == "choiceOverridden");
    let ids = groups.flat_map(|group| group["resources"].as_array().unwrap()).map(|one| one["id"].as_str().unwrap());
    ids.map(|id| id.split(['/', '@']).nth(1).unwrap().to_owned()).collect()
}

#[test]
fn a_plan_names_saved_or_dismissed_data_and_no_other_confirmed_resource() {
    let orders = table("Orders").retained();
    let users = table("Users").retained();
    for is_dismissed in [true, false] {
        for only_leftovers in [true, false] {
            let mut story = Story::default();
            leave(&mut story, "Shop", &[&orders, &users]);
            if is_dismissed {
                story.dismiss("Shop", &orders);
            } else {
                story.retain("Shop", &["Orders"]);
            }
            if !only_leftovers {
                story.deploy("Shop", &[&orders, &users]);
            }
            let request = confirming(&["Orders", "Users"], only_leftovers);
            assert_eq!(overridden(&mut story, "Shop", request.clone()), [&*orders.logical_id], "{story}");
            let output = story.tear_down("Shop", request);
            story.check(output["warningKinds"]["LostData"].to_string().contains("Orders"), "a run without a plan warns");
            story.is_gone(&[&orders, &users]);
        }
    }
}

#[test]
fn a_choice_after_the_plan_stops_its_teardown_and_a_new_plan_does_not() {
    let orders = table("Orders").retained();
    for only_leftovers in [true, false] {
        let mut story = Story::default();
        story.deploy("Shop", &[&orders]);
        if only_leftovers {
            story.tear_down("Shop", json!({}));
        }
        let request = confirming(&["Orders"], only_leftovers);
        for stays in [true, false] {
            let plan = story.tear_down("Shop", and(request.clone(), "dryRun", true));
            story.retain("Shop", &["Orders"]);
            story.tear_down("Shop", and(request.clone(), "plan", plan["plan"]["id"].clone()));
            story.check(story.exists(&orders) == stays, "only a plan that shows the choice deletes the table");
        }
    }
}

#[test]
fn a_plan_names_a_confirmed_handler_of_saved_data() {
    let mut story = Story::default();
    let uploads = bucket("Uploads");
    let handler = function("Handler");
    let emptier = emptier(&uploads, &handler);
    story.deploy("Shop", &[&uploads, &handler, &emptier]);
    story.retain("Shop", &["Uploads"]);
    assert_eq!(overridden(&mut story, "Shop", confirming(&[&emptier.logical_id], false)), [&*emptier.logical_id], "{story}");
}

#[test]
fn the_plan_of_a_saved_nested_stack_names_its_data() {
    let mut story = Story::default();
    let orders = table("Orders");
    story.deploy("Shop~Store", &[&orders]);
    story.deploy("Shop", &[&nested_stack("Shop", "Store")]);
    assert_eq!(overridden(&mut story, "Shop~Store", json!({"allowNestedChild": true})), [""; 0]);
    story.retain("Shop", &["Store"]);
    assert_eq!(overridden(&mut story, "Shop~Store", json!({"allowNestedChild": true})), [&*orders.logical_id]);
}
