//! Retains a resource for what its own check has found in AWS. The rest of the stack is still deleted. A check says so with one
//! of these codes:
//!
//! - `StillNeeded`: something relies on it, so it must continue to work. For example, a preview has set the role with which
//!   API Gateway writes logs, and the region has another API. The setting is retained, and so is its role.
//! - `Retained`: there is a [doubt](super::doubts). For example, CloudFormation is still importing a bucket. The bucket is
//!   retained with its key, and no one calls the handler that would empty it.
//! - `TakenOver`: a bucket is [older than its stack](crate::older_cdkd::taken_over). It is retained as for a doubt.
//! - `UnprovenOrigin` and `SetByHand`: `delete-everything` [may not delete it](crate::retention::origin). It is retained as for a
//!   doubt, and also with its policy and its instances.

use ebb_model::{Code, RequestOption};

use crate::retention::finding::Finding;
use crate::retention::indexed_run::IndexedRun;

/// Returns each resource whose check has answered with one of these codes.
pub(super) fn find(state: &IndexedRun<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    for (node, row) in state.rows() {
        let (code, why) = match row.guard() {
            Some((Code::StillNeeded, why)) => (Code::StillNeeded, why),
            Some((Code::Retained | Code::TakenOver, why)) => (Code::Retained, why),
            // The workflow has no confirmation to offer.
            Some((Code::UnprovenOrigin | Code::SetByHand, why)) => {
                findings.push(Finding::new(state.id(node), Code::Retained, why));
                continue;
            }
            _ => continue,
        };
        let offer = state.record.run.offer(RequestOption::ConfirmResources.field(), ". With confirmResources, Ebb deletes it");
        findings.push(Finding::new(state.id(node), code, format!("retained, because {why}{offer}")));
    }
    findings
}
