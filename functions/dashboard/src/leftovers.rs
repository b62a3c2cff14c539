//! The widget with what teardowns have left in AWS, by teardown, the newest first.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use ebb_api::query::{Dates, Leftover};
use ebb_engine::RunOutput;
use ebb_engine::leftovers::is_console_link;
use ebb_engine::older_cdkd::adoption::EXPOSED_TO_PUSH;
use ebb_engine::outcome::Plan;
use ebb_engine::stored::list::{Entry, Kind};
use ebb_model::request::{OnlyLeftovers, label};
use ebb_model::{Options, Request, RequestOption, is_region, is_stack_name, root_of};
use ebb_render::command::{Ebb, Verb};
use ebb_render::list::{Statement, leftover_outlook};
use ebb_render::plan::page as effects_page;
use ebb_service::list::forecast_leftovers;
use ebb_service::overview::site::NO_BUCKET;
use ebb_store::saving::Saver;
use serde::{Deserialize, Serialize};

use crate::prelude::*;
use crate::save;

/// How many entries the widget has. The search field finds the others.
const MAX_ROWS: usize = 200;

#[derive(Clone, Copy, Debug, Default, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) enum Tab {
    #[default]
    All,
    Resources,
    Snapshots,
    Keys,
    LogGroups,
}

impl Tab {
    /// Says whether this tab shows the entry.
    fn has(self, entry: &Entry) -> bool {
        let own = match entry.kind {
            Kind::FinalSnapshot | Kind::Backups => Tab::Snapshots,
            _ if entry.resource_type.starts_with("AWS::KMS::") => Tab::Keys,
            _ if entry.resource_type == ebb_model::log_groups::LOG_GROUP => Tab::LogGroups,
            _ => Tab::Resources,
        };
        self == Tab::All || self == own
    }
}

/// The entries that a person dismisses: one, or all that a run has left in a tab.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Dismissal {
    #[serde(flatten)]
    pub(crate) stack: StackRef,
    pub(crate) run_id: String,
    pub(crate) entry: Option<String>,
    #[serde(default)]
    pub(crate) show: Tab,
}

/// The leftovers of a stack that a person wants to delete.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
#[serde(rename_all = "camelCase")]
pub(crate) struct Deletion {
    #[serde(flatten)]
    pub(crate) stack: StackRef,
    /// Otherwise only the log groups that AWS made.
    #[serde(default)]
    pub(crate) with_data: bool,
}

/// What one teardown has left in the open tab.
struct Teardown<'a> {
    stack: &'a StackRef,
    /// Any of its entries, for what they have in common.
    first: &'a Entry,
    found: Vec<&'a Leftover>,
    /// Whether the search or the length of the list hides some.
    has_more: bool,
}

/// Renders the widget with the leftovers that the tab and the search field choose.
pub(crate) async fn leftovers(show: Tab, context: &Context, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let Some(location) = deps.location_if_any().await? else { return Ok(html! { p.soft { (sentence(NO_BUCKET)) } }) };
    let lists = deps.index.leftovers.all(&*location.bucket, &location.prefix).await?;
    let all = deps.still_left(&*location.bucket, &location.prefix).among(&lists, widget.now).await?;
    let mut all = Leftover::all(all, lists.iter().filter_map(ebb_store::leftovers::StackList::if_read));
    let notes = forecast_leftovers(&mut all, Dates::Exact, widget.now, location, deps).await?;
    let mut teardowns = teardowns(&all, show, &context.field("find").to_lowercase());
    let hidden = shorten(&mut teardowns);
    let saved = teardowns.iter().flat_map(|teardown| &teardown.found).filter(|left| left.entry.is_saved());
    let with_saved: BTreeSet<&StackRef> = saved.map(|left| &left.stack).collect();
    let checks: Vec<_> = with_saved.into_iter().map(|stack| save::warning_of_teardown(stack, location, widget)).collect();
    let warnings = ebb_store::at_once(checks).await;
    Ok(html! {
        @for warning in warnings.iter().flatten() { (warning) }
        @for error in lists.iter().filter_map(|listed| listed.list.as_ref().err()) { (widget.message(Tone::Bad, &text::display(&format!("some leftovers may be missing here: {error}")))) }
        @for note in &notes { (widget.message(Tone::Note, &said(note))) }
        (tabs(show, &all, context.field("find"), widget))
        @if all.is_empty() { p.soft { "Nothing is listed. Retained resources, final snapshots, keys and log groups appear here after a teardown." } }
        @else if teardowns.is_empty() { p.soft { "No entry matches." } }
        @for teardown in &teardowns { (card(teardown, show, widget, deps)) }
        @if hidden > 0 { p.soft { (hidden) " more. Find them by name, stack, owner or region." } }
    })
}

