//! `acquire`: takes the locks of the stack and its nested stacks, or none. If a lock has another holder, the run waits as long as
//! `lockWait` allows. It never removes such a lock.

use std::time::Duration;

use ebb_model::aws::Services;
use ebb_model::time::rounded_up;
use ebb_model::{FailState, Instant, Run, RunResult};
use ebb_store::lock::acquire_all;

/// The shortest and the longest time between two tries, in seconds. Later tries are rarer, because each adds nine events to the
/// history of the execution, which is full after 25,000.
const SHORTEST_WAIT: u64 = 15;
const LONGEST_WAIT: u64 = 60;

/// How an attempt to take the locks has ended.
#[derive(Clone, Debug, PartialEq)]
pub(crate) enum Attempt {
    /// The run holds every lock.
    Held,
    /// Another holder has a lock, and the request allows to wait for it.
    Wait {
        seconds: u64,
    },
    Refused(FailState),
}

/// Takes all locks of a teardown or none, and says whether it may begin, has to wait, or is refused.
pub(crate) async fn acquire(run: &Run, services: &Services) -> Attempt {
    let clock = services.clock.as_ref();
    let bucket = match services.accounts.bucket(run).await {
        Ok(bucket) => bucket,
        Err(run_error) => return Attempt::Refused(run.fail(&run_error)),
    };
    match acquire_all(bucket.as_ref(), clock, run).await {
        Ok(held) => {
            tracing::info!(run = %run.run_id, stack = %run.stack, region = %run.region, locks = held.len(), "lock held");
            Attempt::Held
        }
        Err(run_error) => {
            let left = if run_error.run_result == RunResult::LockHeld { wait_left(run, clock.now()) } else { 0 };
            tracing::info!(run = %run.run_id, stack = %run.stack, region = %run.region, outcome = %run_error, left, "lock not held");
            match left {
                0 => Attempt::Refused(run.fail(&run_error)),
                left => Attempt::Wait { seconds: left.min(next_try(run, clock.now())) },
            }
        }
    }
}

/// How many seconds the run may still wait for the lock. `lockWait` counts from the run's start.
fn wait_left(run: &Run, now: Instant) -> u64 {
    let until = run.timestamp + Duration::from_secs(run.options.lock_wait);
    rounded_up(until - now, Duration::from_secs(1))
}

/// How many seconds to wait before the next try: a sixtieth of the time since the run's start, within the limits.
fn next_try(run: &Run, now: Instant) -> u64 {
    ((now - run.timestamp).as_secs() / 60).clamp(SHORTEST_WAIT, LONGEST_WAIT)
}

#[cfg(test)]
mod tests {
    use ebb_engine::lock::TTL;
    use ebb_model::request::MAX_LOCK_WAIT;
    use ebb_model::time::days;
    use serde_json::{Value, json};

    use super::*;
    use crate::lock::testing::{Fixture, T, foreign, run};

    #[tokio::test(start_paused = true)]
    async fn a_repeated_acquire_succeeds_and_renews_the_lock() {
        let fixture = Fixture::new();
        assert_eq!(acquire(&run(), &fixture.deps.services).await, Attempt::Held);
        fixture.wait(Duration::from_secs(1)).await;
        assert_eq!(acquire(&run(), &fixture.deps.services).await, Attempt::Held);
        assert!(fixture.lock("S").unwrap().contains(&(T + Duration::from_secs(1) + TTL).as_millis().to_string()));
    }

    #[tokio::test(start_paused = true)]
    async fn without_lock_wait_a_held_lock_refuses_the_run_and_the_error_names_the_owner() {
        let fixture = Fixture::new();
        fixture.put_lock("S", &foreign(T + TTL));
        let answer = acquire(&run(), &fixture.deps.services).await;
        let Attempt::Refused(fail) = answer else { panic!("{answer:?}") };
        assert_eq!(fail.error.as_deref(), Some("LockHeld"));
        let cause: Value = serde_json::from_str(&fail.cause.unwrap()).unwrap();
        assert!(cause["message"].as_str().unwrap().contains("jo@host:1"), "{cause}");
        assert_eq!(cause["exitCode"], 1);
        let run = run();
        assert_eq!(
            (&cause["stack"], &cause["region"], &cause["account"]),
            (&json!(run.stack), &json!(run.region), &json!(run.account))
        );
    }

    #[tokio::test(start_paused = true)]
    async fn with_lock_wait_the_run_tries_again_until_the_time_is_over() {
        let fixture = Fixture::new();
        fixture.put_lock("S", &foreign(T + TTL));
        let mut waiting = run();
        waiting.options.lock_wait = 40;
        let mut waits = Vec::new();
        loop {
            let answer = acquire(&waiting, &fixture.deps.services).await;
            match answer {
                Attempt::Wait { seconds } => waits.push(seconds),
                _ => {
                    let Attempt::Refused(fail) = answer else { panic!("{answer:?}") };
                    assert_eq!(fail.error.as_deref(), Some("LockHeld"));
                    break;
                }
            }
            fixture.wait(Duration::from_secs(*waits.last().unwrap())).await;
        }
        assert_eq!(waits, [15, 15, 10]);
        assert_eq!(fixture.lock("S"), Some(foreign(T + TTL)));
    }

    #[tokio::test(start_paused = true)]
    async fn a_run_can_wait_for_a_day_before_the_history_of_its_execution_is_full() {
        let fixture = Fixture::new();
        fixture.put_lock("S", &foreign(T + days(20_000)));
        let mut waiting = run();
        waiting.options.lock_wait = MAX_LOCK_WAIT;
        let mut tries = 1;
        while let Attempt::Wait { seconds } = acquire(&waiting, &fixture.deps.services).await {
            fixture.wait(Duration::from_secs(seconds)).await;
            tries += 1;
        }
        assert!(9 * tries < 20_000, "{tries} tries");
    }

    #[tokio::test(start_paused = true)]
    async fn the_run_does_not_wait_for_a_lock_that_is_not_json() {
        let fixture = Fixture::new();
        fixture.put_lock("S", "{");
        let mut waiting = run();
        waiting.options.lock_wait = 40;
        let answer = acquire(&waiting, &fixture.deps.services).await;
        let Attempt::Refused(fail) = answer else { panic!("{answer:?}") };
        assert_eq!(fail.error.as_deref(), Some("LockError"));
    }
}
