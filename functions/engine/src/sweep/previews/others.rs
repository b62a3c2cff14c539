//! Tells which stacks belong to other previews than a given stack. One preview does not encrypt its data with the key of another, so
//! its teardown need not read their histories.
//!
//! A history that Ebb leaves out wrongly can cost data its key, and one that it reads in vain costs only time. So it is not enough
//! that [the rule for previews](super::grouping) does not join two stacks. They must also share neither a tag `preview` nor their
//! numbers, and their tags or their numbers must show two previews.
//!
//! A number alone does not show a preview: `Platform-2` may well use a key of `Shop-pr-1`. So a number counts only if another stack
//! begins with the same words and has other numbers, as `Shop-pr-1` and `Shop-pr-2` do.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::cdkd::identity::Hash;
use serde_json::Value;

use super::grouping::{Grouping, Signs};
use super::numbers::Numbers;
use super::{FLAGS, PreviewPatterns, TAG};
use crate::guardrails::ProtectTags;
use crate::{Node, StateSummary};

/// A stack that is not nested, with the summaries of its own state and of those of its nested stacks.
pub struct Neighbour<'a> {
    pub stack: &'a str,
    pub summaries: Vec<&'a StateSummary>,
}

/// The positions of the neighbours that belong to other previews.
#[derive(Default)]
pub struct OtherPreviews(BTreeSet<usize>);

/// The numbers in all names, by the words before them.
struct NumbersByStart<'a>(BTreeMap<&'a str, BTreeSet<&'a [String]>>);

impl OtherPreviews {
    /// `stack` is not nested, and has these `nodes`.
    pub fn find(stack: &str, nodes: &[Node], neighbours: &[Neighbour<'_>], patterns: &PreviewPatterns) -> OtherPreviews {
        let mut flags = BTreeSet::from_iter(FLAGS.map(|flag| ProtectTags::hash_of(Some(&Value::from(flag)))));
        // This is the hash of every value that is masked or no text.
        flags.insert(ProtectTags::hash_of(Some(&Value::Array(Vec::new()))));
        let mut all = Vec::new();
        for neighbour in neighbours {
            let mut tags = BTreeSet::new();
            for tag in neighbour.summaries.iter().filter_map(|summary| summary.tags.get(TAG)) {
                tags.extend(&tag.plain_values);
            }
            all.push(signs(neighbour.stack, &(&tags - &flags), patterns));
        }
        let mut own_tags = BTreeSet::new();
        for (key, value) in nodes.iter().flat_map(|node| node.row.tags()) {
            if key == TAG {
                own_tags.insert(ProtectTags::hash_of(value));
            }
        }
        let own = neighbours.len();
        all.push(signs(stack, &(&own_tags - &flags), patterns));

        let (own_preview, by_start) = (Grouping::new(&all).preview_of(own), NumbersByStart::new(&all));
        let mut others = BTreeSet::new();
        for n in 0..own {
            if own_preview.binary_search(&n).is_err() && show_two_previews(&all[own], &all[n], &by_start) {
                others.insert(n);
            }
        }
        OtherPreviews(others)
    }

    pub fn contains(&self, position: usize) -> bool {
        self.0.contains(&position)
    }
}

fn signs(stack: &str, tags: &BTreeSet<Hash>, patterns: &PreviewPatterns) -> Signs {
    let tags = tags.iter().copied().map(u64::from).collect();
    Signs { pull_requests: patterns.pull_requests(stack), tags, numbers: Numbers::in_name(stack) }
}

/// Says whether the numbers in their names or their tags `preview` show that two stacks belong to different previews.
fn show_two_previews(own: &Signs, other: &Signs, by_start: &NumbersByStart<'_>) -> bool {
    if !own.tags.is_disjoint(&other.tags) {
        return false;
    }
    if let (Some(own_numbers), Some(other_numbers)) = (&own.numbers, &other.numbers) {
        // Unless patterns name their pull requests, `Shop-pr-42-Shard-1` may well belong to `Shop-pr-42-Api`.
        let is_guessed = own.pull_requests.is_empty() || other.pull_requests.is_empty();
        if own_numbers.all == other_numbers.all || (is_guessed && own_numbers.all.first() == other_numbers.all.first()) {
            return false;
        }
        if by_start.is_one_of_several(own_numbers) && by_start.is_one_of_several(other_numbers) {
            return true;
        }
    }
    !own.tags.is_empty() && !other.tags.is_empty()
}

impl<'a> NumbersByStart<'a> {
    fn new(stacks: &'a [Signs]) -> Self {
        let mut by_start: BTreeMap<&str, BTreeSet<&[String]>> = BTreeMap::new();
        for numbers in stacks.iter().filter_map(|signs| signs.numbers.as_ref()) {
            by_start.entry(&numbers.start).or_default().insert(&numbers.all);
        }
        NumbersByStart(by_start)
    }

    /// Says whether another name begins with the same words and has other numbers.
    fn is_one_of_several(&self, numbers: &Numbers) -> bool {
        self.0.get(numbers.start.as_str()).is_some_and(|all| all.len() > 1)
    }
}
