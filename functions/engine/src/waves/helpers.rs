//! Some resources disappear with another one, their *target*, without a call of their own. They wait for it and block nothing.
//! There are three kinds:
//!
//! - CDK's `Custom::S3AutoDeleteObjects` empties a bucket, and a similar helper empties a repository. If its handler fails, Ebb
//!   still deletes the bucket: the preflight check has found that it is empty, or that Ebb may empty it. The helper then counts
//!   as deleted. If the bucket stays after all, the helper is skipped like any custom resource. The same holds for
//!   `Custom::VpcRestrictDefaultSG`, whose security group AWS deletes with the VPC.
//! - The version of a function has the policy `Retain`, but AWS deletes it with the function. It counts as retained only if the
//!   function stays.
//! - AWS refuses to delete a part for a conflict that lasts, as when an alias that no state records points to the version of a
//!   function. The part counts as deleted when its whole is gone, and has failed if that stays.

use std::collections::BTreeSet;
use std::time::Duration;

use ebb_catalog::helpers::Helper;
use ebb_model::{Caution, Code, Instant, Reason, Remedy, Row, text};

use super::plan_state::PlanState;
use crate::graph::reached;
use crate::needs::{Link, Links};
use crate::retention::after_calls;
use crate::{Graph, ResourceRecord, RunRecord, Status, TaskOutcome, TaskResult};

/// How long the run waits for a handler whose work Ebb can do itself.
const PATIENCE: Duration = Duration::from_mins(5);
/// How long the run retries the delete of a part after a conflict, if AWS also deletes that part with its whole.
const LASTING: Duration = Duration::from_secs(30);

/// Returns the resource with which `node` disappears, a helper's target or a part's parent, if the same stack records it. A
/// nested stack could not wait for a resource of its parent.
pub(super) fn target(graph: &Graph, links: &Links<'_>, node: usize) -> Option<usize> {
    let (nodes, helper) = (graph.nodes(), &graph.nodes()[node]);
    let Some(Helper { target: Some(target), attribute, .. }) = ebb_catalog::helpers::find(&helper.row.resource_type) else {
        return links.from(node, Link::Parent).into_iter().find(|&parent| nodes[parent].stack == helper.stack);
    };
    let name = helper.row.properties.get(target.property)?.as_str()?;
    let is_named = |row: &Row| match attribute {
        Some(attribute) => row.attributes.get(attribute).is_some_and(|value| value == name),
        None => row.physical_id.as_deref() == Some(name),
    };
    let candidates =
        || (0..nodes.len()).filter(|&n| nodes[n].stack == helper.stack && nodes[n].row.resource_type == target.resource_type);
    if let Some(named) = candidates().find(|&n| is_named(&nodes[n].row)) {
        return Some(named);
    }
    // A state may lack the attribute. But the helper has read it, and so depends on its target.
    let attribute = attribute?;
    let lacks_attribute = |row: &Row| row.attributes.get(attribute).is_none_or(|value| value == "");
    let needed = Vec::from_iter(candidates().filter(|&n| helper.row.dependencies.contains(&nodes[n].row.logical_id)));
    match needed[..] {
        [only] if lacks_attribute(&nodes[only].row) => Some(only),
        _ => None,
    }
}

/// Whether the node is a helper that empties something which gets no check of its own, because the run does not delete it.
pub(super) fn empties_what_stays(state: &PlanState<'_>, node: usize) -> bool {
    is_emptier(state.graph, node)
        && !target(state.graph, &state.links, node).and_then(|target| state.row(target)).is_some_and(goes)
}

/// Says whether the node is CDK's helper that empties a bucket or a repository.
pub(super) fn is_emptier(graph: &Graph, node: usize) -> bool {
    let row = &graph.nodes()[node].row;
    ebb_catalog::helpers::emptied_target(&row.resource_type, &row.properties).is_some()
}

/// Says whether the node is one of CDK's helpers that has a target.
fn is_helper(graph: &Graph, node: usize) -> bool {
    ebb_catalog::helpers::find(&graph.nodes()[node].row.resource_type).is_some_and(|helper| helper.target.is_some())
}

