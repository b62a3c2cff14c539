//! Reads and writes whether a person keeps a stack.

use std::ops::Range;

use ebb_api::keeps::{KeepAnswer, KeepReply, Keeping, Released};
use ebb_api::list::HeldLock;
use ebb_engine::keeps::{Kept, is_meant_for, refuse_kept_by};
use ebb_engine::lock::Reading;
use ebb_model::cdkd::keys::kept_folder;
use ebb_model::{Bucket, Clock, Instant, Refusal, Result, RunResult, StackKey, When};
use futures::future::join;

use crate::bucket::{expiry, if_unchanged};
use crate::cdkd::state_file;
use crate::keys_under;

/// Refuses a stack that a person keeps. If the object cannot be read, the error says so, and the stack is not deleted either.
pub async fn check_kept(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey) -> Result<()> {
    // A listing finds an object with a slip in its name, too. It is the only request for a stack that nobody keeps.
    check_kept_among(&keys_under(bucket, &kept_folder(&key.prefix)).await?, bucket, clock, key).await
}

/// Refuses a kept stack like `check_kept`, with the keys of all objects in the [`kept_folder`].
pub async fn check_kept_among(objects: &[String], bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey) -> Result<()> {
    for name in objects {
        if is_meant_for(name, key)
            && let Some(object) = bucket.get(name).await?
        {
            refuse_kept_by(name, key, &object.body, clock.now())?;
        }
    }
    Ok(())
}

/// What a new keep does with one that cannot be read. That one keeps the stack without an end.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum UnreadKeep {
    /// For a person who could release the stack anyway.
    Replace,
    Leave,
}

/// Keeps a stack, unless someone already keeps it for longer.
pub async fn write(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, kept: Kept, unread: UnreadKeep) -> Result<KeepReply> {
    let before = bucket.get(&key.kept()).await?;
    match before.as_ref().map(|object| Kept::parse(&object.body)) {
        Some(Some(longer)) if longer.until > kept.until => {
            let written_at = before.as_ref().and_then(|object| object.last_modified).unwrap_or(clock.now());
            return reply(Keeping::KeptLonger(longer), written_at..kept.until, bucket, clock, key).await;
        }
        Some(None) if unread == UnreadKeep::Leave => {
            return Err(Refusal::Kept.because(format!(
                "nothing was changed: the stack is kept without an end, because {} cannot be read. `ebb keep` in Ebb's account replaces it",
                key.kept()
            )));
        }
        _ => {}
    }
    let etag = before.map(|object| object.etag);
    let written = if_unchanged::write_json(bucket, clock, &key.kept(), &kept, etag.as_deref()).await;
    written.map_err(|error| error.run_error(&key.kept()))?;
    tracing::info!(stack = %key.stack, region = %key.region, until = kept.until.as_millis(), "kept");
    let needed = clock.now()..kept.until;
    reply(Keeping::Kept(kept), needed, bucket, clock, key).await
}

/// Returns the reply to a keep, which says whether a teardown runs or the stack is deleted. Fails if a lifecycle rule may end the
/// keep. The longer keep of someone else may have come too late as well. The object is `needed` from its write to the end that
/// the request asks for.
async fn reply(
    keeping: Keeping,
    needed: Range<Instant>,
    bucket: &dyn Bucket,
    clock: &dyn Clock,
    key: &StackKey,
) -> Result<KeepReply> {
    let (path, lock_path) = (key.kept(), key.lock());
    let threat = expiry::threat_to_keep(bucket, &path, needed);
    let (lock, threat) = join(bucket.get(&lock_path), threat).await;
    let lock = lock?;
    // A first deployment has only its lock at first. A state that cannot be read is no proof of a delete.
    let is_deleted = lock.is_none() && matches!(state_file::read_only(bucket, key).await, Ok(None));
    let lock = lock.filter(|lock| Reading::parse(&lock.body).is_of_a_teardown(clock.now(), lock.date));
    // A teardown that runs is the more urgent news.
    if lock.is_none()
        && let Some(why) =
            threat.map_err(|error| error.run_result.because(format!("the stack is kept, but {}", error.message)))?
    {
        return Err(RunResult::InvalidRequest.because(format!("the stack is kept, but that may not last: {why}")));
    }
    let keeping = if lock.is_some() { Keeping::TooLate(keeping.kept().clone()) } else { keeping };
    let answer = KeepAnswer { keeping, lock_owner: lock.map(|lock| HeldLock::from_object(&lock, clock.now()).owner) };
    Ok(KeepReply { answer, is_deleted })
}

/// Which keep a release may end.
#[derive(Clone, Copy)]
pub enum Ending {
    Any,
    /// Only the one that a page has shown, which lasts until then. `None` for one that cannot be read.
    Shown(Option<Instant>),
}

/// Removes a keep. Fails if an object that someone wrote under another name still keeps the stack, and names that object.
pub async fn release(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey, ending: Ending) -> Result<Released> {
    let mut released = Released { was_kept: false, kept: None };
    if let Some(object) = bucket.get(&key.kept()).await? {
        let kept = Kept::parse(&object.body);
        released.was_kept = kept.as_ref().is_none_or(|kept| kept.holds(clock.now()));
        let changed =
            || Refusal::Kept.because("nothing was released: someone has changed the keep meanwhile. Look at the new one first");
        if released.was_kept && matches!(ending, Ending::Shown(until) if until != kept.as_ref().map(|kept| kept.until)) {
            return Err(changed());
        }
        match bucket.delete(&key.kept(), When::Unchanged(object.etag)).await {
            Err(error) if error.kind.is_race() && bucket.get(&key.kept()).await?.is_some() => return Err(changed()),
            Err(error) if !error.kind.is_race() => return Err(error.into()),
            _ => tracing::info!(stack = %key.stack, region = %key.region, "released"),
        }
        if released.was_kept {
            released.kept = kept;
        }
    }
    check_kept(bucket, clock, key).await?;
    Ok(released)
}
