//! Finds the key that the alias of another stack means, when a mark is written. A later deployment can point that alias at a new key.
//!
//! For example, a retained table names `alias/shared` of the stack `Keys`. Its entry also goes into the mark of the key that the state
//! of `Keys` has for that alias today. So that key stays, wherever the alias points when `Keys` is torn down.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::marks::{alias_hashes, key_name, key_of};
use ebb_model::{Layout, Result, StateDoc};

use crate::neighbours::Neighbourhood;

const ALIAS: &str = "AWS::KMS::Alias";

/// Returns the IDs of the keys that the states of the run's region record for these aliases. Two states can record one alias.
pub(super) async fn keys_of(at: Neighbourhood<'_>, aliases: &BTreeSet<String>) -> Result<BTreeMap<String, BTreeSet<String>>> {
    let mut keys: BTreeMap<String, BTreeSet<String>> = BTreeMap::new();
    if aliases.is_empty() {
        return Ok(keys);
    }
    let region = &at.run.region;
    let wanted: Vec<_> = aliases.iter().flat_map(|alias| alias_hashes(alias, region)).collect();
    for (_, state) in &at.states().await?.states {
        let has_one = state.summary().is_some_and(|summary| summary.identities.iter().any(|hash| wanted.contains(hash)));
        if has_one
            && let Some(object) = at.index.object(at.bucket, state).await?
            && let Ok(doc) =
                StateDoc::parse_to_read(&object.body, if state.listed.legacy { Layout::Legacy } else { Layout::Regional })
        {
            for row in doc.rows().filter(|row| row.resource_type == ALIAS) {
                if let Some((alias, key)) = key_name(&row).filter(|name| aliases.contains(*name)).zip(key_of(&row)) {
                    keys.entry(alias.to_owned()).or_default().insert(key.to_owned());
                }
            }
        }
    }
    Ok(keys)
}
