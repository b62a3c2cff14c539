//! Says which stacks a sweep means by their names and tags, whether they are due or not.

use std::collections::BTreeSet;

use ebb_model::text::glob;
use ebb_model::{Instant, root_of};
use globset::GlobSet;

use super::ReadStack;
use crate::sweep::excluded::{Excluded, ExclusionReason};
use crate::sweep::{Select, Tree};

/// The patterns of a sweep. Each is `None` if it cannot be read.
pub struct NamePatterns<'a> {
    select: &'a Select,
    stacks: BTreeSet<&'a str>,
    names: Option<GlobSet>,
    exclude: Option<GlobSet>,
}

impl<'a> NamePatterns<'a> {
    pub fn from_select(select: &'a Select) -> Self {
        let stacks = select.stacks.iter().map(String::as_str).collect();
        NamePatterns { select, stacks, names: glob::exact(&select.names).ok(), exclude: glob::any_case(&select.exclude).ok() }
    }

    /// Returns why the names or `exclude` leave the stack out, or `None` if they mean it. Without names, they mean every stack.
    pub(crate) fn unmet(&self, tree: &Tree) -> Option<Excluded> {
        if !self.is_named(&tree.stack) {
            return Some(Excluded::why(tree, ExclusionReason::NotNamed, "neither `stacks` lists it nor `names` matches it"));
        }
        let is_excluded = self.is_excluded(&tree.stack) || tree.detached_from().is_some_and(|earlier| self.is_excluded(earlier));
        is_excluded.then(|| Excluded::why(tree, ExclusionReason::Excluded, "`exclude` matches it"))
    }

    /// Says whether the names or `exclude` match the stack.
    pub fn mention(&self, stack: &str) -> bool {
        self.is_named(stack) || self.is_excluded(stack)
    }

    fn is_named(&self, stack: &str) -> bool {
        let means_all = self.select.stacks.is_empty() && self.select.names.is_empty();
        let is_listed = self.stacks.contains(stack) || self.stacks.contains(root_of(stack));
        means_all || is_listed || self.names.as_ref().is_some_and(|names| matches(names, stack))
    }

    /// A pattern that cannot be read excludes every stack.
    fn is_excluded(&self, stack: &str) -> bool {
        self.exclude.as_ref().is_none_or(|exclude| matches(exclude, stack))
    }
}

/// Says whether a pattern matches the stack or its root. Both names select a nested stack that has outlived its root.
fn matches(patterns: &GlobSet, stack: &str) -> bool {
    patterns.is_match(stack) || patterns.is_match(root_of(stack))
}

impl Select {
    /// Returns the numbers of the trees that match its names and tags, in any region. One whose state cannot be read may have the
    /// tags.
    pub fn matching(&self, trees: &[Tree]) -> Vec<usize> {
        let names = NamePatterns::from_select(self);
        let mut matching = Vec::new();
        for (n, tree) in trees.iter().enumerate().filter(|(_, tree)| names.unmet(tree).is_none()) {
            if tree.facts.as_ref().ok().is_none_or(|facts| ReadStack { tree, facts, now: Instant::MAX }.has_tags(self)) {
                matching.push(n);
            }
        }
        matching
    }
}
