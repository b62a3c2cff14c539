//! Learns the order of the stacks from a first dry run of each, and takes them in that order.
//!
//! Where `--yes` skips the plans, the dry runs only find the order. A stack whose dry run is refused starts as late as it can.

use std::cell::{Cell, RefCell};

use ebb_engine::stack_order::group::GroupRow;
use ebb_engine::stack_order::named::NamedStack;
use ebb_engine::stack_order::{Edge, named};
use ebb_engine::{RunOutput, stack_order};
use ebb_model::request::RequestJson;
use ebb_model::{RequestOption, RunResult, StackRef};
use futures::stream::{self, FuturesUnordered, StreamExt, TryStreamExt};

use super::{AT_ONCE, Planned, RequestedStack, Several, going_with, locks, result_of};
use crate::clock;
use crate::error::Result;
use crate::teardown::steps::{Mode, Steps};

/// The dry run of a stack with all the others in `goesWith`.
struct FirstPlan<'a> {
    request: &'a RequestJson,
    planned: Planned,
    output: RunOutput,
    /// The dry run without them. The other one is no plan to show, because it has counted on later stacks, too.
    alone: Option<Planned>,
}

#[derive(Default)]
pub(in crate::teardown) struct FirstPlans<'a> {
    /// Empty if there is nothing to put in order.
    all: Vec<FirstPlan<'a>>,
    /// Whether the command has waited for a lock.
    has_waited: bool,
    /// The stacks that were still locked when the wait ran out. `ebb plan` does not wait.
    locked: Vec<&'a str>,
}

impl<'a> FirstPlan<'a> {
    async fn make(steps: &Steps<'_>, request: &'a RequestJson, requests: &[RequestJson]) -> Result<FirstPlan<'a>> {
        let others = requests.iter().map(RequestJson::stack).filter(|other| *other != request.stack());
        let mut asked = going_with(request, others.map(str::to_owned));
        // Most stacks come after no other, so their plans need not wait for the order. But each dry run by event sends a mail.
        let plans_alone = !steps.is_blind() && !steps.route.is_by_event();
        if steps.mode != Mode::OnlyPlan {
            // Only then does a dry run look for the lock of a stack that has nothing else in the bucket yet.
            asked = asked.with(RequestOption::IfExists, true);
        }
        let alone = async { if plans_alone { steps.plan(request).await.map(Some) } else { Ok(None) } };
        let (mut plan, mut alone) = futures::future::try_join(steps.plan(&asked), alone).await?;
        // For a missing stack, the result is that of the request as it was typed.
        if let Some(missing) =
            alone.take_if(|alone| alone.ended.is(RunResult::StackNotFound) && !plan.ended.is(RunResult::LockHeld))
        {
            plan = missing;
        } else if !plans_alone
            && !steps.is_blind()
            && !request.is_on(RequestOption::IfExists)
            && plan.ended.is(RunResult::NothingToDo)
        {
            plan = steps.plan(request).await?;
        }
        let mut alone = alone.map(|plan| Planned { asked: request.clone(), plan });
        // Programs read this field in the plans of several stacks.
        if let Some(alone) = &mut alone {
            alone.plan.ended.copy_shares_with(&plan.ended);
        }
        Ok(FirstPlan { request, output: plan.ended.read(), planned: Planned { asked, plan }, alone })
    }

    fn named(&self) -> NamedStack {
        let RunOutput { region, needed_by, .. } = self.output.clone();
        NamedStack { stack: self.request.stack().to_owned(), region: region.unwrap_or_default(), needed_by }
    }

    /// Any other dry run has ended before it looked at the other stacks.
    fn has_ties(&self) -> bool {
        [RunResult::DryRun, RunResult::ActiveImports].contains(&self.output.result)
    }

    fn is_gone(&self) -> bool {
        result_of(&self.planned.plan.ended).is_gone()
    }

    fn shares_with(&self, other: &FirstPlan<'_>) -> bool {
        let name = format!("{}/{}", other.output.region.as_deref().unwrap_or_default(), other.request.stack());
        self.output.shares_with.iter().flatten().any(|one| *one == name)
    }

    /// The plan of the stack, if no other stack comes before it.
    fn into_plan(self) -> Option<Planned> {
        if !self.has_ties() {
            return Some(self.planned);
        }
        if self.output.needed_by.is_empty() { self.alone } else { None }
    }
}

