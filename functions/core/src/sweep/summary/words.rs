//! The message about a sweep, and its next step.

use super::{Counts, LocationReport, Plans};
use crate::RunResult;
use crate::page::count;
use crate::sweep::Sweep;

/// What happened. `unreadable` are the locations that could not be read.
pub(super) fn message(counts: &Counts, result: RunResult, plans: Plans, unreadable: &[LocationReport]) -> String {
    let all = count(counts.chosen + counts.excluded, "stack");
    let locations =
        (unreadable.len(), if unreadable.len() == 1 { "location could not be read" } else { "locations could not be read" });
    let parts = match result {
        RunResult::Deleted if counts.excluded > 0 => {
            return format!("{} deleted, {} not chosen", count(counts.chosen, "stack"), counts.excluded);
        }
        RunResult::Deleted => return format!("{} deleted", count(counts.chosen, "stack")),
        RunResult::NothingToDo => return format!("nothing to delete: none of {all} was chosen"),
        RunResult::DryRun => vec![
            (counts.planned.saturating_sub(plans.refused + plans.partly), "would be deleted"),
            (plans.partly, "would be deleted in part"),
            (plans.refused, "would be refused because of protected resources or data"),
            (counts.failed, "would be refused"),
            (counts.deleted, "already deleted"),
            (counts.waiting, "not checked"),
            locations,
        ],
        RunResult::Partial => vec![
            (counts.deleted, "deleted"),
            (counts.failed, "failed"),
            (counts.blocked, "blocked by a stack that is not deleted"),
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

pub(super) fn next_step(sweep: &Sweep, result: RunResult, unreadable: usize, plans: Plans) -> String {
    let again = format!(r#"start the sweep again with "confirm": "{}" instead of "dryRun": true"#, sweep.name);
    match result {
        RunResult::Partial => {
            "fix what the report says about each stack and location, then start the sweep again with the same input".to_owned()
        }
        RunResult::DryRun if unreadable > 0 => {
            "fix the access to the locations that could not be read, then start the dry run again".to_owned()
        }
        RunResult::DryRun if plans.refused > 0 => format!(
            r#"to keep protected resources and data and to delete the rest, {again} and add "skipGuarded": true. To delete them too, add "removeProtection": true and "deleteData": true instead"#
        ),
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
