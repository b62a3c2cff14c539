//! Leaves out of the lists of leftovers what a state records again. Otherwise a person could delete live data by the list.

use std::collections::{HashMap, HashSet};

use ebb_engine::guardrails::IgnoredPrefixes;
use ebb_engine::stored::list::{Entry, Kind};
use ebb_model::cdkd::identity::{Hash, Identity, identities};
use ebb_model::log_groups::{LOG_GROUP, LogOwner};
use ebb_model::{Bucket, BucketError, Instant, Layout, StackKey, StackRef, StateDoc};

use crate::cdkd::prefixes::{AllStates, Prefixes};
use crate::leftovers::StackList;
use crate::{IndexedState, StateIndex, try_at_once};

/// Compares the lists under one prefix with the states of the bucket.
#[derive(Clone, Copy)]
pub struct StillLeft<'a> {
    pub bucket: &'a dyn Bucket,
    pub index: &'a StateIndex,
    pub prefix: &'a str,
    pub ignored: &'a IgnoredPrefixes,
}

/// An open entry, with the identities that show it to be in use again.
struct OpenEntry<'a> {
    stack: &'a StackRef,
    entry: &'a Entry,
    meant: Vec<Identity>,
}

/// Whether the entry of a nested stack counts although its state is gone.
#[derive(Clone, Copy, PartialEq, Eq)]
enum GoneStacks {
    LeftOut,
    Included,
}

impl StillLeft<'_> {
    /// Returns the open entries of these lists that no state records.
    pub async fn among(self, lists: &[StackList], now: Instant) -> Result<Vec<(StackRef, Entry)>, BucketError> {
        self.find(lists, now, GoneStacks::LeftOut).await
    }

    /// Returns the same, and also the nested stacks that are gone, because only a run removes their entries.
    pub async fn worth_a_run(self, lists: &[StackList], now: Instant) -> Result<Vec<(StackRef, Entry)>, BucketError> {
        self.find(lists, now, GoneStacks::Included).await
    }

    async fn find(self, lists: &[StackList], now: Instant, gone: GoneStacks) -> Result<Vec<(StackRef, Entry)>, BucketError> {
        let mut open = Vec::new();
        for StackList { stack, list } in lists {
            for entry in list.iter().flat_map(|list| list.open(now)) {
                open.push(OpenEntry { stack, entry, meant: meant(entry, &stack.region) });
            }
        }
        let Some(OpenEntry { stack: first, .. }) = open.first() else { return Ok(Vec::new()) };
        let StillLeft { bucket, index, prefix, ignored } = self;
        let key = StackKey::new(prefix, &first.stack, &first.region);
        let states = Prefixes { bucket, index, key: &key, ignored }.states(|_| false).await?;
        let mut wanted: HashMap<Hash, String> = HashMap::new();
        for OpenEntry { stack, entry, meant } in &open {
            for hash in meant.iter().map(Identity::hash).chain(entry.facts.identities.iter().copied()) {
                wanted.insert(hash, stack.region.clone());
            }
        }
        let recorded = recorded_among(bucket, index, &states, &wanted).await?;
        let recorded_hashes: HashSet<Hash> = recorded.iter().map(Identity::hash).collect();
        let mut left = Vec::new();
        for OpenEntry { stack, entry, meant } in open {
            // An entry has only the hash of what lies in a parent, such as the policy of a role.
            let is_recorded_in_parent =
                |hash: &Hash| recorded_hashes.contains(hash) && meant.iter().all(|identity| identity.hash() != *hash);
            if meant.iter().any(|identity| recorded.contains(identity))
                || entry.facts.identities.iter().any(is_recorded_in_parent)
            {
                continue;
            }
            let nested = entry.nested_stack().map(|nested| StackKey::new(prefix, &nested, &stack.region));
            if gone == GoneStacks::LeftOut && nested.is_some_and(|key| !states.has_stack(&key)) {
                continue;
            }
            if entry.kind != Kind::PendingDeletion || !self.is_rescued(entry, &stack.region, &states).await? {
                left.push((stack.clone(), entry.clone()));
            }
        }
        Ok(left)
    }

    /// Says whether someone has rescued a key in its waiting period. Only a state that records the key, and was written after its
    /// delete, shows that.
    async fn is_rescued(self, key: &Entry, region: &str, states: &AllStates) -> Result<bool, BucketError> {
        let own = identities(&key.row(), region);
        let wanted: HashMap<Hash, String> = own.iter().map(|identity| (identity.hash(), region.to_owned())).collect();
        for (_, state) in &states.states {
            let is_newer = state.summary().is_some_and(|summary| summary.last_modified > Some(key.left_at));
            if is_newer && recorded_in(self.bucket, self.index, state, &wanted).await?.iter().any(|one| own.contains(one)) {
                return Ok(true);
            }
        }
        Ok(false)
    }
}

/// Returns all resources of those `states` that may record one of the `wanted` resources. `wanted` maps each hash to its region.
pub async fn recorded_among(
    bucket: &dyn Bucket,
    index: &StateIndex,
    states: &AllStates,
    wanted: &HashMap<Hash, String>,
) -> Result<HashSet<Identity>, BucketError> {
    let reads: Vec<_> = states.states.iter().map(|(_, state)| recorded_in(bucket, index, state, wanted)).collect();
    Ok(try_at_once(reads).await?.into_iter().flatten().collect())
}

/// Returns all resources of `state` if it may record one of the `wanted` resources, and otherwise none. The index has only
/// hashes, so the state decides.
async fn recorded_in(
    bucket: &dyn Bucket,
    index: &StateIndex,
    state: &IndexedState,
    wanted: &HashMap<Hash, String>,
) -> Result<Vec<Identity>, BucketError> {
    let Some(summary) = state.summary() else { return Ok(Vec::new()) };
    let Some(region) = summary.identities.iter().find_map(|hash| wanted.get(hash)) else { return Ok(Vec::new()) };
    let layout = if state.listed.legacy { Layout::Legacy } else { Layout::Regional };
    let doc = index.object(bucket, state).await?.and_then(|object| StateDoc::parse_to_read(&object.body, layout).ok());
    let region = state.listed.region.as_ref().unwrap_or(region);
    Ok(doc.iter().flat_map(StateDoc::rows).flat_map(|row| identities(&row, region)).collect())
}

/// Returns the identities that show a leftover to be in use again if a state records one. A log group is also in use again if its
/// function, project or API is.
fn meant(entry: &Entry, region: &str) -> Vec<Identity> {
    let owner =
        if entry.resource_type == LOG_GROUP { LogOwner::from_group_name(&entry.physical_id).map(LogOwner::row) } else { None };
    let own = (entry.kind != Kind::PendingDeletion).then(|| entry.row());
    own.into_iter().chain(owner).flat_map(|row| identities(&row, region)).collect()
}
