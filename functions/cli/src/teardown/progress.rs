//! The progress of a teardown: a bar and the slowest deletes on a terminal, a line for each resource in a pipe.

use std::cmp::Reverse;
use std::collections::HashMap;
use std::time::Duration;

use ebb_api::progress::{ResourceProgress, RunProgress};
use ebb_api::query::{Place, Question};
use ebb_engine::stored::record::Counts;
use ebb_engine::{RunOutput, Status};
use ebb_model::request::label;
use ebb_model::request::label::ShortNames;
use ebb_model::text::sentence;
use ebb_model::time::words::{duration, roughly};
use ebb_model::{Instant, Request, text};

use crate::app::App;
use crate::error::Result;
use crate::plan::{StackPlan, known_as, print_of_teardown, short_names};
use crate::screen::{Live, Screen, Tone};
use crate::{clock, waits};

const BAR: usize = 24;
const MAX_ACTIVE: usize = 5;
const BEFORE_THE_LOCK: &str = "Checking the request and taking the lock";

/// How the command shows the progress of a teardown.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(super) enum Voice {
    Alone,
    /// The command has shown no plan, so the teardown's own comes first.
    WithPlan,
    /// Each line names the stack.
    AmongOthers,
    /// No resource gets a line.
    Silent,
}

pub(crate) struct TeardownDisplay<'a> {
    stack: String,
    /// The request's region and place, for the title of the plan.
    region: Option<String>,
    place: Place,
    names: ShortNames,
    voice: Voice,
    /// When a request with `lockWait` gives up.
    lock_until: Option<Instant>,
    screen: &'a Screen,
    live: Live<'a>,
    /// The status that each resource had in its last line. It can still change: a run deletes a retained key when it learns that
    /// the key's data is gone, and it calls a failed delete once more.
    settled: HashMap<String, Status>,
    has_warned: bool,
    /// What the teardown waits for, other than AWS.
    wait: Option<String>,
    asked_at: Instant,
    printed_waits: waits::PrintedWaits,
}

impl<'a> TeardownDisplay<'a> {
    pub(crate) fn new(request: &Request, started_at: Instant, screen: &'a Screen) -> Self {
        let lock_wait = Some(request.options.lock_wait).filter(|seconds| *seconds > 0);
        TeardownDisplay {
            stack: text::display(&request.stack),
            region: request.region.clone(),
            place: Place::from_request(request),
            names: ShortNames::default(),
            voice: Voice::Alone,
            lock_until: lock_wait.map(|seconds| started_at + Duration::from_secs(seconds)),
            screen,
            live: screen.busy(BEFORE_THE_LOCK),
            settled: HashMap::new(),
            has_warned: false,
            wait: None,
            asked_at: clock::now(),
            printed_waits: waits::PrintedWaits::default(),
        }
    }

    /// Sets whether the progress is shown alone, among that of other stacks, or not at all.
    pub(super) fn with_voice(self, voice: Voice) -> Self {
        if voice == Voice::AmongOthers {
            self.live.is_about(&self.stack);
        }
        TeardownDisplay { voice, ..self }
    }

    /// Whether the plan is still to be shown, or the teardown has settled resources since the last look, and each gets a line.
    pub(super) fn lacks_lines(&self, end: &RunOutput) -> bool {
        if self.voice == Voice::WithPlan {
            return !end.result.is_refusal();
        }
        let with = |status: Status| self.settled.values().filter(|shown| **shown == status).count();
        let [deleted, retained, skipped, failed, blocked] =
            [Status::Deleted, Status::Retained, Status::Skipped, Status::Failed, Status::Blocked].map(with);
        self.lists_all() && end.counts != Some(Counts { deleted, retained, skipped, failed, blocked })
    }

    /// Says whether each settled resource gets a line: in a pipe or with `--verbose`, unless the voice is silent or the plan is
    /// still to come.
    fn lists_all(&self) -> bool {
        matches!(self.voice, Voice::Alone | Voice::AmongOthers) && (!self.screen.is_live() || self.screen.is_verbose)
    }

    /// What stands before a text about this teardown.
    fn lead(&self) -> String {
        if self.voice == Voice::AmongOthers { format!("{}: ", self.stack) } else { String::new() }
    }

    /// Asks the installation how far the teardown is, and what it waits for.
    pub(crate) async fn look(&mut self, execution: &str, app: &App) {
        let question = Question::Progress { execution: execution.to_owned(), with_plan: self.voice == Voice::WithPlan };
        let progress = app.ask::<Option<RunProgress>>(&question).await;
        if let Ok(Some(RunProgress { plan: Some(plan), .. })) = &progress {
            let known = StackPlan {
                stack: self.stack.clone(),
                region: self.region.clone().unwrap_or_default(),
                account: app.account_of(&self.place).to_owned(),
                ..StackPlan::default()
            };
            print_of_teardown(&known.with_record(&plan.resources, &plan.effects), self.screen);
            self.voice = Voice::Alone;
        }
        let may_wait = self.wait.is_some() || self.lock_until.is_some() && matches!(progress, Ok(None));
        if may_wait || clock::since(self.asked_at) > waits::ASK_EVERY {
            let wait = waits::what_teardown_waits_for(execution, app).await;
            if wait != self.wait
                && let Some(new) = wait.as_ref()
            {
                self.screen.text(&self.lead(), sentence(new));
            }
            (self.wait, self.asked_at) = (wait, clock::now());
        }
        self.update(progress);
    }

