//! How each named stack has ended. A person reads that at once, and again in a closing table unless all went well. A program gets
//! the lines of JSON in an order that does not depend on which teardown was faster.

use std::cell::{Cell, RefCell};
use std::time::Duration;

use ebb_api::outcome::Outcome;
use ebb_model::cause::detail::Allowing;
use ebb_model::text::count;
use ebb_model::{Request, Scope};
use ebb_render::advice::Occasion;

use super::deleted::{self, Deleted};
use super::progress::Voice;
use super::route::{Followed, Wait};
use super::show;
use super::steps::{Mode, Ready, Steps};
use crate::ended::Ended;
use crate::error::{ExitCode, Result, worse};
use crate::screen::Tone;
use crate::table::{ColumnKind, Status, Table};
use crate::{advice, clock, problems};

enum Stage {
    NotStarted,
    Started,
    /// It runs, and the command does not wait. This is its line of JSON.
    LeftRunning(serde_json::Value),
    Ended(Box<Ended>),
}

struct StackStage<'a> {
    request: &'a Request,
    /// The stacks that have to be deleted first.
    consumers: Vec<usize>,
    stage: RefCell<Stage>,
    is_printed: Cell<bool>,
    /// How long its teardowns have taken.
    took: Cell<Duration>,
}

/// It prints the closing table and what is still in AWS when it is dropped, so also after an error and after Ctrl-C.
pub(super) struct Ends<'a> {
    steps: &'a Steps<'a>,
    entries: Vec<StackStage<'a>>,
    /// For `ebb plan`: how many stacks need no more than their rows in the plan that follows.
    pub(super) rows_in_overview: Cell<usize>,
    /// When people read the advice for a stack.
    pub(super) occasion: Occasion,
}

impl StackStage<'_> {
    /// Returns the exit code of the stack's end, or 0 if it has not ended.
    fn exit_code(&self) -> ExitCode {
        if let Stage::Ended(ended) = &*self.stage.borrow() { ended.output.exit_code } else { 0 }
    }

    fn is_untouched(&self) -> bool {
        matches!(*self.stage.borrow(), Stage::NotStarted)
    }
}

impl<'a> Ends<'a> {
    pub(super) fn new(steps: &'a Steps<'a>, requests: &'a [Request]) -> Self {
        Ends::in_order(steps, requests.iter().map(|request| (request, Vec::new())))
    }

    /// Each request has the numbers of its stack's consumers.
    pub(super) fn in_order(steps: &'a Steps<'a>, stacks: impl Iterator<Item = (&'a Request, Vec<usize>)>) -> Self {
        let entry = |(request, consumers)| StackStage {
            request,
            consumers,
            stage: Stage::NotStarted.into(),
            is_printed: false.into(),
            took: Cell::new(Duration::ZERO),
        };
        Ends { steps, entries: stacks.map(entry).collect(), rows_in_overview: Cell::new(0), occasion: Occasion::End }
    }

    /// Runs a teardown of the stack `n`. `None` if the command does not wait for it.
    pub(super) async fn run(&self, n: usize, ready: &Ready, wait: Wait) -> Result<Option<Ended>> {
        let Steps { route, screen, has_started, .. } = self.steps;
        let voice = match self.entries.len() {
            _ if ready.is_silent => Voice::Silent,
            1 if ready.request.plan.is_none() && ready.request.scope() == Scope::Stack => Voice::WithPlan,
            1 => Voice::Alone,
            _ => Voice::AmongOthers,
        };
        has_started.set(true);
        let before = self.set(n, Stage::Started);
        self.steps.note_unsaved(self.entries[n].request, true);
        let began = clock::now();
        // If the stack has changed since its plan, the advice of that refusal must know of the other stacks' locks.
        let request = ready.request.with_other_locks(&self.entries[n].request.context.other_locks);
        let followed = route.run(&request, wait, voice, screen).await;
        self.entries[n].took.update(|took| took + clock::since(began));
        match followed {
            Ok(Followed::Ended(ended)) => Ok(Some(*ended)),
            Ok(Followed::Running(json)) => {
                problems::print_from_top(&screen.unsaved(ready.request.stack.as_str(), Vec::new()), screen);
                self.set(n, Stage::LeftRunning(json));
                Ok(None)
            }
            Err(error) => {
                if !screen.may_go_on(ready.request.stack.as_str()) {
                    self.set(n, before);
                }
                Err(error)
            }
        }
    }

    /// Records and prints the end of the stack `n`. If no teardown of it has started, one may first record its refusal.
    pub(super) async fn end(&self, n: usize, mut ended: Ended) {
        if self.entries[n].is_untouched() {
            Box::pin(self.steps.record_refusal(self.entries[n].request, &mut ended)).await;
        }
        let has_nothing_to_start = self.steps.has_nothing_to_start(&ended, self.entries[n].request);
        self.end_on(if has_nothing_to_start { Occasion::NothingToStart } else { self.occasion }, n, ended);
    }

    /// Records and prints the end of the stack `n`, with the advice for this occasion.
    pub(super) fn end_on(&self, occasion: Occasion, n: usize, ended: Ended) {
        self.set(n, Stage::Ended(self.tell(n, ended, occasion).into()));
    }

    /// Prints the end of the stack `n` in full, or as a row if it is one of several and deleted. Returns it with the JSON for
    /// programs.
    fn tell(&self, n: usize, ended: Ended, occasion: Occasion) -> Ended {
        let Steps { global, screen, .. } = self.steps;
        let entry = &self.entries[n];
        screen.unsaved(entry.request.stack.as_str(), Vec::new());
        if self.entries.len() == 1 {
            return show::end_in_words(ended, entry.request, occasion, global, screen);
        }
        if let Some(deleted) = self.deleted(entry, &ended).filter(|deleted| deleted.is_row_enough(screen)) {
            let width = self.entries.iter().map(|other| other.request.stack.as_str().len()).max().unwrap_or(0);
            deleted.print_row(width, entry.took.get(), screen);
            return show::for_programs(ended, entry.request, occasion, global);
        }
        screen.gap();
        let ended = show::end_in_words(ended, entry.request, occasion, global, screen);
        screen.gap();
        ended
    }

    /// Returns the end as that of a deleted stack, without the warnings of its shown plan. `None` for any other end.
    fn deleted(&self, entry: &StackStage<'_>, ended: &Ended) -> Option<Deleted> {
        let shown = self.steps.shown.borrow();
        Deleted::from_end(ended, entry.request, shown.get(entry.request.stack.as_str()), self.steps.global)
    }

    pub(super) fn has_ended(&self, n: usize) -> bool {
        matches!(*self.entries[n].stage.borrow(), Stage::Ended(_))
    }

    /// Returns the worst exit code of the stacks that have ended.
    pub(super) fn exit_code(&self) -> ExitCode {
        self.entries.iter().map(StackStage::exit_code).fold(0, worse)
    }

    /// Prints the JSON that waits for the end of an earlier stack.
    pub(super) fn flush(&self) {
        for entry in self.entries.iter().filter(|entry| !entry.is_printed.get()) {
            self.print_json(entry);
        }
    }

    /// Sets the stage of the stack `n`, prints the JSON whose turn has come, and returns the stage before.
    fn set(&self, n: usize, stage: Stage) -> Stage {
        let before = self.entries[n].stage.replace(stage);
        if self.entries.len() > 1 {
            self.steps.note_unstarted(self.entries.iter().filter(|entry| entry.is_untouched()).map(|entry| entry.request));
        }
        while self.next_in_json().is_some_and(|entry| self.print_json(entry)) {}
        before
    }

    /// Returns the stack whose line of JSON is next, or `None` if all are printed. A stack that waits comes right after the one
    /// that it waits for.
    fn next_in_json(&self) -> Option<&StackStage<'a>> {
        let stays = |&other: &usize| self.entries[other].is_printed.get() && self.entries[other].exit_code() != 0;
        let open = || self.entries.iter().filter(|entry| !entry.is_printed.get());
        open().find(|entry| entry.consumers.iter().any(stays)).or_else(|| open().next())
    }

