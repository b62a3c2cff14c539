//! The result of a provider's call, in the terms of CloudFormation, and what it stores for the next call.

use std::borrow::Cow;
use std::time::Duration;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use crate::provider::blockers::Cleared;
use crate::{Code, Instant, Reason, Remedy, text};

/// The progress of a delete after a call, like CloudFormation's `ProgressEvent`.
#[derive(Clone, Debug, PartialEq)]
#[expect(clippy::large_enum_variant, reason = "one exists at a time")]
pub enum Progress {
    /// It is deleted. The report shows the `note`, such as the name of the final snapshot.
    Deleted {
        note: Option<Cow<'static, str>>,
        final_snapshot: Option<FinalSnapshot>,
    },
    AlreadyGone,
    /// The delete is in progress: call again after `callback_delay`. Fields that `context` does not set keep their values.
    InProgress {
        callback_delay: Duration,
        message: Cow<'static, str>,
        context: CallbackContext,
    },
    /// No call could address it, or Ebb could not verify that it is deleted. It stays in the state.
    Skipped {
        reason: Code,
        message: Cow<'static, str>,
    },
}

impl Progress {
    /// The only note of a delete with `own_entries_only` on which no one has to act. Any other becomes a warning.
    pub const OWN_ENTRIES_REMOVED: &'static str =
        "its handler was not called: Ebb removed only this stack's entries from the bucket's notifications";

    pub const DELETED: Progress = Progress::Deleted { note: None, final_snapshot: None };

    /// Returns `AlreadyGone` if the resource was deleted `already` before this call, and otherwise `Deleted`.
    pub fn gone(already: bool) -> Progress {
        if already { Progress::AlreadyGone } else { Progress::DELETED }
    }

    /// Returns `Deleted` with a note for the report.
    pub fn deleted_with(note: impl Into<Cow<'static, str>>) -> Progress {
        Progress::Deleted { note: Some(note.into()), final_snapshot: None }
    }

    /// Returns `Deleted` with the final snapshot, and a note that names it.
    pub fn deleted_after(snapshot: FinalSnapshot) -> Progress {
        Progress::Deleted { note: Some(snapshot.note().into()), final_snapshot: Some(snapshot) }
    }

    /// Asks for another call after `callback_delay`, and stores nothing new for it.
    pub fn in_progress(callback_delay: Duration, message: impl Into<Cow<'static, str>>) -> Progress {
        Progress::in_progress_with(callback_delay, message, CallbackContext::default())
    }

    /// Asks for another call after `callback_delay`, and stores `context` for it.
    pub fn in_progress_with(
        callback_delay: Duration,
        message: impl Into<Cow<'static, str>>,
        context: impl Into<CallbackContext>,
    ) -> Progress {
        Progress::InProgress { callback_delay, message: message.into(), context: context.into() }
    }

    /// The same progress with an error that occurred at `now`. The next call waits for at least `callback_delay`.
    #[must_use]
    pub fn after_error(mut self, reason: impl Into<Reason>, now: Instant) -> Progress {
        if let Progress::InProgress { context, .. } = &mut self {
            context.error = Some(PassingError { reason: reason.into(), since: now, in_use: false, remedy: None, until: None });
        }
        self
    }

    /// The same progress after an error, with the time at which the provider stops waiting for the end of that error.
    #[must_use]
    pub fn at_most_until(mut self, until: Option<Instant>) -> Progress {
        if let Progress::InProgress { context: CallbackContext { error: Some(error), .. }, .. } = &mut self {
            error.until = until;
        }
        self
    }

    /// The same progress after an error, with whether that error says that the resource is in use.
    #[must_use]
    pub fn in_use(mut self, in_use: bool) -> Progress {
        if let Progress::InProgress { context: CallbackContext { error: Some(error), .. }, .. } = &mut self {
            error.in_use = in_use;
        }
        self
    }

    /// Returns `Skipped`: no call could address the resource, or Ebb could not verify that it is deleted.
    pub fn skipped(reason: Code, message: impl Into<Cow<'static, str>>) -> Progress {
        Progress::Skipped { reason, message: message.into() }
    }
}

