//! Finds the stack whose data a person wants to save, whether it is deployed or has only leftovers.

use std::collections::BTreeSet;

use ebb_engine::saving::StackRecords;
use ebb_model::cdkd::keys::{StateKey, leftovers_folder, parse_state_key};
use ebb_model::cdkd::state::Journal;
use ebb_model::text::nearest::nearest;
use ebb_model::{Bucket, Result, Run, RunError, RunResult, StackKey, StateDoc, text};

use crate::cdkd::state_file::tree::is_invalid_state;
use crate::cdkd::{journal, state_file};
use crate::{keys_under, leftovers, lock, regions_of, resource_names};

/// Returns the run with the region in which its stack has a state or leftovers. The given run's region is empty if the request
/// names none. Fails if the stack is unknown, or not in that region, or in several of which the run names none.
pub async fn with_region(bucket: &dyn Bucket, run: &Run) -> Result<Run> {
    let mut regions = BTreeSet::new();
    for state in regions_of(bucket, &run.prefix, &run.stack).await? {
        regions.insert(state.region.unwrap_or_else(|| run.region.clone()));
    }
    regions.extend(leftovers::regions(bucket, &run.prefix, &run.stack).await?);
    let regions = Vec::from_iter(regions);
    match &regions[..] {
        [] => Err(not_found(bucket, run).await),
        _ if !run.region.is_empty() && regions.contains(&run.region) => Ok(run.clone()),
        [only] if only.is_empty() => Err(RunResult::InvalidRequest.because("the state contains no region: set `region`")),
        [only] if run.region.is_empty() => Ok(Run { region: only.clone(), ..run.clone() }),
        _ => {
            let regions = text::display(&regions.join(" and "));
            Err(RunResult::InvalidRequest.because(format!("the stack is in {regions}: set `region` to the one that you mean")))
        }
    }
}

/// Returns the error for a stack without state or leftovers, with similar names.
async fn not_found(bucket: &dyn Bucket, run: &Run) -> RunError {
    // An error of a listing costs only the suggestion.
    let mut names = BTreeSet::new();
    for key in keys_under(bucket, &format!("{}/", run.prefix)).await.unwrap_or_default() {
        if let Some(StateKey::Regional(listed)) = parse_state_key(&run.prefix, &key) {
            names.insert(listed.stack);
        }
    }
    let folder = leftovers_folder(&run.prefix);
    for key in keys_under(bucket, &folder).await.unwrap_or_default() {
        names.extend(key.strip_prefix(&folder).and_then(|name| name.rsplit_once('/')).map(|(stack, _)| stack.to_owned()));
    }
    let near: Vec<String> =
        nearest(&run.stack, names.iter().map(String::as_str)).into_iter().take(3).map(text::display).collect();
    let hint = if near.is_empty() { String::new() } else { format!(". Did you mean {}?", near.join(" or ")) };
    RunResult::StackNotFound.because(format!("there is no stack {}, and no leftover of it{hint}", text::display(&run.stack)))
}

/// Reads the states of the stack and its nested stacks, and its list of leftovers. The states come first: a resource that a
/// teardown takes out of one meanwhile is in the list by then.
pub(super) async fn read(bucket: &dyn Bucket, run: &Run) -> Result<StackRecords> {
    let mut records = StackRecords::default();
    for key in lock::tree(bucket, run).await? {
        match state_with_journal(bucket, &key).await {
            Ok(Some(state)) => records.add_state(&key.stack, &state),
            Ok(None) => {}
            // A person can still save such a nested stack as a whole.
            Err(unusable) if key.stack != run.stack && is_invalid_state(unusable.run_result) => {}
            Err(error) => return Err(error),
        }
    }
    let list = match leftovers::read(bucket, &run.key()).await {
        Ok(list) => list,
        Err(error) if error.can_pass() => return Err(error.into()),
        Err(error) => {
            records.unread_list = Some(leftovers::unusable(error));
            return Ok(records);
        }
    };
    let candidates = resource_names::candidates_in_list(bucket, run, &list).await?;
    records.set_leftovers(list.entries, candidates);
    Ok(records)
}

/// All that a teardown of this one stack could delete.
pub(super) async fn state_with_journal(bucket: &dyn Bucket, key: &StackKey) -> Result<Option<StateDoc>> {
    let Some(state) = state_file::read_only(bucket, key).await? else { return Ok(None) };
    Ok(Some(match readable_journal(bucket, key).await? {
        Some(journal) => state.with_journal(&journal),
        None => state,
    }))
}

/// Returns the stack's journal, or `None` also if Ebb cannot read it. A teardown deletes nothing of such a journal.
pub(super) async fn readable_journal(bucket: &dyn Bucket, key: &StackKey) -> Result<Option<Journal>> {
    match journal::read(bucket, key).await {
        Ok(found) => Ok(found.map(|(journal, _)| journal)),
        Err(error) if error.run_result == RunResult::Error => Err(error),
        Err(_) => Ok(None),
    }
}
