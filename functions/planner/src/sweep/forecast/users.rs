//! Which stacks use a stack, by the comparison that its teardown makes.

use ebb_core::record::Exports;
use ebb_core::stays::neighbours::Tie;
use ebb_core::{Bucket, Graph, Node, Result, Run, StateDoc};

use super::Forecaster;
use crate::stack_order::ties_to;
use crate::survey::Survey;
use crate::sweep::claims::all_states;

impl Forecaster<'_> {
    /// `docs` are the states of the run's stack, by name. It also answers for a stack that is kept or protected.
    #[doc(hidden)]
    pub async fn users(&self, bucket: &dyn Bucket, run: &Run, docs: &[(String, StateDoc)]) -> Result<Vec<Tie>> {
        let docs: Vec<(&str, &StateDoc)> = docs.iter().map(|(name, doc)| (name.as_str(), doc)).collect();
        let exports = Exports::of(docs.iter().copied(), &run.region);
        let (survey, deps) = (Survey { exports, ..Survey::of(Graph::build(Node::all(docs))?) }, self.deps_at(0));
        let states = all_states(bucket, &run.key(), false, &deps).await?;
        ties_to(deps.neighbourhood(bucket, run), &survey, &states).await
    }
}
