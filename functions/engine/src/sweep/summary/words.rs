//! The message about a sweep, and its next step.

use std::collections::BTreeSet;

use ebb_model::message::Part;
use ebb_model::text::count;
use ebb_model::{RequestOption, RunResult, Scope, text};
use serde::{Deserialize, Serialize};

use super::{Counts, Excluded, LocationReport, Plans};
use crate::sweep::select::Problem;
use crate::sweep::{Sweep, stuck};

const REST: &str = "a leftover that is needed, adopted or not allowed stays in its list";

/// The parts of a sweep's message that do not follow from its counts. A screen leaves out what its headline says.
#[derive(Clone, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(feature = "testing", derive(schemars::JsonSchema))]
#[serde(default)]
pub struct MessageParts {
    /// What the results are about, such as `3 stacks`. Empty if they say that themselves.
    pub subject: String,
    /// Such as `2 deleted, 1 failed`.
    results: String,
    /// What follows them.
    pub(super) notes: Vec<String>,
}

impl MessageParts {
    /// Puts the results of a sweep into words. `unreadable` are the locations that could not be read.
    pub(super) fn new(sweep: &Sweep, counts: &Counts, result: RunResult, plans: Plans, unreadable: &[LocationReport]) -> Self {
        let mut parts = about_chosen(counts, without_problems(counts, result, unreadable.len()), plans, unreadable);
        if counts.chosen > 0 && sweep.scope() == Scope::Leftovers {
            let first = if parts.subject.is_empty() { &mut parts.results } else { &mut parts.subject };
            first.insert_str(0, sweep.options.scope().before_stack());
            parts.notes.push(REST.to_owned());
        }
        parts.notes.extend(sweep.age_in_words().map(|age| format!("the sweep takes only what is older than {age}")));
        parts
    }

    fn plain(results: String) -> Self {
        MessageParts { results, ..MessageParts::default() }
    }

    /// Replaces the results with `the sweep has chosen` and the subject, for a screen whose headline has the results.
    pub fn drop_results(&mut self) {
        self.results = format!("the sweep has chosen {}", std::mem::take(&mut self.subject));
    }

    /// Joins the parts into the sweep's message, and adds what needs attention and whether `MaxStacks` would refuse the sweep.
    pub fn message(&self, counts: &Counts, calls: &[stuck::StuckLeftover], over_max_stacks: Option<usize>) -> String {
        let mut all = Vec::from_iter((counts.problems > 0).then(|| need_attention(counts.problems)));
        all.extend(
            over_max_stacks.map(|max| format!("the sweep would be refused, because MaxStacks allows {}", count(max, "stack"))),
        );
        all.push(if self.subject.is_empty() { self.results.clone() } else { format!("{}: {}", self.subject, self.results) });
        all.extend((counts.stuck > 0).then(|| stuck::calls_in_words(counts.stuck, calls)));
        all.extend(self.notes.iter().cloned());
        all.join("; ")
    }
}

/// Returns the note that so many stacks wait for others, or `None` for 0.
pub(super) fn waiting(stacks: usize) -> Option<String> {
    match stacks {
        0 => None,
        1 => Some("1 stack waits for another one".to_owned()),
        _ => Some(format!("{stacks} stacks wait for others")),
    }
}

/// Returns the note that so many accounts have no state bucket, or `None` for 0.
pub(super) fn without_bucket(accounts: usize) -> Option<String> {
    match accounts {
        0 => None,
        1 => Some("1 account has no state bucket of cdkd".to_owned()),
        _ => Some(format!("{accounts} accounts have no state bucket of cdkd")),
    }
}

/// Returns words such as `2 stacks need attention`.
pub fn need_attention(stacks: usize) -> String {
    format!("{} {} attention", count(stacks, "stack"), if stacks == 1 { "needs" } else { "need" })
}

/// The result that the sweep would have if no stack needed attention.
fn without_problems(counts: &Counts, result: RunResult, unreadable: usize) -> RunResult {
    if result == RunResult::Partial { super::result(false, &Counts { problems: 0, ..*counts }, unreadable) } else { result }
}

