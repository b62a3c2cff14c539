//! What a restore script asks Ebb while it runs. cdkd also exits with 0 if it has imported only a part, or if a person has answered
//! one of its questions with no.
//!
//! A script can be run weeks after it was written. So it has a word for each piece of data that was listed then, and each run stops
//! if Ebb lists [other data](WaysBack::other_data) today. Only a teardown adds to that list, so no saving, import or deployment stops
//! the script. Nor does a sweep that leaves the imported data again: the script then imports it once more.

use std::collections::BTreeMap;

use ebb_engine::restore::ways_back::{Comeback, WaysBack};
use ebb_model::cdkd::id_case::is_same_id;
use ebb_model::text;
use serde_json::{Value, json};

use super::{GUIDE, Restore};

const DIGEST_LENGTH: usize = 12;
/// It follows the logical ID of an import that is no data. If Ebb has deleted that resource, the deployment creates it again.
pub const REPLACEABLE: char = '?';

impl Restore<'_> {
    /// Returns a short digest of what the restore would do. It changes if a script of today would do something else. For example,
    /// a deployment has created a second copy of a table meanwhile, and the older script would try to import the first.
    pub fn digest(&self) -> String {
        let mut facts = Vec::new();
        for ways in self.coming() {
            let imports = ways.with_data.as_ref().map(|way| json!([way.import, way.old_keys]));
            let held_logs = Vec::from_iter(ways.held_logs.iter().map(|logs| &logs.name));
            facts.push(json!([ways.account, ways.region, ways.stack, ways.comeback, imports, held_logs]));
        }
        short_digest(&json!(facts))
    }

    /// The stacks that no deployment has brought back yet.
    pub fn undeployed(&self) -> Vec<&str> {
        let mut stacks = self.coming();
        stacks.retain(|ways| matches!(ways.comeback, Comeback::Undeployed | Comeback::Imported));
        stacks.into_iter().map(|ways| ways.stack.as_str()).collect()
    }
}

/// Returns the words by which a script knows today's data: the ID of what it imports, and the entry of all other data. What it
/// imports may be left again. Any other data may not, because that would then be the stack's latest.
pub fn known_data(ways: &WaysBack) -> Vec<String> {
    let mut known = Vec::new();
    for data in ways.for_restore.iter().flat_map(|facts| &facts.listed) {
        known.push(if data.is_in_import { data.id.clone() } else { data.entry.clone() });
    }
    known
}

/// The names of what teardowns have left since a script with these `known` words was written. `None` if Ebb has not looked.
pub fn other_data(ways: &WaysBack, known: &[String]) -> Option<Vec<String>> {
    let mut other = Vec::new();
    for data in &ways.for_restore.as_ref()?.listed {
        if !known.contains(&data.id) && !known.contains(&data.entry) {
            other.push(text::display(&data.what));
        }
    }
    Some(other)
}

/// Whether the stack is known to be deployed, and still records the `wanted` imports. Ebb has no `ways` of a stack that has left
/// neither events nor leftovers.
pub fn is_restored(ways: Option<&WaysBack>, wanted: &BTreeMap<String, String>) -> bool {
    let is_deployed = ways.is_some_and(|ways| ways.comeback == Comeback::Deployed);
    is_deployed && missing_imports(ways, wanted).is_ok_and(|missing| missing.is_empty())
}

fn short_digest(facts: &Value) -> String {
    text::digest(facts.to_string().as_bytes()).chars().take(DIGEST_LENGTH).collect()
}

/// Those of the `wanted` physical IDs, by logical ID, that the stack's state does not record yet. The error says why no import can
/// help.
pub fn missing_imports(ways: Option<&WaysBack>, wanted: &BTreeMap<String, String>) -> Result<BTreeMap<String, String>, String> {
    let with_data = ways.and_then(|ways| ways.with_data.as_ref());
    let recorded = ways.and_then(|ways| ways.for_restore.as_ref()).map(|facts| &facts.recorded);
    let mut missing = BTreeMap::new();
    for (marked, physical) in wanted {
        let logical = marked.trim_end_matches(REPLACEABLE);
        let is_left = with_data.is_some_and(|way| way.import.get(logical) == Some(physical));
        let row = recorded.and_then(|recorded| recorded.get(logical));
        let has_other_copy = row.is_some_and(|row| !is_same_id(&row.resource_type, &row.physical_id, physical));
        if marked.ends_with(REPLACEABLE) && !is_left {
            continue;
        }
        if has_other_copy {
            return Err(format!(
                "a deployment has given the stack a new copy of {logical}. {GUIDE} says how to return to the old one"
            ));
        }
        if row.is_none() {
            missing.insert(logical.to_owned(), physical.clone());
        }
    }
    Ok(missing)
}
