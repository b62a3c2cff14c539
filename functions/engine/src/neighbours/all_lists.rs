//! Holds the lists of leftovers under all prefixes, and quickly finds the few that can concern one stack. A sweep compares each
//! of its lists with all others, which would take a time that grows with the square of their number. A search may find too many
//! lists, but never too few: the rules still decide.

use std::collections::{BTreeSet, HashMap};
use std::sync::{Arc, OnceLock};

use ebb_model::StackKey;
use ebb_model::cdkd::identity::Hash;

use crate::neighbours::Outside;
use crate::same::Known;
use crate::stored::list::{Entry, List};
use crate::stored::mark::Holder;

type ListOfStack = (StackKey, Arc<List>);
/// Maps each hash to the positions of the lists that have an entry with it.
type Positions = HashMap<Hash, Vec<usize>>;

#[derive(Default)]
pub struct AllLists {
    readable: Vec<ListOfStack>,
    pub unreadable: Vec<StackKey>,
    by_name: OnceLock<Positions>,
    by_word: OnceLock<Positions>,
}

impl AllLists {
    pub fn new(lists: Vec<(StackKey, Option<Arc<List>>)>) -> AllLists {
        let mut all = AllLists::default();
        for (key, list) in lists {
            match list {
                Some(list) => all.readable.push((key, list)),
                None => all.unreadable.push(key),
            }
        }
        all
    }

    pub fn readable(&self) -> &[ListOfStack] {
        &self.readable
    }

    /// Returns the lists that may have the resource of one of these entries.
    pub fn that_may_have<'a>(&self, entries: impl Iterator<Item = &'a Entry>, region: &str) -> Vec<ListOfStack> {
        self.with_names(entries.flat_map(|entry| Known::from_entry(entry, region).hashes()))
    }

    /// Returns the lists that may have the resource for which this entry of a mark stands.
    pub fn that_may_have_holder(&self, holder: &Holder) -> Vec<ListOfStack> {
        self.with_names(holder.known().hashes().into_iter())
    }

    fn with_names(&self, names: impl Iterator<Item = Hash>) -> Vec<ListOfStack> {
        self.find(self.by_name.get_or_init(|| self.positions(|entry, region| Known::from_entry(entry, region).hashes())), names)
    }

    /// Returns the lists in which [`Outside::candidates`] may find something.
    pub fn that_may_be_needed(&self, by: &Outside<'_>) -> Vec<ListOfStack> {
        self.find(self.by_word.get_or_init(|| self.positions(Outside::words_of_entry)), by.words_for_entries())
    }

    /// Builds an index of the readable lists by the `hashes` of their entries.
    fn positions(&self, hashes: impl Fn(&Entry, &str) -> BTreeSet<Hash>) -> Positions {
        let mut positions = Positions::new();
        for (n, (key, list)) in self.readable.iter().enumerate() {
            for hash in list.entries.iter().flat_map(|entry| hashes(entry, &key.region)) {
                positions.entry(hash).or_default().push(n);
            }
        }
        positions
    }

    fn find(&self, positions: &Positions, hashes: impl Iterator<Item = Hash>) -> Vec<ListOfStack> {
        let found: BTreeSet<usize> = hashes.filter_map(|hash| positions.get(&hash)).flatten().copied().collect();
        found.into_iter().map(|n| self.readable[n].clone()).collect()
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::same::Sameness;

    #[test]
    fn a_search_finds_every_list_that_a_comparison_with_all_would_find() {
        let mut lists = Vec::new();
        for (file, body) in crate::migrate::testing::released("bucket/ebb/leftovers") {
            lists.push((
                StackKey::new("cdkd", &file, "us-east-1"),
                Some(Arc::new(serde_json::from_slice::<List>(&body).unwrap())),
            ));
        }
        let all = AllLists::new(lists);
        assert!(all.readable().len() > 30);
        for entry in all.readable().iter().flat_map(|(_, list)| &list.entries) {
            let found = all.that_may_have([entry].into_iter(), "us-east-1");
            let known = Known::from_entry(entry, "us-east-1");
            let may_be_it = |other: &Entry| known.compare_names(&Known::from_entry(other, "us-east-1")) != Sameness::Different;
            for (key, _) in all.readable().iter().filter(|(_, list)| list.entries.iter().any(may_be_it)) {
                assert!(found.iter().any(|(one, _)| one == key), "{} in {}", entry.id, key.stack);
            }
            assert!(found.len() < all.readable().len() / 2);
        }
    }
}
