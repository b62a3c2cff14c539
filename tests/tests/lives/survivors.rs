//! Deleting leftovers is a teardown of their rows, and a leftover that stays, stays whole.

use ebb_tests::sim::lives::parts::{
    attachment, bucket, bucket_policy, cluster, custom_resource, database, emptier, function, key, secret, table, table_named,
    writer,
};
use ebb_tests::sim::lives::{Part, Story};
use serde_json::json;

use crate::{all, and, data, leave};

/// `Preview1` has left these for `Prod`, which uses the first of them.
fn left_for_prod(parts: &[&Part]) -> Story {
    let mut story = Story::default();
    story.deploy("Preview1", parts);
    story.deploy("Prod", &[&function("Api").using(parts[0])]);
    story.tear_down("Preview1", json!({}));
    story.stays(parts);
    story
}

#[test]
fn a_database_that_stayed_for_a_neighbour_gets_its_final_snapshot() {
    let key = key("Key");
    let database = database("Db").encrypted(&key);
    let mut story = left_for_prod(&[&database, &key]);
    story.tear_down("Prod", json!({}));
    story.delete_leftovers("Preview1", data());
    story.is_gone(&[&database]);
    story.check(story.snapshots_of(&database) == 1, "a final snapshot");
    story.delete_leftovers("Preview1", data());
    story.stays(&[&key]);

    story.delete_leftovers("Preview1", all());
    story.check(story.snapshots_of(&database) == 0, "the snapshot is a leftover, and goes");
    story.is_gone(&[&key]);
}

#[test]
fn skip_final_snapshot_also_holds_for_a_leftover() {
    let database = database("Db");
    let mut story = left_for_prod(&[&database]);
    story.tear_down("Prod", json!({}));
    story.delete_leftovers("Preview1", and(data(), "skipFinalSnapshot", true));
    story.check(story.things().keys().all(|id| id.is("AWS::Logs::LogGroup")), "neither the database nor a snapshot");
}

#[test]
fn a_cluster_that_stays_keeps_its_writer_whatever_the_cause() {
    for cause in ["used", "protected", "dismissed", "named", "none"] {
        let (cluster, control) = (cluster("Db").retained(), table("Control").retained());
        let (mut story, writer, mut options) = (Story::default(), writer(&cluster), all());
        leave(&mut story, "Preview1", &[&cluster, &writer, &control]);
        match cause {
            "used" => story.deploy("Prod", &[&function("Api").using(&cluster)]),
            "protected" => story.protect(&cluster),
            "dismissed" => story.dismiss("Preview1", &cluster),
            "named" => options["retainResources"] = json!([cluster.logical_id]),
            _ => {}
        }
        story.delete_leftovers("Preview1", options);
        story.is_gone(&[&control]);
        if cause == "none" { story.is_gone(&[&cluster, &writer]) } else { story.stays(&[&cluster, &writer]) }
    }
}

#[test]
fn a_cluster_keeps_a_writer_that_the_request_could_delete_by_itself() {
    for (policy, named) in [("Retain", false), ("Snapshot", true)] {
        let cluster = cluster("Db").policy(policy);
        let writer = writer(&cluster).policy("Delete");
        let mut story = left_for_prod(&[&cluster, &writer]);
        story.tear_down("Prod", json!({}));
        let options = if named { and(data(), "retainResources", json!([cluster.logical_id])) } else { data() };
        story.delete_leftovers("Preview1", options);
        story.stays(&[&cluster, &writer]);

        if !named {
            story.delete_leftovers("Preview1", all());
            story.is_gone(&[&cluster, &writer]);
        }
    }
}

#[test]
fn a_secret_that_a_neighbour_uses_keeps_its_database() {
    let (mut story, secret) = (Story::default(), secret("Password").retained());
    let database = database("Db").password(&secret).retained();
    leave(&mut story, "Preview1", &[&secret, &database, &attachment(&secret, &database).retained()]);
    story.deploy("Prod", &[&function("Api").using(&secret)]);
    story.delete_leftovers("Preview1", all());
    story.stays(&[&secret, &database]);

    story.tear_down("Prod", json!({}));
    story.delete_leftovers("Preview1", all());
    story.is_gone(&[&secret, &database]);
}

