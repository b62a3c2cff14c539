//! The progress of a group of connected stacks: which are torn down now, which wait for their consumers, and which stay because a
//! consumer stays. Groups do not influence each other.
//!
//! For example, `Web` and `Api` both import from `Network`. The first step starts the teardowns of `Web` and `Api`. If both
//! stacks are deleted, the next step starts that of `Network`. If the teardown of `Api` fails, `Network` is blocked, and the
//! sweep does not touch it.

mod command;
mod producers;
mod spared;
mod wave;

use std::collections::BTreeMap;

use ebb_model::request::input::STARTED_BY;
use ebb_model::request::run::deployed_again;
use ebb_model::request::{PLAN_PREFIX, PlanName, SWEEP_DRY_RUN_PREFIX};
use ebb_model::{Instant, Refusal, Request, Result, RunResult, text};
use serde::{Deserialize, Serialize};
use serde_json::Value;

pub use self::command::Start;
pub use self::spared::staying_with;
pub use self::wave::Turn;
use super::together;
use super::together::Check;
use crate::sweep::payload::StackResult;
use crate::sweep::plan::Binding;
use crate::sweep::select::{Excluded, Selection};
use crate::sweep::{Chosen, RECORD_VERSION, Sweep, Tree};

/// How many teardowns a wave starts at once: as many as the state machine runs at the same time. A stack that has to wait there
/// could be deployed again meanwhile, so it is checked when its turn comes.
pub(crate) const MOST_ITEMS: usize = 5;
/// An execution's name has at most 80 characters.
const MOST_NAME: usize = 80;

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct Group {
    pub record_version: u64,
    pub execution: String,
    /// The number of the last wave. It shows whether a request comes a second time.
    pub step: u64,
    /// Its stacks, with consumers before their producers.
    pub stacks: Vec<GroupRow>,
}

#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct GroupRow {
    pub n: usize,
    pub stack: String,
    pub region: String,
    /// Numbers of its consumers.
    pub after: Vec<usize>,
    /// Numbers of the stacks with which it is in a cycle of reads.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub goes_with: Vec<usize>,
    /// Those of `after` and `goes_with` that need it without an import.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub needed_by: Vec<usize>,
    /// Numbers of the stacks that record one of its resources, too, and end before it starts. They need not be deleted.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub follows: Vec<usize>,
    /// The stacks from which it imports, and that have access to it, as `region/Stack`. They are deleted after it.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub granted_to: Vec<String>,
    /// Its first teardown left what others of its cycle still had in use. `result` is that one's until the second has ended.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub is_repeated: bool,
    /// Its dry run. A stack of a cycle has one before the first of them is torn down.
    pub check: Option<Check>,
    /// The ID of that dry run, if it was clean.
    pub check_id: Option<String>,
    /// Set if it has entered a wave behind the stacks that start at once.
    pub turn: Option<Turn>,
    /// `lastModified` of its state, and of its nested stacks' states, when the stack was chosen.
    pub written: BTreeMap<String, Option<Instant>>,
    pub status: Status,
    /// The consumer that stays, so that this stack has to stay, too.
    pub blocked_by: Option<String>,
    pub result: Option<StackResult>,
    /// What the sweep's `plan` allows for it.
    pub plan: Option<Binding>,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Status {
    /// It waits for its consumers or for a place in a wave.
    Waiting,
    Running,
    Ended,
    /// A consumer stays, so its teardown does not start.
    Blocked,
}

impl Group {
    /// Returns the group with this number at step 0, in which all its stacks wait.
    pub fn begin(selection: &Selection, group: usize) -> Group {
        let members = selection.chosen.iter().enumerate().filter(|(_, chosen)| chosen.group == group);
        let row = |(n, chosen): (usize, &Chosen)| {
            let Chosen { stack, region, after, goes_with, needed_by, follows, granted_to, written, plan, .. } = chosen.clone();
            GroupRow {
                n,
                stack,
                region,
                after,
                goes_with,
                needed_by,
                follows,
                granted_to,
                is_repeated: false,
                check: None,
                check_id: None,
                turn: None,
                written,
                status: Status::Waiting,
                blocked_by: None,
                result: None,
                plan,
            }
        };
        let stacks = members.map(row).collect();
        Group { record_version: RECORD_VERSION, execution: selection.execution.clone(), step: 0, stacks }
    }

