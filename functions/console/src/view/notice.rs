//! What has become of the stacks that a sweep has announced.

use std::collections::{BTreeMap, BTreeSet};

use ebb_core::base::text;
use ebb_core::sweep::Chosen;
use ebb_core::sweep::group::staying_with;
use ebb_core::{Millis, StackRef};
use ebb_planner::Announcement;

use super::is_spared;
use super::stored::{Stored, stack_of};

/// The `chosen` stacks that stay because a stack that needs them was kept, protected or deployed since, each with the name of
/// that one. The notice ends at `until`.
pub(super) fn needed_by_spared(chosen: &[Chosen], until: Millis, stored: &Stored) -> BTreeMap<StackRef, String> {
    let mut spared = BTreeSet::new();
    for (n, one) in chosen.iter().enumerate() {
        let Some(tree) = stored.trees.iter().find(|tree| tree.stack == one.stack && tree.region == one.region) else { continue };
        let stack = stack_of(tree);
        // The sweep's own teardown changes the states, too.
        let is_untouched = tree.facts.as_ref().is_ok_and(|facts| !facts.is_trimmed) && stored.lock(&stack).is_none();
        if is_spared(&stack, stored, until) || (is_untouched && tree.written != one.written) {
            spared.insert(n);
        }
    }
    let mut needed = BTreeMap::new();
    for (n, by) in staying_with(chosen, &spared) {
        let stack = StackRef { stack: chosen[n].stack.clone(), region: chosen[n].region.clone() };
        needed.insert(stack, text::display(&chosen[by].stack));
    }
    needed
}

/// The stacks that the sweep deletes when its notice ends, if nothing else changes.
pub(super) fn still_going(sweep: &Announcement, stored: &Stored) -> Vec<StackRef> {
    let needed = needed_by_spared(&sweep.stacks, sweep.until, stored);
    let unchanged = stored.trees.iter().filter(|tree| sweep.deletes(tree)).map(stack_of);
    unchanged.filter(|stack| !is_spared(stack, stored, sweep.until) && !needed.contains_key(stack)).collect()
}
