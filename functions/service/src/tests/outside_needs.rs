//! Tests that a retained resource keeps what it needs in a third stack, after its own state is gone.

use ebb_model::Run;
use serde_json::{Value, json};

use super::scene::{TABLE, deleted, deploy, row, run_of, tear_down};
use crate::testing::Fixture;

const SECRET: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:db-AbC123";
const ROTATOR: &str = "arn:aws:lambda:us-east-1:123456789012:function:rotator";
const API: &str = "arn:aws:lambda:us-east-1:123456789012:function:api";

fn function(name: &str, variables: Value) -> Value {
    row("AWS::Lambda::Function", name, json!({"Environment": {"Variables": variables}}), &[])
}

fn retained(mut row: Value) -> Value {
    row["deletionPolicy"] = json!("Retain");
    row
}

fn platform() -> Value {
    json!({"Carts": row(TABLE, "carts", json!({}), &[]), "Jobs": row("AWS::SQS::Queue", "jobs", json!({}), &[])})
}

/// Tears down a stack whose function has the platform's table, and stays by request.
async fn leave_function(fixture: &Fixture, is_used: bool, dry_run: bool) {
    deploy(fixture, "Platform", platform());
    deploy(fixture, "Data", json!({"Api": function("api", json!({"TABLE_NAME": "carts"}))}));
    if is_used {
        deploy(fixture, "App", json!({"Web": function("web", json!({"API": API}))}));
    }
    tear_down(fixture, Run { retain_resources: vec!["Api".into()], dry_run, ..run_of("Data") }, &[]).await;
}

#[tokio::test(start_paused = true)]
async fn what_stays_for_a_neighbour_keeps_its_table_until_it_is_gone() {
    let fixture = Fixture::new();
    leave_function(&fixture, true, false).await;
    let record = tear_down(&fixture, run_of("Platform"), &[]).await;
    assert_eq!(deleted(&record), ["Jobs"]);
    assert!(record.resources["Platform/Carts"].message.as_ref().unwrap().starts_with("Data/Api is retained and needs it"));
    deploy(&fixture, "Platform", platform());
    assert_eq!(deleted(&tear_down(&fixture, run_of("Platform"), &["Data/Api"]).await), ["Carts", "Jobs"]);
}

#[tokio::test(start_paused = true)]
async fn confirm_resources_deletes_what_a_retained_resource_needs() {
    let fixture = Fixture::new();
    leave_function(&fixture, true, false).await;
    let confirmed = Run { confirm_resources: vec!["Carts".into()], ..run_of("Platform") };
    assert_eq!(deleted(&tear_down(&fixture, confirmed, &[]).await), ["Carts", "Jobs"]);
}

