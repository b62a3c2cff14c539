//! Which of AWS's names of log groups a state contains.

use std::collections::{BTreeSet, HashSet};

use serde_json::Value;

use crate::Row;
use crate::base::json;
use crate::cdkd::identity::{Hash, hash};
use crate::graph::log_writers::names_in;

/// The default names that a resource has or uses. A permission to write logs is no use.
pub(super) fn names_of(row: &Row) -> BTreeSet<&str> {
    if row.resource_type.starts_with("AWS::IAM::") {
        return BTreeSet::new();
    }
    row.physical_id.as_deref().into_iter().chain(row.properties.values().flat_map(json::texts)).flat_map(names_in).collect()
}

/// The same for the index of states. `region` is empty if the state has none.
pub fn log_hashes(row: &Row, region: &str) -> Vec<Hash> {
    // A `Custom::LogRetention` can belong to a group in another region.
    let region = row.properties.get("LogGroupRegion").and_then(Value::as_str).unwrap_or(region);
    names_of(row).into_iter().map(|name| hash([region, name])).collect()
}

/// The log groups with default names that other states record or use. If two names have the same hash, one group too many stays.
#[derive(Debug, Default)]
pub struct NamedLogs(HashSet<Hash>);

impl NamedLogs {
    pub fn add(&mut self, hashes: &BTreeSet<Hash>) {
        self.0.extend(hashes);
    }

    /// Adds the names in a state that cannot be parsed.
    pub fn add_text(&mut self, state: &str) {
        self.0.extend(names_in(state).map(|name| hash(["", name])));
    }

    pub fn add_all(&mut self, other: &NamedLogs) {
        self.0.extend(&other.0);
    }

    pub fn contains(&self, name: &str, region: &str) -> bool {
        [region, ""].into_iter().any(|region| self.0.contains(&hash([region, name])))
    }
}
