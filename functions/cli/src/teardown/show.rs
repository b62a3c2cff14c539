//! Prints the plan and the end of a teardown.

use ebb_api::outcome::Outcome;
use ebb_engine::RunOutput;
use ebb_model::cdkd::state::note_of_unknown_fields;
use ebb_model::{Request, RunResult, Scope, text};
use ebb_render::advice::{End, Occasion, Situation, advise, waiting_for_lock};
use ebb_render::command::{Ebb, Verb};
use ebb_render::view::{ResultView, TeardownEnd};

use super::deleted::{self, Deleted};
use super::route::Plan;
use crate::args::Global;
use crate::ended::Ended;
use crate::error::ExitCode;
use crate::plan::StackPlan;
use crate::plan::effects::{self, Detail};
use crate::screen::{Screen, Tone};
use crate::{advice, problems};

/// Returns what the command prints of a dry run, or `None` if the installation has refused to make a plan.
pub(crate) fn stack_plan(plan: &Plan, request: &Request, global: &Global) -> Option<StackPlan> {
    let output = &plan.ended.output;
    if output.plan.is_none() || output.result != RunResult::DryRun {
        return None;
    }
    let mut known = StackPlan::from_output(output, view(&plan.ended, request, global));

    known.scope = request.scope();
    known.confirms = !request.confirm_resources.is_empty();
    Some(known.with_record(&plan.resources, &plan.effects))
}

/// Prints the plan of one stack, or why its teardown would be refused. Prints nothing if the installation has refused to make a
/// plan.
pub(crate) fn plan(plan: &Plan, request: &Request, global: &Global, screen: &Screen) {
    let Some(known) = stack_plan(plan, request, global) else { return };
    let view = &known.view;
    screen.forget_warnings();
    screen.gap();
    if view.outcome == Outcome::Refused {
        screen.text("", screen.paint(Tone::Bad, &view.message));
        problems::print_groups(&view.problems, screen);
        warnings(view, screen);
        return screen.line("Nothing was changed.");
    }
    let output = &plan.ended.output;
    let ebb = in_terminal(&plan.ended, request, global);
    if known.scope == Scope::Leftovers && !screen.is_verbose && !known.resources.is_empty() {
        return crate::plan::leftovers::print(&known, &waiting_for_lock(request, output), &ebb, screen);
    }
    crate::plan::print_one(&known, screen);
    // From another account, there is no list of leftovers.
    if screen.is_verbose && known.scope == Scope::Stack && known.retains() > 0 && global.app_account.is_none() {
        screen.command(
            "To list later what has stayed in AWS",
            &ebb.write_at(Verb::Leftovers.with_name(known.stack.as_str()), request),
        );
    }
}

/// For a plan that a teardown follows: the commands that only a person may choose.
pub(super) fn choices(dry_run: &Ended, request: &Request, global: &Global, screen: &Screen) {
    for next in view_on(Occasion::BeforeTeardown, dry_run, request, global).commands {
        screen.command(&next.effect, &next.command);
    }
}

/// How a teardown or its plan ended, with the commands for a terminal.
pub(crate) fn view(ended: &Ended, request: &Request, global: &Global) -> ResultView {
    view_on(Occasion::End, ended, request, global)
}

/// Returns the view of an end with the advice for this occasion, in full only with `--verbose`.
fn view_on(occasion: Occasion, ended: &Ended, request: &Request, global: &Global) -> ResultView {
    let output = &ended.output;
    let ebb = in_terminal(ended, request, global);
    let mut end = TeardownEnd::new(output, request, ended.execution.as_str(), &ebb);
    end.situation.reader.occasion = occasion;
    if global.verbose { end.whole_view() } else { end.brief_view() }
}

/// How the commands after a teardown or its plan are printed.
pub(super) fn in_terminal(ended: &Ended, request: &Request, global: &Global) -> Ebb {
    advice::brief(global, ended.home(), advice::found_region(request, ended.output.region.as_deref()))
}

