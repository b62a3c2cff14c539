//! A retained nested stack moves to a name that fits the patterns of its parent. Whatever has protected it goes on to do so.

use ebb_testing::RealBucket;
use ebb_tests::sim::lives::parts::{nested_stack, table};
use ebb_tests::sim::lives::{Part, Story};
use serde_json::{Value, json};

use crate::{all, and, data};

const PARENT: &str = "Shop-pr-4-Api";
const NESTED: &str = "Shop-pr-4-Api~Inner";
const MOVED: &str = "Shop-pr-4-Api-Inner-retained-f54c3abaee1e";

#[derive(Clone, Copy, Debug)]
enum Mover {
    Cdkd,
    Ebb,
}

fn moved_by_cdkd() -> Value {
    RealBucket::read("retained-nested").state(MOVED)
}

fn orders() -> Part {
    Part::recorded("Orders", &moved_by_cdkd()["resources"]["Orders"])
}

/// Deploys the app as it was before cdkd has moved its nested stack.
fn deploy(story: &mut Story, policy: &str) {
    let mut nested = moved_by_cdkd();
    nested.as_object_mut().unwrap().remove("detachedFrom");
    (nested["stackName"], nested["parentStack"]) = (NESTED.into(), PARENT.into());
    (nested["parentLogicalId"], nested["parentRegion"]) = ("Inner".into(), nested["region"].clone());
    story.deploy_state(&nested);
    story.deploy(PARENT, &[&nested_stack(PARENT, "Inner").policy(policy), &table("Control")]);
}

/// A push removes the nested stack, or Ebb tears its parent down.
fn move_it(story: &mut Story, mover: Mover) {
    match mover {
        Mover::Cdkd => {
            story.remove_state(NESTED);
            story.deploy_state(&moved_by_cdkd());
            story.deploy(PARENT, &[&table("Control")]);
        }
        Mover::Ebb => _ = story.tear_down(PARENT, data()),
    }
    story.check(story.has_state(MOVED) && !story.has_state(NESTED), "the state has moved");
}

fn night(story: &mut Story, options: Value) -> Value {
    story.sweep(and(options, "select", json!({"names": ["Shop-pr-*"]})))
}

#[test]
fn ebb_moves_it_to_the_state_that_cdkd_would_write() {
    let mut story = Story::default();
    deploy(&mut story, "Retain");
    let plan = story.tear_down(PARENT, json!({"dryRun": true}));
    story.check(story.report(&plan).to_string().contains(MOVED) && !story.has_state(MOVED), "the plan only names the move");
    move_it(&mut story, Mover::Ebb);
    let (mut by_ebb, mut by_cdkd) = (story.state(MOVED), moved_by_cdkd());
    (by_ebb["lastModified"], by_cdkd["lastModified"]) = (Value::Null, Value::Null);
    assert_eq!(by_ebb, by_cdkd);
    story.stays(&[&orders()]);
}

#[test]
fn only_a_night_that_deletes_what_is_retained_deletes_it() {
    for mover in [Mover::Cdkd, Mover::Ebb] {
        let mut story = Story::default();
        deploy(&mut story, "Retain");
        move_it(&mut story, mover);
        let output = night(&mut story, data());
        story.check(output["exitCode"] == 0, "the night calls no one");
        story.stays(&[&orders()]);
        story.is_gone(&[&table("Control")]);

        night(&mut story, all());
        story.is_gone(&[&orders()]);
    }
}

#[test]
fn a_teardown_by_its_name_is_refused_with_a_way_out() {
    let mut story = Story::default();
    deploy(&mut story, "Retain");
    move_it(&mut story, Mover::Cdkd);
    let refused = story.tear_down(MOVED, data());
    story.check(refused["result"] == "NestedChild", "the teardown is refused");
    story.stays(&[&orders()]);
    story.tear_down(MOVED, refused["choices"][0]["set"].clone());
    story.is_gone(&[&orders()]);
}

#[test]
fn what_someone_has_saved_before_the_move_outlives_every_night() {
    for (name, policy, mover) in [
        ("Inner", "Retain", Mover::Cdkd),
        ("Inner", "Delete", Mover::Ebb),
        ("Orders", "Retain", Mover::Cdkd),
        ("Orders", "Retain", Mover::Ebb),
    ] {
        let mut story = Story::default();
        deploy(&mut story, policy);
        assert!(story.retain(PARENT, &[name]).is_complete(), "{story}");
        move_it(&mut story, mover);
        for _ in 0..2 {
            let output = night(&mut story, all());
            story.check(output["exitCode"] == 0, "the night calls no one");
            story.pass_days(15);
            story.sweep(and(and(all(), "onlyLeftovers", true), "select", json!({"names": ["Shop-pr-*"], "olderThan": "14d"})));
        }
        story.stays(&[&orders()]);
        story.is_gone(&[&table("Control")]);
    }
}

#[test]
fn a_teardown_that_names_it_confirms_its_saving_but_not_that_of_its_data() {
    for (saved, stays) in [("Inner", false), ("Orders", true)] {
        let mut story = Story::default();
        deploy(&mut story, "Retain");
        assert!(story.retain(PARENT, &[saved]).is_complete(), "{story}");
        move_it(&mut story, Mover::Ebb);
        story.tear_down(MOVED, json!({"allowNestedChild": true}));
        story.check(!story.has_state(MOVED) && story.exists(&orders()) == stays, "only data that is saved itself stays");
    }
}

