//! Marks what the resources that a run retains need in other stacks, and among the leftovers of all stacks. [`Outside`] decides,
//! and has an example.

use ebb_core::record::leftovers::{List, Lives};
use ebb_core::record::mark::Holder;
use ebb_core::stays::neighbours::Outside;
use ebb_core::{Graph, Layout, Node, Result, Run, RunRecord, StackKey, StateDoc};
use ebb_store::{Content, IndexedState, marks, retained, saved_rows, try_at_once};

use crate::neighbours::Neighbourhood;
use crate::source::Source;

/// Resources of the run (`stack/LogicalId`), each with the key of a mark that lists it.
type Written = Vec<(String, String)>;

/// It grows when a neighbour is deployed during the run.
pub(crate) fn count(record: &RunRecord) -> usize {
    record.resources.values().filter(|row| row.needs_outside).count()
}

/// Repeating it changes nothing. A state that Ebb cannot parse gets no marks, but Ebb does not tear its stack down either.
pub(crate) async fn write(at: Neighbourhood<'_>, record: &RunRecord, graph: &Graph) -> Result<Written> {
    let Some(outside) = Outside::of(record, graph) else { return Ok(Written::new()) };
    // The states come first: a resource that leaves one meanwhile is in a list by then.
    let states = at.states().await?.states;
    let may_be_needed =
        |state: &IndexedState| matches!(&state.content, Content::Summary(entry) if outside.may_need(&entry.summary));
    let others = states.iter().filter(|(_, state)| may_be_needed(state));
    let in_states =
        try_at_once(Vec::from_iter(others.map(|(prefix, state)| in_state(at, record, &outside, prefix, state)))).await?;
    let mut lists = if outside.may_need_a_leftover() { at.index.leftovers.everywhere(at.bucket).await? } else { Vec::new() };
    // Inside the run's own list, the table decides.
    lists.retain(|(key, _)| Source::of(at.run) == Source::States || *key != at.run.key());
    let in_lists = try_at_once(Vec::from_iter(lists.iter().map(|(key, list)| in_list(at, record, &outside, key, list)))).await?;
    Ok([in_states, in_lists].concat().concat())
}

async fn in_state(
    at: Neighbourhood<'_>,
    record: &RunRecord,
    outside: &Outside<'_>,
    prefix: &str,
    state: &IndexedState,
) -> Result<Written> {
    let (listed, mut written) = (&state.listed, Written::new());
    let Some(object) = at.bucket.get(&listed.key).await? else { return Ok(written) };
    let layout = if listed.legacy { Layout::Legacy } else { Layout::Regional };
    let Ok(doc) = StateDoc::parse_to_read(&object.body, layout) else { return Ok(written) };
    let key = StackKey::new(prefix, &listed.stack, listed.region.as_ref().unwrap_or(&at.run.region));
    let nodes = Node::all([(listed.stack.as_str(), &doc)]);
    for (node, holders) in outside.needed_in(&nodes, &key.region) {
        written.extend(mark(at, record, &key, node, holders).await?);
    }
    Ok(written)
}

async fn in_list(
    at: Neighbourhood<'_>,
    record: &RunRecord,
    outside: &Outside<'_>,
    key: &StackKey,
    list: &List,
) -> Result<Written> {
    let (candidates, mut lives, mut written) = (outside.candidates(list, &key.region), Lives::default(), Written::new());
    if candidates.entries.is_empty() {
        return Ok(written);
    }
    saved_rows::read(at.bucket, key, candidates.entries.values(), &mut lives).await?;
    for (node, holders) in outside.needed_among(&candidates, &lives, &key.stack, &key.region) {
        written.extend(mark(at, record, key, &node, holders).await?);
    }
    Ok(written)
}

/// `node` is a resource of the stack `key`.
async fn mark(at: Neighbourhood<'_>, record: &RunRecord, key: &StackKey, node: &Node, holders: Vec<Holder>) -> Result<Written> {
    let there = Run { prefix: key.prefix.clone(), region: key.region.clone(), ..at.run.clone() };
    let path = retained::key_of(&there, node);
    let written = holders.iter().map(|holder| (holder.id.clone(), path.clone())).collect();
    let holders = Vec::from_iter(holders.into_iter().map(|holder| holder.as_listed(&record.traces.listed)));
    marks::add(at.bucket, &path, &holders).await.map(|()| written)
}
