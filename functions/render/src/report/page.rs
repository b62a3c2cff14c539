//! The report as a page: first what is left and what to do, then the time line, then all resources.

use std::collections::BTreeMap;
use std::iter::successors;
use std::time::Duration;

use ebb_api::outcome::Outcome;
use ebb_api::tone::Tone;
use ebb_engine::Status;
use ebb_model::aws::links;
use ebb_model::message::with_flags;
use ebb_model::request::label::short_type;
use ebb_model::text::{count, sentence};
use ebb_model::time::words::{duration, period};
use ebb_model::{Refusal, Request, RequestOption, RunResult};
use maud::{Markup, html};

use super::{Leftover, Report, ResourceReport, timeline};
use crate::command::flags::option_flags;
use crate::command::markup;
use crate::page::{bullets, construct_path, headline, page as whole_page};
use crate::plan::page as effects_page;
use crate::report::reason::name_in;

/// How many problems, and how many names in one of them, the page shows before it refers to the table of all resources.
const MAX_PROBLEMS: usize = 40;
const MAX_NAMES: usize = 12;
/// How many resources can wait for each other in a row: as deep as stacks are nested.
const MAX_DEPTH: usize = 100;

/// Returns the report as a whole HTML document.
pub(super) fn page(report: &Report) -> String {
    let (run, view) = (&report.run, &report.view);
    let problems = problems(report);
    let (badge, tone) = (view.title(), view.outcome.tone());
    let message = match report.result {
        RunResult::Partial => format!("{}. It took {}", left(report, &problems), duration(report.duration)),
        // The cards have the causes.
        _ if view.outcome == Outcome::Refused && (view.is_plan || report.refusal == Some(Refusal::Guarded)) => {
            "nothing was changed. These resources stop the teardown".to_owned()
        }
        result if run.dry_run || !result.succeeds() => view.message.clone(),
        _ => format!("{} It took {}", view.message, duration(report.duration)),
    };
    let location = format!("{}, account {} · {}", run.region, run.account, period(report.started_at, report.ended_at));
    let body = html! {
        (headline(&run.stack, &badge, tone, &message, &location))
        @for problem in problems.iter().take(MAX_PROBLEMS) { (card(problem, run.stack.as_str(), tone)) }
        @if problems.len() > MAX_PROBLEMS { p { "The table below lists " (problems.len() - MAX_PROBLEMS) " more." } }
        (effects(report))
        (next(report))
        (leftovers(report))
        @if !report.warnings.is_empty() {
            h2 { "Warnings" }
            ul { @for warning in &view.warnings { li { (warning) } } }
        }
        (plan(report))
        (timeline::timeline(report))
        (resources(report))
        (log_groups(report))
        (about(report))
    };
    whole_page(&format!("{}: {badge}", run.stack), &body)
}

/// How much is deleted, and how much of the rest only waits.
fn left(report: &Report, problems: &[LeftForOneReason<'_>]) -> String {
    let causes: usize = problems.iter().map(|problem| problem.resources.len()).sum();
    let waiting: usize = problems.iter().map(|problem| problem.waiting.len()).sum();
    let (deleted, all) = (report.counts.deleted, count(report.resources.len(), "resource"));
    let rest = match waiting {
        0 => String::new(),
        1 => format!(", and 1 waits for {}", if causes == 1 { "it" } else { "them" }),
        _ => format!(", and {waiting} wait for {}", if causes == 1 { "it" } else { "them" }),
    };
    format!("{deleted} of {all} {} deleted. {causes} could not be deleted{rest}", if deleted == 1 { "is" } else { "are" })
}

/// Resources that are left for the same reason, and those that only wait for them.
struct LeftForOneReason<'a> {
    resources: Vec<&'a ResourceReport>,
    waiting: Vec<&'a ResourceReport>,
}

/// Says whether the page shows the resource as a problem, because it is left. A refusal leaves every resource. Only those with a
/// code have caused it.
fn is_problem(row: &ResourceReport, report: &Report) -> bool {
    row.is_left() && (row.code.is_some() || !report.result.is_refusal())
}

/// Says whether a refusal has left the resource alone, although the resource has not caused it.
fn is_untouched(row: &ResourceReport, report: &Report) -> bool {
    !is_problem(row, report) && (row.is_left() || row.outcome.is_none() && report.view.outcome == Outcome::Refused)
}

