//! The first deployment of a stack has its lock and its events before it has a state. Until that lock expires, nothing tells a
//! deployment that runs from one that was cancelled.

use ebb_engine::lock::{LockInfo, Reading};
use ebb_model::{Bucket, Clock, Refusal, Result, Run, RunError, StackKey, text};
use ebb_store::cdkd::stacks::no_state;

pub(crate) struct FirstDeployment {
    pub(crate) region: String,
    lock: LockInfo,
}

impl FirstDeployment {
    /// Returns the deployment that may be running in a stack without a state, or `None` unless cdkd holds an unexpired lock.
    pub(crate) async fn read(bucket: &dyn Bucket, clock: &dyn Clock, key: &StackKey) -> Result<Option<FirstDeployment>> {
        if let Some(object) = bucket.get(&key.lock()).await?
            && let Reading::Lock(lock) = Reading::parse(&object.body)
            && !lock.is_held_by_ebb()
            && !lock.expired(clock.now(), object.date)
        {
            return Ok(Some(FirstDeployment { region: key.region.clone(), lock }));
        }
        Ok(None)
    }

    /// Returns the refusal that names the lock's holder, and says to start again when the deployment has ended.
    pub(crate) fn refusal(&self, run: &Run) -> RunError {
        let owner = text::brief(&self.lock.owner, 256);
        let why =
            format!("{owner} holds the stack's lock in {}, so its first deployment may be running", text::ascii(&self.region));
        Refusal::FirstDeployment.because(format!("{}, but {why}. Start again when that has ended", no_state(run)))
    }
}
