//! Deletes one resource, or runs its preflight check. It reads the lock and the state, calls a provider and returns the result.
//! A slow delete takes several calls of the worker. The worker never writes the state.
//!
//! | folder or file | what it has |
//! | --- | --- |
//! | `delete`, `polling` | the steps of one task, and the last of them, which calls the provider's delete |
//! | `check_all` | all checks of a wave in one call |
//! | `row`, `leftover` | how a task reads its resource from the state, or from the list of leftovers |
//! | `objections` | whether someone has saved the data, kept the stack or reopened its pull request meanwhile |
//! | `made_within` | whether `delete-everything` may delete the resource |
//! | `fence` | whether the lock still allows a changing call |
//! | `protect_tag` | whether a container has the protect tag in AWS |
//! | `cloudformation` | whether CloudFormation owns the data |
//! | `older_cdkd` | whether such a cdkd has taken a bucket over |
//! | `key_use`, `other_copies` | what a key encrypts, and which snapshots and backups outlive a resource |
//! | `retained`, `holders` | whether a retained resource still exists, and whether what its marks name does |
//! | `blockers`, `inventory` | what blocks a delete or is left behind by it, and which stack records that |
//! | `outcome`, `redact` | how a provider's answer becomes a task's result, without secrets |
//! | `aws` | the providers for AWS, with their clients |

mod aws;
mod blockers;
mod check_all;
mod cloudformation;
mod delete;
mod fence;
mod holders;
mod inventory;
mod key_use;
mod leftover;
mod made_within;
mod objections;
mod older_cdkd;
mod other_copies;
mod outcome;
mod polling;
mod protect_tag;
mod redact;
mod retained;
mod row;
#[cfg(test)]
mod tests;

use std::sync::Arc;

use async_trait::async_trait;
pub use aws::AwsProviders;
use ebb_api::payload::{DeleteRequest, WorkerRequest};
use ebb_engine::{Guardrails, TaskOutcome, TaskResult};
use ebb_model::aws::Services;
use ebb_model::id::nesting;
use ebb_model::{Bucket, Provider, ResourceId, Result, Run, RunError, RunResult, StackKey};
use ebb_providers::with_shared_reads;
use ebb_runtime::Failure;
use ebb_store::record::results;
use serde_json::{Value, json};

/// Creates providers: for AWS in the Lambda function, for a model of AWS in the simulation.
#[async_trait]
pub trait ProviderFactory: Send + Sync {
    /// The provider for a run's resources in `region`; custom resources answer through `bucket`.
    async fn provider(&self, run: &Run, region: &str, bucket: Arc<dyn Bucket>) -> Result<Arc<dyn Provider>>;
}

pub struct Deps {
    pub services: Services,
    pub providers: Arc<dyn ProviderFactory>,
    /// Checked again before each delete, with the resources that Ebb needs to run.
    pub guardrails: Guardrails,
}

/// Carries out one request to the worker: a task, all checks of a wave, or a warm-up that does nothing.
pub async fn answer(request: WorkerRequest, deps: &Deps) -> Result<Value, Failure> {
    match request {
        WorkerRequest::Delete(request) if request.task.is_preflight() => {
            ebb_runtime::lambda::write(&with_shared_reads(Box::pin(handle(*request, deps))).await?)
        }
        WorkerRequest::Delete(request) => ebb_runtime::lambda::write(&handle(*request, deps).await?),
        WorkerRequest::CheckAll(request) => ebb_runtime::lambda::write(&check_all::check_all(*request, deps).await?),
        WorkerRequest::WarmUp => Ok(json!({})),
    }
}

/// Runs one task. A failed delete is a result, too; only an invalid request is an error.
pub async fn handle(request: DeleteRequest, deps: &Deps) -> Result<TaskResult, Failure> {
    let started = deps.services.clock.now();
    let (key, logical_id) = address(&request)?;
    let result = delete::work(&request, &key, logical_id, deps, started).await;
    let ended_at = deps.services.clock.now();
    let took = ended_at - started;
    let result = fit(&request.run, TaskResult { took, ended_at, retry: request.retry, ..result }, deps).await;
    if result.outcome == TaskOutcome::Deleted {
        keep(&request.run, &result, deps).await;
    }
    tracing::info!(
        stack = %key.stack,
        region = %key.region,
        run = %request.run.run_id,
        resource = logical_id,
        "type" = %request.task.resource_type,
        mode = ?request.task.mode,
        outcome = ?result.outcome,
        already = result.already,
        reason = result.reason.as_ref().map(|reason| reason.name()),
        ms = ebb_model::time::millis(took),
        "task done"
    );
    Ok(result)
}

/// Shortens the result for the payload. If that cuts off something that has to become a leftover, the bucket gets the whole result.
async fn fit(run: &Run, uncut: TaskResult, deps: &Deps) -> TaskResult {
    let result = uncut.clone().fit();
    let left_behind = |result: &TaskResult| result.blockers.as_ref().map(|found| found.staying(true).count());
    if !run.dry_run && left_behind(&result) < left_behind(&uncut) {
        let write =
            async { Ok::<_, RunError>(results::write_uncut(&*deps.services.accounts.bucket(run).await?, run, &uncut).await?) };
        // The run then warns that its list of leftovers lacks something.
        if let Err(error) = write.await {
            tracing::warn!(run = %run.run_id, resource = %result.id, %error, "uncut result not written");
        }
    }
    result
}

/// Writes the result into the bucket, because a state machine that was stopped does not take it.
async fn keep(run: &Run, result: &TaskResult, deps: &Deps) {
    let write = async { Ok::<_, RunError>(results::write(&*deps.services.accounts.bucket(run).await?, run, result).await?) };
    if let Err(error) = write.await {
        tracing::warn!(run = %run.run_id, resource = %result.id, %error, "result not written");
    }
}

/// The stack and the logical ID of a task. The stack must be the run's stack or nested in it.
fn address(request: &DeleteRequest) -> Result<(StackKey, &str), Failure> {
    let invalid = |what: &str| Failure::new(RunResult::InvalidRequest.name(), what);
    let (run, task) = (&request.run, &request.task);
    let Some(ResourceId { stack, logical_id }) = ResourceId::parse(&task.id).filter(|id| !id.logical_id.is_empty()) else {
        return Err(invalid("the task's `id` is not stack/LogicalId"));
    };
    if !nesting::is_within(stack, &run.stack) {
        return Err(invalid("the stack in the task's `id` is neither the run's stack nor nested in it"));
    }
    if run.dry_run && !task.is_preflight() {
        return Err(invalid("a dry run deletes nothing"));
    }
    Ok((run.key().sibling(stack), logical_id))
}
