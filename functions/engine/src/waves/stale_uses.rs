//! Asks AWS once more before a use of a resource refuses the stack.
//!
//! For example, a sweep deletes a preview whose role has the platform's policy, and checks the platform right away. IAM can still
//! list the role. EC2 lags, too: <https://docs.aws.amazon.com/ec2/latest/devguide/eventual-consistency.html>
//!
//! A dry run asks again, too. With `skipGuarded`, the first answer counts.

use std::time::Duration;

use ebb_model::{Code, Instant, Preflight};

use super::plan_state::PlanState;
use crate::ResourceRecord;

/// The time that AWS gets to catch up.
const WAIT: Duration = Duration::from_secs(10);

/// Plans a second check if the first one finds a use, and clears the next poll for any other definite `result`. Call it while the
/// row still has the result before.
pub(super) fn note(row: &mut ResourceRecord, result: &Preflight, at: Instant) {
    if !matches!(result, Preflight::Unknown { .. }) {
        // Every later check comes after a wait, also one that follows a throttle.
        let is_first = row.check.result.is_none();
        row.delete.next_poll_at = if is_first && is_use(row, result) { at + WAIT } else { Instant::EPOCH };
    }
}

/// The resources to check once more. There are none if the answers cannot change whether the stack is refused.
pub(super) fn to_confirm(state: &PlanState<'_>) -> Vec<usize> {
    if state.record.run.options.skip_guarded {
        return Vec::new();
    }
    let mut nodes = Vec::new();
    for (node, row) in state.rows().filter(|(_, row)| row.guard().is_some()) {
        if !row.check.result.as_ref().is_some_and(|result| is_use(row, result)) {
            return Vec::new();
        }
        if row.delete.next_poll_at.is_set() {
            nodes.push(node);
        }
    }
    nodes
}

/// Says whether the check refuses the delete with `NotEmpty`, for a type that can have blockers.
fn is_use(row: &ResourceRecord, result: &Preflight) -> bool {
    matches!(result, Preflight::Refuses { reason: Code::NotEmpty, .. }) && ebb_catalog::has_blockers(&row.resource_type)
}
