//! Checks that the run still has its locks before it plans.

use ebb_engine::lock::FenceView;
use ebb_model::{Result, RunResult, StackKey, text};
use ebb_store::{at_once, lock};

use super::Planner;

impl Planner<'_> {
    /// Fails unless the run holds these locks, and they are open and last long enough. A dry run has no locks.
    pub(super) async fn fence(&self, keys: Vec<StackKey>) -> Result<()> {
        if self.run.dry_run {
            return Ok(());
        }
        let checks: Vec<_> = keys.into_iter().map(|key| self.check_lock(key)).collect();
        at_once(checks).await.into_iter().collect()
    }

    /// Fails unless the run holds open locks on these stacks. It skips the run's own stack, and a dry run has no locks.
    pub(super) async fn fence_nested(&self, mut stacks: Vec<StackKey>) -> Result<()> {
        stacks.retain(|key| *key != self.run.key());
        self.fence(stacks).await
    }

    /// Fails with `LockLost` unless the run holds this lock, and it is open.
    async fn check_lock(&self, key: StackKey) -> Result<()> {
        let clock = &*self.deps.services.clock;
        let view = lock::read_fence(self.bucket, clock, &key, self.run).await?;
        let why = match view {
            _ if view.is_open(clock.now()) => return Ok(()),
            FenceView::Shut(shut) => shut.to_string(),
            FenceView::Open { .. } => "reading it took too long".to_owned(),
        };
        Err(RunResult::LockLost.because(format!("{}: {why}", text::ascii(&key.stack))))
    }
}
