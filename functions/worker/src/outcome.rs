//! Converts a provider's answer into the result of a task.

use std::time::Duration;

use ebb_engine::{TaskOutcome, TaskResult};
use ebb_model::provider::blockers::Findings;
use ebb_model::{CallbackContext, Code, DeleteError, ErrorKind, Preflight, Progress, Resource, RunError};

use crate::redact::redact;

/// The callback delay after a closed fence. In the meantime, the planner reads the lock.
const CLOSED: Duration = Duration::from_secs(5);

/// A result that is still in progress: the worker is called again after `delay`.
pub(crate) fn after(blank: TaskResult, delay: Duration) -> TaskResult {
    TaskResult { outcome: TaskOutcome::InProgress, callback_delay: Some(delay), ..blank }
}

/// Returns the result of a task whose state or other input could not be read, so its status is unknown. It is tried again in ten
/// seconds.
pub(crate) fn unavailable(blank: TaskResult, error: &RunError) -> TaskResult {
    after(blank, Duration::from_secs(10)).because(Code::Unavailable, &error.to_string())
}

/// The result of a delete, with the callback context for the next call.
pub(crate) fn delete_result(
    blank: TaskResult,
    resource: &Resource,
    answer: Result<Progress, DeleteError>,
    mut context: CallbackContext,
) -> TaskResult {
    if let Some(failure) = &mut context.failure {
        failure.message = redact(&failure.message, resource);
    }
    let reason = context.error.as_ref().map(|error| error.reason.clone());
    let remedy = context.error.as_ref().and_then(|error| error.remedy);
    let blank = TaskResult { callback_context: Some(context), ..blank };
    let settled = |outcome| TaskResult { outcome, ..blank.clone() };
    match answer {
        Ok(Progress::AlreadyGone) => TaskResult { already: true, callback_context: None, ..settled(TaskOutcome::Deleted) },
        Ok(Progress::Deleted { note, final_snapshot }) => {
            let message = note.map(|note| redact(&note, resource));
            TaskResult { message, final_snapshot, callback_context: None, ..settled(TaskOutcome::Deleted) }
        }
        Ok(Progress::InProgress { callback_delay, message, .. }) => {
            let message = Some(redact(&message, resource)).filter(|message| !message.is_empty());
            TaskResult { reason, message, remedy, ..after(blank, callback_delay) }
        }
        Ok(Progress::Skipped { reason, message }) => settled(TaskOutcome::Skipped).because(reason, &redact(&message, resource)),
        Err(error) => {
            let result = match error.kind {
                ErrorKind::FenceClosed => after(blank, CLOSED),
                _ => TaskResult { remedy: error.remedy, ..settled(TaskOutcome::Failed) },
            };
            result.because(error.reason, &redact(&error.message, resource))
        }
    }
}

/// Returns the blockers without the resource's secrets in their names, or `None` if there are none.
pub(crate) fn redacted(mut blockers: Findings, resource: &Resource) -> Option<Findings> {
    for found in &mut blockers.listed {
        found.name = redact(&found.name, resource);
    }
    Some(blockers).filter(|blockers| !blockers.is_empty())
}

/// Returns `blank` with the outcome of a check, and without the resource's secrets in its message.
pub(crate) fn preflight_result(blank: TaskResult, resource: &Resource, preflight: Preflight) -> TaskResult {
    let preflight = match preflight {
        Preflight::Clear => Preflight::Clear,
        Preflight::Refuses { reason, message } => Preflight::Refuses { reason, message: redact(&message, resource) },
        Preflight::Unknown { reason, message } => Preflight::Unknown { reason, message: redact(&message, resource) },
    };
    TaskResult { outcome: TaskOutcome::Checked(preflight), ..blank }
}
