//! Reads the old versions of a state within the planner's minute. Lambda gives a function processor time in proportion to its
//! memory. To read fewer versions could cost data its key, so a history that takes too long refuses the run.

use std::time::Duration;

use ebb_core::cdkd::history::History;
use ebb_core::{Bucket, Clock, Refusal, Result};
use ebb_store::stack_history::{Gaps, Versions};

const LONGEST: Duration = Duration::from_secs(40);
/// If fewer bytes take that long, S3 is slow. That passes, and Step Functions tries again.
const MANY_BYTES: u64 = 16 << 20;

pub(super) async fn add(versions: Versions, history: &mut History, bucket: &dyn Bucket, clock: &dyn Clock) -> Result<Gaps> {
    in_time(versions.bytes(), clock, async { Ok(versions.add_to(history, bucket).await?) }).await
}

async fn in_time(bytes: u64, clock: &dyn Clock, reading: impl Future<Output = Result<Gaps>>) -> Result<Gaps> {
    tokio::select! {
        biased;
        gaps = Box::pin(reading) => gaps,
        () = clock.sleep(LONGEST), if bytes >= MANY_BYTES => Err(Refusal::TooLarge.because(format!(
            "Ebb could not read the old versions of the state within {} seconds. Raise the parameter FunctionMemory, which gives \
             its functions more processor time, too",
            LONGEST.as_secs()
        ))),
    }
}

#[cfg(test)]
mod tests {
    use ebb_testing::VirtualClock;

    use super::*;

    async fn read(bytes: u64, seconds: u64) -> Result<Gaps> {
        let clock = VirtualClock::starting_at(0);
        let reading = async {
            clock.sleep(Duration::from_secs(seconds)).await;
            Ok(Gaps::default())
        };
        in_time(bytes, &clock, reading).await
    }

    #[tokio::test(start_paused = true)]
    async fn a_long_history_that_would_outlast_the_function_is_refused_until_it_has_twice_the_processor() {
        let refused = read(256 << 20, 70).await.unwrap_err();
        assert!(refused.is(Refusal::TooLarge) && refused.message.contains("FunctionMemory"), "{refused:?}");
        assert!(read(256 << 20, 35).await.is_ok());
    }

    #[tokio::test(start_paused = true)]
    async fn a_slow_bucket_refuses_no_short_history() {
        assert!(read(1 << 20, 50).await.is_ok());
    }
}
