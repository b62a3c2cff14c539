//! Tests runs whose neighbours record the same resources, or use values of the run's stacks.

use std::time::Duration;

use ebb_api::payload::{PlanNext, PlanRequest};
use ebb_engine::keeps::Kept;
use ebb_engine::{RunRecord, Status, TaskOutcome};
use ebb_model::cdkd::keys::needed_key;
use ebb_model::time::days;
use ebb_model::{BucketErrorKind, Code, Preflight, Run, RunResult};
use serde_json::{Value, json};

use crate::check::CheckNext;
use crate::testing::*;

const REGION: &str = "us-east-1";

fn row(resource_type: &str, id: &str, properties: Value, needs: &[&str]) -> Value {
    json!({"resourceType": resource_type, "physicalId": id, "properties": properties, "dependencies": needs})
}

fn state(resources: Value) -> String {
    json!({"version": 11, "resources": resources}).to_string()
}

/// A bucket as CDK creates it with `autoDeleteObjects`, its KMS key, and a queue that no other stack records.
fn bucket_with_emptier(properties: Value) -> Value {
    json!({
        "Key": row("AWS::KMS::Key", "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f", json!({}), &[]),
        "Bucket": row("AWS::S3::Bucket", "shared-data", properties, &["Key"]),
        "Policy": row("AWS::S3::BucketPolicy", "shared-data", json!({"Bucket": "shared-data"}), &["Bucket"]),
        "Emptier": row("Custom::S3AutoDeleteObjects", "x", json!({"ServiceToken": HANDLER, "BucketName": "shared-data"}), &["Bucket", "Handler"]),
        "Handler": row("AWS::Lambda::Function", "Emptier", json!({}), &[]),
        "Queue": row("AWS::SQS::Queue", "https://sqs.us-east-1.amazonaws.com/123456789012/own", json!({}), &["Bucket"]),
    })
}

const HANDLER: &str = "arn:aws:lambda:us-east-1:123456789012:function:Emptier";

fn adopted() -> Value {
    json!({"Adopted": row("AWS::S3::Bucket", "shared-data", json!({}), &[])})
}

/// Writes the state and the lock of a stack that is going to be torn down.
fn stack(fixture: &Fixture, name: &str, resources: Value) -> Run {
    let run = run(name, REGION, json!({"deleteData": true, "removeProtection": true}));
    fixture.put(&run.key().state(), &state(resources));
    fixture.put_lock(&run.key(), &run, None);
    run
}

/// Plans while the installation is paused, writes an object during the pause, and ends the pause. Returns the request of the next
/// plan.
async fn change_during_pause(fixture: &mut Fixture, run: &Run, key: &str, body: &str) -> PlanRequest {
    let request = {
        let mut segment = Segment::new(fixture, run.clone());
        assert_eq!(segment.plan().await.next, PlanNext::Wait);
        segment.request
    };
    fixture.wait(Duration::from_mins(1)).await;
    fixture.put(key, body);
    fixture.restart(&[("EBB_PAUSED", "false")]);
    fixture.put_lock(&run.key(), run, None);
    request
}

/// The object that keeps a stack.
fn kept_by_ana() -> String {
    json!(Kept::new(T + days(20_000), "Ana", "load test", T)).to_string()
}

/// Plans until the end; every delete succeeds. Returns the IDs of all deletes.
async fn to_the_end(segment: &mut Segment<'_>) -> Vec<String> {
    let mut deleted = Vec::new();
    for _ in 0..30 {
        let answer = segment.plan_after_checks().await;
        if answer.next == PlanNext::Finish {
            deleted.sort();
            return deleted;
        }
        let tasks = answer.tasks.iter().filter(|task| task.retained_check().is_none());
        deleted.extend(tasks.map(|task| task.id.clone()));
        segment.all(TaskOutcome::Deleted, &[]);
    }
    panic!("no end: {deleted:?}");
}

fn row_of<'a>(record: &'a RunRecord, id: &str) -> (Status, &'a str) {
    let row = &record.resources[id];
    (row.status, row.message.as_deref().unwrap_or_default())
}

fn recorded(fixture: &Fixture, run: &Run) -> Vec<String> {
    let state: Value = serde_json::from_str(&fixture.object(&run.key().state()).unwrap()).unwrap();
    state["resources"].as_object().unwrap().keys().cloned().collect()
}

