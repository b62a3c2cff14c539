//! The report of a sweep for people: its problems, how each chosen stack ended, and which stacks were not chosen.

use maud::{Markup, html};
use serde_json::json;

use super::{Length, ProblemGroup, ResultView, StackLine, said};
use crate::RequestOption;
use crate::base::links;
use crate::base::page::{Tone, count, day_and_time, duration, headline, page};
use crate::request::command::{Defaults, Ebb};
use crate::sweep::commands::Commands;
use crate::sweep::summary::SweepReport;

impl SweepReport {
    pub fn page(&self) -> String {
        self.page_with(None)
    }

    /// The same page, whose commands do not name the installation's defaults.
    pub fn page_with(&self, defaults: Option<&Defaults>) -> String {
        let commands = Commands::new(Ebb::of_execution(&self.execution, defaults), &self.sweep);
        let request = json!({"name": self.name, RequestOption::OnlyLeftovers.field(): self.sweep.is_of_leftovers()});
        let view = ResultView::of_sweep(&self.as_output(), &request, Some(&commands), Length::Whole);
        let name = format!("Sweep {}", view.name);
        let details = format!("account {} · started {} UTC", self.account, day_and_time(self.sweep.timestamp));
        let others: Vec<_> = self.excluded.iter().filter(|stack| !stack.is_notable()).collect();
        let body = html! {
            (headline(&name, &view.title(), view.outcome.tone(), &view.message, &details))
            @for group in &view.problems { (card(group)) }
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
                dd { @match links::execution(&self.execution) { Some(url) => a href=(url) target="_blank" { (self.execution) }, None => (self.execution) } }
                dt { "Sweep" } dd { code { (self.sweep_id) } }
                @if let Some(caller) = &self.caller { dt { "Started by" } dd { (caller) } }
            }
        };
        page(&format!("{name}: {}", view.title()), &body)
    }
}

fn card(group: &ProblemGroup) -> Markup {
    html! {
        div.card.(group.tone.unwrap_or(Tone::Note).class()) {
            h3 { (group.title) }
            @for entry in &group.entries { p { b { (entry.stacks) } (entry.text) @for line in &entry.details { br; (line) } } }
            @for way in &group.ways { p { (way.effect) ":" } pre { (way.commands.join("\n")) } }
        }
    }
}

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
                        @if view.is_plan { td.number { (duration(stack.plan.forecast.seconds.saturating_mul(1000))) } }
                    }
                }
            }
        }
    }
}
