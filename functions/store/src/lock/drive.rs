//! Sends the requests of a lock's state machine and passes the replies to it.

use ebb_engine::lock::{LockRequest, Machine, Reply, Transition};
use ebb_model::{Bucket, BucketError, BucketErrorKind, Clock, Put, When};

use super::activity::is_active;

/// Runs `machine` on the lock at `path` until it ends. Returns its verdict, and the error of the last request for messages.
pub(super) async fn drive<M: Machine>(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    path: &str,
    mut machine: M,
) -> (M::Verdict, Option<BucketError>) {
    loop {
        let answer = send(bucket, clock, path, machine.next_request()).await;
        let (reply, error) = answer.map_or_else(|error| (meaning(&error), Some(error)), |reply| (reply, None));
        match machine.on_reply(reply, clock.now()) {
            Transition::Next(next) => machine = next,
            Transition::Done(verdict) => return (verdict, error),
        }
    }
}

/// Carries out one request of the lock's state machine, and returns the reply.
async fn send(bucket: &dyn Bucket, clock: &dyn Clock, path: &str, request: LockRequest) -> Result<Reply, BucketError> {
    match request {
        LockRequest::Get => Ok(bucket.get(path).await?.map_or(Reply::Missing, |object| Reply::Found {
            body: object.body.to_vec(),
            etag: Some(object.etag).filter(|etag| !etag.is_empty()),
            date: object.date,
        })),
        LockRequest::PutIfAbsent(body) => bucket.put(path, Put::json(body.to_json()), When::Absent).await.map(|_| Reply::Written),
        LockRequest::PutIfMatch { etag, body } => {
            bucket.put(path, Put::json(body.to_json()), When::Unchanged(etag)).await.map(|_| Reply::Written)
        }
        LockRequest::DeleteIfMatch { etag } => bucket.delete(path, When::Unchanged(etag)).await.map(|()| Reply::Deleted),
        LockRequest::ReadActivity => {
            let folder = path.strip_suffix("lock.json").unwrap_or(path);
            let active = is_active(bucket, clock, folder).await?;
            Ok(if active { Reply::Active } else { Reply::Idle })
        }
        LockRequest::Pause(duration) => {
            clock.sleep(duration).await;
            Ok(Reply::Paused)
        }
    }
}

/// Converts an error of the bucket into the reply that the lock's state machine understands.
fn meaning(error: &BucketError) -> Reply {
    match error.kind {
        BucketErrorKind::NotFound => Reply::Missing,
        BucketErrorKind::NoSuchBucket => Reply::NoSuchBucket,
        BucketErrorKind::Precondition => Reply::Precondition,
        BucketErrorKind::Conflict => Reply::Conflict,
        BucketErrorKind::Denied => Reply::Denied,
        BucketErrorKind::NotImplemented => Reply::NotImplemented,
        BucketErrorKind::Unavailable => Reply::Unavailable,
        BucketErrorKind::Unknown => Reply::Unknown,
        // S3 may have done a write whose answer has no ETag, so the machine reads the lock again.
        BucketErrorKind::Other if error.code == "InvalidResponse" => Reply::Unknown,
        BucketErrorKind::TooLarge | BucketErrorKind::Other => Reply::Other,
    }
}
