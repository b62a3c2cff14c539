//! A due stack that waits long for another stack needs attention, because that wait may never end.
//!
//! For example, a sweep takes what is older than three days. `Demo-1` waits for `Training-1`, which has the same number and which
//! someone deploys daily. `Shared` waits for the stacks that import from it. Nine days after their last deployments, both need
//! attention. A wait for a keep never does, because a person has decided it.

use std::collections::{BTreeMap, BTreeSet};

use ebb_model::Instant;

use super::excluded::{Excluded, ExclusionReason, Problem};
use super::previews::Previews;
use super::select::Forecast;
use super::waiting::Link;
use super::{Select, Tree};

/// What the stacks of a sweep wait for, once it has made its choice.
pub(super) struct Waits<'a> {
    pub(super) trees: &'a [Tree],
    pub(super) links: &'a [Link],
    pub(super) previews: &'a Previews,
    /// By the number of the tree.
    pub(super) chosen: &'a BTreeMap<usize, Forecast>,
}

impl Waits<'_> {
    /// Gives a problem to each of the `excluded` stacks that has waited long at `now`, unless it has one already.
    pub(super) fn report_long_ones(&self, excluded: &mut [Excluded], select: &Select, now: Instant) {
        if !excluded.iter().any(Excluded::waits) {
            return;
        }
        let by_name = BTreeMap::from_iter(self.trees.iter().enumerate().map(|(n, tree)| ((&*tree.stack, &*tree.region), n)));
        let with_keep = self.staying_for_a_keep();
        for stack in excluded.iter_mut().filter(|stack| stack.waits() && stack.problem.is_none()) {
            let Some(&n) = by_name.get(&(&*stack.stack, &*stack.region)) else { continue };
            if !with_keep.contains(&n) && self.trees[n].is_long_overdue(select, now) {
                let is_for_preview = stack.is_for(ExclusionReason::PreviewInUse);
                stack.problem = Some(if is_for_preview { Problem::PreviewInUse } else { Problem::StillNeeded });
            }
        }
    }

    /// Returns the numbers of the trees that stay for a keep or for the label `keep-preview`, also through other stacks.
    fn staying_for_a_keep(&self) -> BTreeSet<usize> {
        let labelled = BTreeSet::from_iter(self.trees.iter().filter(|tree| tree.is_labelled()).map(Tree::stack_ref));
        let mut staying = BTreeSet::new();
        for (n, tree) in self.trees.iter().enumerate() {
            if tree.is_labelled() || self.previews.has_kept_stack(&tree.stack_ref(), &labelled) {
                staying.insert(n);
            }
        }
        let holding = Vec::from_iter(self.links.iter().filter(|link| link.holds(|by| self.chosen.contains_key(&by))));
        loop {
            let before = staying.len();
            for link in &holding {
                if link.is_kept || link.by.is_some_and(|by| staying.contains(&by)) {
                    staying.insert(link.on);
                }
            }
            if staying.len() == before {
                return staying;
            }
        }
    }
}
