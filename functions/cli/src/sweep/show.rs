//! Prints the plan and the end of a sweep.

use ebb_core::RunResult;
use ebb_core::base::page::{count, roughly, sentence};
use ebb_core::base::text;
use ebb_core::sweep::commands::Commands;
use ebb_core::sweep::leftovers::choice_in_words;
use ebb_core::sweep::select::Excluded;
use ebb_core::sweep::summary::{Outlook, StackEnd, StackReport, SweepOutput};
use ebb_core::sweep::{Location, SweepRequest};
use serde_json::Value;

use super::SweepEnd;
use crate::advice::{self, with_flags};
use crate::app::App;
use crate::clock;
use crate::ended::Ended;
use crate::error::ExitCode;
use crate::request::place_of;
use crate::screen::{Screen, Tone};

/// cdkd's prefix. The app can have another one.
const USUAL_PREFIX: &str = "cdkd";

/// Says in words what the request chooses.
pub(super) fn selection(request: &Value, screen: &Screen) {
    screen.text("", format!("The sweep chooses {}.", choice_in_words(&options(request), &locations(request))));
}

pub(super) fn options(request: &Value) -> ebb_core::Options {
    SweepRequest::parse(&request.to_string()).map(|request| request.options).unwrap_or_default()
}

fn locations(request: &Value) -> Vec<Location> {
    SweepRequest::parse(&request.to_string()).and_then(|request| request.locations(USUAL_PREFIX)).unwrap_or_default()
}

/// Prints how a sweep or its dry run ended. Returns the exit code.
pub(crate) fn end(SweepEnd { ended, output }: SweepEnd, request: &Value, app: &App, screen: &Screen) -> ExitCode {
    end_with(&output, &ended, request, app, screen)
}

/// The same with an `output` that has more than the execution's.
pub(super) fn end_with(output: &SweepOutput, ended: &Ended, request: &Value, app: &App, screen: &Screen) -> ExitCode {
    let code = ended.exit_code();
    stacks(output, request, screen);
    let crash = output.crash.as_ref().map_or_else(String::new, |crash| format!(": {crash}"));
    let result = screen.paint(Tone::of(code), format!("Sweep {}: {}.", text::display_value(request.get("name")), ended.result()));
    screen.text("", format!("{result} {}", sentence(&with_flags(&format!("{}{crash}", output.message)))));
    if let Some(step) = output.next_step.as_deref().filter(|_| code != 0) {
        screen.text("", sentence(&with_flags(step)));
    }
    commands(output, ended, request, app, screen);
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

/// The commands for each stack that needs a person.
fn commands(output: &SweepOutput, ended: &Ended, request: &Value, app: &App, screen: &Screen) {
    let execution = ended.json["execution"].as_str().unwrap_or_default();
    let Some(commands) = Commands::of_input(advice::ebb(&app.global), &request.to_string(), execution, clock::now()) else {
        return;
    };
    let chosen = output.stacks.iter().map(|stack| (&stack.stack, &stack.region, commands.for_stack(stack)));
    let problems = output.excluded.iter().map(|stack| (&stack.stack, &stack.region, commands.for_problem(stack)));
    let all = Vec::from_iter(chosen.chain(problems).filter(|(_, _, next)| !next.is_empty()));
    for (stack, region, next) in &all {
        screen.heading(
            Tone::Note,
            text::display(&if region.is_empty() { (*stack).clone() } else { format!("{stack} in {region}") }),
        );
        next.iter().for_each(|next| screen.command(&next.effect, &next.command));
    }
    if !all.is_empty() {
        screen.line("");
    }
}

/// The chosen stacks, and those that need attention. With `--verbose`, also the others.
pub(super) fn stacks(output: &SweepOutput, request: &Value, screen: &Screen) {
    // For an older app, the command has narrowed the request to its plan. A stack that is too young was then deployed since.
    let is_narrowed = request["select"].get("deployedBefore").is_some();
    let is_worth_a_line = |stack: &Excluded| stack.is_notable() || is_narrowed && stack.code == "TooYoung";
    let more = |list: &str| {
        if let Some(more) = output.more.get(list) {
            screen.line(format!("and {more} more, which the report lists"));
        }
    };
    if !output.stacks.is_empty() {
        let head: &[&str] = match output.dry_run {
            true => &["STACK", "REGION", "ACCOUNT", "OWNER", "DEPLOYED", "RESOURCES", "PLAN"],
            false => &["STACK", "REGION", "ACCOUNT", "RESOURCES", "RESULT"],
        };
        let mut rows = vec![screen.head(head)];
        rows.extend(output.stacks.iter().map(|stack| row(stack, output.dry_run, screen)));
        screen.table("", &rows);
        more("stacks");
        screen.line("");
    }
    effect(Tone::Note, "Data that is lost", |stack| &stack.lost_data, output, screen);
    effect(Tone::Note, "Deletion protection that is switched off", |stack| &stack.safeguards.unprotected, output, screen);
    effect(Tone::Strong, "Deleted after a final snapshot", |stack| &stack.safeguards.final_snapshots, output, screen);
    output.warnings.iter().for_each(|warning| screen.warn(with_flags(warning)));
    more("warnings");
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

/// The `resources` of each stack that would be torn down.
fn effect(tone: Tone, heading: &str, resources: fn(&StackReport) -> &Vec<String>, output: &SweepOutput, screen: &Screen) {
    let is_affected =
        |stack: &&StackReport| !resources(stack).is_empty() && stack.plan.outlook.is_some_and(Outlook::is_torn_down);
    let affected: Vec<&StackReport> = output.stacks.iter().filter(is_affected).collect();
    if !affected.is_empty() {
        screen.line(screen.paint(tone, heading));
        for stack in affected {
            screen.text("  ", text::display(&format!("{} in {}: {}", stack.stack, stack.region, resources(stack).join(", "))));
        }
        screen.line("");
    }
}

fn row(stack: &StackReport, is_plan: bool, screen: &Screen) -> Vec<String> {
    let message = stack.message.as_deref().map_or_else(String::new, |message| format!(": {}", with_flags(message)));
    let after = if stack.after.is_empty() { String::new() } else { format!(", after {}", text::first(&stack.after, 3, ", ")) };
    let result = match stack.result {
        StackEnd::Teardown(RunResult::DryRun) if stack.is_done() && stack.plan.forecast.resources == 0 => {
            text::display(&format!("no resource to delete{after}")) + &message
        }
        StackEnd::Teardown(RunResult::DryRun) if stack.is_done() => {
            text::display(&format!("delete in {}{after}", roughly(stack.plan.forecast.seconds * 1000))) + &message
        }
        StackEnd::Teardown(RunResult::DryRun) => match stack.plan.outlook {
            Some(Outlook::Refused) => screen.paint(Tone::Bad, "refused") + &message,
            Some(Outlook::Waits) => screen.paint(Tone::Note, "stays") + &message,
            _ => screen.paint(Tone::Note, "not as a whole") + &message,
        },
        result if stack.is_done() => screen.paint(Tone::Good, result.to_string()),
        result => screen.paint(Tone::Bad, result.to_string()) + &message,
    };
    let names = [&stack.stack, &stack.region, &stack.account].map(|name| text::display(name));
    let age = stack.deployed_at.map(clock::ago);
    let facts = [stack.owner.clone(), age].map(|fact| fact.map_or_else(|| "-".to_owned(), |fact| text::display(&fact)));
    names
        .into_iter()
        .chain(facts.into_iter().filter(|_| is_plan))
        .chain([format!("{:>9}", stack.plan.forecast.resources), result])
        .collect()
}
