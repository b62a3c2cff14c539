//! Ebb deletes no data that a living CloudFormation stack owns. A plain `cdkd import` leaves that stack in place, and so does a
//! `cdkd export` that fails halfway. cdkd's state then ages, while the team continues with `cdk deploy`.
//!
//! The wave of checks asks about all data that the run would delete or empty. One yes refuses the run, and its dry run, too.
//! `skipGuarded` does not help, because CloudFormation probably has the other resources as well, about which Ebb does not ask.
//! A delete without a recent answer asks again. By then, a yes can only skip the resource, as any guard does.

use super::plan_state::PlanState;
use super::{frontier, guarded, helpers};
use crate::cdkd::bucket_folder::Folder;
use crate::record::wave::{EmptiedStore, OwnerDoubt, OwnerQuestion};
use crate::stays::rule::{Links, emptied_by_helper, emptiers_among};
use crate::{Code, Graph, Refusal, ResourceRecord, Run, RunError, RunRecord, TaskResult, WarningKind};

/// Whether the delete of the node removes data. The check of a leftover has its own question.
fn removes_data(run: &Run, graph: &Graph, node: usize) -> bool {
    if run.is_of_leftovers() {
        return false;
    }
    let row = &graph.nodes()[node].row;
    // A folder in someone else's bucket has the stack's own files.
    if let Some(folder) = Folder::emptied_by(row) {
        return folder.may_be_whole_bucket() || graph.nodes().iter().any(|other| folder.is_in(&other.row));
    }
    let name = row.resource_type.as_str();
    let is_data = ebb_types::can_hold_data(name) && ebb_types::parts::is_store(name);
    let container = ebb_types::containers::of(name, row.physical_id.as_deref().unwrap_or_default(), run.options.delete_data);
    is_data || container.is_some() || emptied_by_helper(row).is_some()
}

/// What a plan shows as lost if the team's own handler empties it. The data that the run deletes answers for itself.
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
    if run.is_of_leftovers() || !ebb_types::is_custom_resource(name) || ebb_types::helpers::find(name).is_some() {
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

/// The question for the task of a node that is in flight. `rows` are those of the graph's nodes.
pub(super) fn question(
    record: &RunRecord,
    graph: &Graph,
    links: &Links<'_>,
    rows: &[Option<&ResourceRecord>],
    node: usize,
) -> Option<OwnerQuestion> {
    let row = rows[node].filter(|row| !row.status.is_settled())?;
    if !removes_data(&record.run, graph, node) && may_empty(&record.run, graph, links, |n| rows[n], node).is_empty() {
        return None;
    }
    let is_emptier = helpers::is_emptier(graph, node);
    if row.preflight {
        let has_more = is_emptier || frontier::has_preflight(record, row) || frontier::asks_for_keys(record, graph, links, node);
        return Some(if has_more { OwnerQuestion::Also } else { OwnerQuestion::Only });
    }
    let emptied = if is_emptier { helpers::target(graph, links, node).and_then(|target| rows[target]) } else { None };
    let has_answer = emptied.into_iter().chain([row]).any(|row| frontier::is_checked(record, row));
    let has_begun = row.accepted_at > 0 || !row.callback_context.is_empty();
    (!has_answer && !has_begun).then_some(OwnerQuestion::Also)
}

pub(super) fn note_doubt(state: &mut PlanState<'_>, node: usize, result: &TaskResult) {
    if let Some(row) = state.row_mut(node) {
        row.is_owner_unknown = result.owner_doubt == Some(OwnerDoubt::NoAnswer);
    }
    let warning = match &result.owner_doubt {
        Some(OwnerDoubt::Claim(claim)) => {
            format!("Ebb does not spare {}, although its ID suggests that {claim}", state.id(node))
        }
        Some(OwnerDoubt::Denied) => "Ebb may not call cloudformation:DescribeStackResources, so it does not spare data that a \
            CloudFormation stack owns. Deploy the current template of its role, or allow that action"
            .to_owned(),
        Some(OwnerDoubt::NoAnswer) | None => return,
    };
    state.record.warn(WarningKind::OtherStack, &warning);
}

/// After the checks, and before the first delete.
pub(super) fn refusal(state: &PlanState<'_>) -> Option<RunError> {
    let owned = guarded::causes(state, |code| code == Code::InCloudFormation);
    (!owned.reasons.is_empty()).then(|| Refusal::InCloudFormation.because(owned.message).with_gist(&owned.gist))
}
