//! The first record of a run: all its resources, and what Ebb can decide about them without a call.

use std::collections::BTreeMap;

use ebb_catalog::is_custom_resource;
use ebb_model::cdkd::destroy::WITH_NO_ECHO;
use ebb_model::cdkd::resource::holds_mask;
use ebb_model::cdkd::service_token;
use ebb_model::cdkd::state::{NoAddress, Origin};
use ebb_model::provider::snapshot;
use ebb_model::{Caution, Code, Instant, Preflight, ProvisionedBy, Resource, Row, Run, Scope, text};

use super::{helpers, remnants};
use crate::marks::choices;
use crate::needs::Links;
use crate::retention::indexed_run::IndexedRun;
use crate::retention::write::along::retain_with_survivors;
use crate::retention::write::blocking_survivors;
use crate::stored::record::{RECORD_VERSION, StateDigests, StayRecord};
use crate::{Fate, Graph, Node, ResourceRecord, RunRecord, Status};

/// The handler of a custom resource would use a mask as data.
const MASKED: &str = "a property is masked or dynamic, so Ebb does not call the handler: name it in retainResources";

fn refuses(reason: Code, message: &str) -> Preflight {
    Preflight::Refuses { reason, message: text::display(message) }
}

/// Returns the refusal for a type that Ebb cannot delete, or `None` if it can, or if only a worker can tell.
fn no_provider(row: &Row) -> Option<Preflight> {
    let resource_type = &row.resource_type;
    // Only the worker knows whether Ebb has additional rights, so its check decides.
    if ebb_catalog::is_unknown(resource_type) && row.provisioned_by == ProvisionedBy::CloudControl {
        return None;
    }
    let why = ebb_catalog::cannot_delete(resource_type)?;
    Some(refuses(Code::NoProvider, &format!("cannot delete {resource_type}: {why}")))
}

/// Why the delete cannot succeed, as far as the state tells.
fn known_problem(row: &Resource) -> Option<Preflight> {
    if let Some(reason) = snapshot::unsupported(row) {
        return Some(refuses(Code::FinalSnapshotUnsupported, &reason));
    }
    let (reason, message) = is_custom_resource(&row.resource_type).then(|| service_token::read(&row.properties).err())??;
    Some(refuses(reason, &message))
}

/// The record before the first plan. `digests` are those of the state files, read while the run holds the lock.
pub fn begin(run: Run, graph: &Graph, digests: BTreeMap<String, String>, orphans: Vec<String>, now: Instant) -> RunRecord {
    let links = Links::from_graph(graph, &run.region);
    let unchanged = |digest: String| StateDigests { before: digest.clone(), after: digest, removed: false };
    let unmatched = run.options.resource_timeout.unmatched(graph.nodes().iter().map(|node| node.row.resource_type.as_str()));
    let snapshots: Vec<String> = remnants::snapshot_warnings(&run, graph).collect();
    let mut record = RunRecord {
        record_version: RECORD_VERSION,
        run,
        at: now,
        started_at: now,
        stacks: digests.into_iter().map(|(stack, digest)| (stack, unchanged(digest))).collect(),
        orphans,
        ..RunRecord::default()
    };
    for &node in graph.by_id() {
        add_resource(&mut record, graph, &links, node);
    }
    IndexedRun::with(&mut record, graph, |state| {
        // Among leftovers, the first wave has to tell which survivors still exist.
        if state.scope == Scope::Stack {
            retain_with_survivors(state);
        }
        blocking_survivors::mark(state);
    });
    record.warn_all(Caution::General, unmatched);
    record.warn_all(Caution::General, graph.warnings.clone());
    record.warn_all(Caution::MayFail, graph.nodes().iter().filter_map(lost_option));
    record.warn_all(Caution::General, snapshots);
    record
}

/// The warning about a property with which CloudFormation would delete more.
fn lost_option(Node { id, row, fate, .. }: &Node) -> Option<String> {
    if !fate.is_deleted() {
        return None;
    }
    let property = ebb_catalog::delete_options::deleting_more(&row.resource_type, &row.properties)?;
    Some(text::display(&format!("Ebb cannot pass {property} of {id} on: AWS may refuse the delete, or leave what belongs to it")))
}

/// Adds node `n` to the record: as waiting, with any refusal that the state shows, or as settled if it gets no call.
fn add_resource(record: &mut RunRecord, graph: &Graph, links: &Links<'_>, n: usize) {
    let node = &graph.nodes()[n];
    let physical_id = node.row.physical_id.as_deref().map(text::display).unwrap_or_default();
    let waiting = ResourceRecord {
        resource_type: node.row.shown_type(),
        construct_path: node.row.construct_path.clone(),
        physical_id,
        is_remnant: node.row.remnant.is_some(),
        stay: StayRecord { is_chosen_earlier: node.is_adopted_after_choice(), ..StayRecord::default() },
        ..ResourceRecord::default()
    };
    let row = record.resources.entry(node.id.clone()).or_insert(waiting);
    match check(&record.run, node) {
        Ok(preflight_result) => row.check.result = preflight_result,
        Err((_, code, why)) if helpers::waits_from_the_start(graph, links, n, code) => {
            row.delete.goes_with_target = true;
            row.reason = Some(code.into());
            row.message = Some(why);
        }
        Err((status, code, why)) => record.settle(&node.id, status, code, &why),
    }
}

/// The refusal that the state alone shows, if any. The error is the final status of a resource for which Ebb makes no call.
fn check(run: &Run, Node { stack, row, fate, .. }: &Node) -> Result<Option<Preflight>, (Status, Code, String)> {
    let no_address = |no: NoAddress| (if no.is_skipped { Status::Skipped } else { Status::Failed }, no.code, no.reason.into());
    let is_custom = is_custom_resource(&row.resource_type);
    let policy = if row.origin() == Some(Origin::Superseded) { "UpdateReplacePolicy" } else { "DeletionPolicy" };
    match fate {
        Fate::Retain(why @ crate::Retention::Policy) if row.has_unreadable_policy() => {
            Err((Status::Retained, why.code(), format!("retained, because Ebb cannot read its {policy}, which may be Retain")))
        }
        Fate::Retain(why @ crate::Retention::Policy) => Err((Status::Retained, why.code(), format!("retained by its {policy}"))),
        Fate::Retain(why) => {
            let offer = if matches!(why, crate::Retention::Marked(_)) { choices::way_out(run, row) } else { "" };
            Err((Status::Retained, why.code(), text::display(&(why.message() + offer))))
        }
        // Ebb finds a nested stack by name and logical id. cdkd makes up its physical id.
        _ if row.is_nested_stack() => Ok(None),
        // Most resources need no copy of their properties, which can be long.
        Fate::Delete if !is_custom => row.address().map(|_| no_provider(row)).map_err(no_address),
        _ => match row.to_resource(&run.key().sibling(stack), run.skips_snapshot(stack, row)).map_err(no_address)? {
            _ if is_custom && holds_mask(&row.properties) => {
                Err((Status::Skipped, Code::MaskedAddress, format!("{MASKED}. {WITH_NO_ECHO}")))
            }
            resource => Ok(known_problem(&resource).or_else(|| no_provider(row))),
        },
    }
}
