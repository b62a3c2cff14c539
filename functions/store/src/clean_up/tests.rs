use std::sync::Arc;
use std::time::Duration;

use ebb_model::Instant;
use ebb_model::time::days;
use ebb_testing::{MemoryBucket, VirtualClock};

use super::*;

/// 15 August 2026, 09:30:12.
const NOW: Instant = Instant::from_millis(1_786_786_212_000);

/// An ID of a run that started so many days ago.
fn run(days_ago: u64) -> String {
    run_id("arn", NOW - days(days_ago))
}

/// The current objects that are left of `keys`, and the keys that still have an old version.
async fn left(keys: &[String]) -> (Vec<String>, BTreeSet<String>) {
    let clock = VirtualClock::starting_at(NOW);
    let bucket = MemoryBucket::versioned("b", Arc::new(clock));
    for key in keys.iter().chain(keys) {
        bucket.raw_put(key, "{}");
    }
    delete_old(&bucket, &clock, "cdkd", 90).await;
    let mut left: Vec<String> = bucket.snapshot().into_keys().collect();
    left.retain(|key| *key != history_cleaned("cdkd"));
    let versions = bucket.versions_under("").await.unwrap();
    (left, versions.into_iter().filter(|version| !version.latest).map(|version| version.key).collect())
}

#[tokio::test(start_paused = true)]
async fn runs_and_sweeps_are_deleted_after_the_days_that_the_owner_has_set() {
    let objects = |run: String| {
        [
            format!("ebb/runs/cdkd/S/us-east-1/{run}.json"),
            format!("ebb/runs/cdkd/S/us-east-1/{run}.report.html"),
            format!("ebb/results/cdkd/S/us-east-1/{run}/4/S/Queue"),
            format!("ebb/sweeps/cdkd/{run}.0/report.json"),
            answer::key(&run),
        ]
    };
    let others = ["ebb/index/cdkd/states.json", "ebb/kept/cdkd/S/us-east-1.json", "ebb/runs/cdkd/S/us-east-1/notes.txt"];
    // The other prefix may belong to an app with another setting.
    let mut kept: Vec<String> = others.map(str::to_owned).into();
    kept.push(format!("ebb/runs/cdkd/team/S/us-east-1/{}.json", run(91)));
    kept.extend(objects(run(89)));
    kept.sort_unstable();
    let (current, with_old_versions) = left(&[kept.clone(), objects(run(91)).into()].concat()).await;
    assert_eq!(current, kept);
    assert_eq!(with_old_versions, kept.into_iter().filter(|key| !key.starts_with("ebb/index/")).collect());
}

#[tokio::test(start_paused = true)]
async fn events_are_deleted_only_if_they_are_old_and_nothing_else_is_left_of_the_stack() {
    let events = |stack: &str, days_ago: u64| {
        let folder = format!("cdkd/{stack}/us-east-1/deployments/");
        [format!("{folder}{}.jsonl", run(days_ago)), format!("{folder}index.json")]
    };
    let mut kept = Vec::new();
    for (stack, file) in [("Exists", "us-east-1/state.json"), ("Locked", "us-east-1/lock.json"), ("Legacy", "state.json")] {
        kept.extend(events(stack, 400));
        kept.push(format!("cdkd/{stack}/{file}"));
    }
    kept.extend(events("Recent", 89));
    kept.extend(events("Both", 400));
    kept.extend(events("Both", 3));
    kept.push("cdkd/_index/us-east-1/exports.json".into());
    kept.sort_unstable();
    kept.dedup();
    let (current, with_old_versions) = left(&[kept.clone(), events("Gone", 91).into()].concat()).await;
    assert_eq!(current, kept);
    assert_eq!(with_old_versions, kept.into_iter().collect());
}

#[tokio::test(start_paused = true)]
async fn history_is_deleted_once_a_day() {
    let clock = VirtualClock::starting_at(NOW);
    let bucket = MemoryBucket::versioned("b", Arc::new(clock));
    let key = format!("ebb/runs/cdkd/S/us-east-1/{}.json", run(91));
    for (hours, is_deleted) in [(0, true), (23, false), (2, true)] {
        clock.sleep(Duration::from_secs(hours * 3600)).await;
        bucket.raw_put(&key, "{}");
        delete_old(&bucket, &clock, "cdkd", 90).await;
        assert_eq!(bucket.snapshot().contains_key(&key), !is_deleted, "after {hours} hours");
    }
}

/// A deployment writes the index of events after this call has listed it.
#[tokio::test(start_paused = true)]
async fn the_events_of_a_stack_that_is_deployed_again_stay() {
    let clock = VirtualClock::starting_at(NOW);
    let bucket = MemoryBucket::versioned("b", Arc::new(clock));
    let (key, stream) = (StackKey::new("cdkd", "S", "us-east-1"), format!("{}.jsonl", run(91)));
    bucket.raw_put(&key.events(&run(91)), "{}");
    bucket.raw_put(&key.events_index(), "changed");
    let oldest = run(90);
    let old = Old { bucket: &bucket, oldest: &oldest[..INSTANT] };
    let before = bucket.snapshot();
    old.delete_log(key, &[(&stream, "\"1\""), ("index.json", "\"of the old index\"")]).await.unwrap();
    assert_eq!(bucket.snapshot(), before);
}

