//! Writes or deletes an object only if no one has changed it since it was read. If the answer of S3 does not say whether the
//! request had an effect, the object is read again. So a repeated call changes nothing.

mod update;

use std::time::Duration;

use ebb_model::{Bucket, BucketError, BucketErrorKind, Clock, Put, RunError, RunResult, When};
use serde::Serialize;
pub(crate) use update::{Edit, TRIES, Update};

/// The waits between tries. They are few, because a function ends after a minute.
const WAITS: [Duration; 4] =
    [Duration::from_millis(200), Duration::from_millis(400), Duration::from_millis(800), Duration::from_millis(1600)];

/// Why an object was not written or deleted.
#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
pub enum ChangeError {
    /// Another writer has changed or deleted it: read it again.
    #[error("someone else changed it after it was read")]
    Changed,
    /// The request failed, or its result is unknown.
    #[error(transparent)]
    Failed(#[from] BucketError),
}

impl ChangeError {
    /// The run's error for a file that only the holder of the lock may change.
    pub(crate) fn run_error(self, key: &str) -> RunError {
        match self {
            ChangeError::Changed => RunResult::StateConflict.because(format!("{key}: {self}")),
            ChangeError::Failed(error) => error.into(),
        }
    }
}

/// Replaces the object with this ETag, or creates it if there is none. Returns the new ETag.
pub async fn write(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    key: &str,
    put: Put,
    etag: Option<&str>,
) -> Result<String, ChangeError> {
    let when = etag.map_or(When::Absent, |etag| When::Unchanged(etag.to_owned()));
    let mut waits = WAITS.into_iter();
    loop {
        let error = match bucket.put(key, put.clone(), when.clone()).await {
            Ok(etag) => return Ok(etag),
            Err(error) => error,
        };
        match error.kind {
            BucketErrorKind::Conflict => {}
            // This call may have written the object, or another call, or none: read it to find out.
            BucketErrorKind::Precondition | BucketErrorKind::NotFound | BucketErrorKind::Unknown => {
                match bucket.get(key).await? {
                    Some(object) if object.body == put.body => return Ok(object.etag),
                    now if now.as_ref().map(|object| object.etag.as_str()) == etag => {}
                    _ => return Err(ChangeError::Changed),
                }
            }
            _ => return Err(error.into()),
        }
        clock.sleep(waits.next().ok_or(error)?).await;
    }
}

/// Writes `document` as JSON in place of the object with this ETag, or creates it without an ETag. Returns the new ETag.
pub async fn write_json(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    key: &str,
    document: &impl Serialize,
    etag: Option<&str>,
) -> Result<String, ChangeError> {
    let body =
        serde_json::to_vec(document).map_err(|error| BucketErrorKind::Other.error("PutObject", key, "Unserializable", error))?;
    write(bucket, clock, key, Put::json(body), etag).await
}

/// Deletes the object with this ETag. Succeeds if it does not exist any more.
pub async fn delete(bucket: &dyn Bucket, clock: &dyn Clock, key: &str, etag: &str) -> Result<(), ChangeError> {
    let mut waits = WAITS.into_iter();
    loop {
        let error = match bucket.delete(key, When::Unchanged(etag.to_owned())).await {
            Ok(()) => return Ok(()),
            Err(error) => error,
        };
        match error.kind {
            BucketErrorKind::NotFound => return Ok(()),
            BucketErrorKind::Conflict => {}
            BucketErrorKind::Precondition | BucketErrorKind::Unknown => match bucket.get(key).await? {
                None => return Ok(()),
                Some(object) if object.etag == etag => {}
                Some(_) => return Err(ChangeError::Changed),
            },
            _ => return Err(error.into()),
        }
        clock.sleep(waits.next().ok_or(error)?).await;
    }
}
