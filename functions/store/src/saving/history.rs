//! Reads what a deployed stack has had and no longer records. It uses the same sources as the first plan of a teardown, which
//! lists that data.

use std::collections::BTreeMap;

use ebb_engine::migrate;
use ebb_engine::orphans::is_settled_in_run;
use ebb_engine::saving::StackRecords;
use ebb_model::cdkd::history::{History, PastRun, Unrecorded};
use ebb_model::cdkd::state::{Journal, Schemas, size};
use ebb_model::id::nesting;
use ebb_model::{Bucket, Result, Run, StateDoc};

use super::records::readable_journal;
use crate::cdkd::stack_history::life::{self, Sources};
use crate::cdkd::state_file;
use crate::cdkd::state_file::tree::is_invalid_state;
use crate::lock;

/// A state with the resources of its journal.
struct Deployed {
    stack: String,
    state: StateDoc,
    journal: Option<Journal>,
}

/// Adds the data in the stack's history to its `records`. What Ebb may not read of the history is no error, because that must not
/// stop anyone from saving deployed data.
pub(super) async fn add(bucket: &dyn Bucket, run: &Run, records: &mut StackRecords) -> Result<()> {
    let (candidates, gap) = match read_states(bucket, run).await? {
        None => (Vec::new(), Some("its states are too large for the memory of Ebb's functions".to_owned())),
        // The teardown of a deleted stack has listed its history.
        Some(deployed) if deployed.is_empty() => (Vec::new(), None),
        Some(deployed) => read_candidates(bucket, run, &deployed).await?,
    };
    records.add_history(&run.stack, candidates, gap);
    Ok(())
}

/// Reads the usable states of the stack and its nested stacks, or returns `None` if they do not fit into memory together.
async fn read_states(bucket: &dyn Bucket, run: &Run) -> Result<Option<Vec<Deployed>>> {
    let (mut all, mut bodies) = (Vec::new(), Vec::new());
    for key in lock::tree(bucket, run).await? {
        let file = match state_file::read_accepting(bucket, &key, Schemas::ALL).await {
            Ok(Some(file)) => file,
            Err(error) if !is_invalid_state(error.run_result) => return Err(error),
            Ok(None) | Err(_) => continue,
        };
        bodies.push(file.body);
        if size::check_together(&Vec::from_iter(bodies.iter().map(|body| &body[..]))).is_err() {
            return Ok(None);
        }
        let journal = readable_journal(bucket, &key).await?;
        let state = match &journal {
            Some(journal) => file.doc.with_journal(journal),
            None => file.doc,
        };
        all.push(Deployed { stack: key.stack, state, journal });
    }
    Ok(Some(all))
}

/// Returns what the history of the stack's present life names and the `deployed` states do not, and why there may be more.
async fn read_candidates(bucket: &dyn Bucket, run: &Run, deployed: &[Deployed]) -> Result<(Vec<Unrecorded>, Option<String>)> {
    let key = run.key();
    let (events, mut versions) = life::read(bucket, &key).await?;
    let states = BTreeMap::from_iter(deployed.iter().map(|one| (one.stack.as_str(), &one.state)));
    let journals = BTreeMap::from_iter(deployed.iter().filter_map(|one| Some((one.stack.clone(), one.journal.clone()?))));
    let mut history = History::new(&states, &events.runs, None);
    let sources = Sources { key: &key, states: &states, journals: &journals, versions: &mut versions };
    let gaps = [events.gaps.0, sources.add_to(&mut history, bucket).await?].concat();
    if !gaps.is_empty() {
        history.note_gap();
    }
    let mut candidates = history.candidates();
    candidates.retain(|seen| nesting::is_within(&seen.stack, &run.stack));
    drop_deleted_by_ebb(bucket, run, &events.runs, &mut candidates).await?;
    Ok((candidates, gaps.into_iter().next()))
}

/// Drops what an unfinished teardown has deleted, so that no one hears that it is saved.
async fn drop_deleted_by_ebb(bucket: &dyn Bucket, run: &Run, runs: &[PastRun], candidates: &mut Vec<Unrecorded>) -> Result<()> {
    for teardown in runs.iter().filter(|past| past.is_of_ebb() && past.has_deleted()) {
        if !candidates.is_empty()
            && let Some(object) = bucket.get(&run.key().run_record(&teardown.id)).await?
            && let Ok(record) = migrate::run_record(&object.body)
        {
            candidates.retain(|seen| !is_settled_in_run(seen, &record));
        }
    }
    Ok(())
}
