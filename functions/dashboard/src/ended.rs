//! The widget with the latest teardowns and sweeps that have ended. It renders the same list as `ebb history`.

use ebb_api::history::{HistoryFilter, HistoryRun, LATEST_RUNS, RunKind};
use ebb_api::outcome::Outcome;
use ebb_model::Instant;
use ebb_model::aws::links;
use ebb_render::view::causes;
use ebb_service::history;
use ebb_service::history::Reach;

use crate::prelude::*;
use crate::widget::cause;

/// Renders the widget with the latest runs that have ended.
pub(crate) async fn ended(widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let filter = HistoryFilter { most: Some(LATEST_RUNS), ..HistoryFilter::default() };
    let mut history = history::page(&filter, None, Reach::OwnBucket, deps).await?;
    if history.goes_on(&filter) {
        let page = history::page(&filter, history.next.as_ref(), Reach::OwnBucket, deps).await?;
        history.append(page);
    }
    let shown = history.shown(&filter);
    let rows = Vec::from_iter(shown.runs.iter().filter_map(|run| Some((run, run.ended_at?))));
    Ok(html! {
        @if rows.is_empty() && shown.more_until.is_none() { p.soft { "No teardown has ended in the last 90 days." } }
        div.ends { @for (run, at) in &rows { (end(run, *at, widget)) } }
        @if shown.more_until.is_some() {
            p.small.soft { "Older runs are missing here. " code { "ebb history" } " shows more." }
        }
    })
}

/// Renders the row of a run that has ended `at` this time: its result, its cause and its links.
fn end(run: &HistoryRun, at: Instant, widget: &Widget<'_>) -> Markup {
    let (name, place) = name(run);
    let settled = if run.is_open() { None } else { run.attention.as_ref() };
    let class = match run.outcome() {
        Some(outcome) if settled.is_none() => outcome.tone().class(),
        _ => "soft",
    };
    let stays_on_purpose = run.outcome() == Some(Outcome::StaysOnPurpose);
    let since = if stays_on_purpose { None } else { settled.map(|since| format!("; {}", since.in_words())) };
    html! {
        div.end {
            i.dot.(class) {}
            div.what {
                b { (name) } " " span.small.soft { (place) }
                div.(class) { (sentence(&(run.headline() + &since.unwrap_or_default()))) }
                @if run.is_open() || stays_on_purpose { (cause(&causes(&name, &run.left, run.message.as_deref().unwrap_or_default()))) }
                @if let Some(by) = run.starter() { div.small.soft { "Started by " (by) } }
            }
            div.links {
                span.small.soft { (widget.ago(at)) }
                (report(run, widget))
                @if let Some(link) = links::execution(&run.execution) { a href=(link) target="_blank" { "Execution" } }
            }
        }
    }
}

/// Renders the link to the run's report, or nothing if it has none.
fn report(run: &HistoryRun, widget: &Widget<'_>) -> Markup {
    let action = Action::ShowReport { execution: run.execution.clone() };
    html! {
        @if run.only_report().is_some() { (widget.link("Report", "", &action, Display::Popup)) }
        // A report without a page can only be opened in the S3 console.
        @else if let Some(link) = &run.report_url { a href=(link) target="_blank" { "Report" } }
    }
}

/// Returns the name of the run's sweep or stack, and the stack's region and account.
fn name(run: &HistoryRun) -> (String, String) {
    match (run.kind, &run.stack) {
        (RunKind::Sweep, _) => (format!("Sweep {}", run.sweep.as_deref().unwrap_or_default()), String::new()),
        (RunKind::Teardown, None) => ("A request without a stack".to_owned(), String::new()),
        (RunKind::Teardown, Some(of)) => {
            (of.stack.clone(), Vec::from_iter([of.region.as_deref(), of.account.as_deref()].into_iter().flatten()).join(" · "))
        }
    }
}
