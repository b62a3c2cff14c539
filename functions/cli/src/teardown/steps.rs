//! The steps before the teardown of one stack: its plan is made and shown, and a person agrees to it.

use std::cell::{Cell, RefCell};
use std::collections::BTreeMap;

use ebb_api::outcome::Outcome;
use ebb_api::query::Question;
use ebb_engine::RunOutput;
use ebb_model::cause::refusal::Locked;
use ebb_model::cause::warning::WarningKind;
use ebb_model::text::count;
use ebb_model::{Refusal, Request, RunResult, Scope};

use super::route::{Plan, Route, Wait};
use super::show;
use crate::args::Global;
use crate::ended::Ended;
use crate::error::{ExitCode, Result};
use crate::plan::StackPlan;
use crate::screen::Screen;

const NOTHING_TO_START: &str = "With your flags, nothing can be deleted.";

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Mode {
    /// `ebb plan`.
    OnlyPlan,
    Ask,
    /// `--yes`.
    Yes,
    /// `--yes` where a dry run would be outdated or send a mail, so that the command makes none for any stack.
    Blind,
}

#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Layout {
    Alone,
    /// One plan for all stacks follows.
    InOverview,
}

pub(super) struct Steps<'a> {
    pub(super) route: Route,
    pub(super) mode: Mode,
    pub(super) wait: Wait,
    /// Whether the command puts several stacks in order.
    pub(super) has_several: bool,
    pub(super) global: &'a Global,
    pub(super) screen: &'a Screen,
    /// Whether the command has started a teardown.
    pub(super) has_started: Cell<bool>,
    /// By stack, the plans after which a teardown would delete something.
    pub(super) shown: RefCell<BTreeMap<String, StackPlan>>,
}

pub(super) enum Prepared {
    Ready(Box<Ready>),
    Ended(Box<Ended>),
}

pub(super) struct Ready {
    /// It is bound to its plan, if it has one.
    pub(super) request: Request,
    /// The teardown will be refused, so only its end is shown.
    pub(super) is_silent: bool,
}

