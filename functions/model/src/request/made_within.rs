//! The private options with which `ebb previews delete` starts its runs.

use serde::{Deserialize, Serialize};

use crate::Instant;

/// The dates at which a deployment fits a pull request. A run of `delete-everything` has them. It deletes data, and what a template
/// retains, only if Ebb can show that a deployment has made that within them. In return, it needs no confirmation for an orphan.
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
    /// Nothing was made at the start of 1970.
    pub const NEVER: MadeWithin = MadeWithin { from: Instant::EPOCH, until: Instant::EPOCH };

    pub fn contains(self, at: Instant) -> bool {
        (self.from..=self.until).contains(&at)
    }
}

/// The pull request whose preview a run deletes. Its stored record has the other stacks of the preview, and says whether someone
/// has reopened or labelled it since.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ForPullRequest {
    /// The ID of the repository.
    pub repository: u64,
    pub number: u64,
    /// Whether the workflow has `remove-protection`, and so also switches off a protection that a person has set.
    pub removes_any_protection: bool,
}

impl ForPullRequest {
    /// Like [`MadeWithin::FIELD`].
    pub const FIELD: &str = "pullRequest";
}
