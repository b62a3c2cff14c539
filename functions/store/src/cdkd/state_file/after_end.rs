//! What cdkd writes after it has deleted a state, under the stack's lock: `retained.json` and the registry marker. A failure is only
//! a warning, because neither is the record of a resource.

use std::time::Duration;

use ebb_engine::RunRecord;
use ebb_model::cdkd::state::{RetainedFile, marked_prefix};
use ebb_model::{Bucket, BucketErrorKind, Clock, Put, StackKey, When, root_of, text};

use crate::bucket::if_unchanged;
use crate::bucket::if_unchanged::ChangeError;

/// cdkd compares `keptAt` with times of AWS, so it may differ from the clock of S3 by only this much.
const CLOCKS_DIFFER: Duration = Duration::from_secs(2);

/// Why a file stays as it is.
#[derive(Debug, thiserror::Error)]
enum NotWritten {
    #[error("Ebb cannot read it, and what it lists would be lost")]
    Unreadable,
    #[error(transparent)]
    Change(#[from] ChangeError),
}

/// Adds the stack's retained resources to its `retained.json`, which exists afterwards even without one. Returns a warning.
pub(crate) async fn write_retained(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord, key: &StackKey) -> Option<String> {
    let why = try_write_retained(bucket, clock, record, key).await.err()?;
    let effect = "so the next deployment may not name or adopt what the stack has retained";
    Some(text::display(&format!("{} was not written, {effect}: {why}", key.retained())))
}

/// Adds the retained resources to `retained.json`, and writes it again with S3's time if the clocks differ.
async fn try_write_retained(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    record: &RunRecord,
    key: &StackKey,
) -> Result<(), NotWritten> {
    let (path, retained) = (key.retained(), record.retained_in(&key.stack));
    if retained.is_empty() {
        return Ok(create_empty(bucket, clock, &path).await?);
    }
    let found = bucket.get(&path).await.map_err(ChangeError::from)?;
    let old = match &found {
        Some(object) => RetainedFile::parse(&object.body).ok_or(NotWritten::Unreadable)?,
        None => RetainedFile::default(),
    };
    let now = clock.now();
    let new = old.with(&retained, now);
    if found.is_some() && new == old {
        return Ok(());
    }
    let etag = if_unchanged::write_json(bucket, clock, &path, &new, found.as_ref().map(|object| object.etag.as_str())).await?;
    if retained.iter().any(|resource| resource.is_listed) {
        let written_at = bucket.get(&path).await.map_err(ChangeError::from)?.and_then(|object| object.last_modified);
        if let Some(at) = written_at.filter(|at| at.abs_diff(now) > CLOCKS_DIFFER) {
            if_unchanged::write_json(bucket, clock, &path, &old.with(&retained, at), Some(&etag)).await?;
        }
    }
    Ok(())
}

/// Creates an empty `retained.json`, with one request for most stacks. An existing file stays as it is.
async fn create_empty(bucket: &dyn Bucket, clock: &dyn Clock, path: &str) -> Result<(), ChangeError> {
    let put = Put::json(serde_json::json!(RetainedFile::default()).to_string());
    match bucket.put(path, put.clone(), When::Absent).await {
        Ok(_) => Ok(()),
        Err(error) if error.kind == BucketErrorKind::Precondition => Ok(()),
        Err(error) if error.kind == BucketErrorKind::Denied => Err(error.into()),
        Err(_) => match if_unchanged::write(bucket, clock, path, put, None).await {
            Ok(_) | Err(ChangeError::Changed) => Ok(()),
            Err(error) => Err(error),
        },
    }
}

/// Deletes the registry marker of a stack that is not nested, if it names the stack's prefix. Returns a warning.
pub(crate) async fn delete_marker(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey) -> Option<String> {
    if root_of(&key.stack) != key.stack {
        return None;
    }
    let path = key.registry_marker();
    let delete = async {
        match bucket.get(&path).await? {
            Some(marker) if marked_prefix(&marker.body).as_ref() == Some(&key.prefix) => {
                if_unchanged::delete(bucket, clock, &path, &marker.etag).await
            }
            _ => Ok(()),
        }
    };
    match delete.await {
        // A deployment under another prefix has claimed the name in between.
        Ok(()) | Err(ChangeError::Changed) => None,
        Err(error) => Some(text::display(&format!("{path} was not deleted, which stops no deployment: {error}"))),
    }
}
