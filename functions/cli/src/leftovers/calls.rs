//! The leftovers that need attention, each with the commands that end its call. They come last, where a person sees them.

use std::collections::BTreeSet;

use ebb_api::query::{Leftovers, Place};
use ebb_engine::sweep::stuck::StuckLeftover;
use ebb_model::text;
use ebb_model::text::count;
use ebb_render::command::Ebb;
use ebb_render::leftovers::{CallCommands, call_for_stuck, stuck_in_words};

use super::by_stack;
use crate::accounts::Answers;
use crate::screen::{Screen, Tone};

/// Prints the leftovers among the answers that need attention, with their commands.
pub(super) fn print_calls(answers: &Answers<Leftovers>, ebb: &Ebb, screen: &Screen) {
    let mut calls = Vec::new();
    for found in &answers.found {
        for (stack, leftovers) in by_stack(&found.answer) {
            for left in StuckLeftover::all_in_list(stack, leftovers.iter().map(|left| &left.entry)) {
                let mut call = in_place(&left, &found.place, ebb);
                // The table above has them.
                call.details.take_if(|_| screen.is_verbose);
                calls.push((left, call));
            }
        }
    }
    show(calls, screen);
}

/// Returns the commands for a leftover that needs attention, with the flags that find this place.
pub(crate) fn in_place(left: &StuckLeftover, place: &Place, ebb: &Ebb) -> CallCommands {
    call_for_stuck(left, ebb, &place.request_for(&left.stack, &left.region))
}

/// Prints leftovers that need attention, by stack. Only one stack or `--verbose` gets all commands.
pub(crate) fn show(mut calls: Vec<(StuckLeftover, CallCommands)>, screen: &Screen) {
    let stacks = BTreeSet::from_iter(calls.iter().map(|(left, _)| (&left.stack, &left.region, &left.account))).len();
    if stacks == 0 {
        return;
    }
    let is_whole = stacks == 1 || screen.is_verbose;
    screen.heading(Tone::Bad, format!("Leftovers of {} need attention.", count(stacks, "stack")));
    calls.sort_by(|(one, _), (other, _)| one.stack.cmp(&other.stack));
    for (left, call) in calls {
        screen.gap();
        screen.text("", text::display(&format!("{}: {}", left.stack, stuck_in_words(&left))));
        for next in if is_whole { call.all() } else { call.shortest() } {
            screen.command(&next.effect, &next.command);
        }
    }
    if !is_whole {
        screen.gap();
        screen.text("", screen.paint(Tone::Soft, "For one stack, `ebb leftovers` also says how to leave them in AWS."));
    }
}
