//! The summary of a sweep: one output for the execution, and a report for each location.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::request::label::ShortNames;
use ebb_model::text::fit::{More, fit, limit, shorten_longest};
use ebb_model::{RunResult, Scope};
use serde::{Deserialize, Serialize};

use super::Sweep;
use super::payload::Selected;
use super::select::Excluded;
use super::stuck::StuckLeftover;
use crate::leftovers::Tally;
use crate::stack_order::group::Status;
use crate::stack_order::longest_chain;

mod finer_counts;
pub mod for_preview;
mod location;
mod outlook;
mod short_names;
mod stack;
mod warnings;
mod words;

pub use finer_counts::FinerCounts;
pub use location::{LocationOutcome, LocationReport};
pub use outlook::Outlook;
pub use stack::{NoResult, StackEnd, StackPlan, StackReport};
pub use warnings::WarningGroup;
pub(crate) use words::MessageParts;
pub use words::need_attention;

/// The largest output in bytes of JSON. A Cause has at most 32 KiB, and the reports have everything.
pub const MAX_OUTPUT: usize = 28 * 1024;
/// The version of a stored [`SweepReport`]. Up to 9, it was that of the sweep's records.
pub const REPORT_VERSION: u64 = 10;
/// How much of it the owners may take.
const MAX_OWNERS: usize = 6 * 1024;
const MAX_WARNINGS: usize = 10;

/// The output of a sweep's execution, which is also the Cause of a failed one.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize, Default)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SweepOutput {
    /// How it ended.
    pub result: RunResult,
    /// cdkd's exit code.
    #[serde(default)]
    pub exit_code: u8,
    /// The sweep's id. `None` when Ebb refused the request before it made a sweep.
    pub sweep_id: Option<String>,
    /// Its name.
    pub name: Option<String>,
    /// Whether it was a dry run.
    #[serde(default)]
    pub dry_run: bool,
    /// For a dry run: the value of `plan` with which a sweep deletes no more than it says.
    pub plan: Option<String>,
    /// How many stacks ended how.
    #[serde(default)]
    pub counts: Counts,
    /// Parts of these counts, for screens.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub finer_counts: FinerCounts,
    /// How many locations could not be read.
    #[serde(default)]
    pub unreadable: usize,
    /// How many teardowns would refuse, according to a dry run.
    #[serde(default)]
    pub guarded: usize,
    /// How many stacks would stay in part, according to a dry run.
    #[serde(default)]
    pub partly: usize,
    /// How many chosen stacks would stay for a lock or for another stack, according to a dry run.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub would_wait: usize,
    /// How many of the stacks that were not chosen wait for another stack, and need no attention.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub waiting_for_others: usize,
    /// The parameter `MaxStacks`, if a dry run chose more stacks. The sweep itself would be refused.
    pub over_max_stacks: Option<usize>,
    /// The age that the request asks for, in words.
    pub older_than: Option<String>,
    /// The accounts that have nothing to do, because they do not have cdkd's default bucket. They are not among the locations.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub accounts_without_bucket: Vec<String>,
    /// All accounts that could not be read. `locations` may not have room for each.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub unreadable_accounts: Vec<String>,
    /// The owners of the stacks that were chosen or need attention.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub owners: Vec<String>,
    /// What happened.
    #[serde(default)]
    pub message: String,
    /// The same in parts, for screens.
    pub message_parts: Option<MessageParts>,
    /// What to do next.
    #[serde(default)]
    #[serialize_always]
    pub next_step: Option<String>,
    /// How long the sweep would take, according to a dry run.
    pub estimate: Option<Estimate>,
    /// The locations, those that could not be read first.
    #[serde(default)]
    pub locations: Vec<LocationReport>,
    /// The chosen stacks, those that are not deleted first.
    #[serde(default)]
    pub stacks: Vec<StackReport>,
    /// The stacks that were not chosen, those that need attention first.
    #[serde(default)]
    pub excluded: Vec<Excluded>,
    /// The due leftovers that stay although no one has chosen that. They need attention, and do not change the result.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub stuck: Vec<StuckLeftover>,
    /// What the deleted stacks have left in AWS.
    #[serde(default, skip_serializing_if = "Tally::is_empty")]
    pub still_in_aws: Tally,
    /// The most important warnings: what of `select` matches no stack, and those of the teardowns.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warnings: Vec<String>,
    /// The warnings, each once for all stacks that have it. Those about other stacks and about data come first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub warning_groups: Vec<WarningGroup>,
    /// By stack, what people read in place of the logical IDs in this output.
    #[serde(default, skip_serializing_if = "BTreeMap::is_empty")]
    pub short_names: BTreeMap<String, ShortNames>,
    /// For a sweep that was refused: where the lists of chosen stacks are.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub selections: Vec<String>,
    /// How many entries the lists lack. The reports have them all.
    #[serde(default, skip_serializing_if = "More::is_empty")]
    pub more: More,
    /// The error of a function or a state machine that crashed.
    pub crash: Option<ebb_model::cause::crash::Crash>,
}