/// Prints the final snapshots and the backups that a teardown has left.
pub(super) fn copies(output: &RunOutput, view: &ResultView, screen: &Screen) {
    let detail = if screen.is_verbose { Detail::All } else { Detail::OneStack };
    effects::print_others(&[StackPlan::from_output(output, view.clone())], detail, screen);
}

/// Prints the warnings of the view.
fn warnings(view: &ResultView, screen: &Screen) {
    for warning in &view.warnings {
        screen.warn(warning);
    }
}

/// Prints how a teardown or a dry run ended, and what can follow. Returns the exit code.
pub(crate) fn end(ended: Ended, request: &Request, global: &Global, screen: &Screen) -> ExitCode {
    let ended = end_in_words(ended, request, Occasion::End, global, screen);
    deleted::print_what_stays(Deleted::from_end(&ended, request, None, global).as_slice(), 1, global, screen);
    screen.json(&ended.to_json());
    ended.output.exit_code
}

/// Prints how a teardown or a dry run ended, like `end`, but returns the complete JSON instead of printing it.
pub(crate) fn end_in_words(ended: Ended, request: &Request, occasion: Occasion, global: &Global, screen: &Screen) -> Ended {
    let (output, code) = (&ended.output, ended.output.exit_code);
    let view = view_on(occasion, &ended, request, global);
    // The plan above says the same.
    if output.plan.is_none() {
        if output.result == RunResult::NothingToDo && output.counts.is_none() {
            // The check of the request has ended it. Its message is a headline itself, and names the stack.
            screen.text("", &view.message);
        } else {
            problems::headline(&view.name, &view, &ended.result_name(), screen);
        }
        warnings(&view, screen);
        copies(output, &view, screen);
        problems::print_groups(&view.problems, screen);
    }
    if screen.is_verbose
        && let Some(note) = note_of_unknown_fields(&output.unknown_fields)
    {
        screen.text("", screen.paint(Tone::Soft, format!("{note}.")));
    }
    let step = if code == 0 { None } else { view.next_step.as_ref() };
    if step.is_some() || !view.commands.is_empty() {
        screen.gap();
    }
    step.into_iter().for_each(|step| screen.text("", step));
    view.commands.iter().for_each(|next| screen.command(&next.effect, &next.command));
    if output.plan.is_none() {
        report(output, global, screen);
    }
    problems::print_from_top(&view.saving, screen);
    screen.forget_warnings();
    for_programs(ended, request, occasion, global)
}

/// Adds the commands and the view to the JSON.
pub(super) fn for_programs(mut ended: Ended, request: &Request, occasion: Occasion, global: &Global) -> Ended {
    let output = &ended.output;
    let ebb = advice::ebb(global);
    let mut end = TeardownEnd::new(output, request, ended.execution.as_str(), &ebb);
    end.situation.reader.occasion = occasion;
    // Unlike the view, `nextCommands` has a way to continue also if the stack stays on purpose.
    let situation = Situation { reader: end.situation.reader, ..Situation::new(&ebb, request.clone(), End::Output(output)) };
    let (advice, view) = (advise(&situation), end.whole_view());
    // The installation has made its step and its next inputs for the stack alone.
    ended.output.next_inputs = advice.next_inputs;
    if let Some(step) = advice.corrected_step {
        ended.output.next_step = Some(step.to_owned());
    }
    ended.output.stack.get_or_insert_with(|| view.name.clone());
    if !advice.commands.is_empty() {
        ended.add("nextCommands", advice.commands);
    }
    ended.add("view", view);
    ended
}

/// Prints the command that saves the report, or from another account where it is. Prints nothing without a report.
fn report(output: &RunOutput, global: &Global, screen: &Screen) {
    let Some(object) = output.report.as_ref().and_then(|files| files.html.as_deref()) else { return };
    match output.run_id.as_deref() {
        Some(run) if global.app_account.is_none() => {
            screen.command("To save the report", &advice::command(global, Verb::Report.with_name(run)))
        }
        _ => screen.line(format!("The report is {}", text::display(object))),
    }
}
