//! How long a sweep waits for an account. Its clients try again for longer than the function may run, so without a limit one
//! account that hangs would end the step for all.

use std::time::Duration;

use ebb_model::{Result, RunResult};
use futures::future::join_all;
use tokio::sync::Semaphore;

/// For the first calls to an account, which are small.
pub(super) const FIRST_CALLS: Duration = Duration::from_secs(20);
/// For all accounts of a step. The function has 60 seconds.
const WHOLE_STEP: Duration = Duration::from_secs(50);
/// For one account, while others wait for their turn.
const ONE_TURN: Duration = Duration::from_secs(20);
const AT_ONCE: usize = 16;

/// Runs the `work` for an account, and fails with an error that can pass if it takes longer than `limit`.
pub(super) async fn within<T>(limit: Duration, work: impl Future<Output = Result<T>>) -> Result<T> {
    let late = |_| Err(RunResult::Error.because(format!("the account did not answer within {} seconds", limit.as_secs())));
    tokio::time::timeout(limit, work).await.unwrap_or_else(late)
}

/// Does the work of each account, and returns the results in order. One that hangs takes only its own turn.
pub(super) async fn for_each_account<T>(work: Vec<impl Future<Output = Result<T>>>) -> Vec<Result<T>> {
    let (turns, limit) = (&Semaphore::new(AT_ONCE), if work.len() > AT_ONCE { ONE_TURN } else { WHOLE_STEP });
    let mut all = Vec::with_capacity(work.len());
    for one in work {
        all.push(within(WHOLE_STEP, async move {
            let _turn = turns.acquire().await;
            within(limit, one).await
        }));
    }
    join_all(all).await
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test(start_paused = true)]
    async fn accounts_that_hang_cost_no_other_account_its_turn() {
        let hangs = |n: usize| n.is_multiple_of(10);
        let account = |n: usize| async move {
            if hangs(n) {
                std::future::pending::<()>().await;
            }
            Ok(n)
        };
        let results = for_each_account((0..200).map(account).collect()).await;
        for (n, result) in results.into_iter().enumerate() {
            assert_eq!(result.ok(), Some(n).filter(|n| !hangs(*n)));
        }
    }
}
