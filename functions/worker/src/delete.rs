//! Runs one task: reads the lock and the resource, calls the provider, and polls a delete that is likely to end soon. Never calls
//! a provider's delete while the fence is closed.

use std::sync::Arc;
use std::time::Duration;

use ebb_core::cdkd::state::Origin;
use ebb_core::ports::blockers::Checked;
use ebb_core::teardown::{call, effects};
use ebb_core::tell::payload::DeleteRequest;
use ebb_core::{Context, Fence, Millis, Preflight, Progress, StackKey, Task, TaskMode, TaskOutcome, TaskResult};
use ebb_providers::with_fence;

use crate::blockers::staying;
use crate::fence::{LockFence, ReadOnly};
use crate::inventory::StoredInventory;
use crate::outcome::{after, of_delete, of_preflight, redacted, unavailable};
use crate::retained::{self, Retained};
use crate::{Deps, leftover, protect_tag, row};

/// After this time the worker returns, unless the planner allows a longer wait for a delete in progress.
const SOFT_BUDGET: Millis = 10_000;
/// The longest wait that the planner can allow. With the last call and its retries, it fits into the function's minute.
const LONGEST_WAIT: Millis = 30_000;
/// The limits of the time between two polls, which is a sixtieth of the time that the delete has taken so far.
const SHORTEST_INTERVAL: Duration = Duration::from_millis(200);
const LONGEST_INTERVAL: Duration = Duration::from_secs(5);

pub(crate) async fn work(request: &DeleteRequest, key: &StackKey, logical_id: &str, deps: &Deps, started: Millis) -> TaskResult {
    let result = delete(request, key, logical_id, deps, started).await;
    match (&result.outcome, &result.reason, &result.message) {
        _ if !request.task.is_preflight() => result,
        (TaskOutcome::Checked(_), ..) => result,
        // The check could not be made.
        (TaskOutcome::InProgress, Some(reason), message) => {
            let unknown = Preflight::Unknown { reason: reason.clone(), message: message.clone().unwrap_or_default() };
            TaskResult { outcome: TaskOutcome::Checked(unknown), reason: None, message: None, callback_delay_ms: None, ..result }
        }
        // Ebb makes no call for this resource, so nothing can refuse it.
        _ => TaskResult::new(&result.id, result.step, TaskOutcome::Checked(Preflight::Clear)),
    }
}

