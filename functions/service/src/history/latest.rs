//! The latest failures, for the list of stacks.

use std::cmp::Reverse;
use std::collections::HashSet;

use ebb_api::history::HistoryRun;
use ebb_model::Result;
use ebb_model::request::{NameInSweep, PLAN_PREFIX, is_dry_run_name, name_of_command};
use ebb_runtime::machines::{ListedExecution, Machine};
use ebb_store::try_at_once;

use super::{MAX_DESCRIBED, read};
use crate::overview::OverviewDeps;

/// So many sweeps are read, and so many plans.
pub(super) const MAX_OTHERS: usize = 20;

/// The executions that may have failed, from the first page of the listing, the latest first.
pub(crate) struct Latest {
    teardowns: Vec<ListedExecution>,
    plans: Vec<ListedExecution>,
    sweeps: Vec<ListedExecution>,
}

impl Latest {
    /// Lists the ended executions on the first page of each state machine: failed teardowns, failed sweeps, and all plans of
    /// teardowns.
    pub(crate) async fn list(deps: &OverviewDeps) -> Result<Latest> {
        let (teardowns, mut sweeps) = tokio::try_join!(ended(Machine::Teardown, deps), ended(Machine::Sweep, deps))?;
        // The execution of a dry run succeeds also if it is refused.
        let (plans, mut teardowns): (Vec<_>, Vec<_>) = teardowns.into_iter().partition(|one| is_dry_run_name(&one.name));
        teardowns.retain(|one| one.failed);
        sweeps.retain(|one| one.failed && !is_dry_run_name(&one.name));
        Ok(Latest { teardowns, plans, sweeps })
    }

    /// Reads the latest runs that may have left one of these `stacks`, and returns those that have an `attention`.
    pub(crate) async fn failures(&self, stacks: &[&str], deps: &OverviewDeps) -> Result<Vec<HistoryRun>> {
        if stacks.is_empty() {
            return Ok(Vec::new());
        }
        let may_matter =
            |name: &str| NameInSweep::parse(name).is_none_or(|name| stacks.iter().any(|stack| name.may_be_of(stack)));
        let teardowns = self.teardowns.iter().filter(|one| may_matter(&one.name)).take(MAX_DESCRIBED);
        let names: Vec<String> = stacks.iter().map(|stack| format!("{PLAN_PREFIX}{}", name_of_command(stack, 0))).collect();
        let names: HashSet<&str> = names.iter().map(|name| without_digits(name)).collect();
        let plans = self.plans.iter().filter(|one| names.contains(without_digits(&one.name)));
        let others = plans.take(MAX_OTHERS).chain(self.sweeps.iter().take(MAX_OTHERS));
        let reads: Vec<_> = teardowns.chain(others).map(|listed| read(listed, deps)).collect();
        let found = try_at_once(reads).await?.into_iter().flatten();
        let runs = found.map(|known| known.teardown.as_ref().unwrap_or(&known.run).clone());
        Ok(runs.filter(|run| run.attention.is_some()).collect())
    }
}

/// Returns the name without its last hyphen and what follows. The command ends the name of an execution with random digits.
fn without_digits(name: &str) -> &str {
    name.rsplit_once('-').map_or(name, |(start, _)| start)
}

/// Returns the executions on the machine's first page that have ended, the latest end first.
async fn ended(machine: Machine, deps: &OverviewDeps) -> Result<Vec<ListedExecution>> {
    let mut listed = deps.machines.page(machine, None).await?.executions;
    listed.retain(|one| one.ended_at.is_some());
    listed.sort_by_key(|one| Reverse(one.ended_at));
    Ok(listed)
}
