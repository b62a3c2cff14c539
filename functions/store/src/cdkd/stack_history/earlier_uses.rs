//! Reads which keys the data of other stacks has had before. A warm function remembers that until a state of the stack changes, so
//! the teardowns of a sweep share one reading.

use std::collections::BTreeMap;
use std::num::NonZeroUsize;
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};
use std::time::Duration;

use ebb_engine::retention::outside_data::{EarlierUses, StackToday};
use ebb_model::cdkd::history::History;
use ebb_model::{Bucket, BucketError, Clock, StackKey, text};
use futures::lock::Mutex as Turn;
use futures::{StreamExt, TryStreamExt, stream};
use lru::LruCache;

use super::Versions;
use crate::{IndexedState, StateIndex};

/// The first plan has to end within the planner's minute.
const LONGEST: Duration = Duration::from_secs(15);
/// The versions of more stacks may not fit into memory.
const STACKS_AT_ONCE: usize = 8;
/// Stacks with a larger state are read one after the other.
const LARGE_STATE: u64 = 1 << 20;
const MOST_KNOWN: NonZeroUsize = NonZeroUsize::new(5_000).unwrap();

/// A stack with the states of its tree.
pub struct OtherStack<'a> {
    pub key: StackKey,
    pub states: Vec<&'a IndexedState>,
}

#[derive(Default)]
pub struct OtherHistories {
    pub uses: Vec<Arc<EarlierUses>>,
    /// Why Ebb has not read all of them, for people.
    pub gap: Option<String>,
}

/// The histories that a warm function has read whole. Its clones share them.
#[derive(Clone)]
pub(crate) struct KnownHistories(Arc<Mutex<LruCache<String, Arc<EarlierUses>>>>);

impl Default for KnownHistories {
    fn default() -> Self {
        KnownHistories(Arc::new(Mutex::new(LruCache::new(MOST_KNOWN))))
    }
}

impl KnownHistories {
    fn lock(&self) -> MutexGuard<'_, LruCache<String, Arc<EarlierUses>>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl OtherHistories {
    /// Reads which keys the data of these stacks has had. After `LONGEST`, it returns what it has, with a gap.
    pub async fn read(
        bucket: &dyn Bucket,
        clock: &dyn Clock,
        index: &StateIndex,
        stacks: &[OtherStack<'_>],
    ) -> Result<OtherHistories, BucketError> {
        let mut found = OtherHistories::default();
        let turn = Turn::new(());
        let reads = Vec::from_iter(stacks.iter().map(|stack| stack.read(bucket, index, &turn)));
        let mut answers = stream::iter(reads).buffered(STACKS_AT_ONCE).take_until(clock.sleep(LONGEST));
        while let Some((uses, gap)) = answers.try_next().await? {
            found.uses.push(uses);
            found.gap = found.gap.or(gap);
        }
        if found.uses.len() < stacks.len() {
            found.gap =
                Some(format!("Ebb could not read the histories of the other stacks within {} seconds", LONGEST.as_secs()));
        }
        Ok(found)
    }
}

impl OtherStack<'_> {
    /// Returns the key of the stack's history in the cache, a digest of its states' keys and ETags. It changes with each
    /// deployment. `None` if a state is unreadable.
    fn name_in_memory(&self, bucket: &dyn Bucket) -> Option<String> {
        let mut name = bucket.name().to_owned();
        for state in &self.states {
            name += &format!(" {} {}", state.listed.key, state.etag()?);
        }
        Some(text::digest(name.as_bytes()))
    }

    /// Says whether the stack is deployed, torn down in part, or has an unreadable state.
    fn today(&self) -> StackToday {
        let mut today = StackToday::Deployed;
        for state in &self.states {
            let Some(summary) = state.summary() else { return StackToday::Unreadable };
            if summary.before_teardown.is_some() {
                today = StackToday::TornDown;
            }
        }
        today
    }

    /// Returns the keys that the stack's data has had, from memory or from the old versions of its states. Also returns why the
    /// history is not whole.
    async fn read(
        &self,
        bucket: &dyn Bucket,
        index: &StateIndex,
        turn: &Turn<()>,
    ) -> Result<(Arc<EarlierUses>, Option<String>), BucketError> {
        let name = self.name_in_memory(bucket);
        if let Some(known) = name.as_ref().and_then(|name| index.histories.lock().get(name).cloned()) {
            return Ok((known, None));
        }
        let mut versions = Versions::list_for_sample(bucket, &self.key).await?;
        versions.forget_earlier_lives(&self.key.stack, &mut Vec::new());
        let _turn = if versions.largest() > LARGE_STATE { Some(turn.lock().await) } else { None };
        let mut docs = Vec::new();
        if versions.bytes() > 0 {
            for state in &self.states {
                docs.extend(index.readable_part(bucket, state).await?.map(|doc| (state.listed.stack.as_str(), doc)));
            }
        }
        let states = BTreeMap::from_iter(docs.iter().map(|(stack, doc)| (*stack, doc)));
        let mut history = History::new(&states, &[], None);
        let gaps = versions.add_to(&mut history, bucket).await?;
        let uses = Arc::new(EarlierUses::from_history(history, &self.key, &states, self.today()));
        if let Some(gap) = gaps.0.first() {
            return Ok((uses, Some(format!("for the stack {}, {gap}", text::brief(&self.key.stack, 60)))));
        }
        if let Some(name) = name {
            index.histories.lock().put(name, uses.clone());
        }
        Ok((uses, None))
    }
}
