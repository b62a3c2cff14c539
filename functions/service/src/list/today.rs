//! Whether a failed teardown still needs attention. The list of stacks, the history and the preview of a schedule all ask here.

use std::cmp::Reverse;
use std::time::Duration;

use ebb_api::history::{Attention, HistoryRun, LeftStack, StackAt, SweepEntry};
use ebb_api::list::{LastTeardown, Next};
use ebb_api::query::Place;
use ebb_engine::outcome::NextInput;
use ebb_engine::sweep::summary::{NoResult, StackEnd};
use ebb_engine::sweep::{Tree, by_age};
use ebb_model::request::start_of_sweep;
use ebb_model::text::sentence;
use ebb_model::time::days;
use ebb_model::{Instant, Request, Result, RunResult, StackRef, run_id};
use ebb_store::at_once;

use super::pushes::{Pushes, may_mean};
use super::stored::StoredStacks;
use super::{is_spared, last_teardown};
use crate::history::is_about_its_stack;
use crate::overview::OverviewDeps;
use crate::overview::site::Site;

/// How many of a stack's latest runs are tried for a record.
const MAX_RUNS: usize = 3;
/// How long a teardown needs attention that was refused because other stacks need its stack. By then, its reason may be untrue.
const LAPSES_AFTER: Duration = days(14);

/// The stacks of a site as they are now.
pub(crate) struct Today<'a> {
    pub(super) stored: StoredStacks,
    pushes: Pushes<'a>,
    site: &'a Site,
    deps: &'a OverviewDeps,
}

