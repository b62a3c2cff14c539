//! What the list of stacks, the history and the schedules share: their dependencies, and the buckets that they read.

pub mod cache;
pub mod site;

use std::sync::Arc;

use cache::Cache;
use ebb_api::list::LastTeardown;
use ebb_api::query::Place;
use ebb_engine::Guardrails;
use ebb_model::aws::Services;
use ebb_model::{Result, Run};
use ebb_runtime::machines::Machines;
use ebb_runtime::scheduler::Scheduler;
use ebb_runtime::settings::Settings;
use ebb_runtime::topics::Topics;
use ebb_store::StateIndex;
use ebb_store::leftovers::still_left::StillLeft;
use site::Site;
use tokio::sync::OnceCell;

/// The console's dependencies, and what a warm container has in memory.
pub struct OverviewDeps {
    pub services: Services,
    pub guardrails: Guardrails,
    pub machines: Arc<dyn Machines>,
    pub settings: Settings,
    pub(crate) scheduler: Option<Arc<dyn Scheduler>>,
    pub(crate) topics: Option<Arc<dyn Topics>>,
    pub index: Arc<StateIndex>,
    location: OnceCell<Site>,
    /// The runs of executions.
    pub(crate) runs: Cache<Arc<Run>>,
    /// By bucket and key of the run record. `None` for a run of cdkd.
    pub(crate) last_teardowns: Cache<Option<LastTeardown>>,
    /// By execution, for those that have ended.
    pub(crate) history: Cache<Arc<cache::KnownRun>>,
}

impl OverviewDeps {
    pub fn new(services: Services, guardrails: Guardrails, machines: Arc<dyn Machines>, settings: Settings) -> Self {
        OverviewDeps {
            services,
            guardrails,
            machines,
            settings,
            scheduler: None,
            topics: None,
            index: Arc::default(),
            location: OnceCell::new(),
            runs: Cache::default(),
            last_teardowns: Cache::default(),
            history: Cache::default(),
        }
    }

    /// Returns these dependencies with a scheduler. Without a scheduler, no schedule is known.
    pub fn with_scheduler(self, scheduler: Arc<dyn Scheduler>) -> Self {
        OverviewDeps { scheduler: Some(scheduler), ..self }
    }

    /// Returns these dependencies with a client of SNS. Without that, no topic is known to have a subscriber.
    pub fn with_topics(self, topics: Arc<dyn Topics>) -> Self {
        OverviewDeps { topics: Some(topics), ..self }
    }

    /// Returns the reader that says which leftovers under `prefix` no state records again.
    pub fn still_left<'a>(&'a self, bucket: &'a dyn ebb_model::Bucket, prefix: &'a str) -> StillLeft<'a> {
        StillLeft { bucket, index: &self.index, prefix, ignored: &self.guardrails.ignored_prefixes }
    }

    /// The state bucket. The first call looks for it.
    pub async fn location(&self) -> Result<&Site> {
        self.location.get_or_try_init(|| Site::own(self)).await
    }

    /// Returns the installation's own site, or `None` for an installation that serves only other accounts.
    pub async fn location_if_any(&self) -> Result<Option<&Site>> {
        site::unless_hub(self.location().await, &Place::default(), self)
    }
}
