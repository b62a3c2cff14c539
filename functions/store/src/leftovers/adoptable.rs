//! Changes cdkd's `retained.json` during a teardown with `onlyLeftovers`. An entry there lets the next deployment adopt a
//! resource, so Ebb removes it before the delete. The run record stores it, and the end of the run puts it back unless the
//! resource is gone.

use std::collections::BTreeMap;

use ebb_engine::{RunRecord, Status};
use ebb_model::cdkd::keys::{StateKey, parse_state_key};
use ebb_model::cdkd::state::RetainedFile;
use ebb_model::provider::blockers::Identity;
use ebb_model::{Bucket, BucketErrorKind, Clock, Result, RunResult, StackKey, text};
use serde_json::Value;

use crate::bucket::if_unchanged;
use crate::{objects_under, try_at_once};

/// Reads the stack's `retained.json`. Returns `None` for a file that Ebb may not or cannot read. A missing file counts as empty,
/// because nothing can be adopted then.
pub async fn read(bucket: &dyn Bucket, key: &StackKey) -> Result<Option<RetainedFile>> {
    match bucket.get(&key.retained()).await {
        Ok(object) => Ok(object.map_or_else(|| Some(RetainedFile::default()), |object| RetainedFile::parse(&object.body))),
        Err(error) if error.kind == BucketErrorKind::Denied => Ok(None),
        Err(error) => Err(error.into()),
    }
}

/// Returns a stack under `prefix`, deployed or not, whose `retained.json` lists the resource. Most of these files are empty and have
/// one ETag, so it reads only one file for each ETag.
pub async fn stack_listing(bucket: &dyn Bucket, prefix: &str, resource: &Identity) -> Result<Option<String>> {
    let mut by_etag = BTreeMap::new();
    for (key, etag) in objects_under(bucket, &format!("{prefix}/")).await? {
        if let Some(folder) = key.strip_suffix("/retained.json")
            && let Some(StateKey::Regional(stack)) = parse_state_key(prefix, &format!("{folder}/state.json"))
        {
            by_etag.insert(etag, StackKey::new(prefix, &stack.stack, &stack.region));
        }
    }
    let files = try_at_once(Vec::from_iter(by_etag.values().map(|key| read(bucket, key)))).await?;
    for (key, file) in by_etag.into_values().zip(files) {
        if file.is_some_and(|file| !file.entries_of(&resource.resource_type, &resource.physical_id).is_empty()) {
            return Ok(Some(key.stack));
        }
    }
    Ok(None)
}

/// Takes the resources that the run is about to delete out of `retained.json`. Repeating it changes nothing.
pub async fn take_out(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Result<()> {
    let may_go = |id: &str| record.resources.get(id).is_some_and(|row| !row.status.is_settled() || row.status == Status::Deleted);
    exchange(bucket, clock, record, may_go, |_| false).await
}

/// Puts the resources that still exist back into `retained.json`, and takes out those that are gone. Repeating it changes
/// nothing.
pub async fn settle(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Result<()> {
    exchange(bucket, clock, record, |id| record.is_leftover_gone(id), |id| !record.is_leftover_gone(id)).await
}

/// Rewrites the `retained.json` of each stack that has leftovers of the run. `goes_out` and `goes_back` choose by their IDs in
/// the run which of them leave the file, and which return to it.
async fn exchange(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    record: &RunRecord,
    goes_out: impl Fn(&str) -> bool,
    goes_back: impl Fn(&str) -> bool,
) -> Result<()> {
    let listed = &record.traces.listed;
    let mut by_stack: BTreeMap<&str, Vec<(&str, &Value)>> = BTreeMap::new();
    for (id, entry) in &listed.entries {
        for found in listed.adoptable.get(id).into_iter().flatten() {
            by_stack.entry(entry.origin().0).or_default().push((id, found));
        }
    }
    for (stack, found) in by_stack {
        let path = record.run.key().sibling(stack).retained();
        let Some(object) = bucket.get(&path).await? else { continue };
        let changed =
            || RunResult::StateConflict.because(text::display(&format!("{path}: someone has changed it without the lock")));
        let old = RetainedFile::parse(&object.body).ok_or_else(changed)?;
        let out = Vec::from_iter(found.iter().filter(|(id, _)| goes_out(id)).map(|(_, entry)| *entry));
        let back = Vec::from_iter(found.iter().filter(|(id, _)| goes_back(id)).map(|(_, entry)| *entry));
        let new = old.exchanging(&out, &back);
        if new != old {
            match if_unchanged::write_json(bucket, clock, &path, &new, Some(&object.etag)).await {
                Ok(_) => {}
                // Another call of this run may have done the same.
                Err(if_unchanged::ChangeError::Changed) => {
                    return Err(RunResult::Error.because(format!("{path} was changed meanwhile")));
                }
                Err(error) => return Err(error.run_error(&path)),
            }
        }
    }
    Ok(())
}
