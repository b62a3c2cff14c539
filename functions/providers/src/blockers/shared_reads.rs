//! Answers of AWS that the checks of one stack share. For example, the checks of an API and of its stage both need the mappings
//! of all custom domains. The answers last for one call of the worker, and a delete never gets them.

use std::any::Any;
use std::collections::HashMap;
use std::sync::Arc;

use tokio::sync::Mutex;

use super::Asker;
use crate::Cx;
use crate::call::{ProviderError, Result};

tokio::task_local! {
    static OF_CHECKS: SharedReads;
}

/// Runs `checks`, which share their reads. They have to be of one run, and so of one account and region.
#[doc(hidden)]
pub async fn with_shared_reads<T>(checks: impl Future<Output = T>) -> T {
    OF_CHECKS.scope(SharedReads::default(), checks).await
}

type ReadResult = Result<Arc<dyn Any + Send + Sync>>;

/// The answers so far, by the name of the read.
#[derive(Clone, Default)]
pub(crate) struct SharedReads(Arc<Mutex<HashMap<String, ReadResult>>>);

impl SharedReads {
    /// For a check, the reads of the checks beside it. For a delete, none: it asks afresh.
    pub(crate) fn of(cx: &Cx<'_>) -> Self {
        match cx.asker {
            Asker::Check => OF_CHECKS.try_with(SharedReads::clone).unwrap_or_default(),
            Asker::Delete => SharedReads::default(),
        }
    }

    /// Makes `read`, unless one with this name was made. An error is shared, too, so that no check adds to a throttle.
    /// Reads wait for each other, because they count against the same quota.
    pub(crate) async fn once<T: Send + Sync + 'static>(
        &self,
        name: String,
        read: impl Future<Output = Result<T>> + Send,
    ) -> Result<Arc<T>> {
        let mut answers = self.0.lock().await;
        let answer = if let Some(answer) = answers.get(&name) {
            answer.clone()
        } else {
            let answer = read.await.map(|found| Arc::new(found) as Arc<dyn Any + Send + Sync>);
            answers.insert(name, answer.clone());
            answer
        };
        answer?.downcast().map_err(|_| ProviderError::invalid_response("two different reads have the same name"))
    }
}
