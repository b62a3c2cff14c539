//! The stacks that stay as they are until a person acts, each with the reason and the command that goes on.

use ebb_core::base::page::sentence;
use ebb_core::base::text;
use ebb_core::base::warning::WarningKind;
use ebb_core::teardown::output::NextInput;
use ebb_core::tell::client::{HeldLock, ListedStack, Place, Standing};
use ebb_core::{RunOutput, RunResult};
use serde_json::json;

use super::Row;
use crate::advice::{self, NextCommand, with_flags};
use crate::args::Global;
use crate::clock;
use crate::request::set_place;
use crate::screen::{Screen, Tone};
use crate::teardown::show::name_in;

pub(super) fn show(rows: &[Row<'_>], global: &Global, screen: &Screen) {
    let rows: Vec<&Row<'_>> = rows.iter().filter(|row| row.stack.needs_attention()).collect();
    match rows.len() {
        0 => {}
        1 => screen.heading(Tone::Bad, "1 stack needs attention"),
        many => screen.heading(Tone::Bad, format!("{many} stacks need attention")),
    }
    for Row { stack, account, place } in rows {
        let facts: Vec<&str> = [Some(stack.region.as_str()), *account, stack.owner.as_deref()].into_iter().flatten().collect();
        let facts = screen.paint(Tone::Soft, text::display(&format!("({})", facts.join(", "))));
        screen.line("");
        screen.line(format!("{} {facts}", screen.paint(Tone::Strong, text::display(&stack.stack))));
        for statement in stack.outlook(&clock::when).iter().filter(|statement| statement.needs_attention()) {
            let colon = if statement.why.is_empty() { "" } else { ": " };
            screen.text("  ", sentence(&with_flags(&format!("{}{colon}{}", statement.what, statement.why))));
        }
        for left in stack.last_teardown.iter().flat_map(|last| &last.output.left) {
            let reason = left.reason.as_deref().map_or_else(String::new, |reason| format!(": {}", sentence(&with_flags(reason))));
            screen.text("    ", format!("{}{reason}", screen.paint(Tone::Strong, name_in(&stack.stack, &left.id))));
        }
        for NextCommand { effect, command } in commands(stack, place, global) {
            screen.text("  ", format!("{effect}:"));
            screen.line(format!("    {}", screen.paint(Tone::Strong, command)));
        }
    }
}

pub(super) fn commands(stack: &ListedStack, place: &Place, global: &Global) -> Vec<NextCommand> {
    if !stack.needs_attention() {
        return Vec::new();
    }
    let region = Some(stack.region.as_str()).filter(|region| !region.is_empty());
    let next = |effect: &str, verb: &str| NextCommand {
        effect: effect.to_owned(),
        command: advice::about(global, verb, &stack.stack, region, place, Vec::new()),
    };
    let mut commands = Vec::new();
    if stack.lock().is_some_and(HeldLock::never_expires) {
        commands.push(next("To remove the lock, if its owner does not run any more", "unlock"));
    }
    let is_unfinished = stack.is_deleted_in_part() || stack.last_teardown.is_some();
    if stack.status.contains(&Standing::Kept { kept: None }) {
        commands.push(next("To release it", "release"));
    } else if stack.is_kept() && is_unfinished {
        commands.push(next("To release it, which a teardown needs first", "release"));
    }
    if is_unfinished {
        let mut request = json!({"stack": stack.stack, "region": region});
        set_place(&mut request, place);
        let mut offered = advice::next_commands(global, &request, &ways_on(stack));
        if offered.is_empty() {
            offered.push(next("To see what stops it, and the ways out", "plan"));
        }
        commands.extend(offered);
    }
    commands
}

/// The teardowns that nothing in the list would refuse.
fn ways_on(stack: &ListedStack) -> RunOutput {
    let last = stack.last_teardown.as_ref().map(|last| &last.output);
    // Only the next inputs have the options of that teardown, such as the resources that it was to retain.
    let mut next_inputs = last.map(|last| last.next_inputs.clone()).unwrap_or_default();
    let is_refused_again = last.is_some_and(|last| last.result.outcome() == "refused" && last.result != RunResult::LockHeld);
    if next_inputs.is_empty() && !is_refused_again {
        let input = json!({"stack": last.and_then(|last| last.stack.as_ref()).unwrap_or(&stack.stack)});
        next_inputs.push(NextInput { effect: "To see the plan for what is left, and to go on".to_owned(), input });
    }
    next_inputs.retain(|next| !stack.is_protected() || next.input["removeProtection"] == true);
    let is_locked = stack.lock().is_some_and(|lock| !lock.never_expires());
    let warning_kinds = is_locked.then(|| (WarningKind::Locked, String::new())).into_iter().collect();
    RunOutput { next_inputs, warning_kinds, ..RunOutput::default() }
}