/// Says how many of the chosen stacks have ended in which way, such as `3 stacks` and `2 deleted, 1 failed`.
fn about_chosen(counts: &Counts, result: RunResult, plans: Plans, unreadable: &[LocationReport]) -> MessageParts {
    let none = match counts.chosen + counts.excluded {
        0 => "there was no stack to choose".to_owned(),
        1 => "the only stack was not chosen".to_owned(),
        all => format!("none of {} was chosen", count(all, "stack")),
    };
    let locations =
        (unreadable.len(), if unreadable.len() == 1 { "location could not be read" } else { "locations could not be read" });
    let finer = plans.finer;
    let on_purpose = finer.on_purpose(counts);
    let spared = (on_purpose, if on_purpose == 1 { "stays on purpose" } else { "stay on purpose" });
    let is_whole = counts.spared + counts.unchanged + finer.gone == 0;
    let parts = match result {
        RunResult::Deleted if counts.excluded > 0 && is_whole => {
            return MessageParts::plain(format!("{} deleted, {} not chosen", count(counts.chosen, "stack"), counts.excluded));
        }
        RunResult::Deleted if is_whole => return MessageParts::plain(format!("{} deleted", count(counts.chosen, "stack"))),
        RunResult::NothingToDo if is_whole => return MessageParts::plain(none),
        RunResult::DryRun => vec![
            (counts.planned.saturating_sub(plans.refused + plans.partly + plans.waiting + plans.idle), "would be deleted"),
            (plans.idle, "would be checked, with nothing to delete"),
            (plans.partly, "would be deleted in part"),
            (plans.refused, "would be refused because of protected resources or data"),
            (counts.failed, "would be refused"),
            (plans.waiting, "would stay for a lock or another stack"),
            spared,
            (counts.deleted, "already deleted"),
            (counts.waiting, "not checked"),
            locations,
        ],
        RunResult::Partial | RunResult::Deleted | RunResult::NothingToDo => vec![
            (finer.own_deletes(counts), "deleted"),
            (finer.gone, "already gone"),
            (counts.unchanged, "checked, with nothing to delete"),
            (finer.refused, "refused"),
            (counts.failed.saturating_sub(finer.refused), "failed"),
            spared,
            (counts.blocked.saturating_sub(finer.with_spared), "blocked by a stack that is not deleted"),
            (counts.waiting, "not started, or without a known result"),
            locations,
        ],
        _ => return MessageParts::plain(nothing_read(unreadable)),
    };
    let parts: Vec<String> = parts.iter().filter(|(n, _)| *n > 0).map(|(n, what)| format!("{n} {what}")).collect();
    let subject = if counts.chosen == 0 { none } else { count(counts.chosen, "stack") };
    let unchanged = if result == RunResult::DryRun { "; nothing was changed" } else { "" };
    if parts.is_empty() {
        return MessageParts::plain(subject + unchanged);
    }
    MessageParts { subject, results: parts.join(", ") + unchanged, notes: Vec::new() }
}

/// Says what to do after a sweep: about its problems, its leftovers, `MaxStacks` and the chosen stacks, joined by semicolons.
pub(super) fn next_step(
    sweep: &Sweep,
    counts: &Counts,
    result: RunResult,
    unreadable: usize,
    plans: Plans,
    excluded: &[Excluded],
) -> String {
    let problems: BTreeSet<Problem> = excluded.iter().filter_map(|stack| stack.problem).collect();
    let mut steps: Vec<String> = problems.iter().map(|problem| format!("for {problem}, {}", problem.advice())).collect();
    if !problems.is_empty() {
        let names = BTreeSet::from_iter(excluded.iter().filter(|stack| stack.problem.is_some()).map(|stack| stack.stack.clone()));
        let names = text::first(&Vec::from_iter(names), 3, " or ");
        steps.push(format!("if {names} is to stay, keep it or name it in `select.exclude`"));
    }
    if counts.stuck > 0 {
        steps.push(
            "delete or dismiss the leftovers that need attention: `ebb leftovers` shows them with their commands".to_owned(),
        );
    }
    if let Some(max) = sweep.over_max_stacks {
        steps.push(format!("set `totalLimit` or choose fewer stacks, so that there are at most {max}"));
    }
    let result = without_problems(counts, result, unreadable);
    if steps.is_empty() || !matches!(result, RunResult::Deleted | RunResult::NothingToDo) {
        steps.push(step_for_chosen(sweep, result, unreadable, plans));
    }
    steps.join("; ")
}

/// Says what to do next about the chosen stacks, such as how to confirm a dry run.
fn step_for_chosen(sweep: &Sweep, result: RunResult, unreadable: usize, plans: Plans) -> String {
    let again = format!("start the sweep again {}", Part::ConfirmSweep(&sweep.name));
    match result {
        RunResult::Partial => "remove each cause, or keep the stacks that are to stay, and then start the sweep again".to_owned(),
        RunResult::DryRun if unreadable > 0 => {
            "fix the access to the locations that could not be read, then start the dry run again".to_owned()
        }
        RunResult::DryRun if plans.refused > 0 => {
            let keep =
                format!(r#"to skip protected resources and data and to delete the rest, {again} and add "skipGuarded": true"#);
            let is_denied = |option: &&str| sweep.denied_options.iter().any(|denied| denied == option);
            match [RequestOption::RemoveProtection.field(), RequestOption::DeleteData.field()].iter().all(is_denied) {
                true => keep,
                false => format!("{keep}. If an option would delete them too, the message of their stack names it"),
            }
        }
        RunResult::DryRun if plans.partly > 0 => {
            format!("the reports say which resources would not be deleted. To delete the others, {again}")
        }
        RunResult::DryRun => again,
        _ => result.next_step().to_owned(),
    }
}

/// Returns the message of a sweep whose choice has failed in every location. The message has the first error.
fn nothing_read(unreadable: &[LocationReport]) -> String {
    let Some(first) = unreadable.first() else { return RunResult::Error.meaning().to_owned() };
    let why = format!("{}: {}", first.place(), first.message.as_deref().unwrap_or_default());
    match unreadable.len() {
        1 => format!("no stacks could be chosen in {why}"),
        n => format!("no stacks could be chosen in {n} locations; the first is {why}"),
    }
}
