//! Whoever asks Ebb to save data has saved it, or hears that they have not.

use std::time::Duration;

use ebb_tests::sim::lives::parts::{
    bucket, custom_resource, database, emptier, function, glue_database, glue_table, key, nested_stack, record, role, secret,
    security_group, table, topic, zone,
};
use ebb_tests::sim::lives::{Part, Story, saving_in};
use serde_json::{Value, json};

use crate::{all, and, data, leave};

/// The guide's two schedules, with all options.
fn sweep_and_tidy(story: &mut Story) {
    story.pass_days(2);
    story.sweep(and(all(), "select", json!({"names": ["Preview*"]})));
    story.pass_days(15);
    story.tidy();
}

fn retaining(name: &str) -> Value {
    json!({"retainResources": [name]})
}

#[test]
fn retain_saves_deployed_and_leftover_data_with_its_key_until_it_is_confirmed() {
    for is_leftover in [false, true] {
        let mut story = Story::default();
        let policy = if is_leftover { "Retain" } else { "Delete" };
        let key = key("Key");
        let orders = table("Orders").encrypted(&key).policy(policy);
        let control = table("Control").policy(policy);
        story.deploy("Preview1", &[&orders, &key, &control]);
        if is_leftover {
            story.tear_down("Preview1", json!({}));
        }
        let saving = story.retain("Preview1", &["Orders"]);
        assert!(saving.is_complete(), "{story}");
        assert_eq!((saving.chosen[0].what.as_str(), saving.chosen[0].is_leftover), ("table Orders", is_leftover));
        assert_eq!(saving.keys, [format!("Key ({})", key.physical_id())]);
        sweep_and_tidy(&mut story);
        story.stays(&[&orders, &key]);
        story.is_gone(&[&control]);
        story.check(story.listed("Preview1").iter().filter(|entry| entry.is_saved()).count() == 1, "the list shows it as saved");

        story.delete_leftovers("Preview1", and(all(), "confirmResources", json!(["Orders"])));
        story.is_gone(&[&orders, &key]);
        story.tidy_for_weeks(6);
        story.stores_nothing();
    }
}

#[test]
fn a_confirmed_teardown_of_saved_data_deletes_its_key_and_leaves_no_mark() {
    let mut story = Story::default();
    let key = key("Key");
    let orders = table("Orders").encrypted(&key);
    story.deploy("Preview1", &[&orders, &key]);
    story.retain("Preview1", &["Orders"]);
    story.tear_down("Preview1", json!({"confirmResources": ["Orders"]}));
    story.is_gone(&[&orders, &key]);
    story.tidy_for_weeks(6);
    story.stores_nothing();
}

#[test]
fn a_name_saves_the_deployed_copy_and_the_snapshot_of_an_earlier_life_but_a_teardown_only_its_own() {
    for by_command in [true, false] {
        let mut story = Story::default();
        let first = database("Db");
        let second = first.namesake();
        leave(&mut story, "Preview1", &[&first]);
        story.deploy("Preview1", &[&second]);
        let saving =
            if by_command { story.retain("Preview1", &["Db"]) } else { saving_in(&story.tear_down("Preview1", retaining("Db"))) };
        assert_eq!(saving.chosen.len(), 1 + usize::from(by_command), "{story}");
        sweep_and_tidy(&mut story);
        story.stays(&[&second]);
        story.check(story.snapshots_of(&first) == usize::from(by_command), "the snapshot stays only if it is saved");
    }
}

#[test]
fn the_key_of_another_stack_stays_after_cdkd_has_destroyed_the_stack_of_saved_data() {
    for is_saved in [true, false] {
        let mut story = Story::default();
        let key = key("Key");
        story.deploy("Keys", &[&key]);
        story.deploy("Preview1", &[&bucket("Uploads").encrypted(&key).retained()]);
        if is_saved {
            story.retain("Preview1", &["Uploads"]);
        }
        story.destroy_with_cdkd("Preview1");
        story.tear_down("Keys", json!({}));
        story.check(story.exists(&key) == is_saved, "only the key of saved data stays");
    }
}