/// How many stacks ended how.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize, derive_more::AddAssign)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(default)]
pub struct Counts {
    /// Chosen.
    pub chosen: usize,
    /// Deleted.
    pub deleted: usize,
    /// Lists of leftovers that were checked, and of which nothing could go.
    #[serde(skip_serializing_if = "ebb_model::json::is_default")]
    pub unchanged: usize,
    /// Planned by a dry run.
    pub planned: usize,
    /// Their teardown failed, was refused or stopped.
    pub failed: usize,
    /// Left whole, because of a keep, a guardrail, a new deployment or `plan`, after they were chosen.
    #[serde(skip_serializing_if = "ebb_model::json::is_default")]
    pub spared: usize,
    /// Not started, because a stack that imports from them or needs them is not deleted.
    pub blocked: usize,
    /// Not started, or without a known result, because the sweep ended before.
    pub waiting: usize,
    /// Not chosen.
    pub excluded: usize,
    /// Those of the stacks that were not chosen that need attention.
    pub problems: usize,
    /// Leftovers, not stacks: those that are due and stay although no one has chosen that.
    #[serde(skip_serializing_if = "ebb_model::json::is_default")]
    pub stuck: usize,
}

/// Typical times in seconds.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Estimate {
    /// For the longest chain of stacks, if all other stacks run at the same time.
    pub longest_chain_seconds: u64,
    /// For all stacks, one after the other.
    pub one_by_one_seconds: u64,
}

/// The report of a location, for the location's own bucket. It has everything for which the output has no room.
#[derive(Clone, Debug, PartialEq, Serialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct SweepReport {
    pub record_version: u64,
    pub sweep_id: String,
    pub name: String,
    pub execution: String,
    /// Who says that they have started it with the command.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub caller: Option<String>,
    pub dry_run: bool,
    pub result: RunResult,
    pub message: String,
    pub next_step: String,
    pub account: String,
    pub counts: Counts,
    /// The chosen stacks, in the order of their teardowns.
    pub stacks: Vec<StackReport>,
    pub excluded: Vec<Excluded>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub stuck: Vec<StuckLeftover>,
    pub warnings: Vec<String>,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub warning_groups: Vec<WarningGroup>,
    #[serde(skip)]
    pub sweep: Sweep,
    #[serde(skip)]
    message_parts: MessageParts,
}

