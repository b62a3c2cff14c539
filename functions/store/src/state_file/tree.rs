//! Reads the states that count for the protection of a stack: all of its tree, unless one cannot be used.

use std::collections::BTreeMap;

use ebb_core::{Bucket, Result, Run, RunResult, StackKey, StateDoc, root_of};

use crate::{at_once, lock};

/// The keys of the outermost stack around the run's stack, and of all stacks that are nested in that one.
pub async fn keys(bucket: &dyn Bucket, run: &Run) -> Result<Vec<StackKey>> {
    Ok(lock::with_journals(bucket, &Run { stack: root_of(&run.stack).to_owned(), ..run.clone() }).await?)
}

/// The states by stack. One that cannot be used says nothing: `retainResources` is the way out for it.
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

/// Whether the state was read, but its content cannot be used.
pub fn is_invalid_state(run_result: RunResult) -> bool {
    matches!(run_result, RunResult::MalformedState | RunResult::UnsupportedVersion | RunResult::RegionMismatch)
}
