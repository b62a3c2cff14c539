//! What the [`Counts`] of a sweep do not tell apart. Every screen takes its numbers from here, so that they add up.
//!
//! For example, two sweeps have chosen `Web`, and the first one deletes it. The second one counts `Web` as `deleted`, too, because
//! programs rely on that. People read that it was already gone.

use ebb_model::{Refusal, RunResult};
use serde::{Deserialize, Serialize};

use super::{Counts, StackEnd, StackReport};

/// Parts of the counts, for screens.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase", default)]
pub struct FinerCounts {
    /// Of the `deleted` stacks, those that were already gone when their turn came.
    pub gone: usize,
    /// Of the `failed` stacks, those whose teardown has refused.
    pub refused: usize,
    /// Of the `spared` stacks, those that someone keeps.
    pub kept: usize,
    /// Of the `blocked` stacks, those that stay with a spared one.
    pub with_spared: usize,
}

impl FinerCounts {
    pub(super) fn from_stacks(stacks: &[StackReport]) -> FinerCounts {
        let mut finer = FinerCounts::default();
        for stack in stacks {
            let alike = 1 + stack.more_alike;
            match stack.result {
                StackEnd::Teardown(RunResult::NothingToDo | RunResult::StackNotFound) => finer.gone += alike,
                StackEnd::Teardown(_) if stack.refusal == Some(Refusal::Kept) => finer.kept += alike,
                StackEnd::Teardown(result) if result.is_refusal() && !stack.is_spared() => finer.refused += alike,
                _ if stack.stays_with.is_some() => finer.with_spared += alike,
                _ => {}
            }
        }
        finer
    }

    /// How many stacks the sweep itself has deleted.
    pub fn own_deletes(&self, counts: &Counts) -> usize {
        counts.deleted.saturating_sub(self.gone)
    }

    /// How many of the chosen stacks stay on purpose.
    pub fn on_purpose(&self, counts: &Counts) -> usize {
        counts.spared + self.with_spared
    }
}
