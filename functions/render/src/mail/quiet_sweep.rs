//! The mail of a sweep in which nothing has failed, down to its links.

use std::collections::BTreeMap;

use ebb_api::outcome::Outcome;
use ebb_api::tone::Tone;
use ebb_engine::sweep::select::Excluded;
use ebb_engine::sweep::summary::SweepOutput;
use ebb_model::text;
use ebb_model::text::count;

use super::body::{Mail, filled};
use super::calls::Calls;
use super::verdict::MailVerdict;
use crate::view::sweep::deleted_data;
use crate::view::{ResultView, said};

/// How many of the stacks that were not chosen are named.
const MAX_NAMES: usize = 3;

/// Says whether a sweep gets the short mail: it is no plan, has no next step, and none of its problems has the tone `Bad`.
pub(super) fn is_quiet(view: &ResultView) -> bool {
    !view.is_plan && view.next_step.is_none() && view.problems.iter().all(|group| group.tone != Some(Tone::Bad))
}

/// Returns the mail of a sweep in which nothing has failed, without its links: what it has deleted, and what stays.
pub(super) fn mail(what: &str, view: &ResultView, output: &SweepOutput, calls: &Calls<'_>, verdict: MailVerdict) -> Mail {
    let call = calls.verdict();
    let mut mail = Mail::beginning(format!("The {what} {}. {}", deeds(view, output), call.as_deref().unwrap_or(verdict.words())));
    calls.write(&mut mail);
    mail.warnings(view);
    // The first line counts the lists that are tidied. Their names would bury the calls.
    if call.is_none() || view.outcome != Outcome::LeftoversDeleted {
        deleted(&mut mail, view, output, calls);
    }
    mail.deleted_data(&deleted_data(output));
    // The groups without a tone are about stacks that were not chosen, and would be the same every night.
    for group in view.problems.iter().filter(|group| group.tone.is_some()) {
        mail.gap();
        mail.line(group.title.clone());
        for entry in &group.entries {
            mail.line(filled("  ", &format!("{}{}", entry.stacks, entry.text)));
            for detail in &entry.details {
                mail.line(filled("    ", detail));
            }
        }
    }
    let spared = output.excluded.iter().filter(|one| one.is_notable() && !one.waits());
    not_chosen(&mut mail, "Not chosen, on purpose", spared);
    waiting(&mut mail, output);
    mail
}

/// Adds the first stacks that wait for another one, each with its reason. A stack can wait for many nights, and its owner has to
/// learn what for.
fn waiting(mail: &mut Mail, output: &SweepOutput) {
    let all: Vec<&Excluded> = output.excluded.iter().filter(|one| one.waits()).collect();
    if all.is_empty() {
        return;
    }
    mail.gap();
    mail.line("Waiting for another stack".to_owned());
    for one in all.iter().take(MAX_NAMES) {
        mail.line(filled("  ", &format!("{}: {}", one.stack, said(&one.reason))));
    }
    if all.len() > MAX_NAMES {
        mail.line(format!("  and {} more", all.len() - MAX_NAMES));
    }
}

/// Says what the sweep has done, such as `deleted 3 stacks, and 3 are kept`.
fn deeds(view: &ResultView, output: &SweepOutput) -> String {
    let counts = &output.counts;
    let finer = output.finer_counts;
    let own_deletes = finer.own_deletes(counts);
    let deleted = match own_deletes {
        0 => "deleted nothing".to_owned(),
        n if view.outcome == Outcome::LeftoversDeleted => format!("deleted leftovers of {}", count(n, "stack")),
        n => format!("deleted {}", count(n, "stack")),
    };
    let staying = finer.on_purpose(counts);
    let stay = match (staying, finer.kept == counts.spared) {
        (0, _) => return deleted,
        (1, true) => "is kept",
        (_, true) => "are kept",
        (1, false) => "stays on purpose",
        (_, false) => "stay on purpose",
    };
    let staying = if own_deletes == 0 { count(staying, "stack") } else { staying.to_string() };
    format!("{deleted}, and {staying} {stay}")
}

/// Adds the deleted stacks by result and place, what is still in AWS, and the way back. The stacks of one owner share a line.
fn deleted(mail: &mut Mail, view: &ResultView, output: &SweepOutput, calls: &Calls<'_>) {
    type ByOwner<'a> = BTreeMap<Option<&'a str>, Vec<&'a str>>;
    let mut lists: BTreeMap<String, ByOwner<'_>> = BTreeMap::new();
    for line in &view.stacks {
        let title = match line.outcome {
            Outcome::Deleted if calls.has(&line.stack) => "Deleted, except for what needs attention",
            Outcome::Deleted => "Deleted",
            Outcome::LeftoversDeleted => "Leftovers deleted",
            Outcome::NothingToDelete => "Nothing to delete",
            _ => continue,
        };
        let stack = &line.stack;
        let heading = format!("{title} ({}, account {})", stack.region, stack.account);
        lists.entry(heading).or_default().entry(stack.owner.as_deref()).or_default().push(&stack.stack);
    }
    for (heading, by_owner) in &lists {
        mail.gap();
        mail.line(heading.clone());
        for (owner, stacks) in by_owner {
            let owner = owner.map(|owner| format!(" ({owner})")).unwrap_or_default();
            mail.line(filled("  ", &format!("{}{owner}", stacks.join(", "))));
        }
    }
    // What follows is about all places together.
    let indent = if lists.len() == 1 { "  " } else { "" };
    if let Some(more) = output.more.get("stacks") {
        mail.line(format!("{indent}The report lists {}.", count(*more, "more stack")));
    }
    mail.still_in_aws(indent, &output.still_in_aws);
    mail.way_back(view);
}

/// Adds a line with `title` and the names of the first `stacks`, unless there are none.
fn not_chosen<'a>(mail: &mut Mail, title: &str, stacks: impl Iterator<Item = &'a Excluded>) {
    let names: Vec<String> = stacks.map(|one| one.stack.clone()).collect();
    if !names.is_empty() {
        mail.gap();
        mail.line(filled("", &format!("{title}: {}", text::first(&names, MAX_NAMES, ", "))));
    }
}