#[test]
fn data_in_a_nested_stack_is_saved_by_either_stack_or_with_the_whole_nested_one() {
    for (stack, name) in [("Preview1", "Preview1~Store/Orders"), ("Preview1~Store", "Orders"), ("Preview1", "Store")] {
        let mut story = Story::default();
        story.deploy("Preview1~Store", &[&table("Orders")]);
        story.deploy("Preview1", &[&nested_stack("Preview1", "Store"), &table("Control")]);
        assert!(story.retain(stack, &[name]).is_complete(), "{story}");
        sweep_and_tidy(&mut story);
        story.stays(&[&table("Orders")]);
        story.is_gone(&[&table("Control")]);
    }
}

#[test]
fn a_name_in_aws_saves_the_deployed_table_although_the_list_has_a_dead_one() {
    let mut story = Story::default();
    let old = table("Orders").retained();
    let new = old.namesake().policy("Delete");
    leave(&mut story, "Preview1", &[&old]);
    story.delete_by_hand(&old);
    story.deploy("Preview1", &[&new, &table("Control")]);
    let saving = story.retain("Preview1", &[new.physical_id()]);
    assert!(saving.is_complete() && !saving.chosen[0].is_leftover, "{story}");
    story.tidy_for_weeks(3);
    sweep_and_tidy(&mut story);
    story.stays(&[&new]);
    story.is_gone(&[&table("Control")]);
}

#[test]
fn a_saving_covers_a_table_that_is_restored_before_or_after_it() {
    for is_restored_first in [true, false] {
        let mut story = Story::default();
        let old = table("Orders");
        let restored = old.namesake();
        story.deploy("Preview1", &[&old]);
        story.delete_by_hand(&old);
        if is_restored_first {
            story.create_by_hand(&restored);
        }
        story.retain("Preview1", &["Orders"]);
        story.pass_days(1);
        story.deploy("Preview1", &[&restored]);
        sweep_and_tidy(&mut story);
        story.stays(&[&restored]);
    }
}

#[test]
fn every_choice_for_a_leftover_covers_a_restored_table_but_a_dismissal_no_later_one() {
    for how in ["retainResources", "retain", "retain again", "dismiss"] {
        for is_restored_first in [true, false] {
            let mut story = Story::default();
            let old = table("Orders").retained();
            let restored = old.namesake().policy("Delete");
            story.deploy("Preview1", &[&old]);
            if how != "retainResources" {
                story.tear_down("Preview1", json!({}));
            }
            if how == "retain again" {
                story.retain("Preview1", &["Orders"]);
            }
            story.pass_days(1);
            if is_restored_first {
                story.delete_by_hand(&old);
                story.create_by_hand(&restored);
            }
            match how {
                "retain" | "retain again" => _ = story.retain("Preview1", &["Orders"]),
                "dismiss" => story.dismiss("Preview1", &old),
                _ => _ = story.tear_down("Preview1", retaining("Orders")),
            }
            story.tidy_for_weeks(3);
            if !is_restored_first {
                story.delete_by_hand(&old);
            }
            story.deploy("Preview2", &[&restored]);
            sweep_and_tidy(&mut story);
            let stays = is_restored_first || how != "dismiss";
            story.check(story.exists(&restored) == stays, &format!("after {how}, it stays: {stays}"));
            if stays {
                story.delete_leftovers("Preview2", and(all(), "confirmResources", json!(["Orders"])));
                story.is_gone(&[&restored]);
            }
        }
    }
}

#[test]
fn nothing_is_stored_of_a_saved_leftover_that_someone_has_deleted_by_hand() {
    let mut story = Story::default();
    let orders = table("Orders").retained();
    leave(&mut story, "Preview1", &[&orders]);
    story.pass_days(1);
    story.retain("Preview1", &["Orders"]);
    story.delete_by_hand(&orders);
    story.tidy_for_weeks(4);
    story.stores_nothing();
}