async fn delete(request: &DeleteRequest, key: &StackKey, logical_id: &str, deps: &Deps, started: Millis) -> TaskResult {
    let (run, task, clock) = (&request.run, &request.task, &deps.services.clock);
    let blank = TaskResult::new(&task.id, task.step, TaskOutcome::InProgress);
    let bucket = match deps.services.accounts.bucket(run).await {
        Ok(bucket) => bucket,
        Err(run_error) => return unavailable(blank, &run_error),
    };
    let is_read_only = matches!(task.mode, TaskMode::Check | TaskMode::CheckExists | TaskMode::CheckRetained);
    let fence: Arc<dyn Fence> = match is_read_only {
        true => Arc::new(ReadOnly),
        false => Arc::new(LockFence::new(bucket.clone(), clock.clone(), key.clone(), run.clone())),
    };
    // Both at the same time, because most tasks are only these two short reads and one call.
    let (open, row) = tokio::join!(
        async { if is_read_only { Ok(()) } else { fence.check().await } },
        row::read(&blank, &*bucket, key, logical_id, task, run)
    );
    if let Err(closed) = open {
        return after(blank, 5_000).because(closed.reason, &closed.message);
    }
    if let (TaskMode::CheckRetained, Ok(row)) = (task.mode, &row) {
        return retained::check(Retained { run, task, key, row }, bucket, deps, started + SOFT_BUDGET).await;
    }
    let resource = row.and_then(|row| {
        let resource = row::check(&blank, &row, key, run, deps)?;
        // No guardrail may keep a stopped run from finding out what it has deleted.
        if !is_read_only {
            row::check_guardrails(&blank, &row, key, run, deps)?;
        }
        Ok((resource, row))
    });
    let (resource, row) = match resource {
        Ok(found) => found,
        Err(result) => return *result,
    };
    let inventory = StoredInventory::new(bucket.clone(), run, &deps.guardrails);
    let provider = match deps.providers.provider(run, &key.region, bucket.clone()).await {
        Ok(provider) => provider,
        Err(run_error) => return unavailable(blank, &run_error),
    };

    let own_contents = match inventory.allowed_contents(&row, task.own_contents).await {
        Ok(allowed) => allowed,
        Err(run_error) => return unavailable(blank, &run_error),
    };

    let &Task { started_at, deployed_at, parent_stays, whole_goes, ref callback_context, .. } = task;
    let ctx = {
        let (fence, clock, soft_deadline) = (&ReadOnly, &**clock, started + SOFT_BUDGET);
        Context {
            run,
            started_at,
            deployed_at,
            parent_stays,
            own_contents,
            whole_goes,
            own_entries_only: task.own_entries_only,
            own_workloads: task.own_workloads.as_deref(),
            inventory: &inventory,
            snapshots: task.snapshots,
            callback_context,
            fence,
            clock,
            soft_deadline,
        }
    };
    // Also right before the delete: nothing keeps others from adopting a leftover after its check.
    if row.origin() == Some(Origin::Leftover) && task.mode != TaskMode::CheckExists && callback_context.is_empty() {
        let check = leftover::Check { provider: &*provider, bucket: &*bucket, ctx: &ctx, guardrails: &deps.guardrails };
        let check = Box::pin(check.of(&resource));
        if let Some(stays) = with_fence(Arc::new(ReadOnly), check).await {
            return of_preflight(blank, &resource, stays);
        }
    }
    let checks = matches!(task.mode, TaskMode::Check | TaskMode::CheckAndDelete);
    if task.mode != TaskMode::CheckExists {
        let check = protect_tag::check(&*provider, &resource, &ctx, &deps.guardrails);
        match with_fence(Arc::new(ReadOnly), check).await {
            Some(stop) if checks => return of_preflight(blank, &resource, stop),
            Some(stop) => return protect_tag::instead_of_delete(blank, &resource, stop),
            None => {}
        }
    }
    if checks {
        let Checked { preflight, blockers } = with_fence(Arc::new(ReadOnly), call::check(&*provider, &resource, &ctx)).await;
        let result = TaskResult { blockers: redacted(blockers, &resource), ..of_preflight(blank.clone(), &resource, preflight) };
        let result = with_fence(Arc::new(ReadOnly), effects::complete(result, &*provider, &resource, &ctx)).await;
        // Only the planner knows whether the plan of a bound run shows the protection that a reason tells of.
        if task.is_preflight() || result.outcome != TaskOutcome::Checked(Preflight::Clear) || result.reason.is_some() {
            return result;
        }
    }
    let mut callback_context = task.callback_context.clone();
    let max_wait = task.max_wait_ms.min(LONGEST_WAIT);
    let soft_deadline = started + SOFT_BUDGET.max(max_wait);
    let mut last_error = None;
    loop {
        let ctx = Context { fence: &*fence, callback_context: &callback_context, soft_deadline, ..ctx };
        // Reading the state may have taken long.
        if !is_read_only && let Err(closed) = fence.check().await {
            return of_delete(blank, &resource, Err(closed), callback_context);
        }
        let (answer, next) = with_fence(fence.clone(), call::delete(&*provider, &resource, &ctx)).await;
        let Ok(Progress::InProgress { callback_delay, ref message, .. }) = answer else {
            let result = of_delete(blank, &resource, answer, next);
            let blockers = if result.outcome == TaskOutcome::Failed { staying(&*provider, &resource, &ctx).await } else { None };
            return TaskResult { blockers, ..result };
        };
        let (has_time, elapsed) = (ctx.has_time(), ctx.since(started_at));
        // The planner must store this callback context before the next call. Otherwise, if this invocation is killed, Ebb does
        // not know that it has switched off a protection.
        let must_store = callback_delay.is_zero() && next != callback_context;
        // A delete in progress may end sooner than expected, so it is polled. After an error, the whole delay is waited.
        let interval = Duration::from_millis(millis(elapsed) / 60).clamp(SHORTEST_INTERVAL, LONGEST_INTERVAL);
        let is_error = next.error.is_some();
        if let Some(error) = next.error.as_ref().filter(|error| error.reason.code().is_none()) {
            last_error = Some(crate::redact::redact(&format!("{}: {message}", error.reason), &resource));
        }
        callback_context = next;
        // A changed callback context is returned sooner, so that the planner can store it.
        let until = started + if callback_context == task.callback_context { max_wait } else { max_wait.min(SOFT_BUDGET) };
        let left = Duration::from_millis(until.saturating_sub(clock.now()));
        let wait = match is_error {
            true => callback_delay,
            // The last poll comes at the very end of the wait.
            false if left >= SHORTEST_INTERVAL => callback_delay.min(interval).min(left),
            false => callback_delay.min(interval),
        };
        let fits = callback_delay.is_zero() || (!wait.is_zero() && clock.now() + millis(wait) <= until);
        if must_store || !has_time || !fits {
            return TaskResult {
                last_error: last_error.filter(|_| !is_error),
                ..of_delete(blank, &resource, answer, callback_context)
            };
        }
        clock.sleep(wait).await;
    }
}

fn millis(duration: Duration) -> Millis {
    Millis::try_from(duration.as_millis()).unwrap_or(Millis::MAX)
}
