//! The last step of a task: calls the provider's delete, and calls it again while the delete is likely to end soon. That saves a
//! wave. It never calls the provider while the fence is closed.

use std::sync::Arc;
use std::time::Duration;

use ebb_engine::{Task, TaskResult, delete};
use ebb_model::time::millis;
use ebb_model::{CallbackContext, Code, Context, Fence, Instant, Progress, Reason};
use ebb_providers::with_fence;

use crate::blockers;
use crate::delete::Subject;
use crate::outcome::delete_result;
use crate::redact::redact;

/// After this time the worker returns, unless the planner allows a longer wait for a delete in progress.
pub(crate) const SOFT_BUDGET: Duration = Duration::from_secs(10);
/// The longest wait that the planner can allow. With the last call and its retries, it fits into the function's minute.
const LONGEST_WAIT: Duration = Duration::from_secs(30);
/// The limits of the time between two polls, which is a sixtieth of the time that the delete has taken so far.
const SHORTEST_INTERVAL: Duration = Duration::from_millis(200);
const LONGEST_INTERVAL: Duration = Duration::from_secs(5);

pub(crate) struct Polling<'a> {
    pub(crate) task: &'a Task,
    pub(crate) subject: Subject<'a>,
    pub(crate) fence: Arc<dyn Fence>,
    /// The task only looks whether a delete has ended.
    pub(crate) is_read_only: bool,
    /// When this invocation began.
    pub(crate) started: Instant,
}

impl Polling<'_> {
    /// Calls the provider's delete until it ends or the worker has to return, and returns the task's result. `blank` is the
    /// task's result without an outcome.
    pub(crate) async fn delete(&self, blank: TaskResult) -> TaskResult {
        let Subject { provider, resource, ctx } = self.subject;
        let soft_deadline = self.started + SOFT_BUDGET.max(self.max_wait());
        let mut callback_context = self.task.callback_context.clone();
        let mut last_error = None;
        loop {
            let ctx = Context { fence: &*self.fence, callback_context: &callback_context, soft_deadline, ..ctx };
            // Reading the state may have taken long.
            if !self.is_read_only
                && let Err(closed) = self.fence.check().await
            {
                return delete_result(blank, resource, Err(closed), callback_context);
            }
            let (answer, next) = with_fence(self.fence.clone(), delete::delete(provider, resource, &ctx)).await;
            let Ok(Progress::InProgress { callback_delay, ref message, .. }) = answer else {
                let result = delete_result(blank, resource, answer, next);
                // AWS has refused nothing, so no blocker is the cause.
                if matches!(result.reason.as_ref().and_then(Reason::code), Some(Code::Objected | Code::RetainedByRequest)) {
                    return result;
                }
                let blockers = blockers::after(&result.outcome, provider, resource, &ctx).await;
                return TaskResult { blockers, ..result };
            };
            if let Some(error) = next.error.as_ref().filter(|error| error.reason.code().is_none()) {
                last_error = Some(redact(&format!("{}: {message}", error.reason), resource));
            }
            let Some(wait) = self.wait_for_next_call(&ctx, &next, callback_delay) else {
                let last_error = if next.error.is_none() { last_error } else { None };
                return TaskResult { last_error, ..delete_result(blank, resource, answer, next) };
            };
            ctx.clock.sleep(wait).await;
            callback_context = next;
        }
    }

    /// Returns how long the planner lets the task wait for a delete in progress, at most `LONGEST_WAIT`.
    fn max_wait(&self) -> Duration {
        self.task.max_wait.min(LONGEST_WAIT)
    }

    /// How long to sleep after the call that had `ctx` and answered `next`. `None` if the worker has to return to the planner.
    fn wait_for_next_call(&self, ctx: &Context<'_>, next: &CallbackContext, callback_delay: Duration) -> Option<Duration> {
        // The planner must store this callback context before the next call. Otherwise, if this invocation is killed, Ebb does
        // not know that it has switched off a protection.
        let must_store = callback_delay.is_zero() && next != ctx.callback_context;
        if must_store || !ctx.has_time() {
            return None;
        }
        // A changed callback context is returned sooner, so that the planner can store it.
        let is_changed = *next != self.task.callback_context;
        let until = self.started + if is_changed { self.max_wait().min(SOFT_BUDGET) } else { self.max_wait() };
        let left = until - ctx.clock.now();
        // A delete in progress may end sooner than expected, so it is polled. After an error, the whole delay is waited.
        let interval = Duration::from_millis(millis(ctx.since(ctx.started_at)) / 60).clamp(SHORTEST_INTERVAL, LONGEST_INTERVAL);
        let wait = match next.error {
            Some(_) => callback_delay,
            // The last poll comes at the very end of the wait.
            None if left >= SHORTEST_INTERVAL => callback_delay.min(interval).min(left),
            None => callback_delay.min(interval),
        };
        let fits = callback_delay.is_zero() || (!wait.is_zero() && ctx.clock.now() + wait <= until);
        fits.then_some(wait)
    }
}
