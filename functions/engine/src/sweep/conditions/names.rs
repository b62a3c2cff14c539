//! Says which stacks a sweep means by their names and tags, whether they are due or not.

use std::collections::BTreeSet;

use ebb_model::text::glob;
use ebb_model::{Millis, root_of};
use globset::GlobSet;

use super::ReadStack;
use crate::sweep::excluded::{Excluded, ExclusionReason};
use crate::sweep::{Select, Tree};

/// The patterns of a sweep. Each is `None` if it cannot be read.
pub(crate) struct NamePatterns<'a> {
    select: &'a Select,
    stacks: BTreeSet<&'a str>,
    names: Option<GlobSet>,
    exclude: Option<GlobSet>,
}

impl<'a> NamePatterns<'a> {
    pub(crate) fn from_select(select: &'a Select) -> Self {
        let stacks = select.stacks.iter().map(String::as_str).collect();
        NamePatterns { select, stacks, names: glob::exact(&select.names).ok(), exclude: glob::any_case(&select.exclude).ok() }
    }

    /// Returns why the names or `exclude` leave the stack out, or `None` if they mean it. Without names, they mean every stack.
    pub(crate) fn unmet(&self, tree: &Tree) -> Option<Excluded> {
        // Both names select a nested stack that has outlived its root.
        let own = [tree.stack.as_str(), root_of(&tree.stack)];
        let matches = |names: &GlobSet| own.iter().any(|name| names.is_match(name));
        let means_all = self.select.stacks.is_empty() && self.select.names.is_empty();
        let is_listed = own.iter().any(|name| self.stacks.contains(name));
        if !(means_all || is_listed || self.names.as_ref().is_some_and(matches)) {
            return Some(Excluded::why(tree, ExclusionReason::NotNamed, "neither `stacks` lists it nor `names` matches it"));
        }
        // A pattern that cannot be read excludes every stack.
        self.exclude.as_ref().is_none_or(matches).then(|| Excluded::why(tree, ExclusionReason::Excluded, "`exclude` matches it"))
    }
}

impl Select {
    /// Returns the numbers of the trees that match its names and tags, in any region. One whose state cannot be read may have the
    /// tags.
    pub fn matching(&self, trees: &[Tree]) -> Vec<usize> {
        let names = NamePatterns::from_select(self);
        let mut matching = Vec::new();
        for (n, tree) in trees.iter().enumerate().filter(|(_, tree)| names.unmet(tree).is_none()) {
            if tree.facts.as_ref().ok().is_none_or(|facts| ReadStack { tree, facts, now: Millis::MAX }.has_tags(self)) {
                matching.push(n);
            }
        }
        matching
    }
}