impl Steps<'_> {
    /// Says whether teardowns start without a plan.
    pub(super) fn is_blind(&self) -> bool {
        self.mode == Mode::Blind
    }

    /// Makes a dry run of the request. With `--yes`, its refusal counts as that of the teardown.
    pub(super) async fn plan(&self, request: &Request) -> Result<Plan> {
        self.dry_run_with(request.clone(), self.mode == Mode::Yes).await
    }

    /// Makes a dry run of the request. Unlike that of a [plan](Self::plan), its refusal does not count as that of a teardown.
    pub(super) async fn dry_run(&self, request: Request) -> Result<Plan> {
        self.dry_run_with(request, false).await
    }

    /// Makes a dry run whose context says whether it stands for a teardown, and whether the stack is one of several.
    async fn dry_run_with(&self, mut request: Request, is_plan_of_teardown: bool) -> Result<Plan> {
        request.context.is_plan_of_teardown = is_plan_of_teardown;
        request.context.is_one_of_several = self.has_several;
        self.route.plan(&request, self.screen).await
    }

    /// Whether the overview of several stacks says enough of this plan.
    pub(super) fn is_row_enough(&self, plan: &StackPlan) -> bool {
        plan.view.outcome == Outcome::Deleted && !self.screen.is_verbose
    }

    /// Prints the plan unless its row in the overview is enough, and remembers it unless it is refused.
    fn print(&self, plan: &Plan, request: &Request, layout: Layout) {
        let Some(known) = show::stack_plan(plan, request, self.global) else { return };
        if layout == Layout::Alone || !self.is_row_enough(&known) {
            show::plan(plan, request, self.global, self.screen);
        }
        if known.view.outcome != Outcome::Refused {
            self.shown.borrow_mut().insert(request.stack.clone(), known);
        }
    }

    /// Shows a plan that no teardown follows. Its end has the exit code that the teardown would have.
    pub(super) fn show(&self, plan: Plan, request: &Request, layout: Layout) -> Ended {
        self.print(&plan, request, layout);
        let mut ended = plan.ended;
        if self.has_nothing_to_start(&ended, request) {
            self.screen.text("", NOTHING_TO_START);
        }
        ended.output.exit_code = foreseen(&ended, request);
        ended
    }

    /// Whether the command ends at a plan in which every leftover stays.
    pub(super) fn has_nothing_to_start(&self, ended: &Ended, request: &Request) -> bool {
        // After `ebb plan`, a program may follow the first of `nextInputs` whatever the plan says.
        let is_for_person = self.mode == Mode::Ask || self.mode == Mode::OnlyPlan && !self.screen.is_json;
        is_for_person && request.scope() == Scope::Leftovers && ended.is(RunResult::DryRun) && deletes_nothing(ended)
    }

    /// Makes the `plan` unless there is one, shows it, and asks.
    pub(super) async fn prepare(&self, request: &Request, plan: Option<Plan>) -> Result<Prepared> {
        let prepared = match plan {
            _ if self.is_blind() => {
                let mut request = request.clone();
                request.context.is_own_plan = !self.route.is_by_event() && self.can_show_own_plan(&request);
                Prepared::Ready(Ready { request, is_silent: false }.into())
            }
            Some(plan) => self.review(request, plan, Layout::Alone)?,
            None if let Some(request) = self.without_plan(request).await => {
                return Ok(Prepared::Ready(Ready { request, is_silent: false }.into()));
            }
            None => self.review(request, self.plan(request).await?, Layout::Alone)?,
        };
        if matches!(&prepared, Prepared::Ready(ready) if !ready.is_silent) {
            self.confirm(request).await?;
            self.screen.line("");
        }
        Ok(prepared)
    }

    /// Says whether the teardown can show its own plan. A command that does not wait for it would show none. The plan of leftovers
    /// also chooses among them, and the plans of several stacks give their order.
    fn can_show_own_plan(&self, request: &Request) -> bool {
        self.wait == Wait::UntilEnded && !self.has_several && request.scope() == Scope::Stack
    }

    /// Returns the request with its region, if its teardown needs no dry run. With `--yes`, no one reads a plan before the deletes.
    async fn without_plan(&self, request: &Request) -> Option<Request> {
        let Route::Direct(app) = &self.route else { return None };
        if self.mode != Mode::Yes || !self.can_show_own_plan(request) {
            return None;
        }
        let _busy = self.screen.busy(format!("Checking {}", request.stack));
        let region: Option<String> = app.ask(&Question::Check { input: request.to_json().to_string() }).await.ok()?;
        let mut request = Request { region: Some(region?), ..request.clone() };
        request.context.is_own_plan = true;
        Some(request)
    }

    /// Shows the plan, and says whether a teardown can follow.
    pub(super) fn review(&self, request: &Request, plan: Plan, layout: Layout) -> Result<Prepared> {
        if let Some(refusal) = self.lock_refusal(&plan, request) {
            return Ok(Prepared::Ended(refusal.into()));
        }
        if !plan.ended.is(RunResult::DryRun) {
            return Ok(Prepared::Ended(plan.ended.into()));
        }
        let (asks, is_refused) = (self.mode == Mode::Ask, foreseen(&plan.ended, request) == RunResult::Refused.exit_code());
        // With --yes the teardown itself refuses, so that Ebb's administrator hears of it. Its plan lets it delete nothing.
        let is_silent = is_refused && !asks && self.wait == Wait::UntilEnded;
        if !is_silent {
            self.print(&plan, request, layout);
        }
        if asks && is_refused {
            return Ok(Prepared::Ended(as_refusal(plan.ended).into()));
        }
        if self.has_nothing_to_start(&plan.ended, request) {
            self.screen.text("", NOTHING_TO_START);
            let mut ended = plan.ended;
            ended.output.exit_code = foreseen(&ended, request);
            return Ok(Prepared::Ended(ended.into()));
        }
        if !is_silent && request.scope() == Scope::Leftovers {
            show::choices(&plan.ended, request, self.global, self.screen);
        }
        Ok(Prepared::Ready(Ready { request: plan.bind(request)?, is_silent }.into()))
    }

    /// Returns the refusal if the command would ask although the plan has found the stack locked. Nobody should type the name for
    /// a teardown that the lock will refuse.
    pub(super) fn lock_refusal(&self, plan: &Plan, request: &Request) -> Option<Ended> {
        if self.mode == Mode::Ask { refused_by_lock(&plan.ended, request) } else { None }
    }

    /// Whether the command would leave nothing of the stack's state.
    pub(super) fn would_delete(&self, plan: &Plan, request: &Request) -> bool {
        foreseen(&plan.ended, request) == 0 && self.lock_refusal(plan, request).is_none()
    }

    /// Asks for the stack's name, and fails after any other answer. Does nothing unless the mode is `Ask`.
    pub(super) async fn confirm(&self, request: &Request) -> Result<()> {
        if self.mode != Mode::Ask {
            return Ok(());
        }
        let stack = request.stack.as_str();
        let purpose = if request.scope() == Scope::Leftovers { "continue".to_owned() } else { format!("tear down {stack}") };
        let unchanged = if self.has_started.get() { "nothing more" } else { "nothing" };
        self.screen.confirm_or_change(unchanged, &purpose, stack).await
    }

    /// Asks one question for all. Whoever answers with the name of one stack is asked for each of the others.
    pub(super) async fn confirm_all(&self, requests: &[&Request]) -> Result<()> {
        let mut open = requests.to_vec();
        if self.mode == Mode::Ask && requests.len() > 1 {
            let all = count(requests.len(), "stack");
            let names: Vec<&str> = requests.iter().map(|request| request.stack.as_str()).collect();
            let typed = self.screen.ask("nothing", &format!("tear down {all}"), &all, &names).await?;
            open.retain(|request| typed != all && typed != request.stack.as_str());
        }
        for request in open {
            self.confirm(request).await?;
        }
        Ok(())
    }

    /// Lets an early end of `ebb destroy` name the stacks of these requests.
    pub(super) fn note_unstarted<'r>(&self, requests: impl Iterator<Item = &'r Request>) {
        if self.mode != Mode::OnlyPlan {
            self.screen.never_started(requests.map(|request| request.stack.clone()).collect());
        }
    }
}

