//! The first record of a run: all its resources, and what Ebb can decide about them without a call.

use std::collections::BTreeMap;

use super::kms_keys::keep_keys;
use crate::graph::Graph;
use crate::ports::provider::{holds_mask, is_custom_resource};
use crate::progress::Preflight;
use crate::record::{Answer, Exports, PlanNext, RECORD_VERSION, ResourceRecord, RunRecord, StateDigests};
use crate::run::Run;
use crate::state::Policy;
use crate::status::Status;
use crate::{Code, Millis, Resource, final_snapshot, service_token, text};

/// The handler of a custom resource would use a mask as data.
const MASKED: &str = "a property is masked or dynamic, so Ebb does not call the handler";

fn refuses(reason: Code, message: &str) -> Preflight {
    Preflight::Refuses { reason, message: text::display(message) }
}

/// The refusal for a type that Ebb cannot delete.
fn no_provider(resource_type: &str) -> Option<Preflight> {
    let why = ebb_types::cannot_delete(resource_type)?;
    Some(refuses(Code::NoProvider, &format!("cannot delete {resource_type}: {why}")))
}

/// Why the delete cannot succeed, as far as the state tells.
fn known_problem(row: &Resource) -> Option<Preflight> {
    if let Some(reason) = final_snapshot::unsupported(row) {
        return Some(refuses(Code::FinalSnapshotUnsupported, &reason));
    }
    let no_token = is_custom_resource(&row.resource_type).then(|| service_token::of(&row.properties).err())??;
    Some(refuses(no_token.code(), &no_token.reason()))
}

/// The record before the first plan. `digests` are those of the state files, read while the run holds the lock.
pub fn begin(run: Run, graph: &Graph, digests: BTreeMap<String, String>, orphans: Vec<String>, now: Millis) -> RunRecord {
    let in_order = graph.by_id().iter().map(|&n| &graph.nodes()[n]);
    let mut resources: BTreeMap<String, ResourceRecord> = in_order
        .map(|node| {
            let row = &node.row;
            let mut resource = ResourceRecord {
                resource_type: row.shown_type(),
                physical_id: row.physical_id.as_deref().map(text::display).unwrap_or_default(),
                ..ResourceRecord::default()
            };
            let mut decide = |status: Status, reason: Code, message: String| {
                resource.status = status;
                resource.reason = Some(reason.into());
                resource.message = Some(message);
                resource.ended_at = now;
            };
            match row.policy() {
                Policy::Retain => {
                    decide(Status::Retained, Code::Retained, "kept by its DeletionPolicy".into());
                }
                Policy::Unknown(policy) => {
                    decide(Status::Failed, Code::UnknownDeletionPolicy, format!("the DeletionPolicy {policy} is not known"));
                }
                // Ebb finds a nested stack by name and logical id. cdkd makes up its physical id.
                Policy::Delete | Policy::Snapshot if row.is_nested_stack() => {}
                Policy::Delete | Policy::Snapshot => {
                    // Only some resources need their properties here, which can be long.
                    let needs_properties = row.policy() == Policy::Snapshot || is_custom_resource(&row.resource_type);
                    let read = match needs_properties {
                        true => row.to_resource(&run.key().sibling(&node.stack), run.options.skip_final_snapshot).map(Some),
                        false => row.address().map(|_| None),
                    };
                    match read {
                        Err(no_address) => {
                            let status = if no_address.is_skipped() { Status::Skipped } else { Status::Failed };
                            decide(status, no_address.code(), no_address.reason().into());
                        }
                        Ok(Some(row)) if is_custom_resource(&row.resource_type) && holds_mask(&row.properties) => {
                            decide(Status::Skipped, Code::MaskedAddress, MASKED.into());
                        }
                        // As the result of a preflight check, it makes the run refuse, or skip the resource with skipGuarded.
                        Ok(resolved) => {
                            let refused = || no_provider(&row.resource_type);
                            resource.preflight_result = resolved.as_ref().and_then(known_problem).or_else(refused);
                        }
                    }
                }
            }
            (node.id.clone(), resource)
        })
        .collect();
    keep_keys(&run, graph, &mut resources, now);
    RunRecord {
        record_version: RECORD_VERSION,
        run,
        step: 0,
        at: now,
        started_at: now,
        drive: 0,
        events: 0,
        wave: 0,
        answer: Answer { next: PlanNext::Wait, seconds: 0 },
        drain_until: 0,
        checks_from: 0,
        deployed_at: 0,
        stacks: digests
            .into_iter()
            .map(|(stack, digest)| (stack, StateDigests { before: digest.clone(), after: digest, removed: false }))
            .collect(),
        resources,
        orphans,
        exports: Exports::default(),
        neighbours_at: 0,
        warnings: graph.warnings.clone(),
        absent: false,
        run_error: None,
        ended: None,
    }
}
