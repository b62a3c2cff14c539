//! At the end of a run that leaves resources: says what each of them would block if a request retained it. For example, the
//! delete of a database has failed. If the next request retained only the database, its subnets would still stay in the state. So
//! the offer to retain the database names the subnets, too, and that one input deletes the stack's state.

use std::collections::BTreeSet;

use ebb_model::Code;

use super::plan_state::PlanState;
use crate::Status;
use crate::needs::{Cause, HowItStays, Survivor, walk};

/// A request can retain only a hundred resources, so it is enough to look at the first ones.
const MOST: usize = 400;

/// Sets `held_if_retained` for the resources that the run leaves or that have failed before, and for what those would block.
pub(super) fn note(state: &mut PlanState<'_>) {
    let may_fail = |node: usize| state.record.remains.failed_before.contains(state.id(node));
    let left = state.rows().filter(|&(node, row)| row.guard().is_some() || is_left(row.status) || may_fail(node));
    let mut next: Vec<usize> = left.map(|(node, _)| node).collect();
    // The last one is taken first. The advice begins with the causes, in the order of their IDs.
    next.sort_by_key(|&node| std::cmp::Reverse((state.status(node) == Some(Status::Blocked), state.id(node))));
    let mut seen = BTreeSet::new();
    while seen.len() < MOST
        && let Some(node) = next.pop()
    {
        if seen.insert(node) {
            let held = &held_by(state, node) | &needed_by_guarded(state, node);
            let ids = held.iter().map(|&held| state.id(held).to_owned()).collect();
            if let Some(row) = state.row_mut(node) {
                row.stay.held_if_retained = ids;
            }
            next.extend(held);
        }
    }
}

fn is_left(status: Status) -> bool {
    matches!(status, Status::Failed | Status::Skipped | Status::Blocked)
}

/// What has stayed so that a guarded resource continues to work. CDK's helper that empties a bucket stays with the bucket, but no
/// one calls it again, so its handler and that one's role are not needed.
fn needed_by_guarded(state: &PlanState<'_>, node: usize) -> BTreeSet<usize> {
    if !state.row(node).is_some_and(|row| row.has_reason(Code::Guarded)) {
        return BTreeSet::new();
    }
    let row = |node: usize| &state.graph.nodes()[node].row;
    let is_emptier =
        |node: usize| ebb_catalog::helpers::emptied_target(&row(node).resource_type, &row(node).properties).is_some();
    let is_needed = |node: usize| state.status(node) != Some(Status::Deleted) && !is_emptier(node);
    let stays = walk(&state.links, &[Survivor { node, cause: Cause::Guard }], HowItStays::Held, is_needed);
    let is_blocked = |node: &usize| state.status(*node) == Some(Status::Blocked) && !row(*node).is_nested_stack();
    stays.into_iter().map(|stay| stay.node).filter(is_blocked).collect()
}

/// Returns what would stay in the state if a request retained `node`.
/// It does not list what Ebb retains with the resource by itself, but what that blocks.
fn held_by(state: &PlanState<'_>, node: usize) -> BTreeSet<usize> {
    let can_stay = |node: usize| state.status(node).is_some_and(|status| !matches!(status, Status::Deleted | Status::Retained));
    let mut survivors = vec![Survivor { node, cause: Cause::Request }];
    for (effect, cause) in [(HowItStays::Fate, Cause::Request), (HowItStays::Retained, Cause::Policy)] {
        let stays = walk(&state.links, &survivors, effect, can_stay);
        survivors.extend(stays.into_iter().map(|stay| Survivor { node: stay.node, cause }));
    }
    let is_open = |node: usize| can_stay(node) && survivors.iter().all(|survivor| survivor.node != node);
    walk(&state.links, &survivors, HowItStays::Held, is_open).into_iter().map(|stay| stay.node).collect()
}
