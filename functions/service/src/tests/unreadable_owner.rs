//! `Preview` retains data that needs a resource of `Keys`, and is torn down while Ebb cannot read `Keys`.

use ebb_engine::{RunRecord, Status};
use ebb_model::{BucketErrorKind, Run, RunResult};
use serde_json::{Value, json};

use super::scene::{REGION, TABLE, deploy, row, run_of, state, tear_down};
use crate::testing::{Fixture, run};

const KEY: &str = "11111111-1111-4111-8111-111111111111";
const UNRELATED_KEY: &str = "22222222-2222-4222-8222-222222222222";
const SECRET: &str = "arn:aws:secretsmanager:us-east-1:123456789012:secret:db-AbC123";
const DAMAGED: &str = r#"{"resources": ["#;

fn fixture() -> Fixture {
    Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")])
}

fn keys(policy: &str) -> String {
    let mut resources = json!({
        "Key": row("AWS::KMS::Key", KEY, json!({"Description": "data"}), &[]),
        "Unrelated": row("AWS::KMS::Key", UNRELATED_KEY, json!({"Description": "other"}), &[]),
        "Password": row("AWS::SecretsManager::Secret", SECRET, json!({"Name": "db"}), &[]),
    });
    for resource in resources.as_object_mut().unwrap().values_mut() {
        resource["deletionPolicy"] = policy.into();
    }
    state(resources)
}

/// Retained data, each with the ID of what it needs.
fn needs() -> [(Value, &'static str); 3] {
    let encrypted = json!({"SSESpecification": {"KMSMasterKeyId": format!("arn:aws:kms:us-east-1:123456789012:key/{KEY}")}});
    let mut observed = row(TABLE, "orders", json!({"BillingMode": "PAY_PER_REQUEST"}), &[]);
    observed["observedProperties"] = encrypted.clone();
    let password = json!({"MasterUserPassword": "{{resolve:secretsmanager:db:SecretString:password::}}"});
    let mut needs = [
        (observed, KEY),
        (row(TABLE, "orders", encrypted, &[]), KEY),
        (row("AWS::RDS::DBCluster", "orders", password, &[]), SECRET),
    ];
    for (data, _) in &mut needs {
        data["deletionPolicy"] = "Retain".into();
    }
    needs
}

async fn leave(fixture: &Fixture, stack: &str, data: &Value) {
    deploy(fixture, stack, json!({"Data": data}));
    let record = tear_down(fixture, Run { goes_with: vec!["Keys".into()], ..run_of(stack) }, &[]).await;
    assert_eq!(record.ended.unwrap().result, RunResult::Deleted);
}

async fn delete_leftovers(fixture: &Fixture, stack: &str) -> RunRecord {
    tear_down(fixture, run(stack, REGION, json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true})), &[]).await
}

fn not_deleted(record: &RunRecord) -> Vec<&str> {
    record.resources.values().filter(|row| row.status != Status::Deleted).map(|row| row.physical_id.as_str()).collect()
}

fn marks(fixture: &Fixture) -> String {
    let all = fixture.everything().into_iter();
    all.filter(|(key, _)| key.starts_with("ebb/needed-keys/") || key.starts_with("ebb/retained/")).map(|(_, body)| body).collect()
}

#[tokio::test(start_paused = true)]
async fn after_the_repair_of_its_state_a_stack_retains_only_what_the_data_needs() {
    let whole = keys("Delete");
    for (data, needed) in needs() {
        for prefix in ["cdkd", "shared", "cdkd/deeper"] {
            for damaged in [Some(DAMAGED), Some(""), Some(&whole[..whole.len() - 3]), None] {
                let fixture = fixture();
                let path = format!("{prefix}/Keys/{REGION}/state.json");
                fixture.put(&path, damaged.unwrap_or(&whole));
                if damaged.is_none() {
                    fixture.fail(format!("GET {path}"), 999, BucketErrorKind::Denied);
                }
                leave(&fixture, "Preview", &data).await;

                fixture.put(&path, &whole);
                fixture.fail(format!("GET {path}"), 0, BucketErrorKind::Denied);
                let record = tear_down(&fixture, Run { prefix: prefix.into(), ..run_of("Keys") }, &[]).await;
                assert_eq!(not_deleted(&record), [needed], "{prefix} {damaged:?} {data}");
            }
        }
    }
}

