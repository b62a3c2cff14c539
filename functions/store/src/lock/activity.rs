//! Tells whether the holder of an expired lock still works: by cdkd's deployment events, and by the files that it writes.
//!
//! A holder still works if the state or the rollback journal was written in the last five minutes. It also does if an unfinished
//! run of cdkd has written a deployment event in that time, or waits for a resource that it started less than an hour ago. Nested
//! stacks count, too.

use std::collections::HashMap;
use std::time::Duration;

use ebb_model::id::nesting;
use ebb_model::{Bucket, BucketError, Clock, Instant, StackKey, root_of, text};
use serde::Deserialize;

use crate::{keys_under, try_at_once};

/// The longest time that cdkd waits for one resource.
const LONGEST_WAIT: Duration = Duration::from_hours(1);

/// A state, a rollback journal or an event that was written at most this long ago has a living writer.
const JUST_WRITTEN: Duration = Duration::from_mins(5);

/// Whether the holder of the lock in the folder `{prefix}/{stack}/{region}/` still works.
pub async fn is_active(bucket: &dyn Bucket, clock: &dyn Clock, folder: &str) -> Result<bool, BucketError> {
    let (stack, region) = folder.trim_end_matches('/').rsplit_once('/').unwrap_or_default();
    // While cdkd deploys a nested stack, it writes only the files of that stack.
    let mut keys = keys_under(bucket, &nesting::start_of_nested(stack)).await?;
    keys.retain(|key| key.strip_prefix(stack).and_then(|rest| rest.split('/').nth(1)) == Some(region));
    keys.extend(keys_under(bucket, folder).await?);
    // The events of a nested stack are in the streams of its root.
    if let Some((prefix, name)) = stack.rsplit_once('/').filter(|(_, name)| root_of(name) != *name) {
        keys.extend(keys_under(bucket, &StackKey::new(prefix, root_of(name), region).deployments()).await?);
    }
    // Every stream counts: the newest one can be that of a command which did not get the lock.
    keys.retain(|key| ["/state.json", "/rollback-journal.json", ".jsonl"].iter().any(|end| key.ends_with(end)));
    let reads: Vec<_> = keys.iter().map(|key| shows_work(bucket, clock, key)).collect();
    Ok(try_at_once(reads).await?.contains(&true))
}

/// Says whether the object is the stream of a run that still works, or a state or journal that was just written.
async fn shows_work(bucket: &dyn Bucket, clock: &dyn Clock, key: &str) -> Result<bool, BucketError> {
    let Some(object) = bucket.get(key).await? else { return Ok(false) };
    let now = object.date.unwrap_or(clock.now());
    Ok(match key.ends_with(".jsonl") {
        true => is_running(&String::from_utf8_lossy(&object.body), now),
        false => object.last_modified.is_some_and(|at| now - at < JUST_WRITTEN),
    })
}

#[derive(Deserialize)]
#[serde(rename_all = "camelCase")]
struct Event {
    timestamp: String,
    event_type: String,
    stack_name: Option<String>,
    logical_id: Option<String>,
}

/// Whether the run of this stream has not ended, and waits for a resource or has just finished one.
fn is_running(stream: &str, now: Instant) -> bool {
    // Both times are in the same ISO format.
    let is_younger = |event: &Event, age| event.timestamp >= text::iso(now - age);
    let mut works_on = HashMap::new();
    for event in stream.lines().filter_map(|line| serde_json::from_str::<Event>(line).ok()) {
        let works = match event.event_type.as_str() {
            "RUN_FINISHED" => return false,
            "RESOURCE_STARTED" => is_younger(&event, LONGEST_WAIT),
            _ => is_younger(&event, JUST_WRITTEN),
        };
        works_on.insert((event.stack_name, event.logical_id), works);
    }
    works_on.into_values().any(|works| works)
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use ebb_testing::{MemoryBucket, VirtualClock};
    use serde_json::json;

    use super::*;

    const T: Instant = Instant::from_millis(1_765_000_000_000);

    #[tokio::test]
    async fn a_run_works_while_it_waits_for_a_resource() {
        let event = |kind: &str, id: &str, minutes_ago: u64| json!({"timestamp": text::iso(T - Duration::from_mins(minutes_ago)), "eventType": kind, "stackName": "S", "logicalId": id});
        let finished = json!({"timestamp": text::iso(T), "eventType": "RUN_FINISHED", "stackName": "S"});
        let mut nested_event = event("RESOURCE_SUCCEEDED", "Db", 6);
        nested_event["stackName"] = json!("S~N");
        for (events, active) in [
            (vec![], false),
            (vec![event("RESOURCE_STARTED", "Db", 59)], true),
            (vec![event("RESOURCE_STARTED", "Db", 61)], false),
            (vec![event("RESOURCE_STARTED", "Db", 9), event("RESOURCE_SUCCEEDED", "Db", 6)], false),
            (vec![event("RESOURCE_STARTED", "Db", 9), event("RESOURCE_SUCCEEDED", "Db", 1)], true),
            (vec![event("RESOURCE_STARTED", "Db", 9), nested_event], true),
            (vec![event("RESOURCE_STARTED", "Db", 9), event("RESOURCE_FAILED", "Queue", 6)], true),
            (vec![event("RESOURCE_STARTED", "Db", 9), finished.clone()], false),
        ] {
            let clock = VirtualClock::starting_at(T);
            let bucket = MemoryBucket::plain("b", Arc::new(clock));
            // A later command did not get the lock.
            bucket.raw_put("p/S/r/deployments/20251207T000000000Z-1a2b3c4d.jsonl", finished.to_string());
            let stream: String = events.iter().map(|event| format!("{event}\n")).collect();
            bucket.raw_put("p/S/r/deployments/20251206T000000000Z-1a2b3c4d.jsonl", stream);
            bucket.raw_put("p/S/r/deployments/index.json", "{}");
            for folder in ["p/S/r/", "p/S~N/r/"] {
                assert_eq!(is_active(&bucket, &clock, folder).await, Ok(active), "{folder} {events:?}");
            }
        }
    }

    #[tokio::test]
    async fn a_run_works_while_it_writes_the_state() {
        for (file, minutes_ago, active) in [
            ("S/r/state.json", 4, true),
            ("S/r/rollback-journal.json", 4, true),
            ("S/r/state.json", 6, false),
            ("S~N/r/state.json", 4, true),
            ("S~N/other/state.json", 4, false),
            ("S2/r/state.json", 4, false),
        ] {
            let clock = VirtualClock::starting_at(T);
            let bucket = MemoryBucket::plain("b", Arc::new(clock));
            bucket.raw_put(&format!("p/{file}"), "{}");
            bucket.written_at(T - Duration::from_mins(minutes_ago));
            assert_eq!(is_active(&bucket, &clock, "p/S/r/").await, Ok(active), "{file} {minutes_ago}");
        }
    }
}
