//! Lists and marks that 0.2.0 has written have no rows. Their needs hold, and where an entry cannot say, Ebb takes the safe side.

use ebb_tests::sim::lives::parts::{bucket, cluster, database, function, key, secret, table, writer};
use ebb_tests::sim::lives::{Part, Story};
use serde_json::{Map, Value};

use crate::{all, and, data, leave};

/// The stacks that 0.2.0 has torn down, with what it has left of each.
fn stacks() -> [(&'static str, Vec<Part>); 6] {
    let (cluster, password) = (cluster("Aurora").retained(), secret("Password"));
    [
        ("Encrypted", vec![key("Key"), table("Orders").encrypted(&key("Key")).retained()]),
        // A stack that is gone has used the database.
        ("Database", vec![database("Db").password(&password), password]),
        ("Cluster", vec![writer(&cluster), cluster]),
        // Someone has dismissed the bucket.
        ("Dismissed", vec![key("FilesKey"), bucket("Files").encrypted(&key("FilesKey")).retained(), table("Control").retained()]),
        ("Function", vec![function("Hook").retained()]),
        ("Store", vec![table("Items").encrypted(&key("BaseKey")).retained()]),
    ]
}

/// The file has what 0.2.0 wrote in the simulation after these deployments.
fn left_by_0_2_0() -> Story {
    let mut story = Story::default();
    story.deploy("Base", &[&key("BaseKey")]);
    for (stack, parts) in stacks() {
        let left: Vec<Part> = parts.iter().map(Part::retained).collect();
        story.deploy(stack, &Vec::from_iter(&left));
        story.destroy_with_cdkd(stack);
    }
    story.pass_days(1);
    for (key, body) in serde_json::from_str::<Map<String, Value>>(include_str!("left_by_0_2_0.json")).unwrap() {
        story.put_object(&key, &body);
    }
    story
}

#[test]
fn a_key_stays_until_its_table_goes() {
    let mut story = left_by_0_2_0();
    story.delete_leftovers("Encrypted", data());
    story.stays(&[&key("Key"), &table("Orders")]);
    story.delete_leftovers("Encrypted", all());
    story.is_gone(&[&key("Key"), &table("Orders")]);
}

#[test]
fn a_key_stays_for_a_table_that_another_stack_has_adopted_without_it() {
    let mut story = left_by_0_2_0();
    story.deploy("Prod", &[&table("Orders")]);
    story.delete_leftovers("Encrypted", all());
    story.delete_leftovers("Encrypted", all());
    story.stays(&[&key("Key"), &table("Orders")]);
    story.tear_down("Prod", all());
    story.delete_leftovers("Encrypted", all());
    story.is_gone(&[&key("Key"), &table("Orders")]);
}

#[test]
fn the_key_of_another_stack_stays_until_its_table_goes() {
    let mut story = left_by_0_2_0();
    story.tear_down("Base", all());
    story.delete_leftovers("Base", all());
    story.stays(&[&key("BaseKey")]);
    story.delete_leftovers("Store", all());
    story.delete_leftovers("Base", all());
    story.is_gone(&[&key("BaseKey"), &table("Items")]);
}

#[test]
fn a_database_that_stayed_for_a_neighbour_gets_a_final_snapshot() {
    let mut story = left_by_0_2_0();
    story.delete_leftovers("Database", data());
    story.is_gone(&[&database("Db"), &secret("Password")]);
    story.check(story.snapshots_of(&database("Db")) == 1, "a final snapshot");
}

#[test]
fn a_database_stays_while_a_neighbour_uses_its_secret() {
    let (mut story, password) = (left_by_0_2_0(), secret("Password"));
    story.deploy("Prod", &[&function("Api").using(&password)]);
    story.delete_leftovers("Database", data());
    story.stays(&[&database("Db"), &password]);
}

#[test]
fn a_cluster_stays_with_its_writer_and_goes_after_it() {
    let (mut story, cluster) = (left_by_0_2_0(), cluster("Aurora"));
    story.protect(&cluster);
    story.delete_leftovers("Cluster", all());
    story.stays(&[&cluster, &writer(&cluster)]);
    story.delete_leftovers("Cluster", and(all(), "removeProtection", true));
    story.is_gone(&[&cluster, &writer(&cluster)]);
}

#[test]
fn a_dismissal_holds_with_its_key_also_after_the_next_life() {
    let (mut story, files) = (left_by_0_2_0(), bucket("Files").retained());
    story.delete_leftovers("Dismissed", all());
    story.stays(&[&files, &key("FilesKey")]);
    story.is_gone(&[&table("Control")]);
    leave(&mut story, "Dismissed", &[&files]);
    story.delete_leftovers("Dismissed", all());
    story.stays(&[&files, &key("FilesKey")]);
}

#[test]
fn a_run_of_leftovers_makes_a_dismissal_hold_against_delete_retained() {
    let (mut story, files) = (left_by_0_2_0(), bucket("Files").retained());
    story.delete_leftovers("Dismissed", data());
    story.deploy("Prod", &[&files]);
    story.tear_down("Prod", all());
    story.stays(&[&files]);
}

#[test]
fn a_run_marks_a_dismissal_also_if_the_whole_list_is_dismissed() {
    let (mut story, files) = (left_by_0_2_0(), bucket("Files").retained());
    let stored = serde_json::from_str::<Map<String, Value>>(include_str!("left_by_0_2_0.json")).unwrap();
    let (key, mut list) = stored.into_iter().find(|(key, _)| key.starts_with("ebb/leftovers/cdkd/Dismissed/")).unwrap();
    list["entries"].as_array_mut().unwrap().iter_mut().for_each(|entry| entry["dismissed"] = true.into());
    story.put_object(&key, &list);
    story.delete_leftovers("Dismissed", data());
    story.deploy("Prod", &[&files]);
    story.tear_down("Prod", all());
    story.stays(&[&files]);
}

#[test]
fn what_lacked_proof_still_needs_confirm_resources() {
    let (mut story, hook) = (left_by_0_2_0(), function("Hook"));
    story.delete_leftovers("Function", all());
    story.stays(&[&hook]);
    story.delete_leftovers("Function", and(all(), "confirmResources", [story.id_in_plan("Function", &hook)]));
    story.is_gone(&[&hook]);
}
