//! Holds what each Lambda function has in addition to its request: its clients, its settings, and what a warm container remembers.

use std::sync::{Arc, Mutex};

use ebb_engine::Guardrails;
use ebb_model::aws::Services;
use ebb_model::{Bucket, Run};
use ebb_runtime::scheduler::Scheduler;
use ebb_runtime::topics::Topics;
use ebb_store::StateIndex;
use ebb_store::record::reconcile::Files;
use ebb_store::saving::Saver;

use crate::neighbours::Neighbourhood;

/// The planner's dependencies, and what a warm container remembers.
pub struct PlannerDeps {
    pub(crate) services: Services,
    pub(crate) guardrails: Guardrails,
    pub(crate) warm: Mutex<Warm>,
    pub(crate) index: Arc<StateIndex>,
    /// A forecast has neither of these, because it starts nothing.
    pub(crate) scheduler: Option<Arc<dyn Scheduler>>,
    pub(crate) topics: Option<Arc<dyn Topics>>,
}

impl PlannerDeps {
    pub fn new(services: Services, guardrails: Guardrails) -> Self {
        PlannerDeps { services, guardrails, warm: Mutex::default(), index: Arc::default(), scheduler: None, topics: None }
    }

    /// Returns these dependencies with the clients through which the planner asks Scheduler and SNS.
    #[must_use]
    pub fn asking(self, scheduler: Arc<dyn Scheduler>, topics: Arc<dyn Topics>) -> Self {
        PlannerDeps { scheduler: Some(scheduler), topics: Some(topics), ..self }
    }

    pub(crate) fn neighbourhood<'a>(&'a self, bucket: &'a dyn Bucket, run: &'a Run) -> Neighbourhood<'a> {
        Neighbourhood { bucket, clock: &*self.services.clock, index: &self.index, guardrails: &self.guardrails, run }
    }
}

/// What a warm container remembers of the last run. The digests in the run record show whether it is still valid.
#[derive(Default)]
pub(crate) struct Warm {
    pub(crate) run_id: String,
    pub(crate) files: Files,
}

#[derive(Clone)]
pub struct KeeperDeps {
    pub services: Services,
    pub guardrails: Guardrails,
    /// The function's region. `force-unlock` uses it for a stack without state.
    pub home_region: Option<String>,
}

impl KeeperDeps {
    pub(crate) fn saver<'a>(&'a self, bucket: &'a dyn Bucket) -> Saver<'a> {
        Saver { bucket, clock: &*self.services.clock, ignored: &self.guardrails.ignored_prefixes }
    }
}

#[derive(Clone)]
pub struct FinalizerDeps {
    pub services: Services,
    pub app: String,
    pub history_days: u32,
    /// Only answers to other accounts need them. Without them, runs still end.
    pub guardrails: Option<Guardrails>,
}