/// Says whether the run is still to delete the resource: it is not settled, and no other stack records it.
fn goes(row: &ResourceRecord) -> bool {
    !row.status.is_settled() && row.stay.shared.is_none()
}

/// Whether a resource for which Ebb makes no call, for the reason `code`, waits for a target that the run is to delete.
pub(super) fn waits_from_the_start(graph: &Graph, links: &Links<'_>, node: usize, code: Code) -> bool {
    let is_deleted = |target: usize| graph.nodes()[target].fate.is_deleted() && graph.nodes()[target].row.address().is_ok();
    code == if is_helper(graph, node) { Code::MaskedAddress } else { Code::Retained }
        && target(graph, links, node).is_some_and(is_deleted)
}

/// Lets a helper wait for its target, if `result` says that its handler has failed or takes too long. Returns whether it does.
pub(super) fn defer(state: &mut PlanState<'_>, helper: usize, result: &TaskResult) -> bool {
    let is_late = state.row(helper).is_some_and(|row| state.record.at - row.delete.started_at >= PATIENCE);
    // The tags of its target have stopped it. That stays, too, so a later run needs the handler.
    let is_stopped = matches!(result.reason.as_ref().and_then(Reason::code), Some(Code::Guarded | Code::NotChecked));
    let has_failed = match result.outcome {
        _ if is_stopped => false,
        TaskOutcome::Skipped | TaskOutcome::Failed => true,
        TaskOutcome::InProgress => is_late,
        TaskOutcome::Deleted | TaskOutcome::Checked(_) => false,
    };
    if !has_failed
        || !is_helper(state.graph, helper)
        || !target(state.graph, &state.links, helper).and_then(|target| state.row(target)).is_some_and(goes)
    {
        return false;
    }
    state.set(helper, Status::Waiting);
    if let Some(row) = state.row_mut(helper) {
        row.delete.goes_with_target = true;
        if result.outcome == TaskOutcome::InProgress {
            (row.reason, row.message) = (Some(Code::HandlerDidNotComplete.into()), Some("no answer for 5 minutes".into()));
        }
    }
    true
}

/// Whether the error with this remedy is a conflict with something else, and neither a denial, a throttle nor a wait for AWS.
fn is_conflict(remedy: Option<Remedy>) -> bool {
    matches!(remedy, Some(Remedy::EndUse | Remedy::Lasted))
}

/// Returns the remedy of the error with which a delete has failed, or which it has retried for [`LASTING`].
fn lasting_remedy(result: &TaskResult, now: Instant) -> Option<Remedy> {
    match result.outcome {
        TaskOutcome::Failed => result.remedy,
        TaskOutcome::InProgress => {
            let error = result.callback_context.as_ref()?.error.as_ref()?;
            error.remedy.filter(|_| now - error.since >= LASTING)
        }
        TaskOutcome::Deleted | TaskOutcome::Skipped | TaskOutcome::Checked(_) => None,
    }
}

/// Handles a part whose delete meets a lasting conflict. Returns whether that is no failure yet, or none at all.
pub(super) fn defer_part(state: &mut PlanState<'_>, part: usize, result: &TaskResult) -> bool {
    let remedy = lasting_remedy(result, state.record.at);
    if !is_conflict(remedy) || is_helper(state.graph, part) {
        return false;
    }
    let whole = target(state.graph, &state.links, part).and_then(|whole| state.row(whole));
    if whole.is_some_and(goes) {
        state.set(part, Status::Waiting);
        if let Some(row) = state.row_mut(part) {
            (row.delete.goes_with_target, row.delete.remedy) = (true, remedy);
            (row.delete.last_error, row.delete.callback_context.error) = (None, None);
        }
        return true;
    }
    if result.remedy != Some(Remedy::EndUse) {
        return false;
    }
    // If the whole stays in the state, a later teardown deletes both.
    let whole_outlives_stack = whole.is_none_or(|whole| whole.is_retained() || whole.stay.shared.is_some());
    if !whole_outlives_stack || !ebb_catalog::parts::is_deployment(&state.graph.nodes()[part].row.resource_type) {
        return false;
    }
    let why = "a stage of its API still serves it";
    state.set(part, Status::Waiting);
    state.settle(part, Status::Retained, Code::StillNeeded, why);
    // A nested stack cannot wait for the API of its parent, so its state gives the deployment up.
    let api = state.links.from(part, Link::Parent).into_iter().find(|&api| state.row(api).is_some_and(goes));
    if api.is_none() {
        let warning = format!("{} stays, because {why}", state.id(part));
        state.record.warn(Caution::NotDeleted, &warning);
    }
    let left_to = api.map(|api| state.id(api).to_owned());
    if let Some(row) = state.row_mut(part) {
        row.stay.left_to = left_to;
    }
    true
}

