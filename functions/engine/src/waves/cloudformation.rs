//! Ebb deletes no data that a living CloudFormation stack owns. A plain `cdkd import` leaves that stack in place, and so does a
//! `cdkd export` that fails halfway. cdkd's state then ages, while the team continues with `cdk deploy`.
//!
//! The wave of checks asks about all data that the run would delete or empty. One yes refuses the run, and its dry run, too.
//! `skipGuarded` does not help, because CloudFormation probably has the other resources as well, about which Ebb does not ask.
//! A delete without a recent answer asks again. By then, a yes can only skip the resource, as any guard does.
//!
//! A run may delete no data at all: the stack has none, or today's `cdkd import` has recorded `Retain`. Then one check asks about one
//! resource. Its answer lists the resources of that one's CloudFormation stack, with those of its parents and nested stacks. The run
//! is refused if it would delete one of them, or if there is no clear answer.

use std::collections::BTreeSet;

use ebb_model::cdkd::bucket_folder::Folder;
use ebb_model::cdkd::cloudformation_id::{fingerprint, is_whole_address, other_id};
use ebb_model::cdkd::history::PastRun;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::message::verbatim;
use ebb_model::request::label;
use ebb_model::{Code, Preflight, Refusal, RequestOption, Row, Run, RunError, Scope};

use super::plan_state::PlanState;
use super::{frontier, guarded, helpers};
use crate::needs::{Links, emptied_by_helper, emptiers_among};
use crate::task::{EmptiedStore, Owned, OwnerDoubt, OwnerQuestion, StackQuestion};
use crate::{Graph, Node, ResourceRecord, RunRecord, TaskResult};

/// The most resources that one question compares. CloudFormation's answer lists no more than these.
const MOST_COMPARED: usize = 100;

/// Whether the delete of the node removes data. The check of a leftover has its own question.
fn removes_data(run: &Run, graph: &Graph, node: usize) -> bool {
    if run.scope() == Scope::Leftovers {
        return false;
    }
    let row = &graph.nodes()[node].row;
    // A folder in someone else's bucket has the stack's own files.
    if let Some(folder) = Folder::emptied_by(row) {
        return folder.may_be_whole_bucket() || graph.nodes().iter().any(|other| folder.is_in(&other.row));
    }
    let name = row.resource_type.as_str();
    let container =
        ebb_catalog::containers::for_resource(name, row.physical_id.as_deref().unwrap_or_default(), run.options.delete_data);
    is_data(row) || container.is_some() || emptied_by_helper(row).is_some()
}

/// Says whether the resource is a store of a type that can hold data.
fn is_data(row: &Row) -> bool {
    ebb_catalog::can_hold_data(&row.resource_type) && ebb_catalog::parts::is_store(&row.resource_type)
}

/// Returns the physical ID as CloudFormation would have it. Returns `None` if the row has none, or if that ID could also mean
/// another resource, as `prod` does for a stage.
fn id_in_cloudformation(row: &Row, run: &Run) -> Option<String> {
    if !is_whole_address(&row.resource_type) {
        return None;
    }
    let id = row.address().ok()?;
    Some(other_id(&row.resource_type, id, &row.attributes, run).unwrap_or_else(|| id.to_owned()))
}

/// Returns the fingerprint by which Ebb compares the resource with CloudFormation's, or `None` if it has no usable physical ID.
fn fingerprint_of(row: &Row, run: &Run) -> Option<String> {
    let recorded = row.address().ok()?;
    let id = id_in_cloudformation(row, run);
    Some(fingerprint(&row.resource_type, &row.logical_id, id.as_deref().unwrap_or(recorded)))
}

/// Notes what cdkd has created in addition to resources that an import may have recorded. CloudFormation would not know those
/// that cdkd has created, so its answer about one of them would say nothing about the others.
pub fn note_added_resources(record: &mut RunRecord, graph: &Graph, runs: &[PastRun]) {
    let created: BTreeSet<(&str, &str)> = runs.iter().flat_map(PastRun::created).collect();
    let (added, others): (Vec<&Node>, Vec<&Node>) = graph.nodes().iter().partition(|node| {
        node.row.physical_id.as_deref().is_some_and(|id| created.contains(&(node.row.resource_type.as_str(), id)))
    });
    if others.iter().any(|node| node.row.may_be_imported) {
        for node in added {
            record.resources.entry(node.id.clone()).and_modify(|row| row.check.is_added_later = true);
        }
    }
}

