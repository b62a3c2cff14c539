//! The planner. For a teardown, it checks the request and takes the locks (`open`), and says what to do next (`waves`). For a
//! sweep, it chooses the stacks and their order, and reports the results. It reads and writes the bucket; the decisions are in
//! `ebb_engine`.

use std::sync::{Arc, Mutex};

use ebb_api::payload::PlannerRequest;
use ebb_engine::Guardrails;
use ebb_engine::sweep::payload::{Selected, StackResult};
use ebb_model::aws::Services;
use ebb_model::{Bucket, Run};
use ebb_runtime::Failure;
use ebb_runtime::lambda::{self, write};
use ebb_runtime::scheduler::Scheduler;
use ebb_runtime::topics::Topics;
use ebb_store::StateIndex;
use serde_json::Value;

use crate::guardrails::protected;
use crate::neighbours::Neighbourhood;
use crate::{open, sweep, waves};

/// The planner's dependencies, and what a warm container remembers.
pub struct PlannerDeps {
    pub(crate) services: Services,
    pub(crate) guardrails: Guardrails,
    pub(crate) warm: Mutex<waves::Warm>,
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

/// Parses a payload. `protected` is a documented request, so it needs no protocol number.
pub fn read(payload: Value) -> Result<PlannerRequest, Failure> {
    lambda::read(if payload["action"] == "protected" { payload } else { lambda::verified(payload)? })
}

/// Carries out one step of a teardown or a sweep, or lists the protected stacks, and returns the answer as JSON.
pub async fn handle(request: PlannerRequest, deps: &PlannerDeps) -> Result<Value, Failure> {
    match request {
        PlannerRequest::Open(request) => write(&Box::pin(open::open(&request, deps)).await?),
        PlannerRequest::Resume(request) => write(&Box::pin(open::resume(&request, deps)).await?),
        PlannerRequest::Plan(request) => write(&Box::pin(waves::plan(&request, deps.services.clock.now(), deps)).await),
        PlannerRequest::Sweep { execution } => write(&sweep::check(&execution, deps).await?),
        PlannerRequest::Select(request) => write(&Box::pin(sweep::choose(&request, deps)).await?),
        PlannerRequest::MarkUnreadable(request) => write(&Selected::crashed(&request, &deps.guardrails.app)),
        PlannerRequest::Authorize(request) => write(&sweep::authorize(&request, deps).await?),
        PlannerRequest::Wave(request) => write(&sweep::wave(&request, deps).await?),
        PlannerRequest::Turn(request) => write(&Box::pin(sweep::turn(&request, deps)).await?),
        PlannerRequest::ReadResult(request) => write(&StackResult::read(&request)),
        PlannerRequest::Protected { before, proposed } => {
            write(&protected::protected(before.as_ref(), proposed.as_ref(), deps).await?)
        }
        PlannerRequest::Summarize(request) => write(&sweep::summarize(&request, deps).await?),
    }
}
