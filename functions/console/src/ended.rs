//! How the latest teardowns and sweeps ended, in the words of the mails about them.

use std::cmp::Reverse;
use std::sync::{Arc, PoisonError};

use ebb_core::request::PLAN_PREFIX;
use ebb_core::tell::notification::{Detail, Finished, Subject, notification};

use crate::prelude::*;
use crate::stopped::{self, Knowledge};

const MAX_LISTED: i32 = 100;
const MAX_READ: usize = 25;
const MAX_LEFT: usize = 3;

pub(crate) struct Ended {
    pub(crate) at: Millis,
    pub(crate) detail: Arc<Detail>,
}

pub(crate) async fn ended(widget: &Widget<'_>, deps: &Deps) -> Result<Markup> {
    let list = |machine| deps.machines.list(machine, false, MAX_LISTED);
    let (teardowns, sweeps) = tokio::try_join!(list(Machine::Teardown), list(Machine::Sweep))?;
    let rows = read(teardowns.into_iter().chain(sweeps), deps).await?;
    Ok(html! {
        @if rows.is_empty() { p.soft { "No teardown has ended in the last 90 days." } }
        div.ends { @for row in &rows { (end(row, widget)) } }
    })
}

/// Teardowns that have deleted a stack only in part, the newest first.
pub(crate) async fn partial(deps: &Deps) -> Result<Vec<Ended>> {
    let listed = deps.machines.list(Machine::Teardown, false, MAX_LISTED).await?;
    let mut ended = read(listed.into_iter().filter(|listed| listed.failed), deps).await?;
    ended.retain(|ended| matches!(ended.detail.result, RunResult::Partial | RunResult::Interrupted));
    Ok(ended)
}

async fn read(listed: impl Iterator<Item = Listed>, deps: &Deps) -> Result<Vec<Ended>> {
    let ended = listed.filter(|listed| !listed.name.starts_with(PLAN_PREFIX));
    let mut ended: Vec<(Millis, Listed)> = ended.filter_map(|listed| Some((listed.ended_at?, listed))).collect();
    ended.sort_by_key(|(at, _)| Reverse(*at));
    ended.truncate(MAX_READ);
    let read = ended
        .iter()
        .map(|(at, listed)| async move { Ok(detail(&listed.execution, deps).await?.map(|detail| Ended { at: *at, detail })) });
    Ok(try_at_once::<_, RunError>(read).await?.into_iter().flatten().collect())
}

/// How an execution ended. `None` if Step Functions does not know its end yet.
pub(crate) async fn detail(execution: &str, deps: &Deps) -> Result<Option<Arc<Detail>>> {
    let known = || deps.ends.lock().unwrap_or_else(PoisonError::into_inner);
    if let Some(detail) = known().get(execution).cloned() {
        return Ok(Some(detail));
    }
    let described = deps.services.executions.describe(execution).await?;
    let Some(finished) = described.and_then(|described| Finished::of(execution, described)) else { return Ok(None) };
    let Some(mut detail) = notification(&finished, &deps.guardrails.app).map(|notification| notification.detail) else {
        return Ok(None);
    };
    let knowledge = match detail.result {
        RunResult::Interrupted if detail.report().is_none() => stopped::complete(&mut detail, finished.started_at, deps).await?,
        _ => Knowledge::Final,
    };
    let detail = Arc::new(detail);
    if knowledge == Knowledge::Final {
        known().insert(execution.to_owned(), detail.clone());
    }
    Ok(Some(detail))
}

fn end(row: &Ended, widget: &Widget<'_>) -> Markup {
    let (detail, tone) = (&row.detail, tone(&row.detail));
    let (name, place) = name(&detail.subject);
    html! {
        div.end {
            i.dot.(tone.class()) {}
            div.what {
                b { (name) } " " span.small.soft { (place) }
                div.(tone.class()) { (sentence(&detail.in_short())) }
                @if tone != Tone::Good { (why(detail)) }
            }
            div.links {
                span.small.soft { (widget.ago(row.at)) }
                (report(detail, widget))
                @if let Some(link) = &detail.links.execution { a href=(link) target="_blank" { "Execution" } }
            }
        }
    }
}

pub(crate) fn report(detail: &Detail, widget: &Widget<'_>) -> Markup {
    let action = Action::ShowReport { execution: detail.execution.clone() };
    html! {
        @if detail.report().is_some() { (widget.link("Report", "", &action, Display::Popup)) }
        // A report without a page can only be opened in the S3 console.
        @else if let Some(link) = &detail.links.report { a href=(link) target="_blank" { "Report" } }
    }
}

pub(crate) fn tone(detail: &Detail) -> Tone {
    match detail.result.outcome() {
        "partial" if kept_on_request(detail) => Tone::Note,
        "completed" => Tone::Good,
        "refused" | "interrupted" => Tone::Note,
        _ => Tone::Bad,
    }
}

/// Whether only guarded resources are left, which the request asked to keep.
fn kept_on_request(detail: &Detail) -> bool {
    let Subject::Teardown(teardown) = &detail.subject else { return false };
    let has = |code: &str| teardown.left.iter().any(|row| row.code.as_deref() == Some(code));
    teardown.counts.is_some_and(|counts| counts.failed == 0) && has("Guarded")
}

fn name(subject: &Subject) -> (String, String) {
    let shown = |name: &Option<String>| name.as_deref().map(text::display);
    match subject {
        Subject::Teardown(of) => {
            let place: Vec<String> = [shown(&of.region), shown(&of.account)].into_iter().flatten().collect();
            (shown(&of.stack).unwrap_or("A request without a stack".to_owned()), place.join(" · "))
        }
        Subject::Sweep(sweep) => (format!("Sweep {}", shown(&sweep.name).unwrap_or_default()), String::new()),
    }
}

/// The first resources that could not be deleted with their reasons, or the message.
pub(crate) fn why(detail: &Detail) -> Markup {
    let left = match &detail.subject {
        Subject::Teardown(teardown) => &teardown.left[..],
        Subject::Sweep(_) => &[],
    };
    html! {
        @if left.is_empty() { div.small.soft { (sentence(&detail.message)) } }
        @for row in left.iter().take(MAX_LEFT) {
            div.small.soft {
                b { (text::display(row.id.split_once('/').map_or(&*row.id, |(_, name)| name))) } (construct_path(row.construct_path.as_deref()))
                @if let Some(reason) = &row.reason { ": " (sentence(&text::display(reason))) }
            }
        }
        @if left.len() > MAX_LEFT { div.small.soft { "The report has all of them." } }
    }
}
