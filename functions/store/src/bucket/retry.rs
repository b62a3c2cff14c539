//! Repeats a request after an error that passes. The pauses take 3.5 seconds together, because a function ends after a minute.

use std::time::Duration;

use ebb_model::{Clock, Result, RunResult};

const TRIES: u32 = 4;

/// Calls `request` until its result is not `RunResult::Error`, or until all tries are used.
pub async fn retry_transient<T, F: Future<Output = Result<T>>>(clock: &dyn Clock, request: impl Fn() -> F) -> Result<T> {
    let is_transient = |answer: &Result<T>| answer.as_ref().is_err_and(|why| why.run_result == RunResult::Error);
    retry_while(clock, is_transient, request).await
}

/// Calls `request` until `is_transient` is false for its answer, or until all tries are used. Returns the last answer.
pub async fn retry_while<T, F: Future<Output = T>>(
    clock: &dyn Clock,
    is_transient: impl Fn(&T) -> bool,
    request: impl Fn() -> F,
) -> T {
    for tried in 1..TRIES {
        let answer = request().await;
        if !is_transient(&answer) {
            return answer;
        }
        clock.sleep(Duration::from_millis(250 << tried)).await;
    }
    request().await
}
