//! How a resource has left its state.

use serde::{Deserialize, Serialize};

/// What the events say has happened to a candidate. None of it proves that the resource is gone.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum LastSeen {
    InUnfinishedRun,
    /// Its create has no closing event, so it has no ID.
    Begun,
    Removed,
    Replaced,
    RolledBack,
    InUnfinishedDestroy,
    /// cdkd has retained it in a life that no teardown has ended.
    RetainedByCdkd,
    /// Nothing: someone may have taken it out of the state, or the events are deleted.
    #[serde(other)]
    InState,
}

impl LastSeen {
    /// Says in words for people how the resource came to be in AWS without a state.
    pub fn why(self) -> &'static str {
        match self {
            LastSeen::InState => "the stack once had it, and no state records it now",
            LastSeen::InUnfinishedRun => "a deployment that did not finish made it, and no state records it",
            LastSeen::Begun => "a deployment began to create it and did not finish, so its name in AWS is unknown",
            LastSeen::Removed => "a deployment removed it from the stack, and retained it",
            LastSeen::Replaced => "a deployment replaced it, and retained it",
            LastSeen::RolledBack => "a failed deployment created it, and its rollback retained it",
            LastSeen::InUnfinishedDestroy => "a destroy that did not finish took it out of the state",
            LastSeen::RetainedByCdkd => "cdkd has retained it, and no state records it now",
        }
    }

    /// Returns the words for `why` if AWS has not said that the resource exists, or `None` if they need not change.
    /// cdkd's events do not tell a delete from a retention.
    pub fn why_unverified(self) -> Option<&'static str> {
        match self {
            LastSeen::Removed => Some("a deployment removed it from the stack, and may have retained it"),
            LastSeen::Replaced => Some("a deployment replaced it, and may have retained it"),
            LastSeen::RolledBack => Some("a failed deployment created it, and its rollback may have retained it"),
            _ => None,
        }
    }

    /// Whether its deployment has ended without a state or a rollback for it.
    pub fn is_cancelled(self) -> bool {
        matches!(self, LastSeen::InUnfinishedRun | LastSeen::Begun)
    }
}
