//! The widget with sweeps that have announced what they will delete, and with running teardowns.

use ebb_core::base::links;
use ebb_core::request::label;
use ebb_planner::Announcement;

use crate::prelude::*;
use crate::progress::{Progress, Teardown, bar, teardowns};
use crate::stop;
use crate::view::still_announced;

const MAX_ACTIVE: usize = 5;
const MAX_STACKS: usize = 10;

pub(crate) async fn running(widget: &Widget<'_>, deps: &Deps) -> Result<Markup> {
    let site = deps.location().await?;
    let (teardowns, announced) = tokio::try_join!(teardowns(site, deps), still_announced(site, deps))?;
    Ok(html! {
        @if teardowns.is_empty() && announced.is_empty() { p.soft { "Nothing is being deleted, and no sweep has announced anything." } }
        @for sweep in &announced { (notice(sweep, widget)) }
        @for teardown in &teardowns { (card(teardown, widget)) }
    })
}

fn notice(sweep: &Announcement, widget: &Widget<'_>) -> Markup {
    let stacks: Vec<_> = sweep.stacks.iter().chain(&sweep.unlisted).collect();
    let left: Millis = sweep.until.saturating_sub(widget.now);
    html! {
        div.card.note {
            h3 { (count(stacks.len(), "stack")) " will be deleted " (widget.when(sweep.until)) }
            p.small.soft { "In " (roughly(left)) ", by the sweep " (sweep.name) ". A stack that is kept or changed before then stays." }
            (bullets(&stacks, MAX_STACKS, |stack| html! {
                b { (text::display(&stack.stack)) } " " span.small.soft { (text::display(&stack.region)) }
            }))
            p.links {
                @if widget.settings.operates { (stop::button(&sweep.execution, &format!("the sweep {}", sweep.name), widget)) }
                (execution(&sweep.execution))
            }
        }
    }
}

fn card(teardown: &Teardown, widget: &Widget<'_>) -> Markup {
    let run = &teardown.run;
    html! {
        div.card {
            h3 { (text::display(&run.stack)) " " span.small.soft { (text::display(&run.region)) } }
            @if let Some(progress) = &teardown.progress {
                (bar(&progress.how_far)) div.small.soft { (progress.how_far.in_words()) } (active(progress))
            } @else if teardown.is_listed {
                div.small.soft { "It has not deleted anything yet." }
            } @else {
                div.small.soft { "Its execution shows how far it is." }
            }
            p.links {
                @if widget.settings.operates { (stop::button(&run.execution, &text::display(&run.stack), widget)) }
                (execution(&run.execution))
                span.small.soft { "Started " (widget.ago(teardown.started_at)) }
            }
        }
    }
}

fn active(progress: &Progress) -> Markup {
    html! {
        @if !progress.active.is_empty() {
            div.rows {
                @for row in progress.active.iter().take(MAX_ACTIVE) {
                    div {
                        span { (row.name) (construct_path(row.construct_path.as_deref())) " " span.small.soft { (label::short_type(&row.resource_type)) } }
                        span.number.note[row.usual.is_some()] { (duration(row.ms)) }
                    }
                    @if let Some(usual) = row.usual { p.small.note { "Slower than usual: most take less than " (duration(usual)) "." } }
                }
            }
            @if progress.active.len() > MAX_ACTIVE { p.small.soft { "and " (progress.active.len() - MAX_ACTIVE) " more at the same time" } }
        }
    }
}

fn execution(arn: &str) -> Markup {
    html! { @if let Some(link) = links::execution(arn) { a href=(link) target="_blank" { "Execution" } } }
}