    /// The next step: records the results of teardowns, and blocks the producers of stacks that stay. Starts nothing yet.
    pub fn advance(mut self, results: &[StackResult], dry_run: bool) -> Group {
        let asked = self.step;
        for row in self.stacks.iter_mut().filter(|row| row.is_in_wave()) {
            let reported = results.iter().find(|result| result.n == row.n && result.step == asked).cloned();
            if row.turn.take() == Some(Turn::Queued) && reported.is_none() {
                (row.status, row.turn) = (Status::Waiting, Some(Turn::Missed));
                continue;
            }
            let is_needed_in_cycle = row.needed_by.iter().any(|n| !row.after.contains(n));
            if row.is_being_checked() {
                row.check = Some(Check::from_result(reported.as_ref()));
                row.check_id = reported.as_ref().filter(|result| result.is_clean_plan()).and_then(|result| result.run_id.clone());
                if row.check == Some(Check::Failed) && is_needed_in_cycle {
                    let gone = reported.clone().filter(StackResult::is_gone);
                    row.result = Some(gone.unwrap_or_else(|| together::failed_check(row, asked, reported.as_ref())));
                    row.status = Status::Ended;
                }
                continue;
            }
            let mut result = reported
                .unwrap_or_else(|| StackResult::new(row.n, asked, RunResult::Error, "the result of its teardown is unknown"));
            if dry_run && result.result == RunResult::ActiveImports && !row.after.is_empty() {
                result.result = RunResult::DryRun;
                let who = if row.after.iter().all(|n| row.needed_by.contains(n)) { "need" } else { "import from" };
                result.message = Some(format!("its resources are checked when the stacks that {who} it are deleted"));
            }
            let is_repeated = is_needed_in_cycle && !row.is_repeated && result.is_held();
            row.is_repeated |= is_repeated;
            result.include_first(row.result.take());
            row.status = if is_repeated { Status::Waiting } else { Status::Ended };
            row.result = Some(result);
        }
        self.step += 1;
        self.block(dry_run);
        self
    }

    /// Returns the first stack that can start now, with the others of its cycle that can. This is for a caller that takes one
    /// stack after the other.
    pub fn next_turn(&self) -> Vec<&GroupRow> {
        let mut free = self.all_free(false);
        let Some(first) = free.next() else { return Vec::new() };
        [first].into_iter().chain(free.filter(|row| first.goes_with.contains(&row.n))).collect()
    }

    /// The stacks that the next execution of `row` names in `goesWith`.
    pub fn going_with<'a>(&'a self, row: &'a GroupRow) -> Vec<&'a GroupRow> {
        together::going_with(row, &self.stacks, false)
    }

    /// Whether the next execution of `row` is its dry run.
    pub fn needs_check(&self, row: &GroupRow) -> bool {
        together::needs_check(row, &self.stacks)
    }

    /// Returns all stacks whose next execution can start now, however many already run. While the group plans ahead, these are
    /// only the stacks to plan.
    fn all_free(&self, dry_run: bool) -> impl Iterator<Item = &GroupRow> {
        let is_planning_ahead = self.is_planning_ahead();
        let to_plan = self.to_plan_ahead();
        let free = move |row: &&GroupRow| match dry_run {
            true => row.status == Status::Waiting && row.before(&self.stacks).all(GroupRow::is_over),
            false if is_planning_ahead => to_plan.contains(&row.n),
            false => {
                row.is_ready(&self.stacks)
                    && !together::waits_for_checks(row, &self.stacks)
                    && !together::waits_for_dependents(row, &self.stacks)
            }
        };
        self.stacks.iter().filter(free)
    }

    /// Starts the stacks of [`Group::free`] that passed the check of their state. The others stay and block their producers.
    pub fn start(mut self, checks: Vec<(usize, Result<()>)>, dry_run: bool) -> Group {
        let step = self.step;
        let planned = |n: usize| self.stacks.iter().find(|row| row.n == n).map_or(Ok(()), GroupRow::check_plan);
        let mut checks: Vec<_> = checks.into_iter().map(|(n, check)| (n, check.and_then(|()| planned(n)))).collect();
        // A stack that stays blocks the others of its cycle before they start.
        checks.sort_by_key(|(_, check)| check.is_ok());
        for (n, check) in checks {
            let Some(at) = self.stacks.iter().position(|row| row.n == n && row.status == Status::Waiting) else { continue };
            let needs_check = !dry_run && (self.needs_check(&self.stacks[at]) || self.starts_ahead(&self.stacks[at]));
            let row = &mut self.stacks[at];
            match check {
                Ok(()) if needs_check => row.check = Some(Check::Running),
                Ok(()) => row.status = Status::Running,
                Err(run_error) => {
                    row.result = Some(StackResult::refused(n, step, &run_error));
                    row.status = Status::Ended;
                    self.block(dry_run);
                }
            }
        }
        self
    }