impl<'a> FirstPlans<'a> {
    pub(in crate::teardown) async fn make(steps: &Steps<'_>, requests: &'a [RequestJson]) -> Result<FirstPlans<'a>> {
        if !steps.has_several {
            return Ok(FirstPlans::default());
        }
        let deadline = locks::deadline(steps, &requests[0]).unwrap_or(0);
        let mut plans = FirstPlans::default();
        // The holder of a lock can change every tie, and go on to another stack. So all dry runs are made again after a wait.
        loop {
            let dry_runs = stream::iter(requests).map(|request: &'a RequestJson| FirstPlan::make(steps, request, requests));
            plans.all = dry_runs.buffered(AT_ONCE).try_collect().await?;
            let earlier = std::mem::take(&mut plans.locked);
            let mut awaited = None;
            for (n, first) in plans.all.iter().enumerate() {
                let stack = first.request.stack();
                if locks::is_locked(&first.output, earlier.contains(&stack)) {
                    plans.locked.push(stack);
                    awaited = Some(n);
                }
            }
            match awaited {
                Some(n) if clock::now() < deadline => locks::wait(steps, &plans.all[n].planned, deadline).await?,
                _ => return Ok(plans),
            }
            plans.has_waited = true;
        }
    }

    /// Whether the installation has found nothing wrong with the fields of the request.
    pub(in crate::teardown) fn accept(&self, request: &RequestJson) -> bool {
        self.all.iter().any(|first| first.request == request && first.output.result != RunResult::InvalidRequest)
    }

    /// They do not if a request cannot name all other stacks, or is invalid.
    fn show_every_tie(&self) -> bool {
        let names_all = |first: &FirstPlan<'_>| {
            first.planned.asked.list(RequestOption::GoesWith).len() + 1
                == first.request.list(RequestOption::GoesWith).len() + self.all.len()
        };
        let is_understood = self.all.iter().any(|first| first.output.result != RunResult::InvalidRequest);
        is_understood && self.all.iter().all(names_all)
    }

    /// `None` if they show neither an order nor that there is none.
    pub(in crate::teardown) fn in_order(self, steps: &'a Steps<'a>) -> Option<Several<'a>> {
        let plans_ahead = self.show_every_tie();
        let FirstPlans { mut all, has_waited, locked } = self;
        let named: Vec<NamedStack> = all.iter().map(FirstPlan::named).collect();
        if !plans_ahead && !named::are_tied(&named) && !has_waited && locked.is_empty() {
            return None;
        }
        let group = named::in_order(&named);
        all.sort_by_key(|first| group.stacks.iter().position(|row| row.stack == first.request.stack()).unwrap_or(usize::MAX));
        let edges = group.stacks.iter().flat_map(|row| row.after.iter().chain(&row.goes_with).map(|other| (*other, row.n)));
        let waits_for_locks = all.first().is_some_and(|first| locks::deadline(steps, first.request).is_some());
        let turns = pairs(&all[..group.stacks.len()], steps.is_blind(), waits_for_locks);
        let follows = stack_order::edges_for_sharers(&edges.collect::<Vec<Edge>>(), &turns);
        let refusals =
            Vec::from_iter(all.iter().map(|first| locks::refusal(first.request.stack(), &first.planned.plan, &locked)));
        let staying = locks::staying(&refusals, &group.stacks);
        let for_advice = requests_for_advice(&all, &group.stacks, &locked, &staying, steps.mode);
        let mut stacks = Vec::new();
        for (n, ((first, refusal), for_advice)) in all.into_iter().zip(refusals).zip(for_advice).enumerate() {
            // A plan shows what a teardown would do once the locks are free.
            let lock_refusal = refusal.filter(|_| steps.mode != Mode::OnlyPlan);
            let is_locked = locked.contains(&first.request.stack());
            stacks.push(RequestedStack {
                to_refuse: locks::to_refuse(steps, &for_advice, &first.output, first.alone.as_ref()).filter(|_| is_locked),
                request: first.request,
                for_advice,
                named: first.named(),
                follows: follows.iter().filter(|(_, later)| *later == n).map(|(earlier, _)| *earlier).collect(),
                agreed: RefCell::default(),
                stays: Cell::new(n >= group.stacks.len() || lock_refusal.is_some()),
                stays_for_lock: staying[n],
                grants_count: Cell::new(false),
                lock_refusal,
                planned: RefCell::new(first.into_plan().filter(|_| plans_ahead && !steps.is_blind())),
            });
        }
        Some(Several { steps, stacks, group, locked, plans_ahead })
    }
}