/// The exit code of the teardown that would follow a dry run.
fn foreseen(dry_run: &Ended, request: &Request) -> ExitCode {
    let output = &dry_run.output;
    if output.plan.is_some() { Outcome::from_teardown(output, request, "").exit_code() } else { dry_run.output.exit_code }
}

/// Turns a dry run into the refusal that its guarded resources would cause.
fn as_refusal(mut dry_run: Ended) -> Ended {
    let result = RunResult::Refused;
    dry_run.output = RunOutput { result, exit_code: result.exit_code(), refusal: Some(Refusal::Guarded), ..dry_run.output };
    dry_run
}

/// Whether a dry run has found that every resource stays. There is then nothing to agree to.
fn deletes_nothing(dry_run: &Ended) -> bool {
    let RunOutput { plan, counts, .. } = dry_run.output.clone();
    plan.zip(counts).is_some_and(|(plan, counts)| counts.retained + counts.left() == plan.resources)
}

/// How the teardown would end, if its dry run has found the stack locked and the request does not wait.
pub(super) fn refused_by_lock(dry_run: &Ended, request: &Request) -> Option<Ended> {
    // The teardown checks the imports before it tries to take the lock.
    if dry_run.is(RunResult::ActiveImports) || request.options.lock_wait > 0 {
        return None;
    }
    let RunOutput { stack, region, account, locked, saving, mut warning_kinds, .. } = dry_run.output.clone();
    let holder = warning_kinds.remove(&WarningKind::Locked)?;
    let locked = locked.or_else(|| Some(Box::new(Locked { stack: request.stack.clone(), teardown: None })));
    let output = RunOutput { stack, region, account, locked, saving, ..RunOutput::new(RunResult::LockHeld, holder) };
    Some(Ended::new(output, dry_run.execution.as_str()))
}
