//! The locks of a stack and of the stacks nested in it. `ebb_engine::lock` decides which request is next and what a reply means;
//! this module sends the requests. Nothing is cached: every call reads the lock again.

mod activity;
mod drive;
mod foreign;
mod tree;

pub use activity::is_active;
use drive::drive;
use ebb_engine::lock::{
    Acquire, Acquired, AcquiredBy, Close, Closed, FenceView, Identity, LockError, ReadAt, Reading, Release, Released, Renew,
    Renewed, fence,
};
use ebb_model::{Bucket, BucketError, Clock, Instant, Result, Run, RunError, RunResult, StackKey, text};
pub use foreign::{in_the_way, is_held_by_other};
pub(crate) use foreign::{is_held, locked_parent};
pub(crate) use tree::with_journals;
pub use tree::{locks, tree};

use crate::{at_once, purge};

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Held {
    pub key: StackKey,
    pub expires_at: Instant,
    pub acquired_by: AcquiredBy,
}

/// Takes the lock of `key` for `run`. Never waits, and never takes a lock that another holder still has. Fails with `LockHeld`,
/// `LockError` or `LockLost`.
pub(crate) async fn acquire(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, run: &Run) -> Result<Held> {
    let path = key.lock();
    let (acquired, error) = drive(bucket, clock, &path, Acquire::new(Identity::from_run(run), clock.now())).await;
    match acquired {
        Acquired::Held { expires_at, acquired_by } => {
            if let AcquiredBy::TookOver { from } = &acquired_by {
                tracing::warn!(stack = %key.stack, region = %key.region, previous = %from.owner, "took over an expired lock");
                if let Some(warning) = purge(bucket, &path).await {
                    tracing::warn!(stack = %key.stack, region = %key.region, %warning, "lock versions not purged");
                }
            }
            Ok(Held { key: key.clone(), expires_at, acquired_by })
        }
        Acquired::Contended(contention) => Err(contention.error(run, key, clock.now())),
        Acquired::Failed(cause) => Err(lock_error("acquire", key, cause, error.as_ref())),
        Acquired::Lost => Err(RunResult::LockLost.because(format!(
            "this run's lock of {} is closed or deleted: the run was stopped, or its lock was removed",
            name(key)
        ))),
    }
}

/// Takes the lock of the root stack, then the locks of its nested stacks in the order of their keys. If one cannot be taken,
/// releases the others. The root is first: while it is locked, cdkd deploys no nested stack, so the list of them is complete.
pub async fn acquire_all(bucket: &dyn Bucket, clock: &dyn Clock, run: &Run) -> Result<Vec<Held>> {
    let mut held = vec![acquire(bucket, clock, &run.key(), run).await?];
    let Err(run_error) = acquire_nested(bucket, clock, run, &mut held).await else { return Ok(held) };
    let (released, warnings) = release_listed(bucket, clock, run, held.into_iter().map(|held| held.key).collect()).await;
    warnings.iter().for_each(|warning| tracing::warn!(%warning, "lock not released"));
    purge_locks(bucket, &released).await;
    Err(run_error)
}

/// Takes the locks of the nested stacks, and adds them to `held`. Fails if someone other than Ebb has locked a stack around the
/// run's.
async fn acquire_nested(bucket: &dyn Bucket, clock: &dyn Clock, run: &Run, held: &mut Vec<Held>) -> Result<()> {
    let unread = |error| {
        RunResult::LockError.because(format!("could not read the locks of the stacks around {}: {error}", name(&run.key())))
    };
    if let Some((parent, contention)) = locked_parent(bucket, clock, run).await.map_err(unread)? {
        return Err(contention.error(run, &parent, clock.now()));
    }
    let tree = tree(bucket, run).await.map_err(|error| unlisted(run, &error))?;
    for key in tree.iter().filter(|key| **key != run.key()) {
        held.push(acquire(bucket, clock, key, run).await?);
    }
    Ok(())
}

/// The keys of the run's locks. If the nested stacks cannot be listed, only the root's, with the error.
async fn known_locks(bucket: &dyn Bucket, run: &Run) -> (Vec<StackKey>, Option<RunError>) {
    match locks(bucket, run).await {
        Ok(keys) => (keys, None),
        Err(error) => (vec![run.key()], Some(unlisted(run, &error))),
    }
}

/// Renews the run's lock of `key`. Returns the verdict, and the error of the last request.
pub(crate) async fn renew(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, run: &Run) -> (Renewed, Option<BucketError>) {
    drive(bucket, clock, &key.lock(), Renew::new(Identity::from_run(run))).await
}

#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Renewals {
    /// Each lock of the run, the root's first.
    pub locks: Vec<(StackKey, Renewed)>,
    /// The run has lost the lock of its root stack, for example to cdkd's `force-unlock`, but still held locks of nested stacks.
    /// These are closed now.
    pub root_lost: bool,
}

