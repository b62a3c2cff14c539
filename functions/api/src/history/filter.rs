//! Which runs someone asks for.

use ebb_model::Instant;
use ebb_model::request::NameInSweep;
use serde::{Deserialize, Serialize};

use super::{Attention, HistoryRun, RunKind, StackAt, StartedBy, agree};
use crate::list::search::StackSearch;

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct HistoryFilter {
    /// Only runs that have not ended before this time.
    pub since: Instant,
    /// At most so many runs that have ended.
    pub most: Option<usize>,
    /// The name of a sweep, or a [`StackSearch`].
    pub name: Option<String>,
    /// One run. A sweep comes with its teardowns.
    pub run_id: Option<String>,
    /// Empty for all.
    pub accounts: Vec<String>,
    pub region: Option<String>,
    pub bucket: Option<String>,
    pub prefix: Option<String>,
    /// Only runs that have failed, also if nothing is left to do about it.
    pub failed: bool,
    /// Dry runs, too.
    pub dry_runs: bool,
}

impl HistoryFilter {
    /// Says whether the run passes the filter. It does not look at `since` and `most`.
    pub fn shows(&self, run: &HistoryRun) -> bool {
        let is_of_run = |id: &String| {
            run.run_id == *id || matches!(&run.started_by, Some(StartedBy::Sweep { sweep_id, .. }) if sweep_id == id)
        };
        let is_named = match run.kind {
            RunKind::Teardown => {
                run.stack.as_ref().map_or(self.name.is_none(), |stack| self.means(stack, run.owner.as_deref(), true))
            }
            // A stack that has a teardown is in the history with that.
            RunKind::Sweep => {
                !self.names_stack_of(run)
                    || run.stacks.iter().any(|left| left.run_id.is_none() && self.means(&left.stack, left.owner.as_deref(), true))
            }
        };
        is_named
            && (self.dry_runs || !run.dry_run)
            && (!self.failed || has_failed(run) || !run.stuck.is_empty())
            && self.run_id.as_ref().is_none_or(is_of_run)
            && (self.accounts.is_empty() || run.accounts.iter().any(|account| self.accounts.contains(account)))
    }

    /// Whether it may show the teardown of a sweep that has this name, and has succeeded.
    pub fn may_show_success(&self, execution: &str, started_at: Instant, name: &NameInSweep<'_>) -> bool {
        let is_of_run = |id: &String| id == name.sweep_id || *id == ebb_model::run_id(execution, started_at);
        !self.failed
            && self.name.as_deref().is_none_or(|pattern| name.may_match(pattern))
            && self.run_id.as_ref().is_none_or(is_of_run)
    }

    /// Takes the stacks that nobody has asked for out of a sweep.
    pub(super) fn narrow(&self, mut run: HistoryRun) -> HistoryRun {
        let by_name = self.names_stack_of(&run);
        run.stacks.retain(|left| self.means(&left.stack, left.owner.as_deref(), by_name));
        run
    }

    /// Says whether the filter has a name other than that of the sweep, so that it can only mean one of its stacks.
    fn names_stack_of(&self, sweep: &HistoryRun) -> bool {
        self.name.is_some() && self.name != sweep.sweep
    }

    /// Says whether the stack may be in the filter's accounts, region, bucket and prefix.
    /// With `by_name`, the name must find it, too.
    fn means(&self, stack: &StackAt, owner: Option<&str>, by_name: bool) -> bool {
        self.name
            .as_ref()
            .is_none_or(|name| !by_name || StackSearch::parse(name).is_ok_and(|search| search.finds(&stack.stack, owner)))
            && (self.accounts.is_empty() || stack.account.as_ref().is_none_or(|account| self.accounts.contains(account)))
            && agree(&self.region, &stack.region)
            && agree(&self.bucket, &stack.bucket)
            && agree(&self.prefix, &stack.prefix)
    }
}

/// Says whether the run counts as a failure, even if nothing is left to do about it.
/// A sweep does not count it as a failure that a stack is meant to stay.
fn has_failed(run: &HistoryRun) -> bool {
    let is_spared =
        run.output.as_ref().is_some_and(|output| Attention::after_failure(&run.execution, output) == Attention::Spared);
    run.attention.is_some() && !(is_spared && matches!(run.started_by, Some(StartedBy::Sweep { .. })))
}
