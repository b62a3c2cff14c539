//! A bucket in memory with S3's semantics, with or without versioning. Clones share their content.

use std::collections::{BTreeMap, HashSet};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use ebb_model::{Bucket, BucketError, BucketErrorKind, Clock, Instant, Listing, Object, Put, Version, When};
use sha2::{Digest, Sha256};

/// The most keys in one page of a listing.
const MOST_KEYS: usize = 1000;

/// A bucket in memory.
#[derive(Clone)]
pub struct MemoryBucket {
    name: String,
    versioned: bool,
    page: usize,
    clock: Arc<dyn Clock>,
    content: Arc<Mutex<Content>>,
}

#[derive(Default)]
struct Content {
    /// Oldest first; the last one is current. Never empty.
    keys: BTreeMap<String, Vec<Stored>>,
    made: u64,
    kms_key: Option<String>,
    last_modified: Option<Instant>,
}

/// A version, or a delete marker when it has no object.
struct Stored {
    id: String,
    written_at: Instant,
    object: Option<(Bytes, String, BTreeMap<String, String>)>,
}

impl Content {
    fn current(&self, key: &str) -> Option<&(Bytes, String, BTreeMap<String, String>)> {
        self.keys.get(key).and_then(|versions| versions.last()).and_then(|stored| stored.object.as_ref())
    }

    /// Checks the condition of a request with the current version. If that is a delete marker, the key does not exist.
    fn check(&self, key: &str, when: &When) -> Result<(), (BucketErrorKind, &'static str)> {
        match (when, self.current(key)) {
            (When::Absent, Some(_)) => Err((BucketErrorKind::Precondition, "PreconditionFailed")),
            (When::Unchanged(_), None) => Err((BucketErrorKind::NotFound, "NoSuchKey")),
            (When::Unchanged(asked), Some((_, etag, _))) if asked != etag => {
                Err((BucketErrorKind::Precondition, "PreconditionFailed"))
            }
            _ => Ok(()),
        }
    }

    fn push(
        &mut self,
        key: &str,
        versioned: bool,
        written_at: Instant,
        object: Option<(Bytes, String, BTreeMap<String, String>)>,
    ) {
        self.made += 1;
        let id = if versioned { format!("v{:08}", self.made) } else { "null".to_owned() };
        let versions = self.keys.entry(key.to_owned()).or_default();
        if !versioned {
            versions.clear();
        }
        versions.push(Stored { id, object, written_at });
    }

    fn put(&mut self, key: &str, versioned: bool, at: Instant, put: Put) -> String {
        let etag = etag_of(&put.body);
        self.push(key, versioned, at, Some((put.body, etag.clone(), put.metadata)));
        etag
    }
}

/// Equal bodies have equal ETags, as in S3.
fn etag_of(body: &[u8]) -> String {
    let hex: String = Sha256::digest(body).iter().take(16).map(|byte| format!("{byte:02x}")).collect();
    format!("\"{hex}\"")
}

impl MemoryBucket {
    /// A bucket without versioning. `clock` gives the `Date` of the answers.
    pub fn plain(name: &str, clock: Arc<dyn Clock>) -> Self {
        MemoryBucket { name: name.to_owned(), versioned: false, page: MOST_KEYS, clock, content: Arc::default() }
    }

    /// A bucket with versioning, as `cdkd bootstrap` makes it.
    pub fn versioned(name: &str, clock: Arc<dyn Clock>) -> Self {
        MemoryBucket { versioned: true, ..MemoryBucket::plain(name, clock) }
    }

    /// Lists in pages of at most `keys` keys.
    pub fn in_pages_of(self, keys: usize) -> Self {
        MemoryBucket { page: keys, ..self }
    }

    /// The current bodies by key.
    pub fn snapshot(&self) -> BTreeMap<String, Bytes> {
        let content = self.content();
        let current = |key: &String| content.current(key).map(|(body, ..)| (key.clone(), body.clone()));
        content.keys.keys().filter_map(current).collect()
    }

