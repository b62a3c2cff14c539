//! Updates the record with the results of a wave.

use std::collections::HashMap;
use std::time::Duration;

use ebb_model::{Caution, Code, Instant, Preflight, Progress, Reason, text};

use super::check_again::{self, CHECK_AGAIN};
use super::plan_state::PlanState;
use super::polling::{poll_delay, spread};
use super::{DRAIN, bound, cloudformation, helpers, last_call, stale_uses};
use crate::delete::not_checked;
use crate::retention::after_calls;
use crate::{RunRecord, Status, TaskOutcome, TaskResult};

/// How often the worker of a resource may crash. After one more crash, the resource has failed.
const MAX_CRASHES: u32 = 3;
/// How long the run waits, with its lock, for Lambda to start the workers of its preflight checks.
const NOT_STARTED: Duration = Duration::from_hours(1);

/// Applies each result once: it counts only for a resource that is in flight, and only in the step that it belongs to. Returns
/// the deletes that are in progress.
pub(super) fn apply(state: &mut PlanState<'_>, asked: u64, results: &[TaskResult]) -> Vec<usize> {
    let answers: HashMap<&str, &TaskResult> = results.iter().filter(|r| r.step == asked).map(|r| (r.id.as_str(), r)).collect();
    let in_flight: Vec<usize> = state.with_status(Status::InFlight).map(|(n, _)| n).collect();
    let mut in_progress = Vec::new();
    let mut owned = Vec::new();
    for node in in_flight {
        let id = state.id(node);
        // If the wave ended without a result for it, it is unknown what its worker did.
        let lost = TaskResult::new(id, asked, TaskOutcome::InProgress).because(Code::WorkerCrashed, "no answer");
        let result = answers.get(id).copied().unwrap_or(&lost);
        cloudformation::note_doubt(state, node, result);
        in_progress.extend(apply_one(state, node, result));
        set_end(state, node, result.ended_at);
        owned.extend(result.owned.clone());
    }
    // Only now, because the own checks of these resources can be in the same wave.
    for owned in &owned {
        cloudformation::refuse_owned(state, owned);
    }
    in_progress
}

/// Sets the end of a settled resource to the worker's time, kept between its start and this plan.
/// A wave can end long after one of its deletes. The end of a delete is when its worker saw it.
fn set_end(state: &mut PlanState<'_>, node: usize, ended_at: Instant) {
    let at = state.record.at;
    if let Some(row) = state.row_mut(node).filter(|row| row.status.is_settled() && ended_at.is_set()) {
        row.delete.ended_at = ended_at.max(row.delete.started_at).min(at);
    }
}

/// Records the result of one node's check or delete, and changes its status. Returns the node if its delete is still in progress.
fn apply_one(state: &mut PlanState<'_>, node: usize, result: &TaskResult) -> Option<usize> {
    let crashed = result.reason.as_ref().is_some_and(|reason| *reason == Code::WorkerCrashed);
    let resource = state.row_mut(node)?;
    resource.delete.took += result.took;
    resource.delete.max_wait = Duration::ZERO;
    if result.blockers.is_some() || matches!(result.outcome, TaskOutcome::Checked(_)) {
        resource.check.blockers = result.blockers.clone().unwrap_or_default();
    }
    let was_preflight = std::mem::take(&mut resource.check.is_in_flight);
    if was_preflight || matches!(result.outcome, TaskOutcome::Checked(_)) {
        // The delete has not begun: its time and its wave count from the first call.
        (resource.delete.started_at, resource.delete.wave) = (Instant::EPOCH, 0);
    }
    resource.delete.crashes += u32::from(crashed);
    let is_last = crashed && resource.delete.crashes > MAX_CRASHES;
    if (crashed || result.retry > 0) && !was_preflight {
        drain(state.record);
    }
    if is_last {
        state.settle(node, Status::Failed, Code::WorkerCrashed, "its worker crashed four times");
        return None;
    }
    if was_preflight || matches!(result.outcome, TaskOutcome::Checked(_)) {
        if !crashed {
            checked(state, node, result);
            bound::note_protection(state, node, result);
        }
        state.set(node, Status::Waiting);
        return None;
    }
    let resource = state.row_mut(node)?;
    resource.reason.clone_from(&result.reason);
    resource.message = result.message.as_deref().map(text::display);
    resource.delete.final_snapshot.clone_from(&result.final_snapshot);
    resource.delete.remedy = result.remedy;
    resource.delete.last_error = last_error(result, resource.delete.last_error.take());
    if let Some(context) = &result.callback_context {
        resource.delete.callback_context.clone_from(context);
    }
    if helpers::defer(state, node, result)
        || helpers::defer_part(state, node, result)
        || after_calls::retain_skipped_remnant(state, node, result)
    {
        return None;
    }
    match result.outcome {
        TaskOutcome::Deleted => {
            state.row_mut(node)?.delete.already = result.already;
            let unlisted = state.row(node)?.check.blockers.warning_of_unlisted(state.id(node));
            state.record.warn_all(Caution::NotDeleted, unlisted);
            if state.row(node)?.delete.own_entries_only
                && let Some(note) = result.message.as_deref().filter(|note| *note != Progress::OWN_ENTRIES_REMOVED)
            {
                let warning = format!("{}: {note}", state.id(node));
                state.record.warn(Caution::NotDeleted, &warning);
            }
            state.set(node, Status::Deleted);
        }
        TaskOutcome::Skipped => state.set(node, Status::Skipped),
        // It ends like a resource for which a check has found the same.
        TaskOutcome::Failed if state.row(node)?.has_reason(Code::NotInPlan) => {
            state.set(node, Status::Waiting);
            state.set(node, Status::Blocked);
        }
        TaskOutcome::Failed => {
            let called_at = if result.ended_at.is_set() { result.ended_at - result.took } else { state.record.at };
            last_call::fail(state, node, called_at);
        }
        TaskOutcome::Checked(_) => {}
        TaskOutcome::InProgress => {
            state.set(node, Status::InProgress);
            poll_later(state, node, result);
            return Some(node);
        }
    }
    None
}

