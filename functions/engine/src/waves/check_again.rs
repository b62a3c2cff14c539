//! When a check that had no result is made again, and when Ebb gives up and refuses the stack.
//!
//! A throttle says nothing about a resource. In a sweep, it usually means that other teardowns use the same quota of the account,
//! so Ebb waits for it much longer than for a service that does not answer.
//!
//! A listing that takes many calls continues where it was interrupted, and the time starts again whenever it advances.

use std::time::Duration;

use ebb_model::{Instant, Preflight, Reason};
use serde_json::Value;

use super::polling::spread;
use super::results::is_throttled;
use crate::{ResourceRecord, RunRecord, TaskOutcome, TaskResult};

/// The time between two tries of a check that AWS did not answer, and how long Ebb tries.
pub(super) const CHECK_AGAIN: Duration = Duration::from_secs(15);
const NO_ANSWER: Duration = Duration::from_mins(2);
/// The shortest time between two tries of a throttled check, and how long Ebb tries.
const AFTER_THROTTLE: Duration = Duration::from_secs(5);
const THROTTLED: Duration = Duration::from_mins(15);
/// How long Ebb asks again for a throttled list of snapshots or other data.
const LIST_THROTTLED: Duration = Duration::from_mins(5);

/// Returns the results, with those that have a list error turned into checks without a result while there is time.
/// A check that only lacks such a list counts as one without a result for a while. Then it counts as it is, which retains the key.
/// That happens before [`schedule`] would give up, so no list refuses a stack.
pub(super) fn after_list_errors(record: &RunRecord, results: &[TaskResult]) -> Vec<TaskResult> {
    let mut results = results.to_vec();
    for result in &mut results {
        let Some((reason, row)) = result.list_error.take().zip(record.resources.get(&result.id)) else { continue };
        let waited = if row.is_unchecked() { record.at - row.check.unknown_since } else { Duration::ZERO };
        let limit = if is_throttled(&reason) { LIST_THROTTLED } else { NO_ANSWER };
        if waited < limit {
            let message = "AWS did not list its snapshots and backups".to_owned();
            result.outcome = TaskOutcome::Checked(Preflight::Unknown { reason, message });
            result.other_copies = None;
            result.key_use = None;
        }
    }
    results
}

/// Plans the next try of a check that had no result because of `reason`. Returns whether there is time for that try.
/// `bookmark` is where the check was interrupted in a long list. If it has moved, the time limit starts again.
pub(super) fn schedule(row: &mut ResourceRecord, reason: &Reason, bookmark: Option<&Value>, run_id: &str, at: Instant) -> bool {
    let has_advanced = bookmark.is_some() && bookmark != row.delete.callback_context.provider.as_ref();
    if has_advanced {
        row.delete.callback_context.provider = bookmark.cloned();
    }
    if has_advanced || !row.is_unchecked() {
        row.check.unknown_since = at;
    }
    let waited = at - row.check.unknown_since;
    // Each run gets another delay, so that the runs of a sweep take turns. The checks of one run get the same delay, so that
    // they are in one wave again and share their reads.
    let delay = if has_advanced || is_throttled(reason) { spread(run_id, at, AFTER_THROTTLE + waited / 10) } else { CHECK_AGAIN };
    row.delete.next_poll_at = at + delay;
    // Otherwise a single fault of AWS would refuse a stack whose check has been throttled for two minutes.
    let was_throttled = matches!(&row.check.result, Some(Preflight::Unknown { reason, .. }) if is_throttled(reason));
    let limit = if was_throttled || is_throttled(reason) { THROTTLED } else { NO_ANSWER };
    row.delete.waits_until = row.check.unknown_since + limit;
    waited < limit
}
