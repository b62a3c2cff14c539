//! The system's clock. Only this module reads the time or sleeps; all other code uses an [`ebb_model::Clock`].

use std::time::{Duration, SystemTime};

use async_trait::async_trait;
use ebb_model::{Clock, Instant};

#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct SystemClock;

#[async_trait]
#[allow(clippy::disallowed_methods, reason = "this is the clock that everything else is given")]
impl Clock for SystemClock {
    fn now(&self) -> Instant {
        Instant::from_system_time(SystemTime::now())
    }

    async fn sleep(&self, duration: Duration) {
        tokio::time::sleep(duration).await;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn counts_milliseconds_since_the_epoch() {
        let year_2024 = 1_704_067_200_000;
        let year_2200 = 7_258_118_400_000;
        assert!((year_2024..year_2200).contains(&SystemClock.now().as_millis()));
    }

    #[tokio::test(start_paused = true)]
    async fn sleep_takes_the_given_time() {
        let before = tokio::time::Instant::now();
        SystemClock.sleep(Duration::from_secs(90)).await;
        assert_eq!(before.elapsed(), Duration::from_secs(90));
    }
}