#[tokio::test(start_paused = true)]
async fn a_bucket_that_a_second_stack_adopted_is_neither_emptied_nor_deleted() {
    let fixture = Fixture::new();
    let run = stack(&fixture, "First", bucket_with_emptier(json!({"BucketName": "shared-data"})));
    fixture.put("cdkd/Second/us-east-1/state.json", &state(adopted()));
    let mut segment = Segment::new(&fixture, run.clone());
    assert_eq!(to_the_end(&mut segment).await, ["First/Handler", "First/Key", "First/Queue"]);
    let record = fixture.record(&run);
    assert!(record.counts().is_clean(), "{:?}", record.counts());
    assert_eq!(row_of(&record, "First/Bucket"), (Status::Retained, "Adopted of Second in us-east-1 records it, too"));
    assert_eq!(
        row_of(&record, "First/Policy"),
        (
            Status::Retained,
            "a part of First/Bucket, which Adopted of Second in us-east-1 records, too, so it stays until that is deleted"
        )
    );
    assert_eq!(
        row_of(&record, "First/Emptier"),
        (Status::Retained, "its handler is not called, because Adopted of Second in us-east-1 records the bucket, too")
    );
    assert_eq!(fixture.object(&run.key().state()), None, "nothing of this stack is left");
}

/// The state contains only the emptier, not its bucket.
#[tokio::test(start_paused = true)]
async fn an_emptier_is_not_called_for_a_neighbours_bucket() {
    let fixture = Fixture::new();
    let mut resources = bucket_with_emptier(json!({"BucketName": "shared-data"}));
    resources.as_object_mut().unwrap().retain(|id, _| ["Emptier", "Handler"].contains(&id.as_str()));
    let run = stack(&fixture, "First", resources);
    fixture.put("cdkd/Second/us-east-1/state.json", &state(adopted()));
    assert_eq!(to_the_end(&mut Segment::new(&fixture, run)).await, ["First/Handler"]);
}

/// Without its key, the bucket could not be read any more.
#[tokio::test(start_paused = true)]
async fn a_resource_that_a_shared_resource_uses_stays() {
    let fixture = Fixture::new();
    let encrypted = json!({"BucketEncryption": {"KMSMasterKeyID": "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f"}});
    let run = stack(&fixture, "First", bucket_with_emptier(encrypted));
    fixture.put("cdkd/Second/us-east-1/state.json", &state(adopted()));
    assert_eq!(to_the_end(&mut Segment::new(&fixture, run.clone())).await, ["First/Handler", "First/Queue"]);
    let record = fixture.record(&run);
    let reason = "used by First/Bucket, which Adopted of Second in us-east-1 records, too";
    assert_eq!(row_of(&record, "First/Key"), (Status::Blocked, reason));
    assert_eq!((record.counts().left(), recorded(&fixture, &run)), (1, vec!["Key".into(), "Bucket".into()]));
}

#[tokio::test(start_paused = true)]
async fn a_shared_resource_is_deleted_if_the_neighbour_is_deleted_in_the_meantime() {
    let fixture = Fixture::new();
    let run = stack(&fixture, "First", json!({"Bucket": row("AWS::S3::Bucket", "shared-data", json!({}), &[])}));
    let second = fixture.put("cdkd/Second/us-east-1/state.json", &state(adopted()));
    let mut segment = Segment::new(&fixture, run.clone());
    let first = segment.plan().await;
    assert_eq!(
        (first.next, first.seconds),
        (PlanNext::Wait, Some(1)),
        "the state first has to say that the stack gives up the bucket: {second}"
    );
    fixture.bucket.memory.raw_delete("cdkd/Second/us-east-1/state.json");
    assert_eq!(to_the_end(&mut segment).await, ["First/Bucket"]);
    assert_eq!(fixture.record(&run).resources["First/Bucket"].status, Status::Deleted);
}

