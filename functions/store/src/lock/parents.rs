//! A nested stack belongs to the deployment of its parent before cdkd has reached it and locked it. That deployment may be about to
//! adopt the nested stack's leftovers, or to use its resources.

use ebb_core::lock::{Contention, ContentionReason, Reading};
use ebb_core::{Bucket, BucketError, Clock, Run, StackKey};

use super::activity::is_active;

/// The stack around the run's of which someone other than Ebb has the lock. Ebb's own locks do not count: a teardown adopts nothing,
/// and a sweep deletes the leftovers of a parent and of its nested stacks at the same time.
#[doc(hidden)]
pub async fn locked_parent(
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    run: &Run,
) -> Result<Option<(StackKey, Contention)>, BucketError> {
    for (end, _) in run.stack.match_indices('~') {
        let parent = run.key().sibling(&run.stack[..end]);
        if let Some(contention) = contention(bucket, clock, &parent).await? {
            return Ok(Some((parent, contention)));
        }
    }
    Ok(None)
}

async fn contention(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey) -> Result<Option<Contention>, BucketError> {
    let path = key.lock();
    let Some(object) = bucket.get(&path).await? else { return Ok(None) };
    let Reading::Lock(info) = Reading::of(&object.body) else {
        return Ok(Some(Contention { reason: ContentionReason::NotAnObject, info: None }));
    };
    let reason = match info.expired(clock.now(), object.date) {
        _ if info.is_held_by_ebb() => return Ok(None),
        false => ContentionReason::Held,
        true if is_active(bucket, clock, path.trim_end_matches("lock.json")).await? => ContentionReason::StillWorking,
        true => return Ok(None),
    };
    Ok(Some(Contention { reason, info: Some(info) }))
}
