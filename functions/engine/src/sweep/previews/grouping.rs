//! Says which stacks are one preview.
//!
//! 1. Stacks with the same number under [a pattern](super::patterns) are one preview, whatever else their names and tags say.
//! 2. Stacks with different numbers under the same patterns are apart, and so are stacks with different tags `preview`.
//! 3. Otherwise an equal tag joins stacks, and so do the same [numbers](super::numbers) in their names.
//!
//! A stack can be joined to two that are apart. Say that `login-2` and `search-2` have different tags, and `cache-2` has none. Ebb
//! cannot tell whose `cache-2` is, so it counts for both previews, and waits for both. The other two do not wait for each other.

use std::collections::{BTreeMap, BTreeSet};

use super::numbers::Numbers;
use super::patterns::PullRequests;
use crate::stack_order;

/// What shows the preview of one stack.
#[derive(Clone, Debug, Default)]
pub(super) struct Signs {
    pub(super) pull_requests: PullRequests,
    /// The hashes of the values in its tag `preview`, without those that name no preview.
    pub(super) tags: BTreeSet<u64>,
    pub(super) numbers: Option<Numbers>,
}

/// What joins the stacks that share it, unless they are apart.
#[derive(Clone, PartialEq, Eq, PartialOrd, Ord)]
enum Clue {
    Tag(u64),
    Numbers(Vec<String>),
}

/// The stacks of one pull request, or a stack that fits no pattern. Nothing separates its stacks.
#[derive(Default)]
struct Part {
    stacks: Vec<usize>,
    number: Option<u64>,
    patterns: BTreeSet<usize>,
    tags: BTreeSet<u64>,
    clues: BTreeSet<Clue>,
}

/// It knows each stack by its position among the signs from which it was made.
pub(super) struct Grouping {
    parts: Vec<Part>,
    /// A stack that fits several pull requests is in the part of each.
    parts_of_stack: Vec<Vec<usize>>,
    parts_with_clue: BTreeMap<Clue, Vec<usize>>,
}

impl Grouping {
    pub(super) fn new(stacks: &[Signs]) -> Grouping {
        let parts = parts(stacks);
        let mut parts_of_stack = vec![Vec::new(); stacks.len()];
        let mut parts_with_clue: BTreeMap<Clue, Vec<usize>> = BTreeMap::new();
        for (n, part) in parts.iter().enumerate() {
            for &stack in &part.stacks {
                parts_of_stack[stack].push(n);
            }
            for clue in &part.clues {
                parts_with_clue.entry(clue.clone()).or_default().push(n);
            }
        }
        Grouping { parts, parts_of_stack, parts_with_clue }
    }

    /// Returns the sorted stacks of the preview of `stack`, which is one of them.
    pub(super) fn preview_of(&self, stack: usize) -> Vec<usize> {
        let mut stacks = Vec::new();
        for &own in &self.parts_of_stack[stack] {
            for part in self.joined_to(own) {
                stacks.extend(&self.parts[part].stacks);
            }
        }
        stacks.sort_unstable();
        stacks.dedup();
        stacks
    }

    /// Returns the parts that clues join to the part `own`, also through others, and that are not apart from it.
    fn joined_to(&self, own: usize) -> BTreeSet<usize> {
        let (mut joined, mut open) = (BTreeSet::from([own]), vec![own]);
        // A thousand stacks can share a tag. So each list has only the parts that may still join.
        let mut candidates: BTreeMap<&Clue, Vec<usize>> = BTreeMap::new();
        while let Some(n) = open.pop() {
            let part = &self.parts[n];
            for clue in &part.clues {
                let others = candidates.remove(clue).unwrap_or_else(|| self.parts_with_clue[clue].clone());
                let mut rest = Vec::new();
                for other in others {
                    if self.parts[own].is_apart_from(&self.parts[other]) {
                        continue;
                    }
                    if part.is_apart_from(&self.parts[other]) {
                        rest.push(other);
                    } else if joined.insert(other) {
                        open.push(other);
                    }
                }
                candidates.insert(clue, rest);
            }
        }
        joined
    }
}

impl Part {
    fn is_apart_from(&self, other: &Part) -> bool {
        // Two repositories count their pull requests separately, so only numbers under the same patterns can be compared.
        let has_other_number = self.number != other.number && !self.patterns.is_disjoint(&other.patterns);
        has_other_number || (!self.tags.is_empty() && !other.tags.is_empty() && self.tags.is_disjoint(&other.tags))
    }
}

/// Puts the stacks of each pull request into one part, and each other stack into a part of its own.
fn parts(stacks: &[Signs]) -> Vec<Part> {
    // One piece for each stack and number. The parameter and a workflow can each know some stacks of the same pull request.
    let mut pieces = Vec::new();
    for (stack, signs) in stacks.iter().enumerate() {
        if signs.pull_requests.is_empty() {
            pieces.push(Piece { stack, number: None, patterns: BTreeSet::new() });
        }
        for (&number, patterns) in &signs.pull_requests {
            pieces.push(Piece { stack, number: Some(number), patterns: patterns.clone() });
        }
    }
    let (mut first_piece, mut earlier_pieces) = (BTreeMap::new(), Vec::new());
    for (n, piece) in pieces.iter().enumerate() {
        let mut earlier = Vec::new();
        for &patterns in &piece.patterns {
            earlier.push(*first_piece.entry((piece.number, patterns)).or_insert(n));
        }
        earlier_pieces.push(earlier);
    }
    let mut parts: BTreeMap<usize, Part> = BTreeMap::new();
    for (piece, group) in pieces.into_iter().zip(stack_order::groups(&earlier_pieces)) {
        let (part, signs) = (parts.entry(group).or_default(), &stacks[piece.stack]);
        part.stacks.push(piece.stack);
        part.number = piece.number;
        part.patterns.extend(piece.patterns);
        part.tags.extend(&signs.tags);
        part.clues.extend(signs.tags.iter().copied().map(Clue::Tag));
        part.clues.extend(signs.numbers.as_ref().map(|numbers| Clue::Numbers(numbers.all.clone())));
    }
    parts.into_values().collect()
}

/// A stack as one of a pull request, or as one that fits no pattern.
struct Piece {
    stack: usize,
    number: Option<u64>,
    patterns: BTreeSet<usize>,
}