/// Otherwise each of them could leave the resource to the other one.
#[tokio::test(start_paused = true)]
async fn of_two_teardowns_at_the_same_time_one_deletes_the_shared_resource() {
    let bucket = || json!({"Bucket": row("AWS::S3::Bucket", "shared-data", json!({}), &[])});
    for second_is_stopped in [false, true] {
        let fixture = Fixture::new();
        let (first, second) = (stack(&fixture, "First", bucket()), stack(&fixture, "Second", bucket()));
        let (mut one, mut other) = (Segment::new(&fixture, first.clone()), Segment::new(&fixture, second.clone()));
        // Both read the other's state before it was written.
        let before = fixture.object(&first.key().state()).unwrap();
        assert_eq!(one.plan().await.next, PlanNext::Wait);
        let given_up = fixture.object(&first.key().state()).unwrap();
        fixture.put(&first.key().state(), &before);
        assert_eq!(other.plan().await.next, PlanNext::Wait);
        fixture.put(&first.key().state(), &given_up);
        if second_is_stopped {
            // Without a lock, no teardown is running, so the second stack keeps the bucket.
            fixture.bucket.memory.raw_delete(&second.key().lock());
        }
        let deleted = to_the_end(&mut one).await;
        assert_eq!(deleted.len(), usize::from(!second_is_stopped), "{deleted:?}");
    }
    // One after the other: the second sees that the first gives it up, and the first that the second deletes it.
    let fixture = Fixture::new();
    let (first, second) = (stack(&fixture, "First", bucket()), stack(&fixture, "Second", bucket()));
    let (mut one, mut other) = (Segment::new(&fixture, first), Segment::new(&fixture, second));
    assert_eq!((one.plan().await.next, other.plan().await.next), (PlanNext::Wait, PlanNext::Wave));
    assert_eq!(to_the_end(&mut one).await, [""; 0]);
}

/// Ebb cannot parse such a state, so it searches the text.
#[tokio::test(start_paused = true)]
async fn a_resource_stays_if_a_neighbours_state_of_a_newer_version_contains_its_id() {
    for (id, is_kept) in [("shared-data", true), ("shared-data-2", false)] {
        let fixture = Fixture::new();
        let run = stack(&fixture, "First", json!({"Bucket": row("AWS::S3::Bucket", "shared-data", json!({}), &[])}));
        let newer = json!({"version": 20, "things": [{"is": "AWS::S3::Bucket", "id": id}]});
        fixture.put("cdkd/Second/us-east-1/state.json", &newer.to_string());
        let deleted = to_the_end(&mut Segment::new(&fixture, run.clone())).await;
        assert_eq!(deleted.is_empty(), is_kept, "{id}");
        assert_eq!(fixture.record(&run).counts().blocked, usize::from(is_kept));
    }
}

/// Only the oldest states contain no region.
#[tokio::test(start_paused = true)]
async fn a_resource_stays_if_a_neighbour_without_a_region_records_it() {
    let fixture = Fixture::new();
    let queue = || json!({"Queue": row("AWS::SQS::Queue", "https://q/orders", json!({}), &[])});
    let run = stack(&fixture, "First", queue());
    fixture.put("cdkd/Second/state.json", &state(queue()));
    assert_eq!(to_the_end(&mut Segment::new(&fixture, run.clone())).await, [""; 0]);
    assert_eq!(fixture.record(&run).resources["First/Queue"].status, Status::Retained);
}

/// The first delete can follow a preflight check directly.
#[tokio::test(start_paused = true)]
async fn a_bucket_that_a_second_stack_adopts_during_its_preflight_check_stays() {
    let fixture = Fixture::new();
    let run = run("First", REGION, json!({}));
    fixture.put(&run.key().state(), &state(bucket_with_emptier(json!({"BucketName": "shared-data"}))));
    fixture.put_lock(&run.key(), &run, None);
    let mut segment = Segment::new(&fixture, run.clone());
    assert!(segment.plan().await.tasks[0].is_preflight());
    fixture.wait(Duration::from_secs(10)).await;
    fixture.put("cdkd/Second/us-east-1/state.json", &state(adopted()));
    segment.all(TaskOutcome::Checked(Preflight::Clear), &[]);
    assert_eq!(to_the_end(&mut segment).await, ["First/Handler", "First/Key", "First/Queue"]);
    let record = fixture.record(&run);
    assert_eq!(["First/Bucket", "First/Policy"].map(|id| record.resources[id].status), [Status::Retained; 2]);
}

#[tokio::test(start_paused = true)]
async fn a_dry_run_reports_shared_resources_and_changes_no_state() {
    let fixture = Fixture::new();
    let mut run = stack(&fixture, "First", bucket_with_emptier(json!({"BucketName": "shared-data"})));
    run.dry_run = true;
    fixture.put("cdkd/Second/us-east-1/state.json", &state(adopted()));
    let before = fixture.object(&run.key().state());
    to_the_end(&mut Segment::new(&fixture, run.clone())).await;
    assert_eq!(fixture.record(&run).resources["First/Bucket"].status, Status::Retained);
    assert_eq!(fixture.object(&run.key().state()), before);
}