#[test]
fn the_answer_warns_of_rollbacks_networks_and_nested_stacks() {
    let mut story = Story::default();
    let group = security_group("Access");
    let db = database("Db").naming(&group, "VPCSecurityGroups", json!([group.physical_id()]));
    story.deploy("Preview1~Store", &[&table("Orders")]);
    let store = nested_stack("Preview1", "Store");
    story.deploy("Preview1", &[&bucket("Uploads"), &bucket("Safe").retained(), &group, &db, &database("Alone"), &store]);
    for (name, words) in [("Uploads", "rollback"), ("Safe", ""), ("Db", "Partial"), ("Alone", ""), ("Orders", "no import")] {
        let limit = story.retain("Preview1", &[name]).chosen[0].limit.clone().unwrap_or_default();
        assert!(limit.contains(words) && limit.is_empty() == words.is_empty(), "{name}: {limit}");
    }
    assert!(story.retain("Preview1", &["Uploads"; 5000]).problems[0].contains("at most 100"));
}

#[test]
fn one_wrong_name_saves_nothing_and_says_why() {
    let mut story = Story::default();
    leave(&mut story, "Preview1", &[&key("OldKey")]);
    story.deploy("Preview1", &[&table("Orders"), &role("Worker")]);
    let before = story.text_of_stored();
    for (stack, name, words) in [
        ("Preview1", "Ordres", "Did you mean Orders?"),
        ("Preview1", "Worker", "IAM::Role Worker is not data"),
        ("Preview1", "OldKey", "AWS is deleting the key OldKey"),
        ("preview1", "Orders", "Did you mean Preview1?"),
    ] {
        let saving = story.retain(stack, &["Orders", name]);
        assert!(saving.chosen.is_empty() && saving.problems[0].contains(words), "{saving:?}");
    }
    assert_eq!(story.text_of_stored(), before);
}

#[test]
fn a_request_saves_its_data_although_a_lock_a_keep_a_resource_a_neighbour_or_its_plan_refuses_it() {
    for cause in ["LockedByOther", "Kept", "Guarded", "ActiveImports", "PlanNotValid"] {
        let mut story = Story::default();
        let [orders, control, guarded, news] = [table("Orders"), table("Control"), table("Guarded"), topic("News")];
        story.deploy("Preview1", &[&orders, &control, &guarded, &news]);
        let mut request = retaining("Orders");
        match cause {
            "LockedByOther" => story.begin_deployment("Preview1"),
            "Kept" => story.keep_for_a_day("Preview1"),
            "Guarded" => story.protect(&guarded),
            "ActiveImports" => story.start_using("Preview2", &news),
            _ => request["plan"] = ebb_model::run_id("", ebb_model::Instant::EPOCH).into(),
        }
        let output = story.tear_down("Preview1", request);
        story.check(output["refusal"] == cause || output["result"] == cause, cause);
        story.check(saving_in(&output).is_complete() && story.deletions().is_empty(), "it says that the table is saved");
        story.end_deployment("Preview1");
        story.delete_by_hand(&guarded);
        sweep_and_tidy(&mut story);
        story.stays(&[&orders]);
        story.is_gone(&[&control]);
    }
}

#[test]
fn a_request_for_a_stack_that_is_gone_saves_its_leftover() {
    for (if_exists, result) in [(true, "NothingToDo"), (false, "StackNotFound")] {
        let mut story = Story::default();
        leave(&mut story, "Preview1", &[&table("Orders").retained(), &table("Control").retained()]);
        let output = story.tear_down("Preview1", and(retaining("Orders"), "ifExists", if_exists));
        story.check(output["result"] == result && saving_in(&output).is_complete(), "the result stays, and the table is saved");
        sweep_and_tidy(&mut story);
        story.stays(&[&table("Orders")]);
        story.is_gone(&[&table("Control")]);
    }
}

