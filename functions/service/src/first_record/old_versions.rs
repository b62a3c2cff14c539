//! Bounds the first plan of a stack with a long history, so that it ends within the planner's minute. Lambda gives a function
//! processor time in proportion to its memory. To read fewer versions could cost data its key, so the run is refused instead.

use std::time::Duration;

use ebb_model::{Clock, Instant, Refusal, Result};

/// From the start of the invocation. The rest of the minute is for the version that is being parsed, and for the record.
const LONGEST: Duration = Duration::from_secs(45);
/// If fewer bytes take that long, S3 is slow. That passes, and Step Functions tries again.
const MANY_BYTES: u64 = 16 << 20;

/// Runs `planning`, and refuses the run with `TooLarge` if it has many bytes to read and outlasts `LONGEST`. `bytes` are those of
/// the old versions that `planning` reads. It may read them twice, and must not write the run record.
pub(crate) async fn in_time<T>(
    bytes: u64,
    invoked_at: Instant,
    clock: &dyn Clock,
    planning: impl Future<Output = Result<T>>,
) -> Result<T> {
    let left = invoked_at + LONGEST - clock.now();
    tokio::select! {
        biased;
        planned = Box::pin(planning) => planned,
        () = clock.sleep(left), if bytes >= MANY_BYTES => Err(Refusal::TooLarge.because(format!(
            "Ebb could not read the state and its old versions within {} seconds. Start again. If that does not help, raise the \
             parameter FunctionMemory, which gives Ebb's functions more processor time, too",
            LONGEST.as_secs()
        ))),
    }
}

#[cfg(test)]
mod tests {
    use ebb_testing::VirtualClock;

    use super::*;

    async fn read(bytes: u64, survey_seconds: u64, seconds: u64) -> Result<()> {
        let clock = VirtualClock::starting_at(Instant::from_secs(survey_seconds));
        let reading = async {
            clock.sleep(Duration::from_secs(seconds)).await;
            Ok(())
        };
        in_time(bytes, Instant::EPOCH, &clock, reading).await
    }

    #[tokio::test(start_paused = true)]
    async fn a_long_history_that_would_outlast_the_function_is_refused_until_it_has_twice_the_processor() {
        let refused = read(256 << 20, 30, 35).await.unwrap_err();
        assert!(refused.is(Refusal::TooLarge) && refused.message.contains("FunctionMemory"), "{refused:?}");
        assert!(read(256 << 20, 15, 18).await.is_ok());
    }

    #[tokio::test(start_paused = true)]
    async fn a_slow_bucket_refuses_no_short_history() {
        assert!(read(1 << 20, 0, 50).await.is_ok());
    }
}
