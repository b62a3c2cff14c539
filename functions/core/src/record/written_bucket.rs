//! A bucket outside a run that needs a key which only the run's records show.
//!
//! For example, a trail of `Audit` writes with its own key into a bucket of `Archive`. The bucket names no key, and after the
//! teardown of `Audit` no state names it either. So that teardown retains the key, and marks it for the bucket.

use std::collections::{BTreeMap, BTreeSet};

use serde::{Deserialize, Serialize};

use super::leftovers::{Kind, List};
use super::mark::Holder;
use crate::cdkd::history::BUCKET;
use crate::cdkd::identity::{Hash, identity_hashes};
use crate::cdkd::state::bare_row;
use crate::{Node, Row, Run, StackKey, StateDoc};

/// The IDs and aliases of keys, by each word that may be the name of a bucket.
pub type WrittenKeys = BTreeMap<String, BTreeSet<String>>;

#[derive(Clone, Debug, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(rename_all = "camelCase")]
pub struct WrittenBucket {
    /// These four say where a state or a list of leftovers has the bucket.
    prefix: String,
    stack: String,
    region: String,
    logical_id: String,
    name: String,
    pub(crate) keys: BTreeSet<String>,
}

impl WrittenBucket {
    /// The entry for the marks of its keys.
    pub(crate) fn holder(&self, run: &Run) -> Holder {
        let node = Node::new(&self.stack, bare_row(&self.logical_id, BUCKET, &self.name));
        Holder::deployed(run, &StackKey::new(&self.prefix, &self.stack, &self.region), &node)
    }
}

/// Finds the written buckets among what Ebb knows. A word that no state and no list has as a bucket may be a folder or the bucket
/// of another account. AWS would never say that such a bucket is gone, so the key would stay for ever.
pub struct BucketSearch {
    wanted: WrittenKeys,
    hashes: BTreeSet<Hash>,
    pub found: Vec<WrittenBucket>,
}

impl BucketSearch {
    /// Leaves out the buckets among the run's `nodes`. `None` if no other one is named.
    pub fn outside(nodes: &[Node], written: &WrittenKeys, region: &str) -> Option<BucketSearch> {
        let mut wanted = written.clone();
        for name in nodes.iter().filter_map(|node| bucket_name(&node.row)) {
            wanted.remove(name);
        }
        let hashes = wanted.keys().flat_map(|name| identity_hashes(&bare_row("", BUCKET, name), region)).collect();
        (!wanted.is_empty()).then_some(BucketSearch { wanted, hashes, found: Vec::new() })
    }

    /// `identities` are those in the summary of a state.
    pub fn may_be_among(&self, identities: &[Hash]) -> bool {
        identities.iter().any(|hash| self.hashes.contains(hash))
    }

    pub fn add_state(&mut self, key: &StackKey, state: &StateDoc) {
        for row in state.rows().chain(state.orphaned_data()) {
            self.add(key, &row);
        }
    }

    pub fn add_list(&mut self, key: &StackKey, list: &List) {
        for entry in list.entries.iter().filter(|entry| entry.kind != Kind::PendingDeletion) {
            let (stack, logical_id) = entry.origin();
            self.add(&key.sibling(stack), &Row { logical_id: logical_id.to_owned(), ..entry.row() });
        }
    }

    /// A list that Ebb cannot read may have any of the buckets that no other one has.
    pub fn add_unreadable_list(&mut self, key: &StackKey) {
        let names: Vec<String> = self.wanted.keys().cloned().collect();
        for name in names {
            self.add(key, &bare_row(&name, BUCKET, &name));
        }
    }

    fn add(&mut self, key: &StackKey, row: &Row) {
        let Some((name, keys)) = bucket_name(row).and_then(|name| self.wanted.remove_entry(name)) else { return };
        let StackKey { prefix, stack, region } = key.clone();
        self.found.push(WrittenBucket { prefix, stack, region, logical_id: row.logical_id.clone(), name, keys });
    }
}

fn bucket_name(row: &Row) -> Option<&str> {
    row.address().ok().filter(|_| row.resource_type == BUCKET)
}
