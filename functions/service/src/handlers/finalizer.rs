//! The finalizer closes the locks of a run, ends the run, and writes the notification about an execution. To end a run, it
//! settles the state, records the result, releases the locks, and writes the report and the events. Every request can be
//! repeated. The Lambda function and the simulation both call [`handle`].

use ebb_api::payload::FinalizerRequest;
use ebb_runtime::Failure;
use ebb_runtime::lambda::write;
use ebb_store::clean_up::delete_old;
use serde_json::Value;

use crate::deps::FinalizerDeps;
use crate::finish::verdict::ReportedError;
use crate::lock::close;
use crate::{finish, mail};

/// Carries out one request to the finalizer: closes a run's locks, ends a run, or writes a notification.
pub async fn handle(request: FinalizerRequest, deps: &FinalizerDeps) -> Result<Value, Failure> {
    match request {
        FinalizerRequest::Close { run } => write(&close::close(&run, deps).await?),
        FinalizerRequest::Finish { run, error, cause, last } => {
            let answer = finish::finish_with(&run, ReportedError::new(error, cause).as_ref(), &deps.services).await?;
            if last {
                finish::nothing_left(&run, deps).await?;
                // No person and no teardown waits for this call.
                let bucket = deps.services.accounts.bucket(&run).await?;
                delete_old(&*bucket, &*deps.services.clock, &run.prefix, deps.history_days).await;
            }
            write(&answer)
        }
        FinalizerRequest::Notify { execution, sweep_mails } => mail::notify(&execution, sweep_mails, deps).await,
    }
}
