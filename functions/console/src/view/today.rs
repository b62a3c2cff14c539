//! Whether a failed teardown still needs a person. The list of stacks, the history and the preview of a schedule all ask here.

use std::cmp::Reverse;

use ebb_core::run_id;
use ebb_core::sweep::Tree;
use ebb_core::tell::client::{Attention, HistoryRun, LastTeardown, StackAt};
use ebb_store::at_once;

use super::stored::{Stored, stack_of};
use super::{is_spared, last_teardown};
use crate::history::is_about_its_stack;
use crate::prelude::*;
use crate::site::Site;

/// How many of a stack's latest runs are tried for a record.
const MAX_RUNS: usize = 3;

/// The stacks of a site as they are now.
pub(crate) struct Today<'a> {
    pub(super) stored: Stored,
    site: &'a Site,
    deps: &'a Deps,
}

impl<'a> Today<'a> {
    pub(crate) async fn read(site: &'a Site, deps: &'a Deps) -> Result<Today<'a>> {
        Ok(Today { stored: Stored::read(site, deps).await?, site, deps })
    }

    pub(crate) fn stacks(&self) -> impl Iterator<Item = StackRef> {
        self.stored.trees.iter().map(stack_of)
    }

    pub(crate) fn is_locked(&self, stack: &StackAt) -> bool {
        self.trees_of(stack).any(|tree| self.stored.lock(&stack_of(tree)).is_some())
    }

    /// What has become of a stack that a run has left. `teardown` is `None` for a stack that a sweep names.
    pub(crate) async fn attention(&self, stack: &StackAt, teardown: Option<&HistoryRun>) -> Attention {
        let mut found = Attention::Gone;
        for tree in Vec::from_iter(self.trees_of(stack)) {
            let failure = match teardown {
                Some(run) => self.of_execution(run, tree).await,
                None => None,
            };
            found = match failure {
                Some(failure) => self.judge(&failure, tree),
                None if self.is_held(tree) => Attention::Spared,
                None => Attention::Open,
            };
            if found == Attention::Open {
                break;
            }
        }
        found
    }

    /// For each of the [`Today::stacks`]: its teardown that needs a person. `runs` are failed teardowns, the latest first.
    pub(crate) async fn open_failures(&self, runs: &[HistoryRun]) -> Vec<Option<LastTeardown>> {
        let reads: Vec<_> = self.stored.trees.iter().map(|tree| self.open_failure(tree, runs)).collect();
        at_once(reads).await
    }

    async fn open_failure(&self, tree: &Tree, runs: &[HistoryRun]) -> Option<LastTeardown> {
        let mut failures = Vec::from_iter(self.last_with_record(tree).await);
        for run in runs {
            if self.is_run_of(run, tree) && failures.iter().all(|known| known.execution != run.execution) {
                failures.extend(self.of_execution(run, tree).await);
            }
        }
        failures.sort_by_key(|failure| Reverse(failure.ended_at));
        // A refusal has changed nothing, so it does not say what an earlier run has left.
        let (latest, touched) = (failures.first(), failures.iter().find(|failure| failure.output.result.outcome() != "refused"));
        let in_order = if latest?.output.counts.is_some() { [latest, touched] } else { [touched, latest] };
        in_order.into_iter().flatten().find(|failure| self.judge(failure, tree) == Attention::Open).cloned()
    }

    fn judge(&self, failure: &LastTeardown, tree: &Tree) -> Attention {
        let is_whole = tree.facts.as_ref().is_ok_and(|facts| !facts.is_trimmed);
        // Until the keeper has released the lock, nothing says how far a stopped teardown has come.
        let is_ending = self.stored.lock(&stack_of(tree)).is_some_and(|lock| lock.is_of_ebb);
        match Attention::of_failure(&failure.execution, &failure.output) {
            Attention::Open if is_whole && self.is_deployed_since(failure, tree) => Attention::DeployedAgain,
            Attention::Open if failure.has_begun => Attention::Open,
            Attention::Open if failure.output.result == RunResult::Interrupted => {
                if is_whole && !is_ending {
                    Attention::Settled
                } else {
                    Attention::Open
                }
            }
            Attention::Open if self.is_held(tree) => Attention::Spared,
            by_itself => by_itself,
        }
    }

    fn is_held(&self, tree: &Tree) -> bool {
        is_spared(&stack_of(tree), &self.stored, self.deps.services.clock.now())
    }

    /// The deployment that held the lock does not count: it is why the stack is still there.
    fn is_deployed_since(&self, failure: &LastTeardown, tree: &Tree) -> bool {
        // An ID begins with the start of its run.
        let has_later_run = || self.stored.runs(&stack_of(tree)).last().is_some_and(|id| *id > run_id("", failure.ended_at));
        tree.facts.as_ref().is_ok_and(|facts| facts.deployed_at > Some(failure.ended_at))
            && (failure.output.result != RunResult::LockHeld || has_later_run())
    }

    fn trees_of(&self, stack: &StackAt) -> impl Iterator<Item = &Tree> {
        self.stored.trees.iter().filter(move |tree| has_stack(tree, stack))
    }

    fn is_run_of(&self, run: &HistoryRun, tree: &Tree) -> bool {
        let Some((stack, place)) = run.stack.as_ref().filter(|stack| has_stack(tree, stack)).zip(run.place()) else {
            return false;
        };
        let prefix = place.prefix.as_deref().unwrap_or(&self.deps.guardrails.default_prefix);
        let bucket = stack.bucket.as_deref().or(place.bucket.as_deref());
        is_about_its_stack(run) && self.site.lists(place.target.as_ref(), bucket, prefix)
    }

    /// Step Functions may not know it any more. A record that cannot be read costs only the details: the state itself says that a
    /// part is deleted.
    async fn last_with_record(&self, tree: &Tree) -> Option<LastTeardown> {
        let (stack, deployed) = (stack_of(tree), run_id("", tree.facts.as_ref().ok()?.deployed_at.unwrap_or(0)));
        let since = Vec::from_iter(self.stored.runs(&stack).iter().rev().take(MAX_RUNS).filter(|id| **id > deployed));
        for id in since {
            if let Some(last) = last_teardown::read(&stack, id, self.site, self.deps).await.ok()? {
                return (!last.output.result.succeeds()).then_some(last);
            }
        }
        None
    }

    /// A stopped execution has no output, so the record counts if there is one.
    async fn of_execution(&self, run: &HistoryRun, tree: &Tree) -> Option<LastTeardown> {
        let stack = stack_of(tree);
        if run.result == Some(RunResult::Interrupted)
            && self.stored.runs(&stack).contains(&run.run_id)
            && let Ok(Some(recorded)) = last_teardown::read(&stack, &run.run_id, self.site, self.deps).await
        {
            return Some(recorded);
        }
        let output = last_teardown::in_short(run.output.as_deref()?.clone());
        let has_begun = match output.result.outcome() {
            "refused" => false,
            "interrupted" => run.counts.is_some_and(|counts| counts.deleted + counts.failed > 0),
            _ => true,
        };
        Some(LastTeardown { execution: run.execution.clone(), ended_at: run.ended_at?, has_begun, output })
    }
}

fn has_stack(tree: &Tree, stack: &StackAt) -> bool {
    let is_there = tree.region.is_empty() || stack.region.as_ref().is_none_or(|region| *region == tree.region);
    is_there && tree.written.contains_key(&stack.stack)
}
