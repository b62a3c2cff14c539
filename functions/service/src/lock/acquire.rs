//! `acquire`: takes the locks of the stack and its nested stacks, or none. If a lock has another holder, the run waits as long as
//! `lockWait` allows. It never removes such a lock.

use ebb_api::payload::AcquireAnswer;
use ebb_model::{Millis, Run, RunResult};
use ebb_runtime::Failure;
use ebb_store::lock::acquire_all;

use crate::handlers::lock_keeper::KeeperDeps;

/// The shortest and the longest time between two tries, in seconds. Later tries are rarer, because each adds nine events to the
/// history of the execution, which is full after 25,000.
const SHORTEST_WAIT: u64 = 15;
const LONGEST_WAIT: u64 = 60;

/// Takes all locks of the run or none, and answers whether it may begin, has to wait, or is refused. Fails for a dry run.
pub(crate) async fn acquire(run: &Run, deps: &KeeperDeps) -> Result<AcquireAnswer, Failure> {
    if run.dry_run {
        return Err(Failure::new(RunResult::Error.name(), "a dry run takes no lock"));
    }
    let clock = deps.services.clock.as_ref();
    let bucket = match deps.services.accounts.bucket(run).await {
        Ok(bucket) => bucket,
        Err(run_error) => return Ok(AcquireAnswer::refuse(&run_error, run)),
    };
    match acquire_all(bucket.as_ref(), clock, run).await {
        Ok(held) => {
            tracing::info!(run = %run.run_id, stack = %run.stack, region = %run.region, locks = held.len(), "lock held");
            Ok(AcquireAnswer::Segment)
        }
        Err(run_error) => {
            let left = if run_error.run_result == RunResult::LockHeld { wait_left(run, clock.now()) } else { 0 };
            tracing::info!(run = %run.run_id, stack = %run.stack, region = %run.region, outcome = %run_error, left, "lock not held");
            match left {
                0 => Ok(AcquireAnswer::refuse(&run_error, run)),
                left => Ok(AcquireAnswer::Wait { seconds: left.min(next_try(run, clock.now())) }),
            }
        }
    }
}

/// How many seconds the run may still wait for the lock. `lockWait` counts from the run's start.
fn wait_left(run: &Run, now: Millis) -> u64 {
    let until = run.timestamp.saturating_add(run.options.lock_wait.saturating_mul(1000));
    until.saturating_sub(now).div_ceil(1000)
}

/// How many seconds to wait before the next try: a sixtieth of the time since the run's start, within the limits.
fn next_try(run: &Run, now: Millis) -> u64 {
    (now.saturating_sub(run.timestamp) / 60_000).clamp(SHORTEST_WAIT, LONGEST_WAIT)
}

#[cfg(test)]
mod tests {
    use ebb_engine::lock::TTL;
    use ebb_model::request::MAX_LOCK_WAIT;
    use serde_json::{Value, json};

    use super::*;
    use crate::lock::testing::{Fixture, T, foreign, run};

    #[tokio::test(start_paused = true)]
    async fn a_repeated_acquire_succeeds_and_renews_the_lock() {
        let fixture = Fixture::new();
        assert_eq!(acquire(&run(), &fixture.deps).await, Ok(AcquireAnswer::Segment));
        fixture.wait(1_000).await;
        assert_eq!(acquire(&run(), &fixture.deps).await, Ok(AcquireAnswer::Segment));
        assert!(fixture.lock("S").unwrap().contains(&(T + 1_000 + TTL).to_string()));
    }

    #[tokio::test(start_paused = true)]
    async fn without_lock_wait_a_held_lock_refuses_the_run_and_the_error_names_the_owner() {
        let fixture = Fixture::new();
        fixture.put_lock("S", &foreign(T + TTL));
        let answer = acquire(&run(), &fixture.deps).await.unwrap();
        let AcquireAnswer::Refuse(fail) = answer else { panic!("{answer:?}") };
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
            let answer = acquire(&waiting, &fixture.deps).await.unwrap();
            match answer {
                AcquireAnswer::Wait { seconds } => waits.push(seconds),
                _ => {
                    let AcquireAnswer::Refuse(fail) = answer else { panic!("{answer:?}") };
                    assert_eq!(fail.error.as_deref(), Some("LockHeld"));
                    break;
                }
            }
            fixture.wait(waits.last().unwrap() * 1000).await;
        }
        assert_eq!(waits, [15, 15, 10]);
        assert_eq!(fixture.lock("S"), Some(foreign(T + TTL)));
    }

    #[tokio::test(start_paused = true)]
    async fn a_run_can_wait_for_a_day_before_the_history_of_its_execution_is_full() {
        let fixture = Fixture::new();
        fixture.put_lock("S", &foreign(2 * T));
        let mut waiting = run();
        waiting.options.lock_wait = MAX_LOCK_WAIT;
        let mut tries = 1;
        while let AcquireAnswer::Wait { seconds } = acquire(&waiting, &fixture.deps).await.unwrap() {
            fixture.wait(seconds * 1000).await;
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
        let answer = acquire(&waiting, &fixture.deps).await.unwrap();
        let AcquireAnswer::Refuse(fail) = answer else { panic!("{answer:?}") };
        assert_eq!(fail.error.as_deref(), Some("LockError"));
    }

    #[tokio::test(start_paused = true)]
    async fn a_dry_run_takes_no_lock() {
        let fixture = Fixture::new();
        let mut dry = run();
        dry.dry_run = true;
        assert!(acquire(&dry, &fixture.deps).await.is_err());
        assert_eq!(fixture.lock("S"), None);
    }

    #[tokio::test(start_paused = true)]
    async fn a_redriven_teardown_takes_no_lock() {
        for (redrives, next) in [(0, "segment"), (1, "refuse")] {
            let fixture = Fixture::new();
            fixture.executes(true, None);
            let request = json!({"action": "acquire", "run": run(), "execution": {"Name": "a", "RedriveCount": redrives}});
            let answer = crate::handlers::lock_keeper::answer(ebb_api::protocol::signed(request), &fixture.deps).await.unwrap();
            assert_eq!((&answer["next"], fixture.lock("S").is_some()), (&json!(next), redrives == 0));
        }
    }
}
