//! Answers the widgets of the CloudWatch dashboards with HTML, and the command `ebb` with JSON.
//!
//! The function `ebb-console` only shows what there is.
//! `ebb-operator` is the same program and also acts. CloudWatch does not say who calls, so the right to call the functions is
//! all that tells viewers from operators.
//!
//! `query` has the answers to the command. Each other module is a widget or a button, and `widget` has the parts that they share.

mod action;
mod change;
mod command;
mod contents;
mod ended;
mod keep;
mod leftovers;
mod lock;
mod prelude;
pub mod query;
mod report;
mod running;
mod save;
mod stacks;
mod stop;
mod teardown;
mod widget;

#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;

use action::{Action, Call};
use ebb_api::tone::Tone;
use ebb_model::{Refusal, Result};
pub use ebb_runtime::scheduler::Scheduler;
use ebb_service::overview::OverviewDeps;
pub use ebb_service::schedule::{AwsScheduler, Found, StoredSchedule};
use maud::Markup;
use serde_json::{Value, json};
use widget::Widget;

/// What CloudWatch shows beside the editor of a widget's parameters.
const DESCRIPTION: &str = "## Ebb\n\nShows stacks, running teardowns, recent ends or leftovers.\n\n```yaml\naction: stacks  # or running, ended, leftovers\n```\n";

/// Answers one call with HTML. An error is a text in the widget, too.
pub async fn handle(payload: Value, deps: &OverviewDeps) -> Value {
    if payload["describe"] == json!(true) {
        return json!({ "markdown": DESCRIPTION });
    }
    // Only the command calls without a widget's action.
    if payload.get("action").is_none() && payload.get("widgetContext").is_none() {
        return command::reply(payload, async |call| change::pass_on(&call["request"], deps).await).await;
    }
    let call = Call::read(payload);
    let (dark, offset) = call.as_ref().map_or((false, 0), |call| (call.context.dark, call.context.offset));
    let widget = Widget { settings: &deps.settings, dark, offset, now: deps.services.clock.now() };
    let answer = match &call {
        Ok(call) => answer(call, &widget, deps).await,
        Err(run_error) => Err(run_error.clone()),
    };
    let body = answer.unwrap_or_else(|run_error| {
        tracing::warn!(error = %run_error.run_result, cause = %run_error.message, "not shown");
        widget.message(Tone::Bad, &run_error.message)
    });
    widget.page(&body).into()
}

/// Carries out the action, and renders its answer. A function that only shows refuses every change.
async fn answer(call: &Call, widget: &Widget<'_>, deps: &OverviewDeps) -> Result<Markup> {
    let context = &call.context;
    if !call.action.only_shows() && !deps.settings.operates {
        let message = "nothing was changed: this function only shows. Open the dashboard for operators";
        return Err(Refusal::ShowsOnly.because(message));
    }
    match &call.action {
        Action::Stacks { show } => stacks::stacks(*show, context, widget, deps).await,
        Action::Running => running::running(widget, deps).await,
        Action::Ended => ended::ended(widget, deps).await,
        Action::Leftovers { show } => leftovers::leftovers(*show, context, widget, deps).await,
        Action::Dismiss(what) => leftovers::dismiss(what, context, widget, deps).await,
        Action::AskDeleteLeftovers(what) => leftovers::ask_to_delete(what, widget, deps).await,
        Action::ShowStack(stack) => contents::show(stack, widget, deps).await,
        Action::ShowReport { execution } => report::show(execution, deps).await,
        Action::AskTeardown(stack) => teardown::ask(stack, widget, deps).await,
        Action::ShowPlan { name } => teardown::show_plan(name, widget, deps).await,
        Action::TearDown { name } => teardown::tear_down(name, context, widget, deps).await,
        Action::AskKeep(stack) => Ok(keep::ask(stack, "", context, widget)),
        Action::Keep(stack) => keep::keep(stack, context, widget, deps).await,
        Action::Release { stack, until } => keep::release(stack, *until, widget, deps).await,
        Action::Save { stack, resource } => save::save(stack, resource, widget, deps).await,
        Action::AskUnlock(stack) => lock::ask(stack, "", widget, deps).await,
        Action::Unlock { stack, seen } => lock::unlock(stack, seen, context, widget, deps).await,
        Action::Stop { execution } => stop::stop(execution, widget, deps).await,
    }
}
