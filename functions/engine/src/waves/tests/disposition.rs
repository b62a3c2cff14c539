//! What `retainResources` and `deleteRetained` change in a plan.

use ebb_model::{Layout, Run, StateDoc};
use serde_json::{Value, json};

use super::{Bench, QUEUE, TABLE, TOKEN, run};
use crate::graph::Reasons;
use crate::marks::Spared;
use crate::marks::key_holders::key_holders;
use crate::retention::causes::disposition::{decide, restore};
use crate::{Fate, Graph, Node, Retention, Status};

const KEY: &str = "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";
const ROLE: &str = "arn:aws:iam::123456789012:role/logs";

fn row(resource_type: &str, id: &str, policy: &str, properties: Value, needs: &[&str]) -> Value {
    json!({"resourceType": resource_type, "physicalId": id, "deletionPolicy": policy, "properties": properties, "dependencies": needs})
}

fn nodes(stacks: &[(&str, &Value)]) -> Vec<Node> {
    let doc = |rows: &Value| StateDoc::parse(json!({"resources": rows}).to_string().as_bytes(), Layout::Regional).unwrap();
    stacks.iter().flat_map(|(stack, rows)| Node::all([(*stack, &doc(rows))])).collect()
}

fn retaining(ids: &[&str]) -> Run {
    Run { retain_resources: ids.iter().map(|id| (*id).to_owned()).collect(), ..run(json!({})) }
}

fn deleting_retained() -> Run {
    run(json!({"deleteRetained": true, "deleteData": true}))
}

fn bench(rows: &Value, run: Run) -> Bench {
    let mut nodes = nodes(&[("S", rows)]);
    decide(&mut nodes, &run, &Spared::default(), &Reasons::new());
    Bench::from_graph(Graph::build(nodes).unwrap(), run)
}

/// The IDs of the resources that stay.
fn retained(mut nodes: Vec<Node>, run: &Run, marks: &Reasons) -> Vec<String> {
    decide(&mut nodes, run, &Spared { released: marks.clone(), ..Spared::default() }, &Reasons::new());
    nodes.into_iter().filter(|node| node.fate.is_retained()).map(|node| node.id).collect()
}

#[test]
fn a_resource_that_the_request_retains_gets_no_call_and_cannot_refuse_the_run() {
    let rows = json!({
        "Table": row(TABLE, "t", "Delete", json!({}), &[]),
        "Odd": row("AWS::No::Provider", "o", "Delete", json!({}), &[]),
        "Policy": row(QUEUE, "p", "Later", json!({}), &[]),
        "Queue": row(QUEUE, "q", "Delete", json!({}), &[]),
    });
    let mut bench = bench(&rows, retaining(&["Table", "S/Odd", "Policy"]));
    bench.plan(&[]);
    assert_eq!(bench.wave(), ["Queue"]);
    bench.delete_all();
    assert!(bench.record.run_error.is_none() && bench.record.counts().is_clean());
    assert_eq!(Vec::from_iter(bench.record.retained_by_request_in("S")), ["Odd", "Policy", "Table"]);
    assert_eq!(Vec::from_iter(bench.record.deleted_in("S")), ["Queue"]);
}

#[test]
fn retained_data_keeps_its_key_and_a_retained_custom_resource_does_not() {
    let key_after = |user: &str| {
        let rows = json!({
            "Key": row("AWS::KMS::Key", KEY, "Delete", json!({}), &[]),
            "User": row(user, "u", "Delete", json!({"ServiceToken": TOKEN, "KmsKeyId": KEY}), &["Key"]),
        });
        let mut bench = bench(&rows, retaining(&["User"]));
        let is_needed = !key_holders(&bench.record, &bench.graph).is_empty();
        bench.plan(&[]);
        (bench.wave(), is_needed)
    };
    assert_eq!(key_after(TABLE), (vec![], true));
    assert_eq!(key_after("Custom::Seed"), (vec!["Key".to_owned()], false));
}