/// Dismisses the entries, and renders the widget again with any risks above it.
pub(crate) async fn dismiss(what: &Dismissal, context: &Context, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let location = deps.location().await?;
    let is_meant = |entry: &Entry| {
        entry.run_id == what.run_id && what.entry.as_ref().map_or(what.show.has(entry), |key| entry.key() == *key)
    };
    let saver = Saver { bucket: &*location.bucket, clock: &*deps.services.clock, ignored: &deps.guardrails.ignored_prefixes };
    let answer = Box::pin(saver.dismiss(&location.key(&what.stack), is_meant)).await;
    let answer =
        answer.map_err(|error| has_failed("the dismissal has failed, so a sweep may still delete these leftovers", &error))?;
    tracing::info!(stack = %what.stack.stack, region = %what.stack.region, "leftovers dismissed");
    Ok(html! {
        @for risk in &answer.risks {
            (widget.message(Tone::Bad, &format!("the dismissal is recorded, but {}. Stop that teardown in the dashboard", risk.why)))
        }
        @if answer.dismissed == 0 {
            (widget.message(Tone::Bad, "nothing was dismissed, so nothing was saved: the list has changed. `ebb save` also saves deployed data"))
        }
        (leftovers(what.show, context, widget, deps).await?)
    })
}

/// Shows the plan, with the options that Ebb's administrator allows. It names what stays without the others.
pub(crate) async fn ask_to_delete(
    Deletion { stack, with_data }: &Deletion,
    widget: &Widget<'_>,
    deps: &OverviewDeps,
) -> Result<Markup> {
    let plain = Options { only_leftovers: Some(OnlyLeftovers::All), ..Options::default() };
    let data = Options { delete_data: true, ..plain.clone() };
    let wider = if *with_data { vec![Options { delete_retained: true, ..data.clone() }, data] } else { Vec::new() };
    let options = wider.into_iter().find(|options| deps.guardrails.check_options(&stack.stack, options).is_ok()).unwrap_or(plain);
    let request = Request { options, ..Request::from(stack) };
    crate::teardown::plan_for(request, widget, deps).await
}

/// Renders a plan in which every leftover stays, without a button. It names the guardrail that forbids the missing options.
pub(crate) fn nothing_to_delete(request: &Request, output: &RunOutput, deps: &OverviewDeps) -> Markup {
    let widest = Options { delete_data: true, delete_retained: true, ..request.options.clone() };
    html! {
        h2 { "No leftover of " (request.stack) " would be deleted" }
        div.card.note {
            p { (said(&output.message)) }
            @if let Err(forbidden) = deps.guardrails.check_options(&request.stack, &widest) { p { (said(&forbidden.message)) } }
        }
        (effects_page(&output.effects, &request.stack))
    }
}

/// What that dry run has found, with the form that starts the run.
pub(crate) fn plan(name: &str, stack: &str, output: &RunOutput, plan: &Plan, wrong: &str, widget: &Widget<'_>) -> Markup {
    html! {
        h2 { "Delete the leftovers of " (stack) "?" }
        p.small.soft { (widget.place(output.region.as_deref().unwrap_or_default())) }
        @if !wrong.is_empty() { (widget.wrong(wrong)) }
        p { (said(&output.message)) " Ebb deletes nothing that a stack records." }
        form {
            @if !plan.left.is_empty() {
                div.card.bad {
                    h3 { "Cannot be deleted" }
                    (crate::teardown::list(&plan.left, plan.left.len() + plan.more.get("left").unwrap_or(&0)))
                }
            }
            (effects_page(&output.effects, stack))
            label { "To delete them, type " (stack) input name="confirm" autocomplete="off"; }
            (widget.submit("Delete leftovers", "bad", &Action::TearDown { name: name.to_owned() }))
            p.small.soft { "If the run would delete more than this, nothing is deleted." }
        }
    }
}