/// A teardown was stopped after it had given up a shared resource.
#[tokio::test(start_paused = true)]
async fn a_dry_run_does_not_write_a_state_that_gives_resources_up() {
    let fixture = Fixture::new();
    let mut run = stack(&fixture, "First", json!({}));
    run.dry_run = true;
    let table = row("AWS::DynamoDB::Table", "orders", json!({}), &[]);
    let state = json!({"version": 11, "resources": {"Table": table}, "ebbGivenUp": ["Table"]}).to_string();
    fixture.put(&run.key().state(), &state);
    assert_eq!(Segment::new(&fixture, run.clone()).plan().await.next, PlanNext::Wave);
    assert_eq!(fixture.object(&run.key().state()), Some(state));
}

/// A partial `cdkd destroy` removes `imports` from the state, so the resources that are left decide.
#[tokio::test(start_paused = true)]
async fn a_consumer_blocks_its_producer_only_while_it_uses_a_value() {
    let fixture = Fixture::new();
    fixture.put("cdkd/SharedBus/us-east-1/state.json", EXPORTER);
    let billing = |keep: &str| {
        edit(IMPORTER, |state| {
            state.as_object_mut().unwrap().remove("imports");
            state["resources"].as_object_mut().unwrap().retain(|id, _| id == keep);
        })
    };
    let request = || json!({"stack": "SharedBus", "region": REGION, "confirm": "SharedBus"});
    fixture.put("cdkd/Billing/us-east-1/state.json", &billing("InvoiceRule0A"));
    let answer = fixture.check(request()).await;
    assert_eq!(answer.fail.error.as_deref(), Some(RunResult::ActiveImports.name()));
    let uses = "Billing in us-east-1 uses Bus0A in InvoiceRule0A";
    assert!(answer.fail.cause.as_ref().unwrap().contains(uses), "{answer:?}");
    fixture.put("cdkd/Billing/us-east-1/state.json", &billing("InvoiceTable1B"));
    assert_eq!(fixture.check(request()).await.next, CheckNext::Lock);
}

/// The neighbours are checked again before a delete.
#[tokio::test(start_paused = true)]
async fn a_stack_that_starts_to_import_during_a_pause_blocks_its_producer() {
    let mut fixture = Fixture::with(&[("EBB_PAUSED", "true")]);
    let run = run("SharedBus", REGION, json!({"deleteData": true, "removeProtection": true}));
    fixture.put(&run.key().state(), EXPORTER);
    fixture.put_lock(&run.key(), &run, None);
    let request = change_during_pause(&mut fixture, &run, "cdkd/Billing/us-east-1/state.json", IMPORTER).await;
    let mut segment = Segment::new(&fixture, run.clone());
    segment.request = request;
    let answer = segment.plan_after_checks().await;
    assert_eq!((answer.next, answer.fail.error.as_deref()), (PlanNext::Finish, Some("ActiveImports")));
    assert_eq!(fixture.object(&run.key().state()).as_deref(), Some(EXPORTER));
}

/// The first delete can follow a preflight check directly.
#[tokio::test(start_paused = true)]
async fn a_resource_that_a_neighbour_adopts_during_a_pause_stays() {
    let mut fixture = Fixture::with(&[("EBB_PAUSED", "true")]);
    let run = run("First", REGION, json!({}));
    let table = state(json!({"Table": row("AWS::DynamoDB::Table", "orders", json!({}), &[])}));
    fixture.put(&run.key().state(), &table);
    fixture.put_lock(&run.key(), &run, None);
    let request = change_during_pause(&mut fixture, &run, "cdkd/Second/us-east-1/state.json", &table).await;
    let mut segment = Segment::new(&fixture, run.clone());
    segment.request = request;
    assert!(segment.plan().await.tasks[0].is_preflight());
    segment.all(TaskOutcome::Checked(Preflight::Clear), &[]);
    assert_eq!(to_the_end(&mut segment).await, [""; 0]);
    assert_eq!(fixture.record(&run).resources["First/Table"].status, Status::Retained);
}

