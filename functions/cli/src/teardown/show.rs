//! Prints the plan and the end of a teardown.

use std::collections::BTreeMap;

use ebb_core::base::page::{count, roughly, sentence};
use ebb_core::base::refusal::UsedBy;
use ebb_core::base::text;
use ebb_core::request::command::Ebb;
use ebb_core::request::label;
use ebb_core::teardown::commands::after;
use ebb_core::teardown::effects::EffectKind;
use ebb_core::teardown::output::LeftResource;
use ebb_core::tell::client::ResourceProgress;
use ebb_core::{RunOutput, RunResult, Status};
use serde_json::{Value, json};

use super::effects;
use super::route::Plan;
use crate::advice::{self, with_flags};
use crate::args::Global;
use crate::ended::Ended;
use crate::error::ExitCode;
use crate::screen::{Screen, Tone};
use crate::table;

/// How many resources of one type the plan names without `--verbose`.
const MAX_NAMES: usize = 4;

/// Prints nothing if the installation has refused to make a plan.
pub(super) fn plan(plan: &Plan, request: &Value, global: &Global, screen: &Screen) {
    let output: RunOutput = plan.ended.read();
    let Some(found) = output.plan.as_ref().filter(|_| output.result == RunResult::DryRun) else { return };
    let stack = request["stack"].as_str().unwrap_or_default();
    let of = if super::is_of_leftovers(request) { "the leftovers of " } else { "" };
    let more = |list: &str| found.more.get(list).copied().unwrap_or(0);
    let is_refused = !found.guarded.is_empty() && request["skipGuarded"] != true;
    screen.forget_warnings();
    if is_refused {
        refusal(&format!("{of}{stack}"), &found.guarded, more("guarded"), stack, screen);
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
    if !is_refused {
        reasons("These stay in the stack, with everything that they need", &found.guarded, more("guarded"), stack, screen);
    }
    reasons("These cannot be deleted, and stay in the stack", &found.left, more("left"), stack, screen);
    screen.line("");
    if plan.resources.is_empty() {
        screen.text("", sentence(&with_flags(&output.message)));
    }
    // From another account, there is no list of leftovers.
    let has_leftovers = of.is_empty() && output.effects.iter().any(|group| group.kind == EffectKind::Retained);
    if has_leftovers && !is_refused && global.app_account.is_none() {
        let command = in_terminal(&plan.ended, &output, request, global).about(["leftovers", stack], request);
        screen.command("To list later what has stayed in AWS", &command);
    }
    if !of.is_empty() && !retained.is_empty() && !screen.is_verbose {
        screen.text("", screen.paint(Tone::Soft, "--verbose shows the IDs that --confirm-resource takes."));
    }
    warnings(&output, screen);
    let time = found.longest_path_seconds.filter(|_| !is_refused).map(|seconds| roughly(seconds * 1000));
    screen.text(
        "",
        time.map_or_else(String::new, |time| format!("Such a teardown usually takes {time}. ")) + "Nothing was changed so far.",
    );
}

/// The first lines of a plan whose teardown would be refused because of the `guarded` resources.
fn refusal(what: &str, guarded: &[LeftResource], more: usize, stack: &str, screen: &Screen) {
    let Some(first) = guarded.first() else { return };
    let cause = with_flags(first.reason.as_deref().or(first.code.as_deref()).unwrap_or_default());
    let refuses = screen.paint(Tone::Bad, format!("Ebb refuses to tear down {what}"));
    let name = label::resource(stack, &first.id, first.construct_path.as_deref());
    match guarded.len() + more - 1 {
        0 => {
            screen.text("", format!("{refuses} because of {name}: {}.", cause.trim_end_matches('.')));
            first.next_step.iter().for_each(|step| screen.text("", sentence(&with_flags(step))));
        }
        others => {
            screen.text("", format!("{refuses} because of {name} and {}.", count(others, "more resource")));
            reasons("These stop the teardown", guarded, more, stack, screen);
        }
    }
    screen.line("");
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

/// The construct path, without what all resources of the stack have in common.
fn known_as(resource: &ResourceProgress, stack: &str) -> String {
    match (&resource.physical_id, &resource.construct_path) {
        (Some(name), _) if label::is_leftover(&resource.id) => text::display(name),
        (_, Some(path)) => text::display(label::short_path(stack, path)),
        _ => name_in(stack, &resource.id),
    }
}

fn with_contents(ids: &[String], more: usize, stack: &str, screen: &Screen) {
    if ids.is_empty() {
        return;
    }
    screen.heading(Tone::Note, "These are deleted with their contents");
    let names = ids.iter().map(|id| name_in(stack, id)).chain((more > 0).then(|| format!("and {more} more")));
    screen.text("  ", Vec::from_iter(names).join(", "));
}

fn reasons(heading: &str, resources: &[LeftResource], more: usize, stack: &str, screen: &Screen) {
    if resources.is_empty() {
        return;
    }
    screen.heading(Tone::Note, heading);
    let mut resources = Vec::from_iter(resources);
    resources.sort_by_key(|resource| (resource.next_step.is_none(), &resource.next_step));
    for alike in resources.chunk_by(|one, other| one.next_step == other.next_step) {
        alike.iter().for_each(|resource| screen.text("  ", why_left(resource, stack)));
        alike[0].next_step.iter().for_each(|step| screen.text("    ", sentence(&with_flags(step))));
    }
    if more > 0 {
        screen.line(format!("  and {more} more, which the report lists"));
    }
}

/// The message has room for only a few of them.
fn uses(used_by: &UsedBy, screen: &Screen) {
    if used_by.uses.len() > 1 {
        screen.heading(Tone::Note, "Used by other stacks");
        used_by.uses.iter().for_each(|one| screen.text("  ", text::display(one)));
        used_by.more.get("uses").into_iter().for_each(|more| screen.line(format!("  and {more} more")));
    }
}

fn warnings(output: &RunOutput, screen: &Screen) {
    output.warnings.iter().for_each(|warning| screen.warn(with_flags(warning)));
    if let Some(more) = output.more.get("warnings") {
        screen.line(format!("The report has {}.", count(*more, "more warning")));
    }
}

/// Prints how a teardown or a dry run ended, and what can follow. Returns the exit code.
pub(crate) fn end(mut ended: Ended, request: &Value, global: &Global, screen: &Screen) -> ExitCode {
    let (output, code) = (ended.read::<RunOutput>(), ended.exit_code());
    let stack = text::display_value(request.get("stack"));
    let ebb = in_terminal(&ended, &output, request, global);
    // The plan above says the same.
    if output.plan.is_none() {
        let crash = output.crash.as_ref().map_or_else(String::new, |crash| format!(": {crash}"));
        let message = if output.message.is_empty() { output.result.meaning() } else { &output.message };
        let is_other_refusal = output.result.outcome() == "refused" && output.result != RunResult::Refused;
        let result = if is_other_refusal { format!("Refused ({})", ended.result()) } else { ended.result() };
        let result = screen.paint(Tone::of(code), format!("{stack}: {result}."));
        screen.text("", format!("{result} {}", sentence(&with_flags(&format!("{message}{crash}")))));
        warnings(&output, screen);
        output.used_by.iter().for_each(|used_by| uses(used_by, screen));
        output.effects.iter().for_each(|group| effects::group(&group.what, group, &stack, screen));
        reasons("Not deleted", &output.left, output.more.get("left").copied().unwrap_or(0), &stack, screen);
    }
    let commands = after(&ebb, request, &output);
    let step = advice::next_step(&output, &commands).filter(|_| code != 0);
    if step.is_some() || !commands.is_empty() {
        screen.line("");
    }
    step.into_iter().for_each(|step| screen.text("", sentence(&with_flags(step))));
    commands.iter().for_each(|next| screen.command(&next.effect, &next.command));
    if output.plan.is_none() {
        report(&output, global, screen);
    }
    screen.forget_warnings();
    crate::request::set(&mut ended.json, "nextCommands", after(&advice::ebb(global), request, &output));
    if ended.json.get("stack").is_none() {
        ended.json["stack"] = json!(stack);
    }
    screen.json(&ended.json);
    code
}

fn report(output: &RunOutput, global: &Global, screen: &Screen) {
    let Some(object) = output.report.as_ref().and_then(|files| files.html.as_deref()) else { return };
    match output.run_id.as_deref().filter(|_| global.app_account.is_none()) {
        Some(run) => screen.command("To save the report", &advice::command(global, ["report", run])),
        None => screen.line(format!("The report is {}", text::display(object))),
    }
}

/// A resource that was not deleted, and why: `Api/Jobs (Jobs4F2A): AccessDenied: the role may not delete it.`
pub(crate) fn why_left(resource: &LeftResource, stack: &str) -> String {
    let name = label::resource(stack, &resource.id, resource.construct_path.as_deref());
    let reason = resource.reason.as_deref().map(with_flags);
    // People search for the code, unless the reason has it already.
    let code = resource.code.as_deref().filter(|code| !reason.iter().any(|words| words.contains(code))).map(text::display);
    match (reason, code) {
        (Some(reason), Some(code)) => format!("{name}: {} ({code}).", reason.trim_end_matches('.')),
        (reason, code) => format!("{name}: {}.", reason.or(code).unwrap_or_default().trim_end_matches('.')),
    }
}

/// How a teardown has ended, in words that can stand above a list of stacks.
pub(crate) fn outcome(result: RunResult) -> &'static str {
    match (result, result.outcome()) {
        (RunResult::DryRun, _) => "planned",
        (RunResult::NothingToDo, _) => "nothing to delete",
        (RunResult::LeftoversDeleted, _) => "done",
        (_, "completed") => "deleted",
        (_, "partial") => "deleted in part",
        (_, "interrupted") => "stopped",
        (_, refused_or_failed) => refused_or_failed,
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