    /// Shows the progress, or what the teardown waits for. An error hides the progress, but not the end.
    pub(crate) fn update(&mut self, progress: Result<Option<RunProgress>>) {
        match progress {
            Ok(Some(progress)) => self.show(&progress),
            Ok(None) => {
                let until = self.lock_until.map(|until| format!(", for which it waits at most until {}", clock::when(until)));
                self.live.says(format!("{BEFORE_THE_LOCK}{}", until.unwrap_or_default()));
            }
            Err(error) => {
                if !std::mem::replace(&mut self.has_warned, true) {
                    self.screen.warn(format!("the progress cannot be read: {error}"));
                }
                self.live.says("Waiting for the end".to_owned());
            }
        }
        if let Some(wait) = &self.wait {
            self.live.says(wait.clone());
        }
    }

    /// Prints the resources that have newly settled and the new waits, and updates the bar.
    fn show(&mut self, RunProgress { resources, time_left, .. }: &RunProgress) {
        let screen = self.screen;
        self.names = short_names(&self.stack, resources);
        for resource in resources.iter().filter(|resource| resource.status.is_settled()) {
            let is_shown = self.lists_all() || resource.status == Status::Failed;
            if self.settled.insert(resource.id.clone(), resource.status) != Some(resource.status) && is_shown {
                self.print(resource);
            }
        }
        for wait in self.printed_waits.news(&self.stack, resources) {
            screen.text(&self.lead(), sentence(&wait));
        }
        let with = |status: Status| resources.iter().filter(|resource| resource.status == status).count();
        let (deleted, all) = (with(Status::Deleted), resources.len() - with(Status::Retained));
        let mut active: Vec<_> =
            resources.iter().filter(|one| matches!(one.status, Status::InFlight | Status::InProgress)).collect();
        active.sort_by_key(|resource| Reverse(resource.took));
        if deleted == 0 && active.is_empty() {
            return self.live.says("Checking for deletion protection and data".to_owned());
        }
        let left = time_left
            .filter(|left| *left >= Duration::from_secs(10))
            .map_or_default(|left| format!(", about {} left", roughly(left)));
        let (summary, filled) = (format!("{deleted} of {all} deleted{left}"), BAR * deleted / all.max(1));
        let bar = screen.paint(Tone::Good, "█".repeat(filled)) + &screen.paint(Tone::Soft, "░".repeat(BAR - filled));
        let mut lines = vec![format!("{bar}  {summary}")];
        lines.extend(
            active.iter().take(MAX_ACTIVE).map(|resource| format!("  {}{}", self.what(resource).join(" "), why(resource))),
        );
        if active.len() > MAX_ACTIVE {
            lines.push(screen.paint(Tone::Soft, format!("  and {} more at the same time", active.len() - MAX_ACTIVE)));
        }
        let names: Vec<String> =
            active.iter().map(|resource| known_as(resource, &self.stack, &self.names) + &why(resource)).collect();
        let deleting =
            if names.is_empty() { String::new() } else { format!("; deleting {}", text::first(&names, MAX_ACTIVE, ", ")) };
        self.live.says(summary + &deleting);
        self.live.show(&lines);
    }

    /// Prints the line of a settled resource.
    fn print(&self, resource: &ResourceProgress) {
        let (tone, word) = match resource.status {
            Status::Deleted => (Tone::Good, "deleted "),
            Status::Retained => (Tone::Soft, "retained"),
            Status::Failed => (Tone::Bad, "failed  "),
            Status::Skipped => (Tone::Note, "skipped "),
            _ => (Tone::Note, "blocked "),
        };
        let lead = format!("  {}  {}", self.screen.paint(tone, word), self.lead());
        self.screen.words(&lead, self.what(resource).iter().map(String::as_str));
    }

    /// Its name, and its type and time.
    fn what(&self, resource: &ResourceProgress) -> [String; 2] {
        let time = resource.took.map_or_else(String::new, |took| format!(", {}", duration(took)));
        let facts =
            self.screen.paint(Tone::Soft, format!("({}{time})", text::display(label::short_type(&resource.resource_type))));
        [known_as(resource, &self.stack, &self.names), facts]
    }
}

/// What a delete waits for, such as network interfaces that AWS has not released, and until when. The end is first, because a
/// terminal cuts a long line.
fn why(resource: &ResourceProgress) -> String {
    let end = resource.wait.map(|wait| format!(", {}", waits::end(wait))).unwrap_or_default();
    end + &resource.why.as_ref().map_or_else(String::new, |why| format!(" ({})", text::display(why)))
}
