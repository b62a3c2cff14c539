//! Finds the stacks of a run by their names: the run's stack and the stacks nested in it.

use std::collections::BTreeMap;

use ebb_model::cdkd::keys::{StateKey, parse_state_key};
use ebb_model::id::nesting;
use ebb_model::{Bucket, BucketError, Run, StackKey};

use crate::keys_under;

/// The run's stack and every stack nested in it that has state in the run's region, in the order of their locks' keys
/// (a parent before its children).
pub async fn tree(bucket: &dyn Bucket, run: &Run) -> Result<Vec<StackKey>, BucketError> {
    nested(bucket, run, &["state.json"]).await
}

/// Like [`tree`], plus the stacks whose state is deleted but whose lock still exists. A run renews, closes and releases all
/// of these locks.
pub async fn locks(bucket: &dyn Bucket, run: &Run) -> Result<Vec<StackKey>, BucketError> {
    nested(bucket, run, &["state.json", "lock.json"]).await
}

/// Like [`tree`], plus the stacks that have only a rollback journal. A run neither locks nor deletes these.
pub(crate) async fn with_journals(bucket: &dyn Bucket, run: &Run) -> Result<Vec<StackKey>, BucketError> {
    nested(bucket, run, &["state.json", "rollback-journal.json"]).await
}

/// Returns the run's stack, and its nested stacks in its region that have a file with one of these `names`, sorted by lock.
async fn nested(bucket: &dyn Bucket, run: &Run, names: &[&str]) -> Result<Vec<StackKey>, BucketError> {
    let root = run.key();
    let keys = keys_under(bucket, &format!("{}/{}", run.prefix, nesting::start_of_nested(&run.stack))).await?;
    let nested = keys.iter().filter_map(|key| {
        let folder = names.iter().find_map(|name| key.strip_suffix(name))?;
        match parse_state_key(&run.prefix, &format!("{folder}state.json"))? {
            StateKey::Regional(stack) if stack.region == run.region => Some(root.sibling(&stack.stack)),
            _ => None,
        }
    });
    let by_lock: BTreeMap<String, StackKey> = nested.chain([root.clone()]).map(|key| (key.lock(), key)).collect();
    Ok(by_lock.into_values().collect())
}
