//! Repeats a request if the bucket does not answer.

use std::time::Duration;

use ebb_core::{Clock, Result, RunResult};

const TRIES: u32 = 4;

/// Calls `request` until its result is not `RunResult::Error`, or until all tries are used.
pub(crate) async fn retry_transient<T, F: Future<Output = Result<T>>>(clock: &dyn Clock, request: impl Fn() -> F) -> Result<T> {
    for tried in 1..TRIES {
        match request().await {
            Err(run_error) if run_error.run_result == RunResult::Error => clock.sleep(Duration::from_millis(250 << tried)).await,
            answer => return answer,
        }
    }
    request().await
}
