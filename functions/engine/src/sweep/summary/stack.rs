//! How a chosen stack of a sweep ended.

use std::collections::BTreeSet;

use ebb_model::aws::links;
use ebb_model::cause::refusal::Locked;
use ebb_model::text::fit::List;
use ebb_model::{Instant, Refusal, RunResult, text};
use serde::{Deserialize, Serialize};

use super::location::LocationOutcome;
use super::outlook::{self, Outlook};
use crate::stack_order::group::{GroupRow, Status, place, staying_with};
use crate::sweep::excluded::is_meant_to_stay;
use crate::sweep::failures::was_in_vain;
use crate::sweep::payload::StackResult;
use crate::sweep::select::Forecast;
use crate::sweep::{Chosen, Safeguards, Selection, Sweep};

/// A chosen stack and its result.
#[serde_with::skip_serializing_none]
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct StackReport {
    /// The stack.
    pub stack: String,
    /// Its region.
    pub region: String,
    /// Its account.
    #[serde(default)]
    pub account: String,
    /// If the sweep has several locations: the number of its own, from 0, in the order of the request.
    pub location: Option<usize>,
    /// The value of its tag `owner`.
    pub owner: Option<String>,
    /// When it was last deployed, in milliseconds since 1970.
    pub deployed_at: Option<Instant>,
    /// With `olderThan` or `lifetimeTag`: the time from which its age counts. Unlike `deployedAt`, it includes the pushes that have
    /// changed nothing or have not reached the stack.
    pub last_push_at: Option<Instant>,
    /// For a dry run: the first resources whose data would be lost.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub lost_data: Vec<String>,
    /// Whether the output of its dry run has had no room for all of these.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub lacks_lost_data: bool,
    /// If that list is cut, and the stack has no plan of its own: all of them in words, as far as its states tell.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub losses: Vec<String>,
    /// The data that its teardown has deleted, in words for people.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub deleted_data: Vec<String>,
    /// Whether its next deployment will fail at the name of a retained resource.
    #[serde(default, skip_serializing_if = "std::ops::Not::not")]
    pub has_retained_names: bool,
    /// If the same teardown would leave the same resources again: their IDs for `retainResources`. It is empty if they do not fit.
    pub to_retain: Option<Vec<String>>,
    /// For a dry run: the protections that would be switched off, and the final snapshots.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub safeguards: Safeguards,
    /// 0 for a stack that no other needs, otherwise one more than the highest level of those that do.
    #[serde(default)]
    pub level: usize,
    /// The stacks that import from it or need it. They are torn down first.
    #[serde(default, skip_serializing_if = "Vec::is_empty")]
    pub after: Vec<String>,
    /// The forecast for its teardown.
    #[serde(default)]
    pub plan: StackPlan,
    /// How it ended.
    pub result: StackEnd,
    /// What happened, if something went wrong.
    pub message: Option<String>,
    /// For a stack that is kept: the message without its code.
    pub gist: Option<String>,
    /// The cause of a refusal.
    pub refusal: Option<Refusal>,
    /// For `Blocked`: the stack that stays on purpose and needs it, as `Stack in region`. No one has to act then.
    pub stays_with: Option<String>,
    /// For `LockHeld`, and for a locked member of a cycle: which lock.
    pub locked: Option<Box<Locked>>,
    /// Its run.
    pub run_id: Option<String>,
    /// The page of its run: `s3://bucket/key`.
    pub report: Option<String>,
    /// The same page in the S3 console.
    pub url: Option<String>,
    /// Whether the result is `LeftoversDeleted`, although each of its leftovers stays.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub is_unchanged: bool,
    /// Whether its run for leftovers has only removed entries that needed no delete.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub has_only_ended_entries: bool,
    /// How many more stacks have ended in the same way, for which the output has no room.
    #[serde(default, skip_serializing_if = "ebb_model::json::is_default")]
    pub more_alike: usize,
}

/// Shortens a list of stacks so that many with one problem do not displace the only one with another.
pub(super) struct Folding<'a>(pub(super) &'a mut Vec<StackReport>);

impl List for Folding<'_> {
    fn entries(&self) -> usize {
        self.0.len()
    }

    /// Shortens the list to `entries`, from its end: drops stacks that are done, folds those that ended alike, then cuts off the
    /// rest.
    fn keep(&mut self, entries: usize) {
        for n in (0..self.0.len()).rev() {
            if self.0.len() <= entries {
                return;
            }
            if self.0[n].is_done() {
                self.0.remove(n);
            } else if let Some(first) = self.0[..n].iter().position(|other| other.has_ended_like(&self.0[n])) {
                let folded = self.0.remove(n);
                self.0[first].more_alike += 1 + folded.more_alike;
            }
        }
        self.0.truncate(entries);
    }
}

