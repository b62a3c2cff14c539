//! The response object. First it contains the mark that the handler was invoked, then the handler's answer. Only the call
//! that wrote the mark may invoke the handler; a call that finds a mark polls.

use std::collections::BTreeMap;
use std::hash::{BuildHasher, Hasher, RandomState};
use std::time::Duration;

use ebb_model::{Bucket, BucketError, BucketErrorKind, Instant, Object, Put, When};

use super::answer::{HandlerAnswer, Passing};
use crate::prelude::*;

const INVOCATION: &str = "ebb-invocation";
const AT: &str = "ebb-delivered";
const VERDICT: &str = "ebb-verdict";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(super) struct Mark {
    /// Identifies one call of the worker.
    invocation: String,
    /// When the handler was invoked.
    pub(super) at: Instant,
}

impl Mark {
    /// Creates a mark for an invocation at `at`, with a value that no other call has.
    pub(super) fn new(at: Instant) -> Self {
        // The system seeds every state differently, so no two calls have the same value.
        let nonce = RandomState::new().build_hasher().finish();
        Mark { invocation: format!("{nonce:016x}-{}", at.as_millis()), at }
    }

    /// Returns the mark in an object's metadata, or `None` if it has no complete one.
    fn read(metadata: &BTreeMap<String, String>) -> Option<Self> {
        Some(Mark { invocation: metadata.get(INVOCATION)?.clone(), at: Instant::from_millis(metadata.get(AT)?.parse().ok()?) })
    }

    fn metadata(&self) -> BTreeMap<String, String> {
        BTreeMap::from([(INVOCATION.to_owned(), self.invocation.clone()), (AT.to_owned(), self.at.as_millis().to_string())])
    }
}

pub(super) struct ResponseObject {
    /// The mark, until the handler overwrites the object.
    pub(super) mark: Option<Mark>,
    pub(super) answer: Option<HandlerAnswer>,
}

impl From<Object> for ResponseObject {
    fn from(object: Object) -> Self {
        let answer = HandlerAnswer::from_response(&object.body).or_else(|| match object.metadata.get(VERDICT)?.as_str() {
            "success" => Some(HandlerAnswer::Success),
            "failed" => Some(HandlerAnswer::Failed { reason: String::new(), passing: None }),
            "transient" => Some(HandlerAnswer::Failed { reason: String::new(), passing: Some(Passing::NewPermissions) }),
            "waking" => Some(HandlerAnswer::Failed { reason: String::new(), passing: Some(Passing::WakingFunction) }),
            "incomplete" => Some(HandlerAnswer::Incomplete),
            _ => None,
        });
        ResponseObject { mark: Mark::read(&object.metadata), answer }
    }
}

/// Reads the response object at `key`, or returns `None` if there is none.
pub(super) async fn find(bucket: &dyn Bucket, key: &str) -> Result<Option<ResponseObject>, BucketError> {
    Ok(bucket.get(key).await?.map(ResponseObject::from))
}

pub(super) enum Marked {
    /// This call, with this ETag: it may invoke the handler.
    Ours(String),
    /// Another call, which has invoked the handler.
    Foreign(Option<Mark>),
    /// There is no mark yet, or it could not be read.
    Unclear,
}

/// Writes the empty object which means that the handler was invoked, unless it exists, and says whose mark is there.
pub(super) async fn put_mark(bucket: &dyn Bucket, key: &str, mark: &Mark) -> Result<Marked, BucketError> {
    let put = Put { metadata: mark.metadata(), ..Put::json("") };
    match bucket.put(key, put, When::Absent).await {
        Ok(etag) => return Ok(Marked::Ours(etag)),
        Err(error)
            if matches!(error.kind, BucketErrorKind::Precondition | BucketErrorKind::Unknown | BucketErrorKind::Conflict) => {}
        Err(error) => return Err(error),
    }
    // The reply to an earlier write may have been lost.
    let Ok(Some(object)) = bucket.get(key).await else { return Ok(Marked::Unclear) };
    let found = Mark::read(&object.metadata);
    Ok(if found.as_ref() == Some(mark) { Marked::Ours(object.etag) } else { Marked::Foreign(found) })
}

/// Deletes the mark, because the handler was not invoked. If that fails, Ebb polls in vain and then skips the resource.
pub(super) async fn remove_mark(bucket: &dyn Bucket, key: &str, etag: &str) {
    if let Err(error) = bucket.delete(key, When::Unchanged(etag.to_owned())).await {
        tracing::warn!(%error, "the mark of a handler that was not invoked could not be deleted");
    }
}

/// Stores the answer from a payload in the metadata of the mark, so that a repeated call finds the same answer. Returns the
/// answer that counts: as in CloudFormation, that is the one that the handler has written into the body, if there is one. `None`
/// if it cannot be read now.
pub(super) async fn put_answer(
    bucket: &dyn Bucket,
    key: &str,
    etag: &str,
    mark: &Mark,
    answer: HandlerAnswer,
) -> Option<HandlerAnswer> {
    let verdict = match &answer {
        HandlerAnswer::Success => "success",
        HandlerAnswer::Failed { passing: None, .. } => "failed",
        HandlerAnswer::Failed { passing: Some(Passing::NewPermissions), .. } => "transient",
        HandlerAnswer::Failed { passing: Some(Passing::WakingFunction), .. } => "waking",
        HandlerAnswer::Incomplete => "incomplete",
    };
    let mut metadata = mark.metadata();
    metadata.insert(VERDICT.to_owned(), verdict.to_owned());
    match bucket.put(key, Put { metadata, ..Put::json("") }, When::Unchanged(etag.to_owned())).await {
        Ok(_) => {}
        Err(error) if error.kind == BucketErrorKind::Precondition => {
            return find(bucket, key).await.ok().map(|found| found.and_then(|found| found.answer).unwrap_or(answer));
        }
        Err(error) => tracing::warn!(%error, "the handler's answer could not be stored"),
    }
    Some(answer)
}

/// Converts an error of the state bucket into a denial, a final error or a retry.
/// It came before the invocation, so nothing has happened yet.
pub(super) fn error(error: BucketError) -> ProviderError {
    let kind = match error.kind {
        BucketErrorKind::Denied => ErrorKind::Denied,
        BucketErrorKind::NoSuchBucket | BucketErrorKind::NotImplemented | BucketErrorKind::TooLarge | BucketErrorKind::Other => {
            ErrorKind::Fatal
        }
        _ => ErrorKind::Retry { after: Duration::from_secs(3), give_up: None },
    };
    let reason = if error.code.is_empty() { Code::NoAnswer.into() } else { Reason::aws(&error.code) };
    ProviderError::Ours(DeleteError { reason, kind, message: error.to_string(), remedy: None })
}
