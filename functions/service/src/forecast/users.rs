//! Which stacks use a stack, by the comparison that its teardown makes.

use std::collections::BTreeSet;

use ebb_engine::neighbours::Tie;
use ebb_model::{Bucket, Instant, Result, Run, StackRef, StateDoc, root_of};
use ebb_store::index::trees_of;

use super::Forecaster;
use crate::stack_order::users::{Users, ties_to_states};
use crate::sweep::claims::all_states;

impl Forecaster<'_> {
    /// Returns the other stacks under the prefix of `place` that use one of the `used` ones, also through others. A nested stack
    /// stands for its root.
    pub async fn all_users(&self, bucket: &dyn Bucket, place: &Run, used: &[StackRef]) -> Result<BTreeSet<StackRef>> {
        let trees = trees_of(self.index.stacks(bucket, &place.prefix).await?, None, self.guardrails.schemas);
        let mut asked = Vec::new();
        for (n, tree) in trees.iter().enumerate() {
            if used.iter().any(|one| root_of(&one.stack) == root_of(&tree.stack) && one.region == tree.region) {
                asked.push(n);
            }
        }
        let deps = self.deps_at(Instant::EPOCH);
        let users = Users::find(deps.neighbourhood(bucket, place), &trees, &asked).await?;
        let others = asked.iter().flat_map(|&n| users.all_of(n)).filter(|n| !asked.contains(n));
        Ok(others.map(|n| trees[n].stack_ref()).collect())
    }

    /// Returns the ties of the other stacks that use the run's stack. `docs` are the states of the run's stack, by name. It also
    /// answers for a stack that is kept or protected.
    pub async fn users(&self, bucket: &dyn Bucket, run: &Run, docs: &[(String, StateDoc)]) -> Result<Vec<Tie>> {
        let deps = self.deps_at(Instant::EPOCH);
        let states = all_states(bucket, &run.key(), false, &deps).await?;
        ties_to_states(deps.neighbourhood(bucket, run), docs, &states).await
    }
}
