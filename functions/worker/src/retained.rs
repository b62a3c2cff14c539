//! Reads whether a retained resource still exists, and whether the resources that need it, which its marks name, still do.
//! It changes nothing.

use std::sync::Arc;

use ebb_core::record::leftovers::Lives;
use ebb_core::record::mark::{Gone, Holder};
use ebb_core::{Bucket, Context, Millis, Preflight, Provider, Row, Run, StackKey, Task, TaskOutcome, TaskResult};
use ebb_providers::with_fence;
use ebb_store::{leftovers, marks, saved_rows};

use crate::Deps;
use crate::blockers::staying;
use crate::fence::ReadOnly;
use crate::inventory::StoredInventory;
use crate::outcome::{of_preflight, unavailable};

pub(crate) struct Retained<'a> {
    pub(crate) run: &'a Run,
    pub(crate) task: &'a Task,
    pub(crate) key: &'a StackKey,
    pub(crate) row: &'a Row,
}

/// The result has `already` only if AWS says that the resource does not exist.
pub(crate) async fn check(retained: Retained<'_>, bucket: Arc<dyn Bucket>, deps: &Deps, soft_deadline: Millis) -> TaskResult {
    let Retained { run, task, key, row } = retained;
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
        deployed_at: 0,
        parent_stays: false,
        own_contents: None,
        whole_goes: false,
        own_entries_only: false,
        own_workloads: None,
        inventory: &inventory,
        snapshots: 0,
        callback_context: &task.callback_context,
        fence: &ReadOnly,
        clock: &*deps.services.clock,
        soft_deadline,
    };
    let gone = gone_holders(&task.marks, &*bucket, &*provider, &ctx).await;
    let blank = TaskResult { callback_context: gone.to_context(), ..blank };
    match with_fence(Arc::new(ReadOnly), provider.exists(&resource, &ctx)).await {
        Ok(exists) => {
            let blockers = if exists { staying(&*provider, &resource, &ctx).await } else { None };
            let is_adopted = exists && crate::leftover::is_in_cloudformation(&*provider, &resource, &ctx).await;
            TaskResult { already: !exists, is_adopted, blockers, ..of_preflight(blank, &resource, Preflight::Clear) }
        }
        Err(error) => of_preflight(blank, &resource, Preflight::Unknown { reason: error.reason, message: error.message }),
    }
}

/// The dependents in these marks that no longer exist. One that Ebb cannot read or ask about is not gone.
async fn gone_holders(paths: &[String], bucket: &dyn Bucket, provider: &dyn Provider, ctx: &Context<'_>) -> Gone {
    let mut gone = Gone::default();
    for path in paths {
        for holder in marks::holders(bucket, path).await.unwrap_or_default() {
            if gone.is_full() || !ctx.has_time() {
                return gone;
            }
            if !gone.contains(&holder) && is_gone(&holder, bucket, provider, ctx).await {
                gone.add(&holder);
            }
        }
    }
    gone
}

async fn is_gone(holder: &Holder, bucket: &dyn Bucket, provider: &dyn Provider, ctx: &Context<'_>) -> bool {
    let key = ctx.run.key().sibling(holder.id.split('/').next().unwrap_or_default());
    let Some(mut rows) = listed_rows(holder, bucket, &key.region).await else { return false };
    if rows.is_empty() {
        rows.extend(holder.to_ask(&key.region));
    }
    for row in &rows {
        let Ok(resource) = row.to_resource(&key, true) else { return false };
        if with_fence(Arc::new(ReadOnly), provider.exists(&resource, ctx)).await != Ok(false) {
            return false;
        }
    }
    !rows.is_empty()
}

/// The leftovers that a dependent stands for. `None` if Ebb cannot read them, or cannot ask AWS about one.
async fn listed_rows(holder: &Holder, bucket: &dyn Bucket, region: &str) -> Option<Vec<Row>> {
    let Some(key) = holder.list_to_ask(region) else { return Some(Vec::new()) };
    let (list, mut lives) = (leftovers::read(bucket, &key).await.ok()?, Lives::default());
    let entries = holder.entries_among(&key, &list.entries);
    saved_rows::read(bucket, &key, entries.clone(), &mut lives).await.ok()?;
    entries.into_iter().map(|entry| lives.checked(entry).can_be_asked().then(|| entry.row_in(&lives))).collect()
}