#[tokio::test(start_paused = true)]
async fn after_the_repair_of_a_list_only_what_the_data_needs_stays_in_it() {
    let path = "ebb/leftovers/cdkd/Keys/us-east-1.json";
    for (data, needed) in needs() {
        for damaged in [DAMAGED, r#"{"version": 99}"#] {
            let fixture = fixture();
            fixture.put("cdkd/Keys/us-east-1/state.json", &keys("Retain"));
            tear_down(&fixture, run_of("Keys"), &[]).await;
            let list = fixture.object(path).unwrap();
            fixture.put(path, damaged);
            leave(&fixture, "Preview", &data).await;

            fixture.put(path, &list);
            assert_eq!(not_deleted(&delete_leftovers(&fixture, "Keys").await), [needed], "{damaged} {data}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn an_observed_key_is_marked_although_its_folder_cannot_be_listed() {
    let fixture = fixture();
    fixture.put("shared/Keys/us-east-1/state.json", &keys("Delete"));
    fixture.fail("LIST shared/".into(), 999, BucketErrorKind::Denied);
    leave(&fixture, "Preview", &needs()[0].0).await;
    assert!(!fixture.calls().contains(&"GET shared/Keys/us-east-1/state.json".to_owned()));

    fixture.fail("LIST shared/".into(), 0, BucketErrorKind::Denied);
    let record = tear_down(&fixture, Run { prefix: "shared".into(), ..run_of("Keys") }, &[]).await;
    assert_eq!(not_deleted(&record), [KEY]);
}

fn with_denied_prefix() -> Fixture {
    let fixture = fixture();
    fixture.put("secret/Other/us-east-1/state.json", &state(json!({})));
    fixture.fail("GET secret/Other/us-east-1/state.json".into(), u32::MAX, BucketErrorKind::Denied);
    fixture
}

#[tokio::test(start_paused = true)]
async fn the_marks_for_a_prefix_that_is_always_denied_end_with_their_data() {
    for (data, _) in needs() {
        let fixture = with_denied_prefix();
        leave(&fixture, "Preview", &data).await;
        assert!(marks(&fixture).contains("Preview/Data"), "{data}");
        let list = ebb_store::leftovers::read(&fixture.bucket.memory, &run_of("Preview").key()).await.unwrap();
        let confirm_resources = Vec::from_iter(list.entries.iter().map(|entry| entry.name_in_run()));
        let tidy = run("Preview", REGION, json!({"onlyLeftovers": true, "deleteData": true, "deleteRetained": true}));
        assert_eq!(not_deleted(&tear_down(&fixture, Run { confirm_resources, ..tidy }, &[]).await), [""; 0]);
        assert_eq!(marks(&fixture), "", "{data}");
    }
}

#[tokio::test(start_paused = true)]
async fn such_a_mark_does_not_collect_the_data_that_later_deployments_have_deleted() {
    let fixture = with_denied_prefix();
    let [.., (mut database, _)] = needs();
    for stack in ["Stays", "Adopted"] {
        database["physicalId"] = stack.to_lowercase().into();
        leave(&fixture, stack, &database).await;
    }
    deploy(&fixture, "Adopted", json!({"Data": database}));
    let teardown = run("Adopted", REGION, json!({"deleteData": true, "deleteRetained": true}));
    tear_down(&fixture, Run { confirm_resources: vec!["Data".into()], ..teardown }, &[]).await;

    database["physicalId"] = "next".into();
    leave(&fixture, "Next", &database).await;
    let marks = marks(&fixture);
    assert_eq!(["Stays/", "Adopted/", "Next/"].map(|stack| marks.contains(stack)), [true, false, true], "{marks}");
}

#[tokio::test(start_paused = true)]
async fn a_marked_stack_that_may_not_read_the_list_is_refused_with_two_ways_out() {
    let read_list = "GET ebb/leftovers/cdkd/Preview/us-east-1.json";
    for deletes_mark in [true, false] {
        let fixture = with_denied_prefix();
        leave(&fixture, "Preview", &needs()[2].0).await;
        fixture.fail("GET secret/Other/us-east-1/state.json".into(), 0, BucketErrorKind::Denied);
        fixture.fail(read_list.into(), 999, BucketErrorKind::Denied);
        let other = Run { prefix: "secret".into(), ..run_of("Other") };
        let mark = ebb_engine::marks::paths::MarkPaths::in_run(&other).unread_stack(&other.stack);
        let refusal = tear_down(&fixture, other.clone(), &[]).await.run_error.unwrap();
        assert!(refusal.run_result == RunResult::AccessDenied && refusal.message.contains(&mark), "{refusal}");

        if deletes_mark {
            fixture.bucket.memory.raw_delete(&mark);
        } else {
            fixture.fail(read_list.into(), 0, BucketErrorKind::Denied);
        }
        assert_eq!(tear_down(&fixture, other, &[]).await.ended.unwrap().result, RunResult::Empty);
    }
}