#[tokio::test(start_paused = true)]
async fn with_zero_days_the_history_stays_for_ever() {
    let clock = VirtualClock::starting_at(NOW);
    let bucket = MemoryBucket::versioned("b", Arc::new(clock));
    bucket.raw_put(&format!("ebb/runs/cdkd/S/us-east-1/{}.json", run(4000)), "{}");
    let before = bucket.snapshot();
    delete_old(&bucket, &clock, "cdkd", 0).await;
    bucket.raw_delete(&history_cleaned("cdkd"));
    assert_eq!(bucket.snapshot(), before);
}

#[tokio::test(start_paused = true)]
async fn a_key_leaves_its_list_after_its_waiting_period_and_an_empty_list_is_deleted() {
    let entry = |kind: &str, days_ago: u64| {
        json!({"kind": kind, "id": "S/Key", "type": "AWS::KMS::Key", "physicalId": kind, "why": "", "leftAt": NOW - days(days_ago),
            "runId": run(days_ago)})
    };
    let path = |stack: &str| format!("ebb/leftovers/cdkd/{stack}/us-east-1.json");
    for history_days in [0, 90] {
        let clock = VirtualClock::starting_at(NOW);
        let bucket = MemoryBucket::versioned("b", Arc::new(clock));
        for (stack, version, entries) in [
            ("Expired", 3, vec![entry("pendingDeletion", 31)]),
            ("Mixed", 3, vec![entry("pendingDeletion", 31), entry("retained", 400)]),
            ("Newer", 99, vec![entry("pendingDeletion", 31)]),
            ("Waiting", 3, vec![entry("pendingDeletion", 29)]),
            ("team/Other", 3, vec![entry("pendingDeletion", 31)]),
        ] {
            bucket.raw_put(&path(stack), json!({"version": version, "entries": entries}).to_string());
        }
        let before = bucket.snapshot();
        delete_old(&bucket, &clock, "cdkd", history_days).await;
        let after = bucket.snapshot();
        assert!(!after.contains_key(&path("Expired")));
        let mixed: serde_json::Value = serde_json::from_slice(&after[&path("Mixed")]).unwrap();
        assert_eq!(json!([mixed["entries"][0]["kind"], mixed["entries"][1]]), json!(["retained", null]));
        for stack in ["Newer", "Waiting", "team/Other"] {
            assert_eq!(after[&path(stack)], before[&path(stack)], "{stack}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn a_cleaning_by_5835f0a_counts_for_a_day() {
    const CLEANED_AT: Instant = Instant::from_millis(1_798_564_759_170);
    let stored = include_str!("../../../../tests/released/5835f0a/bucket/ebb/index/cdkd/cleaned.json");
    for (later, is_due) in [(days(1) / 2, false), (days(1), true)] {
        let clock = VirtualClock::starting_at(CLEANED_AT + later);
        let bucket = MemoryBucket::versioned("b", Arc::new(clock));
        bucket.raw_put("ebb/index/cdkd/cleaned.json", stored);
        assert_eq!(claim_day(&bucket, &clock, "cdkd").await.unwrap(), is_due);
    }
}

#[tokio::test(start_paused = true)]
async fn the_record_of_a_preview_goes_when_neither_a_state_nor_leftovers_are_left() {
    let clock = VirtualClock::starting_at(NOW);
    let bucket = MemoryBucket::versioned("b", Arc::new(clock));
    let record = |number: u64, seen_at: Instant| {
        let stacks = json!([{"stack": format!("S-{number}"), "region": "us-east-1"}]);
        json!({"scope": "S-{number}", "number": number, "stacks": stacks, "state": {"is": "open"}, "isLabelled": false, "seenAt": seen_at})
    };
    let all = [record(1, NOW - days(2)), record(2, NOW - days(2)), record(3, NOW - days(2)), record(4, NOW)];
    let records = json!({"version": 1, "repository": {"id": 7, "name": "acme/shop"}, "nights": {}, "previews": all});
    bucket.raw_put("ebb/previews/cdkd/7.json", records.to_string());
    bucket.raw_put("cdkd/S-1/us-east-1/state.json", "{}");
    bucket.raw_put("ebb/leftovers/cdkd/S-2/us-east-1.json", "{}");
    delete_old(&bucket, &clock, "cdkd", 90).await;
    let left = previews::read_all(&bucket, "cdkd").await.unwrap();
    assert_eq!(Vec::from_iter(left[0].previews.iter().map(|record| record.number)), [1, 2, 4]);
    assert_eq!(bucket.versions_under("ebb/previews/").await.unwrap().len(), 1);
}
