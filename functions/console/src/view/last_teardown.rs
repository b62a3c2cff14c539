//! How a teardown ended, from its record. The deployment events of a stack name the runs that have one.

use ebb_core::tell::client::LastTeardown;
use ebb_core::{RunOutput, RunRecord};

use crate::prelude::*;
use crate::site::Site;

/// A run writes its events after the end of its record, so neither answer changes. A run of cdkd has no record.
pub(super) async fn read(stack: &StackRef, run_id: &str, site: &Site, deps: &Deps) -> Result<Option<LastTeardown>> {
    let key = site.key(stack).run_record(run_id);
    let name = format!("{}/{key}", site.bucket.name());
    if let Some(known) = deps.last_teardowns.get(&name) {
        return Ok(known);
    }
    let record = site.bucket.get(&key).await?.and_then(|object| RunRecord::parse(&object.body).ok());
    let last = record.as_ref().and_then(of_record);
    deps.last_teardowns.insert(&name, last.clone());
    Ok(last)
}

fn of_record(record: &RunRecord) -> Option<LastTeardown> {
    let ended_at = record.ended.as_ref()?.at;
    let has_begun = record.has_begun() || record.counts().failed > 0;
    let output = in_short(ebb_finalizer::output_of(record)?);
    Some(LastTeardown { execution: record.run.execution.clone(), ended_at, has_begun, timed_out: false, due_state: None, output })
}

pub(super) fn in_short(output: RunOutput) -> RunOutput {
    RunOutput { report: None, effects: Vec::new(), warnings: Vec::new(), ..output }
}
