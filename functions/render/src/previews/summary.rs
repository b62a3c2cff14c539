//! The summary of a job on GitHub. It is HTML, so that a name with `*` or `<` stays text.

use maud::{Markup, html};

use super::{Row, stack_in_words};
use crate::command::NextCommand;

/// Whether a run has only planned its deletes.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum Tense {
    Plan,
    Done,
}

/// Returns the summary of a run: its warnings and notes, a row for each preview, and then what has no room in a row.
pub fn of_previews(rows: &[Row], warnings: &[String], notes: &[String], tense: Tense) -> String {
    let has_accounts = rows.iter().any(|row| row.account.is_some());
    block(html! {
        @for warning in warnings { p { "Warning: " (warning) } }
        @if rows.is_empty() {
            p { "There is no preview." }
        } @else {
            table {
                tr { th { "Pull request" } @if has_accounts { th { "Account" } } th { "Stacks" } th { "Its preview" } }
                @for row in rows {
                    tr {
                        td { (row.number()) }
                        @if has_accounts { td { (row.account.as_deref().unwrap_or_default()) } }
                        td { @for (n, stack) in row.stacks.iter().enumerate() { @if n > 0 { br; } (stack_in_words(stack)) } }
                        td { (row.verdict.headline) @if !row.verdict.details.is_empty() { br; (row.verdict.details) } }
                    }
                }
            }
        }
        @for note in notes { p { (note) } }
        @for row in rows { (section(row, tense)) }
    })
}

/// Returns the summary of a run that has failed as a whole.
pub fn of_error(title: &str, message: &str, commands: &[NextCommand]) -> String {
    block(html! { h3 { (title) } p { (message) } (to_copy(commands)) })
}

fn section(row: &Row, tense: Tense) -> Markup {
    let data = row.deleted_data();
    // A browser cannot open the other addresses of a report.
    let reports = Vec::from_iter(row.reports.iter().filter(|url| url.starts_with("https://")));
    let is_empty = data.is_empty() && row.warnings.is_empty() && row.verdict.commands.is_empty() && reports.is_empty();
    html! {
        @if !is_empty { h3 { (row.title()) } }
        @if !data.is_empty() {
            h4 { @if tense == Tense::Plan { "Data that would be deleted" } @else { "Deleted data" } }
            ul { @for line in &data { li { (line) } } }
        }
        @for warning in &row.warnings { p { "Warning: " (warning) } }
        (to_copy(&row.verdict.commands))
        @for url in reports { p { a href=(url) { "Report" } } }
    }
}

fn to_copy(commands: &[NextCommand]) -> Markup {
    html! { @for next in commands { p { (next.effect) br; code { (next.command) } } } }
}

/// GitHub reads no Markdown inside of HTML that has no empty line.
fn block(html: Markup) -> String {
    html.into_string().replace(['\r', '\n'], " ") + "\n\n"
}
