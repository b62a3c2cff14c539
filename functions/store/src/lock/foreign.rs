//! Reads the locks of others without taking one.
//!
//! A nested stack belongs to the deployment of its parent before cdkd has reached it and locked it. That deployment may be about to
//! adopt the nested stack's leftovers, or to use its resources.

use ebb_engine::lock::{Contention, ContentionReason, LockInfo, Reading};
use ebb_model::id::nesting;
use ebb_model::{Bucket, BucketError, Clock, Run, StackKey};

use super::activity::is_active;
use super::tree::tree;
use crate::try_at_once;

/// The lock that would refuse the run now: that of a stack around it, its own, or that of a nested stack.
pub async fn in_the_way(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    run: &Run,
) -> Result<Option<(StackKey, Contention)>, BucketError> {
    let root = run.key();
    let (parent_lock, root_lock, mut nested) =
        tokio::try_join!(locked_parent(bucket, clock, run), contention(bucket, clock, &root, any), tree(bucket, run))?;
    if parent_lock.is_some() || root_lock.is_some() {
        return Ok(parent_lock.or(root_lock));
    }
    nested.retain(|key| *key != root);
    let reads: Vec<_> = nested.iter().map(|key| contention(bucket, clock, key, any)).collect();
    Ok(try_at_once(reads).await?.into_iter().flatten().next())
}

/// The stack around the run's of which someone other than Ebb has the lock. Ebb's own locks do not count: a teardown adopts nothing,
/// and a sweep deletes the leftovers of a parent and of its nested stacks at the same time.
pub(crate) async fn locked_parent(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    run: &Run,
) -> Result<Option<(StackKey, Contention)>, BucketError> {
    for stack in nesting::stacks_around(&run.stack) {
        let parent = run.key().sibling(stack);
        if let Some(found) = contention(bucket, clock, &parent, is_of_other).await? {
            return Ok(Some(found));
        }
    }
    Ok(None)
}

/// Whether the lock of this one stack would refuse a teardown.
pub(crate) async fn is_held(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey) -> Result<bool, BucketError> {
    Ok(contention(bucket, clock, key, any).await?.is_some())
}

/// Says whether someone other than Ebb has a lock of this one stack that would refuse a teardown.
pub async fn is_held_by_other(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey) -> Result<bool, BucketError> {
    Ok(contention(bucket, clock, key, is_of_other).await?.is_some())
}

/// Says whether someone other than Ebb holds the lock.
fn is_of_other(holder: &LockInfo) -> bool {
    !holder.is_held_by_ebb()
}

/// Lets every holder count.
fn any(_: &LockInfo) -> bool {
    true
}

/// Says why the lock of `key` would refuse a run. `None` if there is none, or it has expired and its holder is idle, or its
/// holder is not one that `counts`.
async fn contention(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    key: &StackKey,
    counts: fn(&LockInfo) -> bool,
) -> Result<Option<(StackKey, Contention)>, BucketError> {
    let path = key.lock();
    let Some(object) = bucket.get(&path).await? else { return Ok(None) };
    let Reading::Lock(info) = Reading::parse(&object.body) else {
        return Ok(Some((key.clone(), Contention { reason: ContentionReason::NotAnObject, info: None })));
    };
    let reason = match info.expired(clock.now(), object.date) {
        _ if !counts(&info) => return Ok(None),
        false => ContentionReason::Held,
        true if is_active(bucket, clock, path.trim_end_matches("lock.json")).await? => ContentionReason::StillWorking,
        true => return Ok(None),
    };
    Ok(Some((key.clone(), Contention { reason, info: Some(info) })))
}