#[test]
fn a_table_stays_as_long_as_the_variable_for_which_it_was_retained() {
    // The logical ID of a `CfnTable` has no hash.
    let table = Part { logical_id: "Orders".to_owned(), ..table_named("Orders", "Shop-Orders") };
    let user = function("Api").with("Environment", json!({"Variables": {"STORE": table.physical_id()}}));
    let mut story = Story::default();
    story.deploy("Prod", &[&user]);
    leave(&mut story, "Preview1", &[&table]);
    story.stays(&[&table]);
    story.delete_leftovers("Preview1", data());
    story.stays(&[&table]);

    story.tear_down("Prod", json!({}));
    story.delete_leftovers("Preview1", data());
    story.is_gone(&[&table]);
}

#[test]
fn each_cause_needs_its_own_options() {
    let (for_prod, by_policy) = (table("Used"), table("Kept").retained());
    let mut story = left_for_prod(&[&for_prod, &by_policy]);
    story.tear_down("Prod", json!({}));
    story.delete_leftovers("Preview1", json!({}));
    story.stays(&[&for_prod, &by_policy]);
    story.delete_leftovers("Preview1", data());
    story.is_gone(&[&for_prod]);
    story.stays(&[&by_policy]);
    story.delete_leftovers("Preview1", all());
    story.is_gone(&[&by_policy]);
}

#[test]
fn a_guard_keeps_only_its_leftover_and_what_that_needs() {
    let (mut story, key) = (Story::default(), key("Key"));
    let (guarded, control) = (table("Guarded").encrypted(&key).retained(), table("Control").retained());
    leave(&mut story, "Preview1", &[&key, &guarded, &control]);
    story.protect(&guarded);
    story.delete_leftovers("Preview1", all());
    story.stays(&[&guarded, &key]);
    story.is_gone(&[&control]);

    story.delete_leftovers("Preview1", and(all(), "removeProtection", true));
    story.is_gone(&[&guarded, &key]);
}

#[test]
fn a_key_waits_thirty_days_whatever_its_template_says() {
    let mut story = Story::default();
    leave(&mut story, "Preview1", &[&key("Key").retained().with("PendingWindowInDays", 7)]);
    story.delete_leftovers("Preview1", all());
    let days: Vec<_> = story.deletions().iter().map(|deletion| deletion.properties.get("PendingWindowInDays").cloned()).collect();
    story.check(days == [Some(json!(30))], "the key is deleted after 30 days");
}

#[test]
fn no_handler_is_called_for_a_leftover() {
    let (mut story, handler, files) = (Story::default(), function("Handler"), bucket("Files"));
    let (policy, emptier, seed) =
        (bucket_policy(&files), emptier(&files, &handler), custom_resource("Seed", &handler).retained());
    story.deploy("Preview1", &[&handler, &files, &policy, &emptier, &seed]);
    story.deploy("Prod", &[&function("Api").using(&files)]);
    story.tear_down("Preview1", json!({}));
    story.tear_down("Prod", json!({}));
    story.stays(&[&files, &emptier, &seed]);
    // The handler is that of the next life now.
    story.deploy("Preview1", &[&handler]);
    story.delete_leftovers("Preview1", all());
    story.is_gone(&[&files, &policy]);
    // In this account, a custom resource ends when its handler is called.
    story.stays(&[&handler, &emptier, &seed]);
    story.check(story.listed("Preview1").iter().all(|entry| !entry.id.contains("Files")), "the bucket's parts leave the list");
}

#[test]
fn a_long_list_goes_in_parts() {
    let mut story = Story::configured(&[("EBB_MAX_RESOURCES", "5")]);
    for life in 0..3 {
        let key = key(&format!("Key{life}x"));
        let tables: Vec<Part> = (0..3).map(|n| table(&format!("Orders{life}x{n}x")).encrypted(&key).retained()).collect();
        leave(&mut story, "Preview1", &tables.iter().chain([&key]).collect::<Vec<_>>());
    }
    for left in [7, 2, 0] {
        story.delete_leftovers("Preview1", all());
        story.check(story.things().len() == left, "five go in each run");
        let has_key = |life: usize| story.exists(&key(&format!("Key{life}x")));
        let has_table = |life: usize| (0..3).any(|n| story.exists(&table(&format!("Orders{life}x{n}x"))));
        story.check((0..3).all(|life| has_key(life) || !has_table(life)), "no key goes before its tables");
    }
}
