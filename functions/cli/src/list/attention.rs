//! The stacks that stay as they are until a person acts, with the reasons and the commands that help.

use ebb_core::base::page::{self, sentence};
use ebb_core::base::warning::WarningKind;
use ebb_core::request::command::{Ebb, Verb};
use ebb_core::teardown::commands::{STILL_DUE, after, needs_new_plan};
use ebb_core::teardown::output::NextInput;
use ebb_core::tell::client::{HeldLock, ListedStack, Place, Standing, Statement};
use ebb_core::tell::view;
use ebb_core::{Refusal, RequestOption, RunOutput, RunResult};
use serde_json::json;

use super::Row;
use crate::advice::NextCommand;
use crate::clock;
use crate::problems::{self, Places, Problem};
use crate::request::set_place;
use crate::screen::{Screen, Tone};

pub(super) fn show(rows: &[Row<'_>], ebb: &Ebb, screen: &Screen) {
    let places = Places::among(rows.iter().map(|row| [row.stack.region.as_str(), row.account.unwrap_or_default()]));
    match rows.iter().filter(|row| row.stack.needs_attention()).count() {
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

/// Stacks whose problems have one title can still differ in their causes and their ways out.
fn print_under_one_heading(title: &str, alike: &[Problem], screen: &Screen) {
    let mut groups = view::group(alike, problems::length(screen));
    if groups.len() > 1 {
        for group in &mut groups {
            group.title.clear();
        }
        groups[0].title = format!("{}: {}", sentence(title).trim_end_matches('.'), page::count(alike.len(), "stack"));
    }
    problems::print_groups(&groups, screen);
}

/// A stack can have several problems, and share each with other stacks. The first one has its commands, and what happens next.
fn problems_of(Row { stack, account, place }: &Row<'_>, places: Places, ebb: &Ebb, screen: &Screen) -> Vec<Problem> {
    let (bad, others): (Vec<Statement>, Vec<Statement>) =
        stack.outlook(&clock::when).into_iter().partition(Statement::needs_attention);
    let problem = |statement: &Statement| Problem {
        title: statement.what.trim_start_matches("its ").to_owned(),
        tone: Some(page::Tone::Note),
        name: stack.stack.clone(),
        place: places.of(&stack.region, account.unwrap_or_default()),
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

fn causes(statement: &Statement, stack: &ListedStack, screen: &Screen) -> Vec<String> {
    match stack.last_teardown.as_ref().filter(|_| statement.is_of_last_teardown).map(|last| &last.output) {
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

pub fn commands(stack: &ListedStack, place: &Place, ebb: &Ebb) -> Vec<NextCommand> {
    if !stack.needs_attention() {
        return Vec::new();
    }
    let mut request = json!({"stack": stack.stack, "region": Some(&stack.region).filter(|region| !region.is_empty())});
    set_place(&mut request, place);
    let next = |effect: &str, verb: Verb| NextCommand {
        effect: effect.to_owned(),
        command: ebb.write_at(verb.of(&stack.stack), &request),
    };
    let mut commands = Vec::new();
    if stack.lock().is_some_and(HeldLock::never_expires) {
        commands.push(next("To remove the lock, if its holder does not run any more", Verb::Unlock));
    }
    let is_unfinished = stack.is_deleted_in_part() || stack.last_teardown.is_some();
    if stack.status.contains(&Standing::Kept { kept: None }) {
        commands.push(next("To release it", Verb::Release));
    } else if stack.is_kept() && is_unfinished {
        commands.push(next("To release it, which a teardown needs first", Verb::Release));
    }
    let plan = next("To see what stops it, and the ways out", Verb::Plan);
    let was_due = stack.last_teardown.as_ref().is_some_and(|last| last.due_state.is_some() && !last.has_begun);
    if was_due && stack.lock().is_some() {
        commands.push(next(STILL_DUE, Verb::List));
    } else if is_unfinished {
        let mut offered = beside_other_locks(stack, place, ebb).unwrap_or_else(|| after(ebb, &request, &ways_on(stack)));
        if offered.is_empty() {
            offered.push(plan);
        }
        commands.extend(offered);
    } else if stack.status.iter().any(|standing| matches!(standing, Standing::Unreadable { .. })) {
        commands.push(plan);
    }
    commands
}

/// The command for all stacks, if the last teardown, or a later refusal, was one of several that a lock has stopped.
fn beside_other_locks(stack: &ListedStack, place: &Place, ebb: &Ebb) -> Option<Vec<NextCommand>> {
    let last = stack.last_teardown.as_ref()?;
    let mut request = last.request_beside_locks.clone()?;
    set_place(&mut request, place);
    // The list has its own advice for the lock as it is now.
    let refusal = last.output.refusal.filter(|refusal| needs_new_plan(*refusal));
    // The list keeps the causes of a teardown that has deleted something, also if a lock has stopped a later one.
    let result = if last.output.result.is_refusal() { last.output.result } else { RunResult::LockHeld };
    let output = RunOutput { refusal, region: last.output.region.clone(), ..RunOutput::new(result, "") };
    Some(after(ebb, &request, &output))
}

/// The teardowns that nothing in the list would refuse.
fn ways_on(stack: &ListedStack) -> RunOutput {
    let last = stack.last_teardown.as_ref().map(|last| &last.output);
    // Only the next inputs have the options of that teardown, such as the resources that it was to retain.
    let mut next_inputs = last.map(|last| last.next_inputs.clone()).unwrap_or_default();
    let is_refused_again = last.is_some_and(|last| last.result.is_refusal() && last.result != RunResult::LockHeld);
    if next_inputs.is_empty() && !is_refused_again {
        let input = json!({"stack": last.and_then(|last| last.stack.as_ref()).unwrap_or(&stack.stack)});
        next_inputs.push(NextInput { effect: "To see the plan for what is left, and to continue".to_owned(), input });
    }
    next_inputs.retain(|next| !stack.is_protected() || next.input[RequestOption::RemoveProtection] == true);
    let is_locked = stack.lock().is_some_and(|lock| !lock.never_expires());
    let warning_kinds = is_locked.then(|| (WarningKind::Locked, String::new())).into_iter().collect();
    let short_names = last.map(|last| last.short_names.clone()).unwrap_or_default();
    RunOutput { next_inputs, warning_kinds, short_names, ..RunOutput::default() }
}
