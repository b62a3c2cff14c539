//! The progress of a sweep or its plan: the choice as soon as it is made, the notice, and each stack when it ends.

use std::collections::HashSet;
use std::time::Duration;

use aws_sdk_sfn::types::{ExecutionListItem, ExecutionStatus};
use ebb_api::outcome::Outcome;
use ebb_api::progress::waits::{ChosenBySweep, SweepChoice};
use ebb_api::query::Question;
use ebb_engine::sweep::payload::{ReadResultRequest, StackResult};
use ebb_model::request::SWEEP_DRY_RUN_PREFIX;
use ebb_model::text::{count, sentence};
use ebb_model::{Instant, RequestOption, run_id, text};
use futures::future::join_all;

use super::notice;
use super::waits::Waits;
use crate::app::{App, Machine};
use crate::clock;
use crate::executions::{self, Execution};
use crate::problems::Places;
use crate::screen::{Live, Screen, Tone};

/// How many stacks a line names, and how many ends a terminal shows.
const MAX_NAMES: usize = 5;
/// How long the choice is delayed for an account that has not made its own.
const PATIENCE: Duration = Duration::from_secs(20);

pub(super) struct SweepDisplay<'a> {
    execution: &'a Execution,
    app: &'a App,
    screen: &'a Screen,
    live: Live<'a>,
    /// `None` until Step Functions knows the execution.
    started: Option<Started>,
    /// `None` until the sweep has chosen.
    choice: Option<Vec<ChosenBySweep>>,
    /// The executions whose end is shown.
    ended: HashSet<String>,
    /// A line for each of them, the latest last.
    ends: Vec<String>,
    waits: Waits,
}

#[derive(Clone)]
struct Started {
    sweep_id: String,
    notice_until: Option<Instant>,
}

/// An execution that the sweep has started.
struct Teardown {
    arn: String,
    /// Cut, if its name is very long.
    stack: String,
    status: ExecutionStatus,
}

impl Teardown {
    /// Returns the teardowns that this sweep has started. Those that run are in the order of their starts, and the others in that
    /// of their ends. `listed` has the latest start first.
    fn among(listed: &[ExecutionListItem], sweep_id: &str) -> Vec<Teardown> {
        let mut items = Vec::from_iter(listed.iter().rev());
        items.sort_by_key(|item| item.stop_date);
        items.into_iter().filter_map(|item| Teardown::from_listed(item, sweep_id)).collect()
    }

    /// Returns the teardown, or `None` if this sweep has not started the execution. Its name is
    /// `{sweep}-{location}.{number}-{stack}`.
    fn from_listed(item: &ExecutionListItem, sweep_id: &str) -> Option<Teardown> {
        let name = item.name().strip_prefix(SWEEP_DRY_RUN_PREFIX).unwrap_or(item.name());
        let (_, stack) = name.strip_prefix(sweep_id)?.strip_prefix('-')?.split_once('-')?;
        Some(Teardown { arn: item.execution_arn().to_owned(), stack: stack.to_owned(), status: item.status().clone() })
    }
}

impl<'a> SweepDisplay<'a> {
    pub(super) fn new(execution: &'a Execution, app: &'a App, screen: &'a Screen) -> Self {
        SweepDisplay {
            execution,
            app,
            screen,
            live: screen.busy("Choosing the stacks"),
            started: None,
            choice: None,
            ended: HashSet::new(),
            ends: Vec::new(),
            waits: Waits::new(),
        }
    }

    fn is_plan(&self) -> bool {
        self.execution.request["dryRun"] == true
    }

