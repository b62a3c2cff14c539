//! The order does not matter. A stack needs a data store of a real app, and is torn down before the app or after it. Once nothing
//! changes any more, the same resources and snapshots are left. `EBB_APP_FOLDER=own-rds` tries only that app.

use std::collections::BTreeSet;
use std::fs;
use std::path::{Path, PathBuf};

use ebb_tests::sim::executions::ACCOUNT;
use ebb_tests::sim::lives::parts::function;
use ebb_tests::sim::lives::{Part, Story};
use serde_json::Value;

use crate::{all, and, data};

const STORES: [&str; 15] = [
    "AWS::Backup::BackupVault",
    "AWS::Cognito::UserPool",
    "AWS::DynamoDB::GlobalTable",
    "AWS::DynamoDB::Table",
    "AWS::ECR::Repository",
    "AWS::EFS::FileSystem",
    "AWS::Glue::Database",
    "AWS::KMS::Key",
    "AWS::Kinesis::Stream",
    "AWS::Logs::LogGroup",
    "AWS::OpenSearchService::Domain",
    "AWS::RDS::DBCluster",
    "AWS::RDS::DBInstance",
    "AWS::S3::Bucket",
    "AWS::SecretsManager::Secret",
];

fn sorted(folder: &Path) -> Vec<PathBuf> {
    fs::read_dir(folder).unwrap().map(|entry| entry.unwrap().path()).collect::<BTreeSet<_>>().into_iter().collect()
}

/// The states of an app, in the simulated account.
fn states_of(app: &Path) -> Vec<Value> {
    let read = |file: &PathBuf| fs::read_to_string(file).unwrap().replace("000000000000", ACCOUNT);
    sorted(app).iter().map(|file| serde_json::from_str(&read(file)).unwrap()).collect()
}

fn stores_of(states: &[Value]) -> Vec<Part> {
    let rows = states.iter().flat_map(|state| state["resources"].as_object().unwrap());
    let mut stores: Vec<Part> = rows.map(|(id, row)| Part::recorded(id, row)).collect();
    stores.retain(|part| STORES.iter().any(|store| part.id().is(store)));
    // A chosen name alone is no reference, and the state has no ARN.
    for store in stores.iter_mut().filter(|store| store.id().is("AWS::Glue::Database")) {
        store.row["attributes"]["Arn"] = format!("arn:aws:glue:us-east-1:{ACCOUNT}:database/{}", store.physical_id()).into();
    }
    stores
}

/// AWS tells neither an age nor a unique ID of these, so a person has to confirm them.
fn unproven(report: &Value) -> Vec<Value> {
    let rows = report["resources"].as_array().into_iter().flatten();
    rows.filter(|row| row["code"] == "Unproven").map(|row| row["id"].clone()).collect()
}

/// Tears the stacks down and deletes their leftovers until nothing changes.
fn settle(story: &mut Story, stacks: &[&str], options: &Value) {
    loop {
        let before = (story.deletions().len(), stacks.iter().filter(|stack| story.has_state(stack)).count());
        for stack in stacks {
            if story.has_state(stack) {
                story.tear_down(stack, options.clone());
            }
        }
        for stack in stacks {
            if !story.listed(stack).is_empty() {
                let output = story.delete_leftovers(stack, options.clone());
                let unproven = unproven(&story.report(&output));
                if !unproven.is_empty() {
                    story.delete_leftovers(stack, and(options.clone(), "confirmResources", unproven));
                }
            }
        }
        if before == (story.deletions().len(), stacks.iter().filter(|stack| story.has_state(stack)).count()) {
            return;
        }
    }
}

fn live(states: &[Value], stores: &[Part], options: &Value, is_user_first: bool) -> Story {
    let mut story = Story::default();
    for state in states {
        story.deploy_state(state);
    }
    story.deploy("User", &[&stores.iter().fold(function("User"), |user, store| user.using(store))]);
    let mut stacks: Vec<&str> =
        states.iter().filter_map(|state| state["stackName"].as_str()).filter(|name| !name.contains('~')).collect();
    if is_user_first {
        stacks.insert(0, "User");
    } else {
        // An app can have several stacks that wait for each other.
        for stack in stacks.iter().cycle().take(stacks.len() * stacks.len()) {
            if story.has_state(stack) {
                story.tear_down(stack, options.clone());
            }
        }
        story.stays(&Vec::from_iter(stores));
        stacks.push("User");
    }
    settle(&mut story, &stacks, options);
    story.check(true, "no broken rule");
    story
}

/// A custom resource is nothing in AWS, and the name of a snapshot has its time.
fn left(story: &Story) -> BTreeSet<String> {
    let things = story.things().into_iter().filter(|(id, _)| !ebb_catalog::is_custom_resource(&id.resource_type));
    things.map(|(id, thing)| thing.copy_of.map_or(format!("{id:?}"), |source| format!("a snapshot of {source:?}"))).collect()
}

fn the_same_is_left(options: &Value) {
    let only = std::env::var("EBB_APP_FOLDER").ok();
    let apps = sorted(&Path::new(env!("CARGO_MANIFEST_DIR")).join("states/real"));
    let (mut compared, mut differences) = (0, Vec::new());
    for app in apps.iter().filter(|app| only.as_ref().is_none_or(|only| only.split(',').any(|name| app.ends_with(name)))) {
        let states = states_of(app);
        let stores = stores_of(&states);
        if stores.is_empty() {
            continue;
        }
        // If the user goes first, one that needs all stores stands for each of them.
        let expected = left(&live(&states, &stores, options, true));
        for store in stores.chunks(1) {
            let story = live(&states, store, options, false);
            let found = left(&story);
            compared += 1;
            if found != expected {
                println!("{story}");
                let (more, less) = (Vec::from_iter(found.difference(&expected)), Vec::from_iter(expected.difference(&found)));
                differences
                    .push(format!("{:?}: if the app goes first, {more:?} are left, too, and {less:?} are not", store[0].id()));
            }
        }
    }
    assert!(differences.is_empty(), "{}", differences.join("\n"));
    assert!(compared >= if only.is_some() { 1 } else { 90 }, "only {compared} stores were tried");
}

#[test]
#[ignore = "make test-slow runs it"]
fn with_delete_data() {
    the_same_is_left(&data());
}

#[test]
#[ignore = "make test-slow runs it"]
fn with_delete_retained() {
    the_same_is_left(&all());
}
