//! Finds the stacks that look untagged, but were tagged for the sweep. Only those with remnants are read again,
//! and the run records of those that Ebb has begun to tear down.

use std::collections::BTreeSet;

use ebb_engine::sweep::failures::Failures;
use ebb_engine::sweep::lost_tags::{LostTags, Untagged};
use ebb_engine::sweep::select::Excluded;
use ebb_engine::{RunRecord, migrate};
use ebb_model::{Result, RunResult, StackKey, StateDoc};
use ebb_store::bucket::retry::retry_transient;
use ebb_store::cdkd::state_file;
use ebb_store::cdkd::unfinished::Unfinished;
use ebb_store::{at_once, keys_under, try_at_once};

use super::claims::Candidates;

impl Candidates<'_> {
    /// Marks as needing attention the `excluded` stacks that look untagged, but were tagged for the sweep. `keys` are all objects
    /// under the prefix. Returns warnings about the other stacks that have only a journal: they never had a state with tags, so
    /// the sweep may be meant for them, too. It also warns of a stack whose run records it cannot read.
    pub(super) async fn report_lost_tags(
        self,
        keys: &BTreeSet<String>,
        failures: &Failures,
        excluded: &mut [Excluded],
    ) -> Vec<String> {
        let select = &self.location.select;
        let untagged = self.trees.iter().filter_map(|tree| Untagged::from_tree(tree, select, self.sweep.timestamp));
        let untagged: Vec<Untagged<'_>> = untagged.collect();
        let has_only_journal = |stack: &Untagged<'_>| {
            let key = StackKey::new(&self.location.prefix, &stack.tree.stack, &stack.tree.region);
            !keys.contains(&key.state()) && !keys.contains(&key.legacy_state())
        };
        let checks: Vec<_> = untagged.iter().map(|stack| self.lost_tags(stack, keys, failures)).collect();
        let mut warnings = Vec::new();
        for (stack, why) in untagged.iter().zip(at_once(checks).await) {
            match why {
                Ok(Some(why)) => stack.report(why, excluded),
                Ok(None) => warnings.extend(has_only_journal(stack).then(|| stack.warning_of_journal())),
                Err(_) => warnings.push(stack.warning_of_records()),
            }
        }
        warnings
    }

    /// Says how a stack that would be due has lost its tags, or returns `None` if nothing shows that it had them.
    async fn lost_tags(self, stack: &Untagged<'_>, keys: &BTreeSet<String>, failures: &Failures) -> Result<Option<LostTags>> {
        // The list of failures outlives the run records, which Ebb deletes with the rest of the history.
        if failures.has_trimmed(stack.tree, &self.location.select) {
            return Ok(Some(LostTags::Trimmed));
        }
        if self.is_due_by_remnants(stack, keys).await {
            return Ok(Some(LostTags::OnlyRemnants));
        }
        let key = StackKey::new(&self.location.prefix, &stack.tree.stack, &stack.tree.region);
        let records = retry_transient(&*self.deps.services.clock, || self.records(&key, keys)).await?;
        Ok(stack.is_due_by_records(&records).then_some(LostTags::Trimmed))
    }

    /// The records of the stack's teardowns, the newest first. The deployment events name these runs, but no dry runs.
    async fn records(self, key: &StackKey, keys: &BTreeSet<String>) -> Result<Vec<RunRecord>> {
        let folder = key.deployments();
        let files = keys.range(folder.clone()..).map_while(|events| events.strip_prefix(&folder));
        let possible: BTreeSet<String> = files.filter_map(|file| Some(key.run_record(file.strip_suffix(".jsonl")?))).collect();
        if possible.is_empty() {
            return Ok(Vec::new());
        }
        // Most of the events are cdkd's, whose runs have no record. The IDs of runs sort by time.
        let stored = keys_under(self.bucket, &key.run_records()).await?;
        let reads = Vec::from_iter(stored.iter().rev().filter(|path| possible.contains(*path)).map(|path| self.bucket.get(path)));
        let objects = try_at_once(reads).await?;
        let parse = |body: &[u8]| migrate::run_record(body).map_err(|why| RunResult::RunRecordLost.because(why.to_string()));
        objects.iter().flatten().map(|object| parse(&object.body)).collect()
    }

    /// Says whether the tags of the stack's remnants make it due. A state that cannot be read is left out.
    async fn is_due_by_remnants(self, stack: &Untagged<'_>, keys: &BTreeSet<String>) -> bool {
        let tree = stack.tree;
        let states = Vec::from_iter(tree.written.keys().map(|state| StackKey::new(&self.location.prefix, state, &tree.region)));
        if !stack.has_tagged_remnants() && !states.iter().any(|state| keys.contains(&state.rollback_journal())) {
            return false;
        }
        let mut docs = Vec::new();
        for state in &states {
            docs.extend(retry_transient(&*self.deps.services.clock, || self.with_journal(state)).await.ok().flatten());
        }
        stack.is_due_by_remnants(&docs)
    }

    /// Reads a stack's state with the resources of its journal, or returns `None` if it has none.
    async fn with_journal(self, key: &StackKey) -> Result<Option<StateDoc>> {
        let file = state_file::read_accepting(self.bucket, key, self.deps.guardrails.schemas);
        let (file, unfinished) = tokio::try_join!(file, Unfinished::read(self.bucket, key))?;
        Ok(file.map(|file| unfinished.add_journal(file).doc))
    }
}