/// The one question of a run that deletes no data, and the node whose check asks it. A retained resource has no task of its own.
pub(super) fn about_stack<'r>(
    run_record: &RunRecord,
    graph: &Graph,
    links: &Links<'_>,
    row_of: impl Fn(usize) -> Option<&'r ResourceRecord>,
) -> Option<(usize, StackQuestion)> {
    let (run, nodes) = (&run_record.run, graph.nodes());
    if run.scope() == Scope::Leftovers {
        return None;
    }
    let mut telling = graph.by_id().to_vec();
    telling.retain(|&node| {
        let row = &nodes[node].row;
        let is_own = |record: &ResourceRecord| record.stay.shared.is_none() && (record.is_open() || record.is_retained());
        row_of(node).is_some_and(is_own) && !row.is_nested_stack() && row.remnant.is_none()
    });
    // Data is the likeliest to be as old as the stack. But a later deployment of cdkd may have created a log group without an event.
    telling.sort_by_key(|&node| {
        let Node { row, stack, .. } = &nodes[node];
        let is_added_later = row_of(node).is_some_and(|record| record.check.is_added_later);
        (is_added_later, row.resource_type == LOG_GROUP, !is_data(row), *stack != run.stack, !row.may_be_imported)
    });
    let (asked, physical_id) =
        telling.into_iter().find_map(|node| Some((&nodes[node], id_in_cloudformation(&nodes[node].row, run)?)))?;
    let mut question = StackQuestion {
        resource_type: asked.row.resource_type.clone(),
        logical_id: asked.row.logical_id.clone(),
        physical_id,
        ..StackQuestion::default()
    };

    let mut askers = Vec::new();
    for &node in graph.by_id() {
        let (row, Some(record)) = (&nodes[node].row, row_of(node)) else { continue };
        let is_whole = is_whole_address(&row.resource_type);
        if record.has_reason(Code::RetainedByRequest) && is_whole && !is_data(row) {
            question.spared.extend(fingerprint_of(row, run));
        }
        if !record.is_open() || record.stay.shared.is_some() {
            continue;
        }
        if removes_data(run, graph, node) || !may_empty(run, graph, links, &row_of, node).is_empty() {
            return None;
        }
        if row.is_nested_stack() || record.delete.goes_with_target {
            continue;
        }
        let Some(fingerprint) = fingerprint_of(row, run) else {
            continue;
        };
        if is_whole {
            question.going.push(fingerprint);
        } else {
            question.parts.push(fingerprint);
        }
        // A result that comes from the state takes the place of a check.
        if record.check.result.is_none() || record.check.checked_at.is_set() {
            askers.push((node, frontier::has_preflight(run_record, record)));
        }
    }
    // No answer could show that CloudFormation has the parts.
    if question.going.is_empty() && question.spared.is_empty() {
        return None;
    }
    for list in [&mut question.going, &mut question.parts, &mut question.spared] {
        question.has_more |= list.len() > MOST_COMPARED;
        list.truncate(MOST_COMPARED);
    }
    // A resource that has a check anyway saves a task.
    let (asker, _) = askers.iter().find(|(_, has_check)| *has_check).or(askers.first())?;
    Some((*asker, question))
}

/// Gives each of the `owned` resources the result that a question about itself would have had.
pub(super) fn refuse_owned(state: &mut PlanState<'_>, owned: &Owned) {
    for node in 0..state.graph.nodes().len() {
        let Some(fingerprint) = fingerprint_of(&state.graph.nodes()[node].row, &state.record.run) else { continue };
        if owned.resources.contains(&fingerprint)
            && let Some(record) = state.row_mut(node)
        {
            record.check.result = Some(Preflight::Refuses { reason: Code::InCloudFormation, message: owned.claim.clone() });
        }
    }
}

