//! Handles resources that another stack records, too. Ebb does not delete them, and calls nothing that empties or configures
//! them.
//!
//! They come last. First, this stack's state records that the stack gives the resource up. Then Ebb reads the neighbours again:
//! if one still records the resource, this state removes its record; if none does, Ebb deletes the resource. If two teardowns run
//! at the same time, at least one of them sees that the other has given the resource up, so the resource neither stays without a
//! record nor is deleted while a stack needs it.
//!
//! For example, `Blue` and `Green` both record the bucket `assets`. The teardown of `Blue` removes the bucket from its state and
//! leaves it in AWS. The later teardown of `Green` finds no other record, and deletes it.

use std::collections::BTreeMap;

use ebb_model::cdkd::bucket_folder::DEPLOYMENT;
use ebb_model::{Code, text};

use super::along::{Ending, retain_with};
use crate::needs::{Cause, HowItStays, Survivor, walk};
use crate::neighbours::Neighbour;
use crate::retention::indexed_run::IndexedRun;
use crate::stored::record::{Shared, SharedStage};
use crate::{ResourceRecord, Status};

/// Records which resources the neighbours have, too. `found` has all of them by `stack/LogicalId`. A resource whose delete has
/// begun does not change.
pub(crate) fn share(state: &mut IndexedRun<'_>, found: &BTreeMap<String, Neighbour>) {
    if found.is_empty() && state.rows().all(|(_, row)| row.stay.shared.is_none()) {
        return;
    }
    for &node in state.graph.by_id() {
        update(state, node, found.get(state.id(node)));
    }
    let recorded = Vec::from_iter(state.graph.by_id().iter().copied().filter(|&node| found.contains_key(state.id(node))));
    let (shared, mut retained): (Vec<usize>, Vec<usize>) = recorded.into_iter().partition(|&node| state.is_shared(node));
    // A resource that is retained for another cause is not handed over. But the other stack uses it, so what it needs stays, too.
    retained.retain(|&node| state.is_retained(node));
    for &node in &retained {
        if let Some(row) = state.row_mut(node) {
            row.stay.is_recorded_twice = true;
        }
    }
    shared.iter().for_each(|&whole| hand_over_parts(state, whole));
    let causes = shared.into_iter().map(|node| (node, Cause::Shared));
    for (node, cause) in causes.chain(retained.into_iter().map(|node| (node, Cause::Neighbour))) {
        let Neighbour { name, is_certain } = &found[state.id(node)];
        let (cause, ending, why) = match is_certain {
            true => (cause, Ending::NEEDED, format!("{name} records it, too")),
            false => (Cause::Occupied, Ending::OCCUPIED, format!("{name} may record it, too")),
        };
        retain_with(state, Survivor { node, cause }, &why, ending);
    }
}

/// Settles the shared resources as the end of the run would, if the neighbours stay as they are.
pub(crate) fn foresee(state: &mut IndexedRun<'_>) {
    for &node in state.graph.by_id() {
        let Some(shared) = state.row(node).and_then(|row| row.stay.shared.as_ref()) else { continue };
        let name = shared.with.clone();
        update(state, node, Some(&Neighbour { name: name.clone(), is_certain: true }));
        if state.status(node) == Some(Status::Waiting) {
            decide(state, node, &name);
        }
    }
}

/// Notes which `neighbour` records the resource, if any, and settles the resource if that is already possible. A resource whose
/// delete has begun does not change.
fn update(state: &mut IndexedRun<'_>, node: usize, neighbour: Option<&Neighbour>) {
    let has_not_begun = |resource: &&mut ResourceRecord| resource.status == Status::Waiting || resource.check.is_in_flight;
    let Some(resource) = state.row_mut(node).filter(has_not_begun) else { return };
    let stage = resource.stay.shared.as_ref().map(|shared| shared.stage).unwrap_or_default();
    resource.stay.shared = neighbour.map(|neighbour| Shared { with: neighbour.name.clone(), stage, part_of: None });
    // The result of its preflight check is not applied yet. The next check of the neighbours decides.
    if resource.check.is_in_flight {
        return;
    }
    let Some(Neighbour { name, is_certain }) = neighbour else { return };
    if !is_certain {
        state.settle(node, Status::Blocked, Code::Shared, format!("{name} may record it, too"));
    } else if state.graph.nodes()[node].row.resource_type == DEPLOYMENT {
        leave(state, node, format!("its files stay, because {name} deploys into its folder, too"));
    } else if ebb_catalog::is_custom_resource(&state.graph.nodes()[node].row.resource_type) {
        // Its handler would empty the neighbour's bucket.
        leave(state, node, format!("its handler is not called, because {name} records the bucket, too"));
    } else if stage == SharedStage::GivenUp {
        decide(state, node, name);
    }
}

/// Retains a resource that a neighbour still records after this stack has given it up. Usually its row leaves this state. But if
/// it uses other resources of this stack, or has parts that only this stack records, its row stays, so that the next run knows
/// why those must stay, too.
fn decide(state: &mut IndexedRun<'_>, node: usize, neighbour: &str) {
    let used = staying(state, node, HowItStays::Held);
    let reason = format!("{neighbour} records it, too");
    let has_parts = staying(state, node, HowItStays::Retained).into_iter().any(|part| !state.is_shared(part));
    if used.is_empty() && !has_parts {
        return leave(state, node, reason);
    }
    state.settle(node, Status::Retained, Code::Shared, reason);
    let by = text::display(state.id(node));
    for other in used {
        if state.status(other) == Some(Status::Waiting) {
            state.settle(other, Status::Blocked, Code::Shared, format!("used by {by}, which {neighbour} records, too"));
        }
    }
}

/// Leaves the resource in AWS and removes its record from this state.
fn leave(state: &mut IndexedRun<'_>, node: usize, reason: String) {
    state.settle(node, Status::Retained, Code::Shared, reason);
    if let Some(shared) = state.row_mut(node).and_then(|resource| resource.stay.shared.as_mut()) {
        shared.stage = SharedStage::Left;
    }
}

/// Leaves the policies and notifications of a shared resource to the other stack, too.
fn hand_over_parts(state: &mut IndexedRun<'_>, whole: usize) {
    let known = state.row(whole).filter(|row| row.status != Status::Blocked).and_then(|row| row.stay.shared.as_ref());
    let Some(with) = known.map(|shared| shared.with.clone()) else { return };
    let whole_id = text::display(state.id(whole));
    let reason = format!("a part of {whole_id}, which {with} records, too, so it stays until that is deleted");
    for part in staying(state, whole, HowItStays::HandedOver) {
        let Some(row) = state.row_mut(part).filter(|row| row.status == Status::Waiting && row.stay.shared.is_none()) else {
            continue;
        };
        row.stay.shared = Some(Shared { with: with.clone(), stage: SharedStage::default(), part_of: Some(whole_id.clone()) });
        // During the preflight check of the whole, nothing is decided yet.
        if state.status(whole) != Some(Status::InFlight) {
            leave(state, part, reason.clone());
        }
    }
}

/// Returns the resources that stay with the shared resource `node` in the way that `effect` says.
fn staying(state: &IndexedRun<'_>, node: usize, effect: HowItStays) -> Vec<usize> {
    let stays = walk(&state.links, &[Survivor { node, cause: Cause::Shared }], effect, |_| true);
    stays.into_iter().map(|stay| stay.node).collect()
}
