//! Tears down the stacks in `tests/states/buckets`, with all files that cdkd keeps beside a state.

use ebb_engine::stored::list::Entry;
use ebb_engine::{RunRecord, Status};
use ebb_model::request::MadeWithin;
use ebb_model::{Instant, Layout, Run, RunResult, StackKey, StateDoc};
use ebb_store::leftovers;
use ebb_testing::{RealBucket, RecordedHistory};
use serde_json::{Value, json};

use super::scene::{REGION, TABLE, run_of, tear_down};
use crate::testing::{Fixture, T, edit};

/// When cdkd had written the last bucket.
const WRITTEN_AT: Instant = Instant::from_millis(1_799_476_000_000);
const NOW: Instant = Instant::from_millis(1_799_562_400_000);
const CANCELLED: &str = "Shop-pr-7-Api";

async fn with(bucket: &RealBucket) -> Fixture {
    let fixture = Fixture::with(&[("EBB_ALLOW_DELETE_RETAINED", "*")]);
    for (key, body) in bucket.0.iter().filter(|(key, _)| !key.ends_with("/lock.json")) {
        fixture.bucket.memory.raw_version(key, Some(body), WRITTEN_AT);
    }
    fixture.bucket.memory.written_at(WRITTEN_AT);
    fixture.wait(NOW - T).await;
    fixture
}

async fn torn_down(fixture: &Fixture, stack: &str) -> RunRecord {
    tear_down(fixture, Run { timestamp: NOW, ..run_of(stack) }, &[]).await
}

async fn list(fixture: &Fixture, stack: &str) -> Vec<Entry> {
    leftovers::read(&fixture.bucket.memory, &StackKey::new("cdkd", stack, REGION)).await.unwrap().entries
}

/// A new field may ask something of a teardown. Read what cdkd does with it before you list it in `fields.rs`.
#[test]
fn ebb_knows_every_field_that_cdkd_has_written() {
    let mut objects = Vec::new();
    for name in RealBucket::names() {
        objects.extend(RealBucket::read(&name).0);
    }
    for name in RecordedHistory::names().unwrap() {
        let versions = RecordedHistory::in_both_forms(&name).into_iter().flat_map(|history| history.versions);
        objects.extend(versions.filter_map(|version| Some((version.key, version.body?))));
    }
    objects.retain(|(key, _)| key.ends_with("/state.json"));
    assert!(objects.len() > 100);
    for (key, body) in objects {
        let state = StateDoc::parse(body.as_bytes(), Layout::Regional).unwrap();
        assert_eq!(Vec::from_iter(state.unknown_field_names()), [""; 0], "{key}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_ordinary_stack_has_no_warning() {
    for (name, stack) in [("bucket-notification", "Hook-pr-1"), ("listener-certificate", "Cert"), ("many-types", "WideEbb")] {
        let record = torn_down(&with(&RealBucket::read(name)).await, stack).await;
        assert_eq!((record.ended.unwrap().result, record.warnings.texts()), (RunResult::Deleted, Vec::new()), "{name}");
    }
}

#[tokio::test(start_paused = true)]
async fn an_unknown_field_is_named_without_a_warning() {
    let mut bucket = RealBucket::read("listener-certificate");
    let state = bucket.0.get_mut("cdkd/Cert/us-east-1/state.json").unwrap();
    *state = edit(state, |state| state["pendingHooks"] = json!(["hunter2"]));
    let record = torn_down(&with(&bucket).await, "Cert").await;
    assert_eq!((record.unknown_fields, record.warnings.texts()), (vec!["pendingHooks".to_owned()], Vec::new()));
}

#[tokio::test(start_paused = true)]
async fn a_state_of_schema_19_goes_with_the_key_that_cdkd_holds_back() {
    let fixture = with(&RealBucket::read("schema-19")).await;
    let record = torn_down(&fixture, "Rotate").await;
    let keys = record.resources.values().filter(|row| row.resource_type == "AWS::IAM::AccessKey");
    assert_eq!(Vec::from_iter(keys.map(|row| row.status)), [Status::Deleted; 2]);
    assert_eq!(record.ended.unwrap().result, RunResult::Deleted);
}

#[tokio::test(start_paused = true)]
async fn the_ledger_or_the_hash_names_the_table_of_a_killed_deployment() {
    for has_ledger in [true, false] {
        let mut bucket = RealBucket::read("cancelled");
        // A process that is killed writes no journal.
        bucket
            .0
            .retain(|key, _| !key.ends_with("/rollback-journal.json") && (has_ledger || !key.ends_with("/create-tokens.json")));
        let fixture = with(&bucket).await;
        let record = torn_down(&fixture, CANCELLED).await;
        assert!(record.resources.values().all(|row| row.resource_type != TABLE), "the ledger does not prove whose table it is");
        let entries = list(&fixture, CANCELLED).await;
        let names = Vec::from_iter(entries.iter().map(|entry| entry.physical_id.as_str()));
        assert!(names.contains(&"Shop-pr-7-Api-Orders-c817a28be687"), "{has_ledger} {names:?}");
        assert!(entries.iter().all(|entry| entry.resource_type == TABLE), "the state records the queue: {entries:?}");
    }
}

/// The segment has the form of `leftLiveCopies` in cdkd's `src/types/rollback-journal.ts`.
#[tokio::test(start_paused = true)]
async fn a_copy_that_a_rollback_has_retained_is_listed() {
    let mut bucket = RealBucket::read("cancelled");
    let journal = bucket.0.get_mut("cdkd/Shop-pr-7-Api/us-east-1/rollback-journal.json").unwrap();
    *journal = edit(journal, |journal: &mut Value| {
        journal["journalVersion"] = json!(2);
        journal["segments"][0]["leftLiveCopies"] =
            json!([{"logicalId": "Carts", "resourceType": TABLE, "physicalId": "carts-2"}]);
    });
    let fixture = with(&bucket).await;
    let record = torn_down(&fixture, CANCELLED).await;
    assert_eq!(record.ended.unwrap().result, RunResult::Deleted);
    assert!(record.resources.values().all(|row| row.physical_id != "carts-2"));
    assert!(list(&fixture, CANCELLED).await.iter().any(|entry| entry.physical_id == "carts-2"));
}

/// After an import, the events of the parent have no create of the table.
#[tokio::test(start_paused = true)]
async fn the_events_of_its_earlier_parent_show_whether_a_moved_stack_has_made_its_table() {
    const MOVED: &str = "Shop-pr-4-Api-Inner-retained-f54c3abaee1e";
    for (is_imported, is_parent_deleted) in [(true, false), (true, true), (false, false), (false, true)] {
        let mut bucket = RealBucket::read("retained-nested");
        for (_, events) in bucket.0.iter_mut().filter(|(key, _)| is_imported && key.ends_with(".jsonl")) {
            *events = events.split_inclusive('\n').filter(|line| !line.contains(TABLE)).collect();
        }
        let fixture = with(&bucket).await;
        if is_parent_deleted {
            torn_down(&fixture, "Shop-pr-4-Api").await;
        }
        let mut run = Run { timestamp: NOW, ..run_of(MOVED) };
        (run.options.delete_data, run.options.delete_retained, run.options.made_within) = (true, true, Some(MadeWithin::NEVER));
        let record = tear_down(&fixture, run, &[]).await;
        let id = format!("{MOVED}/Orders");
        assert!(record.resources[&id].check.needs_proof);
        assert_eq!(record.traces.made.get(&id).is_some_and(|made| made.is_create_seen), !is_imported, "{is_parent_deleted}");
    }
}
