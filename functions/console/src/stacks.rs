//! The widget with the list of all stacks.

use ebb_core::lock::CLOSED;
use ebb_core::{is_region, is_stack_name};

use crate::action::Show;
use crate::ended::{report, tone, why};
use crate::next::{Known, Next, Row, Then};
use crate::prelude::*;
use crate::schedule::Deletion;
use crate::stop;

/// How many stacks the list has. The search field finds the others.
const MAX_ROWS: usize = 300;

pub(crate) async fn stacks(show: Show, context: &Context, widget: &Widget<'_>, deps: &Deps) -> Result<Markup> {
    let known = Known::read(deps).await?;
    let all = known.rows(deps);
    let find = context.field("find").to_lowercase();
    let is_found = |row: &Row<'_>| {
        let owner = row.summary.owner.as_deref().unwrap_or_default();
        format!("{} {} {owner}", row.stack.stack, row.stack.region).to_lowercase().contains(&find)
    };
    let rows: Vec<&Row<'_>> = all.iter().filter(|row| row.is_shown(show) && is_found(row)).collect();
    let owners = all.iter().any(|row| row.summary.owner.is_some());
    Ok(html! {
        @if let Err(paused) = deps.guardrails.check_start() { (widget.message(Tone::Note, &paused.message)) }
        @else { @for note in &known.fates.notes { (widget.message(Tone::Note, note)) } }
        (tabs(show, &all, context.field("find"), widget))
        @if all.is_empty() { p.soft { "There are no stacks in the state bucket. Stacks appear here after cdkd has deployed them." } }
        @else if rows.is_empty() { p.soft { "No stack matches." } }
        @else {
            table.stacks {
                thead { tr {
                    th { "Stack" } @if owners { th { "Owner" } } th { "Changed" } th.number { "Resources" } th { "What happens next" }
                    @if widget.settings.operates { th {} }
                } }
                tbody {
                    @for row in rows.iter().take(MAX_ROWS) {
                        tr {
                            td { (name(row, widget)) div.small.soft { (text::display(&row.stack.region)) } }
                            @if owners { td.fact { (row.summary.owner.as_deref().unwrap_or("–")) } }
                            td.fact { (row.changed.map_or_else(String::new, |at| widget.ago(at))) }
                            td.fact.number { @if row.is_readable { (row.summary.resources) } @else { "?" } }
                            td.next { (next(&row.next, widget)) @if let Some(then) = &row.then { (later(then, widget)) } }
                            @if widget.settings.operates { td.links { (actions(row, widget)) } }
                        }
                    }
                }
            }
            @if rows.len() > MAX_ROWS { p.soft { (count(rows.len() - MAX_ROWS, "more stack")) ". Find them by name, owner or region." } }
        }
    })
}