/// Renews every open lock of the run, the root's first. An error means that at least one lock may not be renewed; the others are.
pub async fn renew_all(bucket: &dyn Bucket, clock: &dyn Clock, run: &Run) -> Result<Renewals> {
    let mut renewed = Vec::new();
    let (keys, mut problem) = known_locks(bucket, run).await;
    for key in keys {
        let (verdict, error) = renew(bucket, clock, &key, run).await;
        if let Renewed::NotNow(cause) = verdict {
            problem.get_or_insert(lock_error("renew", &key, cause, error.as_ref()));
        }
        renewed.push((key, verdict));
    }
    let is_lost = |verdict: &Renewed| matches!(verdict, Renewed::Missing | Renewed::NotOurs);
    let mut root_lost = false;
    if let Some(((_, root), nested)) = renewed.split_first()
        && is_lost(root)
        && nested.iter().any(|(_, verdict)| matches!(verdict, Renewed::Held { .. }))
        // A run takes the root's lock first, perhaps after the first read. So another read tells whether it is lost.
        && is_lost(&renew(bucket, clock, &run.key(), run).await.0)
    {
        // If there is nothing to close, an attempt to take the locks has just failed, and has released them.
        root_lost = !close_all(bucket, clock, run).await?.is_empty();
    }
    problem.map_or(Ok(Renewals { locks: renewed, root_lost }), Err)
}

/// Closes the run's lock of `key`, so that no worker starts another call. Fails with `LockError` if it may still be open.
pub(crate) async fn close(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, run: &Run) -> Result<Closed> {
    match drive(bucket, clock, &key.lock(), Close::new(Identity::from_run(run))).await {
        (Closed::Failed(cause), error) => Err(lock_error("close", key, cause, error.as_ref())),
        (closed, _) => Ok(closed),
    }
}

/// Closes every lock of the run and returns the stacks whose locks it closed. Always tries all of them; an error means that
/// one may still be open.
pub async fn close_all(bucket: &dyn Bucket, clock: &dyn Clock, run: &Run) -> Result<Vec<StackKey>> {
    let mut closed = Vec::new();
    let (keys, mut problem) = known_locks(bucket, run).await;
    for key in keys {
        match close(bucket, clock, &key, run).await {
            Ok(Closed::Closed) => closed.push(key),
            Ok(_) => {}
            Err(run_error) => problem = problem.or(Some(run_error)),
        }
    }
    problem.map_or(Ok(closed), Err)
}

/// Releases the lock of `key` if this run holds it, open or closed. If it cannot, returns a warning: the lock expires by
/// itself, so the run's result stays the same.
pub async fn release(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, run: &Run) -> Option<String> {
    let (released, error) = drive(bucket, clock, &key.lock(), Release::new(Identity::from_run(run))).await;
    match released {
        Released::Released | Released::Missing => None,
        Released::NotOurs => {
            Some(format!("the lock of {} does not belong to this run any more, so Ebb did not release it", name(key)))
        }
        Released::Left(cause) => Some(lock_error("release", key, cause, error.as_ref()).message),
    }
}

/// Releases every lock of the run, the root's last. So the next holder of the root finds no lock of this run on a nested stack.
/// Returns the stacks whose locks are gone, and warnings.
pub async fn release_all(bucket: &dyn Bucket, clock: &dyn Clock, run: &Run) -> (Vec<StackKey>, Vec<String>) {
    let (keys, problem) = known_locks(bucket, run).await;
    let (released, warnings) = release_listed(bucket, clock, run, keys).await;
    (released, problem.into_iter().map(|run_error| run_error.message).chain(warnings).collect())
}

/// Releases the locks that [`locks`] has returned, in reverse order. Returns the stacks whose locks are gone, and warnings.
pub async fn release_listed(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    run: &Run,
    keys: Vec<StackKey>,
) -> (Vec<StackKey>, Vec<String>) {
    let (mut released, mut warnings) = (Vec::new(), Vec::new());
    for key in keys.into_iter().rev() {
        match release(bucket, clock, &key, run).await {
            None => released.push(key),
            Some(warning) => warnings.push(warning),
        }
    }
    (released, warnings)
}

/// Deletes the old versions of locks that were released. A failure is only logged.
pub async fn purge_locks(bucket: &dyn Bucket, released: &[StackKey]) {
    let purges: Vec<_> = released.iter().map(|key| async move { (key, purge(bucket, &key.lock()).await) }).collect();
    for (key, warning) in at_once(purges).await {
        if let Some(warning) = warning {
            tracing::debug!(stack = %key.stack, region = %key.region, %warning, "lock versions not purged");
        }
    }
}

/// Reads the lock of `key` to decide whether a changing call may start, and until when. After an error, start no call, and read
/// the lock again.
pub async fn read_fence(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, run: &Run) -> Result<FenceView, BucketError> {
    let asked = clock.now();
    let object = bucket.get(&key.lock()).await?;
    let at = ReadAt { asked, now: clock.now(), date: object.as_ref().and_then(|object| object.date) };
    let reading = object.map(|object| Reading::parse(&object.body));
    Ok(fence(reading.as_ref(), &Identity::from_run(run), at))
}

/// Names the stack and its region for a message, in ASCII.
fn name(key: &StackKey) -> String {
    format!("{} in {}", text::ascii(&key.stack), text::ascii(&key.region))
}

/// Returns the `LockError` for nested stacks that could not be listed.
fn unlisted(run: &Run, error: &BucketError) -> RunError {
    RunResult::LockError.because(format!("the stacks nested in {} could not be listed: {error}", name(&run.key())))
}

/// Returns the `LockError` that Ebb could not do `what` with the lock, such as `renew`.
fn lock_error(what: &str, key: &StackKey, cause: LockError, error: Option<&BucketError>) -> RunError {
    let detail = error.map(|error| format!(" ({error})")).unwrap_or_default();
    RunResult::LockError.because(format!("could not {what} the lock of {}: {cause}{detail}", name(key)))
}

#[cfg(test)]
mod tests;
