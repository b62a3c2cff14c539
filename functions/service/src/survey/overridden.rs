//! Finds the choices that a teardown overrides, by judging its resources once more without its confirmations.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::marks::holder::Gone;
use ebb_engine::{Fate, Node};
use ebb_model::{Result, Run};
use ebb_store::cdkd::state_file::StateFile;
use ebb_store::marks::retained;
use ebb_store::saving::is_saved_stack;

use super::{detached, give_fates};
use crate::neighbours::Neighbourhood;

/// Returns the IDs of those `nodes` that would stay for a choice if the request did not confirm them or their saved nested stack.
/// This reads the marks after the fates were given, so it misses none.
pub(super) async fn find(
    at: Neighbourhood<'_>,
    files: &BTreeMap<String, StateFile>,
    nodes: &mut [Node],
    gone: &Gone,
) -> Result<BTreeSet<String>> {
    let mut ids = BTreeSet::new();
    // A request that names such a stack counts as the confirmation.
    let earlier = files.get(&at.run.stack).and_then(|file| detached::earlier_key(at.run, &file.doc));
    if is_saved_stack(at.bucket, &earlier.unwrap_or_else(|| at.run.key())).await? {
        ids.extend(nodes.iter().filter(|node| ebb_catalog::parts::is_store(&node.row.resource_type)).map(|node| node.id.clone()));
    }
    if !ids.is_empty() {
        at.guardrails.check_ending_choice("the teardown of a saved nested stack")?;
    }
    if at.run.confirm_resources.is_empty() {
        return Ok(ids);
    }
    let fates: Vec<Fate> = nodes.iter().map(|node| node.fate.clone()).collect();
    let run = Run { confirm_resources: Vec::new(), ..at.run.clone() };
    let marks =
        give_fates(Neighbourhood { run: &run, ..at }, files, nodes, retained::ListedMarks::read(at.bucket).await?, gone).await?;
    for (node, fate) in nodes.iter_mut().zip(fates) {
        let is_chosen = node.fate.is_retained_by_request() || node.fate.is_retained() && marks.chosen.contains_key(&node.id);
        if is_chosen && at.run.confirms_id(node.resource_id()) {
            ids.insert(node.id.clone());
        }
        node.fate = fate;
    }
    Ok(ids)
}
