//! The blockers of a resource as the run record stores them, for the plan and for the list of leftovers.

use std::time::Duration;

use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::{Action, Blocker, Class, Identity, Permits, action};
use crate::json::is_default;
use crate::time::words;
use crate::{Preflight, text};

/// The most bytes of a blocker's name.
const LONGEST_NAME: usize = 160;
/// More never fit into the result of a task.
const MOST: usize = 10;
/// What a delete leaves behind becomes leftovers, so more of that reaches the record, through the bucket.
const MOST_LEFT_BEHIND: usize = 500;

/// The result of the check of a resource.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Checked {
    pub preflight: Preflight,
    pub blockers: Findings,
    /// If the check was interrupted in a long list: where it continues. The next check gets this in its callback context.
    pub bookmark: Option<Value>,
}

impl From<Preflight> for Checked {
    fn from(preflight: Preflight) -> Self {
        Checked { preflight, blockers: Findings::default(), bookmark: None }
    }
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Finding {
    /// For people; display-safe.
    pub name: String,
    pub action: Action,
    pub identity: Option<Identity>,
}

impl Finding {
    /// What the plan says about it, after the name of the resource that it blocks.
    pub fn sentence(&self) -> String {
        let name = &self.name;
        match self.action {
            Action::Nothing => format!("{name} is deleted with the stack"),
            Action::Remove { .. } => format!("Ebb first removes {name}"),
            Action::Wait { seconds } => {
                format!("AWS can take {} to release {name}", words::duration(Duration::from_secs(seconds)))
            }
            Action::Refuse(_) => format!("it is blocked by {name}"),
            Action::Warn => format!("it may be blocked by {name}"),
            Action::Leave => format!("its delete leaves {name} behind"),
        }
    }

    /// Returns its place in the list: the lower, the more a person has to know it.
    fn rank(&self) -> u8 {
        match self.action {
            Action::Refuse(_) => 0,
            Action::Remove { data: true } => 1,
            Action::Leave => 2,
            Action::Warn => 3,
            Action::Wait { .. } => 4,
            Action::Remove { data: false } | Action::Nothing => 5,
        }
    }
}

/// The blockers of one resource without the stack's own, the most important first.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct Findings {
    pub listed: Vec<Finding>,
    /// How many did not fit into the result of a task.
    #[serde(skip_serializing_if = "is_default")]
    pub more: usize,
}

impl Findings {
    /// Lists the blockers that need an action, the most important first.
    /// It keeps ten, or up to 500 for what a delete leaves behind.
    pub(super) fn new(blockers: &[Blocker], permits: Permits) -> Self {
        let shown = |identity: &Identity| Identity { physical_id: text::display(&identity.physical_id), ..identity.clone() };
        let finding = |blocker: &Blocker| Finding {
            name: text::brief(&blocker.name, LONGEST_NAME),
            action: action(blocker.class, permits),
            identity: if blocker.class == Class::Lasting { None } else { blocker.identity.as_ref().map(shown) },
        };
        let mut listed: Vec<Finding> = blockers.iter().map(finding).filter(|found| found.action != Action::Nothing).collect();
        listed.sort_by_key(Finding::rank);
        let up_to_last_left = listed.iter().rposition(|found| found.action == Action::Leave).map_or(0, |last| last + 1);
        let most = up_to_last_left.clamp(MOST, MOST_LEFT_BEHIND);
        let more = listed.len().saturating_sub(most);
        listed.truncate(most);
        Findings { listed, more }
    }

    pub fn is_empty(&self) -> bool {
        self.listed.is_empty()
    }

    /// Removes the last finding, and counts it in `more`. Returns `false` if there is none.
    pub fn shorten(&mut self) -> bool {
        let was_listed = self.listed.pop().is_some();
        self.more += usize::from(was_listed);
        was_listed
    }

    /// The warning after the delete of the resource `id`, if that may have left more behind than is listed. The list ends with
    /// what matters least.
    pub fn warning_of_unlisted(&self, id: &str) -> Option<String> {
        let last = self.listed.last().filter(|last| self.more > 0 && last.action == Action::Leave)?;
        let (more, name) = (self.more, &last.name);
        Some(text::display(&format!(
            "the list of leftovers lacks up to {more} of the things that the delete of {id} has left behind. Look in AWS for \
             others like {name}"
        )))
    }

    /// Returns the blockers with an identity that are still in AWS after the run, by whether their resource `is_deleted`.
    /// AWS does not delete a resource while something blocks it.
    pub fn staying(&self, is_deleted: bool) -> impl Iterator<Item = (&Identity, &Finding)> {
        let stays = move |found: &&Finding| match found.action {
            Action::Leave => is_deleted,
            Action::Refuse(_) | Action::Warn | Action::Remove { .. } => !is_deleted,
            Action::Nothing | Action::Wait { .. } => false,
        };
        self.listed.iter().filter(stays).filter_map(|found| Some((found.identity.as_ref()?, found)))
    }
}
