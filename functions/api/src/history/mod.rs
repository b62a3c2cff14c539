//! The history: the app's teardowns and sweeps, as their executions show them. The dashboard and `ebb history` render it.

mod attention;
mod filter;
mod from_execution;

use std::cmp::Reverse;
use std::collections::HashMap;
use std::fmt;

pub use attention::Attention;
use ebb_engine::RunOutput;
use ebb_engine::outcome::LeftResource;
use ebb_engine::stored::record::Counts;
use ebb_engine::sweep::select::Excluded;
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_engine::sweep::summary::StackReport;
use ebb_model::json::is_default;
use ebb_model::request::label::ShortNames;
use ebb_model::{ExecutionArn, Instant, RunResult};
pub use filter::HistoryFilter;
use serde::{Deserialize, Serialize};
use serde_json::Value;

use super::query::Place;

/// How many runs that have ended the history shows, unless someone asks for a period.
pub const LATEST_RUNS: usize = 25;

/// How many calls of DescribeExecution a search makes without a pause, and how many in each second after that. The quota of most
/// regions is 250 at once and 10 a second, and the check of each teardown needs it, too.
/// <https://docs.amazonaws.cn/en_us/step-functions/latest/dg/service-quotas.md>
pub const DESCRIBES_AT_ONCE: usize = 160;
pub const DESCRIBES_A_SECOND: usize = 7;

/// A page of the history, or several together.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase", default)]
pub struct History {
    /// The running ones, then the others by their end, the latest first. A run that the filter does not show can be among them,
    /// because it may have mended another.
    pub runs: Vec<HistoryRun>,
    /// Where the next page begins. `None` after the last one.
    pub next: Option<Position>,
    /// How many calls of DescribeExecution it took.
    pub described: usize,
    /// The bucket and the prefix that a command need not name.
    pub usual: Place,
}

/// The place of an execution in the history, which goes from the greatest to the least.
#[derive(Clone, Debug, PartialEq, Eq, PartialOrd, Ord, Serialize, Deserialize)]
pub struct Position {
    /// Its end, or [`Position::RUNNING`].
    pub at: Instant,
    pub execution: String,
}

impl Position {
    /// Later than any end, and exact in JSON.
    pub(crate) const RUNNING: Instant = Instant::MAX;

    /// Returns the place of an execution in the history. One that still runs comes before all that have ended.
    pub fn new(execution: &str, ended_at: Option<Instant>) -> Position {
        Position { at: ended_at.unwrap_or(Position::RUNNING), execution: execution.to_owned() }
    }
}

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum RunKind {
    Sweep,
    #[default]
    Teardown,
}

/// A teardown or a sweep. Its texts are display-safe.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct HistoryRun {
    pub kind: RunKind,
    /// The ID of the run, or of the sweep.
    pub run_id: String,
    /// The ARN of its execution.
    pub execution: String,
    /// The stack of a teardown. `None` if its request names none.
    #[serde(flatten)]
    pub stack: Option<StackAt>,
    /// The name of a sweep.
    pub sweep: Option<String>,
    /// The accounts of its stacks.
    #[serde(default)]
    pub accounts: Vec<String>,
    pub owner: Option<String>,
    #[serde(default)]
    pub dry_run: bool,
    #[serde(default, skip_serializing_if = "is_default")]
    pub only_leftovers: bool,
    /// `None` if the execution does not show it.
    #[serde(default)]
    pub started_by: Option<StartedBy>,
    /// Who says that they have started it, or its sweep, with the command.
    pub caller: Option<String>,
    pub started_at: Instant,
    /// `None` while it runs, as is `result`.
    pub ended_at: Option<Instant>,
    pub result: Option<RunResult>,
    /// Whether Step Functions has ended it, and no person.
    #[serde(default, skip_serializing_if = "is_default")]
    pub timed_out: bool,
    /// Whether someone has since pushed another stack that the advice for this failure would delete.
    #[serde(default, skip_serializing_if = "is_default")]
    pub is_other_deployed: bool,
    /// How it ended, in a few words.
    pub summary: String,
    pub message: Option<String>,
    pub next_step: Option<String>,
    /// What has become of a failure. `None` for a run that has not failed, and for a dry run.
    pub attention: Option<Attention>,
    /// How many resources of a teardown ended how.
    pub counts: Option<Counts>,
    /// The first resources that a teardown could not delete.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub left: Vec<LeftResource>,
    /// The first stacks that a sweep has chosen and not deleted, or that need attention.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stacks: Vec<LeftStack>,
    /// The first leftovers for which a sweep has called a person. The installation leaves out those that need no attention
    /// any more.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stuck: Vec<StuckLeftover>,
    /// Whether the sweep's output has had no room for all of these.
    #[serde(skip)]
    pub has_more_stuck: bool,
    /// How many entries `left` or `stacks` lack. The report has them all.
    #[serde(default, skip_serializing_if = "is_default")]
    pub more: usize,
    /// How many locations a sweep could not read.
    #[serde(default, skip_serializing_if = "is_default")]
    pub unreadable: usize,
    /// The pages of its reports, `s3://bucket/key`. A sweep has one for each location.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub reports: Vec<String>,
    /// Its only report in the S3 console.
    pub report_url: Option<String>,
    /// Its request. `null` if that is not valid.
    #[serde(default, skip_serializing_if = "Value::is_null")]
    pub request: Value,
    /// How many hours a sweep waits between its announcement and its first teardown.
    #[serde(default, skip_serializing_if = "is_default")]
    pub notice_hours: u64,
    /// The output of a teardown that has failed, which has the ways on.
    pub output: Option<Box<RunOutput>>,
}