    /// Asks how far the sweep is, and shows what is new. The end of the sweep says everything, so an error here only hides the
    /// progress.
    pub(super) async fn look(&mut self) {
        if self.started.is_none() {
            self.started = self.read_start().await;
        }
        let Some(Started { sweep_id, notice_until }) = self.started.clone() else { return };
        let notice_until = notice_until.filter(|until| *until > clock::now());
        let teardowns = self.teardowns(&sweep_id).await;
        if self.choice.is_none() {
            self.read_choice(!teardowns.is_empty(), notice_until).await;
        }
        let (running, ended): (Vec<Teardown>, Vec<Teardown>) =
            teardowns.into_iter().partition(|one| one.status == ExecutionStatus::Running);
        self.show_ends(&ended).await;
        self.show_waits(&running).await;
        match notice_until {
            Some(until) if running.is_empty() && ended.is_empty() => self.live.says(notice::waiting(self.chosen(), until)),
            _ if self.choice.is_none() && running.is_empty() && ended.is_empty() => {}
            _ => self.show_running(&running),
        }
    }

    /// Prints the ends that a pipe has not had yet. The last teardowns end together with the sweep. A log that has a line for the
    /// others gets theirs, too.
    pub(super) async fn finish(&mut self) {
        if !self.screen.is_live()
            && !self.ended.is_empty()
            && let Some(started) = self.started.clone()
        {
            let mut teardowns = self.teardowns(&started.sweep_id).await;
            teardowns.retain(|one| one.status != ExecutionStatus::Running);
            self.show_ends(&teardowns).await;
        }
    }

    /// Reads the sweep's ID and the end of its notice, or returns `None` if Step Functions does not say them yet.
    async fn read_start(&self) -> Option<Started> {
        let own = executions::describe(self.app, &self.execution.arn).await.ok()??;
        let hours = own.input["noticeHours"].as_u64().filter(|hours| *hours > 0 && !self.is_plan());
        let notice_until = hours.map(|hours| own.started_at + Duration::from_secs(hours.saturating_mul(3_600)));
        Some(Started { sweep_id: run_id(&own.arn, own.started_at), notice_until })
    }

    /// Returns the sweep's teardowns among the latest 1,000 executions, or none after an error.
    async fn teardowns(&self, sweep_id: &str) -> Vec<Teardown> {
        let call = self.app.sfn.list_executions().state_machine_arn(self.app.machine(Machine::Teardown)).max_results(1000);
        let Ok(listed) = call.send().await else { return Vec::new() };
        Teardown::among(listed.executions(), sweep_id)
    }

    fn chosen(&self) -> &[ChosenBySweep] {
        self.choice.as_deref().unwrap_or_default()
    }

    /// Asks which stacks the sweep has chosen, and shows and stores them. It does nothing while an account may still choose in
    /// time.
    async fn read_choice(&mut self, has_begun: bool, notice_until: Option<Instant>) {
        let question = Question::SweepChoice { execution: self.execution.arn.clone() };
        let Ok(SweepChoice { stacks, unread }) = self.app.ask(&question).await else { return };
        let is_late = !stacks.is_empty() && clock::since(self.execution.started_at) > PATIENCE;
        if unread > 0 && !has_begun && !is_late {
            return;
        }
        match notice_until {
            _ if stacks.is_empty() => {}
            Some(until) if !has_begun => notice::show(&stacks, until, self.execution, self.app, self.screen),
            _ if self.is_plan() => {
                let lead = format!("Checking {}: ", count(stacks.len(), "stack"));
                self.screen.text(&lead, text::first(&names(&stacks), MAX_NAMES, ", "));
            }
            _ => {}
        }
        if unread > 0 {
            self.screen.warn(format!(
                "Ebb does not know what the sweep has chosen in {}, which may add stacks",
                count(unread, "account")
            ));
        }
        self.choice = Some(stacks);
    }

    /// Records a line for each teardown that has newly ended, and prints it if the output is not live.
    async fn show_ends(&mut self, ended: &[Teardown]) {
        let new: Vec<&Teardown> = ended.iter().filter(|one| !self.ended.contains(&one.arn)).collect();
        let lines = join_all(new.iter().map(|one| self.end(one))).await;
        for (teardown, line) in new.into_iter().zip(lines) {
            let Some(line) = line else { continue };
            if !self.screen.is_live() {
                self.screen.line(&line);
            }
            self.ended.insert(teardown.arn.clone());
            self.ends.push(line);
        }
    }

