//! The checks of a sweep share a hint of where to look.

use std::sync::Arc;

use ebb_model::provider::blockers::Checked;
use ebb_model::{BucketError, BucketErrorKind, Instant};
use ebb_testing::{Call, FaultRules, FaultyBucket, MemoryBucket};

use super::super::hint::Hint;
use super::{REFUSAL, THREE, http_api, listed, read, refuses, up_to_throttle};
use crate::prelude::*;
use crate::testing::{Bench, Script};
use crate::with_shared_reads;

const KEY: &str = "ebb/results/cdkd/_sweeps/hints/20260815T093012123Z-1a2b3c4d/mappings-us-east-1.json";
/// It has the first two domains, and another check has just claimed the third.
const STORED: &str = include_str!("../../../../../../../tests/released/5835f0a/hints/mappings-1.json");

fn in_sweep() -> (Bench, Arc<MemoryBucket>) {
    let mut bench = http_api();
    let bucket = Arc::new(MemoryBucket::plain("state", bench.clock.clone()));
    bench.bucket = bucket.clone();
    bench.run.execution = bench.run.execution.replace(":test", ":20260815T093012123Z-1a2b3c4d-0.2-Stack");
    (bench, bucket)
}

/// One call of the worker, which makes exactly the calls of `script`.
async fn check(bench: &Bench, script: Script) -> Checked {
    let checked = with_shared_reads(Box::pin(bench.check(&script))).await;
    script.assert_done();
    checked
}

fn list() -> Script {
    listed(Script::new(), &THREE)
}

/// The first domain maps `api`, and the others map `api2`.
fn read_all(script: Script, api: &str) -> Script {
    read(read(read(listed(script, &THREE), THREE[0], api), THREE[1], "api2"), THREE[2], "api2")
}

#[tokio::test]
async fn the_domains_are_read_once_a_minute_and_a_new_one_at_once() {
    let (bench, _) = in_sweep();
    assert_eq!(check(&bench, read_all(Script::new(), "api2")).await.preflight, Preflight::Clear);
    bench.pass(59);
    assert_eq!(check(&bench, list()).await.preflight, Preflight::Clear);
    let with_new = read(listed(Script::new(), &[THREE[0], "new.c.example"]), "new.c.example", "api1");
    assert!(refuses(&check(&bench, with_new).await.preflight));
    bench.pass(1);
    assert!(refuses(&check(&bench, read_all(Script::new(), "api1")).await.preflight));
}

#[tokio::test]
async fn only_a_fresh_read_refuses() {
    let (bench, _) = in_sweep();
    assert!(refuses(&check(&bench, read_all(Script::new(), "api1")).await.preflight));
    assert!(refuses(&check(&bench, read(list(), THREE[0], "api1")).await.preflight));
    assert_eq!(check(&bench, read(list(), THREE[0], "api2")).await.preflight, Preflight::Clear);
}

#[tokio::test]
async fn a_delete_the_look_after_it_and_another_sweep_do_not_use_the_hint() {
    let (mut bench, _) = in_sweep();
    check(&bench, read_all(Script::new(), "api2")).await;
    assert!(refuses(&bench.preflight(&read_all(Script::new(), "api1")).await));
    let refused = Script::new().json_error(&["DELETE", "/v2/apis/api1"], "BadRequestException", REFUSAL);
    let deleted = with_shared_reads(Box::pin(bench.next(read_all(refused, "api1")))).await;
    assert_eq!(deleted.unwrap_err().reason, Code::DataGuard);
    bench.run.execution = bench.run.execution.replace("1a2b3c4d", "ffffffff");
    assert!(refuses(&check(&bench, read_all(Script::new(), "api1")).await.preflight));
}

#[tokio::test]
async fn another_check_continues_a_throttled_reading() {
    let (bench, bucket) = in_sweep();
    let checked = check(&bench, up_to_throttle(Script::new())).await;
    assert!(matches!(checked.preflight, Preflight::Unknown { .. }), "{checked:?}");
    let mut unclaimed: Map<String, Value> = serde_json::from_str(STORED).unwrap();
    unclaimed.remove("claimedAt");
    assert_eq!(serde_json::from_slice::<Value>(&bucket.snapshot()[KEY]).unwrap(), json!(unclaimed));
    assert!(refuses(&check(&bench, read(read(list(), THREE[2], "api2"), THREE[0], "api1")).await.preflight));
}

#[tokio::test]
async fn a_check_waits_for_a_claim_and_takes_it_over_when_it_expires() {
    let (mut bench, bucket) = in_sweep();
    bucket.raw_put(KEY, STORED);
    let checked = check(&bench, list()).await;
    assert!(matches!(checked.preflight, Preflight::Unknown { .. }), "{checked:?}");
    bench.callback_context = checked.bookmark.unwrap().into();
    assert!(refuses(&check(&bench, read(read(list(), THREE[2], "api2"), THREE[0], "api1")).await.preflight));
    let stored: Value = serde_json::from_slice(&bucket.snapshot()[KEY]).unwrap();
    assert_eq!(stored["domains"]["b.example+"]["beganAt"], 1_765_000_015_000_u64);
}

/// Otherwise the claims of others could use up its time, and Ebb would refuse the stack.
#[tokio::test]
async fn a_check_does_not_wait_in_vain_twice() {
    let (mut bench, bucket) = in_sweep();
    let claim = |at: Instant| bucket.raw_put(KEY, json!({"version": 1, "claimedAt": at, "domains": {}}).to_string());
    claim(Instant::from_millis(1_765_000_000_000));
    bench.callback_context = check(&bench, list()).await.bookmark.unwrap().into();
    claim(Instant::from_millis(1_765_000_010_000));
    assert!(refuses(&check(&bench, read_all(Script::new(), "api1")).await.preflight));
}

struct Denied;

impl FaultRules for Denied {
    async fn meet<T: Send>(
        &self,
        _: &MemoryBucket,
        _: Call<'_>,
        _: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        Err(BucketErrorKind::Denied.error("GetObject", KEY, "AccessDenied", "no"))
    }
}

#[tokio::test]
async fn without_a_usable_hint_a_check_reads_everything() {
    let (mut bench, bucket) = in_sweep();
    for body in ["{".to_owned(), STORED.replace(r#""version": 1"#, r#""version": 2"#)] {
        bucket.raw_put(KEY, body.clone());
        assert!(refuses(&check(&bench, read_all(Script::new(), "api1")).await.preflight));
        assert_eq!(bucket.snapshot()[KEY], body);
    }
    bench.bucket = Arc::new(FaultyBucket { memory: MemoryBucket::plain("state", bench.clock.clone()), rules: Denied });
    assert!(refuses(&check(&bench, read_all(Script::new(), "api1")).await.preflight));
}

#[test]
fn the_hints_of_5835f0a_open_whole() {
    let finished = include_str!(concat!(
        "../../../../../../../tests/released/5835f0a/bucket/",
        "ebb/results/cdkd/_sweeps/hints/20261229T172036947Z-838fce64/mappings-us-east-1.json"
    ));
    for stored in [STORED, finished] {
        let hint: Hint = serde_json::from_str(stored).unwrap();
        assert_eq!(json!(hint), serde_json::from_str::<Value>(stored).unwrap());
    }
}