/// A stack, as far as a run knows where it is.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
pub struct StackAt {
    pub stack: String,
    pub region: Option<String>,
    pub account: Option<String>,
    pub bucket: Option<String>,
    pub prefix: Option<String>,
}

impl StackAt {
    /// Whether nothing that is known tells the two apart.
    pub fn may_be(&self, other: &StackAt) -> bool {
        self.stack == other.stack
            && agree(&self.region, &other.region)
            && agree(&self.account, &other.account)
            && agree(&self.bucket, &other.bucket)
            && agree(&self.prefix, &other.prefix)
    }
}

/// Says whether the two are equal, or at least one is unknown.
fn agree(one: &Option<String>, other: &Option<String>) -> bool {
    one.is_none() || other.is_none() || one == other
}

/// A stack that a sweep has left.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct LeftStack {
    #[serde(flatten)]
    pub stack: StackAt,
    pub owner: Option<String>,
    /// The result of its teardown, why it has none, or its problem.
    pub code: String,
    pub message: Option<String>,
    /// For the logical IDs in the message.
    #[serde(default, skip_serializing_if = "ShortNames::is_empty")]
    pub short_names: ShortNames,
    /// Its teardown.
    pub run_id: Option<String>,
    pub attention: Attention,
    /// What a request for the stack says of its place. `None` if the sweep has several places in its account.
    pub place: Option<Place>,
    /// What its commands are made from.
    #[serde(default)]
    pub entry: Option<SweepEntry>,
}

/// A stack in the output of a sweep.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub enum SweepEntry {
    Chosen(Box<StackReport>),
    Problem(Box<Excluded>),
}

/// What has started a run.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[serde(tag = "is", rename_all = "camelCase", rename_all_fields = "camelCase")]
pub enum StartedBy {
    Sweep {
        sweep_id: String,
        /// `None` until the history has met the sweep.
        #[serde(default, skip_serializing_if = "Option::is_none")]
        name: Option<String>,
    },
    /// The input of the execution names this schedule, or is the very input of it.
    Schedule {
        name: String,
    },
    /// An event from this account.
    Account {
        account: String,
    },
    Command,
    Dashboard,
}

impl fmt::Display for StartedBy {
    fn fmt(&self, to: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            StartedBy::Sweep { name: Some(name), .. } => write!(to, "sweep {name}"),
            StartedBy::Sweep { name: None, .. } => write!(to, "a sweep"),
            StartedBy::Schedule { name } => write!(to, "schedule {name}"),
            StartedBy::Account { account } => write!(to, "account {account}"),
            StartedBy::Command => write!(to, "the command"),
            StartedBy::Dashboard => write!(to, "the dashboard"),
        }
    }
}

/// The runs that a filter shows.
#[derive(Clone, Debug, PartialEq)]
pub struct Shown {
    pub runs: Vec<HistoryRun>,
    /// Set if there may be more: none of those has ended after this time.
    pub more_until: Option<Instant>,
}

