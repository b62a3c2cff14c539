use ebb_model::Instant;
use ebb_testing::{FaultyBucket, MemoryBucket, VirtualClock};

use super::*;
use crate::index::tests::Reads;

const INDEX: &str = "ebb/index/cdkd/leftovers.json";
const LIST_0_7_0: &str = include_str!("../../../../../tests/released/c2ee4aa/bucket/ebb/leftovers/cdkd/Keys/us-east-1.json");
const LIST_0_4_0: &str = include_str!("../../../../../tests/released/5835f0a/bucket/ebb/leftovers/cdkd/Data/us-east-1.json");

fn key(n: usize) -> String {
    format!("ebb/leftovers/cdkd/S{n:02}/us-east-1.json")
}

fn with_twenty_lists() -> FaultyBucket<Reads> {
    let memory = MemoryBucket::versioned("b", Arc::new(VirtualClock::starting_at(Instant::EPOCH)));
    for n in 0..20 {
        memory.raw_put(&key(n), LIST_0_7_0);
    }
    FaultyBucket { memory, rules: Reads::default() }
}

/// Checks that a cold function sees exactly what is in the bucket. Returns how many lists it has fetched, and its writes.
async fn read_cold(bucket: &FaultyBucket<Reads>) -> (usize, usize) {
    let seen = Lists::default().with_unreadable(bucket).await.unwrap();
    let files = bucket.memory.snapshot().into_iter().filter(|(key, _)| key.starts_with(FOLDER));
    assert_eq!(
        seen,
        Vec::from_iter(files.map(|(key, body)| (stack_of(&key).unwrap(), parse(&key, Some(&body)).ok().map(Arc::new))))
    );
    let calls = std::mem::take(&mut *bucket.rules.calls.lock().unwrap());
    let count = |start: &str| calls.iter().filter(|call| call.starts_with(start)).count();
    (count("GET ebb/leftovers/"), count("PUT"))
}

#[tokio::test(start_paused = true)]
async fn a_cold_function_reads_only_what_has_changed_even_if_an_older_ebb_wrote_it() {
    let bucket = with_twenty_lists();
    assert_eq!([read_cold(&bucket).await, read_cold(&bucket).await], [(20, 1), (0, 0)]);
    bucket.memory.raw_put(&key(0), LIST_0_4_0);
    bucket.memory.raw_put(&key(20), LIST_0_4_0);
    bucket.memory.raw_delete(&key(1));
    assert_eq!(read_cold(&bucket).await, (2, 0));
    for n in 2..10 {
        bucket.memory.raw_put(&key(n), LIST_0_4_0);
    }
    assert_eq!([read_cold(&bucket).await, read_cold(&bucket).await], [(10, 1), (0, 0)]);
}

#[tokio::test(start_paused = true)]
async fn a_damaged_index_only_costs_reads_once() {
    let bucket = with_twenty_lists();
    read_cold(&bucket).await;
    let whole = String::from_utf8(bucket.memory.snapshot()[INDEX].to_vec()).unwrap();
    for damaged in ["", "[]", &whole[..whole.len() / 2], &whole.replace("AWS::", "SWA::")] {
        bucket.memory.raw_put(INDEX, damaged.to_owned());
        assert_eq!([read_cold(&bucket).await, read_cold(&bucket).await], [(20, 1), (0, 0)]);
    }
}

#[tokio::test(start_paused = true)]
async fn an_index_that_is_newer_or_denied_is_left_alone() {
    let bucket = with_twenty_lists();
    *bucket.rules.denied.lock().unwrap() = Some(INDEX.to_owned());
    assert_eq!(read_cold(&bucket).await, (20, 0));
    *bucket.rules.denied.lock().unwrap() = None;
    bucket.memory.raw_put(INDEX, r#"{"indexVersion": 2}"#);
    assert_eq!(read_cold(&bucket).await, (20, 0));
}

#[tokio::test(start_paused = true)]
async fn a_list_that_has_become_unreadable_is_not_replaced_by_its_copy() {
    let bucket = with_twenty_lists();
    read_cold(&bucket).await;
    for n in 0..10 {
        bucket.memory.raw_put(&key(n), "{");
    }
    assert_eq!(read_cold(&bucket).await, (10, 0));
}

#[tokio::test(start_paused = true)]
async fn neither_a_reader_of_some_lists_nor_a_rehearsal_writes_the_index() {
    let bucket = with_twenty_lists();
    assert_eq!(Lists::default().among(&bucket, "cdkd", "S1", |_| true).await.unwrap().len(), 10);
    assert_eq!(Lists::default().fork().all(&bucket, "cdkd").await.unwrap().len(), 20);
    assert!(!bucket.memory.snapshot().contains_key(INDEX));
}

#[test]
fn the_form_is_that_of_its_fixture() {
    let fixture = include_str!("../../../../../tests/released/9b44c52/indexes/leftovers-1.json");
    let key = "ebb/leftovers/cdkd/Keys/us-east-1.json";
    let etag = "\"cdf6af6ecf63b6ec02ceb828a816a7ae\"";
    assert_eq!(StoredLists::parse(fixture.as_bytes()).text(key, etag), Some(LIST_0_7_0.trim()));
    let mut index = StoredLists::new();
    assert!(index.add(key, etag, LIST_0_7_0.as_bytes()));
    assert_eq!(serde_json::to_string(&index).unwrap(), fixture.trim());
}

#[tokio::test(start_paused = true)]
async fn the_daily_clean_up_leaves_only_its_current_version() {
    let bucket = with_twenty_lists();
    bucket.memory.raw_put(INDEX, "{}");
    read_cold(&bucket).await;
    assert_eq!(bucket.memory.versions(INDEX).await.unwrap().len(), 2);
    crate::clean_up::delete_old(&bucket.memory, &VirtualClock::starting_at(Instant::EPOCH), "cdkd", 0).await;
    assert_eq!((bucket.memory.versions(INDEX).await.unwrap().len(), read_cold(&bucket).await), (1, (0, 0)));
}