/// The forecast of a stack's teardown, and what a dry run found.
#[serde_with::skip_serializing_none]
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(default)]
pub struct StackPlan {
    /// Resources, waves and time.
    #[serde(flatten)]
    pub forecast: Forecast,
    /// How many resources would make the teardown refuse.
    pub guarded: Option<usize>,
    /// How many resources would stay.
    pub left: Option<usize>,
    /// For a dry run: what the sweep would do with the stack.
    pub outlook: Option<Outlook>,
}

/// How a stack of a sweep ended.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, derive_more::Display)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(untagged)]
pub enum StackEnd {
    // It is tried first, because every text is a `RunResult`.
    /// There is no result of a teardown.
    NoResult(NoResult),
    /// The result of its teardown.
    Teardown(RunResult),
}

/// Why a stack has no result of a teardown.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Serialize, Deserialize, derive_more::Display)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
pub enum NoResult {
    /// A stack that imports from it or needs it is not deleted.
    Blocked,
    /// Its teardown was started, and the sweep does not know how it ended.
    ResultUnknown,
    /// The sweep ended before this teardown.
    NotStarted,
}

impl StackReport {
    /// Whether nothing is left to do: the stack is deleted, or a dry run found that it can be deleted as a whole.
    pub fn is_done(&self) -> bool {
        let none = |n: Option<usize>| n.unwrap_or(0) == 0;
        match self.result {
            StackEnd::Teardown(RunResult::DryRun) => {
                none(self.plan.guarded) && none(self.plan.left) && self.plan.outlook != Some(Outlook::Waits)
            }
            StackEnd::Teardown(result) => result.succeeds() || result == RunResult::StackNotFound,
            StackEnd::NoResult(_) => false,
        }
    }

    /// Whether it was refused because someone has decided that it stays, for example with a keep.
    pub fn is_spared(&self) -> bool {
        self.refusal.is_some_and(is_meant_to_stay)
    }

    pub(crate) fn place(&self) -> String {
        place(&self.stack, &self.region)
    }

    /// Whether it stays only because `other` stays on purpose.
    pub fn is_staying_with(&self, other: &StackReport) -> bool {
        self.location == other.location && self.stays_with.as_ref().is_some_and(|with| *with == other.place())
    }

    /// Why it is not deleted, for people.
    pub fn why_left(&self) -> Option<String> {
        match &self.stays_with {
            Some(other) => Some(format!("it stays with {other}, which needs it")),
            None => self.message.clone(),
        }
    }

    /// Says whether both stacks have the same result and reason, so that one entry can stand for both. The place counts, too,
    /// because one command may stand for both.
    fn has_ended_like(&self, other: &StackReport) -> bool {
        (self.result, self.plan.outlook, &self.message, &self.stays_with, &self.region, self.location)
            == (other.result, other.plan.outlook, &other.message, &other.stays_with, &other.region, other.location)
    }

    /// Returns a report for each chosen stack of a location, in the selection's order. It is empty if the location could not be
    /// read.
    pub(crate) fn all(sweep: &Sweep, location: &LocationOutcome) -> Vec<Self> {
        let Some((selection, groups)) = &location.read else { return Vec::new() };
        let account = location.account(sweep);
        let rows: Vec<&GroupRow> = groups.iter().flat_map(|group| &group.stacks).collect();
        let region = location.selected.bucket_location.as_ref().map(|found| found.bucket_region.as_str());
        let one = |(n, chosen): (usize, &Chosen)| {
            let row = rows.iter().find(|row| row.n == n).copied();
            let mut stack = StackReport::from_chosen(chosen, row, selection);
            if sweep.dry_run {
                let result = row.and_then(|row| row.result.as_ref());
                stack.plan.outlook = Some(Outlook::from_dry_run(sweep, chosen, &stack, result));
                let has_importers = chosen.after.iter().any(|n| !chosen.needed_by.contains(n));
                if has_importers && stack.message.is_none() {
                    stack.message = Some("it was checked as if the stacks that import from it were deleted".to_owned());
                }
                stack.lost_data = result.and_then(|result| result.lost_data.clone()).unwrap_or_else(|| chosen.lost_data.clone());
                if stack.plan.guarded.is_none() && crate::sweep::is_cut(&stack.lost_data) {
                    stack.losses.clone_from(&chosen.losses);
                }
                stack.safeguards = result.map(|result| result.safeguards.clone()).unwrap_or_default();
            }
            let stack = match stack.result {
                StackEnd::NoResult(NoResult::NotStarted) if sweep.over_max_stacks.is_some() => {
                    StackReport { message: Some("its resources were not checked: choose fewer stacks".to_owned()), ..stack }
                }
                _ => stack,
            };
            let url = region.zip(stack.report.as_ref()).and_then(|(region, page)| links::object(&sweep.execution, region, page));
            StackReport { account: account.clone(), location: location.number(sweep), url, ..stack }
        };
        let mut stacks: Vec<StackReport> = selection.chosen.iter().enumerate().map(one).collect();
        outlook::pass_on(&selection.chosen, &mut stacks);
        let spared: BTreeSet<usize> = (0..stacks.len()).filter(|n| stacks[*n].is_spared()).collect();
        for (n, by) in staying_with(&selection.chosen, &spared) {
            if stacks[n].result == StackEnd::NoResult(NoResult::Blocked) {
                stacks[n].stays_with = Some(stacks[by].place());
            }
        }
        stacks
    }