    /// The stacks whose states must be checked before those of [`Group::free`] start: these, and the others of their cycles that
    /// have not begun. A stack of a cycle deletes what the others need, so it starts only while they can follow.
    pub fn to_check(&self, dry_run: bool) -> Vec<&GroupRow> {
        let free = self.free(dry_run);
        let follows = |row: &GroupRow| !dry_run && row.status == Status::Waiting && !row.is_repeated && !row.is_being_checked();
        let is_meant = |row: &&GroupRow| free.iter().any(|one| one.n == row.n || one.goes_with.contains(&row.n) && follows(row));
        self.stacks.iter().filter(is_meant).collect()
    }

    /// Whether the sweep counts on the delete of `other` for `row`. A stack that it has deleted and that is deployed again is a
    /// neighbour like any other.
    pub fn counts_on(&self, row: &GroupRow, other: &Tree) -> bool {
        let mut tied = self.stacks.iter().filter(|one| row.after.contains(&one.n) || row.goes_with.contains(&one.n));
        tied.any(|one| one.stack == other.stack && one.region == other.region && (!one.is_gone() || one.written == other.written))
    }

    /// Lets the stack `n` stay whole for a neighbour that came after the choice, and blocks its producers. That is a failure only
    /// if no later sweep can delete that neighbour.
    pub fn let_wait(&mut self, n: usize, why: &Excluded) {
        let Some(row) = self.stacks.iter_mut().find(|row| row.n == n) else { return };
        row.status = if why.problem.is_some() { Status::Ended } else { Status::Blocked };
        row.result = Some(StackResult::new(n, self.step, RunResult::ActiveImports, &why.reason));
        self.block(false);
    }

    /// Blocks the producers of stacks that stay, except in a dry run.
    fn block(&mut self, dry_run: bool) {
        while !dry_run && let Some((at, by)) = self.next_blocked() {
            let row = &mut self.stacks[at];
            row.status = if row.is_repeated { Status::Ended } else { Status::Blocked };
            row.blocked_by = Some(by);
        }
    }

    /// Finds a waiting stack that has to stay, and returns its index and the name of the stack because of which it stays.
    fn next_blocked(&self) -> Option<(usize, String)> {
        let staying: Vec<&GroupRow> = self.stacks.iter().filter(|row| row.stays()).collect();
        self.stacks.iter().enumerate().filter(|(_, row)| row.status == Status::Waiting).find_map(|(at, row)| {
            let by = staying.iter().find(|consumer| row.after.contains(&consumer.n) || row.needed_by.contains(&consumer.n));
            let by = by.or_else(|| staying.iter().find(|other| together::stays_with(row, other, &self.stacks)))?;
            Some((at, place(&by.stack, &by.region)))
        })
    }
}

impl GroupRow {
    /// Refuses a stack if `state`, its own or a nested stack's, has changed since the stack was chosen. No other teardown of
    /// the sweep writes these states.
    pub fn unchanged(&self, state: &str, last_modified: Option<Instant>) -> Result<()> {
        if self.written.get(state).is_some_and(|then| *then == last_modified) {
            return Ok(());
        }
        Err(deployed_again(last_modified))
    }

    /// Whether the sweep's own first teardown explains a change of a state. `deployed_at` is the deployment that a trimmed state
    /// remembers: every write of cdkd removes it.
    pub fn is_trimmed_by(&self, sweep: &Sweep, deployed_at: Option<Instant>) -> bool {
        let chosen = self.written.values().flatten().max().unwrap_or(&sweep.timestamp);
        self.is_repeated && deployed_at.is_some_and(|at| at <= *chosen)
    }

    /// Refuses a stack that the plan did not say would be deleted.
    fn check_plan(&self) -> Result<()> {
        let Some(Binding::Stays(why)) = &self.plan else { return Ok(()) };
        Err(Refusal::PlanNotValid.because(format!("the plan does not delete it: {why}")))
    }