/// Counts each part as deleted that was left to the delete of its whole, once that has succeeded. The graph lacks both by then.
pub(super) fn end_parts_left_to_wholes(record: &mut RunRecord) {
    let is_deleted = |id: &String| record.resources.get(id).is_some_and(|whole| whole.status == Status::Deleted);
    let mut ended = Vec::new();
    for (part, row) in &record.resources {
        ended.extend(row.stay.left_to.clone().filter(is_deleted).map(|whole| (part.clone(), whole)));
    }
    for (part, whole) in ended {
        record.reopen(&part);
        let Some(row) = record.resources.get_mut(&part) else { continue };
        row.message = Some(text::display(&format!("it was in use, and AWS deleted it with {whole}")));
        let changed = row.change(Status::Deleted, record.at);
        record.stop_if_illegal(&part, changed);
    }
}

/// Returns the resources that have to wait, because a part that still exists may use them until its whole is gone. A stage, for
/// example, holds the VPC link of a method that is already deleted. What a target waits for is never among them, so the run
/// cannot wait for itself.
pub(super) fn used_by_waiting_parts(state: &PlanState<'_>) -> BTreeSet<usize> {
    let graph = state.graph;
    let (mut parts, mut targets) = (Vec::new(), Vec::new());
    for (node, row) in state.with_status(Status::Waiting).filter(|(_, row)| row.delete.goes_with_target) {
        targets.extend(target(graph, &state.links, node));
        if is_conflict(row.delete.remedy) && !is_helper(graph, node) {
            parts.push(node);
        }
    }
    if parts.is_empty() {
        return BTreeSet::new();
    }
    &reached(parts, |node| graph.later(node)) - &reached(targets, |node| graph.earlier(node))
}

/// Settles the resources whose targets are settled. Returns whether there was one.
pub(super) fn settle(state: &mut PlanState<'_>) -> bool {
    let waiting: Vec<usize> =
        state.with_status(Status::Waiting).filter(|(_, row)| row.delete.goes_with_target).map(|(n, _)| n).collect();
    let mut has_settled = false;
    for helper in waiting {
        let (target, is_helper) = (target(state.graph, &state.links, helper), is_helper(state.graph, helper));
        let is_in_use = !is_helper && state.row(helper).is_some_and(|row| is_conflict(row.delete.remedy));
        match target.and_then(|target| Some((target, state.status(target)?))) {
            Some((_, status)) if !status.is_settled() => continue,
            Some((target, Status::Deleted)) => {
                let whole = state.id(target);
                let note = text::display(&if is_helper {
                    format!("its handler did not delete it, but nothing is left of it without {whole}")
                } else if is_in_use {
                    format!("it was in use, and AWS deleted it with {whole}")
                } else {
                    format!("AWS deleted it with {whole}, in spite of its DeletionPolicy")
                });
                state.set(helper, Status::Deleted);
                if let Some(row) = state.row_mut(helper) {
                    (row.reason, row.message) = (None, Some(note));
                    row.delete.remedy = None;
                }
            }
            _ if is_helper => state.set(helper, Status::Skipped),
            _ if is_in_use => state.set(helper, Status::Failed),
            _ => after_calls::retain_as_noted(state, helper),
        }
        has_settled = true;
    }
    has_settled
}