/// The final snapshot of a deleted resource.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct FinalSnapshot {
    pub name: String,
    /// Whether something else may have deleted the resource, without the snapshot.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub unverified: bool,
}

impl FinalSnapshot {
    /// Returns a final snapshot that is known to be taken.
    pub fn taken(name: &str) -> Self {
        FinalSnapshot { name: text::display(name), unverified: false }
    }

    /// Returns a final snapshot that may not exist, because something else may have deleted the resource.
    pub fn unsure(name: &str) -> Self {
        FinalSnapshot { unverified: true, ..FinalSnapshot::taken(name) }
    }

    /// Returns the note for people that names the snapshot, and asks them to check it if it is unverified.
    pub(crate) fn note(&self) -> String {
        match self.unverified {
            false => format!("final snapshot: {}", self.name),
            true => format!("it did not exist any more: check whether its final snapshot {} exists", self.name),
        }
    }
}

/// What one call stores for the next. It is part of the run record, and the report uses it.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct CallbackContext {
    /// When AWS accepted the delete.
    pub requested_at: Option<Instant>,
    pub protection: Option<Protection>,
    pub started_cluster: Option<StartedCluster>,
    pub final_snapshot: Option<String>,
    /// The error of the last call, if Ebb retries it.
    pub error: Option<PassingError>,
    /// Why the delete failed. Ebb reports it after it has undone what it changed for the delete.
    pub failure: Option<DeleteError>,
    pub blockers: Option<Cleared>,
    /// The delete has failed, and this call tries it once more. A request of an earlier call is over.
    #[serde(skip_serializing_if = "std::ops::Not::not")]
    pub begins_again: bool,
    /// Data that only the type's provider reads.
    pub provider: Option<Value>,
}

impl CallbackContext {
    pub fn is_empty(&self) -> bool {
        *self == CallbackContext::default()
    }

    /// The context for the next call: `new`, and the old value of each field that `new` does not set. An old error is removed.
    #[must_use]
    pub fn updated(&self, new: CallbackContext) -> CallbackContext {
        let CallbackContext {
            requested_at,
            protection,
            started_cluster,
            final_snapshot,
            error,
            failure,
            blockers,
            begins_again,
            provider,
        } = new;
        CallbackContext {
            requested_at: requested_at.or(self.requested_at),
            protection: protection.or_else(|| self.protection.clone()),
            started_cluster: started_cluster.or_else(|| self.started_cluster.clone()),
            final_snapshot: final_snapshot.or_else(|| self.final_snapshot.clone()),
            error,
            failure: failure.or_else(|| self.failure.clone()),
            blockers: blockers.or_else(|| self.blockers.clone()),
            begins_again,
            provider: provider.or_else(|| self.provider.clone()),
        }
    }

    /// Stores why the delete has failed, and forgets the error that Ebb has retried.
    /// The next call only undoes what the run has changed for the delete, and its errors have their own time limits.
    pub fn fail(&mut self, failure: DeleteError) {
        (self.failure, self.error) = (Some(failure.shortened()), None);
    }

    /// Whether this run switched the deletion protection off and has not switched it on again.
    pub fn is_unprotected(&self) -> bool {
        matches!(self.protection, Some(Protection::Removed { .. }))
    }

    /// Whether a delete that fails has to undo something first: it switched a protection off, or started a cluster.
    pub fn has_to_undo(&self) -> bool {
        self.is_unprotected() || self.started_cluster.as_ref().is_some_and(|cluster| !cluster.stopped_again)
    }
}

