//! Reads whether a retained resource still exists, and whether the resources that need it, which its marks name, still do.
//! It changes nothing.

use std::sync::Arc;

use ebb_engine::{RetainedCheck, Task, TaskOutcome, TaskResult};
use ebb_model::{Bucket, Context, DeleteError, Instant, Preflight, Provider, Resource, Row, Run, StackKey};
use ebb_providers::with_fence;

use crate::Deps;
use crate::blockers::staying;
use crate::fence::ReadOnly;
use crate::holders::Holders;
use crate::inventory::StoredInventory;
use crate::outcome::{preflight_result, unavailable};

pub(crate) struct Retained<'a> {
    pub(crate) run: &'a Run,
    pub(crate) task: &'a Task,
    pub(crate) check: &'a RetainedCheck,
    pub(crate) key: &'a StackKey,
    pub(crate) row: &'a Row,
}

/// Asks AWS whether a retained resource still exists, and which entries of its marks have ended. The result has `already` only if
/// AWS says that the resource does not exist.
pub(crate) async fn check(retained: Retained<'_>, bucket: Arc<dyn Bucket>, deps: &Deps, soft_deadline: Instant) -> TaskResult {
    let Retained { run, task, check, key, row } = retained;
    let blank = TaskResult::new(&task.id, task.step, TaskOutcome::InProgress);
    let resource = match row.to_resource(key, true) {
        Ok(resource) => resource,
        Err(none) => return blank.because(none.code, none.reason),
    };
    let provider = match deps.providers.provider(run, &key.region, bucket.clone()).await {
        Ok(provider) => provider,
        Err(run_error) => return unavailable(blank, &run_error),
    };
    let inventory = StoredInventory::new(bucket.clone(), run, &deps.guardrails);
    let ctx = Context {
        run,
        started_at: task.started_at,
        deployed_at: Instant::EPOCH,
        parent_stays: false,
        own_contents: None,
        whole_goes: false,
        own_entries_only: false,
        protection_stays: false,
        own_workloads: None,
        inventory: &inventory,
        snapshots: 0,
        callback_context: &task.callback_context,
        fence: &ReadOnly,
        clock: &*deps.services.clock,
        soft_deadline,
    };
    let holders = Holders { bucket: &bucket, deps, ctx: &ctx };
    let mut gone = holders.gone_in(&check.marks).await;
    holders.add_older_choices(&mut gone, &check.marks, row).await;
    let blank = TaskResult { callback_context: gone.to_context(), ..blank };
    match with_fence(Arc::new(ReadOnly), exists(&*provider, &resource, check, &ctx)).await {
        Ok(exists) => {
            let blockers = if exists && check.probe.is_none() { staying(&*provider, &resource, &ctx).await } else { None };
            let is_adopted = exists && crate::leftover::is_in_cloudformation(&*provider, &resource, &ctx).await;
            let created_at =
                if exists { with_fence(Arc::new(ReadOnly), date(&*provider, &resource, check, &ctx)).await } else { None };
            let result = TaskResult {
                already: !exists,
                is_adopted,
                created_at,
                blockers,
                ..preflight_result(blank, &resource, Preflight::Clear)
            };
            holders.add_other_copies(result, task, &key.stack, row).await
        }
        Err(error) => preflight_result(blank, &resource, Preflight::Unknown { reason: error.reason, message: error.message }),
    }
}

/// Returns when AWS created the resource of a probe, or `None` if the check asks for no date or AWS gives none.
async fn date(provider: &dyn Provider, resource: &Resource, check: &RetainedCheck, ctx: &Context<'_>) -> Option<Instant> {
    let resource = check.probe.as_ref()?.to_date(resource)?;
    provider.current(&resource, ctx).await.ok()?.created_at
}

/// Says whether the resource exists. A newer one with a candidate's name counts only if it has the candidate's key. A candidate
/// may have left its state long ago, so a resource with its name can be another one.
async fn exists(
    provider: &dyn Provider,
    resource: &Resource,
    check: &RetainedCheck,
    ctx: &Context<'_>,
) -> Result<bool, DeleteError> {
    if !provider.exists(resource, ctx).await? {
        return Ok(false);
    }
    let Some(probe) = &check.probe else { return Ok(true) };
    let Ok(current) = provider.current(resource, ctx).await else { return Ok(true) };
    // With the same name and the same key, it has probably been restored from the candidate, and needs what that has needed.
    let has_its_key = current.key.as_deref().is_some_and(|key| probe.may_have_had(key));
    Ok(has_its_key || current.check_age(resource, probe.created_before).is_ok())
}
