use std::sync::Arc;
use std::time::Duration;

use ebb_model::Instant;
use ebb_testing::{Answer, MemoryBucket, Replay, Sent, VirtualClock, answer};

use super::*;
use crate::S3Bucket;

const NOW: Instant = Instant::from_millis(1_786_786_212_123);
const INDEX: &str = r#"{
  "indexVersion": 1,
  "region": "us-west-2",
  "exports": {
    "OrdersUrl": {
      "value": "https://orders",
      "producerStack": "OrdersApi",
      "producerRegion": "us-west-2"
    },
    "Odd": "not an object",
    "Pi": {
      "value": {
        "digits": 3.14159265358979323846264338327950288,
        "big": 12345678901234567890123
      },
      "producerStack": "Numbers",
      "producerRegion": "us-west-2",
      "later": null
    },
    "Elsewhere": {
      "value": "x",
      "producerStack": "OrdersApi",
      "producerRegion": "eu-west-1"
    }
  },
  "comment": "kept",
  "lastModified": 1700000000000
}"#;
const AFTER: &str = r#"{
  "indexVersion": 1,
  "region": "us-west-2",
  "exports": {
    "Odd": "not an object",
    "Pi": {
      "value": {
        "digits": 3.14159265358979323846264338327950288,
        "big": 12345678901234567890123
      },
      "producerStack": "Numbers",
      "producerRegion": "us-west-2",
      "later": null
    },
    "Elsewhere": {
      "value": "x",
      "producerStack": "OrdersApi",
      "producerRegion": "eu-west-1"
    }
  },
  "comment": "kept",
  "lastModified": 1786786212123
}"#;

fn key() -> StackKey {
    StackKey::new("cdkd", "OrdersApi", "us-west-2")
}

fn memory(body: &'static str) -> MemoryBucket {
    let bucket = MemoryBucket::versioned("b", Arc::new(VirtualClock::starting_at(NOW)));
    bucket.raw_put("cdkd/_index/us-west-2/exports.json", body);
    bucket
}

async fn remove(bucket: &dyn Bucket) -> Vec<String> {
    Indexes::read(bucket, &key()).await.remove_exports(bucket, &key(), &VirtualClock::starting_at(NOW)).await
}

fn body(bucket: &MemoryBucket) -> String {
    String::from_utf8(bucket.snapshot()["cdkd/_index/us-west-2/exports.json"].to_vec()).unwrap()
}

#[tokio::test(start_paused = true)]
async fn only_the_entries_of_this_stack_and_region_are_removed() {
    let bucket = memory(INDEX);
    assert_eq!(remove(&bucket).await, Vec::<String>::new());
    assert_eq!(body(&bucket), AFTER);
}

#[tokio::test(start_paused = true)]
async fn an_index_without_entries_keeps_its_other_members() {
    let bucket = memory(
        r#"{"indexVersion": 1, "exports": {"A": {"value": 1, "producerStack": "OrdersApi", "producerRegion": "us-west-2"}}}"#,
    );
    assert_eq!(remove(&bucket).await, Vec::<String>::new());
    assert_eq!(body(&bucket), "{\n  \"indexVersion\": 1,\n  \"exports\": {},\n  \"lastModified\": 1786786212123\n}");
}

#[tokio::test(start_paused = true)]
async fn nothing_is_written_when_there_is_nothing_to_remove() {
    let bucket = memory(AFTER);
    assert_eq!(remove(&bucket).await, Vec::<String>::new());
    assert_eq!(bucket.versions(&key().exports_index()).await.unwrap().len(), 1);

    let empty = MemoryBucket::plain("b", Arc::new(VirtualClock::starting_at(NOW)));
    assert_eq!(remove(&empty).await, Vec::<String>::new());
    assert!(empty.snapshot().is_empty());
}

