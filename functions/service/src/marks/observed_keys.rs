//! Decides whether a key that only `observedProperties` name needs a mark. A key that AWS manages, such as `aws/rds`, needs none,
//! but its ARN looks like any other. So Ebb marks only a key that a state or a list has. While it cannot read all states and
//! lists, it marks every such key.

use std::collections::BTreeSet;

use ebb_engine::Graph;
use ebb_engine::marks::{key_hash, key_name, only_observed_keys};
use ebb_model::{Result, Row};

use crate::neighbours::Neighbourhood;

/// Returns the `wanted` keys that need no mark: only the observed properties of `rows` name them, and no state or list has them.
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
        let states = at.states().await?;
        keys.retain(|key| states.is_whole() && states.that_may(|summary| summary.needable.contains(&key_hash(key))).is_empty());
    }
    if !keys.is_empty() {
        for (_, list) in at.index.leftovers.with_unreadable(at.bucket).await? {
            let Some(list) = list else { return Ok(BTreeSet::new()) };
            keys.retain(|key| !list.entries.iter().any(|entry| entry.physical_id.ends_with(key)));
        }
    }
    Ok(keys)
}
