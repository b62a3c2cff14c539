//! Repeats the requests with which the end of a run deletes its files. No later run comes back for most of them: once the state is
//! gone, a journal, a marker or the answer of a custom resource that S3 refused for a moment would stay for ever.

use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use ebb_model::aws::ExpiryRule;
use ebb_model::{Bucket, BucketError, BucketErrorKind, Clock, Instant, ListedObject, Listing, Object, Put, Span, Version, When};

use crate::bucket::retry::retry_while;

/// No request is repeated after this time, because a function ends after a minute, and has yet to release the lock.
const PATIENCE: Duration = Duration::from_secs(15);

/// A bucket that sends a request again after an error that passes.
pub struct Patient<'a> {
    bucket: &'a dyn Bucket,
    clock: &'a dyn Clock,
    until: Instant,
}

/// Whether a request may be sent again although S3 may have executed it.
#[derive(Clone, Copy, PartialEq, Eq)]
enum Twice {
    IsHarmless,
    /// A conditional request would fail because of its own first try. Its caller reads the object to find out.
    Misleads,
}

impl Twice {
    /// Says whether a request with this condition may be sent twice: only one without any may.
    fn for_condition(when: &When) -> Twice {
        if matches!(when, When::Always) { Twice::IsHarmless } else { Twice::Misleads }
    }
}

impl<'a> Patient<'a> {
    /// Wraps the bucket, so that it repeats requests for `PATIENCE` from now.
    pub fn with(bucket: &'a dyn Bucket, clock: &'a dyn Clock) -> Self {
        Patient { bucket, clock, until: clock.now() + PATIENCE }
    }

    /// Sends the request, and repeats it while S3 is unavailable, or after an unknown outcome if `twice` is harmless.
    async fn send<T, F>(&self, twice: Twice, request: impl Fn() -> F) -> Result<T, BucketError>
    where
        F: Future<Output = Result<T, BucketError>>,
    {
        let may_pass = |error: &BucketError| {
            error.kind == BucketErrorKind::Unavailable || error.kind == BucketErrorKind::Unknown && twice == Twice::IsHarmless
        };
        retry_while(
            self.clock,
            |answer: &Result<T, _>| answer.as_ref().is_err_and(may_pass) && self.clock.now() < self.until,
            request,
        )
        .await
    }
}

#[async_trait]
impl Bucket for Patient<'_> {
    fn name(&self) -> &str {
        self.bucket.name()
    }

    async fn get(&self, key: &str) -> Result<Option<Object>, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.get(key)).await
    }

    async fn get_span(&self, key: &str, span: &Span) -> Result<Option<Bytes>, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.get_span(key, span)).await
    }

    async fn get_piece(&self, key: &str, first: usize, length: usize) -> Result<Option<Object>, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.get_piece(key, first, length)).await
    }

    async fn put(&self, key: &str, put: Put, when: When) -> Result<String, BucketError> {
        self.send(Twice::for_condition(&when), || self.bucket.put(key, put.clone(), when.clone())).await
    }

    async fn delete(&self, key: &str, when: When) -> Result<(), BucketError> {
        self.send(Twice::for_condition(&when), || self.bucket.delete(key, when.clone())).await
    }

    async fn list(&self, prefix: &str, next: Option<&str>, limit: usize) -> Result<Listing, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.list(prefix, next, limit)).await
    }

    async fn list_all(&self, prefix: &str) -> Result<Vec<ListedObject>, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.list_all(prefix)).await
    }

    async fn top_folders(&self) -> Result<Vec<String>, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.top_folders()).await
    }

    async fn expiry_rules(&self) -> Result<Vec<ExpiryRule>, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.expiry_rules()).await
    }

    async fn default_key(&self) -> Result<Option<String>, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.default_key()).await
    }

    async fn first_versions(&self, prefix: &str, enough: usize) -> Result<Vec<Version>, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.first_versions(prefix, enough)).await
    }

    async fn get_version(&self, key: &str, id: &str) -> Result<Option<Object>, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.get_version(key, id)).await
    }

    async fn versions_under(&self, prefix: &str) -> Result<Vec<Version>, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.versions_under(prefix)).await
    }

    async fn versions(&self, key: &str) -> Result<Vec<Version>, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.versions(key)).await
    }

    async fn delete_versions(&self, versions: &[Version]) -> Result<Vec<Version>, BucketError> {
        self.send(Twice::IsHarmless, || self.bucket.delete_versions(versions)).await
    }

    async fn presign_put(&self, key: &str, expires: Duration) -> Result<String, BucketError> {
        self.bucket.presign_put(key, expires).await
    }
}
