//! Counts how many bytes a call of the worker reads if the state is large, with a bucket in memory.

use std::sync::Arc;
use std::time::Duration;

use async_trait::async_trait;
use ebb_api::payload::{DeleteRequest, PlanAnswer, PlanRequest, PlannerRequest};
use ebb_engine::{TaskOutcome, TaskResult};
use ebb_model::provider::standing::Standing;
use ebb_model::{Bucket, Context, Current, DeleteError, Instant, Preflight, Progress, Provider, Resource, Run, RunError};
use ebb_runtime::Failure;
use ebb_runtime::lambda::read;
use ebb_worker::ProviderFactory;
use serde_json::json;

use super::lock::{Setup, failure};
use super::planner;

/// For a state with this number of topics: its bytes, the most bytes that a worker reads for one resource, and how long S3 takes
/// for them.
pub(super) async fn measure(resources: usize) -> Result<(u64, u64, Duration), Failure> {
    let rows = planner::wide(resources, &mut fastrand::Rng::with_seed(7));
    let state = json!({"version": 11, "stackName": "OrdersApi", "region": "us-west-2", "resources": rows}).to_string();
    let size = state.len() as u64;
    let setup = Setup::with_state(state)?;
    setup.take_lock().await?;
    let plan = async |step, results| {
        let request = PlanRequest { run: setup.run.clone(), segment: 1, step, errors_since: None, results };
        read::<PlanAnswer>(
            ebb_service::handlers::planner::handle(PlannerRequest::Plan(Box::new(request)), &setup.planner()).await?,
        )
    };
    let checks = plan(0, Vec::new()).await?;
    let clear = checks.tasks.iter().map(|task| TaskResult::new(&task.id, task.step, TaskOutcome::Checked(Preflight::Clear)));
    let answer = plan(checks.step, clear.collect()).await?;
    let worker = ebb_worker::Deps {
        services: setup.services.clone(),
        providers: Arc::new(InstantProvider),
        guardrails: setup.guardrails.clone(),
    };
    let (mut most, mut longest) = (0, Duration::ZERO);
    for task in answer.tasks {
        setup.bucket.rules.bytes_taken();
        let began = setup.services.clock.now();
        let result = ebb_worker::handle(DeleteRequest { run: setup.run.clone(), task, retry: 0 }, &worker).await?;
        if result.outcome != TaskOutcome::Deleted {
            return Err(failure(&format!("the worker did not delete the resource: {result:?}")));
        }
        most = most.max(setup.bucket.rules.bytes_taken());
        longest = longest.max(setup.services.clock.now() - began);
    }
    Ok((size, most, longest))
}

/// Deletes every resource at once.
pub(super) struct InstantProvider;

#[async_trait]
impl ProviderFactory for InstantProvider {
    async fn provider(&self, _: &Run, _: &str, _: Arc<dyn Bucket>) -> Result<Arc<dyn Provider>, RunError> {
        Ok(Arc::new(InstantProvider))
    }
}

#[async_trait]
impl Provider for InstantProvider {
    async fn standing(&self, _: &Resource, _: &Context<'_>) -> Result<Standing, DeleteError> {
        Ok(Standing::default())
    }

    async fn has_copies(&self, _: &Resource, _: &Context<'_>) -> Result<bool, DeleteError> {
        Ok(false)
    }

    async fn delete(&self, _: &Resource, _: &Context<'_>) -> Result<Progress, DeleteError> {
        Ok(Progress::DELETED)
    }

    async fn current(&self, _: &Resource, _: &Context<'_>) -> Result<Current, DeleteError> {
        Ok(Current::created(Some(Instant::EPOCH)))
    }

    async fn preflight(&self, _: &Resource, _: &Context<'_>) -> Result<Preflight, DeleteError> {
        Ok(Preflight::Clear)
    }

    async fn protection(&self, _: &Resource, _: &Context<'_>) -> Result<Option<String>, DeleteError> {
        Ok(None)
    }

    async fn set_protection(&self, _: &Resource, _: &Context<'_>, _: Option<&str>) -> Result<Option<Progress>, DeleteError> {
        Ok(None)
    }
}
