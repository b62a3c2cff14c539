//! Learns the order of the stacks from a first dry run of each, and takes them in that order.
//!
//! Where `--yes` skips the plans, the dry runs only find the order. A stack whose dry run is refused starts as late as it can.

use std::cell::{Cell, RefCell};

use ebb_engine::stack_order::group::{GroupRow, Start};
use ebb_engine::stack_order::locks::{is_locked, named_with, with_waiting};
use ebb_engine::stack_order::named::NamedStack;
use ebb_engine::stack_order::{Edge, named};
use ebb_engine::{RunOutput, stack_order};
use ebb_model::{Instant, Request, RunResult, StackRef};
use futures::stream;
use futures::stream::{StreamExt, TryStreamExt};

use super::{AT_ONCE, Planned, RequestedStack, Several, going_with, locks, result_of};
use crate::clock;
use crate::error::Result;
use crate::teardown::drive::{Done, drive};
use crate::teardown::steps::{Mode, Steps};

/// The dry run of a stack with all the others in `goesWith`.
struct FirstPlan<'a> {
    request: &'a Request,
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
    /// Makes the dry run with all other stacks in `goesWith`, and at the same time the one without them if that can be shown.
    async fn make(steps: &Steps<'_>, request: &'a Request, requests: &[Request]) -> Result<FirstPlan<'a>> {
        let others = requests.iter().map(|other| other.stack.as_str()).filter(|other| *other != request.stack.as_str());
        let mut asked = going_with(request, others.map(str::to_owned));
        // Most stacks come after no other, so their plans need not wait for the order. But each dry run by event sends a mail.
        let plans_alone = !steps.is_blind() && !steps.route.is_by_event();
        if steps.mode != Mode::OnlyPlan {
            // Only then does a dry run look for the lock of a stack that has nothing else in the bucket yet.
            asked.if_exists = true;
        }
        let alone = async { if plans_alone { steps.plan(request).await.map(Some) } else { Ok(None) } };
        let (mut plan, mut alone) = futures::future::try_join(steps.plan(&asked), alone).await?;
        // For a missing stack, the result is that of the request as it was typed.
        if let Some(missing) =
            alone.take_if(|alone| alone.ended.is(RunResult::StackNotFound) && !plan.ended.is(RunResult::LockHeld))
        {
            plan = missing;
        } else if !plans_alone && !steps.is_blind() && !request.if_exists && plan.ended.is(RunResult::NothingToDo) {
            plan = steps.plan(request).await?;
        }
        let mut alone = alone.map(|plan| Planned { asked: request.clone(), plan });
        // Programs read this field in the plans of several stacks.
        if let Some(alone) = &mut alone {
            alone.plan.ended.output.shares_with.clone_from(&plan.ended.output.shares_with);
        }
        Ok(FirstPlan { request, output: plan.ended.output.clone(), planned: Planned { asked, plan }, alone })
    }

    /// Returns the stack with the region and the stacks that need it, as its dry run has found them.
    fn named(&self) -> NamedStack {
        let RunOutput { region, needed_by, .. } = self.output.clone();
        NamedStack { stack: self.request.stack.clone(), region: region.unwrap_or_default(), needed_by }
    }

    /// Says whether the dry run has found out which stacks need this one. Any other dry run has ended before it looked at the
    /// other stacks.
    fn has_ties(&self) -> bool {
        [RunResult::DryRun, RunResult::ActiveImports].contains(&self.output.result)
    }

    /// Says whether the dry run has found nothing left of the stack.
    fn is_gone(&self) -> bool {
        result_of(&self.planned.plan.ended).is_gone()
    }

    /// Says whether this dry run names the `other` stack as one with which it shares a resource.
    fn shares_with(&self, other: &FirstPlan<'_>) -> bool {
        let name = format!("{}/{}", other.output.region.as_deref().unwrap_or_default(), other.request.stack.as_str());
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
    /// Makes the first dry run of each stack, and all of them again after each wait for a lock. Makes none for one stack or
    /// for leftovers.
    pub(in crate::teardown) async fn make(steps: &Steps<'_>, requests: &'a [Request]) -> Result<FirstPlans<'a>> {
        if !steps.has_several {
            return Ok(FirstPlans::default());
        }
        let deadline = locks::deadline(steps, &requests[0]).unwrap_or(Instant::EPOCH);
        let mut plans = FirstPlans::default();
        // The holder of a lock can change every tie, and go on to another stack. So all dry runs are made again after a wait.
        loop {
            let dry_runs = stream::iter(requests).map(|request: &'a Request| FirstPlan::make(steps, request, requests));
            plans.all = dry_runs.buffered(AT_ONCE).try_collect().await?;
            let earlier = std::mem::take(&mut plans.locked);
            let mut awaited = None;
            for (n, first) in plans.all.iter().enumerate() {
                let stack = first.request.stack.as_str();
                if is_locked(&first.output, earlier.contains(&stack)) {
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
    pub(in crate::teardown) fn accept(&self, request: &Request) -> bool {
        self.all.iter().any(|first| first.request == request && first.output.result != RunResult::InvalidRequest)
    }

    /// Says whether the dry runs show every tie between the stacks. They do not if a request cannot name all other stacks, or is
    /// invalid.
    fn show_every_tie(&self) -> bool {
        let names_all =
            |first: &FirstPlan<'_>| first.planned.asked.goes_with.len() + 1 == first.request.goes_with.len() + self.all.len();
        let is_understood = self.all.iter().any(|first| first.output.result != RunResult::InvalidRequest);
        is_understood && self.all.iter().all(names_all)
    }

    /// Returns the stacks in the order that the dry runs show, or `None` if they show neither an order nor that there is none.
    pub(in crate::teardown) fn in_order(self, steps: &'a Steps<'a>) -> Option<Several<'a>> {
        let plans_ahead = self.show_every_tie();
        let FirstPlans { mut all, has_waited, locked } = self;
        let named: Vec<NamedStack> = all.iter().map(FirstPlan::named).collect();
        if !plans_ahead && !named::are_tied(&named) && !has_waited && locked.is_empty() {
            return None;
        }
        let group = named::in_order(&named);
        all.sort_by_key(|first| {
            group.stacks.iter().position(|row| row.stack == first.request.stack.as_str()).unwrap_or(usize::MAX)
        });
        let edges = group.stacks.iter().flat_map(|row| row.after.iter().chain(&row.goes_with).map(|other| (*other, row.n)));
        let waits_for_locks = all.first().is_some_and(|first| locks::deadline(steps, first.request).is_some());
        let turns = pairs(&all[..group.stacks.len()], steps.is_blind(), waits_for_locks);
        let follows = stack_order::edges_for_sharers(&edges.collect::<Vec<Edge>>(), &turns);
        let refusals =
            Vec::from_iter(all.iter().map(|first| locks::refusal(first.request.stack.as_str(), &first.planned.plan, &locked)));
        let staying = with_waiting(refusals.iter().map(Option::is_some).collect(), &group.stacks);
        let order = group.for_command(all.len(), &follows);
        let for_advice = requests_for_advice(&all, &group.stacks, &locked, &staying, steps.mode);
        let mut stacks = Vec::new();
        for (n, ((first, refusal), for_advice)) in all.into_iter().zip(refusals).zip(for_advice).enumerate() {
            // A plan shows what a teardown would do once the locks are free.
            let lock_refusal = if steps.mode == Mode::OnlyPlan { None } else { refusal };
            let has_lock = locked.contains(&first.request.stack.as_str());
            stacks.push(RequestedStack {
                to_refuse: if has_lock {
                    locks::to_refuse(steps, &for_advice, &first.output, first.alone.as_ref())
                } else {
                    None
                },
                request: first.request,
                for_advice,
                named: first.named(),

                agreed: RefCell::default(),
                stays: Cell::new(n >= group.stacks.len() || lock_refusal.is_some()),
                stays_for_lock: staying[n],
                grants_count: Cell::new(false),
                lock_refusal,
                planned: RefCell::new(if plans_ahead && !steps.is_blind() { first.into_plan() } else { None }),
            });
        }
        Some(Several { steps, stacks, group, order, locked, plans_ahead })
    }
}

/// Returns the request of each stack, as [`RequestedStack::for_advice`] has it.
fn requests_for_advice(all: &[FirstPlan<'_>], rows: &[GroupRow], locked: &[&str], staying: &[bool], mode: Mode) -> Vec<Request> {
    let mut for_advice = Vec::new();
    for (n, first) in all.iter().enumerate() {
        if locked.is_empty() {
            for_advice.push(first.request.clone());
            continue;
        }
        let named = named_with(n, staying, rows);
        // A program may follow the plan of the only locked stack, unless others have to be deleted first.
        let has_only_locked = mode == Mode::OnlyPlan && first.output.needed_by.is_empty();
        // The deployment that holds the lock can create a stack again that this command deletes.
        let names_all = mode != Mode::OnlyPlan && staying[n];
        let mut others = Vec::new();
        for (other, its_first) in all.iter().enumerate() {
            let NamedStack { stack, region, .. } = its_first.named();
            let is_named = !has_only_locked && named.contains(&other);
            if names_all || is_named || locked.contains(&stack.as_str()) {
                others.push(StackRef { stack, region });
            }
        }
        for_advice.push(locks::naming_others(first.request, &others));
    }
    for_advice
}

/// Returns the pairs of stacks that do not run at the same time, each with the earlier one first. Without a plan, a teardown also
/// starts after a refused dry run. Any other stack may need that one, so it comes last. With `--lock-wait`, so does a stack that
/// is missing: a deployment for which another teardown waits may be about to create it.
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

/// Returns the pairs of an inner stack and the outer one in whose folder it deploys. A stack names those that deploy inside its
/// folder, and they do not name it. It empties the folder only after them, so these pairs win over the others, which can run in
/// either order.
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

impl Several<'_> {
    /// Calls `work` with each stack, or with all members of a cycle, as soon as it has ended for the stacks before them.
    pub(super) async fn for_each_free(&self, work: impl AsyncFn(&[usize]) -> Result<()>) -> Result<()> {
        let work = async |start: &Start| work(&start.members).await.map(|()| Done::Ended);
        drive(self.order.clone(), if self.plans_ahead { AT_ONCE } else { 1 }, work).await
    }
}