#[test]
fn a_plan_and_a_request_that_a_guardrail_forbids_save_nothing_but_retain_does() {
    let orders = table("Orders");
    for (variable, is_kept) in [
        (None, false),
        (Some(("EBB_DENY_STACKS", "Preview1")), false),
        (Some(("EBB_DENY_TYPES", "AWS::SNS::Topic")), false),
        (Some(("EBB_DENY_TYPES", "AWS::SNS::Topic")), true),
        (Some(("EBB_MAX_RESOURCES", "1")), false),
        (Some(("EBB_PAUSED", "true")), false),
    ] {
        let mut story = Story::configured(variable.as_slice());
        story.deploy("Preview1", &[&orders, &topic("News")]);
        if is_kept {
            story.keep_for_a_day("Preview1");
        }
        let output = story.tear_down("Preview1", and(retaining("Orders"), "dryRun", variable.is_none()));
        story.check(saving_in(&output).chosen.is_empty(), "it does not say saved");
        story.stores_nothing();
        assert!(story.retain("Preview1", &["Orders"]).is_complete(), "{story}");
    }
}

#[test]
fn a_refused_request_writes_no_choice_for_what_is_not_data() {
    let mut story = Story::default();
    story.deploy("Preview1", &[&role("Worker")]);
    story.begin_deployment("Preview1");
    let refused = saving_in(&story.tear_down("Preview1", retaining("Worker")));
    assert!(refused.problems[0].contains("is not data"), "{refused:?}");
    story.stores_nothing();
    story.end_deployment("Preview1");
    let output = story.tear_down("Preview1", retaining("Worker"));
    assert_eq!(saving_in(&output).problems, [""; 0]);
    story.stays(&[&role("Worker")]);
}

#[test]
fn a_folder_that_ebb_may_not_list_can_hide_a_teardown_until_it_is_ignored() {
    for ignored in ["", "team"] {
        let mut story = Story::configured(&[("EBB_IGNORE_PREFIXES", ignored)]);
        story.deploy("team/Other", &[&role("Worker")]);
        story.deploy("Preview1", &[&table("Orders")]);
        story.deny(Some(|_, key| key.starts_with("team/")));
        let saving = story.retain("Preview1", &["Orders"]);
        assert_eq!(saving.is_complete(), ignored == "team", "{story}");
        assert!(saving.risks.iter().all(|risk| risk.why.contains("IgnorePrefixes")), "{story}");
        story.tear_down("Preview1", data());
        story.stays(&[&table("Orders")]);
    }
}

/// Tells the story again and again, with a question that comes later each time. `at_stake` must stay if Ebb says "saved" while it
/// exists. Returns how often Ebb has named a teardown instead.
fn at_each_moment(at_stake: &Part, tell: impl Fn(&mut Story, Duration)) -> usize {
    let mut warnings = 0;
    for step in 0..24 {
        let mut story = Story::default();
        tell(&mut story, Duration::from_millis(15 * step * step));
        let is_deleted_later = story.deletions()[story.heard.deletions..].iter().any(|deletion| deletion.id == at_stake.id());
        story.check(!(story.heard.is_saved && is_deleted_later), "nothing is deleted after Ebb has said saved");
        warnings += usize::from(story.heard.answer.to_string().contains("lockOwner"));
    }
    warnings
}

#[test]
fn ebb_does_not_say_saved_while_the_teardown_of_a_parent_may_delete_the_data() {
    let orders = table("Orders");
    let warnings = at_each_moment(&orders, |story, after| {
        story.deploy("Preview1~Store", &[&orders]);
        story.deploy("Preview1", &[&nested_stack("Preview1", "Store")]);
        story.retain_after(after, "Preview1~Store", &orders);
        story.tear_down("Preview1", data());
    });
    assert!(warnings > 0);
}

