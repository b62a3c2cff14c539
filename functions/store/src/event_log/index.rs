//! The index of a stack's event streams: the newest 20 runs. It has no lock; the last write wins.

use ebb_core::json::member;
use ebb_core::{Bucket, Millis, Put, StackKey, When, text};
use serde::Serialize;
use serde_json::json;
use serde_json::value::{RawValue, to_raw_value};

use super::{RunEvents, VERSION, warning};

const MOST_RUNS: usize = 20;
const INDEX_VERSION: u32 = 1;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Index<'a> {
    index_version: u32,
    stack_name: &'a str,
    region: &'a str,
    runs: Vec<Box<RawValue>>,
    last_modified: Millis,
}

/// Puts `run` at the top of the index. Returns the oldest run's ID if the index is full. The error is the text of a warning.
pub(super) async fn add(bucket: &dyn Bucket, key: &StackKey, run: &RunEvents) -> Result<Option<String>, String> {
    let index = key.events_index();
    let failed = |error| warning("could not add the run to the index of deployment events", &error);
    // After a failed read, a new index would lose the other runs. Only a corrupt one is replaced.
    let old = bucket.get(&index).await.map_err(failed)?.map(|object| object.body).unwrap_or_default();
    if member(&old, "indexVersion") > Some(f64::from(INDEX_VERSION)) {
        let why = "its indexVersion is newer than this release of Ebb supports";
        return Err(text::display(&format!("could not add the run to {index}: {why}")));
    }
    let named = |raw: Box<RawValue>| Some((member::<String>(raw.get().as_bytes(), "runId")?, raw));
    let mut runs: Vec<_> =
        member::<Vec<_>>(&old, "runs").and_then(|runs| runs.into_iter().map(named).collect()).unwrap_or_default();
    runs.retain(|(id, _)| *id != run.run_id);
    runs.insert(0, (run.run_id.clone(), entry(run).map_err(|error| error.to_string())?));
    runs.truncate(MOST_RUNS);
    let oldest = runs.iter().map(|(id, _)| id).min().cloned().filter(|_| runs.len() == MOST_RUNS);
    let file = Index {
        index_version: INDEX_VERSION,
        stack_name: &key.stack,
        region: &key.region,
        runs: runs.into_iter().map(|(_, raw)| raw).collect(),
        last_modified: run.finished_at,
    };
    let body = ebb_core::json_indent::file(&file)?;
    bucket.put(&index, Put::json(body), When::Always).await.map(|_| oldest).map_err(failed)
}

fn entry(run: &RunEvents) -> Result<Box<RawValue>, serde_json::Error> {
    to_raw_value(&json!({
        "runId": run.run_id,
        "command": "destroy",
        "cdkdVersion": VERSION,
        "startedAt": text::iso(run.started_at),
        "finishedAt": text::iso(run.finished_at),
        "result": run.result,
        "eventCount": run.events.len(),
    }))
}
