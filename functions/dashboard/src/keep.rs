//! Keeps a stack until a date, and releases it.

use ebb_api::keeps::Keeping;
use ebb_api::list::Next;
use ebb_engine::keeps::Kept;
use ebb_model::{Arn, Instant, time};
use ebb_render::command;
use ebb_render::command::Ebb;
use ebb_render::list::{warning_despite_keep, warning_of_due_users};
use ebb_service::list::announced::sweeps;
use ebb_service::list::{due_users, still_chosen};
use ebb_service::overview::site::Site;
use ebb_store::keeps;
use ebb_store::keeps::{Ending, UnreadKeep};

use crate::prelude::*;

const DAYS: [u64; 5] = [1, 3, 7, 14, 30];
const USUAL: u64 = 7;

/// The form, with what the person has already entered. `wrong` says what was wrong with it.
pub(crate) fn ask(stack: &StackRef, wrong: &str, context: &Context, widget: &Widget<'_>) -> Markup {
    let chosen = context.field("days").parse().unwrap_or(USUAL);
    html! {
        h2 { "Keep " (stack.stack) }
        p.small.soft { (widget.place(&stack.region)) }
        @if !wrong.is_empty() { (widget.wrong(wrong)) }
        p { "No teardown and no sweep deletes it before this date. Everyone who may use this dashboard can release it earlier." }
        form {
            label { "Until"
                select name="days" {
                    @for days in DAYS {
                        option value=(days) selected[days == chosen] { (widget.when(widget.now + time::days(days))) " (" (days) @if days == 1 { " day)" } @else { " days)" } }
                    }
                }
            }
            label { "Your name" input name="who" maxlength="100" value=(context.field("who")); }
            label { "Why" input name="why" maxlength="300" value=(context.field("why")); }
            (widget.submit("Keep", "", &Action::Keep(stack.clone())))
        }
    }
}

/// Keeps the stack as the form says, or shows the form again if a field is missing.
pub(crate) async fn keep(stack: &StackRef, context: &Context, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let (who, why) = (context.field("who"), context.field("why"));
    let again = |wrong: &str| Ok(ask(stack, wrong, context, widget));
    let Some(days) = context.field("days").parse().ok().filter(|days| DAYS.contains(days)) else {
        return again("choose until when");
    };
    if who.is_empty() || why.is_empty() {
        return again("enter your name and a reason, because others may ask you");
    }
    write(stack, &Kept::new(widget.now + time::days(days), who, why, widget.now), widget, deps).await
}

/// Writes the keep, and renders the reply with a warning if a sweep still deletes the stack, or stacks that use it.
async fn write(stack: &StackRef, kept: &Kept, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let location = deps.location().await?;
    let key = location.key(stack);
    let reply = keeps::write(&*location.bucket, &*deps.services.clock, &key, kept.clone(), UnreadKeep::Replace).await;
    let reply = reply.map_err(|error| has_failed("the keep has failed, so Ebb may still delete the stack", &error))?;
    let message = widget.words(stack).reply_to_keep(&reply, &|at| widget.when(at));
    let until = reply.answer.keeping.kept().until;
    let done = match reply.answer.keeping {
        _ if reply.is_deleted => html! { (widget.message_about(stack, Tone::Note, &message)) (way_back(stack, widget)) },
        Keeping::Kept(_) => widget.message_about(stack, Tone::Good, &message),
        // Another person may have kept the stack since this form was opened.
        Keeping::KeptLonger(_) => widget.message(Tone::Note, &message),
        Keeping::TooLate(_) => widget.message(Tone::Bad, &format!("{message}. {}", crate::stop::HOW)),
    };
    let warning = despite_keep(stack, location, widget, deps).await;
    let users = match Box::pin(due_users(std::slice::from_ref(stack), until, location, deps)).await {
        Ok(users) => warning_of_due_users(&users),
        Err(error) => Some(format!("Ebb cannot tell which due stacks use what you keep: {}", error.message)),
    };
    Ok(html! {
        (done)
        @if let Some(warning) = warning { (widget.message(Tone::Bad, &warning)) }
        @if let Some(users) = users { (widget.message(Tone::Note, &users)) }
    })
}

/// Renders the command with which a person can get a deleted stack back.
fn way_back(stack: &StackRef, widget: &Widget<'_>) -> Markup {
    let Some(machine) = Arn::parse(&widget.settings.teardown_machine) else { return html! {} };
    let app = machine.resource.trim_start_matches("stateMachine:").strip_suffix("-teardown").unwrap_or(command::DEFAULT_APP);
    let ebb = Ebb { home: widget.settings.account.clone(), ..Ebb::new(app, machine.region) };
    command::markup(widget.words(stack).way_back(&ebb, &ebb_api::query::Place::default()).as_slice())
}

/// Returns a warning if a sweep that has announced the stack deletes it despite the keep, or if Ebb cannot tell.
async fn despite_keep(stack: &StackRef, site: &Site, widget: &Widget<'_>, deps: &OverviewDeps) -> Option<String> {
    let chosen = async { still_chosen(sweeps(deps).await?, site, deps).await };
    let sweeps = match chosen.await {
        Ok(sweeps) => Vec::from_iter(sweeps.into_iter().filter(|sweep| sweep.until > deps.services.clock.now())),
        Err(error) => return Some(format!("Ebb cannot tell whether the keep outlasts the notice of a sweep: {}", error.message)),
    };
    let sweep =
        sweeps.into_iter().find(|sweep| sweep.stacks.iter().any(|row| row.stack == stack.stack && row.region == stack.region))?;
    let what = format!("{}{}", sweep.sweep.options.scope().before_stack(), stack.stack);
    warning_despite_keep(&Next::Announced { sweep: sweep.name, at: sweep.until }, &what, &|at| widget.when(at))
}

/// Ends the stack's keep if it is still the one that the page has shown, which lasts `until` then, and renders the answer.
pub(crate) async fn release(
    stack: &StackRef,
    until: Option<Instant>,
    widget: &Widget<'_>,
    deps: &OverviewDeps,
) -> Result<Markup> {
    let location = deps.location().await?;
    let released = keeps::release(&*location.bucket, &*deps.services.clock, &location.key(stack), Ending::Shown(until)).await;
    let released = released.map_err(|error| has_failed("the release has failed, so the stack may still be kept", &error))?;
    Ok(widget.message_about(stack, Tone::Good, &widget.words(stack).released(&released, &|at| widget.when(at))))
}
