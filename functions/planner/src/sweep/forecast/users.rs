//! Which stacks use a stack, by the comparison that its teardown makes.

use std::collections::BTreeSet;

use ebb_core::stays::neighbours::Tie;
use ebb_core::{Bucket, Result, Run, StackRef, StateDoc};
use ebb_store::index::trees_of;

use super::Forecaster;
use crate::buckets::read_once::ReadOnce;
use crate::stack_order::users::{Users, ties_to_states};
use crate::sweep::claims::all_states;

impl Forecaster<'_> {
    /// The other stacks under the prefix of `place` that use one of the `used` ones, also through others.
    pub async fn all_users(&self, bucket: &dyn Bucket, place: &Run, used: &[StackRef]) -> Result<BTreeSet<StackRef>> {
        let bucket = &ReadOnce::of(bucket);
        let trees = trees_of(self.index.stacks(bucket, &place.prefix).await?, None, self.guardrails.schemas);
        let used = Vec::from_iter((0..trees.len()).filter(|&n| used.contains(&trees[n].stack_ref())));
        let users = Users::find(self.deps_at(0).neighbourhood(bucket, place), &trees, &used).await?;
        let others = used.iter().flat_map(|&n| users.all_of(n)).filter(|n| !used.contains(n));
        Ok(others.map(|n| trees[n].stack_ref()).collect())
    }

    /// `docs` are the states of the run's stack, by name. It also answers for a stack that is kept or protected.
    pub async fn users(&self, bucket: &dyn Bucket, run: &Run, docs: &[(String, StateDoc)]) -> Result<Vec<Tie>> {
        let deps = self.deps_at(0);
        let states = all_states(bucket, &run.key(), false, &deps).await?;
        ties_to_states(deps.neighbourhood(bucket, run), docs, &states).await
    }
}
