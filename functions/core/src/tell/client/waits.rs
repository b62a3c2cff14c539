//! What a running teardown or sweep waits for.

use serde::{Deserialize, Serialize};

use super::HeldLock;
use crate::Millis;

/// Why a teardown does not go on, other than for AWS.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "for", rename_all = "camelCase")]
pub enum Wait {
    /// Another owner holds the lock of `stack`, which can be a nested one. At `until`, the teardown gives up.
    Lock { stack: String, lock: HeldLock, until: Millis },
    /// The parameter `Paused` is true.
    Pause,
}

/// The stacks that a running sweep has chosen.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct SweepChoice {
    pub stacks: Vec<ChosenBySweep>,
    /// How many locations have no choice yet, or cannot be read.
    pub unread: usize,
}

/// The texts are display-safe.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct ChosenBySweep {
    pub stack: String,
    pub region: String,
    pub account: String,
    pub owner: Option<String>,
    /// The number of its location in the request.
    pub location: usize,
    /// The earlier time for which another sweep has announced it.
    #[doc(hidden)]
    pub earlier: Option<Millis>,
}