#[tokio::test(start_paused = true)]
async fn a_function_that_no_one_uses_keeps_no_table_as_in_its_own_stack() {
    let fixture = Fixture::new();
    leave_function(&fixture, false, false).await;
    assert_eq!(deleted(&tear_down(&fixture, run_of("Platform"), &[]).await), ["Carts", "Jobs"]);
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_marks_nothing() {
    let fixture = Fixture::new();
    leave_function(&fixture, true, true).await;
    assert!(fixture.everything().iter().all(|(key, _)| !key.starts_with("ebb/retained/")));
}

#[tokio::test(start_paused = true)]
async fn a_retained_secret_keeps_its_rotator() {
    let fixture = Fixture::new();
    deploy(&fixture, "Tools", json!({"Rotator": function("rotator", json!({})), "Other": function("other", json!({}))}));
    let rotation = json!({"SecretId": SECRET, "RotationLambdaARN": ROTATOR});
    let resources = json!({
        "Secret": retained(row("AWS::SecretsManager::Secret", SECRET, json!({}), &[])),
        "Rotation": row("AWS::SecretsManager::RotationSchedule", SECRET, rotation, &["Secret"]),
    });
    deploy(&fixture, "Data", resources);
    tear_down(&fixture, run_of("Data"), &[]).await;
    assert_eq!(deleted(&tear_down(&fixture, run_of("Tools"), &[]).await), ["Other"]);
}

#[tokio::test(start_paused = true)]
async fn a_retained_database_keeps_its_password_and_a_deleted_one_does_not() {
    for (is_retained, expected) in [(true, &[][..]), (false, &["Secret"])] {
        let fixture = Fixture::new();
        deploy(&fixture, "Secrets", json!({"Secret": row("AWS::SecretsManager::Secret", SECRET, json!({}), &[])}));
        let password = format!("{{{{resolve:secretsmanager:{SECRET}:SecretString:password::}}}}");
        let database = row("AWS::RDS::DBCluster", "db", json!({"MasterUserPassword": password}), &[]);
        deploy(&fixture, "Data", json!({"Db": if is_retained { retained(database) } else { database }}));
        tear_down(&fixture, run_of("Data"), &[]).await;
        assert_eq!(deleted(&tear_down(&fixture, run_of("Secrets"), &[]).await), expected);
    }
}

#[tokio::test(start_paused = true)]
async fn a_table_that_a_live_stack_needs_says_why_confirm_resources_has_no_effect() {
    let fixture = Fixture::new();
    deploy(&fixture, "Platform", platform());
    deploy(&fixture, "App", json!({"Api": function("api", json!({"TABLE_NAME": "carts"}))}));
    let record = tear_down(&fixture, Run { confirm_resources: vec!["Carts".into()], ..run_of("Platform") }, &[]).await;
    assert_eq!(deleted(&record), ["Jobs"]);
    assert!(record.warnings[0].text.contains("confirmResources does not delete a key or a data store"), "{:?}", record.warnings);
}

#[tokio::test(start_paused = true)]
async fn only_what_can_name_a_leftover_makes_a_teardown_read_the_lists_of_other_stacks() {
    let real: Value = serde_json::from_str(include_str!("../../../../tests/states/real/own-defaults/OwnDefaults.json")).unwrap();
    let table = real["resources"]["TD925BC7E"].clone();
    let mut global = retained(row("AWS::DynamoDB::GlobalTable", "carts", table["properties"].clone(), &[]));
    global["properties"]["BillingMode"] = "PAY_PER_REQUEST".into();
    global["properties"]["Replicas"] = json!([{"Region": "us-east-1"}]);
    let database = retained(row("AWS::RDS::DBInstance", "db", json!({"DBSubnetGroupName": "shared"}), &[]));
    for (resource, reads_it) in [(table, false), (global, false), (database, true)] {
        let (fixture, other) = (Fixture::new(), "ebb/leftovers/cdkd/Other/us-east-1.json");
        fixture.put(other, r#"{"version": 3, "entries": []}"#);
        deploy(&fixture, "Data", json!({ "Store": resource }));
        tear_down(&fixture, run_of("Data"), &[]).await;
        assert_eq!(fixture.calls().contains(&format!("GET {other}")), reads_it, "{resource}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_password_is_marked_although_ebb_cannot_read_its_state() {
    let secrets =
        json!({"Secret": row("AWS::SecretsManager::Secret", SECRET, json!({}), &[]), "Api": function("api", json!({}))});
    let newer_state = json!({"version": 99, "resources": [secrets["Secret"]]}).to_string();
    for (unreadable, named) in [(r#"{"version": 11, "resources": ["#, SECRET), (newer_state.as_str(), "db")] {
        let fixture = Fixture::new();
        fixture.put("cdkd/Secrets/us-east-1/state.json", unreadable);
        let password = format!("{{{{resolve:secretsmanager:{named}:SecretString:password::}}}}");
        let database = row("AWS::RDS::DBCluster", "orders", json!({"MasterUserPassword": password}), &[]);
        deploy(&fixture, "Data", json!({"Db": retained(database)}));
        tear_down(&fixture, run_of("Data"), &[]).await;
        assert_eq!(fixture.object("cdkd/Data/us-east-1/state.json"), None);
        deploy(&fixture, "Secrets", secrets.clone());
        assert_eq!(deleted(&tear_down(&fixture, run_of("Secrets"), &[]).await), ["Api"], "{named}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_password_is_marked_by_its_arn_before_any_stack_records_it() {
    let fixture = Fixture::new();
    let password = format!("{{{{resolve:secretsmanager:{SECRET}:SecretString:password::}}}}");
    let database = row("AWS::RDS::DBCluster", "orders", json!({"MasterUserPassword": password}), &[]);
    deploy(&fixture, "Data", json!({"Db": retained(database)}));
    tear_down(&fixture, run_of("Data"), &[]).await;
    let secret = row("AWS::SecretsManager::Secret", SECRET, json!({}), &[]);
    deploy(&fixture, "Importer", json!({"Secret": secret, "Api": function("api", json!({}))}));
    assert_eq!(deleted(&tear_down(&fixture, run_of("Importer"), &[]).await), ["Api"]);
}

#[tokio::test(start_paused = true)]
async fn a_parent_is_marked_whenever_its_own_teardown_moves_it_from_a_state_to_a_list() {
    const TOPIC: &str = "arn:aws:sns:us-east-1:123456789012:news";
    let topics = json!({"News": retained(row("AWS::SNS::Topic", TOPIC, json!({}), &[]))});
    let key = "arn:aws:kms:us-east-1:123456789012:key/1234abcd-12ab-34cd-56ef-1234567890ab";
    // The table makes the teardown read all lists before it looks for the subscription's topic.
    let data = json!({
        "Orders": retained(row(TABLE, "orders", json!({"SSESpecification": {"KMSMasterKeyId": key}}), &[])),
        "Mail": retained(row("AWS::SNS::Subscription", &format!("{TOPIC}:1"), json!({"TopicArn": TOPIC}), &[])),
    });
    let other = Fixture::new();
    deploy(&other, "Topics", topics.clone());
    let record = tear_down(&other, run_of("Topics"), &[]).await;
    ebb_store::leftovers::write(&other.bucket.memory, &*other.deps.services.clock, &record).await.unwrap();
    for before in 0.. {
        let fixture = Fixture::new();
        deploy(&fixture, "Topics", topics.clone());
        deploy(&fixture, "Data", data.clone());
        let left = other.everything();
        let finish = move |memory: &ebb_testing::MemoryBucket| {
            for (key, body) in left.into_iter().filter(|(key, _)| key.starts_with("ebb/")) {
                memory.raw_put(&key, body);
            }
            memory.raw_delete(&run_of("Topics").key().state());
        };
        *fixture.bucket.rules.meanwhile.lock().unwrap() = Some((before, Box::new(finish)));
        tear_down(&fixture, run_of("Data"), &[]).await;
        let is_mark = |(key, body): &(String, String)| key.starts_with("ebb/retained/") && body.contains("Data/Mail");
        assert!(fixture.everything().iter().any(is_mark), "before call {before} of {:#?}", fixture.calls());
        if fixture.bucket.rules.meanwhile.lock().unwrap().is_some() {
            break;
        }
    }
}