    /// Returns the line on how a teardown has ended, or `None` if Step Functions does not say yet why it has failed.
    async fn end(&self, teardown: &Teardown) -> Option<String> {
        let line = |tone: Tone, word: &str, rest: &str| format!("  {}  {}{rest}", self.screen.paint(tone, word), teardown.stack);
        if self.is_plan() {
            // What the check has found follows in the plan, once for all stacks.
            return Some(line(Tone::Soft, "checked", ""));
        }
        if teardown.status == ExecutionStatus::Succeeded {
            return Some(line(Tone::Good, "ended ", ""));
        }
        let Execution { end, request, .. } = executions::describe(self.app, &teardown.arn).await.ok()??;
        let end = end?;
        let output = end.output.and_then(|output| serde_json::from_str(&output).ok());
        let found = StackResult::read(&ReadResultRequest { n: 0, step: 0, output, error: end.error, cause: end.cause });
        let outcome = Outcome::from_result(found.result, found.refusal, true);
        Some(match found.is_held() && request[RequestOption::GoesWith].is_array() {
            true => line(Tone::Note, "waits ", ": other stacks of its cycle still use a part of it"),
            false => line(outcome.tone().into(), outcome.words(false), ""),
        })
    }

    /// Prints the new waits of the running teardowns, unless the sweep is a dry run.
    async fn show_waits(&mut self, running: &[Teardown]) {
        let deleting = if self.is_plan() { &[] } else { running };
        let teardowns = deleting.iter().map(|one| (one.arn.as_str(), one.stack.as_str()));
        let teardowns: Vec<_> = teardowns.collect();
        for wait in self.waits.news(&teardowns, self.app).await {
            self.screen.text("", sentence(&wait));
        }
    }

    /// Updates the live lines: how many teardowns have ended, which ones run, and the latest ends.
    fn show_running(&self, running: &[Teardown]) {
        let (done, doing) = if self.is_plan() { ("checked", "checking") } else { ("ended", "tearing down") };
        // A stack of a cycle can have two teardowns.
        let mut summary = match (self.ended.len(), self.chosen().len()) {
            (ended, all) if all > 0 && ended <= all => format!("{ended} of {all} {done}"),
            (ended, _) => format!("{ended} {done}"),
        };
        if !running.is_empty() {
            let names = Vec::from_iter(running.iter().map(|one| one.stack.clone()));
            summary += &format!("; {doing} {}", text::first(&names, MAX_NAMES, ", "));
        }
        self.live.says([vec![summary.clone()], self.waits.current(MAX_NAMES)].concat().join(". "));
        let latest = self.ends.iter().skip(self.ends.len().saturating_sub(MAX_NAMES)).cloned();
        self.live.show(&Vec::from_iter([summary].into_iter().chain(latest)));
    }
}

/// Returns the stacks' names, with the region and the account only where stacks differ in them.
fn names(stacks: &[ChosenBySweep]) -> Vec<String> {
    let places = Places::among(stacks.iter().map(|one| [one.region.as_str(), one.account.as_str()]));
    stacks.iter().map(|one| text::display(&format!("{}{}", one.stack, places.suffix(&one.region, &one.account)))).collect()
}

#[cfg(test)]
mod tests {
    use aws_sdk_sfn::primitives::DateTime;

    use super::*;

    fn ended(name: &str, start: i64, stop: i64) -> ExecutionListItem {
        let item = ExecutionListItem::builder().execution_arn(name).state_machine_arn("m").name(name);
        let item = item.start_date(DateTime::from_secs(start)).stop_date(DateTime::from_secs(stop));
        item.status(ExecutionStatus::Succeeded).build().unwrap()
    }

    #[test]
    fn teardowns_are_shown_in_the_order_of_their_ends() {
        let listed = [ended("s-0.2-Last", 6, 7), ended("s-0.1-Quick", 2, 3), ended("s-0.0-Slow", 1, 5)];
        let stacks = Vec::from_iter(Teardown::among(&listed, "s").into_iter().map(|one| one.stack));
        assert_eq!(stacks, ["Quick", "Slow", "Last"]);
    }
}
