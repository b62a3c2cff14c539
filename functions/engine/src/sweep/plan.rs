//! The stored dry run of a sweep, and what it binds: a sweep that names it in `plan` deletes only stacks that the dry run said it
//! would delete, as they were then.
//!
//! For example, the dry run of Monday shows `Preview-1` and `Preview-2`. By Tuesday, someone has deployed `Preview-2` again, and
//! `Preview-3` has become old enough. A sweep with Monday's plan deletes only `Preview-1`.

use std::collections::BTreeMap;

use ebb_model::time::words::day_and_time;
use ebb_model::{Instant, Options, Refusal, Result, RunError, text};
use serde::{Deserialize, Serialize};

use super::excluded::{Excluded, ExclusionReason};
use super::summary::{LocationOutcome, Outlook, StackReport};
use super::{RECORD_VERSION, Select, Sweep, Tree};

/// What a dry run found in one location. It is written when the dry run ends.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct SweepPlan {
    pub record_version: u64,
    pub options: Options,
    pub stacks: Vec<PlannedStack>,
    /// The stacks that meet the conditions and were not chosen.
    pub excluded: Vec<Excluded>,
}

#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub struct PlannedStack {
    pub report: StackReport,
    /// When each of its states was last written, by stack.
    pub written: BTreeMap<String, Option<Instant>>,
}

/// What the plan allows the teardown of one stack.
#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub enum Binding {
    /// What the dry run with this ID has found.
    DryRun(String),
    /// The stack had no dry run of its own. Its states and the options are those of the plan.
    States,
    /// Nothing, and why: the plan did not say that the stack would be deleted.
    Stays(String),
}

impl SweepPlan {
    /// Returns the plan of a location, or `None` unless the sweep is a dry run that has read the location.
    pub fn from_outcome(sweep: &Sweep, location: &LocationOutcome) -> Option<SweepPlan> {
        if !sweep.dry_run {
            return None;
        }
        let (selection, _) = location.read.as_ref()?;
        let stacks = StackReport::all(sweep, location).into_iter().zip(&selection.chosen);
        Some(SweepPlan {
            record_version: RECORD_VERSION,
            options: sweep.options.clone(),
            stacks: stacks.map(|(report, chosen)| PlannedStack { report, written: chosen.written.clone() }).collect(),
            excluded: selection.excluded.iter().filter(|stack| stack.is_notable()).cloned().collect(),
        })
    }

    pub fn key(prefix: &str, sweep_id: &str, location: usize) -> String {
        format!("ebb/sweeps/{prefix}/{sweep_id}.{location}/plan.json")
    }

    /// Parses a stored plan, and refuses one that is missing, unreadable or of a newer release. `body` is the object with this
    /// `key`, if it exists.
    pub fn parse(key: &str, body: Option<&[u8]>) -> Result<SweepPlan> {
        let body = body.ok_or_else(|| not_valid(&format!("has no {key}: it must be the ID of a dry run that has ended")))?;
        let plan = serde_json::from_slice::<SweepPlan>(body).ok().filter(|plan| plan.record_version <= RECORD_VERSION);
        plan.ok_or_else(|| not_valid(&format!("cannot be read from {key}")))
    }

    /// Refuses a sweep with other options. How long it waits changes nothing of what it deletes.
    pub fn check(&self, options: &Options) -> Result<()> {
        let Options { lock_wait, resource_timeout, .. } = options.clone();
        if (Options { lock_wait, resource_timeout, ..self.options.clone() }) == *options {
            return Ok(());
        }
        Err(not_valid("was made with other options, and only lockWait and resourceTimeout may differ"))
    }

    /// What the plan allows for a stack, or why the sweep leaves it.
    pub(super) fn binding(&self, tree: &Tree) -> Result<Binding, Box<Excluded>> {
        let left = |reason: &str| Box::new(Excluded::why(tree, ExclusionReason::NotInPlan, reason));
        let is_meant = |one: &&PlannedStack| one.report.stack == tree.stack && one.report.region == tree.region;
        let planned = self.stacks.iter().find(is_meant).ok_or_else(|| left("the plan does not have it"))?;
        let pushed_at = tree.last_push_at(&Select::default());
        // A short age can be over again before the sweep starts.
        let is_pushed_since = planned.report.last_push_at.is_some_and(|planned| Some(planned) < pushed_at);
        if planned.is_as_planned(tree) && !is_pushed_since {
            return Ok(planned.binding());
        }
        let when = pushed_at.map(|at| format!(" on {} UTC,", day_and_time(at))).unwrap_or_default();
        Err(left(&format!("it was deployed{when} after the plan")))
    }
}

impl PlannedStack {
    /// Says whether the stack's states are those of the plan, apart from what a teardown has deleted. A teardown in part changes
    /// the states, but not the time of the deployment. So the same input deletes the rest.
    fn is_as_planned(&self, tree: &Tree) -> bool {
        let Ok(facts) = &tree.facts else { return false };
        let is_trimmed_only = facts.is_trimmed && facts.deployed_at <= self.written.values().flatten().max().copied();
        tree.written == self.written || is_trimmed_only && tree.written.keys().all(|stack| self.written.contains_key(stack))
    }

    /// Returns what the outlook of the dry run allows the stack's teardown.
    fn binding(&self) -> Binding {
        let StackReport { plan, run_id, message, .. } = &self.report;
        match plan.outlook {
            Some(Outlook::Goes | Outlook::Partly) => match run_id {
                Some(run_id) if plan.guarded.is_some() => Binding::DryRun(run_id.clone()),
                _ => Binding::States,
            },
            Some(Outlook::Unchecked) => Binding::States,
            Some(Outlook::Refused | Outlook::Waits) | None => {
                Binding::Stays(message.clone().unwrap_or_else(|| "its dry run has no result".to_owned()))
            }
        }
    }
}

fn not_valid(why: &str) -> RunError {
    Refusal::PlanNotValid.because(format!("`plan` {}. Make a new dry run", text::display(why)))
}