/// Groups the resources that are left by their reason, and adds each one that only waits to the group of its cause.
fn problems(report: &Report) -> Vec<LeftForOneReason<'_>> {
    let left: BTreeMap<&str, &ResourceReport> =
        report.resources.iter().filter(|row| is_problem(row, report)).map(|row| (row.id.as_str(), row)).collect();
    // A blocked resource and a nested stack are left because of another resource.
    let cause = |row: &ResourceReport| {
        let follows = row.outcome == Some(Status::Blocked) || row.resource_type == "AWS::CloudFormation::Stack";
        row.waited_for.as_deref().filter(|by| follows && *by != row.id).and_then(|by| left.get(by).copied())
    };
    let mut problems: Vec<LeftForOneReason<'_>> = Vec::new();
    let mut by_reason: BTreeMap<_, usize> = BTreeMap::new();
    let mut by_id: BTreeMap<&str, usize> = BTreeMap::new();
    let (waiting, causes): (Vec<&ResourceReport>, Vec<&ResourceReport>) =
        report.resources.iter().filter(|row| is_problem(row, report)).partition(|row| cause(row).is_some());
    for row in causes {
        let n = *by_reason.entry((row.outcome, &row.code, &row.reason)).or_insert_with(|| {
            problems.push(LeftForOneReason { resources: Vec::new(), waiting: Vec::new() });
            problems.len() - 1
        });
        problems[n].resources.push(row);
        by_id.insert(&row.id, n);
    }
    for row in waiting {
        // It can wait for a resource that waits, too.
        let by = successors(Some(row), |row| cause(row)).take(MAX_DEPTH).last();
        match by.and_then(|by| by_id.get(by.id.as_str())) {
            Some(n) => problems[*n].waiting.push(row),
            None => problems.push(LeftForOneReason { resources: vec![row], waiting: Vec::new() }),
        }
    }
    problems
}

/// Returns the card for the resources that are left for one reason: their names, the reason, what to do, and what waits for them.
fn card(problem: &LeftForOneReason<'_>, stack: &str, tone: Tone) -> Markup {
    let first = problem.resources[0];
    html! {
        div.card.(tone.class()) {
            @if let [row] = problem.resources[..] { h3 { (named(row, stack)) } }
            @else {
                h3 { (count(problem.resources.len(), "resource")) }
                (bullets(&problem.resources, MAX_NAMES, |row| named(row, stack)))
            }
            @if let Some(reason) = &first.reason { p { (sentence(&with_flags(reason))) @if let Some(code) = &first.code { " " span.soft { "(" (code) ")" } } } }
            @else if let Some(code) = &first.code { p { (code) } }
            @if let Some(next_step) = first.next_step { p { b { "What to do: " } (sentence(&with_flags(next_step))) } }
            @if !problem.waiting.is_empty() {
                p.soft {
                    (count(problem.waiting.len(), "resource")) @if problem.waiting.len() == 1 { " waits" } @else { " wait" } " for this: "
                    (problem.waiting.iter().take(MAX_NAMES).map(|row| row.name(stack)).collect::<Vec<_>>().join(", "))
                    @if problem.waiting.len() > MAX_NAMES { " and " (problem.waiting.len() - MAX_NAMES) " more" }
                    "."
                }
            }
        }
    }
}

/// Returns a resource's name with its type, physical ID and construct path.
fn named(row: &ResourceReport, stack: &str) -> Markup {
    html! { (labelled(row.name(stack), &row.resource_type, &row.physical_id)) (construct_path(row.construct_path.as_deref())) }
}

fn labelled(name: &str, resource_type: &str, physical_id: &str) -> Markup {
    html! {
        (name)
        @if !resource_type.is_empty() { " " span.soft { (short_type(resource_type)) } }
        @if !physical_id.is_empty() { " " code.soft { (physical_id) } }
    }
}

/// Returns the section `What to do next`, which is empty without steps and for a stack that stays on purpose.
fn next(report: &Report) -> Markup {
    html! {
        @if !report.next_steps.is_empty() && report.view.outcome != Outcome::StaysOnPurpose {
            h2 { "What to do next" }
            @for step in &report.next_steps {
                p { (sentence(&with_flags(step))) }
            }
            (markup(&report.next_commands))
        }
    }
}

/// Returns the section `Still in AWS`, with one card for the leftovers of each kind and reason.
fn leftovers(report: &Report) -> Markup {
    let mut groups: BTreeMap<(&str, &str), Vec<&Leftover>> = BTreeMap::new();
    for left in &report.leftovers {
        groups.entry((left.kind, &left.what)).or_default().push(left);
    }
    let paths = construct_paths(report);
    let named = |left: &Leftover| {
        let label = labelled(name_in(&report.run.stack, &left.id), &left.resource_type, &left.physical_id);
        html! { (label) (construct_path(paths.get(left.id.as_str()).copied())) }
    };
    html! {
        @if !groups.is_empty() { h2 { "Still in AWS" } }
        @for ((_, what), group) in &groups {
            div.card.note {
                @if let [left] = group[..] { h3 { (named(left)) } }
                @else {
                    (bullets(group, MAX_NAMES, |left| named(left)))
                }
                p { (sentence(&with_flags(what))) }
                @for command in group.iter().take(MAX_NAMES).filter_map(|left| left.command.as_ref()) { pre { (command) } }
            }
        }
    }
}

/// Returns the construct paths by the ID of their resources.
fn construct_paths(report: &Report) -> BTreeMap<&str, &str> {
    report.resources.iter().filter_map(|row| Some((row.id.as_str(), row.construct_path.as_deref()?))).collect()
}