#[test]
fn ebb_does_not_say_saved_while_a_handler_of_any_stack_may_empty_the_bucket() {
    let uploads = bucket("Uploads").retained();
    let handler = function("Handler");
    let emptier = emptier(&uploads, &handler);
    for handler_stack in ["Preview1", "team/Other"] {
        let warnings = at_each_moment(&emptier, |story, after| {
            story.deploy(handler_stack, &[&handler, &emptier]);
            let with_handler = [&uploads, &handler, &emptier];
            story.deploy("Preview1", if handler_stack == "Preview1" { &with_handler } else { &with_handler[..1] });
            story.retain_after(after, "Preview1", &uploads);
            story.tear_down(handler_stack, data());
        });
        assert!(warnings > 0, "{handler_stack}");
    }
}

#[test]
fn neither_retain_nor_a_dismissal_says_saved_while_tidy_may_delete_the_leftover() {
    let orders = table("Orders").retained();
    for ask in [Story::retain_after, Story::dismiss_after] {
        let warnings = at_each_moment(&orders, |story, after| {
            leave(story, "Preview1", &[&orders]);
            story.pass_days(15);
            ask(story, after, "Preview1", &orders);
            story.tidy();
        });
        assert!(warnings > 0);
    }
}

#[test]
fn the_teardown_of_an_unrelated_stack_is_no_risk() {
    let orders = table("Orders");
    at_each_moment(&orders, |story, after| {
        story.deploy("Preview1", &[&orders]);
        story.deploy("Preview2", &[&table("Control")]);
        story.retain_after(after, "Preview1", &orders);
        story.tear_down("Preview2", data());
        story.check(story.heard.is_saved, "it is saved");
    });
}

fn with_saved_nested_stack(inside: &[&Part]) -> Story {
    let mut story = Story::default();
    story.deploy("Preview1~Store", inside);
    story.deploy("Preview1", &[&nested_stack("Preview1", "Store")]);
    let saving = story.retain("Preview1", &["Store"]);
    assert!(saving.is_complete() && saving.chosen[0].limit.is_some(), "{saving:?}");
    story
}

#[test]
fn the_data_of_a_saved_nested_stack_is_safe_from_other_stacks_and_after_a_move() {
    let uploads = bucket("Uploads");
    let handler = function("Handler");
    let mut story = with_saved_nested_stack(&[&uploads, &table("Orders")]);
    let cleaner = custom_resource("Cleaner", &handler).naming(&uploads, "BucketName", uploads.physical_id());
    story.deploy("Preview2", &[&handler, &cleaner, &table("Orders"), &table("Control")]);
    story.tear_down("Preview2", all());
    story.stays(&[&cleaner]);
    story.is_gone(&[&table("Control")]);

    story.deploy("Preview3", &[&table("Orders")]);
    story.tear_down("Preview1~Store", and(data(), "allowNestedChild", true));
    story.tear_down("Preview3", all());
    story.stays(&[&table("Orders")]);
    story.is_gone(&[&uploads]);
}

#[test]
fn a_sweep_calls_no_one_for_a_saved_nested_stack_and_its_own_teardown_ends_the_choice() {
    let mut story = with_saved_nested_stack(&[&table("Orders")]);
    story.tear_down("Preview1", all());
    let output = story.sweep(json!({"select": {"names": ["Preview*"]}}));
    assert_eq!(output["exitCode"], 0, "{output}");
    assert!(output["excluded"].to_string().contains("someone has saved"), "{output}");

    story.tear_down("Preview1~Store", json!({"allowNestedChild": true}));
    story.is_gone(&[&table("Orders")]);
    story.tidy_for_weeks(6);
    story.stores_nothing();
}

