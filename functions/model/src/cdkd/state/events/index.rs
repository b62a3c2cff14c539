//! The index of a stack's event streams: the newest 20 runs.

use serde::Serialize;
use serde_json::value::{RawValue, to_raw_value};
use serde_json::{Value, json};

use super::{RunEvents, VERSION};
use crate::id::execution::is_run_id;
use crate::json::member;
use crate::{Instant, StackKey, text};

const MOST_RUNS: usize = 20;
const INDEX_VERSION: u32 = 1;

#[derive(Serialize)]
#[serde(rename_all = "camelCase")]
struct Index<'a> {
    index_version: u32,
    stack_name: &'a str,
    region: &'a str,
    runs: Vec<Box<RawValue>>,
    last_modified: Instant,
}

pub struct NewIndex {
    pub body: Vec<u8>,
    /// The ID of its oldest run. The streams of older runs can be deleted.
    pub oldest_if_full: Option<String>,
}

/// The index `old` with `run` at its top. A corrupt one counts as empty. An error says why Ebb must not change it.
pub fn with_run(old: &[u8], key: &StackKey, run: &RunEvents) -> Result<NewIndex, String> {
    if member(old, "indexVersion") > Some(f64::from(INDEX_VERSION)) {
        return Err("its indexVersion is newer than this version of Ebb supports".to_owned());
    }
    let named = |raw: Box<RawValue>| Some((member::<String>(raw.get().as_bytes(), "runId")?, raw));
    let mut runs: Vec<_> =
        member::<Vec<_>>(old, "runs").and_then(|runs| runs.into_iter().map(named).collect()).unwrap_or_default();
    runs.retain(|(id, _)| *id != run.run_id);
    runs.insert(0, (run.run_id.clone(), entry(run).map_err(|error| error.to_string())?));
    runs.truncate(MOST_RUNS);
    let oldest_if_full = if runs.len() == MOST_RUNS { runs.iter().map(|(id, _)| id).min().cloned() } else { None };
    let file = Index {
        index_version: INDEX_VERSION,
        stack_name: &key.stack,
        region: &key.region,
        runs: runs.into_iter().map(|(_, raw)| raw).collect(),
        last_modified: run.finished_at,
    };
    Ok(NewIndex { body: crate::json::indent::file(&file)?, oldest_if_full })
}

/// The IDs of Ebb's teardowns that have failed since the stack was last deleted, the newest first.
pub fn failed_teardowns(index: &[u8]) -> Vec<String> {
    let runs: Vec<Value> = member(index, "runs").unwrap_or_default();
    let failed = runs.iter().filter(|run| run["command"] == "destroy").take_while(|run| run["result"] != "SUCCEEDED");
    let ebb_runs = failed.filter(|run| run["cdkdVersion"].as_str().is_some_and(|version| version.starts_with("ebb/")));
    ebb_runs.filter_map(|run| run["runId"].as_str()).filter(|id| is_run_id(id)).map(str::to_owned).collect()
}

/// Returns the entry of a teardown for the index of events, in cdkd's form.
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
