//! Prints the plan and the end of a sweep.

use std::time::Duration;

use ebb_api::outcome::Outcome;
use ebb_engine::sweep::leftovers::choice_in_words;
use ebb_engine::sweep::summary::SweepOutput;
use ebb_engine::sweep::{Location, Safeguards, SweepRequest};
use ebb_model::id::execution::start_of_run;
use ebb_model::text::count;
use ebb_model::time::words::roughly;
use ebb_model::{RunResult, StackRef, text};
use ebb_render::advice::sweep::Commands;
use ebb_render::command::{Ebb, Verb};
use ebb_render::view;
use ebb_render::view::{Entry, Length, ResultView, StackLine};
use serde_json::{Value, json};

use super::SweepEnd;
use crate::advice::{self, with_flags};
use crate::args::Global;
use crate::clock;
use crate::ended::Ended;
use crate::error::ExitCode;
use crate::problems::{self, Places, Problem};
use crate::screen::{Screen, Tone};
use crate::table::{ColumnKind, Status, Table};
use crate::teardown::deleted;

/// cdkd's prefix. The installation can have another one.
pub(super) const USUAL_PREFIX: &str = "cdkd";

/// Says in words what the request chooses.
pub(super) fn selection(request: &Value, screen: &Screen) {
    screen.text("", format!("The sweep chooses {}.", choice_in_words(&options(request), &locations(request))));
}

/// Returns the options of a sweep's request, or the defaults if it is invalid.
pub(super) fn options(request: &Value) -> ebb_model::Options {
    SweepRequest::parse(&request.to_string()).map(|request| request.options).unwrap_or_default()
}

/// Returns the locations of a sweep's request with cdkd's prefix as the default, or none if it is invalid.
fn locations(request: &Value) -> Vec<Location> {
    SweepRequest::parse(&request.to_string()).and_then(|request| request.locations(USUAL_PREFIX)).unwrap_or_default()
}

/// Prints how a sweep or its dry run ended. Returns the exit code.
pub(crate) fn end(end: SweepEnd, request: &Value, global: &Global, screen: &Screen) -> ExitCode {
    let SweepEnd { ended, output, plans } = &end;
    let (code, view) = (ended.output.exit_code, view(output, ended, request, global, screen));
    let title = if view.name == crate::executions::MANUAL { "Manual sweep".to_owned() } else { format!("Sweep {}", view.name) };
    problems::headline(&title, &view, &ended.result_name(), screen);
    if !output.stacks.is_empty() {
        screen.line("");
    }
    stacks(&view, output, screen);
    crate::plan::print_of_sweep(plans, screen);
    deleted_data(output, screen);
    deleted::print_tally(&output.still_in_aws, output.counts.deleted == output.counts.chosen, screen);
    let step = if code == 0 { None } else { view.next_step.as_ref() };
    let has_report = output.locations.iter().any(|location| location.report.as_ref().is_some_and(|files| files.html.is_some()));
    let report = if has_report { output.sweep_id.as_deref() } else { None };
    if step.is_some() || report.is_some() {
        screen.line("");
    }
    step.into_iter().for_each(|step| screen.text("", step));
    report.into_iter().for_each(|id| screen.command("To save the report", &advice::command(global, Verb::Report.with_name(id))));
    let mut json = ended.to_json();
    json["view"] = json!(view_for(advice::ebb(global), Length::Whole, output, ended, request));
    screen.json(&json);
    code
}

/// Prints the data that the sweep has deleted. With `--yes`, no plan has named it.
fn deleted_data(output: &SweepOutput, screen: &Screen) {
    let mut rows = Vec::new();
    for Entry { stacks, text, .. } in view::sweep::deleted_data(output) {
        rows.push(if stacks.is_empty() { vec![text] } else { vec![stacks, text] });
    }
    if !rows.is_empty() {
        screen.heading(Tone::Note, "Deleted data");
        crate::table::aligned("  ", &rows, screen);
    }
}

/// Returns the view of a sweep's output for the terminal. That of a dry run lacks the effects, which are printed separately.
pub(super) fn view(
    output: &SweepOutput,
    ended: &Ended<SweepOutput>,
    request: &Value,
    global: &Global,
    screen: &Screen,
) -> ResultView {
    let ebb = advice::brief(global, ended.home(), in_one_region(output, request));
    let mut output = if screen.is_verbose { output.clone() } else { output.clone().with_short_names() };
    // The terminal has the effects at the end of the plan, and in full.
    if output.result == RunResult::DryRun {
        for stack in &mut output.stacks {
            stack.lost_data.clear();
            stack.safeguards = Safeguards::default();
        }
    }
    view_for(ebb, problems::length(screen), &output, ended, request)
}