#[test]
fn a_saved_container_is_not_emptied_and_a_zone_says_which_records_are_deleted() {
    let (catalog, dns) = (glue_database("Catalog"), zone("Dns"));
    let parts = [&catalog, &glue_table("Items", &catalog), &dns, &record("Mail", &dns)];
    let mut story = Story::default();
    story.deploy("Preview1", &[&parts[..], &[&table("Control")]].concat());
    let chosen = story.retain("Preview1", &["Catalog", "Dns"]).chosen;
    assert!(chosen[0].limit.is_none() && chosen[1].limit.as_ref().unwrap().ends_with("leads to another resource"), "{chosen:?}");
    sweep_and_tidy(&mut story);
    story.stays(&parts);
    story.is_gone(&[&table("Control")]);
}

#[test]
fn deployed_data_is_saved_while_the_list_of_leftovers_is_damaged() {
    let mut story = Story::default();
    leave(&mut story, "Preview1", &[&table("Old").retained()]);
    story.deploy("Preview1", &[&table("Orders"), &table("Control")]);
    story.while_damaged("ebb/leftovers/cdkd/Preview1/us-east-1.json", |story| {
        assert!(story.retain("Preview1", &["Orders"]).is_complete(), "{story}");
    });
    sweep_and_tidy(&mut story);
    story.stays(&[&table("Orders")]);
    story.is_gone(&[&table("Control")]);
}

#[test]
fn the_plan_of_saved_leftovers_confirms_them_but_never_their_key() {
    for other in ["none", "deployed", "left", "dismissed"] {
        let mut story = Story::default();
        let key = key("Key").retained();
        let orders = table("Orders").encrypted(&key).retained();
        let files = bucket("Files").encrypted(&key).retained();
        let parts = [&key, &orders, &files];
        leave(&mut story, "Preview1", if other == "dismissed" { &parts } else { &parts[..2] });
        story.retain("Preview1", &["Orders", "Key"]);
        match other {
            "deployed" => story.deploy("Other", &[&files]),
            "left" => leave(&mut story, "Other", &[&files]),
            "dismissed" => story.dismiss("Preview1", &files),
            _ => {}
        }
        let plan = story.delete_leftovers("Preview1", json!({"dryRun": true}));
        let options = plan["choices"][0]["set"].clone();
        assert_eq!(options["confirmResources"].as_array().map(Vec::len), Some(1), "{plan}");
        story.delete_leftovers("Preview1", options);
        story.is_gone(&[&orders]);
        story.stays(&[&key]);
    }
}

#[test]
fn the_plan_of_saved_leftovers_confirms_no_password_that_a_leftover_of_another_stack_needs() {
    for is_needed in [true, false] {
        let (mut story, password) = (Story::default(), secret("Password").retained());
        story.deploy("Preview1", &[&password]);
        if is_needed {
            leave(&mut story, "Other", &[&database("Db").password(&password).retained()]);
        }
        story.tear_down("Preview1", data());
        story.retain("Preview1", &["Password"]);
        let plan = story.delete_leftovers("Preview1", json!({"dryRun": true}));
        assert_eq!(plan["choices"][0]["set"]["confirmResources"].is_null(), is_needed, "{plan}");
    }
}

#[test]
fn the_helper_of_a_saved_bucket_advises_no_confirmation() {
    let mut story = Story::default();
    let uploads = bucket("Uploads");
    let handler = function("Handler");
    story.deploy("Preview1", &[&uploads, &handler, &emptier(&uploads, &handler)]);
    story.retain("Preview1", &["Uploads"]);
    story.tear_down("Preview1", data());
    let helper = story.listed("Preview1").into_iter().find(|entry| entry.resource_type.starts_with("Custom::"));
    let mut helper = helper.unwrap_or_else(|| panic!("{story}"));
    assert!(helper.never().unwrap().why.starts_with("Ebb never deletes it: it calls no handler"), "{story}");
    helper.dismissed = true;
    assert_eq!(helper.never().unwrap().why, "Ebb never deletes it: someone has dismissed it");
}
