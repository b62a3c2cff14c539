//! Deletes the files of a stack without resources: the ledgers, then the state, then the rollback journal.

use ebb_engine::RunRecord;
use ebb_model::cdkd::state::{Belonging, Journal, Schemas, peek_region};
use ebb_model::{Bucket, BucketErrorKind, Clock, Layout, Put, Result, RunError, RunResult, StackKey, When, text};
use futures::future::join;

use super::tree::is_invalid_state;
use super::{StateFile, deployed_at};
use crate::bucket::if_unchanged;
use crate::bucket::if_unchanged::ChangeError;
use crate::bucket::versions::purge_listed;
use crate::older_cdkd::legacy_state::{LegacyState, unreadable};
use crate::purge;

/// Returns the keys of the files that cdkd needs to make the tokens and the names of a stack's resources. These files must not
/// outlive the state: a later deployment could reuse a token or a name, and take a deleted resource for an existing one.
pub(crate) fn ledgers(key: &StackKey) -> [String; 2] {
    [key.create_tokens(), key.stack_instance()]
}

/// The ETag of a ledger. `None` if there is none.
pub(crate) async fn read_ledger(bucket: &dyn Bucket, ledger: &str) -> Result<Option<String>> {
    match bucket.get(ledger).await {
        Ok(object) => Ok(object.map(|object| object.etag)),
        Err(error) if error.kind == BucketErrorKind::Denied => {
            Err(not_deletable(ledger, "s3:GetObject was denied. Without s3:ListBucket, S3 denies it even if there is no ledger"))
        }
        Err(error) => Err(error.into()),
    }
}

/// Deletes the ledger that was read. If this fails, the state must stay, too.
pub(crate) async fn delete_ledger(bucket: &dyn Bucket, clock: &dyn Clock, ledger: &str, etag: &str) -> Result<()> {
    if_unchanged::delete(bucket, clock, ledger, etag).await.map_err(|error| match error {
        ChangeError::Failed(error) if error.kind == BucketErrorKind::Denied => not_deletable(ledger, &error.to_string()),
        // After a change by someone who does not hold the lock, nothing more is deleted. Another error may pass.
        other => other.run_error(ledger),
    })
}

/// Returns the error `LedgerNotDeletable`. It is only for a denial, because the next step of this result is to grant a right.
fn not_deletable(ledger: &str, why: &str) -> RunError {
    RunResult::LedgerNotDeletable.because(format!("{ledger} could not be deleted: {why}"))
}

/// The state at the end of a run. If the run has deleted it already, a legacy state that cannot be read is no error: it stays.
pub(crate) async fn read_at_end(bucket: &dyn Bucket, key: &StackKey) -> Result<Option<StateFile>> {
    match super::read_stored(bucket, key, Schemas::ALL).await {
        Err(error) if is_invalid_state(error.run_result) && matches!(bucket.get(&key.state()).await, Ok(None)) => Ok(None),
        read => read,
    }
}

/// Deletes the state that was read, and a legacy state of the same region. The old versions stay, so that the user can restore
/// them. Returns warnings. At the end of a run, a legacy state stays if it lists resources that the run does not know.
pub(crate) async fn delete_state(
    record: Option<&RunRecord>,
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    file: &StateFile,
) -> Result<Vec<String>> {
    let (state, legacy) = (file.object_key(), file.key.legacy_state());
    if file.layout == Layout::Legacy {
        let own = LegacyState { key: &file.key, body: &file.body, etag: &file.etag, deployed_at: file.deployed_at };
        return own.end(record, bucket, clock).await;
    }
    // The object that the state was moved from is deleted first: by itself, it would bring back what earlier runs deleted or
    // retained.
    if let Some(etag) = &file.legacy_etag {
        match if_unchanged::delete(bucket, clock, &legacy, etag).await {
            Ok(()) | Err(ChangeError::Changed) => {}
            Err(error) => return Err(error.run_error(&legacy)),
        }
    }
    let (deleted, object) = join(if_unchanged::delete(bucket, clock, &state, &file.etag), bucket.get(&legacy)).await;
    deleted.map_err(|error| error.run_error(&state))?;
    let object = match object {
        Ok(None) => return Ok(Vec::new()),
        Ok(Some(object)) => object,
        Err(error) => return Ok(vec![text::display(&format!("could not check for a legacy state at {legacy}: {error}"))]),
    };
    match peek_region(&object.body).map(|region| region.belongs_to(&file.key.region)) {
        Ok(Belonging::Ours) => {
            let legacy_state =
                LegacyState { key: &file.key, body: &object.body, etag: &object.etag, deployed_at: deployed_at(&object) };
            legacy_state.end(record, bucket, clock).await
        }
        Ok(Belonging::Elsewhere) => Ok(Vec::new()),
        Ok(Belonging::Unclear) | Err(_) => Ok(vec![unreadable(&file.key)]),
    }
}

/// Whether a rollback journal or an old version of it may exist.
pub(crate) async fn may_have_journal(bucket: &dyn Bucket, key: &StackKey) -> bool {
    let journal = key.rollback_journal();
    !matches!(join(bucket.get(&journal), bucket.versions(&journal)).await, (Ok(None), Ok(versions)) if versions.iter().all(|version| version.latest))
}

/// Deletes the rollback journal of a failed deploy and its old versions: a later rollback would apply it to a new stack. One that
/// Ebb cannot read may be the only record of a resource, so it is moved aside and its old versions stay. Returns warnings.
pub async fn delete_journal(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey) -> Vec<String> {
    let journal = key.rollback_journal();
    let aside = format!("{journal}.unread-");
    let warn = |why: String| vec![text::display(&format!("{journal} was not deleted: {why}"))];
    let (found, versions) = join(bucket.get(&journal), bucket.versions(&journal)).await;
    let object = match found {
        Ok(Some(object)) => object,
        // Its old versions may still exist. They stay if an earlier call has moved it aside.
        Ok(None) => {
            return match bucket.list(&aside, None, 1).await {
                Ok(copies) if copies.keys.is_empty() => purge_listed(bucket, &journal, versions).await.into_iter().collect(),
                Ok(_) => Vec::new(),
                Err(error) => vec![text::display(&format!("the old versions of {journal} were not deleted: {error}"))],
            };
        }
        Err(error) => return warn(error.to_string()),
    };
    let is_unread = Journal::parse(&object.body).is_none_or(|journal| journal.is_newer());
    let copy = is_unread.then(|| format!("{aside}{}", &text::digest(&object.body)[..12]));
    if let Some(copy) = &copy
        && let Err(error) = bucket.put(copy, Put::json(object.body), When::Absent).await
        && error.kind != BucketErrorKind::Precondition
    {
        return warn(error.to_string());
    }
    match (if_unchanged::delete(bucket, clock, &journal, &object.etag).await, copy) {
        (Ok(()), None) => purge(bucket, &journal).await.into_iter().collect(),
        (Ok(()), Some(copy)) => vec![text::display(&format!("the rollback journal that Ebb cannot read is now {copy}"))],
        (Err(error), _) => warn(error.to_string()),
    }
}
