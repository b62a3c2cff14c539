//! A database cluster that was stopped before the teardown must not cost more after a delete that failed.

use ebb_model::provider::progress::StartedCluster;
use ebb_model::{CallbackContext, DeleteError, ErrorKind, Progress};

use super::{Call, remember, retry};

impl Call<'_> {
    /// After a failed delete: stops the cluster again if this run started it, then reports the failure.
    pub(super) async fn stop_cluster(self, next: &mut CallbackContext, failure: DeleteError) -> Result<Progress, DeleteError> {
        let Call { provider, resource, ctx } = self;
        let Some(StartedCluster { name, stopped_again: false }) = next.started_cluster.clone() else { return Err(failure) };
        let answer = match provider.stop_cluster(resource, ctx, &name).await {
            Ok(None) => {
                next.started_cluster = Some(StartedCluster { name, stopped_again: true });
                return Err(failure);
            }
            Ok(Some(progress)) => Ok(remember(progress, next)),
            // It does not say that the resource is gone.
            Err(error) if error.kind == ErrorKind::AlreadyGone => return Err(failure),
            Err(error) => retry(error, next, self.resource, ctx),
        };
        match answer {
            Err(error) if error.is_final() => {
                let message = format!("{} (the cluster {name} could not be stopped again: {error})", failure.message);
                Err(DeleteError { message, ..failure })
            }
            answer => {
                next.failure = Some(failure.shortened());
                answer
            }
        }
    }
}
