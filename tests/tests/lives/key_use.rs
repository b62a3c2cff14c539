//! A key is judged by what AWS says that it encrypts, whatever the name and the origin of that data.

use ebb_tests::sim::lives::Story;
use ebb_tests::sim::lives::parts::{alias, bucket, database, key, secret, table, topic};
use serde_json::json;

use crate::{all, and, data, leave};

#[test]
fn a_key_stays_for_a_foreign_snapshot_and_another_goes_with_the_stacks_own_database() {
    let (mut story, key, control) = (Story::default(), key("Key"), key("Control"));
    let database = database("Db").encrypted(&control).policy("Delete");
    story.deploy("Preview1", &[&key, &control, &database]);
    let copy = story.copy_snapshot("saved", &key);
    let plan = story.tear_down("Preview1", json!({"dryRun": true}));
    story.check(plan["counts"]["retained"] == 1, "the plan retains the key");
    let output = story.tear_down("Preview1", json!({}));
    story.check(output["result"] == "Deleted", "the stack ends");
    story.is_gone(&[&database, &control]);
    story.tidy_for_weeks(4);
    story.stays(&[&key]);
    let entry = story.listed("Preview1").into_iter().find(|entry| entry.physical_id == key.physical_id()).unwrap();
    story.check(entry.why.contains("saved") && entry.stuck().is_none(), "the list names the snapshot, and needs no attention");

    story.delete_id_by_hand(&copy);
    story.tidy_for_weeks(8);
    story.is_gone(&[&key]);
}

#[test]
fn a_copy_of_the_final_snapshot_keeps_the_key_until_someone_confirms_it_also_if_aws_stops_answering() {
    let (mut story, key) = (Story::default(), key("Key"));
    let database = database("Db").encrypted(&key);
    leave(&mut story, "Preview1", &[&key, &database]);
    story.copy_snapshot("saved", &key);
    story.delete_leftovers("Preview1", all());
    story.check(story.snapshots_of(&database) == 0, "the final snapshot goes");
    story.deny(Some(|operation, _| operation == "DescribeDBSnapshots"));
    story.delete_leftovers("Preview1", all());
    story.stays(&[&key]);

    story.deny(None);
    let confirmed = json!([story.id_in_plan("Preview1", &key)]);
    let output = story.delete_leftovers("Preview1", and(data(), "confirmResources", confirmed));
    story.check(output["warnings"].to_string().contains("saved"), "a warning names the snapshot");
    story.is_gone(&[&key]);
}

#[test]
fn a_key_that_no_record_names_goes_only_after_its_data_and_only_if_that_leaves_nothing() {
    for (policy, is_protected, stays) in
        [("Delete", false, false), ("Delete", true, true), ("Snapshot", false, true), ("Retain", false, true)]
    {
        let (mut story, key, database) = (Story::default(), key("Key"), database("Db").policy(policy));
        story.deploy("Preview1", &[&key, &database]);
        story.encrypt_unrecorded(&database, &key);
        if is_protected {
            story.protect(&database);
        }
        story.tear_down("Preview1", json!({"skipGuarded": true}));
        story.check(story.exists(&key) == stays, policy);
        story.check(stays || story.deletions()[0].id == database.id(), "the database goes first");
    }
}

#[test]
fn the_teardown_after_a_partial_one_asks_again() {
    for is_copy_deleted in [false, true] {
        let (mut story, key, orders) = (Story::default(), key("Key"), table("Orders"));
        story.deploy("Preview1", &[&key, &orders, &topic("News")]);
        let copy = story.copy_snapshot("saved", &key);
        story.protect(&orders);
        story.tear_down("Preview1", json!({"skipGuarded": true}));
        if is_copy_deleted {
            story.delete_id_by_hand(&copy);
        }
        story.tear_down("Preview1", json!({"removeProtection": true}));
        story.check(story.exists(&key) != is_copy_deleted, "the key stays only for the snapshot");
    }
}

#[test]
fn a_denied_list_holds_a_key_only_if_the_stack_has_data_of_that_service() {
    for (other, stays) in [(topic("News"), false), (database("Db").policy("Delete"), true)] {
        let (mut story, key) = (Story::default(), key("Key"));
        story.deploy("Preview1", &[&key, &other]);
        story.deny(Some(|operation, _| operation == "DescribeDBSnapshots"));
        let output = story.tear_down("Preview1", json!({}));
        story.check(output["result"] == "Deleted" && story.exists(&key) == stays, "the stack ends");
        story.check(output["warnings"].to_string().contains("RDS") == stays, "only a retained key is worth a warning");
        story.check(stays || story.report(&output).to_string().contains("what it encrypts in RDS"), "the report says so");
        if stays {
            story.delete_leftovers("Preview1", data());
            story.stays(&[&key]);
            story.deny(None);
            story.delete_leftovers("Preview1", data());
            story.is_gone(&[&key]);
        }
    }
}

