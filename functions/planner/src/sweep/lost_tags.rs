//! Finds the stacks that look untagged, but were tagged for the sweep. Only those with remnants are read again.

use std::collections::BTreeSet;

use ebb_core::sweep::failures::Failures;
use ebb_core::sweep::lost_tags::{LostTags, Untagged};
use ebb_core::sweep::select::Excluded;
use ebb_core::{Result, StackKey, StateDoc};
use ebb_store::unfinished::Unfinished;
use ebb_store::{at_once, state_file};

use super::claims::Candidates;
use crate::retry::retry_transient;

impl Candidates<'_> {
    /// Lets these stacks need attention. `keys` are all objects under the prefix. Returns warnings about stacks that have only a
    /// journal: they never had a state with tags, so nothing says whether the sweep is meant for them.
    pub(super) async fn report_lost_tags(
        self,
        keys: &BTreeSet<String>,
        failures: &Failures,
        excluded: &mut [Excluded],
    ) -> Vec<String> {
        let select = &self.location.select;
        let untagged = self.trees.iter().filter_map(|tree| Untagged::of(tree, select, self.sweep.timestamp));
        let (of_journals, untagged): (Vec<_>, Vec<_>) = untagged.partition(|stack| {
            let key = StackKey::new(&self.location.prefix, &stack.tree.stack, &stack.tree.region);
            !keys.contains(&key.state()) && !keys.contains(&key.legacy_state())
        });
        let checks: Vec<_> = untagged.iter().map(|stack| self.lost_tags(stack, keys, failures)).collect();
        for (stack, why) in untagged.iter().zip(at_once(checks).await) {
            if let Some(why) = why {
                stack.report(why, excluded);
            }
        }
        of_journals.iter().map(Untagged::warning_of_journal).collect()
    }

    async fn lost_tags(self, stack: &Untagged<'_>, keys: &BTreeSet<String>, failures: &Failures) -> Option<LostTags> {
        let tree = stack.tree;
        if failures.has_trimmed(tree, &self.location.select) {
            return Some(LostTags::Trimmed);
        }
        let states = Vec::from_iter(tree.written.keys().map(|state| StackKey::new(&self.location.prefix, state, &tree.region)));
        if !stack.has_tagged_remnants() && !states.iter().any(|state| keys.contains(&state.rollback_journal())) {
            return None;
        }
        let mut docs = Vec::new();
        for state in &states {
            docs.extend(retry_transient(&*self.deps.services.clock, || self.with_journal(state)).await.ok().flatten());
        }
        stack.is_due_by_remnants(&docs).then_some(LostTags::OnlyRemnants)
    }

    async fn with_journal(self, key: &StackKey) -> Result<Option<StateDoc>> {
        let (file, unfinished) = tokio::try_join!(state_file::read(self.bucket, key), Unfinished::read(self.bucket, key))?;
        Ok(file.map(|file| unfinished.add_journal(file).doc))
    }
}