/// Returns the section on what the teardown does, which only a dry run has. The final snapshots of a teardown are among its
/// leftovers.
fn effects(report: &Report) -> Markup {
    html! {
        @if report.run.dry_run && !report.effects.is_empty() {
            h2 { "What the teardown does" @if report.view.outcome == Outcome::Refused { " once nothing stops it" } }
            (effects_page(&report.effects, &report.run.stack))
        }
    }
}

/// Returns the section `Plan` with the expected time and the levels of deletes. It is empty without a forecast.
fn plan(report: &Report) -> Markup {
    let paths = construct_paths(report);
    let name = |id: &str| paths.get(id).copied().unwrap_or(name_in(&report.run.stack, id)).to_owned();
    html! {
        @if let Some(plan) = &report.plan {
            h2 { "Plan" }
            p { "The longest chain of deletes takes about " (duration(Duration::from_secs(plan.longest_path_seconds))) ". A resource waits only for the resources of earlier levels that need it." }
            details open[plan.levels.iter().map(Vec::len).sum::<usize>() <= 100] {
                summary { (count(plan.levels.len(), "level")) }
                ol { @for level in &plan.levels { li { (level.iter().map(|id| name(id)).collect::<Vec<_>>().join(", ")) } } }
            }
        }
    }
}

/// Returns the folded table of all resources, each with its type, result and time.
fn resources(report: &Report) -> Markup {
    html! {
        @if !report.resources.is_empty() {
            h2 { "All resources" }
            details {
                summary { (count(report.resources.len(), "resource")) }
                table {
                    thead { tr { th { "Resource" } th { "Type" } th { "Result" } th.number { "Time" } } }
                    tbody {
                        @for row in &report.resources {
                            tr {
                                td { b { (row.name(&report.run.stack)) } (construct_path(row.construct_path.as_deref())) @if !row.physical_id.is_empty() { br; code.soft { (row.physical_id) } } }
                                td { (row.resource_type) }
                                td.bad[is_problem(row, report)] { @if is_untouched(row, report) { "not touched" } @else { (outcome(row)) } @if let Some(code) = row.code.as_ref().filter(|code| !code.eq_ignore_ascii_case(outcome(row))) { " (" (code) ")" } }
                                td.number { @if let Some(took) = row.duration { (duration(took)) } }
                            }
                        }
                    }
                }
            }
        }
    }
}

/// Returns the table of the log groups that `deleteLogs` has chosen, each with its result.
fn log_groups(report: &Report) -> Markup {
    html! {
        @if !report.log_groups.is_empty() {
            h2 { "Log groups" }
            details open[report.log_groups.len() <= MAX_NAMES] {
                summary { (count(report.log_groups.len(), "log group")) }
                table {
                    thead { tr { th { "Name" } th { "Result" } } }
                    tbody {
                        @for row in &report.log_groups {
                            tr {
                                td { code { (row.physical_id) } }
                                td.bad[row.is_left()] { @if row.already { "did not exist" } @else { (outcome(row)) } @if let Some(code) = &row.code { " (" (code) ")" } }
                            }
                        }
                    }
                }
            }
        }
    }
}

/// Returns the words for a resource's result in a table, such as `retained` or `would be deleted`.
fn outcome(row: &ResourceReport) -> &'static str {
    match row.outcome {
        Some(Status::Deleted) if row.already => "did not exist any more",
        Some(Status::Deleted) => "deleted",
        Some(Status::InProgress | Status::InFlight) => "delete in progress",
        Some(Status::Retained) => "retained",
        Some(Status::Skipped) => "skipped",
        Some(Status::Failed) => "failed",
        Some(Status::Blocked | Status::Waiting) => "blocked",
        None if row.is_left() => "stops the teardown",
        None => "would be deleted",
    }
}

/// Returns the section `This run`: its execution, caller, options, role and states.
fn about(report: &Report) -> Markup {
    let run = &report.run;
    let set = option_flags(&Request { options: run.options.clone(), ..Request::default() }, RequestOption::ALL);
    let states = report
        .states
        .iter()
        .map(|state| format!("{} {}", state.stack, if state.removed { "(deleted)" } else { "(still there)" }));
    let facts = [
        ("Result code", report.result.to_string()),
        ("Started by", run.caller.clone().unwrap_or_default()),
        ("Options", set.join(" ")),
        ("Role", run.role.clone().unwrap_or_default()),
        ("State", states.collect::<Vec<_>>().join(", ")),
        ("Unknown fields of the state", report.unknown_fields.join(", ")),
        ("State bucket", format!("{}, prefix {}", run.bucket, run.prefix)),
        ("Run", run.run_id.clone()),
        ("Bound to the plan", run.plan.clone().unwrap_or_default()),
    ];
    html! {
        h2 { "This run" }
        dl {
            dt { "Execution" }
            dd { @match links::execution(&run.execution) { Some(url) => a href=(url) target="_blank" { (run.execution) }, None => (run.execution) } }
            @for (name, value) in facts.iter().filter(|(_, value)| !value.is_empty()) { dt { (name) } dd { (value) } }
        }
    }
}