#[test]
fn a_throttled_list_retains_the_key_until_a_later_run_and_refuses_nothing() {
    for is_bound in [false, true] {
        let (mut story, key, signing) = (Story::default(), key("Key"), key("Signing").with("KeySpec", "RSA_2048"));
        let alias = alias("Alias", &key);
        story.deploy("Preview1", &[&key, &alias, &signing]);
        story.deny(Some(|operation, _| operation == "throttle of RDS"));
        let mut request = json!({});
        if is_bound {
            request["plan"] = story.tear_down("Preview1", json!({"dryRun": true}))["plan"]["id"].clone();
            story.deny(None);
        }
        let output = story.tear_down("Preview1", request);
        story.check(output["result"] == "Deleted" && story.lists("Preview1", &key), "the stack ends, and lists its key");
        story.stays(&[&key, &alias]);
        story.is_gone(&[&signing]);
        story.deny(None);
        story.delete_leftovers("Preview1", data());
        story.is_gone(&[&key, &alias]);
    }
}

#[test]
fn an_answer_about_backups_that_only_the_plan_has_lacked_refuses_nothing() {
    let (mut story, key) = (Story::default(), key("Key"));
    story.deploy("Preview1", &[&key, &table("Orders").encrypted(&key)]);
    story.deny(Some(|operation, _| operation == "ListRecoveryPointsByResource"));
    let plan = story.tear_down("Preview1", json!({"dryRun": true}))["plan"]["id"].clone();
    story.deny(None);
    let output = story.tear_down("Preview1", json!({"plan": plan}));
    story.check(output["result"] == "Deleted" && story.lists("Preview1", &key), "the stack ends, and lists its key");
    story.delete_leftovers("Preview1", data());
    story.is_gone(&[&key]);
}

#[test]
fn only_a_dry_run_assumes_that_another_stack_deletes_its_database() {
    let (mut story, key, database) = (Story::default(), key("Key"), database("Db").policy("Delete"));
    story.deploy("Preview1", &[&key]);
    story.deploy("Preview2", &[&database]);
    story.encrypt_unrecorded(&database, &key);
    let plan = story.tear_down("Preview1", json!({"dryRun": true, "goesWith": ["Preview2"]}));
    story.check(plan["counts"]["retained"].as_u64().unwrap_or(0) == 0, "the plan deletes the key");
    story.tear_down("Preview1", json!({"goesWith": ["Preview2"]}));
    story.stays(&[&key]);
}

#[test]
fn a_plan_shows_that_the_final_snapshot_of_an_earlier_plan_retains_the_key() {
    for (policy, retained) in [("Delete", 0), ("Snapshot", 1)] {
        let (mut story, key, database) = (Story::default(), key("Key"), database("Db").policy(policy));
        story.deploy("Preview1", &[&key]);
        story.deploy("Preview2", &[&database]);
        story.encrypt_unrecorded(&database, &key);
        let earlier = story.tear_down("Preview2", json!({"dryRun": true}))["plan"]["id"].clone();
        let plan = story.tear_down(
            "Preview1",
            json!({"dryRun": true, "afterPlans": [format!("us-east-1/Preview2/{}", earlier.as_str().unwrap())]}),
        );
        story.check(plan["result"] == "DryRun" && plan["counts"]["retained"].as_u64().unwrap_or(0) == retained, policy);
    }
}

#[test]
fn the_old_key_stays_after_the_alias_of_another_stack_has_moved_and_the_new_one_if_new_data_can_get_it() {
    let by_default = json!({"ServerSideEncryptionByDefault": {"SSEAlgorithm": "aws:kms", "KMSMasterKeyID": "alias/shared"}});
    let uploads = bucket("Uploads").with("BucketEncryption", json!({"ServerSideEncryptionConfiguration": [by_default]}));
    let orders = table("Orders").with("SSESpecification", json!({"KMSMasterKeyId": "alias/shared"}));
    for (store, needs_new) in [
        (uploads.retained(), true),
        (secret("Token").with("KmsKeyId", "alias/shared").retained(), true),
        (orders.retained(), false),
        (database("Db").with("KmsKeyId", "alias/shared"), false),
    ] {
        let (mut story, old, new) = (Story::default(), key("Old"), key("New"));
        story.deploy("Preview2", &[&old, &alias("Shared", &old)]);
        leave(&mut story, "Preview1", &[&store]);
        leave(&mut story, "Preview2", &[&old, &new, &alias("Shared", &new)]);
        story.stays(&[&old]);
        story.check(story.exists(&new) == needs_new, "a table or a database has no data under the new key");
        story.tidy_for_weeks(12);
        story.is_gone(&[&store, &old, &new]);
        story.stores_nothing();
    }
}

#[test]
fn after_a_throttled_list_an_alias_stays_until_its_key_is_judged_or_someone_confirms_it() {
    for is_confirmed in [false, true] {
        let (mut story, key) = (Story::default(), key("Key"));
        let alias = alias("Alias", &key);
        story.deploy("Preview1", &[&key, &alias]);
        story.deny(Some(|operation, _| operation == "throttle of RDS"));
        story.tear_down("Preview1", json!({}));
        story.deny(None);
        let without_key = and(data(), "retainResources", json!(["Key"]));
        story.delete_leftovers("Preview1", without_key.clone());
        story.stays(&[&key, &alias]);
        if is_confirmed {
            story.delete_leftovers("Preview1", and(without_key, "confirmResources", json!(["Alias"])));
            story.is_gone(&[&alias]);
        }
        story.delete_leftovers("Preview1", and(data(), "confirmResources", json!(["Key"])));
        story.is_gone(&[&key, &alias]);
    }
}