/// Groups the tab's leftovers that contain the lower-case text `find` by teardown, the newest first.
fn teardowns<'a>(all: &'a [Leftover], show: Tab, find: &str) -> Vec<Teardown<'a>> {
    let mut by_run: BTreeMap<_, Teardown<'a>> = BTreeMap::new();
    for left @ Leftover { stack, entry, .. } in all.iter().filter(|left| show.has(&left.entry)) {
        let new = || Teardown { stack, first: entry, found: Vec::new(), has_more: false };
        let teardown = by_run.entry((Reverse(&entry.run_id), stack)).or_insert_with(new);
        let Entry { id, resource_type, physical_id, owner, .. } = entry;
        let words = format!(
            "{id} {} {} {resource_type} {physical_id} {}",
            entry.named().name(&stack.stack),
            stack.region,
            owner.as_deref().unwrap_or_default()
        );
        match words.to_lowercase().contains(find) {
            true => teardown.found.push(left),
            false => teardown.has_more = true,
        }
    }
    by_run.into_values().filter(|teardown| !teardown.found.is_empty()).collect()
}

/// Sorts the entries, and cuts them to [`MAX_ROWS`]. Returns how many it has removed.
fn shorten(teardowns: &mut Vec<Teardown<'_>>) -> usize {
    let (mut room, mut hidden) = (MAX_ROWS, 0);
    for teardown in teardowns.iter_mut() {
        teardown.found.sort_by_key(|left| (left.entry.kind, &left.entry.id));
        let too_many = teardown.found.len().saturating_sub(room);
        teardown.found.truncate(room);
        teardown.has_more |= too_many > 0;
        (room, hidden) = (room - teardown.found.len(), hidden + too_many);
    }
    teardowns.retain(|teardown| !teardown.found.is_empty());
    hidden
}

/// Renders the tabs with their numbers, and the search field.
fn tabs(show: Tab, all: &[Leftover], find: &str, widget: &Widget<'_>) -> Markup {
    let tab = |label: &str, of: Tab| {
        let label = format!("{label} {}", all.iter().filter(|left| of.has(&left.entry)).count());
        widget.link(&label, if of == show { "tab on" } else { "tab" }, &Action::Leftovers { show: of }, Display::Widget)
    };
    html! {
        form.tabs {
            (tab("All", Tab::All)) (tab("Resources", Tab::Resources)) (tab("Snapshots", Tab::Snapshots)) (tab("Keys", Tab::Keys))
            (tab("Log groups", Tab::LogGroups))
            span.find {
                input name="find" value=(find) placeholder="Name, stack or owner" aria-label="Name, stack or owner";
                (widget.link("Find", "button", &Action::Leftovers { show }, Display::Widget))
            }
        }
    }
}

/// Renders what one teardown has left, with the buttons that delete, save and dismiss it.
fn card(teardown: &Teardown<'_>, show: Tab, widget: &Widget<'_>, deps: &OverviewDeps) -> Markup {
    let Teardown { stack, first, found, has_more } = teardown;
    let title = widget.words(stack).title();
    let dismiss = |label: &str, entry: Option<&Entry>, what: &str| {
        let (stack, run_id) = ((*stack).clone(), first.run_id.clone());
        let may = widget.settings.operates && is_stack_name(&stack.stack) && is_region(&stack.region);
        let action = Action::Dismiss(Dismissal { stack, run_id, entry: entry.map(Entry::key), show });
        let mut meant = found.iter().map(|left| &left.entry).filter(|other| entry.is_none_or(|entry| entry == *other));
        let has_deleted_key = meant.any(|entry| entry.kind == Kind::PendingDeletion);
        let effect = match (entry, has_deleted_key) {
            (Some(_), true) => "That only hides it: AWS still deletes the key",
            (Some(_), false) => "That hides it and saves it for good: no sweep deletes it",
            (None, true) => "That hides them and saves them for good. AWS still deletes a key in its waiting period",
            (None, false) => "That hides them and saves them for good: no sweep deletes them",
        };
        let question = format!("Dismiss {} of {title}? {effect}.", text::display(what));
        html! { @if may { (widget.in_place_after_question(label, &action, &question)) } }
    };
    let delete = |label: &str, with_data: bool| {
        let is_meant = |left: &&Leftover| left.entry.never().is_none() && left.entry.option().is_some() == with_data;
        let may = widget.settings.operates
            && !deps.guardrails.denies_option(RequestOption::OnlyLeftovers.field())
            && found.iter().any(is_meant);
        let action = Action::AskDeleteLeftovers(Deletion { stack: (*stack).clone(), with_data });
        html! { @if may { (widget.link(label, "", &action, Display::Popup)) } }
    };
    html! {
        div.leftovers {
            div.head {
                span {
                    b { (text::display(&stack.stack)) } " "
                    span.small.soft {
                        (text::display(&stack.region))
                        @if let Some(owner) = &first.owner { " · owner " (text::display(owner)) }
                        " · torn down " (widget.when(first.left_at))
                    }
                }
                span.links {
                    (delete("Delete logs", false)) (delete("Delete", true))
                    @if found.len() > 1 && !has_more { (dismiss("Dismiss all", None, &format!("{} entries", found.len()))) }
                }
            }
            @for left in found {
                @let entry = &left.entry;
                div.entry {
                    div { (name(entry, stack)) div.small.soft { (kind(entry)) " · " (left.name()) } }
                    div.why { (outlook(left, widget)) }
                    div.links {
                        @if entry.is_data_for_choices() && !entry.is_saved() { (save::button(stack, &entry.name_in_run(), shown_name(entry), widget)) }
                        (dismiss("Dismiss", Some(entry), shown_name(entry)))
                    }
                }
            }
            @if found.iter().any(|left| left.entry.is_data_for_choices()) { (way_back(stack, deps)) }
        }
    }
}

