//! The status of a resource in the run record, and which changes of it are legal.

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Status {
    #[default]
    Waiting,
    /// It is in the current wave.
    InFlight,
    /// Its delete is in progress, and Ebb will poll it.
    InProgress,
    Deleted,
    Retained,
    /// No call could address it, or Ebb could not verify that it is deleted. It stays in the state.
    Skipped,
    /// Its delete failed. It stays in the state.
    Failed,
    /// Ebb did not try to delete it, because a resource that needs it still exists. It stays in the state.
    Blocked,
}

impl Status {
    /// Says whether the run is done with the resource: it is deleted, retained, skipped, failed or blocked.
    pub fn is_settled(self) -> bool {
        !matches!(self, Status::Waiting | Status::InFlight | Status::InProgress)
    }

    /// The outcome for the report. A resource that is not settled is in progress, or blocked if its delete has not begun.
    pub fn outcome(self) -> Status {
        match self {
            Status::InFlight => Status::InProgress,
            Status::Waiting => Status::Blocked,
            other => other,
        }
    }
}

/// A change that must not happen.
#[derive(Clone, Copy, Debug, PartialEq, Eq, thiserror::Error)]
#[error("a resource that is {from:?} cannot become {to:?}")]
pub(crate) struct IllegalTransition {
    pub from: Status,
    pub to: Status,
}

/// Returns `to` if a resource may change to it from the status `from`, and otherwise an error.
pub(crate) fn transition(from: Status, to: Status) -> Result<Status, IllegalTransition> {
    use Status::{Blocked, Deleted, Failed, InFlight, InProgress, Retained, Skipped, Waiting};
    match (from, to) {
        // Without a call: by its policy, by its address, by what blocks it, or by its nested resources.
        (Waiting, Retained | Skipped | Failed | Blocked | Deleted)
        // Into a wave.
        | (Waiting | InProgress, InFlight)
        // The result of a wave. A preflight check leaves the status as it was.
        | (InFlight, Waiting | InProgress | Deleted | Skipped | Failed)
        // A timeout.
        | (InProgress, Failed) => Ok(to),
        _ => Err(IllegalTransition { from, to }),
    }
}

/// Fails unless a resource with this status may be reopened, which a skipped or failed one may only if it got no call.
/// The one way back to `Waiting` for a settled resource: a later cause may replace a decision, but not what a delete has done.
pub(crate) fn reopening(from: Status, was_called: bool) -> Result<(), IllegalTransition> {
    match from {
        Status::Waiting | Status::Retained | Status::Blocked => Ok(()),
        Status::Skipped | Status::Failed if !was_called => Ok(()),
        Status::Skipped | Status::Failed | Status::InFlight | Status::InProgress | Status::Deleted => {
            Err(IllegalTransition { from, to: Status::Waiting })
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const ALL: [Status; 8] = [
        Status::Waiting,
        Status::InFlight,
        Status::InProgress,
        Status::Deleted,
        Status::Retained,
        Status::Skipped,
        Status::Failed,
        Status::Blocked,
    ];

    #[test]
    fn a_settled_resource_does_not_change_any_more() {
        for from in ALL.into_iter().filter(|s| s.is_settled()) {
            for to in ALL {
                assert_eq!(transition(from, to), Err(IllegalTransition { from, to }));
            }
        }
    }

    #[test]
    fn a_plan_alone_cannot_end_a_delete_in_progress() {
        assert!(transition(Status::InProgress, Status::Deleted).is_err());
        assert_eq!(transition(Status::InFlight, Status::Deleted), Ok(Status::Deleted));
        assert!(transition(Status::InFlight, Status::Blocked).is_err());
    }
}
