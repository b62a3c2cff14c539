//! Runs one task. [`Job::steps`] lists the steps: read the lock and the resource, make the checks that can stop a delete, and then
//! delete. Until the last step, the provider works behind a read-only fence, so no check can change anything in AWS.

use std::borrow::Cow;
use std::sync::Arc;
use std::time::Duration;

use ebb_api::payload::DeleteRequest;
use ebb_engine::leftovers::WhyEntryStays;
use ebb_engine::stored::record::LogGroup;
use ebb_engine::task::OwnerQuestion;
use ebb_engine::{Task, TaskMode, TaskOutcome, TaskResult, delete, plan};
use ebb_model::cdkd::state::{Origin, Schemas, record_set_group};
use ebb_model::provider::blockers::Checked;
use ebb_model::{
    Bucket, CallbackContext, Code, Context, ErrorKind, Fence, Instant, Preflight, Provider, Resource, Row, Run, RunError,
    StackKey,
};
use ebb_providers::with_fence;

use crate::fence::{LockFence, ReadOnly};
use crate::holders::Holders;
use crate::inventory::StoredInventory;
use crate::older_cdkd::taken_over;
use crate::outcome::{after, preflight_result, redacted, unavailable};
use crate::polling::{Polling, SOFT_BUDGET};
use crate::retained::{self, Retained};
use crate::{Deps, cloudformation, key_use, leftover, made_within, objections, protect_tag, row};

/// `Err` has the result of a task that ends with this step.
type Attempt<T> = Result<T, Box<TaskResult>>;

/// Runs one task and returns its result. That of a preflight check is always `Checked`, even if the check could not be made.
pub(crate) async fn work(request: &DeleteRequest, key: &StackKey, logical_id: &str, deps: &Deps, started: Instant) -> TaskResult {
    let job = Job { run: &request.run, task: &request.task, key, logical_id, deps, started };
    let result = job.steps().await.unwrap_or_else(|result| *result);
    match (&result.outcome, &result.reason, &result.message) {
        _ if !request.task.is_preflight() => result,
        (TaskOutcome::Checked(_), ..) => result,
        // The check could not be made.
        (TaskOutcome::InProgress, Some(reason), message) => {
            let unknown = Preflight::Unknown { reason: reason.clone(), message: message.clone().unwrap_or_default() };
            TaskResult { outcome: TaskOutcome::Checked(unknown), reason: None, message: None, callback_delay: None, ..result }
        }
        // Ebb makes no call for this resource, so nothing can refuse it.
        _ => TaskResult::new(&result.id, result.step, TaskOutcome::Checked(Preflight::Clear)),
    }
}

fn is_refusal(result: &TaskResult) -> bool {
    matches!(result.outcome, TaskOutcome::Checked(Preflight::Refuses { .. }))
}

struct Job<'a> {
    run: &'a Run,
    task: &'a Task,
    key: &'a StackKey,
    logical_id: &'a str,
    deps: &'a Deps,
    /// When this invocation began.
    started: Instant,
}

/// The task's resource, with what a call of its provider needs.
#[derive(Clone, Copy)]
pub(crate) struct Subject<'a> {
    pub(crate) provider: &'a dyn Provider,
    pub(crate) resource: &'a Resource,
    /// Its fence is read-only.
    pub(crate) ctx: Context<'a>,
}

