//! Runs one sweep for several previews. While it runs, the command asks GitHub every 30 seconds, and stores the answers. The sweep reads
//! them before each stack.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_api::progress::waits::{ChosenBySweep, SweepChoice};
use ebb_api::query::Question;
use ebb_engine::previews::closed::{ClosedPreview, ClosedPreviews, JudgedStack, sweep_name};
use ebb_engine::previews::next::Orders;
use ebb_engine::previews::progress::Step;
use ebb_engine::sweep::Select;
use ebb_engine::sweep::summary::SweepOutput;
use ebb_model::request::json::set;
use ebb_model::{Instant, Request, RunResult, StackRef, text};
use ebb_render::advice::sweep::Commands;
use ebb_render::previews::Swept;
use futures::{StreamExt, stream};
use serde_json::Value;

use super::Job;
use super::look::ASKED_AT_ONCE;
use super::queue::Back;
use super::work::Work;
use crate::app::Machine;
use crate::clock;
use crate::error::{Error, Result};
use crate::executions::Execution;
use crate::screen::GoesOn;

pub(super) const ASK_EVERY: Duration = Duration::from_secs(30);

impl Job<'_> {
    /// Returns the dry run that binds the preview's sweep, if a person has agreed to one.
    pub(super) fn plan_for(&self, step: Step, work: &Work) -> Option<String> {
        if step == Step::Stacks { self.planned(work)?.plan.clone() } else { None }
    }

    pub(super) fn to_sweep(&self, step: Step, work: &Work) -> Vec<JudgedStack> {
        self.orders.get().to_sweep(step, &work.case.preview)
    }

    pub(super) async fn sweep(&self, step: Step, mut works: Vec<Work>, plan: Option<String>) -> Back {
        // Those that have waited for their turn may be open again.
        for work in
            works.iter_mut().filter(|work| work.case.known().is_some_and(|known| clock::since(known.asked_at) > ASK_EVERY))
        {
            work.case.answer = Some(self.ask_github(work.number()).await);
            work.is_stored = false;
        }
        let (mut works, others): (Vec<Work>, Vec<Work>) =
            works.into_iter().partition(|work| work.case.is_due() && !self.is_stopped());
        let held = self.take_held_elsewhere(&mut works).await;
        let mut back = match self.run_sweep(step, &mut works, plan).await {
            Err(error) => Back::failed(works, &error),
            Ok(()) if self.is_real() && !works.is_empty() => self.see_again(works).await,
            Ok(()) => Back { going_on: works, ..Back::default() },
        };
        back.going_on.extend(others);
        back.ended.extend(held);
        back
    }

    async fn run_sweep(&self, step: Step, works: &mut [Work], plan: Option<String>) -> Result<()> {
        let Some(repository) = works.iter().find_map(|work| work.case.known()).map(|known| known.pull.repository.id) else {
            return Ok(());
        };
        if self.is_real() && works.iter().any(|work| !work.is_stored) {
            self.store_answers(works).await?;
        }
        let request = self.request(step, repository, works, plan)?;
        let execution = Execution::new(self.app, Machine::Sweep, &request);
        let _busy = self.screen.busy(self.progress(step, works));
        let what = "the teardowns that have begun continue in AWS. After two minutes, no other one begins".to_owned();
        self.screen.goes_on_for(execution.name(), self.is_real().then(|| GoesOn { what, ..execution.goes_on(self.app) }));
        execution.start(self.app).await?;
        let mut asked_at =
            works.iter().filter_map(|work| work.case.known()).map(|known| known.asked_at).min().unwrap_or(Instant::EPOCH);
        let ask_again = async || {
            clock::sleep(ASK_EVERY.saturating_sub(clock::since(asked_at))).await;
            asked_at = clock::now();
            self.ask_again(works).await;
        };
        let ended = execution.wait::<SweepOutput>(self.app, ask_again).await?;
        self.screen.goes_on_for(execution.name(), None);
        let mut output = if self.is_real() { ended.output } else { ended.into_plan()?.output };
        let mut planned = Vec::new();
        if output.result == RunResult::Interrupted {
            self.orders.update(|orders| Orders { is_stopped: true, ..orders });
            planned = self.chosen_by(&execution).await;
        }
        if let Err(error) = crate::sweep::confirm::complete(&mut output, &request, self.app).await {
            // A plan without all of its stacks must not get a yes. After a real run, the next look shows what is left.
            if !self.is_real() {
                return Err(error);
            }
        }
        let output = output.with_short_names();
        let commands = Commands::from_input(self.words.ebb.clone(), &request.to_string(), &execution.arn, execution.started_at);
        for work in works {
            let stacks = self.to_sweep(step, work).into_iter().map(|one| StackRef { stack: one.stack, region: one.region });
            let stacks = BTreeSet::from_iter(stacks);
            let mut swept = Swept::for_stacks(&output, &stacks, commands.as_ref());
            swept.note_stopped(&planned, &stacks);
            swept.note_wait(&output, &stacks, |name| self.patterns.numbers(name).iter().any(|other| *other != work.number()));
            work.note(step, output.end_for(&stacks), swept, &execution.arn, output.plan.as_deref());
        }
        if !self.deletes_everything() {
            Swept::shared_warnings(&output).into_iter().for_each(|warning| self.warn(warning));
        }
        Ok(())
    }

    /// Returns the stacks that a stopped sweep had chosen. There are none if it was stopped before that, or if Ebb does not answer.
    async fn chosen_by(&self, sweep: &Execution) -> Vec<ChosenBySweep> {
        let choice = self.app.ask::<SweepChoice>(&Question::SweepChoice { execution: sweep.arn.clone() }).await;
        choice.map(|choice| choice.stacks).unwrap_or_default()
    }

    /// An answer that does not arrive or is not stored grows old, and the sweep then starts no stack of that preview. That also ends
    /// the run's other sweeps after a stop.
    async fn ask_again(&self, works: &mut [Work]) {
        if !self.is_real() || self.is_stopped() {
            return;
        }
        let asks = Vec::from_iter(works.iter().map(|work| self.ask_github(work.number())));
        let answers: Vec<_> = stream::iter(asks).buffered(ASKED_AT_ONCE).collect().await;
        for (work, answer) in works.iter_mut().zip(answers) {
            if answer.is_ok() {
                work.case.answer = Some(answer);
            }
        }
        self.store_answers(works).await.ok();
    }

    fn request(&self, step: Step, repository: u64, works: &[Work], plan: Option<String>) -> Result<Value> {
        let delete = self.delete.ok_or_else(|| Error::new("a list deletes nothing"))?;
        let mut previews = Vec::new();
        for work in works {
            let made_within = work.within.ok_or_else(|| Error::new("a preview that is not due has no teardown"))?;
            previews.push(ClosedPreview { number: work.number(), made_within, stacks: self.to_sweep(step, work) });
        }
        let closed =
            ClosedPreviews { repository, scope: self.scope.clone(), deletes_everything: delete.delete_everything, previews };
        let regions = Vec::from_iter(self.which.at.stack_region.clone());
        let select = Select { stacks: closed.roots(), regions, closed: Some(Box::new(closed)), ..Select::default() };
        let name = sweep_name(self.number);
        let options = if step == Step::Leftovers { delete.options_for_leftovers() } else { delete.options() };
        let confirm = self.is_real().then(|| name.clone());
        let mut request = Request { confirm, dry_run: !self.is_real(), plan, options, ..self.place.request() }.to_json();
        set(&mut request, "name", name);
        set(&mut request, "select", select);
        Ok(request)
    }

    fn progress(&self, step: Step, works: &[Work]) -> String {
        let numbers = Vec::from_iter(works.iter().map(|work| work.number().to_string()));
        let verb = if self.is_real() { "Deleting" } else { "Checking" };
        let (what, of) = match (step, works.len()) {
            (Step::Leftovers, 1) => ("leftovers", "request"),
            (Step::Leftovers, _) => ("leftovers", "requests"),
            (_, 1) => ("preview", "request"),
            _ => ("previews", "requests"),
        };
        format!("{verb} the {what} of pull {of} {}", text::first(&numbers, 10, ", "))
    }
}
