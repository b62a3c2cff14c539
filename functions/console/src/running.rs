//! The widget with sweeps that have announced what they will delete, and with running teardowns.

use ebb_core::base::links;
use ebb_core::request::label;
use ebb_core::sweep::by_age::how_to_stay;
use ebb_core::tell::view::actions::RunToStop;
use ebb_planner::Announcement;
use ebb_store::at_once;

use crate::prelude::*;
use crate::progress::{Progress, Teardown, bar, teardowns, wait};
use crate::stop;
use crate::view::still_announced;

const MAX_ACTIVE: usize = 5;
const MAX_STACKS: usize = 10;

pub(crate) async fn running(widget: &Widget<'_>, deps: &Deps) -> Result<Markup> {
    let site = deps.location().await?;
    let (teardowns, announced) = tokio::try_join!(teardowns(site, deps), still_announced(site, deps))?;
    let waits = at_once(teardowns.iter().map(|teardown| waits(teardown, widget, deps)).collect::<Vec<_>>()).await;
    Ok(html! {
        @if teardowns.is_empty() && announced.is_empty() { p.soft { "Nothing is being deleted, and no sweep has announced anything." } }
        @for sweep in &announced { (notice(sweep, widget)) }
        @for (teardown, waits) in teardowns.iter().zip(&waits) { (card(teardown, waits, widget)) }
    })
}

fn notice(sweep: &Announcement, widget: &Widget<'_>) -> Markup {
    let stacks: Vec<_> = sweep.stacks.iter().chain(&sweep.unlisted).collect();
    let left: Millis = sweep.until.saturating_sub(widget.now);
    html! {
        div.card.note {
            h3 { (count(stacks.len(), "stack")) " will be deleted " (widget.when(sweep.until)) }
            p.small.soft { "In " (roughly(left)) ", by the sweep " (sweep.name) ". " (how_to_stay(sweep.sweep.counts_pushes())) }
            (bullets(&stacks, MAX_STACKS, |stack| html! {
                b { (text::display(&stack.stack)) } " " span.small.soft { (text::display(&stack.region)) }
            }))
            p.links {
                @if widget.settings.operates { (stop::button(&RunToStop::sweep(&sweep.sweep), widget)) }
                (execution(&sweep.execution))
            }
        }
    }
}

/// Why a teardown waits. The dashboard may assume no role, so it does not see the lock in another account.
async fn waits(Teardown { run, progress, .. }: &Teardown, widget: &Widget<'_>, deps: &Deps) -> Vec<String> {
    let of_run = if run.target.is_none() { wait(run, deps).await.ok().flatten() } else { None };
    let when = |at| widget.when(at);
    let resources = progress.iter().flat_map(|progress| &progress.waiting).take(MAX_ACTIVE);
    of_run
        .iter()
        .map(|wait| wait.in_words(&when))
        .chain(resources.filter_map(|one| one.wait_in_words(&run.stack, &when)))
        .collect()
}

fn card(teardown: &Teardown, waits: &[String], widget: &Widget<'_>) -> Markup {
    let run = &teardown.run;
    html! {
        div.card {
            h3 { (text::display(&run.stack)) " " span.small.soft { (text::display(&run.region)) " · account " (run.account) } }
            @if let Some(progress) = &teardown.progress {
                (bar(&progress.how_far)) div.small.soft { (progress.how_far.in_words()) } (active(progress))
            } @else if teardown.is_listed {
                div.small.soft { "It has not deleted anything yet." }
            } @else {
                div.small.soft { "Its execution shows how far it is." }
            }
            @for wait in waits { p.small.note { (sentence(wait)) } }
            p.links {
                @if widget.settings.operates { (stop::button(&RunToStop::teardown(&run.execution, &run.stack, &run.account), widget)) }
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

#[cfg(test)]
mod tests {
    use ebb_core::record::RECORD_VERSION;
    use ebb_core::{Code, ResourceRecord, RunRecord, Status};
    use serde_json::json;

    use crate::testing::{Fixture, T, run};

    #[tokio::test(start_paused = true)]
    async fn a_running_teardown_says_what_it_waits_for() {
        let mut fixture = Fixture::new();
        fixture.deps.guardrails.paused = true;
        let run = run(&fixture.machines.run("x", "Shop"), "Shop");
        let subnet = ResourceRecord {
            status: Status::InProgress,
            started_at: T,
            waits_until: T + 1_200_000,
            reason: Some(Code::NotReleased.into()),
            message: Some("eni-1 is in it".into()),
            ..ResourceRecord::default()
        };
        let (key, resources) = (run.key().run_record(&run.run_id), [("Shop/Subnet".to_owned(), subnet)].into());
        fixture.put(&key, &json!(RunRecord { record_version: RECORD_VERSION, run, resources, ..RunRecord::default() }));
        let page = fixture.call(json!({"action": "running"}), json!({})).await;
        assert!(page.contains("Subnet waits for AWS (eni-1 is in it). Ebb waits at most until today at 13:51 UTC."), "{page}");
        assert!(page.contains("Waiting because Ebb is paused"), "{page}");
    }
}