    /// Makes the report of a chosen stack from its row in its group, without account and outlook. Without a row, it has not
    /// started.
    fn from_chosen(chosen: &Chosen, row: Option<&GroupRow>, selection: &Selection) -> Self {
        let after = chosen.after.iter().filter_map(|n| selection.chosen.get(*n)).map(|importer| text::display(&importer.stack));
        let is_unchanged = row.is_some_and(was_in_vain);
        let ended = row.and_then(|row| row.result.as_ref());
        let stack = StackReport {
            stack: text::display(&chosen.stack),
            region: text::display(&chosen.region),
            account: String::new(),
            location: None,
            refusal: None,
            stays_with: None,
            locked: None,
            owner: chosen.owner.clone(),
            deployed_at: chosen.deployed_at,
            last_push_at: chosen.last_push_at,
            lost_data: Vec::new(),
            lacks_lost_data: ended.is_some_and(|ended| ended.lacks_lost_data),
            losses: Vec::new(),
            has_retained_names: ended.is_some_and(|ended| ended.has_retained_names),
            deleted_data: ended.map(|ended| ended.deleted_data.clone()).unwrap_or_default(),
            to_retain: ended.and_then(|ended| ended.to_retain.clone()),
            safeguards: Safeguards::default(),
            level: chosen.level,
            after: after.collect(),
            plan: StackPlan { forecast: chosen.forecast, ..StackPlan::default() },
            result: StackEnd::NoResult(NoResult::NotStarted),
            message: Some("the sweep ended before this teardown: start the sweep again".to_owned()),
            gist: ended.and_then(|ended| ended.gist.clone()),
            run_id: None,
            report: None,
            url: None,
            is_unchanged,
            has_only_ended_entries: is_unchanged
                && ended
                    .is_some_and(|ended| ended.counts.is_some_and(|counts| counts.had_nothing_to_delete(&ended.still_in_aws))),
            more_alike: 0,
        };
        let without =
            |why, message: String| StackReport { result: StackEnd::NoResult(why), message: Some(message), ..stack.clone() };
        let Some(row) = row else { return stack };
        match (row.status, &row.result) {
            (Status::Ended, Some(ended)) => {
                let StackResult { result, message, run_id, report, guarded, counts, refusal, locked, .. } = ended.clone();
                let plan = StackPlan { guarded, left: guarded.map(|_| counts.map_or(0, |counts| counts.left())), ..stack.plan };
                StackReport { result: StackEnd::Teardown(result), message, run_id, report, plan, refusal, locked, ..stack }
            }
            (Status::Blocked, Some(StackResult { message: Some(why), .. })) => without(NoResult::Blocked, why.clone()),
            (Status::Blocked, _) => {
                let other = row.blocked_by.as_deref().unwrap_or("another stack");
                let is_among = |numbers: &[usize]| {
                    numbers.iter().filter_map(|n| selection.chosen.get(*n)).any(|one| place(&one.stack, &one.region) == other)
                };
                let verb = match (is_among(&row.needed_by), is_among(&row.after)) {
                    (true, _) => "needs",
                    (false, true) => "imports from",
                    (false, false) => "can only be deleted together with",
                };
                without(NoResult::Blocked, format!("{other} {verb} it and is not deleted"))
            }
            (Status::Running, _) => without(
                NoResult::ResultUnknown,
                "its teardown was started; see its own execution and report for how it ended".to_owned(),
            ),
            (Status::Waiting, Some(first)) => {
                StackReport { result: StackEnd::Teardown(first.result), run_id: first.run_id.clone(), ..stack }
            }
            (Status::Waiting | Status::Ended, _) => stack,
        }
    }
}
