//! What a state has to do with log groups: which of AWS's names it contains, and which groups it records, retains or writes to.

use std::collections::BTreeSet;

use ebb_model::cdkd::identity::{Hash, hash};
use ebb_model::log_groups::{LOG_GROUP, LOG_RETENTION, LogContents, deleted_with, names_in, written_by};
use ebb_model::{Row, json, text};
use foldhash::HashSet;
use serde_json::Value;

/// What a state does with a group, if that is more than to use it.
#[derive(Clone, Copy, Debug)]
pub(crate) enum LogTie {
    Records,
    /// With a `Custom::LogRetention`.
    Retains,
    /// Its teardown lists the group as one that needs no option.
    WritesOwn,
    /// Its teardown lists the group as one that needs a confirmation.
    WritesSpared,
}

impl LogTie {
    /// Hashes this tie with the group's name and region.
    /// It is longer than other hashes of the index, because a false match would leave a group in no list.
    fn digest(self, name: &str, region: &str) -> u64 {
        let digest = text::digest(format!("{self:?}\n{region}\n{name}").as_bytes());
        digest.chars().filter_map(|digit| digit.to_digit(16)).take(16).fold(0, |sum, digit| sum * 16 + u64::from(digit))
    }
}

/// Returns the digests of a resource's ties, for the index of states: of the log groups that it writes to, records or retains.
pub(crate) fn log_ties(row: &Row, region: &str) -> Vec<u64> {
    let mut ties = Vec::new();
    for log in written_by(row).iter().filter(|log| log.is_used) {
        let tie = if log.contents == LogContents::Own { LogTie::WritesOwn } else { LogTie::WritesSpared };
        ties.push(tie.digest(&log.name, region));
    }
    if row.resource_type == LOG_GROUP {
        ties.extend(deleted_with(row).map(|name| LogTie::Records.digest(name, region)));
    }
    if row.resource_type == LOG_RETENTION && deleted_with(row).is_none() {
        let name = row.properties.get("LogGroupName").and_then(Value::as_str);
        ties.extend(name.map(|name| LogTie::Retains.digest(name, region_of_group(row, region))));
    }
    ties
}

/// Returns the row's `LogGroupRegion`, or else `region`. A `Custom::LogRetention` can belong to a group in another region.
fn region_of_group<'a>(row: &'a Row, region: &'a str) -> &'a str {
    row.properties.get("LogGroupRegion").and_then(Value::as_str).unwrap_or(region)
}

/// The default names that a resource has or uses. A permission to write logs is no use.
pub(super) fn names_of(row: &Row) -> BTreeSet<&str> {
    if row.resource_type.starts_with("AWS::IAM::") {
        return BTreeSet::new();
    }
    row.physical_id.as_deref().into_iter().chain(row.properties.values().flat_map(json::texts)).flat_map(names_in).collect()
}

/// Hashes each default name of a log group that the resource has or uses with its region, for the index of states. `region` is
/// empty if the state has none.
pub(crate) fn log_hashes(row: &Row, region: &str) -> Vec<Hash> {
    let region = region_of_group(row, region);
    names_of(row).into_iter().map(|name| hash([region, name])).collect()
}

/// The log groups of other states.
#[derive(Debug, Default)]
pub struct NamedLogs {
    /// The default names that they contain. If two names have the same hash, one group too many stays.
    names: HashSet<Hash>,
    /// Only a state that Ebb has parsed has any.
    ties: HashSet<u64>,
}

impl NamedLogs {
    /// Adds the digests of the log groups that another state records, retains or writes to.
    pub fn add_ties(&mut self, ties: &BTreeSet<u64>) {
        self.ties.extend(ties);
    }

    /// Says whether another state has this tie to the log group.
    pub(crate) fn has_tie(&self, tie: LogTie, name: &str, region: &str) -> bool {
        self.ties.contains(&tie.digest(name, region))
    }

    /// Adds the hashes of the default names that another state contains.
    pub fn add(&mut self, hashes: &BTreeSet<Hash>) {
        self.names.extend(hashes);
    }

    /// Adds the names in a state that cannot be parsed.
    pub fn add_text(&mut self, state: &str) {
        self.names.extend(names_in(state).map(|name| hash(["", name])));
    }

    pub fn add_all(&mut self, other: &NamedLogs) {
        self.names.extend(&other.names);
        self.ties.extend(&other.ties);
    }

    /// Says whether another state has this default name of a log group, in `region` or in an unknown one.
    pub fn contains(&self, name: &str, region: &str) -> bool {
        [region, ""].into_iter().any(|region| self.names.contains(&hash([region, name])))
    }
}
