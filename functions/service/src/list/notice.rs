//! What has become of the stacks that a sweep has announced.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::stack_order::group::staying_with;
use ebb_engine::sweep::{Chosen, Sweep, Tree};
use ebb_model::{Instant, Scope, StackRef, text};

use super::is_spared;
use super::stored::StoredStacks;
use crate::forecast::{Forecaster, StacksNow};
use crate::overview::OverviewDeps;
use crate::overview::site::Site;
use crate::sweep::announced::Announcement;

/// The announced stacks that stay although their own states, keeps and guardrails would let the sweep delete them.
#[derive(Default)]
pub(super) struct SinceNotice {
    /// A push has made them young again.
    pub(super) pushed: BTreeSet<StackRef>,
    /// Each with the name of a stack that needs it, or that is in use and of the same preview.
    pub(super) needed: BTreeMap<StackRef, String>,
}

impl SinceNotice {
    /// Finds the `chosen` stacks that stay for a push or for another stack. Finds none for a sweep of leftovers, or one without a
    /// notice.
    pub(super) async fn read(
        sweep: &Sweep,
        chosen: &[Chosen],
        stored: &StoredStacks,
        site: &Site,
        deps: &OverviewDeps,
    ) -> SinceNotice {
        if sweep.scope() == Scope::Leftovers {
            return SinceNotice::default();
        }
        let Some(until) = sweep.notice_until else { return SinceNotice::default() };
        let forecaster = Forecaster { services: &deps.services, guardrails: &deps.guardrails, index: &deps.index };
        let now = StacksNow { bucket: &*site.bucket, place: &site.place(), trees: &stored.trees, files: &stored.runs };
        let (mut pushed, mut in_use) = (BTreeSet::new(), BTreeMap::new());
        for location in &sweep.locations {
            if site.lists(location.target.as_ref(), location.bucket.as_deref(), &location.prefix) {
                pushed.extend(Box::pin(forecaster.pushed_since(&now, &location.select, chosen, sweep.timestamp)).await);
                in_use.extend(Box::pin(forecaster.in_used_previews(&now, sweep, &location.select, chosen)).await);
            }
        }
        let mut needed = needed_by_spared(chosen, until, &pushed, &in_use, stored);
        needed.extend(in_use.into_iter().map(|(stack, other)| (stack, text::display(&other.stack))));
        SinceNotice { pushed, needed }
    }

    /// The stacks that the sweep deletes when its notice ends, if nothing else changes.
    pub(super) fn still_going(&self, sweep: &Announcement, stored: &StoredStacks) -> Vec<StackRef> {
        let mut going = Vec::from_iter(stored.trees.iter().filter(|tree| sweep.deletes(tree)).map(Tree::stack_ref));
        going.retain(|stack| {
            !is_spared(stack, stored, sweep.until) && !self.pushed.contains(stack) && !self.needed.contains_key(stack)
        });
        going
    }
}

/// The `chosen` stacks that stay because a stack that needs them was kept, protected or deployed since, each with the name of
/// that one.
fn needed_by_spared(
    chosen: &[Chosen],
    until: Instant,
    pushed: &BTreeSet<StackRef>,
    in_use: &BTreeMap<StackRef, StackRef>,
    stored: &StoredStacks,
) -> BTreeMap<StackRef, String> {
    let mut spared = BTreeSet::new();
    for (n, one) in chosen.iter().enumerate() {
        let Some(tree) = stored.trees.iter().find(|tree| tree.stack == one.stack && tree.region == one.region) else { continue };
        let stack = tree.stack_ref();
        // The sweep's own teardown changes the states, too.
        let is_untouched = tree.facts.as_ref().is_ok_and(|facts| !facts.is_trimmed) && stored.lock(&stack).is_none();
        let is_deployed = pushed.contains(&stack) || (is_untouched && tree.written != one.written);
        if is_spared(&stack, stored, until) || is_deployed || in_use.contains_key(&stack) {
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
