//! Resources that another stack records, too. Ebb does not delete them, and calls nothing that empties or configures them.
//!
//! They come last. First, this stack's state records that the stack gives the resource up. Then Ebb reads the neighbours
//! again: if one still records the resource, this state removes its record; if none does, Ebb deletes the resource. If two
//! teardowns run at the same time, at least one of them sees that the other has given the resource up, so the resource neither
//! stays without a record nor is deleted while a stack needs it.

use std::collections::BTreeMap;

use serde_json::Value;

use super::blocking::BlockingState;
use super::critical_path::CriticalPath;
use super::plan_state::PlanState;
use crate::base::{json, text};
use crate::record::{Shared, SharedStage};
use crate::stays::neighbours::Neighbour;
use crate::{Code, Graph, ResourceRecord, RunRecord, Status};

/// Records which resources the neighbours have, too. `found` has all of them by `stack/LogicalId`. A resource whose delete has
/// begun does not change.
pub fn share(record: &mut RunRecord, graph: &Graph, critical_path: &CriticalPath, found: &BTreeMap<String, Neighbour>) {
    if found.is_empty() && record.resources.values().all(|resource| resource.shared.is_none()) {
        return;
    }
    let mut resources = std::mem::take(&mut record.resources);
    let mut state = PlanState::of(record, &mut resources, graph, critical_path);
    for &node in graph.by_id() {
        let neighbour = found.get(state.id(node));
        update(&mut state, node, neighbour);
    }
    let shared: Vec<usize> = graph.by_id().iter().copied().filter(|&node| is_shared(&state, node)).collect();
    for &node in graph.by_id() {
        keep_part(&mut state, node, &shared);
    }
    record.resources = resources;
}

/// Gives up every shared resource that nothing else has to be deleted before. Returns whether there was one: then the
/// neighbours must be read again after the state is written.
pub(super) fn give_up(state: &mut PlanState<'_>, blocking_states: &[BlockingState]) -> bool {
    let is_free = |&node: &usize| state.graph.needed_by(node).iter().all(|&by| blocking_states[by] != BlockingState::Open);
    let waiting = state.with_status(Status::Waiting).map(|(node, _)| node);
    let given_up: Vec<usize> = waiting.filter(|&node| is_shared(state, node)).filter(is_free).collect();
    for &node in &given_up {
        if let Some(shared) = state.row_mut(node).and_then(|resource| resource.shared.as_mut()) {
            shared.stage = SharedStage::GivenUp;
        }
    }
    !given_up.is_empty()
}

/// Whether a neighbour records the resource, as far as is known.
pub(super) fn is_shared(state: &PlanState<'_>, node: usize) -> bool {
    state.row(node).is_some_and(|resource| resource.shared.is_some())
}

fn update(state: &mut PlanState<'_>, node: usize, neighbour: Option<&Neighbour>) {
    let dry_run = state.record.run.dry_run;
    let has_not_begun = |resource: &&mut ResourceRecord| resource.status == Status::Waiting || resource.preflight;
    let Some(resource) = state.row_mut(node).filter(has_not_begun) else { return };
    let stage = resource.shared.as_ref().map(|shared| shared.stage).unwrap_or_default();
    resource.shared = neighbour.map(|neighbour| Shared { with: neighbour.name.clone(), stage });
    // The result of its preflight check is not applied yet. The next check of the neighbours decides.
    let Some(Neighbour { name, is_certain }) = neighbour.filter(|_| !resource.preflight) else { return };
    if !is_certain {
        state.settle(node, Status::Blocked, Code::Shared, format!("{name} may record it, too"));
    } else if ebb_types::is_custom_resource(&state.graph.nodes()[node].row.resource_type) {
        // Its handler would empty the neighbour's bucket.
        leave(state, node, format!("its handler is not called, because {name} records the bucket, too"));
    } else if dry_run || stage == SharedStage::GivenUp {
        decide(state, node, name);
    }
}

/// A neighbour still records the resource after this stack gave it up, so the resource stays. If it uses other resources,
/// these stay, too, and the state keeps all these records, so that the next run knows why.
fn decide(state: &mut PlanState<'_>, node: usize, neighbour: &str) {
    let used: Vec<usize> = state.graph.needs(node).iter().copied().filter(|&other| uses(state, node, other)).collect();
    let reason = format!("{neighbour} records it, too");
    if used.is_empty() {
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

/// Keeps the resource in AWS and removes its record from this state.
fn leave(state: &mut PlanState<'_>, node: usize, reason: String) {
    let dry_run = state.record.run.dry_run;
    state.settle(node, Status::Retained, Code::Shared, reason);
    if let Some(shared) = state.row_mut(node).and_then(|resource| resource.shared.as_mut()).filter(|_| !dry_run) {
        shared.stage = SharedStage::Left;
    }
}

/// Keeps a policy, or a custom resource that empties a bucket, if it belongs to one of the `shared` resources.
fn keep_part(state: &mut PlanState<'_>, node: usize, shared: &[usize]) {
    let nodes = state.graph.nodes();
    let row = &nodes[node].row;
    if state.status(node) != Some(Status::Waiting) || is_shared(state, node) {
        return;
    }
    let Some(properties) = ebb_types::part_of(&row.resource_type) else { return };
    let named: Vec<&str> = properties.iter().filter_map(|name| row.properties.get(*name)).flat_map(json::texts).collect();
    let is_part_of = |whole: &&usize| nodes[**whole].row.physical_id.iter().any(|id| named.iter().any(|text| is_id(text, id)));
    let Some(&whole) = shared.iter().find(is_part_of) else { return };
    let Some(with) = state.row(whole).and_then(|resource| resource.shared.as_ref()).map(|shared| shared.with.clone()) else {
        return;
    };
    let reason = format!("a part of {}, which {with} records, too", text::display(state.id(whole)));
    if state.status(whole) == Some(Status::Blocked) {
        state.settle(node, Status::Blocked, Code::Shared, reason);
        return;
    }
    if let Some(resource) = state.row_mut(node) {
        resource.shared = Some(Shared { with, stage: SharedStage::default() });
    }
    // During the preflight check of the whole, nothing is decided yet.
    if state.status(whole) != Some(Status::InFlight) {
        leave(state, node, reason);
    }
}

/// Whether the properties of a resource name another resource of the run. A dependency alone does not count: CDK makes the API
/// Gateway account depend on an API.
fn uses(state: &PlanState<'_>, node: usize, other: usize) -> bool {
    let (row, other) = (&state.graph.nodes()[node].row, &state.graph.nodes()[other].row);
    let attributes = other.attributes.values().filter_map(Value::as_str);
    let mut ids = other.physical_id.as_deref().into_iter().chain([other.logical_id.as_str()]).chain(attributes);
    ids.any(|id| row.properties.values().any(|value| names(value, id)))
}

pub(super) fn names(value: &Value, id: &str) -> bool {
    json::texts(value).into_iter().any(|text| is_id(text, id))
}

/// A long id may also be a part of the text.
fn is_id(text: &str, id: &str) -> bool {
    !id.is_empty() && (text == id || id.len() >= 10 && text.contains(id))
}