/// Returns the view of a sweep's output, with commands that `ebb` writes.
fn view_for(ebb: Ebb, length: Length, output: &SweepOutput, ended: &Ended<SweepOutput>, request: &Value) -> ResultView {
    let execution = &ended.execution;
    // The age of leftovers counts from the sweep's start. From now, a command would cover those that were too young for it.
    let started_at = output.sweep_id.as_deref().and_then(start_of_run).unwrap_or_else(clock::now);
    ResultView::from_sweep(
        output,
        request,
        Commands::from_input(ebb, &request.to_string(), execution, started_at).as_ref(),
        length,
    )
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

/// The chosen stacks, and why stacks stay.
pub(super) fn stacks(view: &ResultView, output: &SweepOutput, screen: &Screen) {
    let more = |list: &str| {
        if let Some(more) = output.more.get(list) {
            screen.line(format!("and {more} more, which the report lists"));
        }
    };
    if !output.stacks.is_empty() {
        table(view, screen);
        more("stacks");
    }
    problems::print_groups(&view.problems, screen);
    let excluded = Vec::from_iter(output.excluded.iter().filter(|stack| screen.is_verbose || stack.is_notable()));
    let places = Places::among(excluded.iter().map(|one| [one.region.as_str(), ""]));
    let usual: Vec<_> = excluded.iter().filter(|one| !one.is_notable()).map(|one| Problem::not_chosen(one, places)).collect();
    problems::print(&usual, screen);
    let others = output.counts.excluded.saturating_sub(excluded.len());
    let counts_others = !screen.is_verbose && (output.dry_run || output.counts.chosen == 0) && others > 0;
    if !view.warnings.is_empty() || counts_others {
        screen.line("");
    }
    view.warnings.iter().for_each(|warning| screen.warn(warning));
    crate::plan::print_way_back(view, screen);
    if screen.is_verbose {
        more("excluded");
    } else if counts_others {
        screen.text("", format!("Not chosen: {}. --verbose says why.", count(others, "other stack")));
    }
}

/// Prints a row for each chosen stack, with its plan or its result.
fn table(view: &ResultView, screen: &Screen) {
    let head = if view.is_plan { "PLAN" } else { "RESULT" };
    Table::new(&view.stacks)
        .column(ColumnKind::Name, "STACK", |line| Some(line.stack.stack.clone()))
        .column(ColumnKind::Fact, "REGION", |line| Some(line.stack.region.clone()))
        .column(ColumnKind::Fact, "ACCOUNT", |line| Some(line.stack.account.clone()))
        .column(ColumnKind::Owner, "OWNER", |line| line.stack.owner.clone())
        .column(ColumnKind::Extra, "DEPLOYED", |line| {
            if view.is_plan { line.stack.last_push_at.or(line.stack.deployed_at).map(clock::ago) } else { None }
        })
        .column(ColumnKind::Extra, "RESOURCES", |line| Some(line.stack.plan.forecast.resources.to_string()))
        .print(&count(view.stacks.len(), "stack"), head, |line| status(line, view.is_plan, screen), screen);
}

/// Returns the last cell of a stack's row. In a plan, a stack that would be deleted also has its time and its order.
fn status(StackLine { outcome, words, stack }: &StackLine, is_plan: bool, screen: &Screen) -> Status {
    let mut status = Status::new(screen.paint(outcome.tone().into(), words));
    // The reasons of the others follow below the table.
    if is_plan && matches!(outcome, Outcome::Deleted | Outcome::LeftoversDeleted) {
        let seconds = Some(stack.plan.forecast.seconds).filter(|seconds| *seconds >= 60);
        let time = seconds.map(|seconds| format!("takes {}", roughly(Duration::from_secs(seconds))));
        let after = (!stack.after.is_empty()).then(|| text::display(&format!("after {}", text::first(&stack.after, 3, ", "))));
        status.reason = Vec::from_iter([time, after, stack.message.as_deref().map(with_flags)].into_iter().flatten()).join("; ");
    }
    status
}
