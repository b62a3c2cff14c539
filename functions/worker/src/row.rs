//! Reads a task's resource from the current state. If a large state has not changed since the plan, only the part with the
//! resource is read.

use std::time::Duration;

use ebb_engine::stored::record::LogGroup;
use ebb_engine::{Fate, RetainedCheck, Task, TaskMode, TaskOutcome, TaskResult};
use ebb_model::cdkd::state::{Schemas, is_journal_id};
use ebb_model::{Bucket, Code, Resource, Result, Row, Run, RunError, Scope, StackKey};
use ebb_store::cdkd::state_file::StateFile;
use ebb_store::cdkd::{journal, state_file};

use crate::Deps;
use crate::outcome::{after, unavailable};

/// The task's resource, or the result if there is none.
pub(crate) async fn read(
    blank: &TaskResult,
    bucket: &dyn Bucket,
    key: &StackKey,
    logical_id: &str,
    task: &Task,
    run: &Run,
    schemas: Schemas,
) -> Result<Row, Box<TaskResult>> {
    if let TaskMode::CheckRetained(RetainedCheck { probe: Some(probe), .. }) = &task.mode {
        return Ok(probe.row(logical_id, &task.resource_type));
    }
    if run.scope() == Scope::Leftovers {
        return match LogGroup::row(run, logical_id) {
            Some(log_group) => Ok(log_group),
            None => crate::leftover::read(blank, bucket, logical_id, task, run, schemas).await,
        };
    }
    let unread = |run_error: RunError| Box::new(unavailable(blank.clone(), &run_error));
    if let Some(row) = read_part(bucket, key, logical_id, task).await.map_err(unread)? {
        return Ok(row);
    }
    // A journal does not stand in for a state that someone has deleted during the run.
    let can_have_it =
        |file: &StateFile| !file.is_of_journal() || is_journal_id(logical_id) || LogGroup::row(run, logical_id).is_some();
    let file =
        state_file::read_accepting(bucket, key, Schemas::ALL).await.map_err(unread)?.filter(can_have_it).ok_or_else(|| {
            // The resource does not count as deleted. The planner finds out that the state is missing, and stops the run.
            after(blank.clone(), Duration::from_secs(5))
                .because(Code::StateNotFound, "the stack's state does not exist, so Ebb deletes nothing")
        })?;
    // Ebb's administrator may have withdrawn the schema since the run began.
    if let Some(why) = schemas.why_not("the state", file.doc.newer_schema()) {
        return Err(Box::new(TaskResult { outcome: TaskOutcome::Failed, ..blank.clone() }.because(Code::Guardrail, &why)));
    }
    file.doc.check_region(&key.region).map_err(unread)?;
    let doc = if is_journal_id(logical_id) { journal::add_to(bucket, key, file.doc).await.map_err(unread)? } else { file.doc };
    // No state records a log group that `deleteLogs` deletes.
    doc.row(logical_id).or_else(|| LogGroup::row(run, logical_id)).ok_or_else(|| {
        // The task was called twice, and the planner has already removed the resource from the state.
        let result = TaskResult { outcome: TaskOutcome::Deleted, already: true, ..blank.clone() };
        Box::new(result.because(Code::RecordGone, "the state does not contain it any more"))
    })
}

/// Reads the resource at the position in the task. `None` if the state has changed since the plan, which checked its region and
/// its format, or if something else is at that position.
async fn read_part(bucket: &dyn Bucket, key: &StackKey, logical_id: &str, task: &Task) -> Result<Option<Row>> {
    let Some(span) = &task.span else { return Ok(None) };
    let bytes = state_file::read_span(bucket, key, span).await?;
    let row = bytes.and_then(|bytes| Row::alone(&bytes, logical_id));
    Ok(row.filter(|row| row.shown_type() == task.resource_type))
}

/// Refuses a delete that a guardrail does not allow. The planner has checked the same, but the worker can be invoked without it,
/// and Ebb's administrator may have changed a parameter since.
pub(crate) fn check_guardrails(
    blank: &TaskResult,
    row: &Row,
    key: &StackKey,
    run: &Run,
    deps: &Deps,
) -> Result<(), Box<TaskResult>> {
    let allowed = deps.guardrails.check_run(run, &key.stack).and_then(|()| deps.guardrails.check_row(row));
    allowed.map_err(|refusal| {
        Box::new(TaskResult { outcome: TaskOutcome::Failed, ..blank.clone() }.because(Code::Guardrail, &refusal.message))
    })
}

/// The resource for the provider, or the result if this run must not delete it. The planner checks the same before the first
/// wave, but the state may have changed.
pub(crate) fn check(blank: &TaskResult, row: &Row, key: &StackKey, run: &Run, deps: &Deps) -> Result<Resource, Box<TaskResult>> {
    let failed = |reason: Code, message: &str| {
        Box::new(TaskResult { outcome: TaskOutcome::Failed, ..blank.clone() }.because(reason, message))
    };
    let role = run.target.as_ref().map(|target| target.role_arn.as_str());
    if let Some(reason) = deps.guardrails.self_protection(&run.bucket, role).reason(row) {
        return Err(failed(Code::OwnResource, reason));
    }
    // Ebb refuses a stack that records such a type before its first delete.
    if LogGroup::row(run, &row.logical_id).is_some() && deps.guardrails.denies_type(&row.resource_type) {
        return Err(failed(Code::Denied, "the parameter DenyTypes does not let Ebb delete log groups"));
    }
    let fate = match deps.guardrails.check_options(&run.stack, &run.options) {
        // Ebb's administrator may have withdrawn `deleteRetained` since the run began.
        Err(_) if Fate::recorded(row).is_retained() => Fate::recorded(row),
        _ => Fate::from_record(run, &key.stack, row),
    };
    match fate {
        Fate::Delete | Fate::Snapshot => {}
        Fate::Retain(why) => return Err(failed(why.code(), &why.message())),
    }
    row.to_resource(key, run.skips_snapshot(&key.stack, row)).map_err(|none| {
        let outcome = if none.is_skipped { TaskOutcome::Skipped } else { TaskOutcome::Failed };
        Box::new(TaskResult { outcome, ..blank.clone() }.because(none.code, none.reason))
    })
}
