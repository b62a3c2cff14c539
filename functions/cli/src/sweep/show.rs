//! Prints the plan and the end of a sweep.

use ebb_core::base::page::{count, roughly, sentence};
use ebb_core::base::text;
use ebb_core::request::label;
use ebb_core::sweep::commands::Commands;
use ebb_core::sweep::leftovers::choice_in_words;
use ebb_core::sweep::select::Excluded;
use ebb_core::sweep::summary::{NoResult, Outlook, StackEnd, StackReport, SweepOutput};
use ebb_core::sweep::{Location, SweepRequest};
use ebb_core::{RunResult, StackRef};
use serde_json::Value;

use super::SweepEnd;
use crate::advice::{self, with_flags};
use crate::args::Global;
use crate::clock;
use crate::ended::Ended;
use crate::error::ExitCode;
use crate::problems::{self, Places, Problem};
use crate::screen::{Screen, Tone};
use crate::table::{Kind, Status, Table};
use crate::teardown::show::outcome;

/// cdkd's prefix. The installation can have another one.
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
pub(crate) fn end(SweepEnd { ended, output }: SweepEnd, request: &Value, global: &Global, screen: &Screen) -> ExitCode {
    end_with(&output, &ended, request, global, screen)
}

/// The same with an `output` that has more than the execution's.
pub(super) fn end_with(output: &SweepOutput, ended: &Ended, request: &Value, global: &Global, screen: &Screen) -> ExitCode {
    let code = ended.exit_code();
    let crash = output.crash.as_ref().map_or_else(String::new, |crash| format!(": {crash}"));
    let result = screen.paint(Tone::of(code), format!("Sweep {}: {}.", text::display_value(request.get("name")), ended.result()));
    screen.text("", format!("{result} {}", sentence(&with_flags(&format!("{}{crash}", output.message)))));
    if !output.stacks.is_empty() {
        screen.line("");
    }
    let ebb = advice::brief(global, ended.home(), in_one_region(output, request));
    let execution = ended.json["execution"].as_str().unwrap_or_default();
    stacks(output, request, Commands::of_input(ebb, &request.to_string(), execution, clock::now()).as_ref(), screen);
    let step = output.next_step.as_deref().filter(|_| code != 0);
    let has_report = output.locations.iter().any(|location| location.report.as_ref().is_some_and(|files| files.html.is_some()));
    let report = output.sweep_id.as_deref().filter(|_| has_report);
    if step.is_some() || report.is_some() {
        screen.line("");
    }
    step.into_iter().for_each(|step| screen.text("", sentence(&with_flags(step))));
    report.into_iter().for_each(|id| screen.command("To save the report", &advice::command(global, ["report", id])));
    screen.json(&ended.json);
    code
}

/// The stacks whose name occurs in only one region. Empty unless the output has every stack that the sweep has seen.
fn in_one_region(output: &SweepOutput, request: &Value) -> Vec<StackRef> {
    let is_whole = output.stacks.len() + output.excluded.len() == output.counts.chosen + output.counts.excluded;
    if !is_whole || locations(request).iter().any(|location| !location.select.regions.is_empty()) {
        return Vec::new();
    }
    let chosen = output.stacks.iter().map(|one| (&one.stack, &one.region));
    advice::in_one_region(chosen.chain(output.excluded.iter().map(|one| (&one.stack, &one.region))))
}

/// The chosen stacks, what their teardowns would do to data, and why stacks stay. Before the question there are no `commands`.
pub(super) fn stacks(output: &SweepOutput, request: &Value, commands: Option<&Commands>, screen: &Screen) {
    let more = |list: &str| {
        if let Some(more) = output.more.get(list) {
            screen.line(format!("and {more} more, which the report lists"));
        }
    };
    if !output.stacks.is_empty() {
        table(output, screen);
        more("stacks");
    }
    let chosen = output.stacks.iter().map(|one| [one.region.as_str(), one.account.as_str()]);
    let excluded = Vec::from_iter(output.excluded.iter().filter(|stack| screen.is_verbose || is_worth_a_line(stack, request)));
    let places =
        Places::among(chosen.chain(excluded.iter().map(|one| [one.region.as_str(), one.account.as_deref().unwrap_or_default()])));
    let mut all = effects(output, places);
    all.extend(output.stacks.iter().filter(|stack| !stack.is_done()).map(|stack| not_deleted(stack, places, commands)));
    all.extend(excluded.iter().map(|stack| not_chosen(stack, places, commands)));
    problems::print(&all, screen);

    let unreadable = output.locations.iter().filter(|location| location.error.is_some());
    let unreadable =
        unreadable.filter_map(|location| Some(format!("{} cannot be read: {}", location.place(), location.message.as_ref()?)));
    let warnings = Vec::from_iter(output.warnings.iter().cloned().chain(unreadable));
    let others = output.counts.excluded.saturating_sub(excluded.len());
    let counts_others = !screen.is_verbose && (output.dry_run || output.counts.chosen == 0) && others > 0;
    if !warnings.is_empty() || counts_others {
        screen.line("");
    }
    warnings.iter().for_each(|warning| screen.warn(with_flags(warning)));
    more("warnings");
    if screen.is_verbose {
        more("excluded");
    } else if counts_others {
        screen.text("", format!("Not chosen: {}. --verbose says why.", count(others, "other stack")));
    }
}

fn is_worth_a_line(stack: &Excluded, request: &Value) -> bool {
    // For an older version of Ebb, the command has narrowed the request to its plan. A stack that is too young was then deployed since.
    stack.is_notable() || request["select"].get("deployedBefore").is_some() && stack.code == "TooYoung"
}

