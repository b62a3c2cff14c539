//! A trait for buckets. S3 implements it, and for tests a bucket in memory. The same conformance tests check both.

use std::collections::BTreeMap;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use serde::{Deserialize, Serialize};

use crate::{Instant, RunError, RunResult};

/// S3 dates an object in whole seconds, so its time can be this much too early.
pub const S3_ROUNDING: Duration = Duration::from_secs(1);

#[derive(Clone, Debug, PartialEq, Eq)]
pub enum When {
    /// The key must not exist (`If-None-Match: *`).
    Absent,
    /// The object must not have changed since it was read (`If-Match` with its ETag, quotes included).
    Unchanged(String),
    Always,
}

/// `Debug` does not show the body, which may hold secrets.
#[derive(Clone, PartialEq, Eq, derive_more::Debug)]
#[debug("Object({} bytes, {etag})", body.len())]
pub struct Object {
    pub body: Bytes,
    /// The ETag, quotes included. An answer without one is an error.
    pub etag: String,
    /// The answer's `Date`: the time by the clock of S3.
    pub date: Option<Instant>,
    /// User metadata (`x-amz-meta-…`, lower case, without the prefix).
    pub metadata: BTreeMap<String, String>,
    pub last_modified: Option<Instant>,
    /// ARN of the KMS key that encrypts the object, if a customer's key does.
    pub kms_key: Option<String>,
}

#[derive(Clone)]
pub struct Put {
    pub body: Bytes,
    /// `application/json`, `application/x-ndjson`, `text/html; charset=utf-8`.
    pub content_type: &'static str,
    pub metadata: BTreeMap<String, String>,
}

impl Put {
    pub fn json(body: impl Into<Bytes>) -> Self {
        Put { body: body.into(), content_type: "application/json", metadata: BTreeMap::new() }
    }
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Listing {
    pub keys: Vec<String>,
    /// The ETag of each key. Empty when the store does not return it.
    pub etags: Vec<String>,
    /// When each key was written. Empty when the store does not return it.
    pub written_at: Vec<Instant>,
    /// Pass it back for the next page.
    pub next: Option<String>,
}

impl Listing {
    /// Returns each key with its ETag and the time when it was written, which is 0 if that is unknown.
    /// Without ETags, it returns none.
    pub fn into_objects(self) -> impl Iterator<Item = ListedObject> {
        let times = self.written_at.into_iter().chain(std::iter::repeat(Instant::EPOCH));
        self.keys.into_iter().zip(self.etags).zip(times).map(|((key, etag), written_at)| ListedObject { key, etag, written_at })
    }

