//! The executions of both state machines in the order of the history. It asks Step Functions only for the pages that it needs.

use std::collections::{BTreeMap, HashMap, HashSet};
use std::time::Duration;

use ebb_api::history::Position;
use ebb_model::request::{NameInSweep, PLAN_PREFIX};
use ebb_model::time::days;
use ebb_model::{Instant, Result, run_id};
use ebb_runtime::machines::{ListedExecution, Machine};

use super::latest::MAX_OTHERS;
use crate::overview::OverviewDeps;

pub(super) struct ExecutionListing<'a> {
    deps: &'a OverviewDeps,
    since: Instant,
    after: Option<&'a Position>,
    /// Those with pages that are not read yet.
    sources: Vec<Source>,
    waiting: BTreeMap<Position, ListedExecution>,
    /// The stacks whose teardown in a sweep has failed, as the names have them.
    failed_stacks: HashSet<String>,
    /// By their IDs, also those of earlier pages of the history.
    sweeps: HashMap<String, ListedExecution>,
    /// The names of the latest plans.
    plans: HashSet<String>,
}

struct Source {
    machine: Machine,
    token: Option<String>,
    /// No execution on its next pages has ended later.
    horizon: Instant,
}

impl<'a> ExecutionListing<'a> {
    pub(super) fn new(since: Instant, after: Option<&'a Position>, deps: &'a OverviewDeps) -> Self {
        let sources = [Machine::Teardown, Machine::Sweep].map(|machine| Source { machine, token: None, horizon: Instant::MAX });
        ExecutionListing {
            deps,
            since,
            after,
            sources: sources.into(),
            waiting: BTreeMap::new(),
            failed_stacks: HashSet::new(),
            sweeps: HashMap::new(),
            plans: HashSet::new(),
        }
    }

    /// The next execution, which stays the next until it is taken.
    pub(super) async fn peek(&mut self) -> Result<Option<&ListedExecution>> {
        let now = self.deps.services.clock.now();
        loop {
            let at = self.waiting.last_key_value().map_or(self.since, |(position, _)| position.at.min(now));
            let Some(n) = self.sources.iter().position(|source| source.horizon >= at) else { break };
            let source = self.sources.swap_remove(n);
            self.read(source).await?;
        }
        Ok(self.waiting.last_key_value().map(|(_, listed)| listed))
    }

    /// Removes and returns the next execution, or `None` at the end of the listing.
    pub(super) async fn take(&mut self) -> Result<Option<ListedExecution>> {
        self.peek().await?;
        Ok(self.waiting.pop_last().map(|(_, listed)| listed))
    }

    /// Whether a teardown of the same stack has failed, as far as the names show it.
    pub(super) fn has_failure_of(&self, name: &NameInSweep<'_>) -> bool {
        self.failed_stacks.contains(name.stack)
    }

    /// Returns the execution of the sweep that has started the teardown with this name, if a page so far has listed it.
    pub(super) fn sweep_of(&self, name: &NameInSweep<'_>) -> Option<&ListedExecution> {
        self.sweeps.get(name.sweep_id)
    }

    pub(super) fn is_among_latest_plans(&self, listed: &ListedExecution) -> bool {
        self.plans.contains(&listed.name)
    }

    /// Reads the next page of a source, and queues its executions that lie between `since` and `after`.
    async fn read(&mut self, Source { machine, token, horizon }: Source) -> Result<()> {
        let page = self.deps.machines.page(machine, token.as_deref()).await?;
        // Step Functions sorts a running execution by its start, and another by its end. So an execution on a later page has begun
        // or ended before the last one here has.
        // https://docs.aws.amazon.com/step-functions/latest/apireference/API_ListExecutions.html
        let last = page.executions.last().map(|last| last.ended_at.unwrap_or(last.started_at));
        let horizon = last.map_or(horizon, |last| last + longest(machine));
        self.sources.extend(page.next.map(|token| Source { machine, token: Some(token), horizon }));
        for listed in page.executions {
            if machine == Machine::Sweep {
                self.sweeps.insert(run_id(&listed.execution, listed.started_at), listed.clone());
            } else if listed.name.starts_with(PLAN_PREFIX) && self.plans.len() < MAX_OTHERS {
                self.plans.insert(listed.name.clone());
            }
            let position = Position::new(&listed.execution, listed.ended_at);
            if position.at < self.since || self.after.is_some_and(|after| position >= *after) {
                continue;
            }
            if listed.failed {
                self.failed_stacks.extend(NameInSweep::parse(&listed.name).map(|name| name.stack.to_owned()));
            }
            self.waiting.insert(position, listed);
        }
        Ok(())
    }
}

/// The `TimeoutSeconds` of the state machine.
pub fn longest(machine: Machine) -> Duration {
    match machine {
        Machine::Teardown => days(2),
        Machine::Sweep => days(14),
    }
}
