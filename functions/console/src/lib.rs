//! The console: answers the widgets of the CloudWatch dashboards with HTML. The function `ebb-console` only shows what there is.
//! `ebb-operator` is the same program and also acts. CloudWatch does not say who calls, so the right to call the functions is
//! all that tells viewers from operators.

mod action;
mod announced;
mod cache;
mod change;
mod command;
mod contents;
mod ended;
mod history;
mod keep;
mod leftovers;
mod lock;
mod machines;
mod prelude;
mod progress;
pub mod query;
mod report;
mod running;
mod save;
mod schedule;
mod settings;
mod site;
mod stacks;
mod stop;
mod stopped;
mod teardown;
mod view;
mod widget;

#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use action::{Action, Call};
use cache::Cache;
use ebb_core::base::page::Tone;
use ebb_core::ports::Services;
use ebb_core::tell::client::{LastTeardown, Place};
use ebb_core::{Guardrails, Refusal, Result, Run};
use ebb_store::StateIndex;
use ebb_store::still_left::StillLeft;
pub use machines::{AwsMachines, ListedExecution, Machine, Machines};
use maud::Markup;
pub use schedule::{AwsScheduler, Found, Scheduler, Stored};
use serde_json::{Value, json};
pub use settings::Settings;
use site::Site;
use tokio::sync::OnceCell;
use widget::Widget;

/// What CloudWatch shows beside the editor of a widget's parameters.
const DESCRIPTION: &str = "## Ebb\n\nShows stacks, running teardowns, recent ends or leftovers.\n\n```yaml\naction: stacks  # or running, ended, leftovers\n```\n";

/// The console's dependencies, and what a warm container has in memory.
pub struct Deps {
    services: Services,
    guardrails: Guardrails,
    machines: Arc<dyn Machines>,
    settings: Settings,
    scheduler: Option<Arc<dyn Scheduler>>,
    index: Arc<StateIndex>,
    location: OnceCell<Site>,
    /// The runs of executions.
    runs: Cache<Arc<Run>>,
    /// By bucket and key of the run record. `None` for a run of cdkd.
    last_teardowns: Cache<Option<LastTeardown>>,
    /// By execution, for those that have ended.
    history: Cache<Arc<history::Known>>,
}

impl Deps {
    pub fn new(services: Services, guardrails: Guardrails, machines: Arc<dyn Machines>, settings: Settings) -> Self {
        Deps {
            services,
            guardrails,
            machines,
            settings,
            scheduler: None,
            index: Arc::default(),
            location: OnceCell::new(),
            runs: Cache::default(),
            last_teardowns: Cache::default(),
            history: Cache::default(),
        }
    }

    /// Without a scheduler, no schedule is known.
    pub fn with_scheduler(self, scheduler: Arc<dyn Scheduler>) -> Self {
        Deps { scheduler: Some(scheduler), ..self }
    }

    fn still_left<'a>(&'a self, bucket: &'a dyn ebb_core::Bucket, prefix: &'a str) -> StillLeft<'a> {
        StillLeft { bucket, index: &self.index, prefix, ignored: &self.guardrails.ignored_prefixes }
    }

    /// The state bucket. The first call looks for it.
    async fn location(&self) -> Result<&Site> {
        self.location.get_or_try_init(|| Site::own(self)).await
    }

    /// `None` for an installation that serves only other accounts.
    async fn location_if_any(&self) -> Result<Option<&Site>> {
        site::unless_hub(self.location().await, &Place::default(), self)
    }
}

/// Answers one call with HTML. An error is a text in the widget, too.
pub async fn handle(payload: Value, deps: &Deps) -> Value {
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

async fn answer(call: &Call, widget: &Widget<'_>, deps: &Deps) -> Result<Markup> {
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
