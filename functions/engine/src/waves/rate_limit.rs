//! Lets a delete wait if it would exceed a quota of the account. For example, API Gateway allows one `DeleteRestApi` in 30
//! seconds, so the second API of a stack starts that long after the first.

use std::collections::HashMap;
use std::time::Duration;

use ebb_model::Instant;

use super::plan_state::PlanState;

/// Removes deletes that exceed a quota from the end of `free`. Returns when the next of them may begin.
pub(super) fn hold_back(state: &PlanState<'_>, free: &mut Vec<usize>) -> Option<Instant> {
    let at = state.record.at;
    let limit_of =
        |n: usize| state.critical_path.entries[n].rate_limit.map(|limit| (limit, Duration::from_secs(u64::from(limit.seconds))));
    // For each quota: when the deletes that still count began, the oldest first.
    let mut began: HashMap<&str, Vec<Instant>> = HashMap::new();
    for (n, row) in state.rows().filter(|(_, row)| row.delete.started_at.is_set()) {
        let Some((limit, period)) = limit_of(n) else { continue };
        // A throttled delete counts from its next try.
        let slot = if row.delete.accepted_at.is_set() {
            row.delete.accepted_at
        } else {
            row.delete.started_at.max(row.delete.next_poll_at)
        };
        began.entry(limit.key).or_default().extend((slot + period > at).then_some(slot));
    }
    began.values_mut().for_each(|began| began.sort_unstable());
    let mut next = Vec::new();
    free.retain(|&n| {
        let Some((limit, period)) = limit_of(n) else { return true };
        let began = began.entry(limit.key).or_default();
        let fits = began.len() < limit.deletes;
        if fits {
            began.push(at)
        } else {
            next.push(began[began.len() - limit.deletes] + period)
        }
        fits
    });
    next.into_iter().min()
}
