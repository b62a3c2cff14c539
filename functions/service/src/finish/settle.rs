//! Settles a run: writes the states as the run record describes them, and after a complete teardown deletes them with the other
//! files of the stack. The run must hold its locks. A repeated call completes an earlier one.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_engine::RunRecord;
use ebb_engine::lock::{FenceView, Shut};
use ebb_model::{Bucket, Clock, Result, RunResult, StackKey};
use ebb_runtime::Failure;
use ebb_store::at_once;
use ebb_store::lock::read_fence;
use ebb_store::record::reconcile::{Files, reconcile};

const TRIES: u32 = 3;
const PAUSE: Duration = Duration::from_secs(2);

/// Checks that the run still holds the locks of all its stacks, open or closed. The inner error says which lock is lost; the
/// outer error means that a lock could not be read.
pub(crate) async fn may_settle(bucket: &dyn Bucket, clock: &dyn Clock, record: &RunRecord) -> Result<Result<()>, Failure> {
    let root = record.run.key();
    let mut keys = BTreeSet::from([root.clone()]);
    keys.extend(record.stacks.keys().map(|stack| root.sibling(stack)));
    let reads: Vec<_> = keys.iter().map(|key| holds(bucket, clock, key, record)).collect();
    let views = at_once(reads).await;
    for (key, view) in keys.iter().zip(views) {
        if let Err(shut) = view? {
            let why = match shut {
                Shut::Closed { .. } | Shut::ShortLease { .. } => "the lock has expired".to_owned(),
                other => other.to_string(),
            };
            return Ok(Err(RunResult::LockLost.because(format!("{} in {}: {why}", key.stack, key.region))));
        }
    }
    Ok(Ok(()))
}

/// Checks that the run still holds the lock of `key`, open or closed. The inner error says why it does not; the outer one means
/// that the lock could not be read in time.
async fn holds(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, record: &RunRecord) -> Result<Result<(), Shut>, Failure> {
    for _ in 0..TRIES {
        let view = read_fence(bucket, clock, key, &record.run).await.map_err(|error| {
            RunResult::LockError
                .because(format!("Ebb does not know whether the run still holds the lock of {}: {error}", key.stack))
        })?;
        match view {
            // The lock may be valid, but this reading took too long.
            FenceView::Shut(Shut::StaleReading) => {}
            FenceView::Shut(shut) if !view.may_settle() => return Ok(Err(shut)),
            _ => return Ok(Ok(())),
        }
    }
    Err(Failure::new(RunResult::LockError.name(), &format!("reading the lock of {} takes too long", key.stack)))
}

/// Writes the states as the record describes them, and deletes the files of stacks that it marks as removed. Tries again after a
/// temporary error.
pub(crate) async fn settle(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    record: &RunRecord,
    files: &mut Files,
) -> Result<Result<Vec<String>>, Failure> {
    let mut tried = 1;
    loop {
        match reconcile(bucket, clock, record, files).await {
            Err(run_error) if run_error.run_result == RunResult::Error && tried < TRIES => tried += 1,
            settled => return Ok(settled),
        }
        // The states are read again, because they may have changed.
        *files = Files::default();
        clock.sleep(PAUSE).await;
        if let Err(lost) = may_settle(bucket, clock, record).await? {
            return Ok(Err(lost));
        }
    }
}
