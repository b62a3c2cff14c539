//! Finds the choices that a teardown overrides, by judging its resources once more without its confirmations.

use std::collections::BTreeSet;

use ebb_core::record::mark::Gone;
use ebb_core::{Fate, Node, Result, Run};
use ebb_store::{marks, retained};

use super::give_fates;
use crate::neighbours::Neighbourhood;

/// The IDs of those `nodes` that would stay for a choice. This reads the marks after the fates were given, so it misses none.
pub(super) async fn find(at: Neighbourhood<'_>, nodes: &mut [Node], gone: &Gone) -> Result<BTreeSet<String>> {
    let mut ids = BTreeSet::new();
    if is_in_saved_stack(at).await? {
        ids.extend(nodes.iter().filter(|node| ebb_types::parts::is_store(&node.row.resource_type)).map(|node| node.id.clone()));
    }
    if at.run.confirm_resources.is_empty() {
        return Ok(ids);
    }
    let fates: Vec<Fate> = nodes.iter().map(|node| node.fate.clone()).collect();
    let run = Run { confirm_resources: Vec::new(), ..at.run.clone() };
    let marks = give_fates(Neighbourhood { run: &run, ..at }, nodes, retained::Listed::read(at.bucket).await?, gone).await?;
    for (node, fate) in nodes.iter_mut().zip(fates) {
        let is_chosen = node.fate.is_retained_by_request() || node.fate.is_retained() && marks.chosen.contains_key(&node.id);
        if is_chosen && at.run.confirms_id(&node.stack, &node.row.logical_id) {
            ids.insert(node.id.clone());
        }
        node.fate = fate;
    }
    Ok(ids)
}

/// A request that names a saved nested stack, or one inside of it, counts as the confirmation.
async fn is_in_saved_stack(at: Neighbourhood<'_>) -> Result<bool> {
    let mut stack = at.run.stack.as_str();
    while let Some((parent, logical_id)) = stack.rsplit_once('~') {
        let holders = marks::holders(at.bucket, &retained::key_by_id(at.run, &format!("{parent}/{logical_id}"))).await?;
        if holders.iter().any(|holder| holder.kind.is_choice()) {
            return Ok(true);
        }
        stack = parent;
    }
    Ok(false)
}
