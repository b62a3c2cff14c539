//! Retains a resource for what its own check has found in AWS. The rest of the stack is still deleted. A check says so with one
//! of three codes:
//!
//! - `StillNeeded`: something relies on it, so it must continue to work. For example, a preview has set the role with which
//!   API Gateway writes logs, and the region has another API. The setting is retained, and so is its role.
//! - `Retained`: there is a [doubt](super::doubts). For example, CloudFormation is still importing a bucket. The bucket is
//!   retained with its key, and no one calls the handler that would empty it.
//! - `TakenOver`: a bucket is [older than its stack](crate::older_cdkd::taken_over). It is retained as for a doubt.

use ebb_model::{Code, RequestOption};

use super::plan_state::PlanState;
use crate::needs::{Cause, HowItStays, Link, Survivor, walk};
use crate::{ResourceRecord, Status};

/// Retains each resource whose check has answered with one of the three codes. Returns whether it has retained anything. For
/// leftovers, [`super::leftovers`] does the same with the answer of any check.
pub(super) fn apply(state: &mut PlanState<'_>) -> bool {
    if state.record.run.is_of_leftovers() {
        return false;
    }
    let mut has_retained = false;
    for node in 0..state.graph.nodes().len() {
        let (code, why) = match state.row(node).and_then(ResourceRecord::guard) {
            Some((Code::StillNeeded, why)) => (Code::StillNeeded, why.to_owned()),
            Some((Code::Retained | Code::TakenOver, why)) => (Code::Retained, why.to_owned()),
            _ => continue,
        };
        retain(state, node, code, &why);
        has_retained = true;
    }
    has_retained
}

/// Retains `node`, what has to stay with it, and the custom resources whose handlers could empty it.
fn retain(state: &mut PlanState<'_>, node: usize, code: Code, why: &str) {
    let offer = state.record.run.offer(RequestOption::ConfirmResources.field(), ". With confirmResources, Ebb deletes it");
    state.settle(node, Status::Retained, code, format!("retained, because {why}{offer}"));
    let (cause, code_of_others) =
        if code == Code::Retained { (Cause::Policy, Code::HoldsRetained) } else { (Cause::Neighbour, code) };
    let stays = walk(&state.links, &[Survivor { node, cause }], HowItStays::Retained, |other| is_waiting(state, other));
    let handlers = state.links.from(node, Link::MayEmpty);
    let why = format!("stays with {}, which is retained", state.id(node));
    for other in stays.into_iter().map(|stay| stay.node).chain(handlers) {
        if is_waiting(state, other) {
            state.settle(other, Status::Retained, code_of_others, &why);
        }
    }
}

/// Says whether the resource still waits for its delete, and no other stack records it.
fn is_waiting(state: &PlanState<'_>, node: usize) -> bool {
    state.row(node).is_some_and(|row| row.status == Status::Waiting && row.stay.shared.is_none())
}
