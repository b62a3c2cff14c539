//! What a warm container remembers of things that never change.

use std::collections::HashMap;
use std::sync::{Mutex, PoisonError};

use ebb_api::history::HistoryRun;
use ebb_api::schedule::Stamp;

/// More than one answer needs.
const MAX_ENTRIES: usize = 2000;

/// It starts again when it is full. Every entry can be read again, so that costs only one slower answer.
pub struct Cache<T>(Mutex<HashMap<String, T>>);

impl<T> Default for Cache<T> {
    fn default() -> Self {
        Cache(Mutex::default())
    }
}

impl<T: Clone> Cache<T> {
    pub(crate) fn get(&self, key: &str) -> Option<T> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner).get(key).cloned()
    }

    /// Stores a value, after it has dropped all entries if the cache is full.
    pub(crate) fn insert(&self, key: &str, value: T) {
        let mut entries = self.0.lock().unwrap_or_else(PoisonError::into_inner);
        if entries.len() >= MAX_ENTRIES {
            entries.clear();
        }
        entries.insert(key.to_owned(), value);
    }
}

/// What an execution says. That never changes once the run has ended.
pub(crate) struct KnownRun {
    pub(crate) run: HistoryRun,
    /// Of the execution's input.
    pub(crate) digest: String,
    pub(crate) stamp: Option<Stamp>,
    /// For the plan of a confirmed teardown: the run as if it were that teardown.
    pub(crate) teardown: Option<HistoryRun>,
    /// The owners of a sweep's stacks.
    pub(crate) owners: Vec<String>,
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn it_does_not_grow_for_ever() {
        let cache = Cache::default();
        (0..5000).for_each(|n| cache.insert(&n.to_string(), n));
        assert_eq!((cache.get("0"), cache.get("4999")), (None, Some(4999)));
    }
}