impl From<Value> for CallbackContext {
    /// Returns a context with data that only the type's provider reads, and nothing else.
    fn from(provider: Value) -> Self {
        CallbackContext { provider: Some(provider), ..CallbackContext::default() }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Protection {
    /// It is off, or will be in a moment.
    Removed { at: Instant, was: String },
    /// It is on again, because the delete failed.
    Restored,
}

/// A stopped database cluster that the run has started, or starts in a moment, because AWS deletes only one that runs.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct StartedCluster {
    pub name: String,
    /// The run has stopped it again, because a delete failed.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub stopped_again: bool,
}

impl StartedCluster {
    /// Whether `id` names the cluster. It can be an ARN, and RDS ignores its case.
    pub fn is(&self, id: &str) -> bool {
        id.rsplit(':').next().is_some_and(|name| name.eq_ignore_ascii_case(&self.name))
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct PassingError {
    pub reason: Reason,
    pub since: Instant,
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub in_use: bool,
    /// What helps if the error lasts until the delete times out.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remedy: Option<Remedy>,
    /// When Ebb stops retrying it, if the error has a time limit of its own. This only tells people, and decides nothing.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub until: Option<Instant>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum ErrorKind {
    /// The service reports that this resource does not exist.
    AlreadyGone,
    /// Call again after `after`. The error is final if it lasts for `give_up`, or when the delete times out.
    Retry {
        after: Duration,
        give_up: Option<Duration>,
    },
    /// Other resources use this one; `by` names them. Call again after `after`, as for `Retry`.
    InUse {
        after: Duration,
        give_up: Option<Duration>,
        by: Vec<String>,
    },
    Protected,
    Denied,
    /// The lock is not ours, closed, or its lease is too short.
    FenceClosed,
    Fatal,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize, thiserror::Error)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[error("{}", self.reason.with_message(&self.message))]
pub struct DeleteError {
    pub reason: Reason,
    pub kind: ErrorKind,
    /// The message of the service or of Ebb. Ebb's messages contain no property values. It is sanitized only when it is stored.
    pub message: String,
    /// What helps if the error is final. `None` if no rule knows the error, or if its code of Ebb says it.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub remedy: Option<Remedy>,
}

impl DeleteError {
    /// Returns an error that Ebb does not retry.
    pub fn fatal(reason: impl Into<Reason>, message: impl Into<String>) -> Self {
        DeleteError { reason: reason.into(), kind: ErrorKind::Fatal, message: message.into(), remedy: None }
    }

    /// The same with a message that fits the callback context.
    #[must_use]
    pub fn shortened(self) -> Self {
        const LONGEST: usize = 100;
        DeleteError { message: text::brief(&self.message, LONGEST), ..self }
    }

    /// Whether another call would have the same result.
    pub fn is_final(&self) -> bool {
        matches!(self.kind, ErrorKind::Protected | ErrorKind::Denied | ErrorKind::Fatal)
    }

    /// Returns the error which says that no changing call may start, because the lock is lost, closed or about to expire.
    pub fn fence_closed(message: impl Into<String>) -> Self {
        DeleteError { kind: ErrorKind::FenceClosed, ..DeleteError::fatal(Code::FenceClosed, message) }
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Preflight {
    /// Ebb found nothing that would refuse the delete.
    Clear,
    /// A protection or a data guard would refuse it, or nothing can delete it.
    Refuses { reason: Code, message: String },
    /// The check failed, so it is unknown.
    Unknown { reason: Reason, message: String },
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    #[test]
    fn the_next_context_keeps_all_old_values_except_an_old_error() {
        let before = CallbackContext {
            begins_again: false,
            requested_at: Some(Instant::from_millis(1)),
            protection: Some(Protection::Removed { at: Instant::from_millis(2), was: "on".into() }),
            started_cluster: Some(StartedCluster { name: "orders".into(), stopped_again: false }),
            final_snapshot: Some("orders-final".into()),
            error: Some(PassingError {
                reason: Reason::aws("Busy"),
                since: Instant::from_millis(3),
                in_use: true,
                remedy: None,
                until: None,
            }),
            failure: Some(DeleteError::fatal(Code::ResourceTimeout, "too late")),
            blockers: Some(Cleared { removed: None, waited: true }),
            provider: Some(json!({"token": "t"})),
        };
        assert_eq!(before.updated(CallbackContext::default()), CallbackContext { error: None, ..before.clone() });
        let new = CallbackContext { requested_at: Some(Instant::from_millis(9)), ..json!("other").into() };
        let next = before.updated(new);
        assert_eq!(
            (next.requested_at, next.provider, next.protection),
            (Some(Instant::from_millis(9)), Some(json!("other")), before.protection.clone())
        );
        let written = serde_json::to_value(&before).unwrap();
        assert_eq!(serde_json::from_value::<CallbackContext>(written).unwrap(), before);
        assert_eq!(serde_json::to_value(CallbackContext::default()).unwrap(), json!({}));
    }
}
