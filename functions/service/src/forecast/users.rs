//! Which stacks use a stack, by the comparison that its teardown makes.

use ebb_engine::neighbours::Tie;
use ebb_model::{Bucket, Instant, Result, Run, StateDoc};

use super::Forecaster;
use crate::stack_order::users::ties_to_states;
use crate::sweep::claims::all_states;

impl Forecaster<'_> {
    /// Returns the ties of the other stacks that use the run's stack. `docs` are the states of the run's stack, by name. It also
    /// answers for a stack that is kept or protected.
    pub async fn users(&self, bucket: &dyn Bucket, run: &Run, docs: &[(String, StateDoc)]) -> Result<Vec<Tie>> {
        let deps = self.deps_at(Instant::EPOCH);
        let states = all_states(bucket, &run.key(), false, &deps).await?;
        ties_to_states(deps.neighbourhood(bucket, run), docs, &states).await
    }
}