    /// Writes an object without a condition, as another process would, and returns its ETag.
    pub fn raw_put(&self, key: &str, body: impl Into<Bytes>) -> String {
        self.content().put(key, self.versioned, self.clock.now(), Put::json(body))
    }

    /// Sets the time at which all objects were written.
    pub fn written_at(&self, at: Instant) {
        self.content().last_modified = Some(at);
    }

    /// Encrypts all objects with this KMS key.
    pub fn encrypt(&self, kms_key: &str) {
        self.content().kms_key = Some(kms_key.to_owned());
    }

    /// Adds a version that was written at this time, or a delete marker without a `body`.
    pub fn raw_version(&self, key: &str, body: Option<&str>, at: Instant) {
        let object = body.map(|body| (Bytes::from(body.to_owned()), etag_of(body.as_bytes()), BTreeMap::new()));
        self.content().push(key, self.versioned, at, object);
    }

    /// Deletes an object without a condition, as another process would.
    pub fn raw_delete(&self, key: &str) {
        let mut content = self.content();
        if self.versioned {
            content.push(key, true, self.clock.now(), None);
        } else {
            content.keys.remove(key);
        }
    }

    fn content(&self) -> MutexGuard<'_, Content> {
        self.content.lock().unwrap_or_else(PoisonError::into_inner)
    }

    fn error(&self, operation: &'static str, key: &str, (kind, code): (BucketErrorKind, &str)) -> BucketError {
        BucketError { kind, operation, key: key.to_owned(), code: code.to_owned(), message: String::new() }
    }
}

impl MemoryBucket {
    /// Whether the bucket is empty, without old versions and delete markers.
    pub fn is_bare(&self) -> bool {
        self.content().keys.is_empty()
    }
}

#[async_trait]
impl Bucket for MemoryBucket {
    fn name(&self) -> &str {
        &self.name
    }

    async fn get(&self, key: &str) -> Result<Option<Object>, BucketError> {
        // `Date` has whole seconds.
        let date = Some(self.clock.now().start_of(Duration::from_secs(1)));
        let content = self.content();
        let object = content.current(key).cloned();
        let (kms_key, last_modified) = (content.kms_key.clone(), content.last_modified);
        Ok(object.map(|(body, etag, metadata)| Object { body, etag, date, metadata, last_modified, kms_key }))
    }

    async fn put(&self, key: &str, put: Put, when: When) -> Result<String, BucketError> {
        let mut content = self.content();
        content.check(key, &when).map_err(|failure| self.error("PutObject", key, failure))?;
        Ok(content.put(key, self.versioned, self.clock.now(), put))
    }

    async fn delete(&self, key: &str, when: When) -> Result<(), BucketError> {
        if when == When::Absent {
            return Err(self.error("DeleteObject", key, (BucketErrorKind::Other, "InvalidRequest")));
        }
        self.content().check(key, &when).map_err(|failure| self.error("DeleteObject", key, failure))?;
        self.raw_delete(key);
        Ok(())
    }

    async fn list(&self, prefix: &str, next: Option<&str>, limit: usize) -> Result<Listing, BucketError> {
        let content = self.content();
        let limit = limit.clamp(1, self.page);
        let after = next.unwrap_or_default();
        let mut keys: Vec<String> = content
            .keys
            .range(prefix.to_owned()..)
            .map(|(key, _)| key)
            .take_while(|key| key.starts_with(prefix))
            .filter(|key| key.as_str() > after && content.current(key).is_some())
            .take(limit + 1)
            .cloned()
            .collect();
        let more = keys.len() > limit;
        keys.truncate(limit);
        let next = if more { keys.last().cloned() } else { None };
        let etags = keys.iter().filter_map(|key| content.current(key).map(|(_, etag, _)| etag.clone())).collect();
        let written_at = keys.iter().filter_map(|key| Some(content.keys.get(key)?.last()?.written_at)).collect();
        Ok(Listing { keys, etags, written_at, next })
    }

