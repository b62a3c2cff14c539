//! What `ebb previews` asks about the previews of a place, and what it reports of GitHub's answers.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_engine::previews::Preview;
use ebb_engine::previews::records::{Attention, Records};
use ebb_model::pull_request::{PullState, Repository};
use ebb_model::request::MadeWithin;
use ebb_model::{Instant, Options, StackRef};
use serde::{Deserialize, Serialize};

/// Which previews the command wants, and how much of them.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Wanted {
    pub patterns: Vec<String>,
    /// `None` means all.
    pub numbers: Option<BTreeSet<u64>>,
    pub region: Option<String>,
    pub leftovers: WithLeftovers,
    /// The dates of the pull requests whose leftovers are wanted one by one.
    pub made_within: Vec<(u64, MadeWithin)>,
    pub with_all_pushes: bool,
    /// Whether Ebb first adds to the lists of leftovers what cdkd has retained. A run needs that once.
    pub is_first_look: bool,
    /// The question fails if `DenyOptions` lists one of these, so that no preview is deleted half-way.
    pub options: Options,
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum WithLeftovers {
    #[default]
    None,
    /// Without the lists in which nothing can change. Each old preview can have one, and needs no question to GitHub.
    Unsettled,
    All,
}

#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Previews {
    /// By number.
    pub previews: Vec<Preview>,
    /// Whether any stack fits the patterns, also with a number that is not wanted.
    pub fits_any_stack: bool,
    /// The stacks that fit only with a number that has a leading zero.
    pub with_leading_zero: BTreeSet<String>,
    /// What each repository has reported about them.
    pub records: Vec<Records>,
    /// The parameter `MaxStacks`.
    pub max_stacks: usize,
    pub warnings: Vec<String>,
}

/// Asks for one mail that names what cdkd has retained of closed previews, and `delete-everything` is going to delete.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Notice {
    pub repository: String,
    pub lists: Vec<ListInNotice>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct ListInNotice {
    pub number: u64,
    pub made_within: MadeWithin,
    pub stack: StackRef,
    /// The commands that spare its leftovers.
    pub commands: Vec<String>,
}

/// What one run of the command has seen.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Report {
    pub repository: Repository,
    pub scope: String,
    /// Whether the run is for all previews.
    pub is_night: bool,
    pub seen: Vec<Seen>,
    /// The previews of which nothing is left. Their records go with them.
    pub gone: BTreeSet<u64>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct Seen {
    pub number: u64,
    pub stacks: BTreeSet<StackRef>,
    pub state: PullState,
    pub is_labelled: bool,
    /// How long ago the command asked GitHub. A time would depend on the clock of the machine that runs the command.
    #[serde(with = "ebb_model::time::in_millis")]
    pub age: Duration,
    pub grace_until: Option<Instant>,
    pub need: Need,
}

/// Whether a preview needs a person.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", tag = "is")]
pub enum Need {
    /// The run cannot tell yet, for example while it deletes the preview.
    #[default]
    AsBefore,
    Nothing,
    Attention {
        cause: Attention,
        /// The text of the mail.
        message: String,
    },
}

/// The pull request to which a listed stack belongs, as its workflow has last reported it.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PullRequestOfStack {
    pub number: u64,
    pub repository: String,
    pub state: PullState,
    pub is_labelled: bool,
    pub seen_at: Instant,
    /// Whether that is so short a time ago that it is likely to hold still.
    pub is_recent: bool,
    /// Whether the workflow's nights have reported lately.
    pub has_nights: bool,
    /// When the workflow is expected to delete the stack.
    pub goes_at: Option<Instant>,
    pub attention: Option<Attention>,
}