    pub fn new(objects: impl IntoIterator<Item = ListedObject>, next: Option<String>) -> Listing {
        let mut listing = Listing { next, ..Listing::default() };
        for object in objects {
            listing.keys.push(object.key);
            listing.etags.push(object.etag);
            listing.written_at.push(object.written_at);
        }
        listing
    }
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ListedObject {
    pub key: String,
    pub etag: String,
    pub written_at: Instant,
}

#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Version {
    pub key: String,
    pub id: String,
    pub latest: bool,
    /// For a delete marker: when the object was deleted.
    pub deleted_at: Option<Instant>,
    /// When the version or the delete marker was written. 0 if that is unknown.
    pub written_at: Instant,
    /// In bytes.
    pub size: u64,
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ExpiryRule {
    pub id: String,
    /// It deletes the keys that begin with this.
    pub prefix: String,
    pub expiry: Expiry,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Expiry {
    /// When an object is so old.
    After(Duration),
    At(Instant),
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub enum BucketErrorKind {
    /// A conditional write or delete of a key that does not exist (404 NoSuchKey).
    NotFound,
    /// The bucket does not exist (404 NoSuchBucket).
    NoSuchBucket,
    /// The condition does not hold (412).
    Precondition,
    /// Another write is in progress (409 ConditionalRequestConflict).
    Conflict,
    /// 403.
    Denied,
    /// The bucket does not support conditional requests (501).
    NotImplemented,
    /// Refused for now (429, 500, 503 after the SDK's retries). The request had no effect.
    Unavailable,
    /// No answer. The request may have had an effect.
    Unknown,
    /// The object is larger than a state may be, so its body was not read.
    TooLarge,
    Other,
}

#[derive(Clone, Debug, PartialEq, Eq, thiserror::Error)]
#[error("{operation} of {key}: {kind:?} ({code}) {message}")]
pub struct BucketError {
    pub kind: BucketErrorKind,
    /// `GetObject`, `PutObject`, …
    pub operation: &'static str,
    /// The key, or the bucket for calls without one.
    pub key: String,
    pub code: String,
    pub message: String,
}

impl BucketErrorKind {
    /// Whether a conditional request failed because another writer changed or deleted the object.
    pub fn is_race(self) -> bool {
        matches!(self, BucketErrorKind::Precondition | BucketErrorKind::Conflict | BucketErrorKind::NotFound)
    }

    pub fn error(self, operation: &'static str, key: &str, code: &str, message: impl ToString) -> BucketError {
        BucketError { kind: self, operation, key: key.to_owned(), code: code.to_owned(), message: message.to_string() }
    }
}

impl From<BucketError> for RunError {
    fn from(error: BucketError) -> RunError {
        let run_result = match error.kind {
            BucketErrorKind::Denied => RunResult::AccessDenied,
            BucketErrorKind::NoSuchBucket => RunResult::BucketNotFound,
            BucketErrorKind::TooLarge => RunResult::MalformedState,
            _ => RunResult::Error,
        };
        run_result.because(error.to_string())
    }
}

#[async_trait]
pub trait Bucket: Send + Sync {
    fn name(&self) -> &str;

    /// The object, or `None` when the key does not exist. A denied read is an error, never `None`.
    async fn get(&self, key: &str) -> Result<Option<Object>, BucketError>;

    /// The bytes of a span. `None` when the object has changed, does not exist, or has no such bytes.
    async fn get_span(&self, key: &str, span: &Span) -> Result<Option<Bytes>, BucketError> {
        let object = self.get(key).await?.filter(|object| object.etag == span.etag);
        Ok(object.and_then(|object| {
            object.body.get(span.first as usize..=span.last as usize).filter(|part| !part.is_empty()).map(Bytes::copy_from_slice)
        }))
    }

    /// Like [`Bucket::get`] for an object of any size, with at most `length` bytes of its body from `first`. That byte must exist.
    async fn get_piece(&self, key: &str, first: usize, length: usize) -> Result<Option<Object>, BucketError> {
        Ok(self.get(key).await?.map(|object| {
            let end = object.body.len().min(first.saturating_add(length));
            Object { body: object.body.slice(first.min(end)..end), ..object }
        }))
    }

    /// Writes an object and returns its new ETag.
    async fn put(&self, key: &str, put: Put, when: When) -> Result<String, BucketError>;

    /// Deletes an object. `When::Absent` makes no sense here and is refused. A missing key is no error with [`When::Always`],
    /// and [`BucketErrorKind::NotFound`] with a condition.
    async fn delete(&self, key: &str, when: When) -> Result<(), BucketError>;

    /// Returns one page of at most `limit` keys that start with `prefix`. `next` comes from the page before.
    async fn list(&self, prefix: &str, next: Option<&str>, limit: usize) -> Result<Listing, BucketError>;

    /// All pages of [`Bucket::list`]. A bucket around another one passes this on, because S3 has a faster way.
    async fn list_all(&self, prefix: &str) -> Result<Vec<ListedObject>, BucketError> {
        self.list_page_by_page(prefix).await
    }

    /// Lists all objects under `prefix` by asking for one page after the other.
    async fn list_page_by_page(&self, prefix: &str) -> Result<Vec<ListedObject>, BucketError> {
        let mut objects = Vec::new();
        let mut next: Option<String> = None;
        loop {
            let mut page = self.list(prefix, next.as_deref(), 1000).await?;
            next = page.next.take();
            objects.extend(page.into_objects());
            if next.is_none() {
                return Ok(objects);
            }
        }
    }

    /// The folders at the top of the bucket, sorted, each with its slash.
    async fn top_folders(&self) -> Result<Vec<String>, BucketError> {
        let (mut folders, mut next) = (Vec::new(), None);
        loop {
            let page = self.list("", next.as_deref(), usize::MAX).await?;
            folders.extend(page.keys.iter().filter_map(|key| Some(key[..=key.find('/')?].to_owned())));
            folders.dedup();
            next = page.next;
            if next.is_none() {
                return Ok(folders);
            }
        }
    }

    /// The KMS key with which the bucket encrypts new objects: an ARN, an ID or an alias. `None` if it has none of its own.
    async fn default_key(&self) -> Result<Option<String>, BucketError> {
        Ok(None)
    }

    /// The lifecycle rules that delete current objects without tags.
    async fn expiry_rules(&self) -> Result<Vec<ExpiryRule>, BucketError> {
        Ok(Vec::new())
    }

    /// All versions and delete markers of the keys that start with `prefix`.
    async fn versions_under(&self, prefix: &str) -> Result<Vec<Version>, BucketError>;

    /// Like [`Bucket::versions_under`], but it may stop once it has `enough`. S3 lists the newest versions of a key first.
    async fn first_versions(&self, prefix: &str, _enough: usize) -> Result<Vec<Version>, BucketError> {
        self.versions_under(prefix).await
    }

    /// One version of an object. `None` if it does not exist any more, as in a store without versions.
    async fn get_version(&self, _key: &str, _id: &str) -> Result<Option<Object>, BucketError> {
        Ok(None)
    }

    /// All versions and delete markers of exactly `key`.
    async fn versions(&self, key: &str) -> Result<Vec<Version>, BucketError> {
        let mut versions = self.versions_under(key).await?;
        versions.retain(|version| version.key == key);
        Ok(versions)
    }

    /// Deletes versions permanently. Returns those that could not be deleted.
    async fn delete_versions(&self, versions: &[Version]) -> Result<Vec<Version>, BucketError>;

    /// A presigned URL for a PUT of `key` by the code of others. It signs no content type and no expected owner.
    async fn presign_put(&self, key: &str, expires: Duration) -> Result<String, BucketError>;
}

/// The position of a resource in its stack's state. With it, the worker need not read the whole of a large state.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct Span {
    /// The ETag of the state, quotes included. In another version of the state, the position is wrong.
    pub etag: String,
    /// First byte of the resource, with its name.
    pub first: u64,
    /// Last byte (inclusive), as in a `Range` header.
    pub last: u64,
}

impl Span {
    /// The longest ETag that a task can have, in bytes. ETags of S3 have 34 bytes, or up to 40 after an upload in parts.
    pub const LONGEST_ETAG: usize = 40;
}
