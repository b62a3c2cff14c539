//! A stack that a guardrail or a keep protects needs no attention, whatever else is wrong with it. The choice meets a problem
//! before it asks the guardrails, so they are asked here.

use std::collections::BTreeMap;

use ebb_engine::sweep::select::Excluded;
use ebb_engine::sweep::{Sweep, Tree};
use ebb_model::{Bucket, Request, Result, RunResult, StackKey};
use ebb_store::at_once;
use ebb_store::bucket::retry::retry_transient;
use ebb_store::cdkd::state_file;
use ebb_store::keeps::check_kept;
use ebb_store::saving::is_saved_stack;

use crate::deps::PlannerDeps;

/// The states under one prefix.
pub(crate) struct Problems<'a> {
    pub(crate) sweep: &'a Sweep,
    pub(crate) prefix: &'a str,
    pub(crate) bucket: &'a dyn Bucket,
    pub(crate) deps: &'a PlannerDeps,
}

impl Problems<'_> {
    /// Takes the problem from each stack that has to stay anyway. If that cannot be found out, the problem stands.
    pub(super) async fn drop_held(&self, excluded: &mut [Excluded], trees: &[Tree]) {
        let by_name: BTreeMap<(&str, &str), &Tree> = trees.iter().map(|tree| ((&*tree.stack, &*tree.region), tree)).collect();
        let mut checks = Vec::new();
        for (n, stack) in excluded.iter().enumerate().filter(|(_, stack)| stack.problem.is_some()) {
            if let Some(&tree) = by_name.get(&(&*stack.stack, &*stack.region)) {
                checks.push(async move { (n, self.check_guardrails(tree).await) });
            }
        }
        for (n, checked) in at_once(checks).await {
            if let Some(refusal) = checked.err().filter(|run_error| run_error.run_result == RunResult::Refused) {
                excluded[n].held_by(&refusal);
            }
        }
        // A saved nested stack outlives its parent on purpose. The advice to tear it down by its name would delete its data.
        for stack in excluded.iter_mut().filter(|stack| stack.problem.is_some()) {
            let key = StackKey::new(self.prefix, &stack.stack, &stack.region);
            if is_saved_stack(self.bucket, &key).await.unwrap_or(false) {
                stack.problem = None;
                "someone has saved this nested stack".clone_into(&mut stack.reason);
            }
        }
    }

    /// Whether a guardrail or a keep is known to protect the stack.
    pub(super) async fn is_held(&self, tree: &Tree) -> bool {
        self.why_held(tree).await.is_some()
    }

    /// Returns the refusal of the guardrail or keep that protects the stack, or `None` if none is known to.
    pub(crate) async fn why_held(&self, tree: &Tree) -> Option<String> {
        let run_error = self.check_guardrails(tree).await.err()?;
        (run_error.run_result == RunResult::Refused).then_some(run_error.message)
    }

    /// Fails if a guardrail or a keep refuses the stack's teardown. Of a stack without a region, it checks only the name.
    async fn check_guardrails(&self, tree: &Tree) -> Result<()> {
        let (guardrails, clock) = (&self.deps.guardrails, &*self.deps.services.clock);
        if guardrails.check_stack(&tree.stack).is_err() {
            // This names the other parameters that the stack lacks, too.
            let region = Some(tree.region.clone()).filter(|region| !region.is_empty());
            let request =
                Request { stack: tree.stack.clone(), region, options: self.sweep.options.clone(), ..Request::default() };
            return guardrails.check_allowed(&request);
        }
        if tree.region.is_empty() {
            return Ok(());
        }
        guardrails.check_region(&tree.region)?;
        let root = StackKey::new(self.prefix, &tree.stack, &tree.region);
        retry_transient(clock, || check_kept(self.bucket, clock, &root)).await?;
        let keys = Vec::from_iter(tree.written.keys().map(|stack| root.sibling(stack)));
        let states = retry_transient(clock, || state_file::tree::read(self.bucket, &keys)).await?;
        let states = Vec::from_iter(states.iter().map(|(stack, state)| (stack.as_str(), state)));
        guardrails.check_tree(&root.stack_ref(), &states, self.sweep.options.remove_protection)
    }
}
