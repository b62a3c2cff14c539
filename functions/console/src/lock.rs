//! Removes the lock of a process that has died. Only the lock-keeper can do it; the console asks it.

use ebb_core::lock::Reading;
use serde_json::json;

use crate::prelude::*;

/// Shows who holds the lock, and the form. `wrong` says what was wrong with the form.
pub(crate) async fn ask(stack: &StackRef, wrong: &str, widget: &Widget<'_>, deps: &Deps) -> Result<Markup> {
    let lock = deps.location().await?.lock(stack).await?;
    let Some(lock) = lock else { return Ok(widget.message(Tone::Good, &format!("{} is not locked any more", stack.stack))) };
    // The keeper can update the state of a stopped teardown only while the lock exists.
    if matches!(Reading::of(&lock.body), Reading::Lock(held) if held.is_held_by_ebb() && !held.expired(widget.now, lock.date)) {
        let name = &stack.stack;
        let message = format!("a teardown holds the lock of {name}. Do not remove it: Ebb does it, within minutes after a stop");
        return Ok(widget.message(Tone::Note, &message));
    }
    Ok(html! {
        h2 { "Remove the lock of " (stack.stack) "?" }
        @if !wrong.is_empty() { (widget.wrong(wrong)) }
        @match Reading::of(&lock.body) {
            Reading::Lock(lock) => {
                p {
                    b { @if lock.owner.is_empty() { "An unknown holder" } @else { (text::display(&lock.owner)) } } " holds it"
                    @if !lock.operation.is_empty() { " for " (text::display(&lock.operation)) }
                    @if let Some(at) = lock.timestamp { ", since " (widget.when(at)) } "."
                }
                @if let Some(until) = lock.expires_at { p { "It expires " (widget.when(until)) ", unless the holder renews it." } }
            }
            _ => { p { "The lock cannot be read." } }
        }
        div.card.bad { p { b { "First make sure that the holder does not run any more. " } "Two processes that change a stack at the same time can damage it." } }
        form {
            label { "To remove the lock, type " (stack.stack) input name="confirm" autocomplete="off"; }
            (widget.submit("Unlock", "bad", &Action::Unlock { stack: stack.clone(), seen: lock.etag.clone() }))
        }
    })
}

/// Asks the lock-keeper to remove the lock. `seen` is the ETag of the lock that the form has shown.
pub(crate) async fn unlock(stack: &StackRef, seen: &str, context: &Context, widget: &Widget<'_>, deps: &Deps) -> Result<Markup> {
    if let Some(wrong) = context.wrong_name(&stack.stack) {
        return ask(stack, &wrong, widget, deps).await;
    }
    let lock = deps.location().await?.lock(stack).await?;
    // A holder that still runs renews its lock, and someone else may have taken it in the meantime.
    if lock.is_some_and(|lock| lock.etag != seen) {
        return ask(stack, "the lock has changed since you opened this form, so its holder still runs", widget, deps).await;
    }
    let request = json!({"action": "force-unlock", "stack": stack.stack, "region": stack.region});
    let answer = deps.machines.call_lock_keeper(&request).await?;
    tracing::info!(stack = %stack.stack, region = %stack.region, "unlocked");
    match answer["exitCode"].as_u64() {
        Some(0) => Ok(widget.message(Tone::Good, &format!("{} is not locked any more", stack.stack))),
        _ => {
            let why = answer["failed"][0]["message"].as_str().unwrap_or("the lock-keeper did not say why");
            Err(RunResult::LockError.because(format!("the lock was not removed: {why}")))
        }
    }
}
