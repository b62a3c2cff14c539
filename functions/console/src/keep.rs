//! Keeps a stack until a date, and releases it.

use ebb_core::When;
use ebb_core::lock::Reading;
use ebb_core::stays::kept::Kept;
use ebb_store::if_unchanged;

use crate::prelude::*;

const DAYS: [u64; 5] = [1, 3, 7, 14, 30];
const USUAL: u64 = 7;
const DAY: Millis = 86_400_000;

/// The form, with what the person has already entered. `wrong` says what was wrong with it.
pub(crate) fn ask(stack: &StackRef, wrong: &str, context: &Context, widget: &Widget<'_>) -> Markup {
    let chosen = context.field("days").parse().unwrap_or(USUAL);
    html! {
        h2 { "Keep " (stack.stack) }
        @if !wrong.is_empty() { (widget.wrong(wrong)) }
        p { "No teardown and no sweep deletes it before this date. Everyone who may use this dashboard can release it earlier." }
        form {
            label { "Until"
                select name="days" {
                    @for days in DAYS {
                        option value=(days) selected[days == chosen] { (widget.when(widget.now + days * DAY)) " (" (days) @if days == 1 { " day)" } @else { " days)" } }
                    }
                }
            }
            label { "Your name" input name="who" maxlength="100" value=(context.field("who")); }
            label { "Why" input name="why" maxlength="300" value=(context.field("why")); }
            (widget.submit("Keep", "", &Action::Keep(stack.clone())))
        }
    }
}

pub(crate) async fn keep(stack: &StackRef, context: &Context, widget: &Widget<'_>, deps: &Deps) -> Result<Markup> {
    let (who, why) = (context.field("who"), context.field("why"));
    let again = |wrong: &str| Ok(ask(stack, wrong, context, widget));
    let Some(days) = context.field("days").parse().ok().filter(|days| DAYS.contains(days)) else {
        return again("choose until when");
    };
    if who.is_empty() || why.is_empty() {
        return again("enter your name and a reason, because others may ask you");
    }
    let location = deps.location().await?;
    let (key, until) = (location.key(stack), widget.now + days * DAY);
    let before = location.bucket.get(&key.kept()).await?;
    // Another person may have kept the stack since this form was opened.
    if let Some(longer) = before.as_ref().and_then(|object| Kept::parse(&object.body)).filter(|kept| kept.until > until) {
        let (who, until) = (text::display(&longer.who), widget.when(longer.until));
        let message = format!("nothing was changed: {who} already keeps {} until {until}", stack.stack);
        return Ok(widget.message(Tone::Note, &message));
    }
    let kept = Kept::new(until, who, why, widget.now);
    let etag = before.map(|object| object.etag);
    let written = if_unchanged::write_json(&*location.bucket, &*deps.services.clock, &key.kept(), &kept, etag.as_deref()).await;
    written.map_err(|error| error.run_error(&key.kept()))?;
    tracing::info!(stack = %stack.stack, region = %stack.region, days, "kept");
    // A teardown that has the lock may have looked for the object before it was written.
    let lock = location.lock(stack).await?;
    if lock.is_some_and(|lock| Reading::of(&lock.body).is_of_a_teardown(widget.now, lock.date)) {
        let message = format!("a teardown of {} has already begun. To keep what is left, stop it in the dashboard", stack.stack);
        return Ok(widget.message(Tone::Bad, &message));
    }
    Ok(widget.message(Tone::Good, &format!("{} is kept until {}", stack.stack, widget.when(kept.until))))
}

pub(crate) async fn release(stack: &StackRef, widget: &Widget<'_>, deps: &Deps) -> Result<Markup> {
    let location = deps.location().await?;
    location.bucket.delete(&location.key(stack).kept(), When::Always).await?;
    tracing::info!(stack = %stack.stack, region = %stack.region, "released");
    Ok(widget.message(Tone::Good, &format!("{} is not kept any more", stack.stack)))
}
