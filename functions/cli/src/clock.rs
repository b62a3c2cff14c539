//! The only module that reads the time or sleeps.
#![allow(clippy::disallowed_methods, reason = "the command runs in no simulation")]

use std::time::Duration;

use ebb_model::Millis;
use ebb_model::time::words;
use ebb_model::time::words::day_and_hour;

/// Thu, 17 Dec 2026 at 13:31 UTC.
#[cfg(test)]
pub(crate) const IN_TESTS: Millis = 1_797_514_260_000;

#[cfg(test)]
thread_local! {
    /// The time in a test, which may set another one.
    pub(crate) static FROZEN: std::cell::Cell<Millis> = const { std::cell::Cell::new(IN_TESTS) };
}

/// No test reads the real time, or it could pass on one day and fail on the next.
#[cfg(test)]
pub(crate) fn now() -> Millis {
    FROZEN.get()
}

#[cfg(not(test))]
pub(crate) fn now() -> Millis {
    use std::time::{SystemTime, UNIX_EPOCH};

    Millis::try_from(SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default().as_millis()).unwrap_or(Millis::MAX)
}

pub(crate) fn since(then: Millis) -> Millis {
    now().saturating_sub(then)
}

/// Waits before the next poll of something that began at `began`: briefly at first, and up to five seconds if it takes long.
pub(crate) async fn pause(began: Millis) {
    tokio::time::sleep(Duration::from_millis((since(began) / 20).clamp(400, 5_000))).await;
}

pub(crate) async fn sleep(ms: Millis) {
    tokio::time::sleep(Duration::from_millis(ms)).await;
}

/// Writes a time in UTC, such as `tomorrow at 13:31 UTC`.
pub(crate) fn when(at: Millis) -> String {
    day_and_hour(at, now(), 0)
}

/// `5 min ago`, `3 days ago`.
pub(crate) fn ago(at: Millis) -> String {
    words::ago(at, now())
}

/// This module as a [`ebb_model::Clock`], for the client of GitHub.
pub(crate) struct RealClock;

#[async_trait::async_trait]
impl ebb_model::Clock for RealClock {
    fn now(&self) -> Millis {
        now()
    }

    async fn sleep(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }
}
