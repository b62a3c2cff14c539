//! What GitHub says about a pull request, and which stacks belong to it.

mod owners;
mod patterns;

pub use owners::OwnedPatterns;
pub use patterns::Patterns;
use serde::{Deserialize, Serialize};

use crate::Instant;

/// The label that keeps a preview until someone removes it.
pub const KEEP_LABEL: &str = "keep-preview";

#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub struct Repository {
    /// GitHub's number for it. A rename keeps the number, and a new repository of the same name gets another.
    pub id: u64,
    /// `owner/name`, which is only for people.
    pub name: String,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", tag = "is")]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub enum PullState {
    Open,
    /// It is closed without a merge, so it can be reopened.
    Closed {
        at: Instant,
    },
    Merged {
        at: Instant,
    },
}

impl PullState {
    pub fn closed_at(self) -> Option<Instant> {
        match self {
            Self::Open => None,
            Self::Closed { at } | Self::Merged { at } => Some(at),
        }
    }
}

#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PullRequest {
    pub number: u64,
    /// The repository that it asks to change, which is never the fork.
    pub repository: Repository,
    pub opened_at: Instant,
    pub state: PullState,
    /// Whether it has [`KEEP_LABEL`].
    pub is_labelled: bool,
}

/// A time in which a pull request had [`KEEP_LABEL`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Labelled {
    pub from: Instant,
    /// `None` while it still has the label.
    pub until: Option<Instant>,
}
