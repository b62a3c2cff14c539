//! The card of a running sweep. The buttons of the dashboard reach only one bucket and prefix, where a stack can have a namesake. So
//! for another account or prefix it shows only the sweep's conditions.

use ebb_engine::sweep::by_age::how_to_stay;
use ebb_engine::sweep::leftovers::choice_in_words;
use ebb_engine::sweep::{Chosen, Sweep};
use ebb_model::{ExecutionArn, Scope};
use ebb_render::actions::{RunToStop, accounts_in_words};
use ebb_render::command::{Ebb, Verb};
use ebb_service::sweep::announced::Announcement;

use super::execution;
use crate::prelude::*;
use crate::stop;

const MAX_STACKS: usize = 10;

/// Renders a running sweep with its stacks and the button that stops it. `chosen` is what it will still delete in Ebb's own
/// bucket, if that is known. `has_others` says that it sweeps elsewhere, too.
pub(super) fn card(sweep: &Sweep, chosen: Option<&Announcement>, has_others: bool, widget: &Widget<'_>) -> Markup {
    let run = RunToStop::sweep(sweep);
    let stacks: Vec<&Chosen> = chosen.iter().flat_map(|one| &one.stacks).collect();
    let knows_all = chosen.is_some() && !has_others;
    let until = sweep.notice_until.filter(|until| *until > widget.now);
    html! {
        div.card.note {
            h3 { (title(sweep, knows_all.then_some(stacks.len()), until.map(|until| widget.when(until)))) }
            p.small.soft {
                @if let Some(until) = until { "In " (roughly(until - widget.now)) ", by" } @else { "By" }
                " the sweep " (sweep.name) ", in " (accounts_in_words(&run.accounts)) ". "
                @if sweep.scope() == Scope::Leftovers { "What you save in time stays." }
                @else if until.is_some() { (how_to_stay(sweep.counts_pushes())) }
            }
            @if has_others && !stacks.is_empty() { p.small { "Of the stacks in this dashboard:" } }
            @if !stacks.is_empty() {
                (bullets(&stacks, MAX_STACKS, |stack| html! {
                    b { (text::display(&stack.stack)) } " " span.small.soft { (text::display(&stack.region)) }
                }))
            }
            @if !knows_all { p.small { "It chooses " (choice_in_words(&sweep.options, &sweep.locations)) "." } }
            @if has_others && let Some(arn) = ExecutionArn::parse(&sweep.execution) {
                p.small.soft {
                    "The dashboard cannot list, keep or save the stacks of another account or prefix. To see them: "
                    code { (Ebb::from_execution(&sweep.execution, None).write(Verb::Watch.with_name(arn.name))) }
                }
            }
            p.links {
                @if widget.settings.operates { (stop::button(&run, widget)) }
                (execution(&sweep.execution))
            }
        }
    }
}

/// Says how many stacks the sweep deletes, and when. `until` is the end of its notice, while that lasts.
fn title(sweep: &Sweep, stacks: Option<usize>, until: Option<String>) -> String {
    let what =
        [sweep.options.scope().before_stack(), &stacks.map_or_else(|| "stacks".to_owned(), |n| count(n, "stack"))].concat();
    let title = match until {
        _ if stacks == Some(0) => "nothing is left to delete".to_owned(),
        Some(until) => format!("{what} will be deleted {until}"),
        None => format!("deleting {what}"),
    };
    sentence(&title).trim_end_matches('.').to_owned()
}