#[tokio::test(start_paused = true)]
async fn an_index_in_an_unknown_format_stays_and_gives_a_warning() {
    const ENTRY: &str = r#"{"A": {"producerStack": "OrdersApi", "producerRegion": "us-west-2"}}"#;
    for odd in [
        format!(r#"{{"indexVersion": 2, "exports": {ENTRY}}}"#),
        format!(r#"{{"indexVersion": "1", "exports": {ENTRY}}}"#),
        format!(r#"{{"exports": {ENTRY}}}"#),
        r#"{"indexVersion": 1, "exports": []}"#.to_owned(),
        r#"{"indexVersion": 1}"#.to_owned(),
        "[]".to_owned(),
        "{\"indexVersion\": 1, \"exports\": {\"hunter2".to_owned(),
        String::new(),
    ] {
        let odd: &'static str = odd.leak();
        let bucket = memory(odd);
        let warnings = remove(&bucket).await;
        assert_eq!(warnings.len(), 1, "{odd}");
        assert!(warnings[0].contains("cdkd/_index/us-west-2/exports.json") && !warnings[0].contains("hunter2"), "{warnings:?}");
        assert_eq!(body(&bucket), odd);
    }
}

#[tokio::test(start_paused = true)]
async fn the_entries_are_also_removed_from_the_index_of_another_region() {
    let (bucket, other) = (memory(AFTER), "cdkd/_index/eu-west-1/exports.json");
    bucket.raw_put(other, INDEX);
    assert_eq!(remove(&bucket).await, Vec::<String>::new());
    assert_eq!(bucket.snapshot()[other], AFTER);
}

async fn remove_from_one(replay: &Replay) -> Vec<String> {
    let bucket = S3Bucket::new(&replay.config(), "b", "123456789012");
    Indexes { keys: vec![key().exports_index()], warning: None }
        .remove_exports(&bucket, &key(), &VirtualClock::starting_at(NOW))
        .await
}

/// Returns the warnings, the writes, and how long it took.
async fn answered(answers: impl IntoIterator<Item = Answer>) -> (Vec<String>, Vec<Sent>, Duration) {
    let replay = Replay::new(answers);
    let before = tokio::time::Instant::now();
    let warnings = remove_from_one(&replay).await;
    (warnings, replay.sent().into_iter().filter(|sent| sent.method == "PUT").collect(), before.elapsed())
}

fn version(n: usize) -> Answer {
    answer(200, INDEX).with("etag", format!("e{n}").leak())
}

/// One try in which someone else writes first. Ebb reads back to learn that the write was not its own.
fn overtaken(n: usize) -> [Answer; 3] {
    [version(n), refused(412, "PreconditionFailed"), version(n + 1)]
}

fn refused(status: u16, code: &str) -> Answer {
    answer(status, format!("<Error><Code>{code}</Code></Error>").leak())
}

#[tokio::test(start_paused = true)]
async fn after_a_concurrent_write_the_update_is_repeated_with_growing_waits() {
    let written = || answer(200, "").with("etag", "new");
    let (warnings, writes, took) = answered((0..3).flat_map(overtaken).chain([version(3), written()])).await;
    assert_eq!(warnings, Vec::<String>::new());
    assert_eq!(Vec::from_iter(writes.iter().filter_map(|write| write.header("if-match"))), ["e0", "e1", "e2", "e3"]);
    assert!((50 + 100 + 200..=2 * 350).contains(&took.as_millis()), "{took:?}");
    // `lastModified` is the time of the last try, not of the first.
    assert_eq!(writes[3].body, AFTER.replace("1786786212123", &(1_786_786_212_123 + took.as_millis()).to_string()));

    let (warnings, writes, _) = answered([version(0), refused(409, "ConditionalRequestConflict"), written()]).await;
    assert_eq!((warnings.len(), writes[1].header("if-match")), (0, Some("e0")));

    let (warnings, writes, _) = answered((0..9).flat_map(overtaken)).await;
    assert_eq!((warnings.len(), writes.len()), (1, 8), "eight tries, not more");
}

#[tokio::test(start_paused = true)]
async fn any_other_error_gives_one_warning() {
    let (warnings, writes, _) = answered([version(0), refused(403, "AccessDenied")]).await;
    assert_eq!((warnings.len(), writes.len()), (1, 1));
    let denied = Replay::new([refused(403, "AccessDenied")]);
    assert_eq!(remove_from_one(&denied).await.len(), 1);
}
