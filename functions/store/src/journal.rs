//! Updates a stack's rollback journal while a run deletes the resources that only the journal records.

use ebb_core::cdkd::state::Journal;
use ebb_core::{Bucket, Clock, Put, Result, RunRecord, RunResult, StackKey, StateDoc};

use crate::if_unchanged::{self, ChangeError};

/// How often Ebb reads the journal again if another call of the same run has written it.
const TRIES: usize = 3;

/// The state with the resources of its journal.
pub async fn add_to(bucket: &dyn Bucket, key: &StackKey, state: StateDoc) -> Result<StateDoc> {
    Ok(match read(bucket, key).await? {
        Some((journal, _)) => state.with_journal(&journal),
        None => state,
    })
}

/// Writes the journal as the record describes it, and returns it. Repeating it changes nothing.
pub(crate) async fn reconcile(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    record: &RunRecord,
    key: &StackKey,
) -> Result<Option<Journal>> {
    let path = key.rollback_journal();
    for _ in 0..TRIES {
        let Some((found, etag)) = read(bucket, key).await? else { return Ok(None) };
        let after = found.after(record, &key.stack);
        if after == found || !record.takes_effect() {
            return Ok(Some(found));
        }
        match if_unchanged::write(bucket, clock, &path, Put::json(after.to_body()), Some(&etag)).await {
            Ok(_) => return Ok(Some(after)),
            Err(ChangeError::Changed) => {}
            Err(error) => return Err(error.run_error(&path)),
        }
    }
    Err(ChangeError::Changed.run_error(&path))
}

/// The journal and its ETag. The run could read it when it began, so someone has changed one that it cannot read.
pub(crate) async fn read(bucket: &dyn Bucket, key: &StackKey) -> Result<Option<(Journal, String)>> {
    let path = key.rollback_journal();
    let Some(object) = bucket.get(&path).await? else { return Ok(None) };
    match Journal::parse(&object.body).filter(|journal| !journal.is_newer()) {
        Some(journal) => Ok(Some((journal, object.etag))),
        None => Err(RunResult::StateConflict.because(format!("{path}: it is not the journal that this run has read"))),
    }
}
