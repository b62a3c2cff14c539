//! A dry run with `goesWith` warns if a resource that stays needs something of those stacks. For example, `Api` retains a
//! database whose password is a secret of `Jobs`. Alone, the teardown of `Api` would mark the secret. But the members of a cycle
//! start together, so `Jobs` could delete it before the mark is written.

use std::collections::BTreeSet;

use ebb_catalog::parts::is_store;
use ebb_engine::marks::key_holders::key_holders;
use ebb_engine::needs::own_keys;
use ebb_engine::neighbours::Outside;
use ebb_engine::{Graph, Node, RunRecord};
use ebb_model::cdkd::state::tree;
use ebb_model::{Caution, Result, root_of, text};
use ebb_store::cdkd::state_file;

use crate::neighbours::Neighbourhood;

/// Adds the warning to a dry run with `goesWith`, if what it retains needs something that one of those stacks would delete.
pub(crate) async fn note(at: Neighbourhood<'_>, record: &mut RunRecord, graph: &Graph) -> Result<()> {
    if at.run.dry_run
        && !at.run.goes_with.is_empty()
        && let Some(warning) = first_need(at, record, graph).await?
    {
        record.warn(Caution::RetainedNeedsOther, &warning);
    }
    Ok(())
}

/// Returns the warning about the first resource that the run's leftovers need and a stack of `goesWith` would delete.
async fn first_need(at: Neighbourhood<'_>, record: &RunRecord, graph: &Graph) -> Result<Option<String>> {
    let (outside, keys) = (Outside::from_record(record, graph), unprotected_keys(record, graph));
    if outside.is_none() && keys.is_empty() {
        return Ok(None);
    }
    let states = at.states().await?;
    for (prefix, state) in states.that_may(|summary| !keys.is_empty() || outside.iter().any(|outside| outside.may_need(summary)))
    {
        let (stack, region) = (&state.listed.stack, state.listed.region.as_ref().unwrap_or(&at.run.region));
        let key = ebb_model::StackKey::new(prefix, stack, region);
        // The teardown of an unreadable stack is refused, so it deletes nothing.
        if state.summary().is_none() || !at.run.goes_with(&key) {
            continue;
        }
        // A stack from which this one imports starts only afterwards, and reads the marks.
        if record.exports.producers.contains(&tree(stack, region)) {
            continue;
        }
        let Some(doc) = state_file::tree::read(at.bucket, &[key]).await?.remove(stack) else { continue };
        let nodes = Node::all([(stack.as_str(), &doc)]);
        // A stack whose graph cannot be built is refused, so it deletes no key.
        let theirs = Graph::build(nodes.clone()).ok();
        let their_keys = theirs.iter().flat_map(own_keys).filter(|(_, name)| keys.contains(*name)).map(|(key, _)| key);
        let others = outside.iter().flat_map(|outside| outside.needed_in(&nodes, region)).map(|(node, _)| node);
        // What that stack retains anyway is safe.
        if let Some(needed) = others.chain(their_keys).find(|node| !node.fate.is_retained()) {
            let (own, other, needed) = (&at.run.stack, root_of(stack), text::brief(&needed.id, 255));
            return Ok(Some(format!(
                "what {own} retains needs {needed}, so the two cannot start together. Tear down {own} alone, with {other} in \
                 goesWith. A teardown of {other} after that retains it"
            )));
        }
    }
    Ok(None)
}

/// Returns the IDs and aliases of the keys that only a mark would protect, such as that of a retained function. The teardown of
/// another member sees in the states which keys a data store needs, and spares those by itself.
fn unprotected_keys(record: &RunRecord, graph: &Graph) -> BTreeSet<String> {
    let is_no_store = |id: &str| record.resources.get(id).is_some_and(|row| !is_store(&row.resource_type));
    let needed = key_holders(record, graph).into_iter();
    needed.filter(|(_, holders)| holders.iter().any(|holder| is_no_store(&holder.id))).map(|(key, _)| key).collect()
}
