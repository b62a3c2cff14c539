//! `close` closes all locks of a run. Then the run starts no changing call any more, and its locks are not renewed. If a lock
//! cannot be closed, the others still are, and the error makes the state machine try again. The answer says which deletes have
//! not ended, so that the state machine can find out whether their resources still exist.

use ebb_api::payload::CloseAnswer;
use ebb_engine::waves::existence_checks;
use ebb_model::Run;
use ebb_runtime::Failure;
use ebb_store::lock::close_all;
use ebb_store::record;

use crate::deps::FinalizerDeps;

/// Closes the locks that the run holds on its stack and the nested stacks.
pub(crate) async fn close(run: &Run, deps: &FinalizerDeps) -> Result<CloseAnswer, Failure> {
    let bucket = deps.services.accounts.bucket(run).await?;
    let closed = close_all(bucket.as_ref(), deps.services.clock.as_ref(), run).await?;
    let closed: Vec<String> = closed.into_iter().map(|key| key.stack).collect();
    tracing::info!(run = %run.run_id, stack = %run.stack, region = %run.region, closed = closed.len(), "closed");
    let checks = match record::read(bucket.as_ref(), run).await {
        Ok(Some(recorded)) if recorded.record.ended.is_none() => existence_checks(&recorded.record),
        Ok(_) => Vec::new(),
        // The finish reads the record again, and these resources then stay in the state.
        Err(error) => {
            tracing::warn!(run = %run.run_id, %error, "the record was not read after the locks were closed");
            Vec::new()
        }
    };
    Ok(CloseAnswer { closed, checks })
}

#[cfg(test)]
mod tests {
    use ebb_engine::lock::{CLOSE_LEASE, Identity, LockBody};
    use ebb_engine::stored::record::Ended;
    use ebb_engine::{RunRecord, Status, TaskMode};
    use ebb_model::RunResult;
    use ebb_testing::records::{T, record, resource};
    use serde_json::json;

    use super::*;
    use crate::finish::testing::{Fixture, foreign_lock};

    #[tokio::test(start_paused = true)]
    async fn all_locks_of_the_run_are_closed_and_a_repeated_close_changes_nothing() {
        let fixture = Fixture::new();
        fixture.take_locks(&["S", "S~Child"]);
        for _ in 0..2 {
            assert_eq!(
                close(&fixture.run, &fixture.deps).await.unwrap(),
                CloseAnswer { closed: vec!["S".into(), "S~Child".into()], checks: Vec::new() }
            );
            let closed = LockBody::closed(&Identity::from_run(&fixture.run), Some(T + CLOSE_LEASE), T).to_json();
            assert_eq!((fixture.lock("S"), fixture.lock("S~Child")), (Some(closed.clone()), Some(closed)));
        }
    }

    #[tokio::test(start_paused = true)]
    async fn after_a_stop_the_keeper_looks_for_the_resources_whose_delete_has_not_ended() {
        let fixture = Fixture::new();
        fixture.take_locks(&["S"]);
        let mut record = record();
        for (id, status) in
            [("S/A", Status::Deleted), ("S/B", Status::InFlight), ("S/C", Status::InProgress), ("S/D", Status::Waiting)]
        {
            record.resources.insert(id.into(), resource("AWS::SQS::Queue", status));
        }
        record.resources.get_mut("S/C").unwrap().delete.callback_context = json!({"token": "t"}).into();
        let checks = async |record: &RunRecord| {
            fixture.store(record);
            let checks = close(&fixture.run, &fixture.deps).await.unwrap().checks;
            checks.into_iter().map(|task| (task.id, task.step, task.mode, task.callback_context)).collect::<Vec<_>>()
        };
        let check_of = |id: &str, context| (id.to_owned(), record.step, TaskMode::CheckExists, context);
        assert_eq!(checks(&record).await, [check_of("S/B", Default::default()), check_of("S/C", json!({"token": "t"}).into())]);
        record.ended = Some(Ended { result: RunResult::Interrupted, at: T, message: None });
        assert_eq!(checks(&record).await, []);
    }

    #[tokio::test(start_paused = true)]
    async fn a_missing_lock_or_one_of_another_owner_is_not_closed() {
        let fixture = Fixture::new();
        assert_eq!(close(&fixture.run, &fixture.deps).await.unwrap(), CloseAnswer::default());
        fixture.put(&fixture.run.key().lock(), &foreign_lock());
        assert_eq!(close(&fixture.run, &fixture.deps).await.unwrap(), CloseAnswer::default());
        assert_eq!(fixture.lock("S"), Some(foreign_lock()));
    }

    #[tokio::test(start_paused = true)]
    async fn if_one_lock_cannot_be_closed_the_others_are_and_there_is_an_error() {
        let fixture = Fixture::new();
        fixture.take_locks(&["S", "S~Child"]);
        fixture.bucket.rules.deny("PutObject", &fixture.run.key().lock());
        assert_eq!(close(&fixture.run, &fixture.deps).await.unwrap_err().name, "LockError");
        assert!(fixture.lock("S~Child").unwrap().contains("destroy-stopping"));
    }
}
