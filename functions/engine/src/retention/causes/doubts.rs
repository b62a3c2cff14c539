//! Data about which Ebb has a doubt is retained as if it had `Retain`, and the rest of the stack is deleted. A warning would not
//! do, because a sweep or a pipeline reads none.
//!
//! For example, only the policy of a bucket gives a role of `Platform` access to it. The bucket is retained and its policy is
//! deleted, so the reader notices. A later run with `deleteRetained` deletes the bucket, so that role holds nothing for ever.

use ebb_catalog::parts::is_store;
use ebb_model::cdkd::history::PastRun;
use ebb_model::log_groups::LOG_GROUP;
use ebb_model::{Code, Instant, RequestOption, Row, StateDoc, text};

use super::Evidence;
use crate::graph::Reasons;
use crate::marks::key_holders::outside_key_holders;
use crate::needs::own_keys;
use crate::neighbours::shared_with_accounts;
use crate::retention::finding::{Finding, Rank};
use crate::retention::indexed_run::IndexedRun;
use crate::{Fate, Graph, Node, RunRecord};

/// From this version of its schema on, cdkd records a `DeletionPolicy` in a state.
const WITH_POLICIES: u64 = 5;

/// Returns the doubtful resources of a stack.
pub(super) fn in_stack(state: &IndexedRun<'_>, evidence: &Evidence<'_>) -> Vec<Finding> {
    let (run, nodes) = (&state.record.run, state.graph.nodes());
    let shared = if run.options.delete_retained { Reasons::new() } else { shared_with_accounts(nodes, run) };
    let mut findings = Vec::new();
    for (node, why) in with_other_doubts(shared, state, evidence) {
        let Some(row) = state.row(node) else { continue };
        let is_only_needed = row.is_retained() && (row.has_reason(Code::StillNeeded) || row.has_reason(Code::HoldsRetained));
        if row.is_open() {
            findings.push(finding(state, node, why));
        } else if is_only_needed && state.record.confirmation(&nodes[node]).is_none() {
            // The need can end before the doubt does, and `deleteData` alone would then delete the leftover.
            let why = format!("{}. Also, {why}", row.message.as_deref().unwrap_or_default());
            findings.push(Finding::new(state.id(node), Code::Retained, why).ranked(Rank::Always));
        }
    }
    findings
}

/// Returns the doubtful leftovers. One that is shared with another account stays for as long as that lasts. Only
/// `delete-everything` overrides a share that the template has set.
pub(super) fn among_leftovers(state: &IndexedRun<'_>, evidence: &Evidence<'_>) -> Vec<Finding> {
    let nodes = state.graph.nodes();
    let run = &state.record.run;
    let mut shared = if run.options.made_within.is_some() { Reasons::new() } else { shared_with_accounts(nodes, run) };
    // For the other types, the check asks AWS whether the share has ended.
    shared.retain(|id, _| nodes.iter().any(|node| node.id == *id && !is_asked_for_shares(&node.row.resource_type)));
    with_other_doubts(shared, state, evidence).into_iter().map(|(node, why)| finding(state, node, why)).collect()
}

/// Returns the `doubtful` nodes and those that the evidence leaves in doubt, each with the reason. It leaves out what another stack
/// records.
fn with_other_doubts(mut doubtful: Reasons, state: &IndexedRun<'_>, evidence: &Evidence<'_>) -> Vec<(usize, String)> {
    let nodes = state.graph.nodes();
    if !state.record.run.options.delete_retained {
        // Access to a log group is nearly always that of its writer, such as a shared execution role.
        for node in nodes.iter().filter(|node| node.row.resource_type != LOG_GROUP) {
            if let Some(principal) = evidence.neighbours.admitted.get(&node.id) {
                doubtful.insert(node.id.clone(), format!("a policy of this stack gives {principal} access to it"));
            }
        }
    }
    doubtful.extend(evidence.doubtful.clone());
    doubtful.extend(evidence.neighbours.unanswered.clone());
    let own = (0..nodes.len()).filter(|&node| !state.is_shared(node));
    own.filter_map(|node| Some((node, doubtful.remove(&nodes[node].id)?))).collect()
}

