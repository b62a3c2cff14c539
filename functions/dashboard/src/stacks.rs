//! The widget with the list of all stacks. It renders the view that `ebb list` shows, too.

use ebb_api::list::{LastTeardown, ListedStack, OtherLock, Stacks};
use ebb_api::saving::saved::SavedInStack;
use ebb_model::message::with_short_names;
use ebb_model::{is_region, is_stack_name};
use ebb_render::actions::RunToStop;
use ebb_render::list::{Statement, needs_attention, stack_outlook, urgency};
use ebb_render::view::causes;
use ebb_service::list;
use ebb_service::overview::site::NO_BUCKET;

use crate::action::Show;
use crate::prelude::*;
use crate::stop;
use crate::widget::{bar, cause};

/// How many stacks the list has. The search field finds the others.
const MAX_ROWS: usize = 300;
/// How many locks stand above the list.
const MAX_LOCKS: usize = 20;

/// Renders the widget with the stacks that the tab and the search field choose, the most urgent first.
pub(crate) async fn stacks(show: Show, context: &Context, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let paused = html! { @if let Err(paused) = deps.guardrails.check_start() { (widget.message(Tone::Note, &paused.message)) } };
    let Some(site) = deps.location_if_any().await? else { return Ok(html! { (paused) p.soft { (sentence(NO_BUCKET)) } }) };
    let Stacks { stacks: mut all, notes, saved_data, other_locks, .. } = list::stacks(site, None, deps).await?;
    all.sort_by_cached_key(urgency);
    let find = context.field("find").to_lowercase();
    let is_found = |row: &ListedStack| {
        format!("{} {} {}", row.stack, row.region, row.owner.as_deref().unwrap_or_default()).to_lowercase().contains(&find)
    };
    let rows: Vec<&ListedStack> = all.iter().filter(|row| is_shown(row, show) && is_found(row)).collect();
    let owners = all.iter().any(|row| row.owner.is_some());
    Ok(html! {
        (paused)
        @for note in &notes { (widget.message(Tone::Note, &said(note))) }
        @for lock in other_locks.iter().filter(|other| !other.lock.is_of_ebb).take(MAX_LOCKS) { (other_lock(lock, widget)) }
        (tabs(show, &all, context.field("find"), widget))
        @if all.is_empty() { p.soft { "There are no stacks in the state bucket. Stacks appear here after cdkd has deployed them." } }
        @else if rows.is_empty() { p.soft { "No stack matches." } }
        @else {
            table.stacks {
                thead { tr {
                    th { "Stack" } @if owners { th { "Owner" } } th { "Deployed" } th.number { "Resources" } th { "What happens next" }
                    @if widget.settings.operates { th {} }
                } }
                tbody {
                    @for row in rows.iter().take(MAX_ROWS) {
                        tr {
                            td { (name(row, widget)) div.small.soft { (row.region) } }
                            @if owners { td.fact { div.owner title=[&row.owner] { (row.owner.as_deref().unwrap_or("–")) } } }
                            td.fact { (row.last_push_at.map_or_else(String::new, |at| widget.ago(at))) }
                            td.fact.number { @if let Some(resources) = row.resources { (resources) } @else { "?" } }
                            td.next { (outlook(row, &notes, widget)) }
                            @if widget.settings.operates { td.links { (actions(row, widget)) } }
                        }
                    }
                }
            }
            @if rows.len() > MAX_ROWS { p.soft { (count(rows.len() - MAX_ROWS, "more stack")) ". Find them by name, owner or region." } }
        }
        @if let Some(line) = SavedInStack::line(&saved_data) { p.small.soft { (line) "." } }
    })
}

/// Renders a lock that no row shows, such as that of a nested stack or of a first deployment, with the button that removes it.
fn other_lock(OtherLock { stack, region, lock }: &OtherLock, widget: &Widget<'_>) -> Markup {
    let may_unlock = widget.settings.operates && is_stack_name(stack) && is_region(region);
    let stack = StackRef { stack: stack.clone(), region: region.clone() };
    html! {
        p.small.note {
            (widget.words(&stack).held(lock, &|at| widget.when(at)))
            @if may_unlock { " " (widget.link("Unlock", "", &Action::AskUnlock(stack), Display::Popup)) }
        }
    }
}

/// Says whether the tab `show` has this stack.
fn is_shown(row: &ListedStack, show: Show) -> bool {
    match show {
        Show::All => true,
        Show::Attention => needs_attention(row),
        Show::Next => row.deleting.is_some() || row.goes_at().is_some(),
        Show::Left => row.is_deleted_in_part() && row.deleting.is_none(),
        Show::Kept => row.is_kept(),
    }
}

