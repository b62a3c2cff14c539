//! The option `madeWithin`, with which `ebb previews delete --delete-everything` starts its runs for leftovers.

use serde::{Deserialize, Serialize};

use crate::Instant;

/// The dates at which a deployment fits a pull request. A run for leftovers that has them deletes only what Ebb can show that a
/// deployment of its stack has made within them, and needs no confirmation for such an orphan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct MadeWithin {
    /// When the pull request was opened.
    pub from: Instant,
    /// The latest date at which a deployment fits the pull request.
    pub until: Instant,
}

impl MadeWithin {
    /// The option's name in the JSON of a request. It has no flag, and the manual does not show it.
    pub const FIELD: &str = "madeWithin";

    pub fn contains(self, at: Instant) -> bool {
        (self.from..=self.until).contains(&at)
    }
}