impl SweepOutput {
    /// Sums up all locations into the sweep's output, and shortens its lists to fit into `MAX_OUTPUT` bytes.
    pub fn from_outcomes(sweep: &Sweep, locations: &[LocationOutcome]) -> Self {
        let mut counts = Counts::default();
        locations.iter().for_each(|location| counts += Counts::from_outcome(location));
        let (without_bucket, others): (Vec<_>, Vec<_>) = locations.iter().partition(|location| location.selected.without_bucket);
        let (unread, mut read): (Vec<_>, Vec<_>) = others.into_iter().partition(|location| location.selected.error.is_some());
        // The list may be cut, so the reports that someone has to read come first.
        read.sort_by_cached_key(|location| Counts::from_outcome(location).urgency());
        let unreadable = unread.len();
        let (accounts_without_bucket, unreadable_accounts) = (accounts(sweep, &without_bucket), accounts(sweep, &unread));
        let locations_first_unread = unread.into_iter().chain(read);
        let reports: Vec<LocationReport> =
            locations_first_unread.map(|location| LocationReport::from_outcome(sweep, location)).collect();
        let mut stacks: Vec<StackReport> = locations.iter().flat_map(|location| StackReport::all(sweep, location)).collect();
        stacks.sort_by_key(StackReport::is_done);
        let plans = Plans::from_reports(sweep, &stacks);
        let result = match sweep.dry_run {
            // If stacks were chosen and only the report is missing, something may have been deleted.
            _ if unreadable == locations.len() && unreadable > 0 && counts.chosen == 0 => first_error(locations),
            dry_run => result(dry_run, &counts, unreadable),
        };
        let (excluded, stuck) = (excluded(sweep, locations), stuck(sweep, locations));
        let warnings = warnings::each(sweep, locations);
        let mut output = SweepOutput {
            sweep_id: Some(sweep.sweep_id.clone()),
            name: Some(sweep.name.clone()),
            dry_run: sweep.dry_run,
            plan: (result == RunResult::DryRun).then(|| sweep.sweep_id.clone()),
            counts,
            finer_counts: plans.finer,
            unreadable,
            would_wait: plans.waiting,
            warnings: warnings.iter().map(WarningGroup::in_words).collect(),
            guarded: plans.refused,
            partly: plans.partly,
            waiting_for_others: excluded.iter().filter(|stack| stack.waits() && stack.problem.is_none()).count(),
            over_max_stacks: sweep.over_max_stacks,
            next_step: Some(words::next_step(sweep, &counts, result, unreadable, plans, &excluded)),
            estimate: sweep.dry_run.then(|| Estimate::from_outcomes(locations)),
            still_in_aws: still_in_aws(locations),
            older_than: sweep.age_in_words(),
            accounts_without_bucket,
            unreadable_accounts,
            owners: owners(&stacks, &excluded, &stuck),
            excluded,
            stuck,
            ..SweepOutput::new(named(sweep, result), "")
        };
        let mut parts = MessageParts::new(sweep, &counts, result, plans, &reports[..unreadable]);
        parts.notes.extend(words::waiting(output.waiting_for_others));
        parts.notes.extend(words::without_bucket(output.accounts_without_bucket.len()));
        output.message = parts.message(&counts, &output.stuck, sweep.over_max_stacks);
        output.message_parts = Some(parts);
        fit(&mut output.owners, MAX_OWNERS, |owners, _| shorten_longest(&mut [("owners", owners)], &mut output.more));
        limit("warnings", &mut output.warnings, MAX_WARNINGS, &mut output.more);
        output.warning_groups = warnings::cut(warnings::joined(warnings), &mut output.more);
        (output.locations, output.stacks) = (reports, stacks);
        fit(&mut output, MAX_OUTPUT, |o, _| {
            if o.shorten_for_deleted_data() {
                return true;
            }
            let lists: &mut [(&str, &mut dyn ebb_model::text::fit::List)] = &mut [
                ("locations", &mut o.locations),
                ("stacks", &mut stack::Folding(&mut o.stacks)),
                ("excluded", &mut o.excluded),
                ("stuck", &mut o.stuck),
                ("warnings", &mut o.warnings),
            ];
            shorten_longest(lists, &mut o.more)
        });
        output.add_short_names(locations);
        output
    }

