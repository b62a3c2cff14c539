//! Finds data outside a run that needs one of its keys, although no state will show that afterwards.
//!
//! For example, a trail of `Audit` writes with its own key into a bucket of `Archive`. The bucket names no key, and after the
//! teardown of `Audit` no state names it either. So that teardown retains the key, and marks it for the bucket.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::history::{AliasTarget, BUCKET, DataWithKeys, History};
use ebb_model::cdkd::identity::{Hash, identity_hashes};
use ebb_model::cdkd::state::bare_row;
use ebb_model::{ResourceId, Row, Run, StackKey, StateDoc, text};

use crate::Node;
use crate::retention::key_names::KeyNames;
use crate::stored::list::{Kind, List};
use crate::stored::mark::Holder;
use crate::stored::record::OutsideData;

/// Stands for the stack of data whose owner Ebb has not found. No real stack can have this name.
const UNKNOWN_STACK: &str = "(unknown stack)";

/// Maps the name of a bucket to the IDs and aliases of the keys with which something has written into it.
pub type WrittenKeys = BTreeMap<String, BTreeSet<String>>;

impl OutsideData {
    /// Describes the data `row`, which is in the state or the list of the stack `key`. Returns `None` if its ID is unknown.
    pub fn new(key: &StackKey, row: &Row, keys: BTreeSet<String>) -> Option<OutsideData> {
        let StackKey { prefix, stack, region } = key.clone();
        let resource_type = (row.resource_type != BUCKET).then(|| row.resource_type.clone());
        let (logical_id, name) = (row.logical_id.clone(), row.address().ok()?.to_owned());
        Some(OutsideData { prefix, stack, region, logical_id, resource_type, name, keys })
    }

    /// Describes data that has moved from the run's stack to another one. It needs the `keys` that it had before.
    pub fn moved(run: &Run, row: &Row, keys: BTreeSet<String>) -> Option<OutsideData> {
        OutsideData::new(&run.key().sibling(UNKNOWN_STACK), row, keys)
    }

    /// Describes the data for which `holder` is an entry of a mark. Returns `None` if the entry names no resource.
    pub fn from_holder(run: &Run, holder: &Holder, keys: BTreeSet<String>) -> Option<OutsideData> {
        let id = ResourceId::parse(&holder.id)?;
        let row = bare_row(id.logical_id, &holder.resource_type, &holder.physical_id);
        OutsideData::new(&holder.stack().unwrap_or_else(|| run.key()).sibling(id.stack), &row, keys)
    }

    /// Returns the entry that the marks of its keys get for this data.
    pub(crate) fn holder(&self, run: &Run) -> Holder {
        let row = bare_row(&self.logical_id, self.resource_type.as_deref().unwrap_or(BUCKET), &self.name);
        let mut holder =
            Holder::deployed(run, &StackKey::new(&self.prefix, &self.stack, &self.region), &Node::new(&self.stack, row));
        if self.stack == UNKNOWN_STACK {
            let what = if self.resource_type.is_none() { "objects in the bucket" } else { "the data of" };
            holder.why = text::display(&format!("may have encrypted {what} {}", self.name));
        }
        holder
    }
}

/// Says what Ebb knows about the present of a stack whose history it has read.
#[derive(Clone, Copy, PartialEq, Eq)]
pub enum StackToday {
    Deployed,
    /// A teardown has begun to delete the stack.
    TornDown,
    /// One of the stack's states is damaged or too large, and so may still record any data that the stack has had.
    Unreadable,
}

/// Holds the keys that only the history of a stack shows, each with the data that needs it.
#[derive(Default)]
pub struct EarlierUses {
    pub data: Vec<OutsideData>,
    /// The stack has written with these keys into buckets that it has never had itself.
    pub written_keys: WrittenKeys,
    /// The keys that the stack's aliases have meant, which can be those of another stack.
    pub alias_targets: Vec<AliasTarget>,
    /// Today's data that names an alias. Its old contents also need the keys that this alias has meant before.
    alias_users: Vec<OutsideData>,
}

impl EarlierUses {
    /// Finds the uses of keys in the `history` of the stack `key`. `states` are today's states of that stack and its nested
    /// stacks.
    pub fn from_history(history: History, key: &StackKey, states: &BTreeMap<&str, &StateDoc>, today: StackToday) -> EarlierUses {
        let mut written_keys = history.written_keys();
        // A bucket that the stack itself has had is either among its data, or cdkd has deleted it.
        written_keys.retain(|bucket, _| !history.has_had_bucket(bucket));
        let alias_targets = history.alias_targets();
        let mut found = history.data_with_earlier_keys(states);
        match today {
            StackToday::Deployed => found.extend(history.dropped_data()),
            // A teardown has marked the keys of what its stack had dropped, and what it has dropped itself is deleted.
            StackToday::TornDown => {}
            StackToday::Unreadable => found.extend(history.unrecorded_data()),
        }
        let alias_users = with_keys(key, History::data_with_aliases(states));
        EarlierUses { data: with_keys(key, found), written_keys, alias_targets, alias_users }
    }