fn finding(state: &IndexedRun<'_>, node: usize, why: String) -> Finding {
    let offer = state.record.run.offer(RequestOption::ConfirmResources.field(), ". With confirmResources, Ebb deletes it");
    Finding::new(state.id(node), Code::Retained, format!("retained, because {why}{offer}")).unless_confirmed(why)
}

/// Says whether the check of a leftover of this type asks AWS if it is still shared with another account.
fn is_asked_for_shares(resource_type: &str) -> bool {
    ["AWS::DynamoDB::", "AWS::KMS::", "AWS::S3::", "AWS::SecretsManager::"]
        .iter()
        .any(|service| resource_type.starts_with(service))
}

/// Returns the data of one stack whose template may say `Retain`, although its record has no policy. S3 got the `state` at
/// `written_at`, and `runs` are those of the stack's present life.
pub fn without_policy(nodes: &[Node], stack: &str, state: &StateDoc, written_at: Instant, runs: &[PastRun]) -> Reasons {
    let own = Vec::from_iter(nodes.iter().filter(|node| node.stack == stack && node.row.remnant.is_none()));
    let is_old = state.version.is_none_or(|version| version < WITH_POLICIES);
    // A deployment records every policy. Without its events, only a recorded policy shows that there was one.
    // `Retain` does not, because a teardown can have written that.
    let is_deployed = if runs.iter().any(PastRun::is_deployment) {
        runs.iter().any(|run| run.is_successful_deployment() && run.written_at >= written_at)
    } else {
        own.iter().any(|node| node.row.deletion_policy.is_some() && !Fate::recorded(&node.row).is_retained())
    };
    // A deployment that has failed can leave an imported record as it is. But no import has recorded what cdkd has created.
    let has_failed_since = runs.iter().any(|run| run.is_deployment() && run.written_at >= written_at);
    let is_created =
        |row: &Row| has_failed_since && runs.iter().any(|run| run.has_created(&row.resource_type, row.physical_id.as_deref()));
    let mut doubtful = Reasons::new();
    for Node { id, row, fate, .. } in own {
        let is_data = ebb_catalog::can_hold_data(&row.resource_type) && is_store(&row.resource_type);
        if !is_data || *fate != Fate::Delete || row.deletion_policy.is_some() {
            continue;
        }
        if is_old {
            doubtful.insert(id.clone(), "its state is too old to record a DeletionPolicy".to_owned());
        } else if row.may_be_imported && !is_deployed && !is_created(row) {
            doubtful.insert(id.clone(), "`cdkd import` may have recorded it, and left its DeletionPolicy out".to_owned());
        }
    }
    doubtful
}

/// Returns all data of the run as doubtful, for a run that has not read every stack that could need it. `why` is for people.
pub fn all_data(nodes: &[Node], why: &str) -> Reasons {
    nodes.iter().filter(|node| is_store(&node.row.resource_type)).map(|node| (node.id.clone(), why.to_owned())).collect()
}

/// Returns the leftover keys that the history of another stack shows for data, if a mark lacks some of that data. The run writes
/// the marks, so that the next one asks AWS about the data.
pub fn keys_with_earlier_users(record: &RunRecord, graph: &Graph) -> Reasons {
    let holders = outside_key_holders(record);
    let mut doubtful = Reasons::new();
    for (key, name) in own_keys(graph) {
        if let Some(holder) = holders.get(name).and_then(|holders| holders.first()) {
            doubtful.insert(key.id.clone(), format!("it may have encrypted the data of {}", text::display(&holder.id)));
        }
    }
    doubtful
}

/// Returns all keys of the run as doubtful, for a run that has not read all of the stack's history. `gap` says why, for people.
pub fn keys_without_history(nodes: &[Node], gap: &str) -> Reasons {
    let why = format!("{}, so it may encrypt data that an earlier deployment has left", text::brief(gap, 200));
    let keys = nodes.iter().filter(|node| ebb_catalog::is_kms_key(&node.row.resource_type));
    keys.map(|key| (key.id.clone(), why.clone())).collect()
}
