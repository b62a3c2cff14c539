//! What the check says about a request.

use ebb_api::payload::{PlanAnswer, PlanNext};
use ebb_engine::RunOutput;
use ebb_model::{FailState, Run};
use serde_json::Value;

/// The most tasks of a dry run that one call of the worker checks. A larger wave is faster with a call for each.
const MAX_CHECKS: usize = 40;

#[derive(Clone, Debug, PartialEq)]
pub(crate) struct CheckAnswer {
    pub(crate) next: CheckNext,
    pub(crate) run: Option<Run>,
    /// How many workers the keeper warms up.
    pub(crate) workers: usize,
    /// The output of a dry run that was refused or has nothing to ask AWS, or of a request for a stack that is gone.
    pub(crate) output: Option<Value>,
    /// The first plan of a dry run that continues, if the check has made it.
    pub(crate) first_plan: Option<Box<PlanAnswer>>,
    pub(crate) fail: FailState,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum CheckNext {
    Lock,
    /// Plan without a lock and change nothing.
    DryRun,
    Refuse,
    /// Succeed with the output, so that no alarm counts the execution.
    Answer,
}

impl CheckAnswer {
    /// Returns the answer that lets the run go on: to its lock, or to its plan if it is a dry run. It warms up so many `workers`.
    pub(crate) fn go(run: Run, workers: usize) -> Self {
        let next = if run.dry_run { CheckNext::DryRun } else { CheckNext::Lock };
        CheckAnswer { next, run: Some(run), workers, output: None, first_plan: None, fail: FailState::default() }
    }

    /// End the execution with success, without a lock.
    pub(crate) fn succeed(output: &RunOutput) -> Self {
        CheckAnswer::succeed_with(serde_json::json!(output))
    }

    /// Returns the answer that ends the execution with success and this JSON output, without a lock.
    pub(crate) fn succeed_with(output: Value) -> Self {
        let (output, fail) = (Some(output), FailState::default());
        CheckAnswer { next: CheckNext::Answer, run: None, workers: 0, output, first_plan: None, fail }
    }

    /// The answer for a dry run whose first plan is made.
    pub(crate) fn planned(self, mut plan: PlanAnswer) -> Self {
        if plan.next == PlanNext::Finish && plan.fail.error.is_none() {
            return CheckAnswer { next: CheckNext::Answer, output: plan.output, ..self };
        }
        plan.in_one_call |= plan.next == PlanNext::Wave && plan.tasks.len() <= MAX_CHECKS;
        CheckAnswer { first_plan: Some(Box::new(plan)), ..self }
    }

    /// End the execution: a teardown fails with this output as its Cause, and a dry run has it as its answer.
    pub(crate) fn refuse(refusal: &RunOutput, dry_run: bool) -> Self {
        let cause = serde_json::json!(refusal);
        let fail = FailState { error: Some(refusal.result.name().into()), cause: Some(cause.to_string()) };
        let output = refusal.result.succeeds_in(dry_run).then_some(cause);
        let next = if output.is_some() { CheckNext::Answer } else { CheckNext::Refuse };
        CheckAnswer { next, run: None, workers: 0, output, first_plan: None, fail }
    }
}
