//! Shows the report of a teardown or a sweep in a window, so that people need no right to read the state bucket.

use ebb_api::history::HistoryRun;
use ebb_service::history;
use maud::PreEscaped;

use crate::prelude::*;

/// A larger page is not shown in the dashboard: the answer of a function can have 6 MB.
const MAX_PAGE: usize = 2 << 20;

/// Renders the body of an execution's report. Refuses one that is in another bucket, is too large, or has a button.
pub(crate) async fn show(execution: &str, deps: &OverviewDeps) -> Result<Markup> {
    let unknown = |what: &str| RunResult::InvalidRequest.because(what);
    let run = history::ended(execution, deps).await?.ok_or_else(|| unknown("this execution has no report yet"))?;
    if run.reports.is_empty() {
        return Ok(without_report(&run));
    }
    let elsewhere = || unknown("the report is in the bucket of another account. Open it from the execution or the mail");
    let location = deps.location_if_any().await?.ok_or_else(elsewhere)?;
    let file = run.only_report().and_then(|file| file.strip_prefix(&format!("s3://{}/", location.bucket.name())));
    // Only reports: the bucket has secrets, too.
    let key = file.filter(|key| key.starts_with("ebb/") && key.ends_with(".html")).ok_or_else(elsewhere)?;
    let object = location.bucket.get(key).await?;
    let object = object.ok_or_else(|| unknown("the report was deleted"))?;
    let page = std::str::from_utf8(&object.body).unwrap_or_default();
    let body = page.split_once("<body>").and_then(|(_, rest)| rest.rsplit_once("</body>")).map(|(body, _)| body);
    // Ebb writes no buttons into a report. Someone else who can write to the bucket could.
    match body.filter(|body| body.len() <= MAX_PAGE && !body.to_ascii_lowercase().contains("<cwdb-action")) {
        Some(body) => Ok(html! { div.report { (PreEscaped(body)) } }),
        None => Err(unknown("the report cannot be shown here. Open it from the execution or the mail")),
    }
}

/// Renders the whole reason of a run that has written no report, such as one that was refused before it took the lock.
fn without_report(run: &HistoryRun) -> Markup {
    html! {
        @for text in run.message.iter().chain(&run.next_step) { p { (said(text)) } }
        p.small.soft {
            "This run has no report."
            @if run.result == Some(RunResult::Interrupted) { " If it had taken the lock, Ebb writes one within minutes." }
        }
    }
}