/// The request of each stack, as [`RequestedStack::for_advice`] has it. Beside a lock, it names all stacks that are `staying`, so
/// that each gets the same advice, and its consumers, which have to be deleted first. That also holds for a stack without a key,
/// because the running deployment can still give it one.
fn requests_for_advice(
    all: &[FirstPlan<'_>],
    rows: &[GroupRow],
    locked: &[&str],
    staying: &[bool],
    mode: Mode,
) -> Vec<RequestJson> {
    let mut for_advice = Vec::new();
    for (n, first) in all.iter().enumerate() {
        if locked.is_empty() {
            for_advice.push(first.request.clone());
            continue;
        }
        let mut consumers = locks::all_consumers(n, rows);
        for other in (0..all.len()).filter(|other| staying[*other]) {
            consumers.extend(locks::all_consumers(other, rows));
        }
        // A program may follow the plan of the only locked stack, unless others have to be deleted first.
        let has_only_locked = mode == Mode::OnlyPlan && first.output.needed_by.is_empty();
        let mut others = Vec::new();
        for (other, its_first) in all.iter().enumerate() {
            let NamedStack { stack, region, .. } = its_first.named();
            let is_named = !has_only_locked && (staying[other] || consumers.contains(&other));
            if locked.contains(&stack.as_str()) || is_named {
                others.push(StackRef { stack, region });
            }
        }
        for_advice.push(locks::naming_others(first.request, &others));
    }
    for_advice
}

/// The stacks that do not run at the same time. Without a plan, a teardown also starts after a refused dry run. Any other stack may
/// need that one, so it comes last. With `--lock-wait`, so does a stack that is missing: a deployment for which another teardown
/// waits may be about to create it.
fn pairs(all: &[FirstPlan<'_>], is_blind: bool, waits_for_locks: bool) -> Vec<Vec<usize>> {
    let is_unknown = |first: &FirstPlan<'_>| is_blind && !first.has_ties() && (waits_for_locks || !first.is_gone());
    let mut pairs = inner_first(all);
    for (later, one) in all.iter().enumerate() {
        for (earlier, other) in all[..later].iter().enumerate() {
            if is_unknown(one) || !is_unknown(other) && (one.shares_with(other) || other.shares_with(one)) {
                pairs.push(vec![earlier, later]);
            } else if is_unknown(other) {
                pairs.push(vec![later, earlier]);
            }
        }
    }
    pairs
}

/// A stack names those that deploy inside its folder, and they do not name it. It empties the folder only after them, so these
/// pairs win over the others, which can run in either order.
fn inner_first(all: &[FirstPlan<'_>]) -> Vec<Vec<usize>> {
    let mut turns = Vec::new();
    for (later, outer) in all.iter().enumerate() {
        for (earlier, inner) in all.iter().enumerate() {
            if inner.has_ties() && outer.shares_with(inner) && !inner.shares_with(outer) {
                turns.push(vec![earlier, later]);
            }
        }
    }
    turns
}

/// A stack, or the members of a cycle.
struct Batch {
    members: Vec<usize>,
    /// The other stacks that end first.
    after: Vec<usize>,
}

impl Several<'_> {
    /// Calls `work` with each stack, or with all members of a cycle, as soon as it has ended for the stacks before them.
    pub(super) async fn for_each_free(&self, work: impl AsyncFn(&[usize]) -> Result<()>) -> Result<()> {
        let mut batches: Vec<Batch> = Vec::new();
        for row in self.group.stacks.iter().filter(|row| row.goes_with.iter().all(|other| row.n < *other)) {
            let mut members = [&[row.n], row.goes_with.as_slice()].concat();
            members.sort_unstable();
            let after = members.iter().flat_map(|&n| self.before(n)).filter(|other| !members.contains(other)).collect();
            batches.push(Batch { members, after });
        }
        let rows = self.group.stacks.len();
        batches.extend((rows..self.stacks.len()).map(|n| Batch { members: vec![n], after: (0..rows).collect() }));
        when_free(batches, if self.plans_ahead { AT_ONCE } else { 1 }, work).await
    }
}

/// Works on at most `at_once` stacks, or on one larger batch.
async fn when_free(mut waiting: Vec<Batch>, at_once: usize, work: impl AsyncFn(&[usize]) -> Result<()>) -> Result<()> {
    let (work, mut running) = (&work, FuturesUnordered::new());
    let (mut ended, mut busy) = (Vec::new(), 0);
    loop {
        let can_start = |batch: &Batch| {
            batch.after.iter().all(|other| ended.contains(other)) && (busy == 0 || busy + batch.members.len() <= at_once)
        };
        if let Some(at) = waiting.iter().position(can_start) {
            let Batch { members, .. } = waiting.remove(at);
            busy += members.len();
            running.push(async move {
                let done = work(&members).await;
                done.map(|()| members)
            });
        } else if let Some(members) = running.try_next().await? {
            busy -= members.len();
            ended.extend(members);
        } else {
            return Ok(());
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::clock;

    /// The second in which each stack starts. Stack 0 takes 100 seconds, and every other batch takes one.
    async fn starts(batches: &[(&[usize], &[usize])]) -> Vec<u64> {
        let (began, starts) = (tokio::time::Instant::now(), RefCell::new(std::collections::BTreeMap::new()));
        let batches = batches.iter().map(|(members, after)| Batch { members: members.to_vec(), after: after.to_vec() });
        let work = async |members: &[usize]| {
            starts.borrow_mut().extend(members.iter().map(|n| (*n, began.elapsed().as_secs())));
            clock::sleep(if members == [0] { 100_000 } else { 1_000 }).await;
            Ok(())
        };
        when_free(batches.collect(), AT_ONCE, work).await.unwrap();
        starts.into_inner().into_values().collect()
    }

    #[tokio::test(start_paused = true)]
    async fn five_run_together_and_a_slow_one_delays_only_what_comes_after_it() {
        let batches: [(&[usize], &[usize]); 8] =
            [(&[0], &[]), (&[1], &[0]), (&[2], &[]), (&[3], &[]), (&[4], &[]), (&[5], &[]), (&[6], &[]), (&[7], &[6])];
        assert_eq!(starts(&batches).await, [0, 100, 0, 0, 0, 0, 1, 2]);
    }

    #[tokio::test(start_paused = true)]
    async fn a_cycle_of_six_starts_together() {
        assert_eq!(starts(&[(&[1], &[]), (&[2, 3, 4, 5, 6, 7], &[]), (&[8], &[2])]).await, [0, 1, 1, 1, 1, 1, 1, 2]);
    }
}