#[tokio::test(start_paused = true)]
async fn a_stack_that_a_person_keeps_during_a_pause_is_not_deleted() {
    let mut fixture = Fixture::with(&[("EBB_PAUSED", "true")]);
    let run = stack(&fixture, "First", json!({"Queue": row("AWS::SQS::Queue", "https://q/orders", json!({}), &[])}));
    let request = change_during_pause(&mut fixture, &run, &run.key().kept(), &kept_by_ana()).await;
    let mut segment = Segment::new(&fixture, run);
    segment.request = request;
    let answer = segment.plan_after_checks().await;
    assert_eq!((answer.next, answer.fail.error.as_deref()), (PlanNext::Finish, Some("Refused")));
    assert!(answer.fail.cause.unwrap().contains("Ana"));
}

/// The first delete can follow a preflight check directly.
#[tokio::test(start_paused = true)]
async fn a_stack_that_a_person_keeps_during_a_pause_is_not_deleted_after_its_preflight_check() {
    let mut fixture = Fixture::with(&[("EBB_PAUSED", "true")]);
    let run = run("First", REGION, json!({}));
    fixture.put(&run.key().state(), &state(json!({"Table": row("AWS::DynamoDB::Table", "orders", json!({}), &[])})));
    fixture.put_lock(&run.key(), &run, None);
    let request = change_during_pause(&mut fixture, &run, &run.key().kept(), &kept_by_ana()).await;
    let mut segment = Segment::new(&fixture, run.clone());
    segment.request = request;
    assert!(segment.plan().await.tasks[0].is_preflight());
    segment.all(TaskOutcome::Checked(Preflight::Clear), &[]);
    let answer = segment.plan().await;
    assert_eq!((answer.next, answer.fail.error.as_deref()), (PlanNext::Finish, Some("Refused")));
}

/// For example, while a bucket is being emptied.
#[tokio::test(start_paused = true)]
async fn a_stack_that_a_person_keeps_during_a_pause_loses_nothing_more() {
    let mut fixture = Fixture::new();
    let run = stack(&fixture, "First", json!({"Bucket": row("AWS::S3::Bucket", "photos", json!({}), &[])}));
    let mut request = {
        let mut segment = Segment::new(&fixture, run.clone());
        assert_eq!(segment.plan_after_checks().await.next, PlanNext::Wave);
        segment.all(TaskOutcome::InProgress, &[]);
        segment.request
    };
    fixture.wait(Duration::from_secs(1)).await;
    fixture.restart(&[("EBB_PAUSED", "true")]);
    let paused = fixture.plan(&request).await;
    assert_eq!(paused.next, PlanNext::Wait);
    (request.step, request.results) = (paused.step, Vec::new());
    fixture.wait(Duration::from_mins(1)).await;
    fixture.put(&run.key().kept(), &kept_by_ana());
    fixture.restart(&[("EBB_PAUSED", "false")]);
    fixture.put_lock(&run.key(), &run, None);
    let answer = fixture.plan(&request).await;
    assert_eq!((answer.next, answer.fail.error.as_deref()), (PlanNext::Finish, Some("Interrupted")));
}

#[tokio::test(start_paused = true)]
async fn a_second_run_keeps_the_container_of_a_retained_resource_in_a_nested_stack() {
    let fixture = Fixture::new();
    let parent = json!({
        "Db": row("AWS::Glue::Database", "orders", json!({}), &[]),
        "Topic": row("AWS::SNS::Topic", "news", json!({}), &[]),
        "N": row("AWS::CloudFormation::Stack", "n", json!({}), &["Db", "Topic"]),
    });
    let mut table = row("AWS::Glue::Table", "orders|items", json!({"DatabaseName": "orders"}), &[]);
    table["deletionPolicy"] = json!("Retain");
    let first = stack(&fixture, "S", parent);
    stack(&fixture, "S~N", json!({"Table": table}));
    assert_eq!(to_the_end(&mut Segment::new(&fixture, first.clone())).await, ["S/Topic"]);

    let second = Run { run_id: "second".into(), ..first };
    for stack in ["S", "S~N"] {
        fixture.put_lock(&second.key().sibling(stack), &second, None);
    }
    assert_eq!(to_the_end(&mut Segment::new(&fixture, second.clone())).await, [""; 0]);
    let why = "its state stays, because S~N/Table is retained and needs S/Db";
    assert_eq!(row_of(&fixture.record(&second), "S/N"), (Status::Skipped, why));
}

const KEY: &str = "0a1b2c3d-0a1b-0a1b-0a1b-0a1b2c3d4e5f";

