//! The fence of one invocation. A changing call starts only if the lock of the resource's stack was read at most ten seconds ago
//! and allows it. The rules are in `ebb_engine::lock`.

use std::sync::{Arc, Mutex, PoisonError};
use std::time::Duration;

use async_trait::async_trait;
use ebb_engine::lock::{FenceView, Shut};
use ebb_model::{Bucket, Clock, DeleteError, Fence, Instant, Run, StackKey};
use ebb_store::lock::read_fence;

/// If the last reading is older than this, `check` reads the lock again, although the reading may still be valid.
const FRESH: Duration = Duration::from_secs(5);

pub(crate) struct LockFence {
    bucket: Arc<dyn Bucket>,
    clock: Arc<dyn Clock>,
    key: StackKey,
    run: Run,
    last: Mutex<Option<(Instant, FenceView)>>,
}

impl LockFence {
    /// Returns the fence for the run's lock on the stack `key`. The fence is closed until the first check.
    pub(crate) fn new(bucket: Arc<dyn Bucket>, clock: Arc<dyn Clock>, key: StackKey, run: Run) -> Self {
        LockFence { bucket, clock, key, run, last: Mutex::default() }
    }

    /// Returns the last reading of the lock with its time, or `None` before the first.
    fn last(&self) -> Option<(Instant, FenceView)> {
        self.last.lock().unwrap_or_else(PoisonError::into_inner).clone()
    }
}

#[async_trait]
impl Fence for LockFence {
    async fn check(&self) -> Result<(), DeleteError> {
        let now = self.clock.now();
        if let Some((read_at, view)) = self.last()
            && now - read_at <= FRESH
            && view.is_open(now)
        {
            return Ok(());
        }
        let view = read_fence(&*self.bucket, &*self.clock, &self.key, &self.run).await;
        let view = view.map_err(|error| DeleteError::fence_closed(format!("the lock could not be read: {error}")))?;
        *self.last.lock().unwrap_or_else(PoisonError::into_inner) = Some((now, view.clone()));
        match view {
            FenceView::Open { until } if self.clock.now() < until => Ok(()),
            FenceView::Open { .. } => Err(DeleteError::fence_closed(Shut::StaleReading.to_string())),
            FenceView::Shut(shut) => Err(DeleteError::fence_closed(shut.to_string())),
        }
    }

    fn is_open(&self) -> bool {
        self.last().is_some_and(|(_, view)| view.is_open(self.clock.now()))
    }
}

/// The fence of a task that only reads: no changing call may start.
pub(crate) struct ReadOnly;

#[async_trait]
impl Fence for ReadOnly {
    async fn check(&self) -> Result<(), DeleteError> {
        Err(DeleteError::fence_closed("this task only reads"))
    }

    fn is_open(&self) -> bool {
        false
    }
}