impl<'a> Today<'a> {
    pub(crate) async fn read(site: &'a Site, deps: &'a OverviewDeps) -> Result<Today<'a>> {
        Ok(Today { stored: StoredStacks::read(site, deps).await?, pushes: Pushes::new(site, deps), site, deps })
    }

    pub(crate) fn stacks(&self) -> impl Iterator<Item = StackRef> {
        self.stored.trees.iter().map(Tree::stack_ref)
    }

    /// Says whether the stack, or the outermost stack that contains it, has a lock that would refuse a teardown.
    pub(crate) fn is_locked(&self, stack: &StackAt) -> bool {
        self.has_own_lock(stack) || self.trees_of(stack).any(|tree| self.stored.lock(&tree.stack_ref()).is_some())
    }

    /// Says whether this very stack has a lock, also without a state. Returns `false` if it has no region. A first deployment
    /// holds the lock before the stack has a state.
    fn has_own_lock(&self, stack: &StackAt) -> bool {
        let Some(region) = stack.region.clone() else { return false };
        self.stored.lock(&StackRef { stack: stack.stack.clone(), region }).is_some()
    }

    /// What has become of a stack that a run has left. The run is its teardown, or a sweep that names it.
    pub(crate) async fn attention(&self, stack: &StackAt, run: &HistoryRun) -> Attention {
        let is_still_refused = run.result == Some(RunResult::LockHeld) && self.has_own_lock(stack);
        let mut found = if is_still_refused { Attention::Open } else { Attention::Gone };
        for tree in Vec::from_iter(self.trees_of(stack)) {
            found = match self.last_teardown_from_execution(run, tree).await {
                Some(failure) => self.judge(&failure, tree).await,
                None => self.after_sweep(run, tree).await,
            };
            if found == Attention::Open {
                break;
            }
        }
        found
    }

    /// Says what has become of a stack that a sweep has left without a teardown: it is spared, deployed again, settled, or still
    /// open.
    async fn after_sweep(&self, sweep: &HistoryRun, tree: &Tree) -> Attention {
        let is_by_age = sweep.chooses_by_age();
        let since = if is_by_age { sweep.started_at } else { sweep.ended_at.unwrap_or(Instant::EPOCH) };
        if self.is_held(tree) {
            Attention::Spared
        } else if self.is_renewed(sweep, tree, since).await {
            Attention::DeployedAgain
        } else if is_by_age && self.is_blocked_by_deployment(sweep, tree).await {
            Attention::Settled
        } else {
            Attention::Open
        }
    }

    /// Whether the stack was deployed after this time, was pushed after the sweep, or has become too young for it.
    async fn is_renewed(&self, sweep: &HistoryRun, tree: &Tree, since: Instant) -> bool {
        if !is_whole(tree) {
            return false;
        }
        let ended_at = sweep.ended_at.unwrap_or(Instant::MAX);
        is_deployed_after(tree, since)
            || !self.pushes.pushed_since(&self.stored, &[tree.stack_ref()], ended_at).await.is_empty()
            || self.pushes.spare_from_sweep(&self.stored, sweep, tree).await
    }

    /// Whether the stack has waited for others that are all no longer due. The next sweep lets it wait without a failure.
    async fn is_blocked_by_deployment(&self, sweep: &HistoryRun, tree: &Tree) -> bool {
        let (mut is_blocked, mut has_cause) = (false, false);
        for left in &sweep.stacks {
            let Some(SweepEntry::Chosen(report)) = &left.entry else { continue };
            let own =
                left.place.as_ref().and_then(|place| self.stored.trees.iter().find(|one| self.is_at(&left.stack, place, one)));
            if report.result == StackEnd::NoResult(NoResult::Blocked) {
                is_blocked |= own.is_some_and(|own| own.stack_ref() == tree.stack_ref());
            } else if let Some(own) = own
                && self.is_renewed(sweep, own, sweep.started_at).await
            {
                has_cause = true;
            } else if own.is_some() && left.attention != Attention::Spared {
                return false;
            }
        }
        is_blocked && has_cause && sweep.more == 0
    }

    /// Why the latest of these `sweeps` that names the stack has left it without a teardown, if that still needs attention.
    pub(super) async fn left_by(&self, sweeps: &[&HistoryRun], tree: &Tree) -> Option<Next> {
        let is_it = |left: &&LeftStack| left.place.as_ref().is_some_and(|place| self.is_at(&left.stack, place, tree));
        let (sweep, left) = sweeps.iter().find_map(|sweep| Some((sweep, sweep.stacks.iter().find(is_it)?)))?;
        if left.run_id.is_some() || left.attention != Attention::Open || self.after_sweep(sweep, tree).await != Attention::Open {
            return None;
        }
        let mut why = format!("the sweep {} has left it: {}", sweep.sweep.as_ref()?, left.message.as_ref().unwrap_or(&left.code));
        if let Some(SweepEntry::Problem(excluded)) = &left.entry
            && let Some(problem) = excluded.problem
        {
            why += &format!(". {}", sentence(problem.advice()));
        }
        Some(Next::Stays { why, is_problem: true })
    }

    /// For each of the [`Today::stacks`]: its teardown that needs attention. `runs` are the latest failures.
    pub(crate) async fn open_failures(&self, runs: &[HistoryRun]) -> Vec<Option<LastTeardown>> {
        let reads: Vec<_> = self.stored.trees.iter().map(|tree| self.open_failure(tree, runs)).collect();
        at_once(reads).await
    }

    /// Returns the stack's failed teardown that still needs attention, from its records and the `runs`, or `None` if there is
    /// none.
    async fn open_failure(&self, tree: &Tree, runs: &[HistoryRun]) -> Option<LastTeardown> {
        let mut failures = Vec::from_iter(self.last_with_record(tree).await);
        // A record does not tell a person's stop from a timeout or a crash. Before the first delete, only that difference matters.
        failures.retain(|known| {
            known.has_begun
                || known.output.result != RunResult::Interrupted
                || runs.iter().all(|run| run.execution != known.execution)
        });
        for known in &mut failures {
            known.request_with_other_locks =
                runs.iter().find(|run| run.execution == known.execution).and_then(request_with_other_locks);
        }
        for run in runs {
            if self.is_run_of(run, tree) && failures.iter().all(|known| known.execution != run.execution) {
                failures.extend(self.last_teardown_from_execution(run, tree).await);
            }
        }
        failures.sort_by_key(|failure| Reverse(failure.ended_at));
        // A refusal has changed nothing, so it does not say what an earlier run has left.
        let (latest, touched) = (failures.first(), failures.iter().find(|failure| !failure.output.result.is_refusal()));
        let in_order = if latest?.output.counts.is_some() { [latest, touched] } else { [touched, latest] };
        // A deployment ends what a sweep by age has wanted, but not what someone had asked for by name.
        let named = failures.iter().find(|failure| failure.due_state.is_none() || failure.output.result != RunResult::LockHeld);
        let outside_sweeps = failures.iter().find(|failure| start_of_sweep(&failure.execution).is_none());
        for failure in Vec::from_iter(in_order.into_iter().flatten().chain(named).chain(outside_sweeps)) {
            if self.judge(failure, tree).await == Attention::Open {
                let mut open = LastTeardown { request_with_other_locks: None, ..failure.clone() };
                if let Some(latest) = self.last_that_met_other_lock(failure, &failures, runs, tree) {
                    open.request_with_other_locks.clone_from(&latest.request_with_other_locks);
                    let pushed = self.pushed_since(latest, tree).await;
                    open.is_other_deployed = pushed.iter().any(|stack| !may_mean(&tree.stack_ref(), stack));
                }
                open.is_other_deployed |= self.pushes.is_unread_since(&self.stored, &tree.stack_ref(), failure.ended_at).await;
                return Some(open);
            }
        }
        None
    }

    /// Returns the latest of the stack's `failures`, from this one on, whose command has met the lock of another stack. If this
    /// or a later command has met the lock of another stack, the commands of the `failure` would not wait for that lock.
    fn last_that_met_other_lock<'f>(
        &self,
        failure: &LastTeardown,
        failures: &'f [LastTeardown],
        runs: &[HistoryRun],
        tree: &Tree,
    ) -> Option<&'f LastTeardown> {
        let own = runs.iter().find(|run| run.execution == failure.execution);
        let since = own.map_or(failure.ended_at, |run| run.started_at);
        let last = HistoryRun::last_that_met_other_lock(runs.iter().filter(|run| self.is_run_of(run, tree)), since)?;
        failures.iter().find(|known| known.execution == last.execution)
    }

    /// Says whether a failed teardown still needs attention, or what has ended that, such as a deployment or a keep.
    async fn judge(&self, failure: &LastTeardown, tree: &Tree) -> Attention {
        let is_whole = is_whole(tree);
        // Until the keeper has released the lock, nothing says how far a stopped teardown has come.
        let is_ending = self.stored.lock(&tree.stack_ref()).is_some_and(|lock| lock.is_of_ebb);
        match Attention::after_failure(&failure.execution, &failure.output) {
            Attention::Open if is_whole && self.is_deployed_since(failure, tree) => Attention::DeployedAgain,
            Attention::Open if failure.has_begun => Attention::Open,
            // If a part of the stack is deleted, the teardown that has deleted it still needs attention.
            Attention::Open if (is_whole || failure.output.result.is_refusal()) && self.is_pushed_since(failure, tree).await => {
                Attention::DeployedAgain
            }
            Attention::Open if is_whole && self.pushes.spare_from_teardown(&self.stored, &failure.execution, tree).await => {
                Attention::DeployedAgain
            }
            Attention::Open if failure.output.result == RunResult::Interrupted && !failure.timed_out => {
                if is_whole && !is_ending { Attention::Settled } else { Attention::Open }
            }
            Attention::Open if self.is_held(tree) => Attention::Spared,
            Attention::Open if is_whole && self.has_lapsed(failure) => Attention::Lapsed,
            by_itself => by_itself,
        }
    }

    /// Says whether other stacks have refused the teardown so long ago that no one seems to want it any more.
    fn has_lapsed(&self, failure: &LastTeardown) -> bool {
        failure.output.result == RunResult::ActiveImports && failure.ended_at + LAPSES_AFTER <= self.deps.services.clock.now()
    }

    /// Says whether a keep or a guardrail other than `terminationProtection` protects the stack now.
    fn is_held(&self, tree: &Tree) -> bool {
        is_spared(&tree.stack_ref(), &self.stored, self.deps.services.clock.now())
    }

    /// Whether the stack has a new state. After a lock, that may be the work of the lock's holder, so only a new push counts. But the
    /// holder ends what a sweep by age has wanted, also if it wrote the state just before the refusal.
    fn is_deployed_since(&self, failure: &LastTeardown, tree: &Tree) -> bool {
        let is_lock_held = failure.output.result == RunResult::LockHeld;
        if is_lock_held && let Some(due) = failure.due_state {
            return tree.written.get(&tree.stack).copied().flatten() > Some(due) || is_deployed_after(tree, failure.ended_at);
        }
        let has_met_lock = is_lock_held || failure.request_with_other_locks.is_some();
        is_deployed_after(tree, failure.ended_at) && (failure.has_begun || !has_met_lock)
    }

    /// Says whether a new push of the stack has begun since the failure. Only a push of the stack itself counts: one command can
    /// name the stacks of several previews.
    async fn is_pushed_since(&self, failure: &LastTeardown, tree: &Tree) -> bool {
        self.pushed_since(failure, tree).await.iter().any(|pushed| may_mean(&tree.stack_ref(), pushed))
    }

    /// Where a new push has begun, among the stack and the others that its command has left for a lock.
    async fn pushed_since(&self, failure: &LastTeardown, tree: &Tree) -> Vec<StackRef> {
        let stacks = with_other_locks(tree.stack_ref(), failure.request_with_other_locks.as_ref());
        self.pushes.pushed_since(&self.stored, &stacks, failure.ended_at).await
    }

    /// Whether a new push has begun in another stack that the advice for this teardown would delete. The teardown still needs
    /// attention: for example, that push may have removed the import that has refused it.
    pub(crate) async fn is_other_deployed(&self, run: &HistoryRun) -> bool {
        let Some((output, at)) = run.output.as_deref().zip(run.stack.as_ref()) else { return false };
        let own = StackRef { stack: at.stack.clone(), region: at.region.clone().unwrap_or_default() };
        if self.pushes.is_unread_since(&self.stored, &own, run.ended_at.unwrap_or(Instant::MAX)).await {
            return true;
        }
        // The deployment that had the lock of this stack may have continued in the others.
        let mut stacks = with_other_locks(own.clone(), request_with_other_locks(run).as_ref());
        if let Some(used_by) = &output.used_by {
            for user in used_by.stacks.iter().chain(&used_by.together) {
                if !user.is_held && user.prefix.is_none() {
                    stacks.push(StackRef { stack: user.stack.clone(), region: user.region.clone() });
                }
            }
        }
        if stacks.len() == 1 {
            return false;
        }
        let pushed = self.pushes.pushed_since(&self.stored, &stacks, run.ended_at.unwrap_or(Instant::MAX)).await;
        pushed.iter().any(|stack| !may_mean(&own, stack))
    }

    /// Returns the trees that contain this stack, in its region if it names one.
    fn trees_of(&self, stack: &StackAt) -> impl Iterator<Item = &Tree> {
        self.stored.trees.iter().filter(move |tree| has_stack(tree, stack))
    }

    /// Says whether the run is a teardown of a stack in this tree and site, and the state can say what has become of it.
    fn is_run_of(&self, run: &HistoryRun, tree: &Tree) -> bool {
        let Some(stack) = run.stack.as_ref().filter(|stack| has_stack(tree, stack)) else { return false };
        is_about_its_stack(run) && run.place().is_some_and(|place| self.is_at(stack, &place, tree))
    }

    /// Says whether `stack` in `place` means a stack of this tree in this site.
    fn is_at(&self, stack: &StackAt, place: &Place, tree: &Tree) -> bool {
        let prefix = place.prefix.as_deref().unwrap_or(&self.deps.guardrails.default_prefix);
        let bucket = stack.bucket.as_deref().or(place.bucket.as_deref());
        has_stack(tree, stack) && self.site.lists(place.target.as_ref(), bucket, prefix)
    }

    /// Returns the stack's last teardown since its deployment from its run record, or `None` if it succeeded or has none. Step
    /// Functions may not know it any more. A record that cannot be read costs only the details: the state itself says that a part
    /// is deleted.
    async fn last_with_record(&self, tree: &Tree) -> Option<LastTeardown> {
        let (stack, deployed) = (tree.stack_ref(), run_id("", tree.facts.as_ref().ok()?.deployed_at.unwrap_or(Instant::EPOCH)));
        let since = Vec::from_iter(
            self.stored.runs.for_stack(&stack).iter().rev().take(MAX_RUNS).map(|file| &file.id).filter(|id| **id > deployed),
        );
        for id in since {
            if let Some(last) = last_teardown::read(&stack, id, self.site, self.deps).await.ok()? {
                return (!last.output.result.succeeds()).then_some(last);
            }
        }
        None
    }

    /// Returns how this teardown ended, or `None` if the run has no teardown's output or no end. A stopped execution has no
    /// output, so the record counts if there is one.
    async fn last_teardown_from_execution(&self, run: &HistoryRun, tree: &Tree) -> Option<LastTeardown> {
        let stack = tree.stack_ref();
        if run.result == Some(RunResult::Interrupted)
            && self.stored.runs.for_stack(&stack).iter().any(|file| file.id == run.run_id)
            && let Ok(Some(recorded)) = last_teardown::read(&stack, &run.run_id, self.site, self.deps).await
        {
            return Some(LastTeardown {
                timed_out: run.timed_out,
                request_with_other_locks: request_with_other_locks(run),
                ..recorded
            });
        }
        let mut output = last_teardown::in_short(run.output.as_deref()?.clone());
        let request = run.teardown_request();
        let can_continue = !output.result.is_refusal() || output.result == RunResult::LockHeld;
        // Without an input, the list would advise a teardown that deletes these resources.
        if !request.retain_resources.is_empty() && can_continue && output.next_inputs.is_empty() {
            let retaining = Request { retain_resources: request.retain_resources.clone(), ..Request::new(&request.stack) };
            output.next_inputs.push(NextInput::new("To continue", &retaining));
        }
        let has_begun = match output.result.outcome() {
            "refused" => false,
            "interrupted" => run.counts.is_some_and(|counts| counts.deleted + counts.failed > 0),
            _ => true,
        };
        Some(LastTeardown {
            execution: run.execution.clone(),
            ended_at: run.ended_at?,
            has_begun,
            timed_out: run.timed_out,
            due_state: by_age::due_state(&request),
            request_with_other_locks: request_with_other_locks(run),
            is_other_deployed: false,
            output,
        })
    }
}