    /// Adds what `other` says about the `keys` of the run.
    pub fn add(&mut self, other: &EarlierUses, run: &Run, keys: &KeyNames) {
        let in_history = other.data.iter().map(|data| (data, keys.own_among(&data.keys)));
        // The rule for neighbours already covers the key that an alias means today.
        let by_alias = other.alias_users.iter().map(|data| (data, keys.earlier_behind(&data.keys)));
        for (data, keys) in in_history.chain(by_alias) {
            // The parent of a nested stack that is torn down alone has had the run's own data, too.
            let is_own = data.prefix == run.prefix && run.deletes_state_of(&data.stack);
            if !keys.is_empty() && !is_own {
                self.data.push(OutsideData { keys, ..data.clone() });
            }
        }
        for (bucket, written) in &other.written_keys {
            let keys = keys.own_among(written);
            if !keys.is_empty() {
                self.written_keys.entry(bucket.clone()).or_default().extend(keys);
            }
        }
    }
}

/// Describes those of the data `found` in the stack `key`, or in its nested stacks, that name a key.
fn with_keys(key: &StackKey, found: Vec<DataWithKeys>) -> Vec<OutsideData> {
    let mut data = Vec::new();
    for DataWithKeys { stack, row, keys } in found {
        if !keys.is_empty() {
            data.extend(OutsideData::new(&key.sibling(&stack), &row, keys));
        }
    }
    data
}

/// Finds out which stacks have the buckets, so that the reason for a key can name them.
pub struct BucketSearch {
    wanted: WrittenKeys,
    hashes: BTreeSet<Hash>,
    found: Vec<OutsideData>,
}

impl BucketSearch {
    /// Begins a search for the `written` buckets that are not among the run's `nodes`. Returns `None` if there are no such
    /// buckets.
    pub fn outside(nodes: &[Node], written: &WrittenKeys, region: &str) -> Option<BucketSearch> {
        let mut wanted = written.clone();
        for name in nodes.iter().filter_map(|node| bucket_name(&node.row)) {
            wanted.remove(name);
        }
        let hashes = wanted.keys().flat_map(|name| identity_hashes(&bare_row("", BUCKET, name), region)).collect();
        (!wanted.is_empty()).then_some(BucketSearch { wanted, hashes, found: Vec::new() })
    }

    /// Says whether a state may record one of the wanted buckets. `identities` are those in the summary of that state.
    pub fn may_be_among(&self, identities: &[Hash]) -> bool {
        identities.iter().any(|hash| self.hashes.contains(hash))
    }

    /// Notes the wanted buckets that the state of the stack `key` records, also as orphans.
    pub fn add_state(&mut self, key: &StackKey, state: &StateDoc) {
        for row in state.rows().chain(state.orphaned_data()) {
            self.add(key, &row);
        }
    }

    /// Notes the wanted buckets that are among the leftovers of the stack `key`.
    pub fn add_list(&mut self, key: &StackKey, list: &List) {
        for entry in list.entries.iter().filter(|entry| entry.kind != Kind::PendingDeletion) {
            let (stack, logical_id) = entry.origin();
            self.add(&key.sibling(stack), &Row { logical_id: logical_id.to_owned(), ..entry.row() });
        }
    }

    /// Returns the buckets with their keys, including those that no stack has: such a bucket counts until AWS says that it does
    /// not exist. The run's own `dropped` buckets do not count in that way, because the run asks AWS about those itself.
    pub fn finish(mut self, run: &Run, dropped: &BTreeSet<String>) -> Vec<OutsideData> {
        let names = BTreeSet::from_iter(self.wanted.keys().cloned());
        for name in names.difference(dropped) {
            self.add(&run.key().sibling(UNKNOWN_STACK), &bare_row(name, BUCKET, name));
        }
        self.found
    }

    /// Notes that the stack `key` has `row`, if that is a wanted bucket. The first stack that has a bucket wins.
    fn add(&mut self, key: &StackKey, row: &Row) {
        if let Some(keys) = bucket_name(row).and_then(|name| self.wanted.remove(name)) {
            self.found.extend(OutsideData::new(key, row, keys));
        }
    }
}

/// Returns the name of the bucket that `row` records, or `None` if it is no bucket or has no usable name.
pub fn bucket_name(row: &Row) -> Option<&str> {
    if row.resource_type == BUCKET { row.address().ok() } else { None }
}
