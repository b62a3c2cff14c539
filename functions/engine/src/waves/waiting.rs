//! Which workers of a wave wait for their deletes. That saves waves, but a wave ends only with its slowest worker.

use std::collections::BTreeMap;
use std::time::Duration;

use ebb_catalog::Method;
use ebb_model::{Instant, ProvisionedBy};

use super::blocking::BlockingState;
use super::plan_state::PlanState;
use super::polling::{max_wait, poll_delay};
use crate::Node;
use crate::critical_path::SHORT_RUN;
use crate::graph::final_snapshot;

/// How many workers may wait at the same time. Each of them calls AWS several times a second.
const MOST: usize = 5;

/// The deletes whose workers wait, and for how long at most.
pub(super) type Waits = BTreeMap<usize, Duration>;

/// Chooses the deletes whose workers wait in this wave, and for how long at most.
/// `ready` begin in this wave. At `next_start`, a rate limit lets the next delete begin.
pub(super) fn waits(state: &PlanState<'_>, ready: &[usize], blocking: &[BlockingState], next_start: Option<Instant>) -> Waits {
    let at = state.record.at;
    let running: Vec<usize> =
        state.rows().filter(|(_, row)| row.is_polled()).map(|(n, _)| n).chain(ready.iter().copied()).collect();
    let elapsed = |n| state.row(n).filter(|row| row.delete.started_at.is_set()).map_or_default(|row| at - row.delete.started_at);
    // After an error, only another call helps.
    let has_error = |&n: &usize| state.row(n).is_none_or(|row| row.reason.is_some());
    let type_of = |n: usize| state.graph.nodes()[n].row.resource_type.as_str();
    let mut limit = next_start.map_or(Duration::MAX, |next_start| Duration::from_secs((next_start - at).as_secs()));
    let mut waiting = Vec::new();
    if running.len() <= MOST
        && !running.iter().any(has_error)
        && !ready.iter().any(|&n| must_be_recorded(&state.graph.nodes()[n]))
    {
        waiting = before_all_others(state, &running, blocking);
    }
    if waiting.is_empty() && ready.is_empty() {
        waiting.extend(state.critical_path.first(running.iter().copied()).filter(|n| !has_error(n)));
        // Another delete may end first. In a short run, that is worth a wave for each poll.
        let run = at - state.record.started_at;
        if state.critical_path.longest().max(run.as_secs_f64()) < SHORT_RUN {
            limit = limit.min(poll_delay(run));
        }
    }
    waiting
        .into_iter()
        .map(|n| (n, max_wait(type_of(n), elapsed(n)).min(limit)))
        .filter(|&(_, wait)| wait > Duration::ZERO)
        .collect()
}

/// Whether the answer to the first call can have something that a stop must not lose: a final snapshot or the token of a request.
fn must_be_recorded(node: &Node) -> bool {
    let row = &node.row;
    let entry = ebb_catalog::find(&row.resource_type);
    let has_token = matches!(entry.method, Method::CloudControl | Method::CustomResource)
        || row.provisioned_by == ProvisionedBy::CloudControl;
    has_token || entry.snapshot.is_some() || final_snapshot::is_taken_anyway(node)
}

/// The running deletes that have to end before any other delete can begin.
fn before_all_others(state: &PlanState<'_>, running: &[usize], blocking: &[BlockingState]) -> Vec<usize> {
    let graph = state.graph;
    let is_later = |n: &usize| blocking[*n] == BlockingState::Open && !running.contains(n);
    let needed = running.iter().flat_map(|&n| graph.later(n));
    let next: Vec<usize> = needed.filter(|n| is_later(n) && !graph.earlier(*n).any(|by| is_later(&by))).collect();
    running.iter().copied().filter(|n| next.iter().all(|&next| graph.earlier(next).any(|by| by == *n))).collect()
}
