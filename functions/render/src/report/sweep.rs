//! The report of a sweep for people: its problems, how each chosen stack ended, and which stacks were not chosen.

use std::time::Duration;

use ebb_api::tone::Tone;
use ebb_engine::sweep::summary::SweepReport;
use ebb_model::aws::{Defaults, links};
use ebb_model::text::count;
use ebb_model::time::words::{day_and_time, duration};
use ebb_model::{RequestOption, Scope};
use maud::{Markup, html};
use serde_json::json;

use crate::advice::sweep::Commands;
use crate::command::Ebb;
use crate::page::{headline, page};
use crate::view::{Length, ProblemGroup, ResultView, StackLine, said};

/// Returns the report of a sweep as a whole HTML document.
pub fn sweep_page(report: &SweepReport) -> String {
    sweep_page_with(report, None)
}

/// Returns the report of a sweep as a whole HTML document, whose commands do not name the installation's defaults.
pub fn sweep_page_with(report: &SweepReport, defaults: Option<&Defaults>) -> String {
    let commands = Commands::new(Ebb::from_execution(&report.execution, defaults), &report.sweep);
    let request = json!({"name": report.name, RequestOption::OnlyLeftovers.field(): report.sweep.scope() == Scope::Leftovers});
    let view = ResultView::from_sweep(&report.as_output(), &request, Some(&commands), Length::Whole);
    let name = format!("Sweep {}", view.name);
    let details = format!("account {} · started {} UTC", report.account, day_and_time(report.sweep.timestamp));
    let others: Vec<_> = report.excluded.iter().filter(|stack| !stack.is_notable()).collect();
    let body = html! {
        (headline(&name, &view.title(), view.outcome.tone(), &view.message, &details))
        @for groups in view.problems.chunk_by(|one, next| (&one.title, one.tone) == (&next.title, next.tone)) { (card(groups)) }
        @if let Some(step) = &view.next_step { h2 { "What to do next" } p { (step) } }
        @if !view.warnings.is_empty() {
            h2 { "Warnings" }
            ul { @for warning in &view.warnings { li { (warning) } } }
        }
        @if !view.stacks.is_empty() { h2 { "Chosen stacks" } (stacks(&view)) }
        @if !others.is_empty() {
            h2 { "Other stacks" }
            details {
                summary { (count(others.len(), "stack")) " not chosen" }
                table {
                    thead { tr { th { "Stack" } th { "Region" } th { "Why" } } }
                    tbody {
                        @for stack in &others {
                            tr { td { b { (stack.stack) } } td { (stack.region) } td { (said(&stack.reason)) " " span.soft { "(" (stack.code) ")" } } }
                        }
                    }
                }
            }
        }
        h2 { "This sweep" }
        dl {
            dt { "Execution" }
            dd { @match links::execution(&report.execution) { Some(url) => a href=(url) target="_blank" { (report.execution) }, None => (report.execution) } }
            dt { "Sweep" } dd { code { (report.sweep_id) } }
            @if let Some(caller) = &report.caller { dt { "Started by" } dd { (caller) } }
        }
    };
    page(&format!("{name}: {}", view.title()), &body)
}

/// Renders groups of problems that have one title as a card, with their entries and commands.
fn card(groups: &[ProblemGroup]) -> Markup {
    html! {
        div.card.(groups[0].tone.unwrap_or(Tone::Note).class()) {
            h3 { (groups[0].title) }
            @for group in groups {
                @for entry in &group.entries { p { b { (entry.stacks) } (entry.text) @for line in &entry.details { br; (line) } } }
                @for way in &group.ways { p { (way.effect) ":" } pre { (way.commands.join("\n")) } }
            }
        }
    }
}

/// Returns the table of the chosen stacks with their results, and for a plan with their typical times.
fn stacks(view: &ResultView) -> Markup {
    html! {
        table {
            thead { tr { th { "Stack" } th { "Region" } th { "Result" } th.number { "Resources" } @if view.is_plan { th.number { "Typical time" } } } }
            tbody {
                @for StackLine { outcome, words, stack } in &view.stacks {
                    tr {
                        td { @match &stack.url { Some(url) => a href=(url) target="_blank" { b { (stack.stack) } }, None => b { (stack.stack) } } }
                        td { (stack.region) }
                        td.bad[outcome.tone() == Tone::Bad] {
                            (words)
                            @if !stack.deleted_data.is_empty() { br; "Deleted data: " (stack.deleted_data.join(", ")) }
                        }
                        td.number { (stack.plan.forecast.resources) }
                        @if view.is_plan { td.number { (duration(Duration::from_secs(stack.plan.forecast.seconds))) } }
                    }
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::{Value, json};

    use super::*;
    use crate::view::{Entry, Way};

    #[test]
    fn a_problem_has_the_same_texts_as_in_the_summary_of_the_action() {
        let case: Value = serde_json::from_str(include_str!("../../../../tests/problem-group.json")).unwrap();
        let text = |value: &Value| value.as_str().unwrap().to_owned();
        let texts = |value: &Value| Vec::from_iter(value.as_array().unwrap().iter().map(text));
        let (entry, way) = (&case["group"]["entries"][0], &case["group"]["ways"][0]);
        let group = ProblemGroup {
            title: text(&case["group"]["title"]),
            tone: None,
            entries: vec![Entry {
                stacks: text(&entry["stacks"]),
                text: text(&entry["text"]),
                details: texts(&entry["details"]),
            }],
            ways: vec![Way { effect: text(&way["effect"]), commands: texts(&way["commands"]) }],
        };
        assert_eq!(json!(group), case["group"]);
        let html = card(std::slice::from_ref(&group)).into_string();
        let places = Vec::from_iter(texts(&case["inHtml"]).iter().map(|text| html.find(text).expect(text)));
        assert!(places.is_sorted(), "{html}");
    }
}
