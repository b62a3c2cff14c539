//! Prints the plan and the end of a teardown.

use std::collections::BTreeMap;

use ebb_core::base::page::{count, roughly};
use ebb_core::base::text;
use ebb_core::request::command::Ebb;
use ebb_core::request::label;
use ebb_core::teardown::commands::after;
use ebb_core::teardown::effects::EffectKind;
use ebb_core::tell::client::ResourceProgress;
use ebb_core::tell::view::{Outcome, ResultView};
use ebb_core::{RunOutput, RunResult, Status};
use serde_json::{Value, json};

use super::effects;
use super::route::Plan;
use crate::args::Global;
use crate::ended::Ended;
use crate::error::ExitCode;
use crate::screen::{Screen, Tone};
use crate::{advice, problems, table};

/// How many resources of one type the plan names without `--verbose`.
const MAX_NAMES: usize = 4;

/// Prints nothing if the installation has refused to make a plan.
pub(super) fn plan(plan: &Plan, request: &Value, global: &Global, screen: &Screen) {
    let output: RunOutput = plan.ended.read();
    let Some(found) = output.plan.as_ref().filter(|_| output.result == RunResult::DryRun) else { return };
    let stack = request["stack"].as_str().unwrap_or_default();
    let of = if super::is_of_leftovers(request) { "the leftovers of " } else { "" };
    let more = |list: &str| found.more.get(list).copied().unwrap_or(0);
    let view = view(&plan.ended, request, global);
    screen.forget_warnings();
    if view.outcome == Outcome::Refused {
        screen.text("", screen.paint(Tone::Bad, &view.message));
        problems::print_groups(&view.problems, screen);
        warnings(&view, screen);
        return screen.line("Nothing was changed.");
    }
    screen.line(format!(
        "{} {}",
        screen.paint(Tone::Strong, format!("Plan for {of}{stack}")),
        screen.paint(Tone::Soft, place(&output))
    ));
    let those = |is_meant: fn(&ResourceProgress) -> bool| Vec::from_iter(plan.resources.iter().filter(|one| is_meant(one)));
    let deleted = those(|one| one.status == Status::Waiting && !one.is_guarded);
    let retained = those(|one| one.status == Status::Retained);
    by_type(&format!("Delete {}", count(deleted.len(), "resource")), &deleted, stack, screen);
    let leave = |resources: usize| format!("Leave {} in AWS", count(resources, "retained resource"));
    // The output has only the first resources of each effect.
    for group in if plan.effects.is_empty() { &output.effects } else { &plan.effects } {
        let heading = if group.kind == EffectKind::Retained { leave(group.count) } else { group.what.clone() };
        effects::group(&heading, group, stack, screen);
    }
    if found.id.is_none() {
        // An older installation does not list the effects.
        by_type(&leave(retained.len()), &retained, stack, screen);
        with_contents(&found.deleted_with_contents, more("deletedWithContents"), stack, screen);
    }
    problems::print_groups(&view.problems, screen);
    screen.line("");
    if plan.resources.is_empty() {
        screen.text("", &view.message);
    }
    // From another account, there is no list of leftovers.
    let has_leftovers = of.is_empty() && output.effects.iter().any(|group| group.kind == EffectKind::Retained);
    if has_leftovers && global.app_account.is_none() {
        let command = in_terminal(&plan.ended, &output, request, global).about(["leftovers", stack], request);
        screen.command("To list later what has stayed in AWS", &command);
    }
    warnings(&view, screen);
    let time = found.longest_path_seconds.map(|seconds| roughly(seconds * 1000));
    screen.text(
        "",
        time.map_or_else(String::new, |time| format!("Such a teardown usually takes {time}. ")) + "Nothing was changed so far.",
    );
}

/// How a teardown or its plan ended, with the commands for a terminal.
pub(crate) fn view(ended: &Ended, request: &Value, global: &Global) -> ResultView {
    let output: RunOutput = ended.read();
    ResultView::of_teardown(&output, request, execution(ended), &in_terminal(ended, &output, request, global))
}

fn execution(ended: &Ended) -> &str {
    ended.json["execution"].as_str().unwrap_or_default()
}

/// How the commands after a teardown or its plan are printed.
fn in_terminal(ended: &Ended, output: &RunOutput, request: &Value, global: &Global) -> Ebb {
    advice::brief(global, ended.home(), advice::found_region(request, output.region.as_deref()))
}