/// Renders the tabs with their numbers, and the search field.
fn tabs(show: Show, all: &[ListedStack], find: &str, widget: &Widget<'_>) -> Markup {
    let tab = |label: &str, of: Show| {
        let label = format!("{label} {}", all.iter().filter(|row| is_shown(row, of)).count());
        widget.link(&label, if of == show { "tab on" } else { "tab" }, &Action::Stacks { show: of }, Display::Widget)
    };
    html! {
        form.tabs {
            (tab("All", Show::All)) (tab("Needs attention", Show::Attention)) (tab("Scheduled", Show::Next))
            (tab("Deleted in part", Show::Left)) (tab("Kept", Show::Kept))
            span.find {
                input name="find" value=(find) placeholder="Name, owner or region" aria-label="Name, owner or region";
                (widget.link("Find", "button", &Action::Stacks { show }, Display::Widget))
            }
        }
    }
}

/// Returns the row's stack and region, or `None` if no request can name it.
fn named(row: &ListedStack) -> Option<StackRef> {
    (is_stack_name(&row.stack) && is_region(&row.region))
        .then(|| StackRef { stack: row.stack.clone(), region: row.region.clone() })
}

/// Renders the stack's name, as a link to its window if a request can name it.
fn name(row: &ListedStack, widget: &Widget<'_>) -> Markup {
    match named(row) {
        Some(stack) => widget.link(&row.stack, "", &Action::ShowStack(stack), Display::Popup),
        None => html! { b { (row.stack) } },
    }
}

/// Renders what happens next to the stack, and why. A reason that is among the `notes` stands above the table, once for all
/// stacks.
fn outlook(row: &ListedStack, notes: &[String], widget: &Widget<'_>) -> Markup {
    let is_above = |why: &str| notes.iter().any(|note| said(note) == sentence(why));
    let how_far = row.deleting.as_ref().and_then(|deleting| deleting.progress.as_ref());
    html! {
        @for Statement { what, why, tone, is_of_last_teardown } in stack_outlook(row, &|at| widget.when(at)) {
            div.statement {
                @let what = sentence(&what);
                @if let Some(tone) = tone { b.(tone.class()) { (what.trim_end_matches('.')) } } @else { (what.trim_end_matches('.')) }
                @if let Some(how_far) = how_far { (bar(how_far)) }
                @if is_of_last_teardown && let Some(last) = &row.last_teardown { (left(&row.stack, last, &why, widget)) }
                @else if is_above(&why) { div.small.soft { "See the note above." } }
                @else if !why.is_empty() { div.small.soft { (sentence(&why)) } }
            }
        }
    }
}

/// Why the last teardown has left the stack, and its report.
fn left(stack: &str, last: &LastTeardown, why: &str, widget: &Widget<'_>) -> Markup {
    let output = &last.output;
    // For these, `why` says how much is left. For the others, it is the whole message.
    let has_counts = matches!(output.result, RunResult::Partial | RunResult::Interrupted);
    let mut lines = causes(stack, &output.left, &output.message);
    for line in &mut lines {
        *line = with_short_names(line, stack, &output.short_names);
    }
    html! {
        @if has_counts { div.small.soft { (sentence(why)) } }
        @if !has_counts || !output.left.is_empty() { (cause(&lines)) }
        div.small { @if !has_counts { span.soft { (widget.ago(last.ended_at)) " · " } } (widget.link("Report", "", &Action::ShowReport { execution: last.execution.clone() }, Display::Popup)) }
    }
}

/// Renders the buttons that fit the stack's status: Stop, Keep, Release, Unlock or Tear down.
fn actions(row: &ListedStack, widget: &Widget<'_>) -> Markup {
    let Some(stack) = named(row) else { return html! {} };
    let link = |label: &str, class: &str, action: fn(StackRef) -> Action| {
        widget.link(label, class, &action(stack.clone()), Display::Popup)
    };
    if let Some(deleting) = &row.deleting {
        return stop::button(&RunToStop::teardown(&deleting.execution, &stack.stack, &widget.settings.account), widget);
    }
    // Ebb removes the lock of a stopped teardown, and needs it until then.
    let is_locked_by_other = row.lock().is_some_and(|lock| !lock.is_of_ebb);
    let question = format!("Release {}? It can then be deleted.", widget.words(&stack).title());
    let release = Action::Release { stack: stack.clone(), until: row.kept_until() };
    html! {
        @if row.is_kept() {
            (link("Keep longer", "", Action::AskKeep))
            @if !row.has_misnamed_keep() { (widget.after_question("Release", "", &release, &question)) }
        } @else if !row.is_protected() || row.goes_at().is_some() {
            (link("Keep", "", Action::AskKeep))
        }
        @if is_locked_by_other { (link("Unlock", "", Action::AskUnlock)) }
        @if row.lock().is_none() && !row.is_kept() && !row.is_protected() { (link("Tear down", "bad", Action::AskTeardown)) }
    }
}
