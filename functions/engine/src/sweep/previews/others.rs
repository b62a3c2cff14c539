//! Tells which stacks belong to other previews than a given stack. One preview does not encrypt its data with the key of another, so
//! its teardown need not read their histories.
//!
//! A number alone does not show a preview: `Platform-2` may well use a key of `Shop-pr-1`. So a number counts only if another stack
//! begins with the same words and has other numbers, as `Shop-pr-1` and `Shop-pr-2` do.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::identity::Hash;
use serde_json::Value;

use super::numbers::Numbers;
use super::{FLAGS, TAG};
use crate::guardrails::ProtectTags;
use crate::{Node, StateSummary};

pub struct OtherPreviews {
    own_numbers: Option<Numbers>,
    own_tags: BTreeSet<Hash>,
    /// The numbers in all names, by the words before them.
    numbers_by_start: BTreeMap<String, BTreeSet<Vec<String>>>,
    /// The values of the tag that name no preview.
    flags: BTreeSet<Hash>,
}

impl OtherPreviews {
    /// Collects the numbers and tags that tell the preview of `stack` from others. `stack` has these `nodes`. It and the `others`
    /// are no nested stacks.
    pub fn new<'a>(stack: &'a str, nodes: &[Node], others: impl Iterator<Item = &'a str>) -> OtherPreviews {
        let mut numbers_by_start: BTreeMap<String, BTreeSet<Vec<String>>> = BTreeMap::new();
        for numbers in others.chain([stack]).filter_map(Numbers::in_name) {
            numbers_by_start.entry(numbers.start).or_default().insert(numbers.all);
        }
        let mut flags = BTreeSet::from_iter(FLAGS.map(|flag| ProtectTags::hash_of(Some(&Value::from(flag)))));
        // This is the hash of every value that is masked or no text.
        flags.insert(ProtectTags::hash_of(Some(&Value::Array(Vec::new()))));
        let mut own_tags = BTreeSet::new();
        for (key, value) in nodes.iter().flat_map(|node| node.row.tags()) {
            if key == TAG {
                own_tags.insert(ProtectTags::hash_of(value));
            }
        }
        OtherPreviews { own_numbers: Numbers::in_name(stack), own_tags: &own_tags - &flags, numbers_by_start, flags }
    }

    /// Says whether the numbers in its name or its tag `preview` show that `stack` belongs to another preview. `summaries` are
    /// those of the stack and its nested stacks.
    pub fn contains<'a>(&self, stack: &str, summaries: impl Iterator<Item = &'a StateSummary>) -> bool {
        let mut tags = BTreeSet::new();
        for tag in summaries.filter_map(|summary| summary.tags.get(TAG)) {
            tags.extend(tag.plain_values.difference(&self.flags).copied());
        }
        if !tags.is_disjoint(&self.own_tags) {
            return false;
        }
        if let (Some(own), Some(other)) = (&self.own_numbers, Numbers::in_name(stack)) {
            if own.all == other.all {
                return false;
            }
            if self.is_one_of_several(own) && self.is_one_of_several(&other) {
                return true;
            }
        }
        !tags.is_empty() && !self.own_tags.is_empty()
    }

    /// Says whether another name begins with the same words and has other numbers.
    fn is_one_of_several(&self, numbers: &Numbers) -> bool {
        self.numbers_by_start.get(&numbers.start).is_some_and(|all| all.len() > 1)
    }
}
