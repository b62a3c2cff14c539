//! The stacks that stay as they are until a person acts, with the reasons and the commands that help.

use ebb_api::list::{ListedStack, Standing};
use ebb_api::query::Place;
use ebb_api::tone;
use ebb_model::text::sentence;
use ebb_model::{Refusal, text};
use ebb_render::advice::{End, Keep, Lock, Now, Situation, advise};
use ebb_render::command::Ebb;
use ebb_render::list::{Statement, needs_attention, stack_outlook};
use ebb_render::view;

use super::StackRow;
use crate::advice::NextCommand;
use crate::clock;
use crate::problems::{self, Places, Problem};
use crate::screen::{Screen, Tone};

/// Prints the stacks that need attention, grouped by problem and with the commands that help.
pub(super) fn show(rows: &[StackRow<'_>], ebb: &Ebb, screen: &Screen) {
    let places = Places::among(rows.iter().map(|row| [row.stack.region.as_str(), row.account.unwrap_or_default()]));
    match rows.iter().filter(|row| needs_attention(row.stack)).count() {
        0 => {}
        1 => screen.heading(Tone::Bad, "1 stack needs attention."),
        many => screen.heading(Tone::Bad, format!("{many} stacks need attention.")),
    }
    let mut all = Vec::from_iter(rows.iter().flat_map(|row| problems_of(row, places, ebb, screen)));
    while let Some(title) = all.first().map(|first| first.title.clone()) {
        let alike: Vec<Problem> = all.extract_if(.., |problem| problem.title == title).collect();
        print_under_one_heading(&title, &alike, screen);
    }
}

/// Prints problems with the same title under one heading. Stacks whose problems have one title can still differ in their causes
/// and their ways out.
fn print_under_one_heading(title: &str, alike: &[Problem], screen: &Screen) {
    let mut groups = view::group(alike, problems::length(screen));
    if groups.len() > 1 {
        for group in &mut groups {
            group.title.clear();
        }
        groups[0].title = format!("{}: {}", sentence(title).trim_end_matches('.'), text::count(alike.len(), "stack"));
    }
    problems::print_groups(&groups, screen);
}

/// Returns a problem for each statement about the stack that needs attention. A stack can have several problems, and share each
/// with other stacks. The first one has its commands, and what happens next.
fn problems_of(StackRow { stack, account, place }: &StackRow<'_>, places: Places, ebb: &Ebb, screen: &Screen) -> Vec<Problem> {
    let (bad, others): (Vec<Statement>, Vec<Statement>) =
        stack_outlook(stack, &clock::when).into_iter().partition(Statement::needs_attention);
    let problem = |statement: &Statement| Problem {
        title: statement.what.trim_start_matches("its ").to_owned(),
        tone: Some(tone::Tone::Note),
        name: stack.stack.clone(),
        place: places.suffix(&stack.region, account.unwrap_or_default()),
        owner: stack.owner.clone(),
        details: causes(statement, stack, screen),
        ..Problem::default()
    };
    let mut all = Vec::from_iter(bad.iter().map(problem));
    if let Some(first) = all.first_mut() {
        first.commands = commands(stack, place, ebb);
        // Those without a tone only say that nothing is going to happen.
        for Statement { what, why, .. } in others.iter().filter(|statement| statement.tone.is_some()) {
            first.details.push(sentence(&if why.is_empty() { what.clone() } else { format!("{what} ({why})") }));
        }
    }
    all
}

/// Returns the lines that explain a statement: the causes of the last teardown if it is about that, or else its reason.
fn causes(statement: &Statement, stack: &ListedStack, screen: &Screen) -> Vec<String> {
    let last = if statement.is_of_last_teardown { stack.last_teardown.as_ref() } else { None };
    match last.map(|last| &last.output) {
        // Without the time of the teardown, stacks with the same cause have the same words.
        Some(last) if !last.left.is_empty() || last.result.is_refusal() => {
            if screen.is_verbose {
                view::whole_causes(&stack.stack, &last.left, &last.message)
            } else {
                // No command removes what blocks a stack in AWS.
                let step = last.rest_of_step.as_deref().filter(|step| !step.is_empty() && last.refusal == Some(Refusal::Guarded));
                view::causes_above_commands(&stack.stack, last).into_iter().chain(step.map(view::said)).collect()
            }
        }
        _ => vec![sentence(&statement.why)],
    }
}

/// Returns the commands that help with a stack, or none if it needs no attention.
pub fn commands(stack: &ListedStack, place: &Place, ebb: &Ebb) -> Vec<NextCommand> {
    if !needs_attention(stack) {
        return Vec::new();
    }
    let request = place.request_for(&stack.stack, &stack.region);
    let last = stack.last_teardown.as_ref().map(|last| &last.output);
    advise(&Situation { now: now(stack, place), ..Situation::new(ebb, request, End::Listed(last)) }).commands
}

/// Collects what the advice has to know of the stack's present status, such as its lock, keep and protection.
fn now(stack: &ListedStack, place: &Place) -> Now {
    let last = stack.last_teardown.as_ref();
    let mut with_other_locks = last.and_then(|last| last.request_with_other_locks.clone());
    if let Some(request) = &mut with_other_locks {
        request.bucket = place.bucket.clone().or(request.bucket.take());
        request.prefix = place.prefix.clone().or(request.prefix.take());
        request.target.clone_from(&place.target);
    }
    let keep = if stack.kept_until().is_some() { Keep::Readable } else { Keep::Unreadable };
    Now {
        lock: stack.lock().map(|lock| if lock.never_expires() { Lock::NeverExpires } else { Lock::Expires }),
        keep: if stack.has_misnamed_keep() { Some(Keep::Misnamed) } else { stack.is_kept().then_some(keep) },
        is_protected: stack.is_protected(),
        is_deleted_in_part: stack.is_deleted_in_part(),
        is_state_unreadable: stack.status.iter().any(|standing| matches!(standing, Standing::Unreadable { .. })),
        was_due: last.is_some_and(|last| last.due_state.is_some() && !last.has_begun),
        request_with_other_locks: with_other_locks,
        is_other_deployed: last.is_some_and(|last| last.is_other_deployed),
        ..Now::default()
    }
}