    /// Prints the stack's line of JSON, and returns whether it has one yet.
    fn print_json(&self, entry: &StackStage<'_>) -> bool {
        match &*entry.stage.borrow() {
            Stage::LeftRunning(json) => self.steps.screen.json(json),
            Stage::Ended(ended) => self.steps.screen.json(&ended.to_json()),
            Stage::NotStarted | Stage::Started => return false,
        }
        entry.is_printed.set(true);
        true
    }

    /// Prints one command that allows all refused stacks. Those of the single refusals would replace each other's values.
    fn print_allowing_all(&self) {
        let Steps { global, screen, .. } = self.steps;
        let (mut all, mut refused) = (Allowing::default(), 0);
        for entry in &self.entries {
            if let Stage::Ended(ended) = &*entry.stage.borrow()
                && let Some(allowing) = &ended.output.allowing
            {
                all.add(allowing);
                refused += 1;
            }
        }
        if refused > 1 && global.app_account.is_none() {
            screen.gap();
            screen.command("To allow all of them with one change", &advice::ebb(global).configure(&all.settings()));
            if let Some(settings) = all.settings_with_retained() {
                screen.command("To also allow deleting what they retain", &advice::ebb(global).configure(&settings));
            }
        }
    }

    /// Prints the closing table, with the result of each stack.
    fn print_table(&self) {
        let Steps { global, screen, .. } = self.steps;
        let is_plan = self.steps.mode == Mode::OnlyPlan;
        let status = |entry: &StackStage<'_>| {
            Status::new(match &*entry.stage.borrow() {
                Stage::NotStarted => screen.paint(Tone::Soft, Outcome::NotStarted.words(is_plan)),
                Stage::Started | Stage::LeftRunning(_) => screen.paint(Tone::Note, "started"),
                Stage::Ended(ended) => {
                    let view = show::view(ended, entry.request, global);
                    // The output of a refusal does not tell whether it is that of a plan.
                    let words = if is_plan == view.is_plan { view.headline.as_str() } else { view.outcome.words(is_plan) };
                    screen.paint(view.outcome.tone().into(), words)
                }
            })
        };
        let table = Table::new(&self.entries).column(ColumnKind::Name, "STACK", |entry| Some(entry.request.stack.clone()));
        table.print(&count(self.entries.len(), "stack"), "RESULT", status, screen);
    }
}

impl Drop for Ends<'_> {
    fn drop(&mut self) {
        self.flush();
        let Steps { global, screen, .. } = self.steps;
        let mut all_deleted = Vec::new();
        for entry in &self.entries {
            if let Stage::Ended(ended) = &*entry.stage.borrow() {
                all_deleted.extend(self.deleted(entry, ended));
            }
        }
        let rows = self.rows_in_overview.get() + all_deleted.iter().filter(|deleted| deleted.is_row_enough(screen)).count();
        if self.entries.len() > rows.max(1) && !self.entries.iter().all(StackStage::is_untouched) {
            // The terminal may have echoed ^C.
            if !(0..self.entries.len()).all(|n| self.has_ended(n)) {
                screen.line("");
            }
            screen.gap();
            self.print_table();
        }
        self.print_allowing_all();
        deleted::print_what_stays(&all_deleted, self.entries.len(), global, screen);
    }
}
