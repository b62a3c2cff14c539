//! The planner. For a teardown, it checks the request and takes the locks (`open`), and says what to do next (`waves`). For a
//! sweep, it chooses the stacks and their order, and reports the results. It reads and writes the bucket; the decisions are in
//! `ebb_engine`.

use ebb_api::payload::PlannerRequest;
use ebb_engine::sweep::payload::{Selected, StackResult};
use ebb_runtime::Failure;
use ebb_runtime::lambda::{self, write};
use serde_json::Value;

use crate::deps::PlannerDeps;
use crate::guardrails::protected;
use crate::{open, sweep, waves};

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
