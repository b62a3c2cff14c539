//! The bucket in memory with rules of a test for every request: to count it, to deny it, to delay it, to lose its reply or to
//! change the object before it.

use std::fmt;
use std::time::Duration;

use async_trait::async_trait;
use bytes::Bytes;
use ebb_model::cdkd::state::size;
use ebb_model::{Bucket, BucketError, BucketErrorKind, Listing, Object, Put, Span, Version, When};

use crate::MemoryBucket;

/// A request that is about to be sent.
#[derive(Clone, Copy)]
pub struct Call<'a> {
    /// `GetObject`, `PutObject`, …
    pub operation: &'static str,
    /// Its key, or the prefix of a listing.
    pub key: &'a str,
    /// The condition of a write or delete.
    pub when: Option<&'a When>,
    /// The content type of a write.
    pub content_type: Option<&'static str>,
}

impl Call<'_> {
    /// An error of this kind for the call.
    pub fn fails(&self, kind: BucketErrorKind) -> BucketError {
        let (code, message) = (format!("{kind:?}"), "made by the test".to_owned());
        BucketError { kind, operation: self.operation, key: self.key.to_owned(), code, message }
    }

    /// Whether it is a write or delete of one object.
    pub fn changes(&self) -> bool {
        self.when.is_some()
    }
}

impl fmt::Display for Call<'_> {
    /// `GET key`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        let verb = match self.operation {
            "GetObject" => "GET",
            "PutObject" => "PUT",
            "DeleteObject" => "DELETE",
            "ListObjectsV2" => "LIST",
            "ListObjectVersions" => "VERSIONS",
            other => other,
        };
        write!(f, "{verb} {}", self.key)
    }
}

/// The rules of a test.
pub trait FaultRules: Send + Sync {
    /// Answers `call`, with or without sending `request` to `memory`.
    fn meet<T: Send>(
        &self,
        memory: &MemoryBucket,
        call: Call<'_>,
        request: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> impl Future<Output = Result<T, BucketError>> + Send;

    /// Called with the number of bytes that a read returns.
    fn gives(&self, _key: &str, _bytes: usize) {}

    /// The object that a read returns, given the stored one.
    fn seen(&self, _key: &str, object: Option<Object>) -> Option<Object> {
        object
    }
}

/// A bucket in memory with rules for its calls.
pub struct FaultyBucket<H> {
    pub memory: MemoryBucket,
    /// Applied to every request. Presigning sends none.
    pub rules: H,
}

impl<H: FaultRules> FaultyBucket<H> {
    async fn send<T: Send>(
        &self,
        operation: &'static str,
        key: &str,
        request: impl Future<Output = Result<T, BucketError>> + Send,
    ) -> Result<T, BucketError> {
        self.rules.meet(&self.memory, Call { operation, key, when: None, content_type: None }, request).await
    }
}

#[async_trait]
impl<H: FaultRules> Bucket for FaultyBucket<H> {
    fn name(&self) -> &str {
        self.memory.name()
    }

    async fn get(&self, key: &str) -> Result<Option<Object>, BucketError> {
        let object = self.send("GetObject", key, self.memory.get(key)).await?;
        let object = self.rules.seen(key, object);
        if let Some(length) = object.as_ref().map(|object| object.body.len()).filter(|length| *length > size::MAX_BYTES) {
            return Err(BucketErrorKind::TooLarge.error("GetObject", key, "EntityTooLarge", size::too_large(length as u64)));
        }
        self.rules.gives(key, object.as_ref().map_or(0, |object| object.body.len()));
        Ok(object)
    }

    async fn get_span(&self, key: &str, span: &Span) -> Result<Option<Bytes>, BucketError> {
        let bytes = self.send("GetObject", key, self.memory.get_span(key, span)).await?;
        self.rules.gives(key, bytes.as_ref().map_or(0, Bytes::len));
        Ok(bytes)
    }

    async fn get_piece(&self, key: &str, first: usize, length: usize) -> Result<Option<Object>, BucketError> {
        let call = Call { operation: "GetObject", key, when: None, content_type: None };
        let object = self.rules.meet(&self.memory, call, self.memory.get_piece(key, first, length)).await?;
        self.rules.gives(key, object.as_ref().map_or(0, |object| object.body.len()));
        Ok(object)
    }

    async fn put(&self, key: &str, put: Put, when: When) -> Result<String, BucketError> {
        let condition = when.clone();
        let call = Call { operation: "PutObject", key, when: Some(&condition), content_type: Some(put.content_type) };
        self.rules.meet(&self.memory, call, self.memory.put(key, put, when)).await
    }

    async fn delete(&self, key: &str, when: When) -> Result<(), BucketError> {
        let condition = when.clone();
        let call = Call { operation: "DeleteObject", key, when: Some(&condition), content_type: None };
        self.rules.meet(&self.memory, call, self.memory.delete(key, when)).await
    }

    async fn list(&self, prefix: &str, next: Option<&str>, limit: usize) -> Result<Listing, BucketError> {
        self.send("ListObjectsV2", prefix, self.memory.list(prefix, next, limit)).await
    }

    async fn top_folders(&self) -> Result<Vec<String>, BucketError> {
        self.send("ListObjectsV2", "", self.memory.top_folders()).await
    }

    async fn default_key(&self) -> Result<Option<String>, BucketError> {
        self.send("GetBucketEncryption", "", self.memory.default_key()).await
    }

    async fn get_version(&self, key: &str, id: &str) -> Result<Option<Object>, BucketError> {
        let object = self.send("GetObjectVersion", key, self.memory.get_version(key, id)).await?;
        self.rules.gives(key, object.as_ref().map_or(0, |object| object.body.len()));
        Ok(object)
    }

    async fn versions_under(&self, prefix: &str) -> Result<Vec<Version>, BucketError> {
        self.send("ListObjectVersions", prefix, self.memory.versions_under(prefix)).await
    }

    async fn delete_versions(&self, versions: &[Version]) -> Result<Vec<Version>, BucketError> {
        let key = versions.first().map(|version| version.key.as_str()).unwrap_or_default();
        self.send("DeleteObjects", key, self.memory.delete_versions(versions)).await
    }

    async fn presign_put(&self, key: &str, expires: Duration) -> Result<String, BucketError> {
        self.memory.presign_put(key, expires).await
    }
}
