//! Prints the plan and the end of a sweep.

use ebb_core::RunResult;
use ebb_core::base::page::{count, roughly, sentence};
use ebb_core::base::text;
use ebb_core::sweep::select::Excluded;
use ebb_core::sweep::summary::{StackEnd, StackReport, SweepOutput};
use serde_json::Value;

use crate::advice::{self, with_flags};
use crate::app::App;
use crate::ended::Ended;
use crate::error::ExitCode;
use crate::request::place_of;
use crate::screen::{Screen, Tone};

/// Prints how a sweep or its dry run ended. Returns the exit code.
pub(crate) fn end(ended: Ended, request: &Value, app: &App, screen: &Screen) -> ExitCode {
    let (output, code) = (ended.read::<SweepOutput>(), ended.exit_code());
    stacks(&output, screen);
    let crash = output.crash.as_ref().map_or_else(String::new, |crash| format!(": {crash}"));
    let result = screen.paint(Tone::of(code), format!("Sweep {}: {}.", text::display_value(request.get("name")), ended.result()));
    screen.text("", format!("{result} {}", sentence(&with_flags(&format!("{}{crash}", output.message)))));
    if let Some(step) = output.next_step.as_deref().filter(|_| code != 0) {
        screen.text("", sentence(&with_flags(step)));
    }
    let has_one_report = output.locations.len() == 1 && request.get("accounts").or(request.get("accountIds")).is_none();
    for object in output.locations.iter().filter_map(|location| location.report.as_ref()?.html.as_deref()) {
        match output.sweep_id.as_deref().filter(|_| has_one_report) {
            Some(id) => {
                let words =
                    ["report", "--sweep", id].map(str::to_owned).into_iter().chain(advice::place_flags(&place_of(request)));
                screen.command("To save the report", &advice::command(&app.global, words));
            }
            None if screen.is_verbose => screen.line(format!("Report: {}", text::display(object))),
            None => {}
        }
    }
    screen.json(&ended.json);
    code
}

/// The chosen stacks, and those that need attention. With `--verbose`, also the others.
pub(crate) fn stacks(output: &SweepOutput, screen: &Screen) {
    let more = |list: &str| {
        if let Some(more) = output.more.get(list) {
            screen.line(format!("and {more} more, which the report lists"));
        }
    };
    if !output.stacks.is_empty() {
        let mut rows =
            vec![screen.head(&["STACK", "REGION", "ACCOUNT", "RESOURCES", if output.dry_run { "PLAN" } else { "RESULT" }])];
        rows.extend(output.stacks.iter().map(|stack| row(stack, screen)));
        screen.table("", &rows);
        more("stacks");
        screen.line("");
    }
    for location in &output.locations {
        if let Some(why) = location.message.as_ref().filter(|_| location.error.is_some()) {
            screen.warn(format!("{} cannot be read: {}", location.place(), with_flags(why)));
        }
    }
    for stack in &output.excluded {
        let said = format!("{} in {} stays: {}", stack.stack, stack.region, stack.reason);
        match stack.problem {
            Some(_) => screen.text(&screen.paint(Tone::Note, "Needs attention: "), with_flags(&said)),
            None if screen.is_verbose || is_worth_a_line(stack) => screen.text("", with_flags(&said)),
            None => {}
        }
    }
    let already_printed = output.excluded.iter().filter(|stack| stack.problem.is_none() && is_worth_a_line(stack)).count();
    let others = output.counts.excluded.saturating_sub(output.counts.problems + already_printed);
    if screen.is_verbose {
        more("excluded");
    } else if (output.dry_run || output.counts.chosen == 0) && others > 0 {
        screen.text("", format!("Not chosen: {}. --verbose says why.", count(others, "other stack")));
    }
}

/// Whether the stack meets the conditions that the person gave: a guardrail, a keep or another stack holds it, or it was deployed after the plan.
fn is_worth_a_line(stack: &Excluded) -> bool {
    stack.code == RunResult::Refused.name() || stack.waits() || stack.reason.contains("`deployedBefore`")
}

fn row(stack: &StackReport, screen: &Screen) -> Vec<String> {
    let message = stack.message.as_deref().map_or_else(String::new, |message| format!(": {}", with_flags(message)));
    let after = if stack.after.is_empty() { String::new() } else { format!(", after {}", text::first(&stack.after, 3, ", ")) };
    let result = match stack.result {
        StackEnd::Teardown(RunResult::DryRun) if stack.is_done() => {
            text::display(&format!("delete in {}{after}", roughly(stack.plan.forecast.seconds * 1000))) + &message
        }
        StackEnd::Teardown(RunResult::DryRun) => screen.paint(Tone::Note, "not as a whole") + &message,
        result if stack.is_done() => screen.paint(Tone::Good, result.to_string()),
        result => screen.paint(Tone::Bad, result.to_string()) + &message,
    };
    let names = [&stack.stack, &stack.region, &stack.account].map(|name| text::display(name));
    names.into_iter().chain([format!("{:>9}", stack.plan.forecast.resources), result]).collect()
}
