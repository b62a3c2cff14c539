//! The planner. For a teardown, it checks whether the execution may start (`check`) and says what to do next (`waves`). For a
//! sweep, it chooses the stacks and their order, and reports the results. It reads and writes the bucket; the decisions are in
//! `ebb_core`. Of AWS, it calls only S3, STS, DescribeExecution, ListExecutions and GetRole.
//!
//! Each folder is one step, and imports only from the steps that it builds on. `functions/README.md` has their order.

mod advice;
mod announced;
mod buckets;
mod check;
mod extended_rights;
mod first_record;
mod needs;
mod neighbours;
mod protected;
mod pushes;
mod run_scope;
mod schedules;
mod stack_order;
mod survey;
mod sweep;
#[cfg(test)]
mod testing;
#[cfg(test)]
mod tests;
mod waves;

use std::sync::{Arc, Mutex};

pub use announced::{Announcement, earlier_sweeps, running_sweeps};
use ebb_core::ports::Services;
use ebb_core::sweep::payload::{Selected, StackResult};
use ebb_core::tell::payload::PlannerRequest;
use ebb_core::{Bucket, Guardrails, Run};
use ebb_runtime::Failure;
use ebb_runtime::lambda::{self, write};
use ebb_runtime::scheduler::Scheduler;
use ebb_runtime::topics::Topics;
use ebb_store::StateIndex;
use neighbours::Neighbourhood;
pub use pushes::conditions_of_sweep;
pub use schedules::check_origin;
use serde_json::Value;
pub use sweep::forecast;
pub use sweep::forecast::{Choice, Forecaster};

/// The planner's dependencies, and what a warm container remembers.
pub struct Deps {
    services: Services,
    guardrails: Guardrails,
    warm: Mutex<waves::Warm>,
    index: Arc<StateIndex>,
    /// A forecast has neither of these, because it starts nothing.
    scheduler: Option<Arc<dyn Scheduler>>,
    topics: Option<Arc<dyn Topics>>,
}

impl Deps {
    pub fn new(services: Services, guardrails: Guardrails) -> Self {
        Deps { services, guardrails, warm: Mutex::default(), index: Arc::default(), scheduler: None, topics: None }
    }

    #[must_use]
    pub fn asking(self, scheduler: Arc<dyn Scheduler>, topics: Arc<dyn Topics>) -> Self {
        Deps { scheduler: Some(scheduler), topics: Some(topics), ..self }
    }

    fn neighbourhood<'a>(&'a self, bucket: &'a dyn Bucket, run: &'a Run) -> Neighbourhood<'a> {
        Neighbourhood { bucket, clock: &*self.services.clock, index: &self.index, guardrails: &self.guardrails, run }
    }
}

/// Parses a payload. `protected` is a documented request, so it needs no protocol number.
pub fn read(payload: Value) -> Result<PlannerRequest, Failure> {
    lambda::read(if payload["action"] == "protected" { payload } else { lambda::verified(payload)? })
}

pub async fn handle(request: PlannerRequest, deps: &Deps) -> Result<Value, Failure> {
    match request {
        PlannerRequest::Check { execution } => write(&Box::pin(check::check(&execution, deps)).await?),
        PlannerRequest::Plan(request) => write(&Box::pin(waves::plan(&request, deps)).await?),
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