    /// Shortens the output by one step: drops the exclusions that are not notable, or else some names of deleted data. The names
    /// of deleted data matter more than the stacks that the sweep did not mean, but they must not displace a chosen stack.
    /// Returns `false` if no such name is left.
    fn shorten_for_deleted_data(&mut self) -> bool {
        let with_data = Vec::from_iter(self.stacks.iter_mut().filter(|stack| !stack.deleted_data.is_empty()));
        if with_data.is_empty() {
            return false;
        }
        let unimportant = self.excluded.extract_if(.., |stack| !stack.is_notable()).count();
        if unimportant > 0 {
            *self.more.entry("excluded".to_owned()).or_default() += unimportant;
            return true;
        }
        let quarter = with_data.len().div_ceil(4);
        for stack in with_data.into_iter().rev().take(quarter) {
            stack.deleted_data.clear();
        }
        *self.more.entry("deletedData".to_owned()).or_default() += quarter;
        true
    }

    pub fn new(result: RunResult, message: impl Into<String>) -> Self {
        SweepOutput { result, exit_code: result.exit_code(), message: message.into(), ..SweepOutput::default() }
    }

    /// How many of the chosen stacks are not deleted as a whole, or would not be, without those that stay on purpose.
    pub fn left(&self) -> usize {
        self.counts.undone() - self.counts.spared + self.guarded + self.partly + self.would_wait
    }
}

impl SweepReport {
    /// Returns the report of a location, or `None` if the location could not be read.
    pub fn from_outcome(sweep: &Sweep, location: &LocationOutcome) -> Option<Self> {
        location.read.as_ref()?;
        let counts = Counts::from_outcome(location);
        let stacks = StackReport::all(sweep, location);
        let plans = Plans::from_reports(sweep, &stacks);
        let result = result(sweep.dry_run, &counts, 0);
        let excluded = excluded(sweep, std::slice::from_ref(location));
        let warnings = warnings::each(sweep, std::slice::from_ref(location));
        let stuck = stuck(sweep, std::slice::from_ref(location));
        let message_parts = MessageParts::new(sweep, &counts, result, plans, &[]);
        Some(SweepReport {
            record_version: REPORT_VERSION,
            caller: sweep.caller.clone(),
            sweep_id: sweep.sweep_id.clone(),
            name: sweep.name.clone(),
            execution: sweep.execution.clone(),
            dry_run: sweep.dry_run,
            result: named(sweep, result),
            message: message_parts.message(&counts, &stuck, sweep.over_max_stacks),
            message_parts,
            next_step: words::next_step(sweep, &counts, result, 0, plans, &excluded),
            account: location.account(sweep),
            counts,
            stacks,
            excluded,
            stuck,
            warnings: warnings.iter().map(WarningGroup::in_words).collect(),
            warning_groups: warnings::joined(warnings),
            sweep: sweep.clone(),
        })
    }

    /// The output that a sweep of only this location would have, if that had no limit.
    pub fn as_output(&self) -> SweepOutput {
        let Plans { refused: guarded, partly, waiting: would_wait, .. } = Plans::from_reports(&self.sweep, &self.stacks);
        let SweepReport { result, message, next_step, counts, stacks, excluded, stuck, warning_groups, sweep, .. } = self.clone();
        let output = SweepOutput {
            finer_counts: FinerCounts::from_stacks(&stacks),
            next_step: Some(next_step),
            message_parts: Some(self.message_parts.clone()),
            over_max_stacks: sweep.over_max_stacks,
            ..SweepOutput::new(result, message)
        };
        SweepOutput { counts, guarded, partly, would_wait, stacks, excluded, stuck, warning_groups, ..output }
    }
}

