//! What the sweep after a dry run would do with each chosen stack.

use ebb_model::RunResult;
use serde::{Deserialize, Serialize};

use super::stack::{NoResult, StackEnd, StackReport};
use crate::stack_order::group::place;
use crate::sweep::payload::StackResult;
use crate::sweep::{Chosen, Sweep};

/// What the sweep would do with a stack.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub enum Outlook {
    /// It would be deleted.
    Goes,
    /// Some of its resources would stay.
    Partly,
    /// Its teardown would be refused.
    Refused,
    /// It would stay for a lock, or for a stack that is not deleted.
    Waits,
    /// It was chosen, but its resources were not checked.
    #[serde(other)]
    Unchecked,
}

impl Outlook {
    /// Whether the sweep would start to delete the stack.
    pub fn is_torn_down(self) -> bool {
        !matches!(self, Outlook::Refused | Outlook::Waits)
    }

    /// Returns what the sweep would do with a stack, judging only by the stack's own dry run.
    pub(super) fn from_dry_run(sweep: &Sweep, chosen: &Chosen, stack: &StackReport, found: Option<&StackResult>) -> Outlook {
        let is_locked = found.is_some_and(|found| found.is_locked);
        let is_unclean = found.is_some_and(|found| found.is_clean == Some(false));
        let has = |n: Option<usize>| n.is_some_and(|n| n > 0);
        let (is_guarded, is_whole) = (has(stack.plan.guarded), !has(stack.plan.guarded) && !has(stack.plan.left));
        let is_needed_in_cycle = chosen.needed_by.iter().any(|n| !chosen.after.contains(n));
        match stack.result {
            StackEnd::Teardown(RunResult::DryRun) if is_guarded && !sweep.options.skip_guarded => Outlook::Refused,
            StackEnd::Teardown(RunResult::DryRun) if is_locked && sweep.options.lock_wait == 0 => Outlook::Waits,
            // A stack of a cycle is deleted as a whole or not at all.
            StackEnd::Teardown(RunResult::DryRun) if is_needed_in_cycle && (is_unclean || !is_whole) => Outlook::Waits,
            StackEnd::Teardown(RunResult::DryRun) if is_whole => Outlook::Goes,
            StackEnd::Teardown(RunResult::DryRun) => Outlook::Partly,
            StackEnd::Teardown(_) if stack.is_done() => Outlook::Goes,
            StackEnd::NoResult(NoResult::NotStarted) if sweep.over_max_stacks.is_some() => Outlook::Unchecked,
            StackEnd::Teardown(_) | StackEnd::NoResult(_) => Outlook::Refused,
        }
    }
}

/// Sets the outlook `Waits` for each stack that waits for one that would stay, even in part. A dry run checks every stack as if
/// those before it were gone.
pub(super) fn pass_on(chosen: &[Chosen], stacks: &mut [StackReport]) {
    let stays = |stack: &StackReport| !matches!(stack.plan.outlook, Some(Outlook::Goes | Outlook::Unchecked));
    let next = |stacks: &[StackReport]| {
        let mut open = chosen.iter().enumerate().filter(|(n, _)| stacks[*n].plan.outlook.is_some_and(Outlook::is_torn_down));
        open.find_map(|(n, one)| {
            let by = one.after.iter().chain(&one.needed_by).filter_map(|by| stacks.get(*by)).find(|by| stays(by))?;
            Some((n, place(&by.stack, &by.region)))
        })
    };
    while let Some((n, by)) = next(stacks) {
        stacks[n].plan.outlook = Some(Outlook::Waits);
        stacks[n].message = Some(format!("it has to wait for {by}, which would not be deleted"));
    }
}
