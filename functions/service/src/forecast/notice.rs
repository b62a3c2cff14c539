//! Which announced stacks a push or the use of their preview has spared so far. The sweep asks the same questions when its notice ends.

use std::collections::{BTreeMap, BTreeSet};

use ebb_engine::sweep::{Chosen, Select, Sweep, Tree};
use ebb_model::{Bucket, Instant, Refusal, Run, StackRef};
use ebb_store::cdkd::stack_history::RunFiles;

use super::Forecaster;
use crate::pushes::PushReader;
use crate::sweep::previews::PreviewReader;

/// What lies under one prefix now.
pub struct StacksNow<'a> {
    pub bucket: &'a dyn Bucket,
    /// Has the account, the bucket and the prefix.
    pub place: &'a Run,
    pub trees: &'a [Tree],
    pub files: &'a RunFiles,
}

impl Forecaster<'_> {
    /// The stacks, each with the pushes that count for its age. It lacks the pushes that Ebb cannot read.
    pub async fn with_pushes(&self, now: &StacksNow<'_>, select: &Select) -> Vec<Tree> {
        let deps = self.deps_at(Instant::EPOCH);
        let pushes = PushReader { at: deps.neighbourhood(now.bucket, now.place), select, files: now.files };
        let mut trees = now.trees.to_vec();
        // If the search for the users fails, each stack still has its own push.
        let _ = pushes.note_all(&mut trees).await;
        trees
    }

    /// Returns those of the `chosen` stacks that a push has made young again since `chosen_at`. A stack whose pushes cannot be
    /// read is not among them, because the sweep may be able to read them later.
    pub async fn pushed_since(
        &self,
        now: &StacksNow<'_>,
        select: &Select,
        chosen: &[Chosen],
        chosen_at: Instant,
    ) -> BTreeSet<StackRef> {
        let mut asked = select.matching(now.trees);
        asked.retain(|&n| {
            let Tree { stack, region, .. } = &now.trees[n];
            // Another location of the sweep can have chosen it, in other regions.
            let is_here = select.regions.is_empty() || select.regions.contains(region);
            is_here && chosen.iter().any(|one| one.stack == *stack && one.region == *region)
        });
        let deps = self.deps_at(Instant::EPOCH);
        let pushes = PushReader { at: deps.neighbourhood(now.bucket, now.place), select, files: now.files };
        let mut pushed = BTreeSet::new();
        for (&n, age) in asked.iter().zip(pushes.check_chosen(now.trees, &asked, chosen_at).await) {
            if age.is_err_and(|refusal| refusal.is(Refusal::DeployedAgain)) {
                pushed.insert(now.trees[n].stack_ref());
            }
        }
        pushed
    }

    /// The `chosen` stacks whose preview is in use when the notice ends, each with another stack that is the cause. Locks do not
    /// count, because a deployment that runs now has ended by then.
    pub async fn in_used_previews(
        &self,
        now: &StacksNow<'_>,
        sweep: &Sweep,
        select: &Select,
        chosen: &[Chosen],
    ) -> BTreeMap<StackRef, StackRef> {
        let deps = self.deps_at(sweep.notice_until.unwrap_or(Instant::EPOCH));
        let trees = self.with_pushes(now, select).await;
        let (bucket, clock, prefix) = (now.bucket, &*deps.services.clock, &now.place.prefix);
        let parameter = &self.guardrails.previews;
        let reader = PreviewReader { bucket, clock, prefix, select, parameter, began: sweep.timestamp, locked: &[] };
        let mut asked =
            Vec::from_iter(chosen.iter().map(|one| StackRef { stack: one.stack.clone(), region: one.region.clone() }));
        asked.retain(|stack| select.regions.is_empty() || select.regions.contains(&stack.region));
        // The sweep may be able to read the records later, so no stack is known to stay.
        let previews = reader.read(&trees, &asked).await.unwrap_or_default();
        let mut waiting = BTreeMap::new();
        for stack in asked {
            if let Some(other) = previews.waits_for(&stack) {
                waiting.insert(stack, other.clone());
            }
        }
        waiting
    }
}
