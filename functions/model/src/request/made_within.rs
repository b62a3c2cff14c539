//! The option `madeWithin`, with which `ebb previews delete --delete-everything` starts its runs for leftovers.

use serde::{Deserialize, Serialize};

use crate::Millis;

/// The dates at which a deployment fits a pull request. A run for leftovers that has them deletes only what Ebb can show that a
/// deployment of its stack has made within them, and needs no confirmation for such an orphan.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct MadeWithin {
    /// When the pull request was opened.
    pub from: Millis,
    /// The latest date at which a deployment fits the pull request.
    pub until: Millis,
}

impl MadeWithin {
    /// The option's name in the JSON of a request. It has no flag, and the manual does not show it.
    pub const FIELD: &str = "madeWithin";

    pub fn contains(self, at: Millis) -> bool {
        (self.from..=self.until).contains(&at)
    }
}
