//! Makes the plan of each stack before any is deleted. Each assumes the plans of the stacks before it.
//!
//! For example, if `Api` retains a table that a key of `Data` encrypts, the plan of `Data` retains that key. The real teardown
//! assumes nothing: it checks everything, and deletes no more than its plan.

use std::collections::BTreeSet;

use ebb_engine::stack_order;
use ebb_model::request::PlanName;
use ebb_model::{Request, RunResult};
use ebb_render::advice::{End, Lock, Occasion, Situation, advise, step};
use futures::future::try_join_all;

use super::{Agreed, Planned, RequestedStack, Several, locks, result_of};
use crate::advice;
use crate::ended::Ended;
use crate::error::{ExitCode, Result};
use crate::teardown::ends::Ends;
use crate::teardown::route::Plan;
use crate::teardown::show;
use crate::teardown::steps::{Layout, Mode, Prepared};

const NOT_CLEAN: &str = "it can only be deleted together with stacks that need it, and its plan is not clean";

impl Several<'_> {
    /// Runs `ebb plan`: plans all stacks, prints the plans as one, and returns the exit code that their teardowns would have.
    pub(in crate::teardown) async fn show_plans(&self) -> Result<ExitCode> {
        let ends = self.ends();
        self.check_producers().await?;
        let plans = self.plan_all().await?;
        let is_any_locked = !self.locked.is_empty();
        let is_one_command_enough = !self.steps.screen.is_json && self.stacks.iter().all(|stack| !stack.stays.get());
        for (n, Planned { plan, .. }) in plans {
            let request = &self.stacks[n].for_advice;
            let mut ended = if self.stops_its_cycle(n, &plan) {
                self.not_clean(n, plan)
            } else {
                self.steps.show(plan, request, Layout::InOverview)
            };
            // A person reads the warning once, below the overview.
            if self.steps.screen.is_json {
                locks::warn_of_locks(&mut ended, request);
            }
            let is_tied = self.before(n).next().is_some() || self.is_in_cycle(n);
            if ended.output.exit_code == 0 && (is_tied || is_one_command_enough) {
                ends.end_on(Occasion::InPlanOfSeveral, n, ended);
            } else {
                ends.end(n, ended).await;
            }
        }
        let code = ends.exit_code();
        ends.rows_in_overview.set(self.steps.shown.borrow().values().filter(|plan| self.steps.is_row_enough(plan)).count());
        drop(ends);
        self.print_overview();
        if is_any_locked {
            self.steps.screen.warn(locks::IN_PLAN);
        }
        if code == 0
            && let Some((first, others)) = self.stacks.split_first()
        {
            self.offer_teardown(first, End::PlanOfSeveral(others.iter().map(|other| other.request.stack.as_str()).collect()));
        }
        Ok(code)
    }

    /// Prints one plan for the stacks that would be torn down.
    fn print_overview(&self) {
        let screen = self.steps.screen;
        let shown = self.steps.shown.borrow();
        let mut plans = Vec::new();
        let mut left_out = Vec::new();
        let mut seconds = Vec::new();
        for stack in &self.stacks {
            let name = stack.request.stack.as_str();
            seconds.push(shown.get(name).map_or(Some(0), |plan| plan.seconds));
            match shown.get(name) {
                Some(plan) => plans.push(plan.clone()),
                None => left_out.push(name.to_owned()),
            }
        }
        if !plans.is_empty() {
            let seconds: Option<Vec<u64>> = seconds.into_iter().collect();
            screen.forget_warnings();
            crate::plan::print_several(&plans, &left_out, seconds.map(|each| self.longest_chain(&each)), screen);
        }
    }

    /// When the last teardown ends, if each takes these `seconds`. A stack comes after those that it waits for.
    fn longest_chain(&self, seconds: &[u64]) -> u64 {
        let mut edges = Vec::new();
        for n in 0..seconds.len() {
            edges.extend(self.before(n).map(|other| (other, n)));
        }
        stack_order::longest_chain(seconds, &edges)
    }

    /// Prints one command for the `first` stack and those that the `end` names.
    pub(super) fn offer_teardown(&self, first: &RequestedStack<'_>, end: End<'_>) {
        let ebb = advice::brief(self.steps.global, "", []);
        let mut situation = Situation::new(&ebb, first.request.clone(), end);
        situation.now.lock = (!self.locked.is_empty()).then_some(Lock::Expires);
        for next in advise(&situation).commands {
            self.steps.screen.gap();
            self.steps.screen.command(&next.effect, &next.command);
        }
    }

    /// Shows all plans, and then asks for the stacks that would start.
    pub(super) async fn agree_to_all(&self, ends: &Ends<'_>) -> Result<()> {
        for (n, Planned { asked, plan }) in self.plan_all().await? {
            if ends.has_ended(n) {
                continue;
            }
            match self.review(n, plan, Layout::InOverview)? {
                Prepared::Ready(ready) => {
                    self.stacks[n].agreed.replace(Some(Agreed { asked, ready: *ready }));
                }
                Prepared::Ended(ended) => ends.end(n, *ended).await,
            }
        }
        self.print_overview();
        let starting: Vec<&Request> =
            self.stacks.iter().filter(|stack| stack.agreed.borrow().is_some()).map(|stack| stack.request).collect();
        self.steps.confirm_all(&starting).await?;
        self.steps.screen.gap();
        self.steps.screen.forget_warnings();
        Ok(())
    }

    /// Makes a plan after the order is known.
    pub(super) async fn plan(&self, request: &Request) -> Result<Plan> {
        Ok(self.heeding_locks(request, self.steps.plan(request).await?))
    }

    /// Replaces the plan with a refusal if a lock stops its stack, except in `ebb plan`. `ebb plan` shows what a teardown would
    /// do once the locks are free.
    fn heeding_locks(&self, request: &Request, plan: Plan) -> Plan {
        if self.steps.mode == Mode::OnlyPlan { plan } else { locks::judge_again(request.stack.as_str(), plan, &self.locked) }
    }

    /// Plans, shows and asks as the mode demands, for a stack to which no one has agreed ahead. While a lock is held, no teardown
    /// starts without a plan, because only that shows a key.
    pub(super) async fn prepare(&self, request: &Request) -> Result<Prepared> {
        if self.locked.is_empty() {
            return self.steps.prepare(request, None).await;
        }
        let plan = self.plan(request).await?;
        if self.steps.is_blind() {
            return self.steps.review(request, plan, Layout::InOverview);
        }
        self.steps.prepare(request, Some(plan)).await
    }

    /// Shows the plan, and says whether a teardown can follow.
    pub(super) fn review(&self, n: usize, plan: Plan, layout: Layout) -> Result<Prepared> {
        if self.stops_its_cycle(n, &plan) {
            return Ok(Prepared::Ended(self.not_clean(n, plan).into()));
        }
        self.steps.review(&self.request_with(n, []), plan, layout)
    }

    /// Finds out whose grants count because their stack would stay. A stack can have access to the data of its own importer,
    /// which is deleted first. That grant may only be ignored if the stack would then be deleted, too. A round of plans finds
    /// that out, also where the teardowns have no plans.
    pub(super) async fn check_producers(&self) -> Result<()> {
        if self.group.stacks.iter().all(|row| row.granted_to.is_empty()) {
            return Ok(());
        }
        let stayed: Vec<bool> = self.stacks.iter().map(|stack| stack.stays.get()).collect();
        self.plan_all().await?;
        for (stack, stayed) in self.stacks.iter().zip(stayed) {
            stack.grants_count.set(stack.stays.replace(stayed));
        }
        Ok(())
    }

    /// Plans all stacks in their order, and returns each plan with the number of its stack. A stack that would not start has its
    /// refusal in place of a plan.
    async fn plan_all(&self) -> Result<Vec<(usize, Planned)>> {
        let plan = async |members: &[usize]| match members {
            _ if self.are_blocked(members) => self.plan_to_wait(members).await,
            [n] => self.plan_stack(*n).await,
            _ => self.plan_cycle(members).await,
        };
        self.for_each_free(plan).await?;
        Ok(self.stacks.iter().enumerate().filter_map(|(n, stack)| Some((n, stack.planned.take()?))).collect())
    }

    /// Stores the plan of the stack `n`, which assumes those before it, and whether the stack would stay.
    async fn plan_stack(&self, n: usize) -> Result<()> {
        let stack = &self.stacks[n];
        let asked = self.assuming(self.request_with(n, []), self.before(n));
        let planned = match stack.planned.take() {
            Some(first) if asked == *stack.request => Planned { plan: self.heeding_locks(&asked, first.plan), ..first },
            _ => Planned { plan: self.plan(&asked).await?, asked },
        };
        stack.stays.set(!self.steps.would_delete(&planned.plan, stack.request) && !result_of(&planned.plan.ended).is_gone());
        stack.planned.replace(Some(planned));
        Ok(())
    }

    /// Plans the members of a cycle, and lets all stay if one plan is not clean. The first plans show whether the members can
    /// start together. Only then is it known what each retains, such as a table with the key of another member. So each gets a
    /// second plan, which assumes the first ones of the others.
    async fn plan_cycle(&self, members: &[usize]) -> Result<()> {
        let stays = |n: &usize| self.stacks[*n].stays.get();
        let mut open = members.to_vec();
        while !open.is_empty() && !members.iter().any(stays) {
            let (later, free): (Vec<usize>, Vec<usize>) =
                open.iter().partition(|&&n| self.before(n).any(|other| open.contains(&other)));
            self.plan_members(&free, &[]).await?;
            open = later;
        }
        if !members.iter().any(stays) {
            self.plan_members(members, members).await?;
        }
        let (unclean, others): (Vec<usize>, Vec<usize>) = members.iter().partition(|n| stays(n));
        if unclean.is_empty() { Ok(()) } else { self.plan_to_wait(&others).await }
    }

    /// Plans these members at the same time, each assuming the plans before it and those of the `assumed` members.
    async fn plan_members(&self, members: &[usize], assumed: &[usize]) -> Result<()> {
        let plan = |&n: &usize| async move {
            let request = self.request_with(n, self.group.stacks[n].goes_with.iter().map(|other| &self.group.stacks[*other]));
            let asked = self.assuming(request, self.before(n).chain(assumed.iter().copied().filter(|other| *other != n)));
            let plan = self.plan(&asked).await;
            plan.map(|plan| Planned { asked, plan })
        };
        for (&n, planned) in members.iter().zip(try_join_all(members.iter().map(plan)).await?) {
            let result = result_of(&planned.plan.ended);
            self.stacks[n].stays.set(!result.is_clean_plan() && !result.is_gone());
            self.stacks[n].planned.replace(Some(planned));
        }
        Ok(())
    }

    /// Lets these stacks stay, and stores their refusals in place of plans.
    async fn plan_to_wait(&self, stacks: &[usize]) -> Result<()> {
        for (&n, ended) in stacks.iter().zip(self.let_wait(stacks).await?) {
            let plan = Plan { ended, resources: Vec::new(), effects: Vec::new() };
            self.stacks[n].planned.replace(Some(Planned { asked: self.stacks[n].request.clone(), plan }));
        }
        Ok(())
    }

    /// The request with the plans of those `earlier` stacks that would start.
    pub(super) fn assuming(&self, request: Request, earlier: impl Iterator<Item = usize>) -> Request {
        let name = |n: usize| {
            let (stack, planned) = (&self.stacks[n], self.stacks[n].planned.borrow());
            let plan = &planned.as_ref()?.plan;
            let starts = self.steps.lock_refusal(plan, stack.request).is_none() && !self.stops_its_cycle(n, plan);
            if !starts || !self.plans_ahead {
                return None;
            }
            let id = plan.ended.output.plan.as_ref()?.id.as_ref()?;
            Some(PlanName { region: &stack.named.region, stack: &stack.named.stack, id }.to_string())
        };
        let plans: BTreeSet<String> = earlier.filter_map(name).collect();
        Request { after_plans: plans.into_iter().collect(), ..request }
    }

    pub(super) fn is_in_cycle(&self, n: usize) -> bool {
        self.group.stacks.get(n).is_some_and(|row| !row.goes_with.is_empty())
    }

    /// Says whether the stack `n` is in a cycle, and this plan of it is not clean.
    fn stops_its_cycle(&self, n: usize, plan: &Plan) -> bool {
        self.is_in_cycle(n) && !result_of(&plan.ended).is_clean_plan()
    }

    /// Shows a plan with which a cycle cannot be deleted, and returns the end of its stack.
    pub(super) fn not_clean(&self, n: usize, plan: Plan) -> Ended {
        show::plan(&plan, &self.stacks[n].for_advice, self.steps.global, self.steps.screen);
        if !plan.ended.is(RunResult::DryRun) {
            return plan.ended;
        }
        let mut ended = self.not_started(n, RunResult::Refused, NOT_CLEAN);
        // With `--yes`, the command saves the data of a refused stack if its end says that some is unsaved.
        ended.output.saving.clone_from(&plan.ended.output.saving);
        ended.output.next_step = Some(step::for_unclean_plan(self.stacks[n].request, &plan.ended.output));
        ended
    }
}
