//! What a sweep would choose at a later time. It runs the code of a sweep with a clock that shows that time, and stores no
//! selection.

mod backlog;
mod moments;
mod notice;
mod rehearsal;
mod snapshot;
mod some_lists;
mod users;

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use ebb_engine::Guardrails;
use ebb_engine::sweep::{Location, Selection, Sweep};
use ebb_model::aws::Services;
use ebb_model::{Clock, Instant, Result};
use ebb_store::{StateIndex, at_once};

pub use self::backlog::Backlog;
pub use self::moments::Due;
pub use self::notice::StacksNow;
pub use self::rehearsal::{Rehearsal, RehearsedFate, Round, Subject};
use super::sweep::authorize::check_sweep;
use super::sweep::choose::{Purpose, examine, find};
use super::sweep::open;
use crate::deps::PlannerDeps;

/// The choice in one location of a sweep.
pub struct Choice {
    pub account: String,
    pub selection: Result<Selection>,
}

pub struct Forecaster<'a> {
    pub services: &'a Services,
    pub guardrails: &'a Guardrails,
    pub index: &'a Arc<StateIndex>,
}

impl Forecaster<'_> {
    /// Returns what the sweep would choose at `sweep.timestamp` in the locations that are `wanted`, within its limits, or why the
    /// whole sweep would be refused.
    pub async fn choices(&self, sweep: &Sweep, wanted: impl Fn(&Location) -> bool) -> Result<Vec<Choice>> {
        let deps = &self.deps_at(sweep.timestamp);
        check_sweep(sweep, deps)?;
        let locations = sweep.locations.iter().enumerate().filter(|(_, location)| wanted(location));
        let choices: Vec<_> = locations.map(|(n, location)| choice(sweep, n, location, deps)).collect();
        let mut choices = at_once(choices).await;
        for selection in choices.iter().flat_map(|choice| &choice.selection) {
            selection.check_exclusions()?;
        }
        let demands =
            choices.iter().map(|choice| choice.selection.as_ref().map(|selection| sweep.demand(selection)).unwrap_or_default());
        let shares = sweep.shares_within(&Vec::from_iter(demands), self.guardrails.max_stacks);
        for (choice, share) in choices.iter_mut().zip(&shares) {
            choice.selection.iter_mut().for_each(|selection| selection.cut(*share));
        }
        match self.guardrails.check_sweep(shares.iter().sum()) {
            Err(refusal) if !sweep.dry_run => Err(refusal),
            _ => Ok(choices),
        }
    }

    /// Returns the planner's dependencies with a clock that shows `time`, or the present if that time is over.
    pub(crate) fn deps_at(&self, time: Instant) -> PlannerDeps {
        let clock = self.services.clock.clone();
        let ahead = Ahead { by: time - clock.now(), clock };
        let services = Services { clock: Arc::new(ahead), ..self.services.clone() };
        PlannerDeps { index: self.index.clone(), ..PlannerDeps::new(services, self.guardrails.clone()) }
    }
}

/// Returns what the sweep would choose in its location `n`, before the limits of the whole sweep, and changes nothing.
async fn choice(sweep: &Sweep, n: usize, location: &Location, deps: &PlannerDeps) -> Choice {
    let selection = async {
        let found = find(sweep, location, deps).await?;
        let bucket = open(deps, sweep, location, &found).await?;
        let choice = Box::pin(examine(sweep, n, &found, &*bucket, Purpose::Preview, deps));
        super::sweep::leftovers::in_time(sweep, Duration::ZERO, choice).await.map(|examined| examined.selection)
    };
    let selection = match selection.await {
        Err(run_error) if sweep.has_nothing_to_do(location, &run_error) => Ok(Selection::default()),
        selection => selection,
    };
    Choice { account: sweep.account(n), selection }
}

/// With it, a keep that expires before the start protects nothing.
struct Ahead {
    clock: Arc<dyn Clock>,
    by: Duration,
}

#[async_trait]
impl Clock for Ahead {
    fn now(&self) -> Instant {
        self.clock.now() + self.by
    }

    async fn sleep(&self, duration: Duration) {
        self.clock.sleep(duration).await;
    }
}
