//! Updates a stack's rollback journal while a run deletes the resources that only the journal records.

use ebb_engine::RunRecord;
use ebb_engine::stored::record::journal::journal_after;
use ebb_model::cdkd::state::Journal;
use ebb_model::{Bucket, Clock, Result, RunResult, StackKey, StateDoc};

use crate::bucket::if_unchanged::{Edit, Update};

/// Returns the state with the resources of its journal, or unchanged if it has none.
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
    let edit = |body: Option<&[u8]>| {
        let found = match body.map(|body| parse(&path, body)).transpose() {
            Ok(Some(found)) => found,
            other => return (Edit::Leave, other),
        };
        let after = journal_after(&found, record, &key.stack);
        if after == found || !record.takes_effect() {
            return (Edit::Leave, Ok(Some(found)));
        }
        (Edit::Write(after.to_body().into()), Ok(Some(after)))
    };
    Update::new(bucket, clock, &path).run(edit).await.map_err(|error| error.run_error(&path))?
}

/// Returns the journal and its ETag, or `None` if there is none. Fails with `StateConflict` if Ebb cannot parse it.
pub(crate) async fn read(bucket: &dyn Bucket, key: &StackKey) -> Result<Option<(Journal, String)>> {
    let path = key.rollback_journal();
    let Some(object) = bucket.get(&path).await? else { return Ok(None) };
    Ok(Some((parse(&path, &object.body)?, object.etag)))
}

/// Parses a journal, and fails with `StateConflict` if it is malformed or too new. The run could read the journal when it began,
/// so someone has changed one that it cannot read.
fn parse(path: &str, body: &[u8]) -> Result<Journal> {
    let journal = Journal::parse(body).filter(|journal| !journal.is_newer());
    journal.ok_or_else(|| RunResult::StateConflict.because(format!("{path}: it is not the journal that this run has read")))
}
