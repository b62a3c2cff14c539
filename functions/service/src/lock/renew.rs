//! `renew`: renews the open locks of a running execution. When the execution has ended or has lost its lock, the answer tells the
//! keeper to settle it.
//! After an error, the state machine tries again at the next renewal; a lock lasts for several of them.

use ebb_api::payload::RenewAnswer;
use ebb_model::Run;
use ebb_runtime::Failure;
use ebb_runtime::runs::{Resolution, find_run};
use ebb_store::lock::renew_all;

use crate::deps::KeeperDeps;

/// Renews the locks of an execution's run, and tells its keeper whether to continue, to settle the run, or to end.
pub(crate) async fn renew(execution: &str, run: Option<Box<Run>>, deps: &KeeperDeps) -> Result<RenewAnswer, Failure> {
    let (run, running) = match find_run(&deps.services, execution, run).await? {
        Resolution::ExecutionNotFound => return Ok(RenewAnswer::Held),
        Resolution::NotARun => return Ok(RenewAnswer::End),
        // A dry run holds no lock, so there is nothing to renew and nothing to settle.
        Resolution::Run { run, .. } if run.dry_run => return Ok(RenewAnswer::End),
        Resolution::Run { run, running } => (run, running),
    };
    if !running {
        tracing::info!(run = %run.run_id, stack = %run.stack, region = %run.region, "run is over");
        return Ok(RenewAnswer::Over { run });
    }
    let bucket = deps.services.accounts.bucket(&run).await?;
    let renewed = renew_all(bucket.as_ref(), deps.services.clock.as_ref(), &run).await?;
    for (key, verdict) in renewed.locks {
        tracing::info!(run = %run.run_id, stack = %key.stack, region = %key.region, outcome = ?verdict, "renewed");
    }
    Ok(if renewed.root_lost { RenewAnswer::Over { run } } else { RenewAnswer::Held })
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use ebb_engine::lock::{CLOSE_LEASE, TTL};

    use super::*;
    use crate::lock::testing::{EXECUTION, Fixture, T, foreign, run};

    fn held() -> Result<RenewAnswer, Failure> {
        Ok(RenewAnswer::Held)
    }

    #[tokio::test(start_paused = true)]
    async fn the_locks_of_a_running_execution_and_its_nested_stacks_are_renewed() {
        let fixture = Fixture::new();
        fixture.put_state("S~A");
        crate::lock::acquire::acquire(&run(), &fixture.deps.services).await;
        fixture.wait(Duration::from_mins(2)).await;
        fixture.executes(true, Some(run()));
        assert_eq!(renew(EXECUTION, None, &fixture.deps).await, held());
        for stack in ["S", "S~A"] {
            assert!(
                fixture.lock(stack).unwrap().contains(&(T + Duration::from_mins(2) + TTL).as_millis().to_string()),
                "{stack}"
            );
        }
    }

    #[tokio::test(start_paused = true)]
    async fn the_keeper_of_another_protocol_renews_nothing_and_ends() {
        let fixture = Fixture::new();
        fixture.executes(true, Some(run()));
        crate::lock::acquire::acquire(&run(), &fixture.deps.services).await;
        let lock = fixture.lock("S");
        fixture.wait(Duration::from_mins(2)).await;
        let renew = serde_json::json!({"action": "renew", "execution": EXECUTION, "run": run()});
        assert_eq!(crate::handlers::lock_keeper::answer(renew.clone(), &fixture.deps).await.unwrap()["next"], "end");
        assert_eq!(fixture.lock("S"), lock);
        assert_eq!(
            crate::handlers::lock_keeper::answer(ebb_api::protocol::signed(renew), &fixture.deps).await.unwrap()["next"],
            "held"
        );
        assert_ne!(fixture.lock("S"), lock);
    }

    #[tokio::test(start_paused = true)]
    async fn a_lock_is_renewed_whatever_the_guardrails_say() {
        let mut fixture = Fixture::new();
        fixture.executes(true, Some(run()));
        crate::lock::acquire::acquire(&run(), &fixture.deps.services).await;
        let before = fixture.lock("S").unwrap();
        fixture.configure("EBB_DENY_STACKS", "*");
        fixture.put(&run().key().state(), "no state");
        fixture.wait(Duration::from_secs(1)).await;
        assert_eq!(renew(EXECUTION, None, &fixture.deps).await, held());
        assert_ne!(fixture.lock("S").unwrap(), before);
    }

    /// cdkd's `force-unlock` removes only the lock of the parent. The next deployment needs the others.
    #[tokio::test(start_paused = true)]
    async fn without_the_root_lock_those_of_nested_stacks_are_closed_and_the_run_is_settled() {
        let fixture = Fixture::new();
        fixture.put_state("S~A");
        crate::lock::acquire::acquire(&run(), &fixture.deps.services).await;
        fixture.executes(true, Some(run()));
        fixture.put_lock("S", &foreign(T + Duration::from_mins(10)));
        assert_eq!(renew(EXECUTION, None, &fixture.deps).await, Ok(RenewAnswer::Over { run: run().into() }));
        assert!(fixture.lock("S~A").unwrap().contains("destroy-stopping"));
        assert_eq!(fixture.lock("S"), Some(foreign(T + Duration::from_mins(10))));
    }

    #[tokio::test(start_paused = true)]
    async fn a_missing_lock_a_closed_one_and_one_of_another_owner_are_not_renewed() {
        let fixture = Fixture::new();
        fixture.executes(true, Some(run()));
        assert_eq!(renew(EXECUTION, None, &fixture.deps).await, held());
        assert_eq!(fixture.lock("S"), None);
        fixture.put_lock("S", &foreign(T));
        assert_eq!(renew(EXECUTION, None, &fixture.deps).await, held());
        assert_eq!(fixture.lock("S"), Some(foreign(T)));
        let closed = ebb_engine::lock::LockBody::closed(&ebb_engine::lock::Identity::from_run(&run()), None, T);
        assert_eq!(closed.expires_at, T + CLOSE_LEASE);
        fixture.put_lock("S", &closed.to_json());
        assert_eq!(renew(EXECUTION, None, &fixture.deps).await, held());
        assert_eq!(fixture.lock("S"), Some(closed.to_json()));
    }

    #[tokio::test(start_paused = true)]
    async fn the_answer_says_whether_the_keeper_continues_settles_or_ends() {
        let fixture = Fixture::new();
        crate::lock::acquire::acquire(&run(), &fixture.deps.services).await;
        let before = fixture.lock("S");
        fixture.wait(Duration::from_secs(1)).await;
        let mut dry = run();
        dry.dry_run = true;
        for (running, kept, expected) in [
            (false, Some(run()), RenewAnswer::Over { run: run().into() }),
            (false, None, RenewAnswer::Held),
            (false, Some(dry), RenewAnswer::End),
        ] {
            fixture.executes(running, kept);
            assert_eq!(renew(EXECUTION, None, &fixture.deps).await, Ok(expected));
            assert_eq!(fixture.lock("S"), before, "nothing was renewed");
        }
        fixture.wait(Duration::from_mins(5)).await;
        fixture.executes(false, None);
        assert_eq!(renew(EXECUTION, None, &fixture.deps).await, Ok(RenewAnswer::End));
    }

    /// The state machine then waits and tries again.
    #[tokio::test(start_paused = true)]
    async fn an_error_is_returned_to_the_state_machine() {
        let fixture = Fixture::new();
        fixture.lose_executions();
        assert!(renew(EXECUTION, None, &fixture.deps).await.is_err());
        fixture.executes(true, Some(run()));
        fixture.lose_bucket();
        assert!(renew(EXECUTION, None, &fixture.deps).await.is_err());
    }
}
