//! The warnings by which a program decides something. All others are only sentences for people.

use std::collections::BTreeMap;

use serde::{Deserialize, Serialize};

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash, PartialOrd, Ord, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub enum WarningKind {
    /// A dry run found the stack locked.
    Locked,
    /// The state could not be written at the end, so it still lists deleted resources.
    StateNotWritten,
    /// A dry run found that a resource which stays needs something of a stack in `goesWith`.
    RetainedNeedsOther,
    /// A kind that only a newer release knows.
    #[serde(other)]
    Unknown,
}

/// The first warning of each kind.
pub type WarningKinds = BTreeMap<WarningKind, String>;
