//! Reads the old versions of other stacks' states before a teardown deletes a key.
//!
//! For example, the key is in `Data`, and last week `Api` gave its bucket a new one. No state of today ties the two stacks, but the
//! bucket's old objects still need the key.

use std::cmp::Reverse;
use std::collections::{BTreeMap, BTreeSet};

use ebb_core::base::{nesting, text};
use ebb_core::cdkd::history::{DataWithKeys, History};
use ebb_core::record::outside_data::{OutsideData, WrittenKeys};
use ebb_core::stays::rule::own_keys;
use ebb_core::sweep::previews::{is_preview, may_belong_together};
use ebb_core::{Graph, Result, StackKey, root_of};
use ebb_store::stack_history::Versions;
use ebb_store::{IndexedState, try_at_once};

use super::outside_data::read_state;
use crate::neighbours::Neighbourhood;

/// The first plan has to end within the planner's minute. To retain the keys beyond these bounds would leave one for each stack of
/// a large account.
const MOST_STACKS: usize = 20;
const MOST_BYTES: u64 = 32 << 20;

/// What they say about the keys that the run would delete.
#[derive(Default)]
pub(super) struct OtherHistories {
    pub(super) data: Vec<OutsideData>,
    /// For the buckets that are not among `data`.
    pub(super) written_keys: WrittenKeys,
    /// Why Ebb could not read a history that it wanted to, for people.
    pub(super) gap: Option<String>,
}

/// A stack with the states of its tree.
struct Other<'a> {
    key: StackKey,
    states: Vec<&'a IndexedState>,
}

/// `states` are those of all neighbours, each with its prefix.
pub(super) async fn read(at: Neighbourhood<'_>, graph: &Graph, states: &[(String, IndexedState)]) -> Result<OtherHistories> {
    let mut found = OtherHistories::default();
    let going = own_keys(graph).into_iter().filter(|(key, _)| key.fate.is_deleted());
    let keys = BTreeSet::from_iter(going.map(|(_, name)| name.to_owned()));
    if keys.is_empty() {
        return Ok(found);
    }
    let mut others = related(at, graph, states);
    others.truncate(MOST_STACKS);
    let listed = try_at_once(Vec::from_iter(others.iter().map(|other| Versions::list(at.bucket, &other.key)))).await?;
    let mut bytes = 0;
    // One after the other, because the versions of several stacks may not fit into memory.
    for (other, mut versions) in others.iter().zip(listed) {
        versions.forget_earlier_lives(&other.key.stack, &mut Vec::new());
        if bytes + versions.bytes() <= MOST_BYTES {
            bytes += versions.bytes();
            found.add(at, other, versions, &keys).await?;
        }
    }
    Ok(found)
}

/// The likeliest first: those that are no previews, and then those whose names begin most like the run's. A key encrypts data only
/// in its own region.
fn related<'a>(at: Neighbourhood<'_>, graph: &Graph, states: &'a [(String, IndexedState)]) -> Vec<Other<'a>> {
    let run = at.run;
    let mut trees: BTreeMap<(&str, &str), Vec<&IndexedState>> = BTreeMap::new();
    for (prefix, state) in states.iter().filter(|(_, state)| state.listed.region.as_ref() == Some(&run.region)) {
        trees.entry((prefix, root_of(&state.listed.stack))).or_default().push(state);
    }
    let is_related = |state: &&IndexedState| {
        state.summary().is_some_and(|summary| may_belong_together(&run.stack, graph.nodes(), &state.listed.stack, summary))
    };
    let mut others = Vec::new();
    for ((prefix, stack), states) in trees {
        // The run's own history has its nested stacks.
        if (prefix, stack) != (run.prefix.as_str(), run.stack.as_str()) && states.iter().any(is_related) {
            others.push(Other { key: StackKey::new(prefix, stack, &run.region), states });
        }
    }
    others.sort_by_cached_key(|Other { key, states }| {
        let is_preview = states.iter().filter_map(|state| state.summary()).any(|summary| is_preview(&key.stack, summary));
        (is_preview, Reverse(key.stack.bytes().zip(run.stack.bytes()).take_while(|(theirs, own)| theirs == own).count()))
    });
    others
}

impl OtherHistories {
    async fn add(&mut self, at: Neighbourhood<'_>, other: &Other<'_>, versions: Versions, keys: &BTreeSet<String>) -> Result<()> {
        let mut docs = Vec::new();
        if versions.bytes() > 0 {
            for state in &other.states {
                docs.extend(read_state(at, state).await?.map(|doc| (state.listed.stack.as_str(), doc)));
            }
        }
        let states = BTreeMap::from_iter(docs.iter().map(|(stack, doc)| (*stack, doc)));
        let mut history = History::of(&states, &[], None);
        if let Some(gap) = versions.add_to(&mut history, at.bucket).await?.0.first() {
            self.gap = Some(format!("for the stack {}, {gap}", text::brief(&other.key.stack, 60)));
        }
        let mut written = history.written_keys();
        // A bucket that the stack itself has had is either among its data, or cdkd has deleted it.
        written.retain(|bucket, _| !history.has_had_bucket(bucket));
        let mut data = history.data_with_earlier_keys(&states);
        // A teardown has marked the keys of what its stack had dropped, and what it has dropped itself is deleted.
        if other.states.iter().all(|state| state.summary().is_none_or(|summary| summary.before_teardown.is_none())) {
            data.extend(history.dropped_data());
        }
        for DataWithKeys { stack, row, keys: of_data } in data {
            // The parent of a nested stack that is torn down alone has had the run's own data, too.
            let is_own = other.key.prefix == at.run.prefix && nesting::is_within(&stack, &at.run.stack);
            if !of_data.is_disjoint(keys) && !is_own {
                self.data.extend(OutsideData::new(&other.key.sibling(&stack), &row, &of_data & keys));
            }
        }
        for (bucket, of_bucket) in written.into_iter().filter(|(_, of_bucket)| !of_bucket.is_disjoint(keys)) {
            self.written_keys.entry(bucket).or_default().extend(&of_bucket & keys);
        }
        Ok(())
    }
}