impl Counts {
    fn from_outcome(location: &LocationOutcome) -> Self {
        let Selected { chosen, excluded, .. } = location.selected;
        let not_chosen = location.read.iter().flat_map(|(selection, _)| &selection.excluded);
        let problems = not_chosen.filter(|stack| stack.problem.is_some()).count();
        let stuck = location.read.as_ref().map_or(0, |(selection, _)| selection.stuck.len());
        let mut counts = Counts { chosen, excluded, problems, stuck, ..Counts::default() };
        let rows = location.read.iter().flat_map(|(_, groups)| groups).flat_map(|group| &group.stacks);
        for row in rows {
            match (&row.status, &row.result) {
                (Status::Blocked, _) => counts.blocked += 1,
                (Status::Ended, Some(result)) if result.result == RunResult::DryRun => counts.planned += 1,
                (Status::Ended, _) if super::failures::was_in_vain(row) => counts.unchanged += 1,
                (Status::Ended, Some(result)) if result.is_gone() => counts.deleted += 1,
                (Status::Ended, Some(result)) if result.is_spared() => counts.spared += 1,
                (Status::Ended, _) => counts.failed += 1,
                (Status::Waiting | Status::Running, _) => {}
            }
        }
        // These include the stacks of a group without a record. It was not started, or its record is lost.
        counts.waiting = chosen
            .saturating_sub(counts.blocked + counts.planned + counts.deleted + counts.unchanged + counts.failed + counts.spared);
        counts
    }

    /// Returns a sort key that is low for a location in which something is wrong, and high for one in which nothing was chosen.
    fn urgency(&self) -> (bool, bool) {
        (self.undone() + self.problems + self.stuck == 0, self.chosen == 0)
    }

    /// How many of the chosen stacks are not deleted.
    pub fn undone(&self) -> usize {
        self.failed + self.spared + self.blocked + self.waiting
    }
}

/// Returns how a sweep with these counts and so many `unreadable` locations has ended.
fn result(dry_run: bool, counts: &Counts, unreadable: usize) -> RunResult {
    match dry_run {
        true => RunResult::DryRun,
        // A blocked stack waits for one that has failed or is spared, and that one decides.
        false if counts.failed + counts.waiting + counts.problems + unreadable > 0 => RunResult::Partial,
        false if counts.blocked > 0 && counts.spared == 0 => RunResult::Partial,
        false if counts.deleted == 0 => RunResult::NothingToDo,
        false => RunResult::Deleted,
    }
}

/// Turns `Deleted` into `LeftoversDeleted` for a sweep of leftovers. No program may take a sweep of leftovers for one that has
/// deleted stacks.
fn named(sweep: &Sweep, result: RunResult) -> RunResult {
    if sweep.scope() == Scope::Leftovers && result == RunResult::Deleted { RunResult::LeftoversDeleted } else { result }
}

/// Returns the error of the first location that could not be read, or `Error` if its name is not that of a known failure.
fn first_error(locations: &[LocationOutcome]) -> RunResult {
    let name = locations.iter().find_map(|location| location.selected.error.as_deref());
    name.and_then(RunResult::from_name).filter(|run_result| !run_result.succeeds()).unwrap_or(RunResult::Error)
}

/// How many stacks a dry run found that would not be deleted as a whole.
#[derive(Clone, Copy)]
struct Plans {
    /// Their teardown would refuse.
    refused: usize,
    /// Some of their resources would stay.
    partly: usize,
    /// They would stay for a lock or for another stack.
    waiting: usize,
    /// Lists of leftovers of which nothing can be deleted.
    idle: usize,
    finer: FinerCounts,
}

impl Plans {
    fn from_reports(sweep: &Sweep, stacks: &[StackReport]) -> Self {
        let planned = || stacks.iter().filter(|stack| stack.result == StackEnd::Teardown(RunResult::DryRun));
        let count = |outlook| planned().filter(|stack| stack.plan.outlook == Some(outlook)).count();
        let is_idle = |stack: &&StackReport| stack.plan.outlook == Some(Outlook::Goes) && stack.plan.forecast.resources == 0;
        let idle = if sweep.scope() == Scope::Leftovers { planned().filter(is_idle).count() } else { 0 };
        Plans {
            refused: count(Outlook::Refused),
            partly: count(Outlook::Partly),
            waiting: count(Outlook::Waits),
            idle,
            finer: FinerCounts::from_stacks(stacks),
        }
    }
}

