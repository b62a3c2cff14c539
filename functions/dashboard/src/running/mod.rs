//! The widget with the sweeps and the teardowns that run.

mod sweep;

use ebb_engine::sweep::Location;
use ebb_model::aws::links;
use ebb_model::request::label;
use ebb_render::actions::RunToStop;
use ebb_render::list::progress_in_words;
use ebb_service::list::announced::sweeps;
use ebb_service::list::still_chosen;
use ebb_service::progress::{MAX_RUNNING, Teardown, TeardownProgress, teardowns, wait};
use ebb_store::at_once;

use crate::prelude::*;
use crate::stop;
use crate::widget::bar;

const MAX_ACTIVE: usize = 5;

/// Renders the widget with the running sweeps and teardowns. An error of the state bucket costs only details, because a person
/// may need Stop most of all then.
pub(crate) async fn running(widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let mut errors = Vec::new();
    let site = or_nothing(deps.location_if_any().await, &mut errors);
    let (mut teardowns_now, sweeps) = tokio::join!(teardowns(site, deps), sweeps(deps));
    if let Err(error) = teardowns_now {
        errors.push(error.message);
        teardowns_now = teardowns(None, deps).await;
    }
    let teardowns = or_nothing(teardowns_now, &mut errors);
    let mut sweeps = or_nothing(sweeps, &mut errors);
    sweeps.sort_by_key(|sweep| sweep.notice_until);
    let mut chosen = Vec::new();
    if let Some(site) = site {
        chosen = or_nothing(still_chosen(sweeps.clone(), site, deps).await, &mut errors);
    }
    errors.dedup();
    let is_listed = |at: &Location| site.is_some_and(|site| site.lists(at.target.as_ref(), at.bucket.as_deref(), &at.prefix));
    let waits = at_once(teardowns.iter().map(|teardown| waits(teardown, widget, deps)).collect::<Vec<_>>()).await;
    Ok(html! {
        @for error in &errors { (widget.message(Tone::Bad, &format!("something may be missing here: {error}"))) }
        @if teardowns.is_empty() && sweeps.is_empty() && errors.is_empty() { p.soft { "Nothing is being deleted, and no sweep has announced anything." } }
        @for one in &sweeps { (sweep::card(one, chosen.iter().find(|chosen| chosen.execution == one.execution), !one.locations.iter().all(is_listed), widget)) }
        @for (teardown, waits) in teardowns.iter().zip(&waits) { (card(teardown, waits, widget)) }
        @if sweeps.len().max(teardowns.len()) >= MAX_RUNNING as usize { p.small.soft { "More may be running. " code { "ebb history" } " shows all." } }
    })
}

/// Returns the value, or after an error the default, and then adds the message to `errors`.
fn or_nothing<T: Default>(read: Result<T>, errors: &mut Vec<String>) -> T {
    read.unwrap_or_else(|error| {
        errors.push(error.message);
        T::default()
    })
}

/// Why a teardown waits. The dashboard may assume no role, so it does not see the lock in another account.
async fn waits(Teardown { run, progress, .. }: &Teardown, widget: &Widget<'_>, deps: &OverviewDeps) -> Vec<String> {
    let run_wait = if run.target.is_none() { wait(run, deps).await.ok().flatten() } else { None };
    let when = |at| widget.when(at);
    let resources = progress.iter().flat_map(|progress| &progress.waiting).take(MAX_ACTIVE);
    run_wait
        .iter()
        .map(|wait| wait.in_words(&when))
        .chain(resources.filter_map(|one| one.wait_in_words(&run.stack, &when)))
        .collect()
}

/// Renders a running teardown: its progress, its waits, and the button that stops it.
fn card(teardown: &Teardown, waits: &[String], widget: &Widget<'_>) -> Markup {
    let run = &teardown.run;
    html! {
        div.card {
            h3 { (text::display(&run.stack)) " " span.small.soft { (text::display(&run.region)) " · account " (run.account) } }
            @if let Some(progress) = &teardown.progress {
                (bar(&progress.how_far)) div.small.soft { (progress_in_words(&progress.how_far)) } (active(progress))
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

/// Renders the resources that are being deleted, with their times.
fn active(progress: &TeardownProgress) -> Markup {
    html! {
        @if !progress.active.is_empty() {
            div.rows {
                @for row in progress.active.iter().take(MAX_ACTIVE) {
                    div {
                        span { (row.name) (construct_path(row.construct_path.as_deref())) " " span.small.soft { (label::short_type(&row.resource_type)) } }
                        span.number.note[row.usual.is_some()] { (duration(row.took)) }
                    }
                    @if let Some(usual) = row.usual { p.small.note { "Slower than usual: most take less than " (duration(usual)) "." } }
                }
            }
            @if progress.active.len() > MAX_ACTIVE { p.small.soft { "and " (progress.active.len() - MAX_ACTIVE) " more at the same time" } }
        }
    }
}

/// Renders the link to the execution in the AWS console, or nothing if the ARN gives none.
fn execution(arn: &str) -> Markup {
    html! { @if let Some(link) = links::execution(arn) { a href=(link) target="_blank" { "Execution" } } }
}

#[cfg(test)]
mod tests {
    use std::time::Duration;

    use ebb_engine::stored::record::{DeleteRecord, RECORD_VERSION};
    use ebb_engine::{ResourceRecord, RunRecord, Status};
    use ebb_model::Code;
    use serde_json::json;

    use crate::testing::{Fixture, T, run};

    #[tokio::test(start_paused = true)]
    async fn a_running_teardown_says_what_it_waits_for() {
        let mut fixture = Fixture::new();
        fixture.deps.guardrails.paused = true;
        let run = run(&fixture.machines.run("x", "Shop"), "Shop");
        let subnet = ResourceRecord {
            status: Status::InProgress,
            reason: Some(Code::NotReleased.into()),
            message: Some("eni-1 is in it".into()),
            delete: DeleteRecord { started_at: T, waits_until: T + Duration::from_mins(20), ..DeleteRecord::default() },
            ..ResourceRecord::default()
        };
        let (key, resources) = (run.key().run_record(&run.run_id), [("Shop/Subnet".to_owned(), subnet)].into());
        fixture.put(&key, &json!(RunRecord { record_version: RECORD_VERSION, run, resources, ..RunRecord::default() }));
        let page = fixture.call(json!({"action": "running"}), json!({})).await;
        assert!(page.contains("Subnet waits for AWS (eni-1 is in it). Ebb waits at most until today at 13:51 UTC."), "{page}");
        assert!(page.contains("Waiting because Ebb is paused"), "{page}");
    }
}