/// A stack with a database whose key is in another stack.
fn encrypted_database(fixture: &Fixture, key: &str, policy: &str) -> Run {
    let mut database = row("AWS::RDS::DBCluster", "db", json!({"KmsKeyId": key}), &[]);
    database["deletionPolicy"] = json!(policy);
    stack(fixture, "Data", json!({"Db": database}))
}

fn key_stack(fixture: &Fixture) -> Run {
    let alias = row("AWS::KMS::Alias", "alias/orders", json!({"TargetKeyId": KEY}), &["Key"]);
    Run {
        run_id: "keys".into(),
        ..stack(fixture, "Keys", json!({"Alias": alias, "Key": row("AWS::KMS::Key", KEY, json!({}), &[])}))
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_stays_if_an_earlier_teardown_left_data_that_needs_it() {
    let arn = format!("arn:aws:kms:us-east-1:123456789012:key/{KEY}");
    for (key, policy, status, why) in [
        (arn.as_str(), "Snapshot", Status::Retained, "encrypts the final snapshot of Data/Db"),
        (KEY, "Retain", Status::Retained, "is used by Data/Db, which is retained"),
        ("alias/orders", "Snapshot", Status::Retained, "encrypts the final snapshot of Data/Db"),
        (KEY, "Delete", Status::Deleted, ""),
    ] {
        let fixture = Fixture::new();
        to_the_end(&mut Segment::new(&fixture, encrypted_database(&fixture, key, policy))).await;
        let keys = key_stack(&fixture);
        to_the_end(&mut Segment::new(&fixture, keys.clone())).await;
        let record = fixture.record(&keys);
        let found = row_of(&record, "Keys/Key");
        assert!(found.0 == status && found.1.starts_with(why), "{policy}: {found:?}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_run_that_does_not_delete_the_database_keeps_no_key() {
    for (dry_run, skip_guarded) in [(true, false), (false, false), (false, true)] {
        let fixture = Fixture::new();
        let options = run("Data", REGION, json!({"skipGuarded": skip_guarded})).options;
        let run = Run { dry_run, options, ..encrypted_database(&fixture, KEY, "Snapshot") };
        let mut segment = Segment::new(&fixture, run);
        segment.plan().await;
        segment.all(TaskOutcome::Checked(Preflight::Refuses { reason: Code::Protected, message: "on".into() }), &[]);
        assert_eq!(segment.plan().await.next, PlanNext::Finish);
        assert_eq!(fixture.object(&needed_key(KEY)), None);
    }
}

#[tokio::test(start_paused = true)]
async fn no_delete_begins_while_a_needed_key_cannot_be_written_or_read() {
    let fixture = Fixture::new();
    for (call, run) in [("PUT", encrypted_database(&fixture, KEY, "Snapshot")), ("GET", key_stack(&fixture))] {
        fixture.fail(format!("{call} {}", needed_key(KEY)), 1, BucketErrorKind::Unavailable);
        assert_eq!(Segment::new(&fixture, run).plan_after_checks().await.next, PlanNext::Wait, "{call}");
    }
}

#[tokio::test(start_paused = true)]
async fn a_key_that_two_stacks_record_stays_for_the_snapshot_of_the_first() {
    let fixture = Fixture::new();
    let database = row("AWS::RDS::DBCluster", "db", json!({"KmsKeyId": KEY}), &["Key"]);
    let data = stack(&fixture, "Data", json!({"Db": database, "Key": row("AWS::KMS::Key", KEY, json!({}), &[])}));
    let keys = key_stack(&fixture);
    assert_eq!(to_the_end(&mut Segment::new(&fixture, data)).await, ["Data/Db"]);
    assert_eq!(to_the_end(&mut Segment::new(&fixture, keys)).await, ["Keys/Alias"]);
}

#[tokio::test(start_paused = true)]
async fn a_needed_key_is_written_between_the_preflight_check_and_the_delete() {
    let fixture = Fixture::new();
    let mut segment =
        Segment::new(&fixture, Run { options: Default::default(), ..encrypted_database(&fixture, KEY, "Snapshot") });
    segment.plan().await;
    segment.all(TaskOutcome::Checked(Preflight::Clear), &[]);
    assert_eq!(segment.plan().await.next, PlanNext::Wave);
    let mark: Value = serde_json::from_str(&fixture.object(&needed_key(KEY)).unwrap()).unwrap();
    assert_eq!(mark["holders"][0]["why"], "encrypts the final snapshot of Data/Db");
}