/// Returns the retained stores that the custom resource `node` could empty, if its handler is the team's own: what a plan shows
/// as lost. The data that the run deletes answers for itself.
pub(super) fn may_empty<'r>(
    run: &Run,
    graph: &Graph,
    links: &Links<'_>,
    row_of: impl Fn(usize) -> Option<&'r ResourceRecord>,
    node: usize,
) -> Vec<EmptiedStore> {
    let handler = &graph.nodes()[node];
    let name = &handler.row.resource_type;
    let mut stores = Vec::new();
    if run.scope() == Scope::Leftovers || !ebb_catalog::is_custom_resource(name) || ebb_catalog::helpers::find(name).is_some() {
        return stores;
    }
    for emptier in emptiers_among(graph, links, |n| row_of(n).is_some_and(ResourceRecord::is_retained)) {
        let row = &emptier.container.row;
        if emptier.handler.id == handler.id
            && let Ok(id) = row.address()
        {
            stores.push(EmptiedStore { resource_type: row.resource_type.clone(), physical_id: id.to_owned() });
        }
    }
    stores
}

/// Whether the wave of checks has to ask for the node. A bucket that the run deletes answers for its helpers.
pub(super) fn needs_check(state: &PlanState<'_>, node: usize) -> bool {
    let run = &state.record.run;
    removes_data(run, state.graph, node) && !helpers::is_emptier(state.graph, node)
        || !may_empty(run, state.graph, &state.links, |n| state.row(n), node).is_empty()
}

/// Returns how the task of a node in flight asks whether CloudFormation owns its data, or `None` if it need not ask. `rows` are
/// those of the graph's nodes.
pub(super) fn question(
    record: &RunRecord,
    graph: &Graph,
    links: &Links<'_>,
    rows: &[Option<&ResourceRecord>],
    node: usize,
    asks_about_stack: bool,
) -> Option<OwnerQuestion> {
    let row = rows[node].filter(|row| !row.status.is_settled())?;
    if !asks_about_stack
        && !removes_data(&record.run, graph, node)
        && may_empty(&record.run, graph, links, |n| rows[n], node).is_empty()
    {
        return None;
    }
    let is_emptier = helpers::is_emptier(graph, node);
    if row.check.is_in_flight {
        let has_more = is_emptier || frontier::has_preflight(record, row) || frontier::asks_for_keys(record, graph, links, node);
        return Some(if has_more { OwnerQuestion::Also } else { OwnerQuestion::Only });
    }
    let emptied = if is_emptier { helpers::target(graph, links, node).and_then(|target| rows[target]) } else { None };
    let has_answer = emptied.into_iter().chain([row]).any(|row| frontier::is_checked(record, row));
    let has_begun = row.delete.accepted_at.is_set() || !row.delete.callback_context.is_empty();
    (!has_answer && !has_begun).then_some(OwnerQuestion::Also)
}

/// Notes whether CloudFormation has left the question unanswered, and warns if `confirmResources` overrides its claim.
pub(super) fn note_doubt(state: &mut PlanState<'_>, node: usize, result: &TaskResult) {
    if let Some(row) = state.row_mut(node) {
        row.check.is_owner_unknown = result.owner_doubt == Some(OwnerDoubt::NoAnswer);
    }
    let confirmed = state.record.confirmation(&state.graph.nodes()[node]);
    if let (Some(OwnerDoubt::Claim(claim)), Some(confirmed)) = (&result.owner_doubt, confirmed) {
        let warning = format!("confirmResources deletes {}, although its ID suggests that {claim}", state.id(node));
        state.record.warn_of_loss(confirmed, &warning);
    }
}

/// Returns the run's refusal if CloudFormation owns one of its resources, or has not answered the question about the stack. It is
/// for after the checks, and before the first delete.
pub(super) fn refusal(state: &PlanState<'_>) -> Option<RunError> {
    let owned = guarded::causes(state, |code| code == Code::InCloudFormation);
    if !owned.reasons.is_empty() {
        return Some(owned.refusal(Refusal::InCloudFormation));
    }
    // This question stands for all resources, so it would not help to skip the one that has asked.
    let (asker, _) = about_stack(state.record, state.graph, &state.links, |n| state.row(n))?;
    let row = state.row(asker).filter(|row| row.check.is_owner_unknown)?;
    let (_, why) = row.guard()?;
    let name = verbatim(&label::resource(&state.record.run.stack, state.id(asker), row.construct_path.as_deref()));
    let way_out = format!(". If it does not, name {name} in confirmResources");
    let way_out = state.record.run.offer(RequestOption::ConfirmResources.field(), &way_out);
    let message =
        format!("Ebb cannot tell whether CloudFormation has resources of this stack{way_out}. Nothing was deleted: {why}");
    Some(Refusal::InCloudFormation.because(message))
}