impl History {
    /// Adds the next page. A run that has ended in the meantime comes a second time.
    pub fn append(&mut self, page: History) {
        self.runs.retain(|run| run.ended_at.is_some() || page.runs.iter().all(|again| again.execution != run.execution));
        self.runs.extend(page.runs);
        self.described += page.described;
        self.next = page.next;
        self.usual = page.usual;
    }

    /// Whether it has as many runs as `filter` asks for.
    pub(crate) fn has_enough(&self, filter: &HistoryFilter) -> bool {
        filter.most.is_some_and(|most| self.runs.iter().filter(|run| run.ended_at.is_some() && filter.shows(run)).count() >= most)
    }

    /// Whether to ask for the next page. Without a period, nobody waits for the quota: the history then says how far it has come.
    pub fn goes_on(&self, filter: &HistoryFilter) -> bool {
        self.next.is_some() && !self.has_enough(filter) && (filter.most.is_none() || self.described < DESCRIBES_AT_ONCE)
    }

    /// The runs that `filter` shows, each failure with what has become of it.
    pub fn shown(mut self, filter: &HistoryFilter) -> Shown {
        self.runs.sort_by_cached_key(|run| Reverse(Position::new(&run.execution, run.ended_at)));
        attention::settle(&mut self.runs);
        name_sweeps(&mut self.runs);
        let mut runs = Vec::from_iter(self.runs.into_iter().filter(|run| filter.shows(run)).map(|run| filter.narrow(run)));
        let running = runs.iter().filter(|run| run.ended_at.is_none()).count();
        let room = filter.most.map_or(usize::MAX, |most| most.saturating_add(running));
        let more_until = runs.get(room).and_then(|run| run.ended_at).or(self.next.map(|next| next.at));
        runs.truncate(room);
        Shown { runs, more_until }
    }
}

/// Gives each teardown of a sweep the name of that sweep, if it is among the `runs`.
fn name_sweeps(runs: &mut [HistoryRun]) {
    let names: HashMap<String, String> = runs.iter().filter_map(|run| Some((run.run_id.clone(), run.sweep.clone()?))).collect();
    for run in runs {
        if let Some(StartedBy::Sweep { sweep_id, name }) = &mut run.started_by {
            *name = names.get(sweep_id.as_str()).cloned();
        }
    }
}

impl HistoryRun {
    pub fn execution_name(&self) -> &str {
        ExecutionArn::parse(&self.execution).map_or(&self.execution, |arn| arn.name)
    }

    /// Who or what has started it, for people.
    pub fn starter(&self) -> Option<String> {
        Some(match (self.started_by.as_ref()?, &self.caller) {
            (by, None) => by.to_string(),
            (StartedBy::Command, Some(caller)) => caller.clone(),
            (by, Some(caller)) => format!("{caller} ({by})"),
        })
    }

    /// Says whether it is a failure that still needs attention.
    pub fn is_open(&self) -> bool {
        self.attention == Some(Attention::Open)
    }

    /// The page of its report. `None` for a sweep with several.
    pub fn only_report(&self) -> Option<&str> {
        if let [only] = &self.reports[..] { Some(only) } else { None }
    }

    /// What the request of a teardown says of its place. `None` if the request is not valid.
    pub fn place(&self) -> Option<Place> {
        if self.request.is_object() { Place::deserialize(&self.request).ok() } else { None }
    }

    /// The same for others to read: it says that a role needs an external ID, but not which one.
    #[must_use]
    pub fn without_external_ids(mut self) -> HistoryRun {
        hide_external_ids(&mut self.request);
        let targets = self.stacks.iter_mut().filter_map(|left| left.place.as_mut()?.target.as_mut());
        targets.filter_map(|target| target.external_id.as_mut()).for_each(|own| HIDDEN.clone_into(own));
        self
    }
}

/// Stands for an external ID. The request stays valid with it.
const HIDDEN: &str = "hidden";

/// Replaces the value of each `externalId`, at any depth, by a placeholder.
fn hide_external_ids(value: &mut Value) {
    match value {
        Value::Array(items) => items.iter_mut().for_each(hide_external_ids),
        Value::Object(members) => {
            for (name, member) in members {
                match name == "externalId" && !member.is_null() {
                    true => *member = HIDDEN.into(),
                    false => hide_external_ids(member),
                }
            }
        }
        _ => {}
    }
}
