//! The finalizer closes the locks of a run, ends the run, and writes the notification about an execution. To end a run, it
//! settles the state, records the result, releases the locks, and writes the report and the events. Every request can be
//! repeated. The Lambda function and the simulation both call [`handle`].

mod answer;
mod close;
mod events;
mod finish;
mod forecast;
mod left;
mod notify;
mod owner;
mod reason;
pub mod report;
mod responses;
mod settle;
mod unprotected;
mod verdict;

#[cfg(test)]
mod testing;

use ebb_core::ports::Services;
use ebb_core::tell::payload::FinalizerRequest;
use ebb_core::{Guardrails, ReportFiles, RunOutput, RunRecord};
use ebb_runtime::Failure;
use ebb_runtime::lambda::write;
use ebb_store::history::delete_old;
pub use finish::{finish, finish_abandoned, finish_dry_run, finish_planned, mark_removed};
pub use forecast::lock_warning;
use serde_json::Value;
use verdict::ReportedError;

/// The output of the run with this record, without the files of its report. A stopped execution has none of its own.
pub fn output_of(record: &RunRecord) -> Option<RunOutput> {
    serde_json::from_value(answer::of_record(record, ReportFiles::default(), None).output).ok()
}

#[derive(Clone)]
pub struct Deps {
    pub services: Services,
    pub app: String,
    pub history_days: u32,
    /// Only answers to other accounts need them. Without them, runs still end.
    pub guardrails: Option<Guardrails>,
}

pub async fn handle(request: FinalizerRequest, deps: &Deps) -> Result<Value, Failure> {
    match request {
        FinalizerRequest::Close { run } => write(&close::close(&run, deps).await?),
        FinalizerRequest::Finish { run, error, cause, last } => {
            let answer = finish::finish_with(&run, ReportedError::of(error, cause).as_ref(), &deps.services).await?;
            if last {
                finish::nothing_left(&run, deps).await?;
                // No person and no teardown waits for this call.
                let bucket = deps.services.accounts.bucket(&run).await?;
                delete_old(&*bucket, &*deps.services.clock, &run.prefix, deps.history_days).await;
            }
            write(&answer)
        }
        FinalizerRequest::Notify { execution, sweep_mails } => notify::notify(&execution, sweep_mails, deps).await,
    }
}