/// Returns the last error of AWS of a delete in progress, which may be the `earlier` one, or `None` for any other outcome.
/// A throttle says nothing about the resource, so it does not replace an earlier error.
fn last_error(result: &TaskResult, earlier: Option<String>) -> Option<String> {
    if result.outcome != TaskOutcome::InProgress {
        return None;
    }
    let said = match &result.reason {
        Some(reason @ Reason::Aws(_)) if !is_throttled(reason) => {
            Some(format!("{reason}: {}", result.message.as_deref().unwrap_or_default()))
        }
        _ => result.last_error.clone(),
    };
    said.map(|said| text::display(&said)).or(earlier)
}

/// Decides when a delete in progress is polled again, or tried again after an error.
fn poll_later(state: &mut PlanState<'_>, node: usize, result: &TaskResult) {
    let (at, id, timeout) = (state.record.at, state.id(node), state.timeout(node));
    let Some(resource) = state.row_mut(node) else { return };
    let is_unavailable = result.reason.as_ref().is_some_and(|reason| *reason == Code::Unavailable);
    resource.check.unknown_since = match resource.check.unknown_since {
        since if is_unavailable && !since.is_set() => at,
        since if is_unavailable => since,
        _ => Instant::EPOCH,
    };
    let has_begun = result.reason.as_ref().is_none_or(|reason| !is_throttled(reason));
    if !resource.delete.accepted_at.is_set() && has_begun {
        resource.delete.accepted_at = resource.delete.started_at.max(resource.delete.next_poll_at);
    }
    let delay = poll_delay(at - resource.delete.started_at);
    let delay = match result.callback_delay {
        // There is more work at once, such as the next page of a bucket.
        Some(Duration::ZERO) => Duration::ZERO,
        asked if !has_begun => spread(id, at, asked.unwrap_or_default().max(delay)),
        Some(asked) if result.reason.is_some() => asked.max(delay),
        _ => delay,
    };
    let times_out = resource.delete.accepted_at + timeout;
    resource.delete.next_poll_at = at + delay;
    // The last poll comes at the timeout, not minutes later.
    if resource.delete.accepted_at.is_set() && at < times_out {
        resource.delete.next_poll_at = resource.delete.next_poll_at.min(times_out);
    }
}

/// Whether AWS refused the call because the account makes too many calls.
pub(super) fn is_throttled(reason: &Reason) -> bool {
    match reason {
        Reason::Ebb(code) => *code == Code::WorkerNotStarted,
        Reason::Aws(code) => ebb_catalog::THROTTLES.contains(&code.as_str()),
    }
}

/// Delays the end of the run until `DRAIN` after this plan.
/// The run must not end while a call that crashed or was retried may still be running.
fn drain(record: &mut RunRecord) {
    record.drain_until = record.drain_until.max(record.at + DRAIN);
}

/// Records the result of a preflight check. A check without a result is repeated for a while, and then counts as a refusal.
fn checked(state: &mut PlanState<'_>, node: usize, result: &TaskResult) {
    let at = state.record.at;
    // A pause does not count.
    let begun_at = state.record.started_at.max(state.record.checks_from);
    let run_id = state.record.run.run_id.clone();
    let Some(resource) = state.row_mut(node) else { return };
    let preflight = match &result.outcome {
        TaskOutcome::Checked(Preflight::Unknown { reason, message }) => {
            let bookmark = result.callback_context.as_ref().and_then(|context| context.provider.as_ref());
            no_result(reason, message, check_again::schedule(resource, reason, bookmark, &run_id, at))
        }
        TaskOutcome::Checked(preflight) => preflight.clone(),
        // Lambda did not start the worker, so nothing was checked. The shorter time limit is for checks that were made.
        TaskOutcome::InProgress => {
            (resource.check.unknown_since, resource.delete.next_poll_at) = (at, at + CHECK_AGAIN);
            resource.delete.waits_until = begun_at + NOT_STARTED;
            let reason = result.reason.clone().unwrap_or(Code::WorkerNotStarted.into());
            let message = result.message.as_deref().unwrap_or_default();
            no_result(&reason, message, at - begun_at < NOT_STARTED)
        }
        // It cannot be addressed, so there is no call that could be refused.
        _ => Preflight::Clear,
    };
    if !matches!(preflight, Preflight::Unknown { .. }) {
        // Errors of the delete have their own time limit.
        (resource.check.unknown_since, resource.delete.waits_until) = (Instant::EPOCH, Instant::EPOCH);
        // The delete reads a list from its beginning, not from the bookmark of the check.
        resource.delete.callback_context.provider = None;
    }
    stale_uses::note(resource, &preflight, at);
    (resource.delete.crashes, resource.check.checked_at) = (0, at);
    resource.check.result = Some(preflight);
}

/// Returns the result of a check without an answer: `Unknown` while there is time for another try, and then a refusal.
fn no_result(reason: &Reason, message: &str, has_time: bool) -> Preflight {
    if has_time {
        return Preflight::Unknown { reason: reason.clone(), message: message.to_owned() };
    }
    not_checked(reason, &text::display(message))
}