fn table(output: &SweepOutput, screen: &Screen) {
    let head = if output.dry_run { "PLAN" } else { "RESULT" };
    Table::new(&output.stacks)
        .column(Kind::Name, "STACK", |stack| Some(stack.stack.clone()))
        .column(Kind::Fact, "REGION", |stack| Some(stack.region.clone()))
        .column(Kind::Fact, "ACCOUNT", |stack| Some(stack.account.clone()))
        .column(Kind::Owner, "OWNER", |stack| stack.owner.clone())
        .column(Kind::Extra, "DEPLOYED", |stack| stack.deployed_at.filter(|_| output.dry_run).map(clock::ago))
        .column(Kind::Extra, "RESOURCES", |stack| Some(stack.plan.forecast.resources.to_string()))
        .print(&count(output.stacks.len(), "stack"), head, |stack| status(stack, screen), screen);
}

fn status(stack: &StackReport, screen: &Screen) -> Status {
    let (words, tone) = fate(stack);
    let mut status = Status::new(screen.paint(tone, words));
    // The reasons of the others follow below the table.
    if stack.is_done() && stack.result == StackEnd::Teardown(RunResult::DryRun) {
        let seconds = Some(stack.plan.forecast.seconds).filter(|seconds| *seconds >= 60);
        let time = seconds.map(|seconds| format!("takes {}", roughly(seconds * 1000)));
        let after = (!stack.after.is_empty()).then(|| text::display(&format!("after {}", text::first(&stack.after, 3, ", "))));
        status.reason = Vec::from_iter([time, after, stack.message.as_deref().map(with_flags)].into_iter().flatten()).join("; ");
    }
    status
}

/// What has happened to a chosen stack, or what would.
fn fate(stack: &StackReport) -> (&'static str, Tone) {
    match (stack.result, stack.plan.outlook) {
        (StackEnd::Teardown(RunResult::DryRun), _) if stack.is_done() && stack.plan.forecast.resources == 0 => {
            ("no resource to delete", Tone::Good)
        }
        (StackEnd::Teardown(RunResult::DryRun), _) if stack.is_done() => ("would be deleted", Tone::Good),
        (StackEnd::Teardown(RunResult::StackNotFound), _) => ("already gone", Tone::Good),
        _ if stack.is_spared() => ("stays on purpose", Tone::Note),
        (_, Some(Outlook::Refused)) => ("would be refused", Tone::Bad),
        (_, Some(Outlook::Waits)) => ("would stay", Tone::Note),
        (_, Some(Outlook::Unchecked)) => ("not checked", Tone::Note),
        (StackEnd::Teardown(RunResult::DryRun), _) => ("would be deleted in part", Tone::Note),
        (StackEnd::Teardown(result), _) => (outcome(result), if stack.is_done() { Tone::Good } else { Tone::Bad }),
        (StackEnd::NoResult(NoResult::Blocked), _) => ("blocked", Tone::Bad),
        (StackEnd::NoResult(NoResult::NotStarted), _) => ("not started", Tone::Bad),
        (StackEnd::NoResult(NoResult::ResultUnknown), _) => ("result not known", Tone::Bad),
    }
}

fn not_deleted(stack: &StackReport, places: Places, commands: Option<&Commands>) -> Problem {
    let (title, tone) = fate(stack);
    Problem {
        title: title.to_owned(),
        tone,
        name: stack.stack.clone(),
        place: places.of(&stack.region, &stack.account),
        owner: stack.owner.clone(),
        details: Vec::from_iter(stack.message.iter().map(|message| sentence(&with_flags(message)))),
        commands: commands.map(|commands| commands.for_stack(stack)).unwrap_or_default(),
    }
}

fn not_chosen(stack: &Excluded, places: Places, commands: Option<&Commands>) -> Problem {
    let (title, tone) = if stack.problem.is_some() { ("needs attention", Tone::Bad) } else { ("not chosen", Tone::Strong) };
    Problem {
        title: title.to_owned(),
        tone,
        name: stack.stack.clone(),
        place: places.of(&stack.region, stack.account.as_deref().unwrap_or_default()),
        owner: stack.owner.clone(),
        details: vec![sentence(&with_flags(&stack.reason))],
        commands: commands.map(|commands| commands.for_problem(stack)).unwrap_or_default(),
    }
}

/// What a dry run has found about the data of the stacks that would be torn down.
fn effects(output: &SweepOutput, places: Places) -> Vec<Problem> {
    let with = |title: &str, tone: Tone, resources: fn(&StackReport) -> &Vec<String>| {
        let is_affected =
            |stack: &&StackReport| !resources(stack).is_empty() && stack.plan.outlook.is_some_and(Outlook::is_torn_down);
        let effect = |stack: &StackReport| {
            let names = resources(stack).iter().map(|path| text::display(label::short_path(&stack.stack, path)));
            let details = vec![format!("Resources: {}", Vec::from_iter(names).join(", "))];
            Problem { title: title.to_owned(), tone, details, ..not_deleted(stack, places, None) }
        };
        Vec::from_iter(output.stacks.iter().filter(is_affected).map(effect))
    };
    [
        with("data that is lost", Tone::Note, |stack| &stack.lost_data),
        with("deletion protection that is switched off", Tone::Note, |stack| &stack.safeguards.unprotected),
        with("deleted after a final snapshot", Tone::Strong, |stack| &stack.safeguards.final_snapshots),
    ]
    .concat()
}
