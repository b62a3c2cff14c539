//! Removes the lock of a process that has died. Only the lock-keeper can do it; the console asks it.

use ebb_api::list::HeldLock;
use ebb_api::payload::KeeperRequest;
use ebb_api::query::Place;
use ebb_render::actions::{BEFORE_UNLOCK, why_not_unlock};

use crate::change;
use crate::prelude::*;

/// Shows who holds the lock, and the form. `wrong` says what was wrong with the form.
pub(crate) async fn ask(stack: &StackRef, wrong: &str, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let Some(lock) = read(stack, deps).await? else { return Ok(not_locked(stack, widget)) };
    if let Some(why) = why_not_unlock(&lock, &lock.etag) {
        return Ok(widget.message(Tone::Note, why));
    }
    Ok(html! {
        h2 { "Remove the lock of " (stack.stack) "?" }
        @if !wrong.is_empty() { (widget.wrong(wrong)) }
        p { (widget.words(stack).held(&lock, &|at| widget.when(at))) }
        (widget.message(Tone::Bad, BEFORE_UNLOCK))
        form {
            label { "To remove the lock, type " (stack.stack) input name="confirm" autocomplete="off"; }
            (widget.submit("Unlock", "bad", &Action::Unlock { stack: stack.clone(), seen: lock.etag.clone() }))
        }
    })
}

/// Asks the lock-keeper to remove the lock. `seen` is the ETag of the lock that the form has shown.
pub(crate) async fn unlock(
    stack: &StackRef,
    seen: &str,
    context: &Context,
    widget: &Widget<'_>,
    deps: &OverviewDeps,
) -> Result<Markup> {
    if let Some(wrong) = context.wrong_name(&stack.stack) {
        return ask(stack, &wrong, widget, deps).await;
    }
    let Some(lock) = read(stack, deps).await? else { return Ok(not_locked(stack, widget)) };
    if let Some(why) = why_not_unlock(&lock, seen) {
        return ask(stack, why, widget, deps).await;
    }
    let answer = change::ask(&KeeperRequest::unlock(stack, Place::default()), deps).await?;
    let message = widget.words(stack).unlocked(&answer)?;
    tracing::info!(stack = %stack.stack, region = %stack.region, "unlocked");
    Ok(widget.message_about(stack, Tone::Good, &message))
}

/// Reads the stack's lock, or returns `None` if it has none.
async fn read(stack: &StackRef, deps: &OverviewDeps) -> Result<Option<HeldLock>> {
    let object = deps.location().await?.lock(stack).await?;
    Ok(object.map(|object| HeldLock::from_object(&object, deps.services.clock.now())))
}

/// Renders the message that the stack is not locked any more.
fn not_locked(stack: &StackRef, widget: &Widget<'_>) -> Markup {
    widget.message_about(stack, Tone::Good, &widget.words(stack).not_locked_any_more())
}
