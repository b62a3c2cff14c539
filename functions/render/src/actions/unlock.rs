//! When a person may remove a lock, and what they read before and after.

use ebb_api::list::HeldLock;
use ebb_api::lock::ForceUnlockAnswer;
use ebb_model::{Result, RunResult, text};

use super::{StackWords, When};

pub const BEFORE_UNLOCK: &str =
    "first make sure that the holder does not run any more. Two processes that change a stack at the same time can damage it";

/// Returns why a person must not remove the lock: a teardown holds it, or it has changed. Returns `None` if they may. `seen` is
/// the ETag of the lock that the person has agreed to remove.
pub fn why_not_unlock(lock: &HeldLock, seen: &str) -> Option<&'static str> {
    // The keeper can update the state of a stopped teardown only while the lock exists.
    if lock.is_of_ebb && !lock.is_expired {
        return Some(
            "a teardown holds this lock, so use `ebb stop` or the dashboard's Stop, and Ebb releases it within minutes. If an update \
             of Ebb has cut that teardown off, the lock expires within 30 minutes",
        );
    }
    // A holder that still runs renews its lock, and someone else may have taken it in the meantime.
    (lock.etag != seen).then_some("the lock has changed since you saw it, so its holder still runs")
}

impl StackWords<'_> {
    /// Says in whole sentences who holds the lock, for what, since when, and when it expires.
    pub fn held(self, lock: &HeldLock, when: When<'_>) -> String {
        let holder = if lock.owner.is_empty() { "an unknown holder" } else { &lock.owner };
        let mut words = format!("The lock of {} is held by {holder}", self.title());
        if !lock.operation.is_empty() {
            words += &format!(" for {}", lock.operation);
        }
        if let Some(at) = lock.since {
            words += &format!(", since {}", when(at));
        }
        words += &match lock.expires_at {
            Some(at) if lock.is_expired => format!(". It expired {}", when(at)),
            Some(at) => format!(". Unless it is renewed, it expires {}", when(at)),
            None if lock.never_expires() => ". The lock cannot be read, so it never expires".to_owned(),
            None => String::new(),
        };
        text::display(&words) + "."
    }

    pub fn not_locked_any_more(self) -> String {
        self.says("is not locked any more")
    }

    /// Returns the message that the lock is removed, or a `LockError` that says why it was not.
    pub fn unlocked(self, answer: &ForceUnlockAnswer) -> Result<String> {
        if answer.exit_code == 0 {
            return Ok(self.not_locked_any_more());
        }
        let why = answer.failed.first().and_then(|lock| lock.message.as_deref()).unwrap_or("the lock-keeper did not say why");
        Err(RunResult::LockError.because(format!("the lock was not removed from {}: {why}", self.title())))
    }
}
