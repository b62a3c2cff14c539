//! Tells the keys of Ebb's stacks from those that AWS manages, among the keys that only `observedProperties` name. The ARN of
//! `aws/rds` looks like that of any other key, so only a state or a list that has a key shows that it needs a mark.

use std::collections::BTreeSet;

use ebb_core::stays::marks::{key_hash, key_name, only_observed_keys};
use ebb_core::{Graph, Result, Row};
use ebb_store::{Content, IndexedState};

use crate::neighbours::Neighbourhood;

/// Those of the `wanted` keys that the `rows` have only among their observed properties, and that no state and no list has.
pub(crate) async fn foreign(
    at: Neighbourhood<'_>,
    graph: &Graph,
    rows: &[&Row],
    wanted: impl Fn(&str) -> bool,
) -> Result<BTreeSet<String>> {
    let mut keys = only_observed_keys(rows);
    keys.retain(|key| wanted(key) && !graph.nodes().iter().any(|node| key_name(&node.row) == Some(key)));
    if !keys.is_empty() {
        // The states come first: a key that leaves one meanwhile is in a list by then.
        let states = at.states().await?.states;
        keys.retain(|key| !states.iter().any(|(_, state)| may_have(state, key)));
    }
    if !keys.is_empty() {
        let lists = at.index.leftovers.everywhere(at.bucket).await?;
        keys.retain(|key| !lists.iter().flat_map(|(_, list)| &list.entries).any(|entry| entry.physical_id.ends_with(key)));
    }
    Ok(keys)
}

fn may_have(state: &IndexedState, key: &str) -> bool {
    match &state.content {
        Content::Summary(entry) => entry.summary.needable.contains(&key_hash(key)),
        Content::Unparsed(body) => String::from_utf8_lossy(body).contains(key),
        Content::Streamed(_) | Content::Withheld(_) => true,
    }
}