fn tabs(show: Show, all: &[Row<'_>], find: &str, widget: &Widget<'_>) -> Markup {
    let tab = |label: &str, of: Show| {
        let label = format!("{label} {}", all.iter().filter(|row| row.is_shown(of)).count());
        widget.link(&label, if of == show { "tab on" } else { "tab" }, &Action::Stacks { show: of }, Display::Widget)
    };
    html! {
        form.tabs {
            (tab("All", Show::All)) (tab("Deleted next", Show::Next)) (tab("Deleted in part", Show::Left)) (tab("Kept", Show::Kept))
            span.find {
                input name="find" value=(find) placeholder="Name, owner or region" aria-label="Name, owner or region";
                (widget.link("Find", "button", &Action::Stacks { show }, Display::Widget))
            }
        }
    }
}

fn name(row: &Row<'_>, widget: &Widget<'_>) -> Markup {
    let name = text::display(&row.stack.stack);
    match is_named(row) {
        true => widget.link(&name, "", &Action::ShowStack(row.stack.clone()), Display::Popup),
        false => html! { b { (name) } },
    }
}

fn is_named(row: &Row<'_>) -> bool {
    is_stack_name(&row.stack.stack) && is_region(&row.stack.region)
}

fn next(next: &Next<'_>, widget: &Widget<'_>) -> Markup {
    match next {
        Next::Running(teardown) => html! { b { "Is being deleted" } (teardown.bar()) },
        Next::Announced(sweep) => html! {
            b.note { "Will be deleted " (widget.when(sweep.until)) }
            div.small.soft { "In " (roughly(sweep.until.saturating_sub(widget.now))) ", by the sweep " (sweep.name) ", unless it is kept or changed before." }
        },
        Next::Left(ended) => html! {
            b.(tone(&ended.detail).class()) { (sentence(&ended.detail.in_short()).trim_end_matches('.')) }
            (why(&ended.detail))
            div.small { (report(&ended.detail, widget)) }
        },
        Next::Scheduled(Deletion { schedule, at, announced_at }) => html! {
            b.note { "Is deleted " (widget.when(*at)) }
            div.small.soft { "By the schedule " (schedule) @if let Some(at) = announced_at { ", which announces it " (widget.when(*at)) } "." }
        },
        Next::Locked(lock) => html! {
            b { @if lock.operation == "deploy" { "Is being deployed" } @else { "Is locked" } }
            div.small.soft {
                @if lock.owner.is_empty() { "The lock names no owner" } @else { (text::display(&lock.owner)) " holds the lock" }
                @if !lock.operation.is_empty() && lock.operation != "deploy" { " for " (text::display(&lock.operation)) }
                @if let Some(at) = lock.timestamp { ", since " (widget.when(at)) } "."
            }
        },
        Next::Kept(Some(kept)) => html! {
            b.good { "Is kept until " (widget.when(kept.until)) }
            div.small.soft { (text::display(&kept.who)) ": " (sentence(&text::display(&kept.why))) }
        },
        Next::Kept(None) => html! { b.good { "Is kept" } div.small.soft { "The object that says until when cannot be read." } },
        Next::Stays(reason) => html! { "Stays" div.small.soft { (sentence(reason)) } },
        Next::Unknown => html! { "Is not known" div.small.soft { "A schedule may delete it: see above." } },
        Next::Protected(reason) => html! { "Is protected" div.small.soft { (sentence(reason)) } },
    }
}

fn later(then: &Then<'_>, widget: &Widget<'_>) -> Markup {
    html! {
        div.small { b.note {
            @match then {
                Then::Announced(sweep) => { "The sweep " (sweep.name) " deletes it " (widget.when(sweep.until)) }
                Then::Scheduled(deletion) => { "The schedule " (deletion.schedule) " deletes it " (widget.when(deletion.at)) }
            }
        } }
    }
}

fn actions(row: &Row<'_>, widget: &Widget<'_>) -> Markup {
    let stack = &row.stack;
    if !is_named(row) {
        return html! {};
    }
    let link = |label: &str, class: &str, action: Action| widget.link(label, class, &action, Display::Popup);
    match &row.next {
        Next::Running(teardown) => stop::button(&teardown.run.execution, &stack.stack, widget),
        Next::Kept(_) => {
            let question = format!("Release {}? It can then be deleted.", stack.stack);
            html! {
                (link("Keep longer", "", Action::AskKeep(stack.clone())))
                (widget.after_question("Release", "", &Action::Release(stack.clone()), &question))
            }
        }
        // Ebb removes the lock of a stopped teardown, and needs it until then.
        Next::Locked(lock) if lock.operation == CLOSED => html! {},
        Next::Locked(_) => html! {
            (link("Keep", "", Action::AskKeep(stack.clone())))
            (link("Unlock", "", Action::AskUnlock(stack.clone())))
        },
        Next::Protected(_) => html! {},
        _ => html! {
            (link("Keep", "", Action::AskKeep(stack.clone())))
            (link("Tear down", "bad", Action::AskTeardown(stack.clone())))
        },
    }
}