#[test]
fn a_bucket_that_the_request_retains_is_not_emptied() {
    let emptier = |bucket: &str| row("Custom::S3AutoDeleteObjects", "e", "Delete", json!({"BucketName": bucket}), &[]);
    let rows = json!({
        "Kept": row("AWS::S3::Bucket", "kept", "Delete", json!({}), &[]),
        "KeptEmptier": emptier("kept"),
        "KeptSite": row("Custom::CDKBucketDeployment", "d", "Delete", json!({"DestinationBucketName": "kept"}), &[]),
        "Other": row("AWS::S3::Bucket", "other", "Delete", json!({}), &[]),
        "OtherEmptier": emptier("other"),
        "Notifications": row("Custom::S3BucketNotifications", "n", "Delete", json!({"BucketName": "kept"}), &[]),
        "OwnCleaner": row("Custom::Cleaner", "c", "Delete", json!({"Buckets": ["kept"]}), &[]),
        "OtherCleaner": row("Custom::Cleaner", "o", "Delete", json!({"Buckets": ["other"]}), &[]),
    });
    assert_eq!(
        retained(nodes(&[("S", &rows)]), &retaining(&["Kept"]), &Reasons::new()),
        ["S/Kept", "S/KeptEmptier", "S/KeptSite", "S/OwnCleaner"]
    );
}

#[test]
fn delete_retained_spares_settings_with_what_they_need_and_what_was_retained_for_good() {
    let mut rows = json!({
        "Account": row("AWS::ApiGateway::Account", "a", "Retain", json!({"CloudWatchRoleArn": ROLE}), &["Role", "Table"]),
        "Role": row("AWS::IAM::Role", "logs", "Retain", json!({}), &[]),
        "RolePolicy": row("AWS::IAM::Policy", "p", "Retain", json!({"Roles": ["logs"]}), &["Role"]),
        "Member": {"resourceType": "AWS::Organizations::Account", "physicalId": "210987654321", "properties": {}},
        "Earlier": row(TABLE, "earlier", "Retain", json!({}), &[]),
        "Marked": row(TABLE, "marked", "Retain", json!({}), &[]),
        "Named": row(TABLE, "named", "Retain", json!({}), &[]),
        "Table": row(TABLE, "orders", "Retain", json!({}), &[]),
        "OnCreate": row(QUEUE, "q", "RetainExceptOnCreate", json!({}), &[]),
    });
    rows["Earlier"]["ebbRetainedByRequest"] = json!(true);
    let run = Run { retain_resources: vec!["Named".into()], ..deleting_retained() };
    let marks = Reasons::from([("S/Marked".to_owned(), "why".to_owned())]);
    let spared = ["S/Account", "S/Role", "S/RolePolicy", "S/Member", "S/Earlier", "S/Marked", "S/Named"];
    assert_eq!(retained(nodes(&[("S", &rows)]), &run, &marks), spared);
    assert_eq!(retained(nodes(&[("S", &rows)]), &retaining(&[]), &Reasons::new()).len(), 9, "without the option");
}

#[test]
fn delete_retained_spares_a_setting_in_a_retained_nested_stack_whatever_its_own_policy() {
    let parent = json!({"Child": row("AWS::CloudFormation::Stack", "c", "Retain", json!({}), &[])});
    let child = json!({
        "Account": row("AWS::ApiGateway::Account", "a", "Delete", json!({}), &[]),
        "Queue": row(QUEUE, "q", "Delete", json!({}), &[]),
    });
    assert_eq!(
        retained(nodes(&[("S", &parent), ("S~Child", &child)]), &deleting_retained(), &Reasons::new()),
        ["S~Child/Account"]
    );
}

#[test]
fn later_plans_have_the_fates_of_the_first() {
    let rows = json!({
        "Marked": row(TABLE, "marked", "Retain", json!({}), &[]),
        "Table": row(TABLE, "orders", "Retain", json!({}), &[]),
    });
    let (mut first, mut later) = (nodes(&[("S", &rows)]), nodes(&[("S", &rows)]));
    let marks = Spared { released: Reasons::from([("S/Marked".to_owned(), "why".to_owned())]), ..Spared::default() };
    decide(&mut first, &deleting_retained(), &marks, &Reasons::new());
    let bench = Bench::from_graph(Graph::build(first).unwrap(), deleting_retained());
    assert_eq!((bench.status("Marked"), bench.message("Marked")), (Status::Retained, "retained in spite of deleteRetained: why"));
    restore(&mut later, &bench.record);
    assert_eq!([&later[0].fate, &later[1].fate], [&Fate::Retain(Retention::Policy), &Fate::Delete]);
}
