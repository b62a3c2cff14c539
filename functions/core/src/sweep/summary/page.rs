//! The report of a sweep for people: which stacks are not deleted and why, which are deleted, which were not chosen.

use maud::{Markup, html};

use super::{Excluded, StackReport, SweepReport};
use crate::RunResult;
use crate::base::links;
use crate::base::page::{Tone, count, day_and_time, duration, headline, page as whole_page, sentence};
use crate::request::command::{markup, with_flags};
use crate::sweep::commands::Commands;

pub(super) fn page(report: &SweepReport, commands: &Commands) -> String {
    let (done, left): (Vec<&StackReport>, Vec<&StackReport>) = report.stacks.iter().partition(|stack| stack.is_done());
    let (spared, left): (Vec<&StackReport>, Vec<&StackReport>) = left.into_iter().partition(|stack| stack.is_spared());
    let (problems, excluded): (Vec<&Excluded>, Vec<&Excluded>) =
        report.excluded.iter().partition(|stack| stack.problem.is_some());
    let (waiting, excluded): (Vec<&Excluded>, Vec<&Excluded>) = excluded.into_iter().partition(|stack| stack.waits());
    let (badge, tone) = match (report.dry_run, problems.len() + left.len()) {
        (true, 0) => ("Dry run".to_owned(), Tone::Note),
        (true, n) => (format!("Dry run: {n} to check"), Tone::Note),
        (false, 0) => (report.result.name().to_owned(), Tone::Good),
        (false, n) => (format!("{n} left"), Tone::Bad),
    };
    let started = day_and_time(report.sweep.timestamp);
    let body = html! {
        (headline(&format!("Sweep {}", report.name), &badge, tone, &with_flags(&report.message), &format!("account {} · started {started} UTC", report.account)))
        @for stack in &problems { (problem_card(stack, tone, commands)) }
        @for stack in &left { (card(stack, tone, commands)) }
        @if report.result == RunResult::Partial || report.dry_run {
            h2 { "What to do next" }
            @if report.dry_run || !problems.is_empty() { p { (sentence(&with_flags(&report.next_step))) } }
            @else { p { "Fix what is listed above. Then start the sweep again with the same input." } }
        }
        @if !report.stuck.is_empty() {
            h2 { "Leftovers that need attention" }
            @for left in &report.stuck {
                div.card.(Tone::Note.class()) {
                    h3 { (left.name) " " span.soft { (left.stack) " · " (left.region) } }
                    p { (sentence(&with_flags(&left.reason))) }
                    (markup(&commands.for_stuck(left)))
                }
            }
        }
        @if !done.is_empty() {
            h2 { @if report.dry_run { "Would be deleted" } @else { "Deleted" } }
            (deleted(&done, report.dry_run))
        }
        @if !spared.is_empty() {
            h2 { "Left on purpose" }
            @for stack in &spared { (card(stack, Tone::Note, commands)) }
        }
        @if !waiting.is_empty() {
            h2 { "Wait for other stacks" }
            ul { @for stack in &waiting { li { b { (stack.stack) } " in " (stack.region) ": " (with_flags(&stack.reason)) } } }
        }
        @if !report.warnings.is_empty() {
            h2 { "Warnings" }
            ul { @for warning in &report.warnings { li { (with_flags(warning)) } } }
        }
        @if !excluded.is_empty() {
            h2 { "Not chosen" }
            details {
                summary { (count(excluded.len(), "stack")) }
                table {
                    thead { tr { th { "Stack" } th { "Region" } th { "Why" } } }
                    tbody {
                        @for stack in &excluded {
                            tr { td { b { (stack.stack) } } td { (stack.region) } td { (with_flags(&stack.reason)) " " span.soft { "(" (stack.code) ")" } } }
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
        }
    };
    whole_page(&format!("Sweep {}: {badge}", report.name), &body)
}

fn problem_card(stack: &Excluded, tone: Tone, commands: &Commands) -> Markup {
    html! {
        div.card.(tone.class()) {
            h3 { (stack.stack) " " span.soft { (stack.region) @if let Some(problem) = stack.problem { " · " (problem) } } }
            p { (sentence(&with_flags(&stack.reason))) }
            (markup(&commands.for_problem(stack)))
        }
    }
}

fn card(stack: &StackReport, tone: Tone, commands: &Commands) -> Markup {
    html! {
        div.card.(tone.class()) {
            h3 { (stack.stack) " " span.soft { (stack.region) " · " (stack.result) } }
            @if let Some(message) = &stack.message { p { (sentence(&with_flags(message))) } }
            (markup(&commands.for_stack(stack)))
            @if let Some(url) = &stack.url { p { a href=(url) target="_blank" { "Report of " (stack.stack) } } }
        }
    }
}

fn deleted(stacks: &[&StackReport], dry_run: bool) -> Markup {
    html! {
        table {
            thead { tr { th { "Stack" } th { "Region" } th.number { "Resources" } @if dry_run { th.number { "Typical time" } } } }
            tbody {
                @for stack in stacks {
                    tr {
                        td { @match &stack.url { Some(url) => a href=(url) target="_blank" { b { (stack.stack) } }, None => b { (stack.stack) } } }
                        td { (stack.region) }
                        td.number { (stack.plan.forecast.resources) }
                        @if dry_run { td.number { (duration(stack.plan.forecast.seconds.saturating_mul(1000))) } }
                    }
                }
            }
        }
    }
}