/// Renders the command that restores the stack, or nothing for a nested one. A restore needs cdkd and the CDK app, so it needs a
/// terminal anyway.
fn way_back(stack: &StackRef, deps: &OverviewDeps) -> Markup {
    let execution = format!("{}:any", deps.settings.teardown_machine.replacen(":stateMachine:", ":execution:", 1));
    let ebb = Ebb::from_execution(&execution, deps.services.defaults.as_ref());
    let is_nested = root_of(&stack.stack) != stack.stack;
    let next = if is_nested { None } else { ebb.advise("To restore the stack", Verb::Restore.alone(), &Request::from(stack)) };
    html! {
        @if let Some(next) = next {
            p.small.soft.back { (next.effect) ": " code { (next.command) } }
        }
    }
}

/// Renders what happens next to the leftover, and why its teardown has left it.
fn outlook(left: &Leftover, widget: &Widget<'_>) -> Markup {
    let Statement { what, why, tone, .. } = leftover_outlook(left, &|at| widget.when(at));
    let what = sentence(&what);
    html! {
        @if let Some(tone) = tone { b.(tone.class()) { (what.trim_end_matches('.')) } } @else { (what.trim_end_matches('.')) }
        div.small.soft {
            // For a deleted key, both say the same.
            @if left.entry.kind != Kind::PendingDeletion { (sentence(&why)) " Its teardown said: " }
            (said(&left.entry.why))
            @if left.entry.is_exposed_to_push() { " A deployment can delete it: " (EXPOSED_TO_PUSH) "." }
            @if left.entry.unverified { " Ebb has not checked that it exists." }
        }
    }
}

/// Returns the entry's physical ID, or its ID if it has none or is a nested stack, whose physical ID cdkd makes up.
fn shown_name(entry: &Entry) -> &str {
    let has_none = entry.physical_id.is_empty() || entry.resource_type == "AWS::CloudFormation::Stack";
    if has_none { &entry.id } else { &entry.physical_id }
}

/// Renders the entry's name, as a link if it has one to the AWS console.
fn name(entry: &Entry, stack: &StackRef) -> Markup {
    let name = text::display(shown_name(entry));
    match entry.link.as_ref().filter(|link| is_console_link(link, &stack.region)) {
        Some(link) => html! { a href=(link) target="_blank" { (name) } },
        None => html! { b { (name) } },
    }
}

/// Returns the short resource type, after `Final snapshot` or `Backups` for such an entry.
fn kind(entry: &Entry) -> String {
    let short_type = text::display(label::short_type(&entry.resource_type));
    match entry.kind {
        Kind::FinalSnapshot => format!("Final snapshot, {short_type}"),
        Kind::Backups => format!("Backups, {short_type}"),
        _ => short_type,
    }
}
