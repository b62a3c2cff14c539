//! Reads the states of a stack's tree: for its protection, and to tell which nested stacks its teardown deletes.

use std::collections::BTreeMap;

use ebb_engine::Fate;
use ebb_model::id::nesting;
use ebb_model::{Bucket, ResourceId, Result, Run, RunResult, StackKey, StateDoc, root_of};

use crate::{at_once, lock};

/// The keys of the outermost stack around the run's stack, and of all stacks that are nested in that one.
pub async fn keys(bucket: &dyn Bucket, run: &Run) -> Result<Vec<StackKey>> {
    Ok(lock::with_journals(bucket, &Run { stack: root_of(&run.stack).to_owned(), ..run.clone() }).await?)
}

/// Reads the states by stack, and leaves out those that are missing or invalid. One that cannot be used says nothing:
/// `retainResources` is the way out for it.
pub async fn read(bucket: &dyn Bucket, keys: &[StackKey]) -> Result<BTreeMap<String, StateDoc>> {
    let reads: Vec<_> = keys.iter().map(|key| super::read_only(bucket, key)).collect();
    let mut states = BTreeMap::new();
    for (key, read) in keys.iter().zip(at_once(reads).await) {
        match read {
            Ok(state) => states.extend(state.map(|state| (key.stack.clone(), state))),
            Err(run_error) if is_invalid_state(run_error.run_result) => {}
            Err(run_error) => return Err(run_error),
        }
    }
    Ok(states)
}

/// Whether the run can count on the teardown of another outermost stack to delete the stack `key`. Each stack around it has to
/// list the next one, and must not retain it.
pub async fn goes_with_root(bucket: &dyn Bucket, run: &Run, key: &StackKey) -> Result<bool> {
    // The flags of one command apply to all its stacks.
    let root_run = Run { stack: root_of(&key.stack).to_owned(), ..run.clone() };
    let mut stack = key.stack.as_str();
    while let Some((parent, logical_id)) = nesting::split_nested(stack) {
        let row = match super::read_only(bucket, &key.sibling(parent)).await {
            Ok(state) => state.and_then(|state| state.row(logical_id)),
            Err(run_error) => return unknown(run_error),
        };
        let Some(row) = row else {
            // That teardown may have deleted it since the caller has seen it.
            return match super::read_only(bucket, key).await {
                Ok(state) => Ok(state.is_none_or(|state| state.resource_count() == 0)),
                Err(run_error) => unknown(run_error),
            };
        };
        if !row.is_nested_stack() || !Fate::recorded(&row).is_deleted() || root_run.retains(ResourceId::new(parent, logical_id)) {
            return Ok(false);
        }
        stack = parent;
    }
    Ok(true)
}

/// Returns `false` for a state that cannot be read, because no one can count on it. A passing error is left to the caller, which
/// tries again.
fn unknown(run_error: ebb_model::RunError) -> Result<bool> {
    if run_error.run_result == RunResult::Error { Err(run_error) } else { Ok(false) }
}

/// Whether the state was read, but its content cannot be used.
pub fn is_invalid_state(run_result: RunResult) -> bool {
    matches!(run_result, RunResult::MalformedState | RunResult::UnsupportedVersion | RunResult::RegionMismatch)
}
