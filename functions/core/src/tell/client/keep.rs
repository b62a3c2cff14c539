//! The requests that keep and release a stack. The lock-keeper carries them out, because it can reach every account.

use serde::{Deserialize, Serialize};

use super::Place;
use crate::request::input::require;
use crate::stays::kept::Kept;
use crate::{Millis, Result, StackRef};

/// The longest keep: a year. A guardrail keeps a stack for good.
pub const MAX_KEEP: Millis = 366 * 86_400_000;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct KeepRequest {
    pub place: Place,
    pub stack: StackRef,
    /// For how long, from now on. The clock of the caller may be wrong.
    pub ms: Millis,
    pub who: String,
    pub why: String,
}

impl KeepRequest {
    pub fn check(&self) -> Result<()> {
        self.place.check_stack(&self.stack.stack, Some(&self.stack.region))?;
        require((1..=MAX_KEEP).contains(&self.ms), "ms", "must be a time of at most a year")?;
        require((1..=100).contains(&self.who.trim().chars().count()), "who", "must have 1 to 100 characters")?;
        require((1..=300).contains(&self.why.trim().chars().count()), "why", "must have 1 to 300 characters")
    }
}

/// What became of a keep.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "result", content = "kept")]
pub enum Keeping {
    Kept(Kept),
    /// Nothing was changed: this keep lasts longer.
    KeptLonger(Kept),
    /// It is written, but a teardown has begun and may have looked for it before.
    TooLate(Kept),
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
pub struct ReleaseRequest {
    pub place: Place,
    pub stack: StackRef,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Released {
    pub was_kept: bool,
}
