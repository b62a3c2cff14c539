//! What `ebb previews delete` tells its sweep: which deployments it has judged, and where it stores GitHub's answers.
//!
//! This is the private field `select.closed`. It can only spare the stacks that `select.stacks` names.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_model::request::MadeWithin;
use ebb_model::{Instant, Refusal, Result, StackRef, root_of};
use serde::{Deserialize, Serialize};

use super::records::{Records, open_elsewhere};

/// The command asks GitHub every 30 seconds. An older answer means that GitHub or the command has stopped.
pub const OLDEST_ANSWER: Duration = Duration::from_mins(2);

/// The name of the command's sweep: a close has the number of its pull request, and a night has none.
pub fn sweep_name(number: Option<u64>) -> String {
    match number {
        Some(number) => format!("pull-request-{number}"),
        None => "pull-requests".to_owned(),
    }
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClosedPreviews {
    /// The ID of the repository.
    pub repository: u64,
    /// See [`super::records::scope`].
    pub scope: String,
    /// Whether the command goes on to delete the leftovers, so that no person has to read about them.
    pub deletes_everything: bool,
    pub previews: Vec<ClosedPreview>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct ClosedPreview {
    pub number: u64,
    /// A sweep of leftovers takes only what a deployment has made within these dates.
    pub made_within: MadeWithin,
    pub stacks: Vec<JudgedStack>,
}

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", deny_unknown_fields)]
pub struct JudgedStack {
    pub stack: String,
    pub region: String,
    /// A later push spares the whole preview. It is 0 in a sweep of leftovers.
    pub last_push_at: Instant,
}

impl ClosedPreviews {
    /// Returns the stack as the command has judged it, with its preview. `None` for a stack that the command has not seen.
    pub fn find(&self, stack: &str, region: &str) -> Option<(&ClosedPreview, &JudgedStack)> {
        for preview in &self.previews {
            if let Some(judged) = preview.stacks.iter().find(|judged| judged.stack == stack && judged.region == region) {
                return Some((preview, judged));
            }
        }
        None
    }

    /// Returns the names for `select.stacks`. A sweep finds a nested stack by the name of its outermost parent.
    pub fn roots(&self) -> Vec<String> {
        let stacks = self.previews.iter().flat_map(|preview| &preview.stacks);
        Vec::from_iter(BTreeSet::from_iter(stacks.map(|judged| root_of(&judged.stack).to_owned())))
    }

    /// Refuses to start a stack unless GitHub has just said that its pull request is closed. `all` are the stored records.
    pub fn check_answer(&self, stack: &str, region: &str, all: &[Records], now: Instant) -> Result<()> {
        let spare = |why: String| Err(Refusal::PreviewInUse.because(why));
        let Some((preview, _)) = self.find(stack, region) else {
            return spare("it belongs to no closed pull request".to_owned());
        };
        let number = preview.number;
        let own = all.iter().find(|records| records.repository.id == self.repository);
        let record = own.and_then(|records| records.find(&self.scope, number));
        let Some(record) = record.filter(|record| now - record.seen_at <= OLDEST_ANSWER) else {
            return spare(format!("GitHub has not said in the last two minutes that pull request {number} is still closed"));
        };
        if let Some(why) = record.objection(now) {
            return spare(why);
        }
        let stacks = preview.stacks.iter().map(|judged| StackRef { stack: judged.stack.clone(), region: judged.region.clone() });
        match open_elsewhere(all, self.repository, &stacks.collect(), now) {
            Some(other) => spare(format!("pull request {} of another repository uses {}", other.number, other.stack.stack)),
            None => Ok(()),
        }
    }
}
