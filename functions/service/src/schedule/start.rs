//! One start of a schedule. A teardown is forecast as a sweep that names its stack, so both have the same checks.

use std::time::Duration;

use ebb_api::schedule::{Definition, Starts, refuse_confirmations};
use ebb_engine::guardrails::Guardrails;
use ebb_engine::sweep::select::ByItself;
use ebb_engine::sweep::{Location, Select, Sweep, SweepRequest};
use ebb_model::cdkd::state::detached::has_detached_name;
use ebb_model::id::nesting;
use ebb_model::{Instant, Request, Result, RunResult, Scope};

use crate::forecast::{Choice, Forecaster};
use crate::overview::OverviewDeps;
use crate::sweep::authorize::check_terms;

/// Scheduler starts within the minute.
const PRECISION: Duration = Duration::from_mins(1);
/// What a person reads about a schedule for which [`Start::may_delete`] is true.
pub(super) const MAY_DELETE_MORE: &str =
    "may delete more than Ebb can forecast: only a dry run of its input shows what it deletes";

pub(super) struct Start {
    pub(super) starts: Starts,
    pub(super) sweep: Sweep,
    /// The time between the start and the first delete.
    pub(super) notice: Duration,
    request: Option<Request>,
}

impl Start {
    /// Builds the start of a schedule `at` this time from its input, and fails if that is not valid in a schedule. Ages and dates
    /// are judged at the latest moment of the start, so that no stack is deleted that was said to stay.
    pub(super) fn at(at: Instant, definition: &Definition, deps: &OverviewDeps) -> Result<Start> {
        let starts = definition.starts.unwrap_or_else(|| Starts::from_input(&definition.input));
        let latest = at + lateness(definition);
        let execution = format!("{}:forecast", deps.settings.sweep_machine.replacen(":stateMachine:", ":execution:", 1));
        let prefix = &deps.guardrails.default_prefix;
        refuse_plan(&definition.input)?;
        if starts == Starts::Sweep {
            let sweep = Sweep::begin(SweepRequest::parse(&definition.input)?, &execution, latest, prefix)?;
            let notice = sweep.notice_until.map_or(Duration::ZERO, |until| until - latest);
            return Ok(Start { starts, sweep, notice, request: None });
        }
        let request = Request::parse(&definition.input)?;
        refuse_confirmations(&request)?;
        let select = Select {
            stacks: vec![request.stack.clone()],
            regions: request.region.iter().cloned().collect(),
            ..Select::default()
        };
        let (target, bucket, prefix) =
            (request.target.clone(), request.bucket.clone(), request.prefix.as_ref().unwrap_or(prefix).clone());
        let sweep = Sweep {
            sweep_id: ebb_model::run_id(&execution, latest),
            execution,
            timestamp: latest,
            dry_run: request.dry_run,
            options: request.options.clone(),
            locations: vec![Location { target, bucket, prefix, select, bucket_location: None }],
            ..Sweep::default()
        };
        Ok(Start { starts, sweep, notice: Duration::ZERO, request: Some(request) })
    }

    /// Fails if the guardrails refuse every start, whichever stacks exist by then. A pause ends, so it does not count.
    pub(super) fn check_guardrails(&self, guardrails: &Guardrails) -> Result<()> {
        check_terms(&self.sweep, guardrails)?;
        let Some(request) = &self.request else { return guardrails.check_reach(self.sweep.name_patterns(), &self.sweep.options) };
        guardrails.check_stack(&request.stack)?;
        guardrails.check_options(&request.stack, &request.options)
    }

    /// What it chooses in the locations that are `wanted`, or why it would be refused as a whole.
    pub(super) async fn choices(&self, wanted: impl Fn(&Location) -> bool, deps: &OverviewDeps) -> Result<Vec<Choice>> {
        let forecaster = Forecaster { services: &deps.services, guardrails: &deps.guardrails, index: &deps.index };
        let choices = forecaster.choices(&self.sweep, wanted).await?;
        let chosen = choices.iter().filter_map(|choice| choice.selection.as_ref().ok()).map(|selection| selection.chosen.len());
        self.check_chosen(chosen.sum())?;
        Ok(choices)
    }

    /// Fails if the start is a teardown and has chosen its stack in several regions. A teardown means one stack.
    pub(super) fn check_chosen(&self, stacks: usize) -> Result<()> {
        if self.request.is_some() && stacks > 1 {
            return Err(RunResult::InvalidRequest.because("the stack is in several regions: set `region`"));
        }
        Ok(())
    }

    /// Whether the teardown may delete something that its sweep leaves. For example, a sweep waits while a neighbour needs one table
    /// of a stack, but a teardown retains that table and deletes the stack.
    pub(super) fn may_delete(&self, by_itself: ByItself) -> bool {
        let Some(request) = &self.request else { return false };
        // Retaining one leftover lets no other one be deleted.
        let retains = !request.retain_resources.is_empty() && self.sweep.scope() == Scope::Stack;
        let names_more = retains || !request.goes_with.is_empty();
        match by_itself {
            ByItself::Leaves => false,
            ByItself::NeedsMore => names_more || request.options.allow_nested_child,
            ByItself::MayRun => true,
        }
    }

    /// The nested stack that it may tear down without its parent.
    pub(super) fn nested_stack(&self) -> Option<&str> {
        let request = self.request.as_ref()?;
        let may_have_moved = has_detached_name(&request.stack);
        ((self.is_of_nested_stack() || may_have_moved) && request.options.allow_nested_child).then_some(&request.stack)
    }

    /// Whether it tears down a nested stack alone, which no sweep does.
    pub(super) fn is_of_nested_stack(&self) -> bool {
        self.request.as_ref().is_some_and(|request| nesting::is_nested(&request.stack))
    }
}

/// How long after its time a start can come.
pub(crate) fn lateness(definition: &Definition) -> Duration {
    Duration::from_mins(definition.window_minutes.min(1_440)) + PRECISION
}

/// Fails if a schedule's input has a `plan`, because each start has its own stacks.
fn refuse_plan(input: &str) -> Result<()> {
    let input: serde_json::Value = serde_json::from_str(input).unwrap_or_default();
    if input.get("request").unwrap_or(&input).get("plan").is_none() {
        return Ok(());
    }
    Err(RunResult::InvalidRequest
        .because("`plan` is not possible in a schedule, because each start has its own stacks: take it out"))
}