impl Estimate {
    fn from_outcomes(locations: &[LocationOutcome]) -> Self {
        let mut estimate = Estimate::default();
        for (selection, _) in locations.iter().filter_map(|location| location.read.as_ref()) {
            let (mut seconds, mut edges) = (Vec::new(), Vec::new());
            for (n, chosen) in selection.chosen.iter().enumerate() {
                seconds.push(chosen.forecast.seconds);
                edges.extend(chosen.after.iter().chain(&chosen.follows).map(|before| (*before, n)));
            }
            estimate.one_by_one_seconds += seconds.iter().sum::<u64>();
            estimate.longest_chain_seconds = estimate.longest_chain_seconds.max(longest_chain(&seconds, &edges));
        }
        estimate
    }
}

/// Returns the stacks of all locations that were not chosen. Stacks that need attention come first, then those that wait. Those
/// that the request does not name come last, because they are the least important.
fn excluded(sweep: &Sweep, locations: &[LocationOutcome]) -> Vec<Excluded> {
    let mut list = Vec::new();
    for location in locations {
        let with_account = |stack: &Excluded| Excluded {
            account: stack.problem.map(|_| location.account(sweep)),
            location: stack.problem.and(location.number(sweep)),
            ..stack.clone()
        };
        list.extend(location.read.iter().flat_map(|(selection, _)| &selection.excluded).map(with_account));
    }
    list.sort_by_key(|excluded| (excluded.problem.is_none(), !excluded.waits(), excluded.code == "NotNamed"));
    list
}

/// Returns the leftovers of all locations that need attention, each with its account and location.
fn stuck(sweep: &Sweep, locations: &[LocationOutcome]) -> Vec<StuckLeftover> {
    let mut list = Vec::new();
    for location in locations {
        let with_account = |left: &StuckLeftover| StuckLeftover {
            account: location.account(sweep),
            location: location.number(sweep),
            ..left.clone()
        };
        list.extend(location.read.iter().flat_map(|(selection, _)| &selection.stuck).map(with_account));
    }
    list
}

/// Adds up what the deleted stacks have left in AWS. Runs for leftovers do not count.
fn still_in_aws(locations: &[LocationOutcome]) -> Tally {
    let mut all = Tally::default();
    for (_, groups) in locations.iter().filter_map(|location| location.read.as_ref()) {
        let results = groups.iter().flat_map(|group| &group.stacks).filter_map(|row| row.result.as_ref());
        // A sweep of leftovers starts no run for most lists, so a sum of its runs would say too little.
        for result in results.filter(|result| result.is_gone() && result.result != RunResult::LeftoversDeleted) {
            all.include(&result.still_in_aws);
        }
    }
    all
}

fn accounts(sweep: &Sweep, locations: &[&LocationOutcome]) -> Vec<String> {
    locations.iter().map(|location| location.account(sweep)).collect::<BTreeSet<_>>().into_iter().collect()
}

/// Returns the owners of the chosen stacks, and of the stacks and leftovers that need attention, sorted and each once.
fn owners(stacks: &[StackReport], excluded: &[Excluded], stuck: &[StuckLeftover]) -> Vec<String> {
    let problem_owners = excluded.iter().filter(|stack| stack.problem.is_some()).map(|stack| &stack.owner);
    let problem_owners = problem_owners.chain(stuck.iter().map(|left| &left.owner));
    stacks
        .iter()
        .map(|stack| &stack.owner)
        .chain(problem_owners)
        .flatten()
        .cloned()
        .collect::<BTreeSet<_>>()
        .into_iter()
        .collect()
}
