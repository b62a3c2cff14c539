//! The message about a sweep, and its next step.

use std::collections::BTreeSet;

use super::{Counts, Excluded, LocationReport, Plans};
use crate::RunResult;
use crate::base::page::count;
use crate::base::text;
use crate::sweep::select::Problem;
use crate::sweep::{Sweep, leftovers, stuck};

const REST: &str = "a leftover that is needed, adopted or not allowed stays in its list";

/// What happened. `unreadable` are the locations that could not be read.
pub(super) fn message(sweep: &Sweep, counts: &Counts, result: RunResult, plans: Plans, unreadable: &[LocationReport]) -> String {
    let problems = (counts.problems > 0).then(|| need_attention(counts.problems));
    let too_many =
        sweep.over_max_stacks.map(|max| format!("the sweep would be refused, because MaxStacks allows {}", count(max, "stack")));
    let chosen = about_chosen(counts, without_problems(counts, result, unreadable.len()), plans, unreadable);
    let chosen = if counts.chosen > 0 { [leftovers::of(&sweep.options), &chosen].concat() } else { chosen };
    let age = sweep.age_in_words().map(|age| format!("the sweep takes only what is older than {age}"));
    let rest = (sweep.is_of_leftovers() && counts.chosen > 0).then(|| REST.to_owned());
    let stuck = (counts.stuck > 0).then(|| stuck::need_attention(counts.stuck));
    problems.into_iter().chain(too_many).chain([chosen]).chain(stuck).chain(rest).chain(age).collect::<Vec<_>>().join("; ")
}

/// Continues the message if some stacks wait.
pub(super) fn waiting(stacks: usize) -> String {
    match stacks {
        0 => String::new(),
        1 => "; 1 stack waits for another one".to_owned(),
        _ => format!("; {stacks} stacks wait for others"),
    }
}

/// Continues the message if some accounts have no state bucket.
pub(super) fn without_bucket(accounts: usize) -> String {
    match accounts {
        0 => String::new(),
        1 => "; 1 account has no state bucket of cdkd".to_owned(),
        _ => format!("; {accounts} accounts have no state bucket of cdkd"),
    }
}

pub(crate) fn need_attention(stacks: usize) -> String {
    format!("{} {} attention", count(stacks, "stack"), if stacks == 1 { "needs" } else { "need" })
}

/// The result that the sweep would have if no stack needed attention.
fn without_problems(counts: &Counts, result: RunResult, unreadable: usize) -> RunResult {
    if result == RunResult::Partial { super::result(false, &Counts { problems: 0, ..*counts }, unreadable) } else { result }
}

fn about_chosen(counts: &Counts, result: RunResult, plans: Plans, unreadable: &[LocationReport]) -> String {
    let all = count(counts.chosen + counts.excluded, "stack");
    let locations =
        (unreadable.len(), if unreadable.len() == 1 { "location could not be read" } else { "locations could not be read" });
    let on_purpose = counts.spared + plans.with_spared;
    let spared = (on_purpose, if on_purpose == 1 { "stays on purpose" } else { "stay on purpose" });
    let is_whole = counts.spared + counts.unchanged == 0;
    let parts = match result {
        RunResult::Deleted if counts.excluded > 0 && is_whole => {
            return format!("{} deleted, {} not chosen", count(counts.chosen, "stack"), counts.excluded);
        }
        RunResult::Deleted if is_whole => return format!("{} deleted", count(counts.chosen, "stack")),
        RunResult::NothingToDo if is_whole => return format!("none of {all} was chosen"),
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
            (counts.deleted, "deleted"),
            (counts.unchanged, "checked, with nothing to delete"),
            (plans.refusals, "refused"),
            (counts.failed.saturating_sub(plans.refusals), "failed"),
            spared,
            (counts.blocked.saturating_sub(plans.with_spared), "blocked by a stack that is not deleted"),
            (counts.waiting, "not started, or without a known result"),
            locations,
        ],
        _ => return nothing_read(unreadable),
    };
    let parts: Vec<String> = parts.iter().filter(|(n, _)| *n > 0).map(|(n, what)| format!("{n} {what}")).collect();
    let parts = if parts.is_empty() { String::new() } else { format!(": {}", parts.join(", ")) };
    let unchanged = if result == RunResult::DryRun { "; nothing was changed" } else { "" };
    match counts.chosen {
        0 => format!("none of {all} was chosen{parts}{unchanged}"),
        chosen => format!("{}{parts}{unchanged}", count(chosen, "stack")),
    }
}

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

fn step_for_chosen(sweep: &Sweep, result: RunResult, unreadable: usize, plans: Plans) -> String {
    let again = format!(r#"start the sweep again with "confirm": "{}" instead of "dryRun": true"#, sweep.name);
    match result {
        RunResult::Partial => {
            "fix what the report says about each stack and location, then start the sweep again with the same input".to_owned()
        }
        RunResult::DryRun if unreadable > 0 => {
            "fix the access to the locations that could not be read, then start the dry run again".to_owned()
        }
        RunResult::DryRun if plans.refused > 0 => {
            let keep =
                format!(r#"to skip protected resources and data and to delete the rest, {again} and add "skipGuarded": true"#);
            let is_denied = |option: &&str| sweep.denied_options.iter().any(|denied| denied == option);
            match ["removeProtection", "deleteData"].iter().all(is_denied) {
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

/// No location could be read. The message has the first error.
fn nothing_read(unreadable: &[LocationReport]) -> String {
    let Some(first) = unreadable.first() else { return RunResult::Error.meaning().to_owned() };
    let why = format!("{}: {}", first.place(), first.message.as_deref().unwrap_or_default());
    match unreadable.len() {
        1 => format!("no stacks could be read in {why}"),
        n => format!("no stacks could be read in {n} locations; the first is {why}"),
    }
}
