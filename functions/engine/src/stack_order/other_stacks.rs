//! What the teardown of one stack knows about the other stacks that its command has named.

use ebb_model::request::context::RequestContext;
use ebb_model::{Refusal, Request, Run, RunResult, StackRef};

use crate::RunOutput;

/// What is known of the other stacks of a request's command.
#[derive(Clone, Debug, Default)]
pub struct OtherStacks {
    /// The request is a dry run of one of them. It cannot know which others are locked, or have to be deleted first.
    pub is_one_of_several_plans: bool,
    /// Whether any of them is locked, or may stay because of a lock.
    pub is_any_locked: bool,
    /// Those stacks, if their names are known.
    pub locked: Vec<StackRef>,
}

impl OtherStacks {
    /// Returns what the request's `context` says about the other stacks of its command.
    pub fn named_in(request: &Request) -> Self {
        let RequestContext { other_locks: locked, is_one_of_several, .. } = request.context.clone();
        let is_one_of_several_plans = is_one_of_several && request.dry_run;
        OtherStacks { is_one_of_several_plans, is_any_locked: !locked.is_empty(), locked }
    }

    /// Returns what a run has recorded about the other stacks of its command. A run does not record their names.
    pub fn recorded_in(run: &Run) -> Self {
        let is_one_of_several_plans = run.is_one_of_several && run.dry_run;
        OtherStacks { is_one_of_several_plans, is_any_locked: run.is_one_of_several && !run.dry_run, locked: Vec::new() }
    }

    /// Whether the advice after `output` has to heed their locks. It need not if the stack is gone. Nor need it if the teardown has
    /// reached its resources: while a lock is held, only a stack without a key or data gets so far, and that may continue alone.
    pub fn has_met_lock(&self, output: &RunOutput) -> bool {
        let may_have_key = match output.result {
            RunResult::DryRun => true,
            RunResult::StackNotFound | RunResult::Partial => false,
            result => !result.succeeds() && output.refusal != Some(Refusal::Guarded),
        };
        self.is_any_locked && may_have_key
    }
}
