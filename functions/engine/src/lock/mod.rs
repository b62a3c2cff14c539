//! The rules of the lock: small state machines that choose the next request for `lock.json` and receive the reply. The store
//! runs them with S3, the model checker runs the same ones with a simulated bucket. They do no I/O: a request is a value, and
//! the time is an argument.

mod acquire;
pub(crate) mod body;
mod close;
mod contention;
mod fence;
mod release;
mod renew;

#[cfg(test)]
mod fuzz;
#[cfg(test)]
pub(crate) mod testing;

use std::time::Duration;

pub use acquire::{Acquire, Acquired, AcquiredBy, LockError};
pub use body::{Identity, LockBody, LockInfo, Reading};
pub use close::{Close, Closed};
pub use contention::{Contention, ContentionReason};
use ebb_model::Instant;
pub use fence::{FenceView, ReadAt, Shut, fence};
pub use release::{Release, Released};
pub use renew::{Renew, Renewed};

/// How long a lease lasts after each write.
pub const TTL: Duration = Duration::from_mins(30);
pub const RENEW_EVERY: Duration = Duration::from_mins(2);
/// No mutating call starts with this much lease or less.
pub const FENCE_MARGIN: Duration = Duration::from_mins(1);
/// How old the last read of the lock may be when a mutating call starts.
pub const FENCE_AGE: Duration = Duration::from_secs(10);
pub const CLOSE_LEASE: Duration = Duration::from_mins(5);
pub const OPEN: &str = "destroy";
/// The operation of a closed lock. It is not renewed or opened again.
pub const CLOSED: &str = "destroy-stopping";

/// How often a machine reads our lock again after another process changed it.
pub(crate) const REREADS: u8 = 3;

/// The next request of a machine. Every write and every delete has a condition.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum LockRequest {
    Get,
    /// PutObject with `If-None-Match: *`.
    PutIfAbsent(LockBody),
    PutIfMatch {
        /// The ETag just read.
        etag: String,
        body: LockBody,
    },
    DeleteIfMatch {
        /// The ETag just read.
        etag: String,
    },
    /// Read cdkd's deployment events: does the holder of an expired lock still work?
    ReadActivity,
    Pause(Duration),
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum Reply {
    /// The write succeeded. Its ETag is not used, because each conditional request follows a read.
    Written,
    Deleted,
    Found {
        /// Untrusted bytes.
        body: Vec<u8>,
        /// Its ETag with the quotes. `None` when the answer had none.
        etag: Option<String>,
        date: Option<Instant>,
    },
    Missing,
    /// 412.
    Precondition,
    /// 409.
    Conflict,
    /// 403.
    Denied,
    /// 501.
    NotImplemented,
    NoSuchBucket,
    /// 429 or 5xx after the SDK's retries: the request had no effect.
    Unavailable,
    /// No answer: the request may have had an effect.
    Unknown,
    Other,
    /// The holder may still be working.
    Active,
    /// The holder does not work any more.
    Idle,
    Paused,
}

#[derive(Clone, Debug, PartialEq, Eq, Hash)]
#[must_use]
pub enum Transition<M, V> {
    Next(M),
    Done(V),
}

pub trait Machine: Sized {
    type Verdict;

    /// Returns the request that the caller has to carry out next.
    fn next_request(&self) -> LockRequest;

    /// Takes the reply to that request, and returns the machine's next step or its verdict.
    fn on_reply(self, reply: Reply, now: Instant) -> Transition<Self, Self::Verdict>;
}

/// Returns a pause of 200 to 500 ms, different for each holder, so that two holders do not write at the same time again.
pub(crate) fn jittered(identity: &Identity, now: Instant) -> Duration {
    Duration::from_millis(200 + identity.timestamp.as_millis().wrapping_mul(31).wrapping_add(now.as_millis()) % 301)
}