    /// The input for the teardown of the stack. It has the time of the chosen state, because the stack may be deployed again.
    fn request(&self, sweep: &Sweep, location: usize, group: &[GroupRow]) -> Value {
        let is_dry_run = sweep.dry_run || self.is_being_checked();
        let mut request = Request {
            region: Some(self.region.clone()),
            dry_run: is_dry_run,
            confirm: (!is_dry_run).then(|| self.stack.clone()),
            options: sweep.options_for(location, &self.stack, &self.region),
            goes_with: together::goes_with(self, group, sweep.dry_run),
            expected_last_modified: self.written.get(&self.stack).map(|written| written.unwrap_or(Instant::EPOCH)),
            ..Request::new(&self.stack)
        };
        request.context.is_chosen_for_age = sweep.chooses_by_age_in(location);
        request.context.caller.clone_from(&sweep.caller);
        // Other stacks count on a clean check, so it has to be refused if the teardown would be.
        if !sweep.dry_run
            && let Some(Binding::DryRun(run_id)) = &self.plan
        {
            request.plan = Some(run_id.clone());
        }
        if let Some(location) = sweep.locations.get(location) {
            request.prefix = Some(location.prefix.clone());
            request.bucket = location.bucket_location.as_ref().map(|found| found.bucket.clone());
            request.target.clone_from(&location.target);
        }
        let after_plans: Vec<String> = self.before(group).filter_map(|other| other.plan_name(sweep.dry_run)).collect();
        let assumes_plans = sweep.dry_run || self.is_being_checked() && self.goes_with.is_empty();
        if assumes_plans && PlanName::fit(&after_plans) {
            request.after_plans = after_plans;
        }
        let mut input = request.to_json();
        input[STARTED_BY] = sweep.execution.as_str().into();
        input
    }

    /// Whether it could start: its consumers in `group` are deleted.
    pub(super) fn is_ready(&self, group: &[GroupRow]) -> bool {
        let mut consumers = group.iter().filter(|consumer| self.after.contains(&consumer.n));
        let is_its_turn = consumers.all(GroupRow::is_gone) && self.before(group).all(GroupRow::is_over);
        self.status == Status::Waiting && !self.is_being_checked() && is_its_turn
    }

    /// The stacks of `group` that end before it starts.
    fn before<'a>(&'a self, group: &'a [GroupRow]) -> impl Iterator<Item = &'a GroupRow> {
        group.iter().filter(|other| self.after.contains(&other.n) || self.follows.contains(&other.n))
    }

    /// Says whether the stack has ended or is blocked, whatever its result is.
    fn is_over(&self) -> bool {
        matches!(self.status, Status::Ended | Status::Blocked)
    }

    /// Returns the name of its dry run's plan for `afterPlans`, or `None` without one. In a real sweep, a stack that is over has
    /// none.
    fn plan_name(&self, dry_run: bool) -> Option<String> {
        let id = if dry_run {
            self.result.as_ref().filter(|result| result.guarded.is_some())?.run_id.as_deref()?
        } else if self.is_over() {
            return None;
        } else {
            self.check_id.as_deref()?
        };
        Some(PlanName { region: &self.region, stack: &self.stack, id }.to_string())
    }

    pub(super) fn is_being_checked(&self) -> bool {
        self.check == Some(Check::Running)
    }

    /// Says whether its teardown or its dry run is running or queued.
    fn is_in_wave(&self) -> bool {
        self.status == Status::Running || self.is_being_checked()
    }

    pub(crate) fn is_gone(&self) -> bool {
        self.result.as_ref().is_some_and(StackResult::is_gone)
    }

    /// Says whether its teardown was refused because someone has decided that it stays.
    pub(crate) fn is_spared(&self) -> bool {
        self.result.as_ref().is_some_and(StackResult::is_spared)
    }

    /// Says whether the stack is blocked, or has ended without being gone.
    pub(crate) fn stays(&self) -> bool {
        self.status == Status::Blocked || (self.status == Status::Ended && !self.is_gone())
    }
}

/// Returns `Stack in region`, display-safe, as [`GroupRow::blocked_by`] has it.
pub(crate) fn place(stack: &str, region: &str) -> String {
    text::display(&format!("{stack} in {region}"))
}

/// Returns the name of a stack's execution, `{sweepId}-{location}.{n}-{stack}` cut to 80 characters: unique, and easy to
/// recognise. The dry run before a teardown is named like a plan, so it sends nothing. That of a dry sweep sends only its event.
/// A second teardown has `.2` after its number.
fn execution_name(sweep: &Sweep, location: usize, row: &GroupRow) -> String {
    let prefix = match (row.is_being_checked(), sweep.dry_run) {
        (true, _) => PLAN_PREFIX,
        (false, true) => SWEEP_DRY_RUN_PREFIX,
        (false, false) => "",
    };
    let second = if row.is_repeated { ".2" } else { "" };
    let name = format!("{prefix}{}-{location}.{}{second}-{}", sweep.sweep_id, row.n, row.stack);
    name.chars().filter(|c| c.is_ascii_alphanumeric() || "-_.".contains(*c)).take(MOST_NAME).collect()
}

#[cfg(test)]
mod tests;