fn by_type(heading: &str, resources: &[&ResourceProgress], stack: &str, screen: &Screen) {
    if resources.is_empty() {
        return;
    }
    screen.heading(Tone::Strong, heading);
    let mut types: BTreeMap<String, Vec<&ResourceProgress>> = BTreeMap::new();
    resources.iter().for_each(|resource| types.entry(short_type(&resource.resource_type)).or_default().push(resource));
    let rows = |(kind, resources): (&String, &Vec<&ResourceProgress>)| {
        let each = |one: &&ResourceProgress| {
            let path = one.construct_path.as_deref().map_or_else(String::new, |path| format!(" ({})", text::display(path)));
            let physical_id = text::display(one.physical_id.as_deref().unwrap_or_default());
            vec![kind.clone(), name_in(stack, &one.id) + &path, screen.paint(Tone::Soft, physical_id)]
        };
        if screen.is_verbose {
            return resources.iter().map(each).collect();
        }
        let names: Vec<String> = resources.iter().map(|one| known_as(one, stack)).collect();
        vec![vec![format!("{:>3}", names.len()), kind.clone(), text::first(&names, MAX_NAMES, ", ")]]
    };
    table::aligned(if screen.is_verbose { "  " } else { "" }, &types.iter().flat_map(rows).collect::<Vec<Vec<String>>>(), screen);
}

/// Two lives of a stack leave resources with the same path, so the plan of leftovers adds their names in AWS.
pub(super) fn known_as(resource: &ResourceProgress, stack: &str) -> String {
    let name_in_aws = resource.physical_id.as_deref().filter(|name| !name.is_empty() && label::is_leftover(&resource.id));
    let name = label::Named { id: &resource.id, construct_path: resource.construct_path.as_deref(), name_in_aws }.name(stack);
    name + &name_in_aws.map(|name| format!(" ({})", text::display(name))).unwrap_or_default()
}

fn with_contents(ids: &[String], more: usize, stack: &str, screen: &Screen) {
    if ids.is_empty() {
        return;
    }
    screen.heading(Tone::Note, "These are deleted with their contents");
    let names = ids.iter().map(|id| name_in(stack, id)).chain((more > 0).then(|| format!("and {more} more")));
    screen.text("  ", Vec::from_iter(names).join(", "));
}

fn warnings(view: &ResultView, screen: &Screen) {
    for warning in &view.warnings {
        screen.warn(warning);
    }
}

/// Prints how a teardown or a dry run ended, and what can follow. Returns the exit code.
pub(crate) fn end(ended: Ended, request: &Value, global: &Global, screen: &Screen) -> ExitCode {
    let ended = end_in_words(ended, request, global, screen);
    screen.json(&ended.json);
    ended.exit_code()
}

/// The same, but it returns the complete JSON instead of printing it.
pub(crate) fn end_in_words(mut ended: Ended, request: &Value, global: &Global, screen: &Screen) -> Ended {
    let (output, code) = (ended.read::<RunOutput>(), ended.exit_code());
    let view = view(&ended, request, global);
    // The plan above says the same.
    if output.plan.is_none() {
        problems::headline(&view.name, &view, &ended.result(), screen);
        warnings(&view, screen);
        output.effects.iter().for_each(|group| effects::group(&group.what, group, &view.name, screen));
        problems::print_groups(&view.problems, screen);
    }
    let step = view.next_step.as_ref().filter(|_| code != 0);
    if step.is_some() || !view.commands.is_empty() {
        screen.line("");
    }
    step.into_iter().for_each(|step| screen.text("", step));
    view.commands.iter().for_each(|next| screen.command(&next.effect, &next.command));
    if output.plan.is_none() {
        report(&output, global, screen);
    }
    screen.forget_warnings();
    let ebb = advice::ebb(global);
    crate::request::set(&mut ended.json, "nextCommands", after(&ebb, request, &output));
    ended.json["view"] = json!(ResultView::of_teardown(&output, request, execution(&ended), &ebb));
    if ended.json.get("stack").is_none() {
        ended.json["stack"] = json!(view.name);
    }
    ended
}

fn report(output: &RunOutput, global: &Global, screen: &Screen) {
    let Some(object) = output.report.as_ref().and_then(|files| files.html.as_deref()) else { return };
    match output.run_id.as_deref().filter(|_| global.app_account.is_none()) {
        Some(run) => screen.command("To save the report", &advice::command(global, ["report", run])),
        None => screen.line(format!("The report is {}", text::display(object))),
    }
}

fn place(output: &RunOutput) -> String {
    let shown = |name: &Option<String>| text::display(name.as_deref().unwrap_or_default());
    format!("({}, account {})", shown(&output.region), shown(&output.account))
}

/// The ID as `--retain-resource` takes it: `Queue`, or `Shop~Child/Role` in a nested stack.
pub(crate) fn name_in(stack: &str, id: &str) -> String {
    text::display(label::logical_id(stack, id))
}

pub(crate) fn short_type(resource_type: &str) -> String {
    text::display(label::short_type(resource_type))
}