/// Returns the run's request as other readers may see it, or `None` unless the advice has to heed the locks of the other stacks
/// that it names.
fn request_with_other_locks(run: &HistoryRun) -> Option<Request> {
    last_teardown::request_with_other_locks(&run.teardown_request(), run.output.as_deref()?)
}

/// Returns the stack, followed by the `other_locks` in the request's context.
fn with_other_locks(stack: StackRef, request_with_other_locks: Option<&Request>) -> Vec<StackRef> {
    let mut stacks = vec![stack];
    if let Some(request) = request_with_other_locks {
        stacks.extend(request.context.other_locks.iter().cloned());
    }
    stacks
}

/// Says whether the stack's state can be read, and no teardown has deleted a part of it.
fn is_whole(tree: &Tree) -> bool {
    tree.facts.as_ref().is_ok_and(|facts| !facts.is_trimmed)
}

/// Says whether the stack is whole, and was last deployed after `time`.
fn is_deployed_after(tree: &Tree, time: Instant) -> bool {
    tree.facts.as_ref().is_ok_and(|facts| !facts.is_trimmed && facts.deployed_at > Some(time))
}

/// Says whether the tree has a state of this stack. A region that is missing on either side matches every region.
fn has_stack(tree: &Tree, stack: &StackAt) -> bool {
    let is_there = tree.region.is_empty() || stack.region.as_ref().is_none_or(|region| *region == tree.region);
    is_there && tree.written.contains_key(&stack.stack)
}