#[test]
fn the_confirmed_delete_of_its_next_life_does_not_end_its_saving() {
    for (stack, options) in
        [(PARENT, and(all(), "confirmResources", json!(["Inner"]))), (NESTED, json!({"allowNestedChild": true}))]
    {
        let mut story = Story::default();
        deploy(&mut story, "Retain");
        move_it(&mut story, Mover::Ebb);
        assert!(story.retain(PARENT, &["Inner"]).is_complete(), "{story}");
        story.deploy(NESTED, &[&table("Second")]);
        story.deploy(PARENT, &[&nested_stack(PARENT, "Inner").retained()]);
        story.tear_down(stack, options);
        story.is_gone(&[&table("Second")]);
        night(&mut story, all());
        story.stays(&[&orders()]);
    }
}

#[test]
fn a_dismissal_outlives_every_night() {
    let mut story = Story::default();
    deploy(&mut story, "Retain");
    move_it(&mut story, Mover::Ebb);
    story.dismiss(PARENT, &nested_stack(PARENT, "Inner"));
    night(&mut story, all());
    story.stays(&[&orders()]);
}

#[test]
fn the_keep_of_its_parent_counts_until_it_ends() {
    let mut story = Story::default();
    deploy(&mut story, "Retain");
    move_it(&mut story, Mover::Cdkd);
    story.keep_for_a_day(PARENT);
    let output = night(&mut story, all());
    story.check(output["exitCode"] == 0, "the night calls no one");
    let refused = story.tear_down(MOVED, json!({"allowNestedChild": true}));
    story.check(!refused.to_string().contains(&format!("ebb release {MOVED}")), "no one advises a release that does nothing");
    story.check(story.in_list(MOVED).unwrap().has_misnamed_keep(), "the list offers none either");
    story.stays(&[&orders()]);
    story.pass_days(2);
    night(&mut story, all());
    story.is_gone(&[&orders()]);
}

#[test]
fn a_guardrail_on_the_name_of_its_parent_counts() {
    for (denied, stays) in [(PARENT, true), ("Shop-pr-4-Web", false)] {
        let mut story = Story::configured(&[("EBB_DENY_STACKS", denied)]);
        deploy(&mut story, "Retain");
        move_it(&mut story, Mover::Cdkd);
        night(&mut story, all());
        story.tear_down(MOVED, json!({"allowNestedChild": true}));
        story.check(story.exists(&orders()) == stays, "only the guardrail on its parent protects it");
    }
}

#[test]
fn one_with_exports_stays_under_its_name_with_a_warning() {
    let mut story = Story::default();
    deploy(&mut story, "Retain");
    let mut nested = story.state(NESTED);
    (nested["outputs"], nested["exportNames"]) = (json!({"Shared": "value"}), json!(["Shared"]));
    story.deploy_state(&nested);
    let output = story.tear_down(PARENT, data());
    story.check(story.has_state(NESTED) && !story.has_state(MOVED) && !story.has_state(PARENT), "only the parent goes");
    story.check(output["warnings"].to_string().contains("has exports"), "a warning says why");
}

#[test]
fn the_next_teardown_finishes_a_move_that_was_interrupted() {
    for (policy, options) in [("Retain", data()), ("Delete", json!({"retainResources": ["Inner"]}))] {
        let mut story = Story::default();
        deploy(&mut story, policy);
        story.deny(Some(|operation, key| operation.starts_with("Delete") && key.ends_with("~Inner/us-east-1/state.json")));
        story.tear_down(PARENT, options);
        story.check(story.has_state(PARENT) && story.state(NESTED)["detachingTo"] == MOVED, "the move has only begun");
        story.deny(None);
        move_it(&mut story, Mover::Ebb);
        story.check(story.state(MOVED)["detachedFrom"]["complete"] == true && !story.has_state(PARENT), "all is done");
        story.stays(&[&orders()]);
    }
}

#[test]
fn a_move_that_lacks_only_its_last_step_ends_with_the_parent() {
    for options in [data(), all()] {
        let mut story = Story::default();
        deploy(&mut story, "Retain");
        let mut copy = moved_by_cdkd();
        copy["detachedFrom"].as_object_mut().unwrap().remove("complete");
        story.deploy_state(&copy);
        story.remove_state(NESTED);
        story.tear_down(PARENT, options);
        story.check(story.state(MOVED)["detachedFrom"]["complete"] == true && !story.has_state(PARENT), "all is done");
    }
}

#[test]
fn the_leftover_of_its_parent_leads_to_its_new_name() {
    let mut story = Story::default();
    deploy(&mut story, "Retain");
    move_it(&mut story, Mover::Ebb);
    let why = story.listed(PARENT)[0].never().unwrap().why;
    assert!(why.contains(MOVED) && why.contains("allowNestedChild"), "{why}");
}

#[test]
fn no_restore_is_offered_under_its_name_because_no_app_has_that_stack() {
    for (stack, can_come_back) in [(MOVED, false), (PARENT, true)] {
        let mut story = Story::default();
        story.deploy(stack, &[&table("Orders").retained()]);
        story.tear_down(stack, data());
        let ways = story.leftovers(stack, Vec::new()).ways_back;
        assert_eq!(ways.iter().flat_map(|ways| &ways.with_data).any(|way| !way.import.is_empty()), can_come_back, "{stack}");
    }
}
