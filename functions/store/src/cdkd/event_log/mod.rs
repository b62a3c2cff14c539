//! Writes cdkd's deployment events, so that `cdkd events` shows Ebb's runs: a stream of JSON lines for each run, and an index
//! of the newest runs. A failure here is only a warning.

#[cfg(test)]
mod tests;

use std::collections::BTreeMap;

pub use ebb_model::cdkd::state::events::{Counts, Event, EventError, EventResult, EventType, RunEvents, VERSION};
use ebb_model::cdkd::state::events::{failed_teardowns, with_run};
use ebb_model::id::execution::is_run_id;
use ebb_model::{Bucket, BucketError, Object, Put, StackKey, When, text};
use futures::future::join;

use crate::{keys_under, purge};

/// Writes the stream of `run`, then the index, then deletes the streams that are not in the index any more. Writing the same
/// run again replaces it. Returns warnings.
pub async fn write_run(bucket: &dyn Bucket, key: &StackKey, run: &RunEvents) -> Vec<String> {
    if run.events.is_empty() {
        return Vec::new();
    }
    // The stream is written first, so that the index never lists a missing one.
    let (written, old) = join(write_stream(bucket, key, &run.run_id, &run.events), bucket.get(&key.events_index())).await;
    if let Err(warning) = written {
        return vec![warning];
    }
    // While the stack exists, the stream of a deployment can be the only trace of a resource. So a teardown that fails every night
    // deletes only the streams of its own earlier tries.
    let tries = old.iter().flatten().flat_map(|index| failed_teardowns(&index.body)).collect::<Vec<_>>();
    let may_go = |id: &str| run.result == EventResult::Succeeded || tries.iter().any(|own| own == id);
    match add_to_index(bucket, key, run, old).await {
        Ok(Some(oldest_kept)) => prune(bucket, key, &oldest_kept, may_go).await,
        other => Vec::from_iter(other.err()),
    }
}

/// Adds the run to the `old` index of events, and writes it. Returns the oldest run's ID if the index is full. It has no lock;
/// the last write wins. The error is the text of a warning.
async fn add_to_index(
    bucket: &dyn Bucket,
    key: &StackKey,
    run: &RunEvents,
    old: Result<Option<Object>, BucketError>,
) -> Result<Option<String>, String> {
    let index = key.events_index();
    let failed = |error| warning("could not add the run to the index of deployment events", &error);
    // After a failed read, a new index would lose the other runs. Only a corrupt one is replaced.
    let old = old.map_err(failed)?.map(|object| object.body).unwrap_or_default();
    let new = with_run(&old, key, run).map_err(|why| text::display(&format!("could not add the run to {index}: {why}")))?;
    bucket.put(&index, Put::json(new.body), When::Always).await.map(|_| new.oldest_if_full).map_err(failed)
}

/// Writes all events of a run, which may still be in progress. The error is the text of a warning.
pub async fn write_stream(bucket: &dyn Bucket, key: &StackKey, run_id: &str, events: &[Event]) -> Result<(), String> {
    let stream = key.events(run_id);
    let mut body = Vec::new();
    for event in events {
        serde_json::to_writer(&mut body, event).map_err(|error| format!("{stream} was not written: {error}"))?;
        body.push(b'\n');
    }
    let put = Put { body: body.into(), content_type: "application/x-ndjson", metadata: BTreeMap::new() };
    let written = bucket.put(&stream, put, When::Always).await;
    written.map(drop).map_err(|error| warning("the run's events were not written", &error))
}

/// Deletes all deployment events of the stack and their old versions, as the request's `purgeEvents` asks for.
pub async fn purge_events(bucket: &dyn Bucket, key: &StackKey) -> Vec<String> {
    remove(bucket, &key.deployments(), |_| true).await
}

/// Deletes the streams of runs that are older than the oldest run in the index.
async fn prune(bucket: &dyn Bucket, key: &StackKey, oldest_kept: &str, may_go: impl Fn(&str) -> bool) -> Vec<String> {
    let folder = key.deployments();
    let is_older = |name: &str| name.strip_suffix(".jsonl").is_some_and(|id| is_run_id(id) && id < oldest_kept && may_go(id));
    remove(bucket, &folder, is_older).await
}

/// Deletes the objects of a folder that `which` selects by name, and their old versions.
async fn remove(bucket: &dyn Bucket, folder: &str, which: impl Fn(&str) -> bool) -> Vec<String> {
    let keys = match keys_under(bucket, folder).await {
        Ok(keys) => keys,
        Err(error) => return vec![warning("old deployment events stay", &error)],
    };
    let mut warnings = Vec::new();
    for key in keys.into_iter().filter(|key| key.strip_prefix(folder).is_some_and(&which)) {
        match bucket.delete(&key, When::Always).await {
            Ok(()) => warnings.extend(purge(bucket, &key).await),
            Err(error) => warnings.push(warning("old deployment events stay", &error)),
        }
    }
    warnings
}

/// Joins `what` and the error into a warning that is safe to show.
fn warning(what: &str, error: &BucketError) -> String {
    text::display(&format!("{what}: {error}"))
}
