//! A clock for tests and the simulation: a given start plus the time that has passed in the tokio runtime. If the runtime's time
//! is paused, it jumps to the next wake-up when no task can run, so hours take milliseconds.

use std::time::Duration;

use async_trait::async_trait;
use ebb_model::{Clock, Instant};

/// A clock that starts at a given time and follows tokio's time.
#[derive(Clone, Copy, Debug)]
pub struct VirtualClock {
    start: Instant,
    origin: tokio::time::Instant,
}

impl VirtualClock {
    /// A clock that shows `start` now.
    #[allow(clippy::disallowed_methods, reason = "a clock reads the runtime's time, which tests pause")]
    pub fn starting_at(start: Instant) -> Self {
        VirtualClock { start, origin: tokio::time::Instant::now() }
    }
}

#[async_trait]
#[allow(clippy::disallowed_methods, reason = "a clock sleeps on the runtime's time, which tests pause")]
impl Clock for VirtualClock {
    fn now(&self) -> Instant {
        self.start + self.origin.elapsed()
    }

    async fn sleep(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn the_clock_starts_at_the_given_time_and_moves_with_sleeps() {
        let clock = VirtualClock::starting_at(Instant::from_millis(1_786_786_212_123));
        assert_eq!(clock.now(), Instant::from_millis(1_786_786_212_123));
        clock.sleep(Duration::from_secs(3600)).await;
        assert_eq!(clock.now(), Instant::from_millis(1_786_786_212_123 + 3_600_000));
    }

    #[tokio::test(start_paused = true)]
    async fn tasks_wake_in_the_order_of_their_times() {
        let clock = VirtualClock::starting_at(Instant::EPOCH);
        let woken = std::sync::Mutex::new(Vec::new());
        let sleeper = |seconds: u64| {
            let woken = &woken;
            async move {
                clock.sleep(Duration::from_secs(seconds)).await;
                woken.lock().unwrap().push((seconds, clock.now().as_millis()));
            }
        };
        futures::future::join(sleeper(20), sleeper(10)).await;
        assert_eq!(*woken.lock().unwrap(), [(10, 10_000), (20, 20_000)]);
    }
}
