//! Finds out when deployments have made the resources of a stack. `delete-everything` [needs that](ebb_engine::retention::origin)
//! for its own teardown, and for what any teardown leaves.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::leftovers::note_made;
use ebb_engine::retention::origin::to_prove;
use ebb_engine::{Graph, Node, RunRecord};
use ebb_model::cdkd::history::{History, Made, Unproven, Unrecorded};
use ebb_model::{Instant, RequestOption, Result, Scope, root_of};
use ebb_store::cdkd::stack_history::{Events, Versions};
use ebb_store::record::reconcile::Files;
use ebb_store::{previews, try_at_once};

use crate::neighbours::Neighbourhood;
use crate::survey::run_scope;

#[derive(Default)]
pub(super) struct Proofs {
    /// When deployments have made the resources of the run, by their IDs.
    made: BTreeMap<String, Made>,
    /// The resources that this run deletes only with the proof.
    needed: Vec<String>,
}

/// Adds to the `history` the evidence that takes further reads. An ordinary preview needs none, because its events show each create.
pub(super) async fn find(
    at: Neighbourhood<'_>,
    files: &Files,
    nodes: &[Node],
    history: &mut History,
    versions: &Versions,
) -> Result<Proofs> {
    let mut proofs = Proofs::default();
    let deletes_everything = at.run.options.made_within.is_some();
    if at.run.scope() == Scope::Leftovers || at.run.dry_run && !deletes_everything {
        return Ok(proofs);
    }
    let to_prove = to_prove(nodes, at.run, run_scope::states(files).get(at.run.stack.as_str()).copied());
    // No workflow can take the leftovers of any other stack.
    if at.run.allows(RequestOption::DeleteRetained) {
        let unproven = history.unproven(to_prove.iter().map(|node| (node.stack.as_str(), &node.row)));
        versions.add_first_records(history, &unproven, at.bucket).await?;
        add_siblings(at, files, history, &unproven).await?;
    }
    for node in nodes {
        proofs.made.extend(history.made(&node.stack, &node.row).map(|made| (node.id.clone(), made)));
    }
    if deletes_everything {
        proofs.needed.extend(to_prove.iter().map(|node| node.id.clone()));
    }
    Ok(proofs)
}

/// Adds the events of the preview's other stacks, because `cdkd refactor` can have moved a resource from there.
async fn add_siblings(at: Neighbourhood<'_>, files: &Files, history: &mut History, unproven: &[Unproven]) -> Result<()> {
    if unproven.is_empty() {
        return Ok(());
    }
    let Some(record) = previews::record_for(at.bucket, at.run).await? else { return Ok(()) };
    let in_region = record.stacks.iter().filter(|sibling| sibling.region == at.run.region);
    let mut siblings = BTreeSet::from_iter(in_region.map(|sibling| root_of(&sibling.stack)));
    siblings.remove(root_of(&at.run.stack));
    let keys = Vec::from_iter(siblings.into_iter().map(|sibling| at.run.key().sibling(sibling)));
    // A sibling may be torn down by now, so this asks for the life that it had when this stack was last written.
    let written_at = files.all().filter_map(|file| file.deployed_at).max().unwrap_or(Instant::MAX);
    for events in try_at_once(Vec::from_iter(keys.iter().map(|key| Events::until(at.bucket, key, written_at)))).await? {
        history.add_runs_of_sibling(&events.runs, unproven);
    }
    Ok(())
}

impl Proofs {
    /// Writes into the first record which checks need a proof, and when the resources and the `earlier_writers` of logs were made.
    pub(super) fn note(self, record: &mut RunRecord, graph: &Graph, earlier_writers: &[Unrecorded]) {
        for id in self.needed {
            record.resources.entry(id).and_modify(|row| row.check.needs_proof = true);
        }
        note_made(record, graph, self.made, earlier_writers);
    }
}
