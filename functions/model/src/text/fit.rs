//! Shortens values to a size limit: the Cause of an error, an event and the payload of a state machine have one.

use std::collections::BTreeMap;

use serde::Serialize;

/// Shortens a value until its JSON has at most `max_bytes`. `shorten` gets the number of bytes above the limit. It returns
/// `false` when nothing is left to remove.
pub fn fit<T: Serialize>(value: &mut T, max_bytes: usize, mut shorten: impl FnMut(&mut T, usize) -> bool) {
    loop {
        let bytes = serde_json::to_vec(value).map_or(usize::MAX, |json| json.len());
        if bytes <= max_bytes || !shorten(value, bytes - max_bytes) {
            return;
        }
    }
}

/// How many entries were removed from each list, by the list's name.
pub type More = BTreeMap<String, usize>;

/// A list that can lose its last entries.
pub trait List {
    /// Returns how many entries the list has.
    fn entries(&self) -> usize;
    /// Keeps the first `entries` entries, and removes the rest.
    fn keep(&mut self, entries: usize);
}

impl<T> List for Vec<T> {
    fn entries(&self) -> usize {
        self.len()
    }

    fn keep(&mut self, entries: usize) {
        self.truncate(entries);
    }
}

/// Removes a quarter of the longest list and counts the removed entries in `more`. Returns `false` when all lists are empty.
pub fn shorten_longest(lists: &mut [(&str, &mut dyn List)], more: &mut More) -> bool {
    let Some((name, list)) = lists.iter_mut().max_by_key(|(_, list)| list.entries()) else { return false };
    let entries = list.entries();
    if entries > 0 {
        limit(name, *list, entries - entries.div_ceil(4), more);
    }
    entries > 0
}

/// Cuts a list to its first `max` entries and counts the others in `more`.
pub fn limit(name: &str, list: &mut dyn List, max: usize, more: &mut More) {
    let left_out = list.entries().saturating_sub(max);
    if left_out > 0 {
        list.keep(max);
        *more.entry(name.to_owned()).or_default() += left_out;
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[derive(Serialize)]
    struct Lists {
        long: Vec<String>,
        short: Vec<u8>,
        more: More,
    }

    #[test]
    fn the_longest_list_becomes_shorter_until_the_value_fits() {
        let mut lists = Lists { long: vec!["x".repeat(20); 100], short: vec![1, 2, 3], more: More::new() };
        fit(&mut lists, 500, |l, _| shorten_longest(&mut [("long", &mut l.long), ("short", &mut l.short)], &mut l.more));
        assert!(serde_json::to_string(&lists).unwrap().len() <= 500);
        assert!(lists.long.len() > 10 && lists.short.len() == 3);
        assert_eq!(lists.more, More::from([("long".to_owned(), 100 - lists.long.len())]));
    }

    #[test]
    fn a_value_that_cannot_fit_ends_with_empty_lists() {
        let mut lists = Lists { long: vec!["x".into(); 9], short: vec![1; 9], more: More::new() };
        fit(&mut lists, 1, |l, _| shorten_longest(&mut [("long", &mut l.long), ("short", &mut l.short)], &mut l.more));
        assert_eq!((lists.long.len(), lists.short.len()), (0, 0));
        assert_eq!(lists.more, More::from([("long".to_owned(), 9), ("short".to_owned(), 9)]));
    }
}