    async fn default_key(&self) -> Result<Option<String>, BucketError> {
        Ok(self.content().kms_key.clone())
    }

    async fn get_version(&self, key: &str, id: &str) -> Result<Option<Object>, BucketError> {
        let content = self.content();
        let Some(stored) = content.keys.get(key).into_iter().flatten().find(|stored| stored.id == id) else { return Ok(None) };
        let last_modified = Some(stored.written_at);
        Ok(stored.object.clone().map(|(body, etag, metadata)| Object {
            body,
            etag,
            date: None,
            metadata,
            last_modified,
            kms_key: None,
        }))
    }

    async fn versions_under(&self, prefix: &str) -> Result<Vec<Version>, BucketError> {
        let content = self.content();
        let found = content.keys.iter().filter(|(key, _)| key.starts_with(prefix)).flat_map(|(key, versions)| {
            let newest_first = versions.iter().rev().enumerate();
            newest_first.map(|(age, stored)| Version {
                key: key.clone(),
                id: stored.id.clone(),
                latest: age == 0,
                deleted_at: stored.object.is_none().then_some(stored.written_at),
                written_at: stored.written_at,
                size: stored.object.as_ref().map_or(0, |(body, ..)| body.len() as u64),
            })
        });
        Ok(found.collect())
    }

    async fn delete_versions(&self, versions: &[Version]) -> Result<Vec<Version>, BucketError> {
        let deleted: HashSet<(&str, &str)> = versions.iter().map(|v| (v.key.as_str(), v.id.as_str())).collect();
        let mut content = self.content();
        for (key, stored) in content.keys.iter_mut() {
            stored.retain(|version| !deleted.contains(&(key.as_str(), version.id.as_str())));
        }
        content.keys.retain(|_, stored| !stored.is_empty());
        Ok(Vec::new())
    }

    async fn presign_put(&self, key: &str, expires: Duration) -> Result<String, BucketError> {
        Ok(format!("https://{}.memory.invalid/{key}?X-Amz-Expires={}", self.name, expires.as_secs()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::VirtualClock;

    fn clock() -> Arc<dyn Clock> {
        Arc::new(VirtualClock::starting_at(Instant::from_millis(1_786_786_212_123)))
    }

    #[tokio::test(start_paused = true)]
    async fn the_date_of_an_answer_has_whole_seconds() {
        let bucket = MemoryBucket::plain("b", clock());
        bucket.raw_put("k", "x");
        assert_eq!(bucket.get("k").await.unwrap().unwrap().date, Some(Instant::from_millis(1_786_786_212_000)));
    }

    #[tokio::test(start_paused = true)]
    async fn a_delete_in_a_versioned_bucket_keeps_the_old_version() {
        let bucket = MemoryBucket::versioned("b", clock());
        let etag = bucket.raw_put("k", "old");
        bucket.delete("k", When::Unchanged(etag)).await.unwrap();
        assert_eq!(bucket.get("k").await.unwrap(), None);
        assert!(bucket.snapshot().is_empty());
        let versions = bucket.versions("k").await.unwrap();
        assert_eq!(versions.iter().map(|v| v.latest).collect::<Vec<_>>(), [true, false]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_bucket_without_versioning_keeps_no_old_versions() {
        let bucket = MemoryBucket::plain("b", clock());
        bucket.raw_put("k", "one");
        bucket.raw_put("k", "two");
        assert_eq!(bucket.snapshot()["k"], "two");
        assert_eq!(
            bucket.versions("k").await.unwrap(),
            [Version {
                key: "k".into(),
                id: "null".into(),
                latest: true,
                deleted_at: None,
                size: 3,
                written_at: bucket.clock.now()
            }]
        );
        bucket.delete("k", When::Always).await.unwrap();
        assert_eq!(bucket.versions("k").await.unwrap(), []);
    }
}