impl Job<'_> {
    /// Reads the lock and the resource, makes the checks, and then deletes the resource if the task asks for that and nothing
    /// stops it.
    async fn steps(&self) -> Attempt<TaskResult> {
        let Job { run, task, key, deps, started, .. } = *self;
        let bucket = deps.services.accounts.bucket(run).await.map_err(|error| self.unavailable(&error))?;
        let fence = self.fence(&bucket);
        let row = self.read_lock_and_row(&*bucket, &*fence).await?;
        if let TaskMode::CheckRetained(check) = &task.mode {
            return Ok(retained::check(Retained { run, task, check, key, row: &row }, bucket, deps, started + SOFT_BUDGET).await);
        }
        let resource = self.allowed_resource(&row)?;

        let inventory = StoredInventory::new(bucket.clone(), run, &deps.guardrails);
        let provider = deps.providers.provider(run, &key.region, bucket.clone()).await;
        let provider = provider.map_err(|error| self.unavailable(&error))?;
        let own_contents = inventory.allowed_contents(&row, task.own_contents).await.map_err(|error| self.unavailable(&error))?;
        let subject = Subject { provider: &*provider, resource: &resource, ctx: self.context(&inventory, own_contents) };

        let (ended, owner) = match &task.stack_question {
            // This question is for the other resources as well, which can be deleted even if this check never gets an answer.
            Some(question) => {
                let owner = with_fence(Arc::new(ReadOnly), Box::pin(cloudformation::ask_about_stack(subject, question)));
                tokio::join!(Box::pin(self.check(subject, &row, &bucket)), owner)
            }
            None => {
                let ended = Box::pin(self.check(subject, &row, &bucket)).await;
                let owner = self.ask_for_owner(subject, &row, ended.as_ref()).await;
                (ended, owner)
            }
        };
        let result = match (owner.stop, ended) {
            // A doubt lets the rest of the stack go, so it must not hide a refusal such as that of a protect tag.
            (Some(Preflight::Refuses { reason: Code::Retained, .. }), Some(ended)) if is_refusal(&ended) => ended,
            // The other answers stay in the result, because the run may retain a key for them.
            (Some(stop), ended) => preflight_result(ended.unwrap_or_else(|| self.blank()), &resource, stop),
            (None, Some(ended)) => ended,
            (None, None) => {
                let task = &*self.after_objections(&row, &*bucket).await?;
                let mut result =
                    Polling { task, subject, fence, is_read_only: self.is_read_only(), started }.delete(self.blank()).await;
                if result.outcome == TaskOutcome::Deleted && !task.staying_records.is_empty() {
                    result.message = Some("its records that lead to no other resource stay in the retained zone".to_owned());
                }
                result
            }
        };
        Ok(TaskResult { owner_doubt: owner.doubt, owned: owner.owned, ..result })
    }

    /// Makes the task's checks, other than CloudFormation's. Returns its result if they end it.
    async fn check(&self, subject: Subject<'_>, row: &Row, bucket: &Arc<dyn Bucket>) -> Option<TaskResult> {
        match self.task.owner {
            Some(OwnerQuestion::Only) => match self.check_protect_tag(subject).await {
                Ok(()) => Some(preflight_result(self.blank(), subject.resource, Preflight::Clear)),
                Err(stop) => Some(*stop),
            },
            _ => self.check_resource(subject, row, bucket).await.err().map(|result| *result),
        }
    }

    /// Asks the resource's own service for all that can stop the delete.
    async fn check_resource(&self, subject: Subject<'_>, row: &Row, bucket: &Arc<dyn Bucket>) -> Attempt<()> {
        let Job { task, key, deps, .. } = *self;
        let checks = async {
            self.check_leftover(subject, row, &**bucket).await?;
            Box::pin(self.check_date_of_logs(subject)).await?;
            // All of these only read, so they run side by side. The first of them that ends the task decides.
            let (tag, origin, age, guards) = tokio::join!(
                Box::pin(self.check_protect_tag(subject)),
                Box::pin(self.check_origin(subject)),
                Box::pin(self.check_age_of_objects(subject)),
                Box::pin(self.check_guards_and_blockers(subject)),
            );
            tag.and(origin).and(age).and(guards)
        };
        let Err(result) = checks.await else { return Ok(()) };
        if task.asks_for_key_use && result.outcome == TaskOutcome::Checked(Preflight::Clear) {
            let result = Box::pin(key_use::add(*result, subject, &**bucket)).await;
            return Err(Box::new(result.map_err(|error| self.unavailable(&error))?));
        }
        let holders = Holders { bucket, deps, ctx: &subject.ctx };
        Err(Box::new(Box::pin(holders.add_other_copies(*result, task, &key.stack, row)).await))
    }

    /// Asks CloudFormation who owns the data, if the task has such a question. `ended` is the result of the other checks, if they
    /// end the task. One that is repeated anyway leaves CloudFormation alone.
    async fn ask_for_owner(&self, subject: Subject<'_>, row: &Row, ended: Option<&TaskResult>) -> cloudformation::Answer {
        let outcome = ended.map(|ended| &ended.outcome);
        let matters = matches!(outcome, None | Some(TaskOutcome::Checked(Preflight::Clear | Preflight::Refuses { .. })));
        if self.task.owner.is_none() || !matters {
            return cloudformation::Answer::default();
        }
        with_fence(Arc::new(ReadOnly), Box::pin(cloudformation::ask(subject, row, &self.task.may_empty))).await
    }

    /// Returns the task, which fails in place of its delete if someone has objected to that. It still undoes what earlier calls
    /// have changed, such as the deletion protection. A failure also stops the deletes of all that the data needs, such as its key.
    async fn after_objections(&self, row: &Row, bucket: &dyn Bucket) -> Attempt<Cow<'_, Task>> {
        let context = &self.task.callback_context;
        let mut task = Cow::Borrowed(self.task);
        // Once AWS has the request, the delete continues whatever Ebb says.
        if self.is_read_only() || context.requested_at.is_some() || context.failure.is_some() {
            return Ok(task);
        }
        let found = objections::find(bucket, &*self.deps.services.clock, self.run, &self.key.stack, row).await;
        if let Some(objection) = found.map_err(|error| self.unavailable(&error))? {
            task.to_mut().callback_context.fail(objection);
        }
        Ok(task)
    }

    /// Says whether the task only checks, and so may change nothing in AWS.
    fn is_read_only(&self) -> bool {
        matches!(self.task.mode, TaskMode::Check | TaskMode::CheckExists | TaskMode::CheckRetained(_))
    }

    /// Says whether the task includes the preflight check, alone or before its delete.
    fn is_with_check(&self) -> bool {
        matches!(self.task.mode, TaskMode::Check | TaskMode::CheckAndDelete)
    }

    /// Returns the fence of the run's lock, or a read-only one for a task that only checks. A task that changes something may do
    /// so only while the run has the lock of the resource's own stack.
    fn fence(&self, bucket: &Arc<dyn Bucket>) -> Arc<dyn Fence> {
        if self.is_read_only() {
            return Arc::new(ReadOnly);
        }
        Arc::new(LockFence::new(bucket.clone(), self.deps.services.clock.clone(), self.key.clone(), self.run.clone()))
    }

    /// Returns the task's row. A task that may change something ends here, to be repeated, if its fence is closed. Reads both at
    /// the same time, because most tasks are only these two short reads and one call.
    async fn read_lock_and_row(&self, bucket: &dyn Bucket, fence: &dyn Fence) -> Attempt<Row> {
        let blank = self.blank();
        // After a stop, Ebb still has to find out which deletes have ended, whatever the parameter says by now.
        let schemas = if self.is_read_only() { Schemas::ALL } else { self.deps.guardrails.schemas };
        let (open, row) = tokio::join!(
            async { if self.is_read_only() { Ok(()) } else { fence.check().await } },
            row::read(&blank, bucket, self.key, self.logical_id, self.task, self.run, schemas)
        );
        open.map_err(|closed| Box::new(after(blank, Duration::from_secs(5)).because(closed.reason, &closed.message)))?;
        row
    }

    /// The resource of the row, unless the state, the request or a guardrail forbids its delete.
    fn allowed_resource(&self, row: &Row) -> Attempt<Resource> {
        let Job { run, key, deps, .. } = *self;
        let blank = self.blank();
        let mut resource = row::check(&blank, row, key, run, deps)?;
        record_set_group::remove_members(&mut resource.properties, &self.task.staying_records);
        // No guardrail may prevent a stopped run from finding out what it has deleted.
        if !self.is_read_only() {
            row::check_guardrails(&blank, row, key, run, deps)?;
        }
        Ok(resource)
    }

    /// Returns the provider's context for this task, with a read-only fence.
    fn context<'a>(&'a self, inventory: &'a StoredInventory<'_>, own_contents: Option<usize>) -> Context<'a> {
        let task = self.task;
        Context {
            run: self.run,
            started_at: task.started_at,
            deployed_at: task.deployed_at,
            parent_stays: task.parent_stays,
            own_contents,
            whole_goes: task.whole_goes,
            own_entries_only: task.own_entries_only,
            protection_stays: task.protection_stays,
            own_workloads: task.own_workloads.as_deref(),
            inventory,
            snapshots: task.snapshots,
            callback_context: &task.callback_context,
            fence: &ReadOnly,
            clock: &*self.deps.services.clock,
            soft_deadline: self.started + SOFT_BUDGET,
        }
    }

    /// Ends the task if its leftover is gone, protected or someone else's by now, or if AWS cannot tell. Runs in the check, and
    /// again right before the delete: no lock prevents others from adopting a leftover in between.
    async fn check_leftover(&self, subject: Subject<'_>, row: &Row, bucket: &dyn Bucket) -> Attempt<()> {
        let has_begun = !self.task.is_preflight() && !self.task.callback_context.is_empty();
        if row.origin() != Some(Origin::Leftover) || self.task.mode == TaskMode::CheckExists || has_begun {
            return Ok(());
        }
        let Subject { provider, resource, ctx } = subject;
        let check =
            leftover::Check { provider, bucket, ctx: &ctx, guardrails: &self.deps.guardrails, admitted: &self.task.admitted };
        match with_fence(Arc::new(ReadOnly), Box::pin(check.judge(resource))).await {
            Some(leftover::Stop { preflight, is_adopted }) => {
                Err(Box::new(TaskResult { is_adopted, ..preflight_result(self.blank(), resource, preflight) }))
            }
            None => Ok(()),
        }
    }

    /// Ends the task if the protect tag, or a doubt about it, stops the delete. Ebb neither empties nor deletes data that has the
    /// protect tag in AWS.
    async fn check_protect_tag(&self, subject: Subject<'_>) -> Attempt<()> {
        if self.task.mode == TaskMode::CheckExists {
            return Ok(());
        }
        let Subject { provider, resource, ctx } = subject;
        let check = protect_tag::check(provider, resource, &ctx, &self.deps.guardrails, self.task.is_preflight());
        match with_fence(Arc::new(ReadOnly), check).await {
            Some(stop) if self.is_with_check() => Err(Box::new(preflight_result(self.blank(), resource, stop))),
            Some(stop) => Err(Box::new(protect_tag::instead_of_delete(self.blank(), resource, stop))),
            None => Ok(()),
        }
    }

    /// Ends the task if `delete-everything` may not delete this resource of a state, or if AWS cannot tell.
    async fn check_origin(&self, subject: Subject<'_>) -> Attempt<()> {
        let Job { run, task, .. } = *self;
        let Some(within) = run.options.made_within.filter(|_| task.needs_proof && self.is_with_check()) else { return Ok(()) };
        let questions = async {
            tokio::join!(made_within::doubt(subject, task.made, within), made_within::set_by_hand(subject, &task.admitted))
        };
        let stop = match with_fence(Arc::new(ReadOnly), questions).await {
            (Ok(Some(stays)), _) | (_, Ok(Some(stays))) => Preflight::Refuses { reason: stays.code, message: stays.why },
            (Err(error), _) | (_, Err(error)) => delete::after_error(error),
            (Ok(None), Ok(None)) => Preflight::Clear,
        };
        if stop == Preflight::Clear { Ok(()) } else { Err(Box::new(preflight_result(self.blank(), subject.resource, stop))) }
    }

    /// Fails the delete of a log group that AWS has made, if `delete-everything` cannot rule out that it is older than the pull
    /// request. The group then becomes a leftover.
    async fn check_date_of_logs(&self, subject: Subject<'_>) -> Attempt<()> {
        let is_log_group = LogGroup::row(self.run, self.logical_id).is_some() && !self.is_read_only();
        let Some(within) = self.run.options.made_within.filter(|_| is_log_group) else { return Ok(()) };
        let stays = match with_fence(Arc::new(ReadOnly), made_within::doubt_of_logs(subject, within)).await {
            Ok(None) => return Ok(()),
            Err(error) if error.kind == ErrorKind::AlreadyGone => return Ok(()),
            Ok(Some(stays)) => stays,
            Err(error) => WhyEntryStays::new(Code::NotChecked, format!("Ebb could not read its date: {error}")),
        };
        Err(Box::new(TaskResult { outcome: TaskOutcome::Failed, ..self.blank() }.because(stays.code, &stays.why)))
    }

    /// Ends a preflight check if the bucket or one of its objects is older than the stack, or if AWS cannot tell.
    async fn check_age_of_objects(&self, subject: Subject<'_>) -> Attempt<()> {
        if self.task.mode != TaskMode::Check {
            return Ok(());
        }
        match with_fence(Arc::new(ReadOnly), taken_over::check(subject, self.task.own_since)).await {
            Preflight::Clear => Ok(()),
            stop => Err(Box::new(preflight_result(self.blank(), subject.resource, stop))),
        }
    }

    /// Asks for deletion protection, data and blockers. A preflight check ends here, and so does a delete that they refuse.
    async fn check_guards_and_blockers(&self, subject: Subject<'_>) -> Attempt<()> {
        if !self.is_with_check() {
            return Ok(());
        }
        let Subject { provider, resource, ctx } = subject;
        let checked = with_fence(Arc::new(ReadOnly), delete::check(provider, resource, &ctx)).await;
        let Checked { preflight, blockers, bookmark } = checked;
        // The planner would take a delete with a callback context for one that has begun, and would not check it again.
        let callback_context = if self.task.is_preflight() { bookmark.map(CallbackContext::from) } else { None };
        let blockers = redacted(blockers, resource);
        let result = TaskResult { blockers, callback_context, ..preflight_result(self.blank(), resource, preflight) };
        let result = with_fence(Arc::new(ReadOnly), plan::complete(result, provider, resource, &ctx)).await;
        // A reason tells of a protection that the delete would switch off. Only the planner knows whether a bound run's plan shows it.
        let is_clear = result.outcome == TaskOutcome::Checked(Preflight::Clear) && result.reason.is_none();
        if is_clear && !self.task.is_preflight() { Ok(()) } else { Err(Box::new(result)) }
    }

    /// Returns a result for this task that says only that it is in progress.
    fn blank(&self) -> TaskResult {
        TaskResult::new(&self.task.id, self.task.step, TaskOutcome::InProgress)
    }

    /// Returns the result for something that could not be read, after which the task is tried again.
    fn unavailable(&self, run_error: &RunError) -> Box<TaskResult> {
        Box::new(unavailable(self.blank(), run_error))
    }
}
