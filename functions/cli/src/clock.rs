//! The only module that reads the time or sleeps.
#![allow(clippy::disallowed_methods, reason = "the command runs in no simulation")]

use std::time::Duration;

use ebb_model::Instant;
use ebb_model::time::words;
use ebb_model::time::words::day_and_hour;

/// Thu, 17 Dec 2026 at 13:31 UTC.
#[cfg(test)]
pub(crate) const IN_TESTS: Instant = Instant::from_millis(1_797_514_260_000);

#[cfg(test)]
thread_local! {
    /// The time in a test, which may set another one.
    pub(crate) static FROZEN: std::cell::Cell<Instant> = const { std::cell::Cell::new(IN_TESTS) };
}

/// No test reads the real time, or it could pass on one day and fail on the next.
#[cfg(test)]
pub(crate) fn now() -> Instant {
    FROZEN.get()
}

#[cfg(not(test))]
pub(crate) fn now() -> Instant {
    Instant::from_system_time(std::time::SystemTime::now())
}

pub(crate) fn since(then: Instant) -> Duration {
    now() - then
}

/// Waits before the next poll of something that began at `began`: briefly at first, and up to five seconds if it takes long.
pub(crate) async fn pause(began: Instant) {
    sleep((since(began) / 20).clamp(Duration::from_millis(400), Duration::from_secs(5))).await;
}

pub(crate) async fn sleep(length: Duration) {
    tokio::time::sleep(length).await;
}

/// Writes a time in UTC, such as `tomorrow at 13:31 UTC`.
pub(crate) fn when(at: Instant) -> String {
    day_and_hour(at, now(), 0)
}

/// `5 min ago`, `3 days ago`.
pub(crate) fn ago(at: Instant) -> String {
    words::ago(at, now())
}

/// This module as a [`ebb_model::Clock`], for the client of GitHub.
pub(crate) struct RealClock;

#[async_trait::async_trait]
impl ebb_model::Clock for RealClock {
    fn now(&self) -> Instant {
        now()
    }

    async fn sleep(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }
}
